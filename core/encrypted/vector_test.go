package encrypted_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/consensys/gnark-crypto/ecc/bn254"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/types"
)

var update = flag.Bool("update", false, "rewrite the test vectors")

// vectors are shared with the TypeScript client. To keep the file small, a ciphertext is described by the inputs of
// Encrypt, and other transactions by how they differ from one.
type vectors struct {
	Separator string             `json:"separator"`
	Dealings  map[string][]byte  `json:"dealings"`
	Encrypt   []encryptionVector `json:"encrypt"`
	Blocks    []blockVector      `json:"blocks"`

	ciphertexts [][]byte
	txs         [][][]byte
}

type encryptionVector struct {
	Seed   byte          `json:"seed"` // every byte of the seed
	Text   string        `json:"text"`
	Repeat int           `json:"repeat"`
	Epochs []types.Epoch `json:"epochs"`
	Hash   string        `json:"hash"`
}

type blockVector struct {
	Height   types.Height `json:"height"`
	Epoch    types.Epoch  `json:"epoch"`
	Padded   bool         `json:"padded,omitempty"`
	Txs      []txVector   `json:"txs"`
	Outcomes []string     `json:"outcomes"` // for each ciphertext, "hash of the plaintext@key height" or a reason
}

type txVector struct {
	Base    int            `json:"base"` // index in Encrypt, or -1 for zeros
	Size    int            `json:"size"`
	Patches map[int][]byte `json:"patches"` // by offset
}

func (v *vectors) encrypt(t *testing.T, text string, repeat int, keys ...encrypted.PublicKey) []byte {
	t.Helper()
	e := encryptionVector{Seed: byte(len(v.Encrypt)), Text: text, Repeat: repeat}
	tx, err := encrypted.Encrypt(bytes.NewReader(bytes.Repeat([]byte{e.Seed}, 32)), scope,
		bytes.Repeat([]byte(text), repeat), keys...)
	check(t, err)
	for _, k := range keys {
		e.Epochs = append(e.Epochs, k.Epoch)
	}
	e.Hash = types.Keccak(tx).String()
	v.Encrypt, v.ciphertexts = append(v.Encrypt, e), append(v.ciphertexts, tx)
	return tx
}

func (v *vectors) add(height types.Height, epoch types.Epoch, txs ...[]byte) {
	b := blockVector{Height: height, Epoch: epoch, Txs: []txVector{}, Outcomes: []string{}}
	for _, tx := range txs {
		one, base := txVector{Base: -1, Size: len(tx), Patches: map[int][]byte{}}, make([]byte, len(tx))
		for i, c := range v.ciphertexts {
			if len(tx) > 8000 && bytes.Equal(tx[4000:4032], c[4000:4032]) {
				one.Base = i
				copy(base, c)
			}
		}
		for at := 0; at < len(tx); at += 128 {
			if end := min(at+128, len(tx)); !bytes.Equal(tx[at:end], base[at:end]) {
				one.Patches[at] = tx[at:end]
			}
		}
		b.Txs = append(b.Txs, one)
	}
	v.Blocks, v.txs = append(v.Blocks, b), append(v.txs, txs)
}

func patched(tx []byte, at int, with ...byte) []byte {
	out := bytes.Clone(tx)
	copy(out[at:], with)
	return out
}

func outcome(tx encrypted.Transaction) string {
	for reason, err := range map[string]error{"malformed": encrypted.ErrMalformed, "epoch": encrypted.ErrEpoch,
		"signature": encrypted.ErrSignature, "no_key": encrypted.ErrNoKey} {
		if errors.Is(tx.Dropped, err) {
			return reason
		}
	}
	return fmt.Sprintf("%s@%d", types.Keccak(tx.Data), tx.KeyHeight)
}

