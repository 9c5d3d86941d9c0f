package encrypted_test

import (
	"bytes"
	"testing"

	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/types"
)

// FuzzReader checks that no other transaction can change the plaintext of a ciphertext, and that key transactions have
// only one encoding for each kind of block.
func FuzzReader(f *testing.F) {
	c := newCommittee(f, 5, 1, 1, 1, 1)
	txs := [][]byte{c.encrypt("secret")}
	valid := c.Keys(scope, 1, txs)[0]
	f.Add(txs[0], valid)
	f.Add(txs[0], encrypted.PadKeys(valid))
	f.Fuzz(func(t *testing.T, tx, keys []byte) {
		padded := encrypted.PadKeys(keys)
		for _, got := range []encrypted.Transaction{
			c.read([][]byte{txs[0], tx}, [][]byte{keys})[0],
			c.readIn(true, [][]byte{txs[0], tx}, [][]byte{padded})[0],
		} {
			if got.Dropped == nil && string(got.Data) != "secret" {
				t.Fatalf("decrypted to %q", got.Data)
			}
		}
		if k, err := encrypted.ParseKeys(keys); err == nil && !bytes.Equal(k.Encode(), keys) {
			t.Fatal("the key transaction is not canonical")
		}
		k, err := encrypted.ParseKeysIn(true, padded)
		if err == nil && !bytes.Equal(encrypted.PadKeys(k.Encode()), padded) {
			t.Fatal("the padded key transaction is not canonical")
		}
	})
}

// FuzzCollector checks that no key shares make a collector produce invalid keys or blame an honest operator.
func FuzzCollector(f *testing.F) {
	c, ids := newCommittee(f, 5, 1, 1, 1, 1), []encrypted.Identity{{1}}
	f.Add(c.Secrets[0].KeyShares(ids))
	f.Add(c.Secrets[3].KeyShares(ids))
	f.Fuzz(func(t *testing.T, shares []byte) {
		collector := encrypted.NewCollector(c.Coin, ids)
		_ = collector.Add(0, shares) // The other two operators suffice if this fails.
		check(t, collector.Add(1, c.Secrets[1].KeyShares(ids)), collector.Add(2, c.Secrets[2].KeyShares(ids)))
		tx, invalid := collector.Keys(1)
		if !parseKeys(t, tx).Verify(c.Public) || len(invalid) > 1 || len(invalid) == 1 && invalid[0] != 0 {
			t.Fatalf("the keys are invalid, or operators %v are blamed", invalid)
		}
	})
}

// FuzzPublicOf checks that only a valid point is read from a dealing.
func FuzzPublicOf(f *testing.F) {
	f.Add(newCommittee(f, 5, 1, 1, 1, 1).Dealing.Encode())
	f.Fuzz(func(t *testing.T, raw []byte) {
		if p, err := coin.PublicOf(types.Keccak(raw), raw); err == nil && (p.IsInfinity() || !p.IsOnCurve()) {
			t.Fatal("invalid public key")
		}
	})
}
