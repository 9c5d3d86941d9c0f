package main

import (
	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/registry"
	contractcalls "github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// startSequencer returns the chain of a single operator. It starts with the light client's genesis block, because the
// strict light client only accepts a chain that extends that block.
func (w *spendingWorld) startSequencer(table *committee.Committee, key *bls.SecretKey) *apitest.Chain {
	l1, err := chain.New(chain.Config{URLs: []string{w.l1.HTTP()}, ChainID: w.d.ChainID})
	w.check(err)
	defer l1.Close()
	start, err := registry.Genesis(w.t.Context(), l1, w.d)
	w.check(err)
	c := apitest.Start(w.group, w.d.Domain(), table, []*bls.SecretKey{key})
	c.Blocks[0], c.Certs[0] = start.Block, types.HandOverQC(0, start.Block.Hash())
	amendBlocks(c, func(*types.Block) {})
	return c
}

// amendBlocks changes the following blocks of a chain from startSequencer, and commits them to its genesis block.
func amendBlocks(c *apitest.Chain, change func(*types.Block)) {
	c.Amend = func(b *types.Block) {
		tree := types.EmptyTree()
		for _, earlier := range c.Blocks {
			tree = tree.Append(earlier.Hash())
		}
		b.Header.TreeRoot = tree.Root()
		change(b)
	}
}

// postCheckpoint proves to the light client that a block is final.
func (w *spendingWorld) postCheckpoint(c *apitest.Chain, table *committee.Committee, h types.Height) {
	proof, _ := c.Checkpoint(h)
	call, err := contractcalls.Checkpoint(w.d.Domain(), table, proof)
	w.check(err)
	var blocks []types.Words
	for _, b := range c.Blocks {
		blocks = append(blocks, b.Words)
	}
	w.mined(chaintest.Extend(w.t, w.l1.Client(), w.transactor(), w.d.LightClient, call, blocks))
}