// The bytes of a ciphertext depend on the pairing's final exponent, which libraries are free to choose. This test
// therefore also detects an incompatible upgrade of the curve library.
func TestVectorsMatchTheTypeScriptClient(t *testing.T) {
	old, next := newCommittee(t, 5, 1, 1, 1, 1), newCommittee(t, 6, 1, 1, 1, 1)
	v := &vectors{Separator: scope.Separator.String(),
		Dealings: map[string][]byte{"5": old.Dealing.Encode(), "6": next.Dealing.Encode()}}
	both, long := v.encrypt(t, "both", 1, old.Public, next.Public), v.encrypt(t, "long", 4241, old.Public)
	late := v.encrypt(t, "late", 1, next.Public)
	first := [][]byte{both, []byte("plain"), long, both, late, both[:encrypted.MinBytes-1], patched(both, 16, 1),
		patched(both, 16, 2), patched(both, 281, 3), patched(both, 30, 0, 0), patched(both, 999, 0, 0),
		patched(both, len(both)-96, make([]byte, 64)...), encrypted.Resign(scope, both, len(both))}
	for _, point := range [][2]int{{89, 64}, {153, 128}} { // A, and then B, is the point at infinity.
		first = append(first, encrypted.Resign(scope, patched(both, point[0], make([]byte, point[1])...), len(both)))
	}
	first = append(first, patched(both, 25, make([]byte, 64)...)) // V is the point at infinity.
	v.add(1, 5, first...)
	keys, ownKey := old.Keys(scope, 1, first[:3])[0], old.Keys(scope, 1, first[:1])[0]
	_, _, _, g2 := bn254.Generators()
	outside := bn254.MapToCurve2(&g2.X)
	encoded := bls.EncodeG2(&outside)
	notInSubgroup := patched(keys, 60, encoded[:]...)
	v.add(2, 5, parseKeys(t, keys).Spoil(1).Encode(), notInSubgroup, patched(keys, 1000, 1), append(keys, 0),
		patched(keys, 23, 2), keys[:500], patched(keys, 60, make([]byte, 128)...),
		patched(keys, 188, make([]byte, 64)...))
	v.add(3, 5, ownKey, patched(keys, 60, 0, 0)) // A key that is not on the curve invalidates its transaction.
	v.add(4, 6, notInSubgroup, both, late)       // The invalid key is no longer needed.
	v.add(5, 6, next.Keys(scope, 4, [][]byte{both})...)
	v.add(6, 7, both)
	v.add(4+encrypted.Deadline, 7)
	v.addPadded(t, next, late)
	v.compare(t, map[types.Epoch]*encrypted.PublicKey{5: &old.Public, 6: &next.Public})
}

// addPadded adds a ciphertext whose key only counts in the last of the following blocks.
func (v *vectors) addPadded(t *testing.T, c committee, ciphertext []byte) {
	const h = 2000
	short := c.Keys(scope, h, [][]byte{ciphertext})[0]
	padded := encrypted.PadKeys(short)
	v.add(h, 6, ciphertext)
	v.add(h+1, 6, padded)
	v.add(h+2, 6, short, padded[:len(padded)-1], append(bytes.Clone(padded), 0), patched(padded, 9000, 1))
	invalid := encrypted.PadKeys(parseKeys(t, short).Spoil(0).Encode())
	v.add(h+3, 6, invalid, invalid, padded)
	v.Blocks[len(v.Blocks)-2].Padded, v.Blocks[len(v.Blocks)-1].Padded = true, true
}

// compare adds the reader's results, and compares the vectors with their file.
func (v *vectors) compare(t *testing.T, public map[types.Epoch]*encrypted.PublicKey) {
	reader := encrypted.NewReader(scope)
	for i, b := range v.Blocks {
		for _, done := range reader.NextIn(b.Padded, b.Height, public[b.Epoch], v.txs[i]) {
			out := &v.Blocks[slices.IndexFunc(v.Blocks, func(b blockVector) bool { return b.Height == done.Height })]
			for _, tx := range done.Transactions {
				if tx.Encrypted {
					out.Outcomes = append(out.Outcomes, outcome(tx))
				}
			}
		}
	}
	raw, err := json.MarshalIndent(v, "", " ")
	check(t, err)
	const path = "../../client/typescript/testdata/encrypted.json"
	if raw = append(raw, '\n'); *update {
		check(t, os.WriteFile(path, raw, 0o600))
	}
	if stored, err := os.ReadFile(path); err != nil || !bytes.Equal(stored, raw) {
		t.Fatalf("the format or the reader's rules have changed, or the file cannot be read: %v", err)
	}
}
