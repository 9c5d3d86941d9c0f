package hotshot

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
)

// commitProof is the pair of QCs that makes the block at a height final.
type commitProof struct {
	height types.Height
	qcs    [2]types.QC
}

// proofOf returns the proof of a commit, given the arguments of decide. Without a child, it is the latest handover.
func (m *Machine) proofOf(child *blockNode, q *types.QC) *commitProof {
	if child == nil {
		h := &m.rec.HandOver.HandOver
		return &commitProof{h.Last.Height, [2]types.QC{h.First, h.Second}}
	}
	return &commitProof{child.parent.block.Height, [2]types.QC{child.block.Cert, *q}}
}

// conflictError stops a machine that has seen a commit on another branch. It may be the only proof of the fork, because
// no honest node has to have decided that branch. It is also an Effect, so that it can be recorded like one.
type conflictError struct {
	other, own *commitProof // own is nil if the machine has committed nothing since it started.
	tip        *blockNode
	blocks     []*types.Block
}

// conflict returns the error for a commit that does not extend the tip. top is the newest known block of its branch,
// or nil.
func (m *Machine) conflict(other *commitProof, top *blockNode) error {
	e := &conflictError{other: other, own: m.forks.commit, tip: m.forks.tip}
	for _, s := range m.forks.undecided(top) {
		e.blocks = append(e.blocks, s.Block)
	}
	for _, effect := range m.out.stores { // A failed step stores nothing, and may have brought both branches.
		if s, ok := effect.(Store); ok {
			e.blocks = append(e.blocks, s.Block)
		}
	}
	return e
}

func (*conflictError) effect() {}

// Error describes both branches.
func (e *conflictError) Error() string {
	return fmt.Sprintf("%v: block %s at height %d is final and does not extend block %s at height %d", ErrState,
		e.other.qcs[0].Block, e.other.height, e.tip.hash, e.tip.block.Height)
}

// Unwrap returns ErrState.
func (*conflictError) Unwrap() error { return ErrState }

// Conflict calls visit with the other branch's commit, and then with the machine's own, which the failed step may have
// made. It returns the blocks of both branches that may not be stored yet.
func (e *conflictError) Conflict(visit func(types.Height, [2]types.QC)) []*types.Block {
	if visit(e.other.height, e.other.qcs); e.own != nil {
		visit(e.own.height, e.own.qcs)
	}
	return e.blocks
}
