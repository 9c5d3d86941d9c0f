// Package encryptedtest provides a committee with a real dealing for tests of encrypted transactions. It performs the
// operators' steps without a network.
package encryptedtest

import (
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/types"
)

// Committee is the operators of one epoch, with their keys and secret shares. The same arguments give the same keys.
type Committee struct {
	Public    encrypted.PublicKey
	Dealing   *coin.Dealing
	Coin      *coin.Coin
	StakeKeys []*bls.SecretKey
	Secrets   []*encrypted.Secret
	Random    *rand.ChaCha8

	t testing.TB
}

// New returns a committee with the given stakes. Only the first operator deals, because further dealers would change
// neither the format nor the cost of anything that is derived from the dealing.
func New(t testing.TB, separator types.Hash, epoch types.Epoch, weights ...types.Weight) *Committee {
	t.Helper()
	c := &Committee{Random: rand.NewChaCha8([32]byte{byte(epoch)}), t: t}
	var public []*bls.PublicKey
	for range weights {
		k, err := bls.NewSecretKey(c.Random)
		c.check(err)
		c.StakeKeys, public = append(c.StakeKeys, k), append(public, k.Public())
	}
	table := coin.NewTable(separator, epoch, public, weights)
	var err error
	c.Dealing, err = table.Deal(c.Random, 0, func(s types.Statement) (types.Signature, error) {
		return c.StakeKeys[0].Sign(types.Digest(separator, s)), nil
	})
	c.check(err)
	c.Coin = table.Coin(c.Dealing)
	c.Public = encrypted.PublicKey{Epoch: epoch, Point: c.Coin.Public()}
	for i, k := range c.StakeKeys {
		secret, err := encrypted.NewSecret(c.Coin, types.OperatorIndex(i), k.DecryptShare)
		c.check(err)
		c.Secrets = append(c.Secrets, secret)
	}
	return c
}

func (c *Committee) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// Encrypt returns a ciphertext for the committee's epoch.
func (c *Committee) Encrypt(s encrypted.Scope, plaintext []byte) []byte {
	c.t.Helper()
	tx, err := encrypted.Encrypt(c.Random, s, plaintext, c.Public)
	c.check(err)
	return tx
}

// Keys returns the key transactions that the given operators can produce for the ciphertexts of a block. If no
// operators are given, all of them take part.
func (c *Committee) Keys(s encrypted.Scope, height types.Height, txs [][]byte,
	operators ...types.OperatorIndex) (out [][]byte) {
	c.t.Helper()
	if len(operators) == 0 {
		for i := range c.Secrets {
			operators = append(operators, types.OperatorIndex(i))
		}
	}
	for _, ids := range encrypted.Due(s, c.Public.Epoch, txs) {
		collector := encrypted.NewCollector(c.Coin, ids)
		for _, i := range operators {
			if !collector.Ready() {
				c.check(collector.Add(i, c.Secrets[i].KeyShares(ids)))
			}
		}
		if tx, _ := collector.Keys(height); tx != nil {
			out = append(out, tx)
		}
	}
	return out
}
