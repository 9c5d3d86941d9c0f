package apitest

import (
	"fmt"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// FallbackChain is like LongChain, but only fallback eras commit from height 9 on. Epoch 3 keeps its table, and every
// other epoch from 2 on has different members than the one before. Every block has a transaction.
func FallbackChain(t testing.TB, epochs int, text string) *Chain {
	t.Helper()
	c := NewChain(t, 1, 5, 5, 5, 5, 5)
	c.Epochs.EpochBlocks = types.MinEpochBlocks
	for e := 2; e <= epochs+2; e++ {
		members := slices.Delete(slices.Clone(c.Table(0).Members()), e%5, e%5+1)
		table, err := committee.New(types.Epoch(e), types.Hash{}, members)
		c.must(err)
		c.Tables[table.Epoch()] = table.WithTerms(committee.Terms{Expires: table.Expires(),
			Protocol: types.ProtocolLatest})
	}
	c.Tables[3] = c.Tables[2]
	for h := 1; h <= epochs*types.MinEpochBlocks+6; h++ {
		c.Fallback = h >= 9
		c.Append(payload.Transaction{Namespace: 42, Data: fmt.Append(nil, text, " ", h)})
	}
	return c
}
