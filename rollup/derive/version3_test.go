package derive_test

import (
	"crypto/ecdsa"
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/rollup/derive"
)

func newRollupV3(t testing.TB, gasLimit uint64, inbox derive.Inbox) *rollup {
	t.Helper()
	r := newRollupV2(t, gasLimit, inbox)
	r.rules.Version = derive.Version3
	r.restart(nil, 0)
	return r
}

// labeled returns a batch that names one sender for all transactions. It is signed unless submitter is nil.
func labeled(t testing.TB, submitter *ecdsa.PrivateKey, salt int, from common.Address, txs ...[]byte) []byte {
	t.Helper()
	b := (&derive.Batch{Salt: uint64(salt), Transactions: txs}).Labeled(slices.Repeat([]common.Address{from}, len(txs)))
	data, err := b.Encode()
	if submitter != nil {
		data, err = b.Sign(0, submitter)
	}
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func signLegacy(t testing.TB, from *ecdsa.PrivateKey, tx gethtypes.LegacyTx) []byte {
	return encode(t, gethtypes.MustSignNewTx(from, gethtypes.HomesteadSigner{}, &tx))
}

func TestVersion3ChecksOneSignaturePerBatchOfJunk(t *testing.T) {
	const batches, entries = 120, 40 // more than MaxSignatures together
	user, funded, poor := account(1), account(2), account(9)
	var ladder [][]byte // the user's nonce reaches an earlier entry in each block
	for nonce := range uint64(derive.RetryWindow) {
		ladder = slices.Insert(ladder, 0, transfer(t, poor, nonce, 9))
	}
	tooLittleGas := signLegacy(t, funded, gethtypes.LegacyTx{Gas: 21_000, GasPrice: big.NewInt(1e10)})
	for name, c := range map[string]struct {
		label  *ecdsa.PrivateKey
		txs    [][]byte
		checks int
	}{
		"no funds":    {poor, [][]byte{transfer(t, poor, 0, 9)}, 0},
		"high nonce":  {funded, [][]byte{transfer(t, funded, 5, 9)}, 0},
		"replayed":    {user, [][]byte{transfer(t, user, 0, 9)}, 0},
		"false label": {funded, [][]byte{transfer(t, poor, 0, 9)}, batches},
		"invalid":     {funded, [][]byte{tooLittleGas}, batches},
		"ladder":      {user, ladder, batches + 4*derive.RetryWindow},
		"unlabeled":   {nil, [][]byte{transfer(t, poor, 0, 9)}, derive.MaxUnlabeled},
	} {
		txs := slices.Repeat(c.txs, entries/len(c.txs))
		flood := slices.Repeat([][]byte{batchOf(t, txs...)}, batches)
		for i := 0; c.label != nil && i < batches; i++ {
			flood[i] = labeled(t, nil, i, addressOf(c.label), txs...)
		}
		r := newRollupV3(t, 60_000_000, derive.NoInbox)
		r.take(sequenced(1, 10_000))
		for n := range uint64(derive.RetryWindow) {
			own := labeled(t, nil, 0, addressOf(user), transfer(t, user, n, 9))
			wasted := r.take(sequenced(2+n, 11_000+1_000*n, append(flood, own)...)).CheckedSignatures() - int(n+1)
			if got := r.transactionsOf(r.head()); !slices.Equal(got, []uint64{n}) || wasted > c.checks {
				t.Fatalf("%s: block %d has the nonces %v, after %d wasted checks", name, r.head(), got, wasted)
			}
			flood = nil
		}
	}
}

func TestVersion3KeepsTheBatchOfATransactionThatBecameInvalid(t *testing.T) {
	r, user := newRollupV3(t, 60_000_000, derive.NoInbox), account(1)
	r.take(sequenced(1, 10_000))
	r.take(sequenced(2, 11_000, transfer(t, user, 0, 8),
		labeled(t, nil, 0, addressOf(user), transfer(t, account(9), 2, 9)), // must not take the place of nonce 2
		labeled(t, nil, 0, addressOf(user), transfer(t, user, 0, 9), transfer(t, user, 2, 9),
			signLegacy(t, user, gethtypes.LegacyTx{Nonce: 1, Gas: 1e5, GasPrice: common.Big1}),
			signLegacy(t, user, gethtypes.LegacyTx{Nonce: 1, Gas: 1e5, GasPrice: big.NewInt(1e18)}),
			transfer(t, user, 1, 9)),
		transfer(t, user, 1, 8)))
	if got := r.transactionsOf(1); !slices.Equal(got, []uint64{0, 1, 2}) || r.balance(*receiver(9)) != 2 {
		t.Errorf("got the nonces %v, of which %d are from the batch", got, r.balance(*receiver(9)))
	}
}

func TestVersion3ExecutesASubmittersBatchDespiteAFlood(t *testing.T) {
	const salt = 1_000
	user, submitter, large := account(1), account(3), make([]byte, 128<<10)
	small, err := (&derive.Batch{Transactions: [][]byte{{1}}}).Sign(0, account(4))
	if err != nil {
		t.Fatal(err)
	}
	floods := map[string][][]byte{"small forgeries": slices.Repeat([][]byte{small}, derive.MaxSignatures)}
	for i := range derive.MaxGroupBytes / len(large) {
		for name, data := range map[string][]byte{
			"large forgeries": labeled(t, account(4), 2*salt+i, addressOf(user), transfer(t, user, 0, 8), large),
			"older batches":   labeled(t, submitter, i, addressOf(user), large),
			"a newer batch":   labeled(t, submitter, 2*salt, addressOf(user), large),
			"unsigned":        labeled(t, nil, 2*salt+i, addressOf(user), transfer(t, user, 0, 8), large),
		} {
			floods[name] = append(floods[name], data)
		}
	}
	own := labeled(t, submitter, salt, addressOf(user), transfer(t, user, 0, 9), large)
	for name, flood := range floods {
		r := newRollupV3(t, 60_000_000, derive.NoInbox)
		r.rules.Submitters = []common.Address{addressOf(submitter)}
		r.restart(nil, 0)
		r.take(sequenced(1, 10_000))
		if r.take(sequenced(2, 11_000, append(flood, own)...)); r.balance(*receiver(9)) != 1 {
			t.Errorf("%s: the submitter's transaction was not executed", name)
		}
	}
}

// A pipeline remembers checked signatures and used nonces, which must not affect the limits on retries.
func TestVersion3DerivesTheSameBlocksAfterARestart(t *testing.T) {
	const blocks = 24
	random, from := rand.New(rand.NewPCG(1, 2)), addressOf(account(1))
	var valid, forged [][]byte
	for nonce := range uint64(blocks + 4) {
		valid = append(valid, transfer(t, account(1), nonce, 9))
		forged = append(forged, transfer(t, account(9), nonce, 9))
	}
	steady, restarted := newRollupV3(t, 60_000_000, derive.NoInbox), newRollupV3(t, 60_000_000, derive.NoInbox)
	var stream []*client.Namespace
	for h := range blocks {
		var batches [][]byte
		for i := range 8 {
			txs := slices.Repeat([][]byte{forged[h+random.IntN(4)]}, random.IntN(2)*random.IntN(300))
			batches = append(batches, labeled(t, nil, i, from, append(txs, valid[h+random.IntN(4)])...))
		}
		stream = append(stream, sequenced(uint64(h+1), uint64(10+h)*1_000, append(batches, valid[max(h, 2)-2])...))
		steady.take(stream[h])
		if restarted.restart(stream, stream[h].Height); restarted.hash() != steady.hash() {
			t.Fatalf("block %d differs after a restart", steady.head())
		}
	}
	// Existing rollups would derive other blocks if this hash changed.
	const want = "0xd922c7e7edf178fc01ab3ef718c8678b36141b039f5dc60529a88c06c8666806"
	if executed := steady.balance(*receiver(9)); executed < blocks-2 || steady.hash() != want {
		t.Errorf("the chain has %d transactions and ends with %s, want %s", executed, steady.hash(), want)
	}
}

func (r *rollup) hash() string { return r.chain.CurrentBlock().Hash().Hex() }

func FuzzLabeledBatch(f *testing.F) {
	from := addressOf(account(1))
	f.Add(labeled(f, nil, 0, from, transfer(f, account(1), 0, 9), []byte{1}))
	r := newRollupV3(f, 60_000_000, derive.NoInbox)
	f.Fuzz(func(t *testing.T, data []byte) {
		r.t = t
		r.restart([]*client.Namespace{sequenced(1, 10_000)}, 1)
		a, err := r.next.Next(t.Context(), sequenced(2, 11_000, data))
		if err == nil {
			_, err = derive.Build(t.Context(), r.chain, a)
		}
		if err != nil || len(a.Transactions) > len(derive.Decode(data)) {
			t.Fatalf("the data failed the block, or gave it transactions that it does not contain: %v", err)
		}
	})
}

// After an outage, a block has only half of its gas, so a pool can have accepted a transaction that does not fit.
func TestVersion3KeepsTheBatchOfATransactionThatIsTooLargeAfterAnOutage(t *testing.T) {
	r, user := newRollupV3(t, 30_000_000, derive.NoInbox), account(1)
	r.applyOutage(derive.Silence{First: 100, Last: 100}) // adds one outage block, with the timestamp 2000
	large := signLegacy(t, user, gethtypes.LegacyTx{Gas: 16_000_000, GasPrice: big.NewInt(1e10)})
	r.take(sequenced(1, 2_001_000, labeled(t, nil, 0, addressOf(user), large, transfer(t, user, 0, 9))))
	if r.take(sequenced(2, 2_002_000)); r.balance(*receiver(9)) != 1 {
		t.Error("the rest of the batch was not executed")
	}
}

// If a block took only one group, a rollup could never catch up while a flood continues.
func TestVersion3TakesTwoOfTheLargestGroupsFromABacklog(t *testing.T) {
	r := newRollupV3(t, 60_000_000, derive.NoInbox)
	r.applyOutage(derive.Silence{First: 100, Last: 100})
	flood := [][]byte{labeled(t, nil, 0, common.Address{}, make([]byte, derive.MaxGroupBytes-100)), make([]byte, 1<<20)}
	for h := uint64(1); h <= 6; h++ {
		r.take(sequenced(h, (1_996+h)*1000, flood...))
	}
	if at := r.cursor(); at.Height != 6 || at.Done != 2 {
		t.Errorf("the first block after the outage is at %+v, want two groups done", at)
	}
}
