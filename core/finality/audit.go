package finality

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// Audit checks that a reader can follow a chain from genesis. It is meant for simulations.
type Audit struct {
	Crypto     verify.Crypto
	Domain     types.Domain
	Params     types.Params
	Committees verify.Committees
	// Prove selects the proofs. The default is (*Prover).Prove. An audit with (*Prover).Nearby must fail after an epoch
	// without a steady commit.
	Prove func(*Prover, Chain, *types.Words) (*Proof, error)
}

// Check proves and verifies every block up to the last steady commit or opening, and returns the first error. The block
// of height h must be at index h. A proof may only use a stake table that the earlier epochs have fixed.
func (a Audit) Check(blocks []*types.Block) error {
	if a.Prove == nil {
		a.Prove = (*Prover).Prove
	}
	chain, prover := InMemory(blocks), NewProver(a.Params)
	due := LastProven(prover.params, chain.Tip())
	if c, err := prover.newest(chain, due, chain.Tip()); err == nil {
		due = c.Parent.Height
	}
	for h := types.Height(1); h <= due; h++ {
		proof, err := a.Prove(prover, chain, &blocks[h].Words)
		if err == nil {
			err = a.verify(prover.params, proof)
		}
		if err != nil {
			return fmt.Errorf("a reader stops at height %d of %d: %w", h, chain.Tip(), err)
		}
	}
	return nil
}

func (a Audit) verify(params types.Params, p *Proof) error {
	if err := p.CheckEpochs(params); err != nil {
		return err
	}
	if err := p.CheckLinks(); err != nil {
		return err
	}
	com, known := a.Committees.Committee(p.Checkpoint.Child.Slot.Epoch)
	if !known {
		return fmt.Errorf("no committee for epoch %d", p.Checkpoint.Child.Slot.Epoch)
	}
	return Verify(a.Crypto, a.Domain, com, p.Checkpoint)
}

// InMemory returns the Chain of some decided blocks, which must start with the genesis block.
func InMemory(blocks []*types.Block) Chain {
	m, tree := &memory{blocks: blocks}, types.EmptyTree()
	for _, b := range blocks {
		hash := b.Hash()
		for level, node := range tree.Completes(hash) {
			m.nodes[level] = append(m.nodes[level], node)
		}
		tree = tree.Append(hash)
	}
	return m
}

type memory struct {
	blocks []*types.Block
	nodes  [64][]types.Hash // The block tree, by level and position.
}

// First implements Chain.
func (m *memory) First() types.Height { return 0 }

// Tip implements Chain.
func (m *memory) Tip() types.Height { return types.Height(max(len(m.blocks), 1) - 1) }

// Block implements Chain.
func (m *memory) Block(h types.Height) (*types.Block, error) { return m.blocks[h], nil }

// Checkpoint implements Chain.
func (m *memory) Checkpoint(h types.Height) (*types.Checkpoint, error) {
	if h+2 > m.Tip() {
		return nil, ErrNoProof
	}
	return SteadyCommit(m.blocks[h], m.blocks[h+1], m.blocks[h+2])
}

// Path implements Chain.
func (m *memory) Path(h, anchor types.Height) ([]types.Hash, error) {
	return types.TreePath(uint64(anchor), uint64(h), func(level int, place uint64) (types.Hash, error) {
		return m.nodes[level][place], nil
	})
}
