// Package finality selects and checks the proofs that blocks are final, for readers that know stake tables but no coins
// (Rule R15 in docs/internals/protocol.md).
//
// A proof links a block to a checkpoint, which has one quorum certificate. The checkpoint is a steady commit or the
// opening of the next epoch. Every epoch that has ended has the latter, even if only fallback eras committed in it.
package finality

import (
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// MaxHeaders is the maximum length of Proof.Headers.
const MaxHeaders = 512

// Proof shows that Block is final. Block is the checkpoint's parent, or either Headers or Path links the two.
type Proof struct {
	Block      types.Words
	Headers    []types.Words // From the block's child up to the checkpoint's parent.
	Path       []types.Hash  // The block's Merkle path in the tree of the checkpoint's parent.
	Checkpoint *types.Checkpoint
}

// CheckLinks returns an error unless the block is the checkpoint's parent or one of its ancestors.
func (p *Proof) CheckLinks() error {
	top, final := &p.Block, &p.Checkpoint.Parent
	switch {
	case top.Closing():
		return errClosing
	case len(p.Path) > 0 && len(p.Headers) > 0:
		return errors.New("the proof has both headers and a Merkle path")
	case len(p.Path) > 0:
		if !types.VerifyTree(final.Header.TreeRoot, uint64(final.Height), uint64(top.Height), top.Hash(), p.Path) {
			return fmt.Errorf("block %d is not in the tree of block %d", top.Height, final.Height)
		}
		return nil
	}
	for i := range p.Headers {
		next := &p.Headers[i]
		if next.Parent != top.Hash() || next.Height != top.Height+1 {
			return fmt.Errorf("header %d does not follow height %d", i, top.Height)
		}
		if top = next; top.Closing() {
			return errClosing
		}
	}
	if *top != *final {
		return fmt.Errorf("the checkpoint is for block %s, but the headers lead to %s", final.Hash(), top.Hash())
	}
	return nil
}

var errClosing = errors.New("a closing block is not part of the chain")

// CheckEpochs returns an error if the proof needs a stake table beyond the epoch after its block. A reader that has
// verified the earlier epochs does not know such a table yet.
func (p *Proof) CheckEpochs(params types.Params) error {
	own, needed := params.EpochOf(p.Block.Height), max(p.Block.Slot.Epoch, p.Checkpoint.Child.Slot.Epoch)
	if needed > own+1 {
		return fmt.Errorf("height %d is in epoch %d, but the proof refers to epoch %d", p.Block.Height, own, needed)
	}
	return nil
}

// Verify checks that a checkpoint of either kind proves its parent final. The committee is that of the child's epoch.
//
// An honest operator only votes in an epoch after it has verified the handover, and only for a block that extends the
// handover's. One QC for a first block therefore proves that block's parent, in any era and lane. It does not prove the
// first block itself, which may never be decided.
func Verify(crypto verify.Crypto, d types.Domain, com verify.Committee, c *types.Checkpoint) error {
	if !c.IsOpening() {
		return verify.FinalityWith(crypto, d, com, c)
	}
	return verify.Opening(crypto, d, com, c)
}
