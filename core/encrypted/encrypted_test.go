package encrypted_test

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/consensys/gnark-crypto/ecc/bn254"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/encryptedtest"
)

var scope = encrypted.Scope{Separator: types.Domain{ChainID: 1, AVS: types.Address{1}}.Separator(), Namespace: 42}

type committee struct{ *encryptedtest.Committee }

func newCommittee(t testing.TB, epoch types.Epoch, weights ...types.Weight) committee {
	t.Helper()
	return committee{encryptedtest.New(t, scope.Separator, epoch, weights...)}
}

func (c committee) encrypt(text string) []byte { return c.Encrypt(scope, []byte(text)) }

// read returns block 1 as a reader delivers it if block 2 contains keys and no later block does.
func (c committee) read(txs, keys [][]byte) []encrypted.Transaction {
	return c.readIn(false, txs, keys)
}

func (c committee) readIn(padded bool, txs, keys [][]byte) []encrypted.Transaction {
	r := encrypted.NewReader(scope)
	done := append(r.NextIn(padded, 1, &c.Public, txs), r.NextIn(padded, 2, &c.Public, keys)...)
	return append(done, r.Next(1+encrypted.Deadline, nil, nil)...)[0].Transactions
}

func check(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func parseKeys(t testing.TB, tx []byte) *encrypted.Keys {
	t.Helper()
	keys, err := encrypted.ParseKeys(tx)
	check(t, err)
	return keys
}

func TestCollectorNeedsOneThirdAndNeverMoreThanTwoThirds(t *testing.T) {
	weights := []types.Weight{30, 25, 9, 20, 16}
	c := newCommittee(t, 5, weights...)
	txs := [][]byte{c.encrypt("secret")}
	for set := 1; set < 1<<len(weights); set++ {
		operators, stake := slices.Collect(types.Bitmap{byte(set)}.All()), types.Weight(0)
		for _, i := range operators {
			stake += weights[i]
		}
		got := c.read(txs, c.Keys(scope, 1, txs, operators...))[0]
		decrypted := string(got.Data) == "secret"
		if decrypted && 3*stake < 100 || !decrypted && (3*stake > 200 || !errors.Is(got.Dropped, encrypted.ErrNoKey)) {
			t.Errorf("operators %v with %d%% of the stake: %q, %v", operators, stake, got.Data, got.Dropped)
		}
	}
}

func TestCollectorIdentifiesInvalidKeyShares(t *testing.T) {
	c := newCommittee(t, 5, 10, 10, 10, 10, 10, 10, 10)
	txs := [][]byte{c.encrypt("a"), c.encrypt("b")}
	ids := encrypted.Due(scope, 5, txs)[0]
	_, _, _, g2 := bn254.Generators()
	outside := bn254.MapToCurve2(&g2.X) // This point is on the curve, but not in the subgroup.
	encoded, good := bls.EncodeG2(&outside), c.Secrets[0].KeyShares(ids)
	for name, wrong := range map[string][]byte{
		"different operator":   c.Secrets[5].KeyShares(ids),
		"different ciphertext": c.Secrets[0].KeyShares([]encrypted.Identity{ids[0], {1}}),
		"different epoch":      newCommittee(t, 6, 10, 10, 10, 10).Secrets[0].KeyShares(ids),
		"outside the subgroup": slices.Concat(encoded[:], good[128:]),
	} {
		collector := encrypted.NewCollector(c.Coin, ids)
		check(t, collector.Add(0, wrong), collector.Add(1, c.Secrets[1].KeyShares(ids)),
			collector.Add(2, c.Secrets[2].KeyShares(ids)))
		if tx, invalid := collector.Keys(1); tx != nil || !slices.Equal(invalid, []types.OperatorIndex{0}) {
			t.Errorf("%s: the collector reports operators %v", name, invalid)
		}
		check(t, collector.Add(3, c.Secrets[3].KeyShares(ids)))
		tx, _ := collector.Keys(1)
		if got := c.read(txs, [][]byte{tx}); string(got[0].Data)+string(got[1].Data) != "ab" {
			t.Errorf("%s: the valid key shares do not decrypt", name)
		}
	}
	if err := encrypted.NewCollector(c.Coin, ids).Add(0, good[1:]); !errors.Is(err, encrypted.ErrShare) {
		t.Errorf("truncated key shares: %v", err)
	}
}

func TestDueRejectsModifiedCiphertexts(t *testing.T) {
	tx := newCommittee(t, 5, 1, 1, 1, 1).encrypt("secret")
	modified := [][]byte{tx[:len(tx)-1], append(bytes.Clone(tx), 0), tx[:16], encrypted.Resign(scope, tx, len(tx)-1)}
	for i := range tx {
		if i < 340 || i >= len(tx)-100 || i%1021 == 0 { // Only some bytes of the body are tried.
			modified = append(modified, bytes.Clone(tx))
			modified[len(modified)-1][i] ^= 1 << (i % 8)
		}
	}
	if due := encrypted.Due(scope, 5, modified); len(due) > 0 {
		t.Fatalf("keys are due for %v", due)
	}
}

func TestDueRejectsCopiesInOtherScopes(t *testing.T) {
	txs := [][]byte{newCommittee(t, 5, 1, 1, 1, 1).encrypt("secret")}
	for name, due := range map[string][][]encrypted.Identity{
		"namespace":     encrypted.Due(encrypted.Scope{Separator: scope.Separator, Namespace: 43}, 5, txs),
		"chain":         encrypted.Due(encrypted.Scope{Separator: types.Hash{1}, Namespace: 42}, 5, txs),
		"ordering rule": encrypted.Due(encrypted.Scope{Separator: scope.Separator, Namespace: 42, Fair: true}, 5, txs),
		"earlier epoch": encrypted.Due(scope, 4, txs),
		"later epoch":   encrypted.Due(scope, 6, txs),
	} {
		if len(due) > 0 {
			t.Errorf("%s: a key is due", name)
		}
	}
}

func TestKeysDoNotDecryptAnUnorderedCiphertext(t *testing.T) {
	c := newCommittee(t, 5, 1, 1, 1, 1)
	unordered := c.encrypt("never ordered")
	txs := [][]byte{c.encrypt("ordered"), encrypted.Resign(scope, unordered, len(unordered))}
	keys := c.Keys(scope, 1, txs)
	got := c.read(txs, keys)
	if string(got[0].Data) != "ordered" || !errors.Is(got[1].Dropped, encrypted.ErrMalformed) {
		t.Fatalf("%+v", got)
	}
	published := parseKeys(t, keys[0])
	plaintexts, err := encrypted.DecryptUnverified(scope, 5, unordered, published)
	if err != nil || len(plaintexts) > 0 || len(published.Identities()) != 2 {
		t.Errorf("the block's %d keys give %q, %v", len(published.Identities()), plaintexts, err)
	}
}

func TestReadersAgreeOnAnyValidKeys(t *testing.T) {
	c := newCommittee(t, 5, 1, 1, 1, 1)
	wrongKey := newCommittee(t, 5, 2, 1, 1, 1, 1).encrypt("junk")
	txs := [][]byte{[]byte("plain"), c.encrypt("a"), wrongKey,
		encrypted.Resign(scope, c.encrypt("b"), encrypted.MinBytes), wrongKey[:16], c.encrypt("c")}
	txs = append(txs, txs[1])
	one, other := c.Keys(scope, 1, txs, 0, 1), c.Keys(scope, 1, txs, 3, 2)
	forged := parseKeys(t, one[0]).Spoil(0).Encode()
	got, again := c.read(txs, one), c.read(txs, [][]byte{forged, forged[:16], other[0]})
	if bytes.Equal(one[0], other[0]) || fmt.Sprint(got) != fmt.Sprint(again) {
		t.Fatal("want different keys that give the same transactions")
	}
	for i, want := range []string{"plain", "a", "", "", "", "c", "a"} {
		if string(got[i].Data) != want || errors.Is(got[i].Dropped, encrypted.ErrMalformed) != (want == "") {
			t.Errorf("position %d: %q, %v", i, got[i].Data, got[i].Dropped)
		}
	}
}

func TestReaderIgnoresAKeyTransactionWithOneInvalidKey(t *testing.T) {
	c := newCommittee(t, 5, 1, 1, 1, 1)
	txs := [][]byte{c.encrypt("a"), c.encrypt("b")}
	spoiled := parseKeys(t, c.Keys(scope, 1, txs)[0]).Spoil(1).Encode()
	if got := c.read(txs, [][]byte{spoiled}); !errors.Is(got[0].Dropped, encrypted.ErrNoKey) {
		t.Errorf("the valid key was used: %+v", got[0])
	}
	// The invalid key does not count once its ciphertext has been decrypted.
	if got := c.read(txs, append(c.Keys(scope, 1, txs[1:]), spoiled)); string(got[0].Data)+string(got[1].Data) != "ab" {
		t.Errorf("%+v", got)
	}
}

func TestEncryptForTwoEpochs(t *testing.T) {
	old, next := newCommittee(t, 5, 1, 1, 1, 1), newCommittee(t, 6, 7, 3, 5, 9, 2)
	tx, err := encrypted.Encrypt(old.Random, scope, []byte("secret"), old.Public, next.Public)
	check(t, err)
	txs := [][]byte{tx}
	for _, c := range []committee{old, next} {
		if got := c.read(txs, c.Keys(scope, 1, txs))[0]; string(got.Data) != "secret" {
			t.Errorf("epoch %d: %v", c.Public.Epoch, got.Dropped)
		}
	}
	if got := next.read(txs, old.Keys(scope, 1, txs))[0]; !errors.Is(got.Dropped, encrypted.ErrNoKey) {
		t.Errorf("a key of the previous epoch was used: %+v", got)
	}
	got := encrypted.NewReader(scope).Next(1, nil, txs)
	if !errors.Is(got[0].Transactions[0].Dropped, encrypted.ErrEpoch) {
		t.Errorf("in an epoch without a key: %+v", got)
	}
}

func TestEncryptRejectsUnusableInput(t *testing.T) {
	c := newCommittee(t, 5, 1, 1, 1, 1)
	for name, keys := range map[string][]encrypted.PublicKey{
		"no key": nil, "zero key": {{Epoch: 5}}, "same epoch twice": {c.Public, c.Public},
	} {
		if _, err := encrypted.Encrypt(c.Random, scope, []byte("secret"), keys...); err == nil {
			t.Errorf("%s: no error", name)
		}
	}
	if _, err := encrypted.Encrypt(c.Random, scope, nil, c.Public); err == nil {
		t.Error("empty transaction: no error")
	}
}

func TestMaxPlaintextIsTheLargestThatFits(t *testing.T) {
	c := newCommittee(t, 5, 1, 1, 1, 1)
	for _, limit := range []int{encrypted.MinBytes, 20_000, 1 << 17} {
		n := encrypted.MaxPlaintext(limit)
		tx, err := encrypted.Encrypt(c.Random, scope, make([]byte, n), c.Public,
			encrypted.PublicKey{Epoch: 6, Point: c.Public.Point})
		if err != nil || len(tx) > limit || len(tx) != encrypted.CiphertextSize(n) ||
			encrypted.CiphertextSize(n+1) <= limit {
			t.Errorf("limit %d: %d bytes of plaintext give %d bytes, %v", limit, n, len(tx), err)
		}
	}
}

func TestReaderWaitsExactlyUntilTheDeadline(t *testing.T) {
	c := newCommittee(t, 5, 1, 1, 1, 1)
	txs := [][]byte{c.encrypt("secret")}
	const last = 1 + encrypted.Deadline
	for keysAt, want := range map[types.Height]string{last: "secret", last + 1: ""} {
		r, done := encrypted.NewReader(scope), []encrypted.Block(nil)
		r.Next(1, &c.Public, txs)
		for h := types.Height(2); h <= last; h++ {
			block := [][]byte{[]byte("plain")}
			if h == keysAt {
				block = c.Keys(scope, 1, txs)
			}
			if done = r.Next(h, nil, block); (len(done) > 0) != (h == last) || (r.Waiting() == 0) != (h == last) {
				t.Fatalf("%d blocks are delivered at height %d", len(done), h)
			}
		}
		if len(done) != last || string(done[0].Transactions[0].Data) != want {
			t.Errorf("keys at height %d: %d blocks, %+v", keysAt, len(done), done[0])
		}
	}
}

func TestReaderResumesAtAnyHeight(t *testing.T) {
	c := newCommittee(t, 5, 1, 1, 1, 1)
	first, second := [][]byte{c.encrypt("a")}, [][]byte{c.encrypt("b")}
	chain := [][][]byte{first, second, c.Keys(scope, 1, second), append(c.Keys(scope, 0, first), []byte("plain"))}
	var all []encrypted.Block
	for from := range chain {
		r, done := encrypted.NewReader(scope), []encrypted.Block(nil)
		for h := from; h < len(chain); h++ {
			done = append(done, r.Next(types.Height(h), &c.Public, chain[h])...)
		}
		if from == 0 {
			all = done
		}
		if len(done) != len(chain)-from || fmt.Sprint(done) != fmt.Sprint(all[from:]) {
			t.Errorf("from height %d: got %v, want %v", from, done, all[from:])
		}
	}
}

// Operators that can decrypt together can also forge the key shares of any other operator. An early key share is
// therefore no evidence for slashing.
func TestKeySharesCanBeForgedByOneThird(t *testing.T) {
	c, ids := newCommittee(t, 5, 1, 1, 1, 1), []encrypted.Identity{{1}}
	if !bytes.Equal(encrypted.Extrapolate(c.Secrets[0], c.Secrets[1]).KeyShares(ids), c.Secrets[2].KeyShares(ids)) {
		t.Fatal("the forged key share differs from the real one")
	}
}

func TestDecryptShareOnlyDecryptsOwnShares(t *testing.T) {
	c := newCommittee(t, 5, 1, 1, 1, 1)
	share := c.Coin.Shares(0)[0]
	public, sealed := bls.EncodeG1(&share.Public), bls.EncodeG2(&share.Encrypted)
	if _, err := c.StakeKeys[1].DecryptShare(public, sealed); !errors.Is(err, bls.ErrPoint) {
		t.Errorf("a different operator's share: %v", err)
	}
	plain, err := c.StakeKeys[0].DecryptShare(public, sealed)
	check(t, err)
	if _, err := c.StakeKeys[0].DecryptShare(public, plain); !errors.Is(err, bls.ErrPoint) {
		t.Errorf("a share that is already decrypted: %v", err)
	}
}

func TestPublicOfChecksTheHash(t *testing.T) {
	c := newCommittee(t, 5, 1, 1, 1, 1)
	raw := c.Dealing.Encode()
	if got, err := coin.PublicOf(c.Dealing.Hash(), raw); err != nil || !got.Equal(&c.Public.Point) {
		t.Errorf("wrong public key, or %v", err)
	}
	if _, err := coin.PublicOf(types.Hash{1}, raw); !errors.Is(err, coin.ErrDealing) {
		t.Errorf("wrong hash: %v", err)
	}
	if _, err := coin.PublicOf(types.Keccak(raw[:250]), raw[:250]); !errors.Is(err, coin.ErrDealing) {
		t.Errorf("truncated dealing: %v", err)
	}
}
