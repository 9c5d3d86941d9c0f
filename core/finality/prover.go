package finality

import (
	"errors"
	"sync/atomic"

	"github.com/espresso-avs/espresso/core/types"
)

// ErrNoProof means that the chain has no suitable checkpoint yet.
var ErrNoProof = errors.New("no finality proof yet")

// Chain is a node's decided chain.
type Chain interface {
	// First returns the lowest height that is stored.
	First() types.Height
	// Tip returns the highest one.
	Tip() types.Height
	Block(h types.Height) (*types.Block, error)
	// Checkpoint returns the steady commit of the block at h, or ErrNoProof. For the tip, it may return an opening.
	Checkpoint(h types.Height) (*types.Checkpoint, error)
	// Path returns the Merkle path of the block at h in the tree of the block at anchor.
	Path(h, anchor types.Height) ([]types.Hash, error)
}

// Prover selects the proofs for one chain, which may grow between calls. It is safe for concurrent use.
//
// A proof for an epoch that has ended examines at most MaxHeaders+1 heights. Only the newest epoch is searched further.
// The Prover remembers the heights that have no checkpoint, so successive calls do not read them again.
type Prover struct {
	params types.Params
	// without has h+1 at the index h modulo its length if height h is known to have no checkpoint.
	without [types.MaxEpochBlocks + MaxHeaders]atomic.Uint64
}

// NewProver returns a Prover. If params.EpochBlocks is 0, the first epoch never ends.
func NewProver(params types.Params) *Prover {
	if params.EpochBlocks == 0 {
		params.EpochBlocks = 1 << 62
	}
	return &Prover{params: params}
}

// Prove returns the proof of a decided block. It only returns ErrNoProof if no steady commit follows the block, and the
// chain has fewer than two blocks of the next epoch.
func (p *Prover) Prove(c Chain, b *types.Words) (*Proof, error) {
	tip := c.Tip()
	proof, err := p.Nearby(c, b)
	if !errors.Is(err, ErrNoProof) {
		return proof, err
	}
	proof = &Proof{Block: *b}
	if next := p.params.EpochOf(b.Height) + 1; tip > p.params.First(next) {
		proof.Checkpoint, err = Opening(p.params.Last(next-1), c.Block)
	} else {
		proof.Checkpoint, err = p.newest(c, b.Height+MaxHeaders+1, tip)
	}
	if err == nil && proof.Checkpoint.Parent.Height > b.Height {
		proof.Path, err = c.Path(b.Height, proof.Checkpoint.Parent.Height)
	}
	if err != nil {
		return nil, err
	}
	return proof, nil
}

// Nearby returns the proof that links a block to the next steady commit by headers, which clients of all releases
// accept. It returns ErrNoProof if that commit is over MaxHeaders blocks away, or is beyond the next epoch.
func (p *Prover) Nearby(c Chain, b *types.Words) (*Proof, error) {
	tip, next := c.Tip(), p.params.EpochOf(b.Height)+1
	for h := b.Height; h <= min(tip, b.Height+MaxHeaders, p.params.Last(next)); h++ {
		checkpoint, err := p.checkpoint(c, h, tip)
		if errors.Is(err, ErrNoProof) || err == nil && checkpoint.Child.Slot.Epoch > next {
			continue
		} else if err != nil {
			return nil, err
		}
		proof := &Proof{Block: *b, Checkpoint: checkpoint}
		for between := b.Height + 1; between <= h; between++ {
			step, err := c.Block(between)
			if err != nil {
				return nil, err
			}
			proof.Headers = append(proof.Headers, step.Words)
		}
		return proof, nil
	}
	return nil, ErrNoProof
}

// Latest returns the newest steady commit if it is in the newest epoch, or within MaxHeaders blocks of the tip.
// Otherwise it returns the opening of that epoch, or ErrNoProof.
func (p *Prover) Latest(c Chain) (*types.Checkpoint, error) {
	first, tip := c.First(), c.Tip()
	ended := LastProven(p.params, tip)
	checkpoint, err := p.newest(c, max(first, min(ended, tip-min(tip, MaxHeaders))), tip)
	if errors.Is(err, ErrNoProof) && ended >= max(first, 1) {
		return Opening(ended, c.Block)
	}
	return checkpoint, err
}

// newest returns the highest checkpoint from the height low up to the tip.
func (p *Prover) newest(c Chain, low, tip types.Height) (*types.Checkpoint, error) {
	for above := tip + 1; above > low; above-- {
		if checkpoint, err := p.checkpoint(c, above-1, tip); !errors.Is(err, ErrNoProof) {
			return checkpoint, err
		}
	}
	return nil, ErrNoProof
}

func (p *Prover) checkpoint(c Chain, h, tip types.Height) (*types.Checkpoint, error) {
	known := &p.without[uint64(h)%uint64(len(p.without))]
	if known.Load() == uint64(h)+1 {
		return nil, ErrNoProof
	}
	checkpoint, err := c.Checkpoint(h)
	if errors.Is(err, ErrNoProof) && h+2 <= tip { // The QC of a commit is in the block's grandchild.
		known.Store(uint64(h) + 1)
	}
	return checkpoint, err
}

// LastProven returns the highest block that an opening proves in a chain with this tip, or 0 if there is none.
func LastProven(params types.Params, tip types.Height) types.Height {
	return params.First(params.EpochOf(max(tip, 1)-1)) - 1
}

// Opening builds the checkpoint for an epoch's last block from that block and the next two. It verifies nothing.
func Opening(last types.Height, block func(types.Height) (*types.Block, error)) (*types.Checkpoint, error) {
	var b [3]*types.Block
	for i := len(b) - 1; i >= 0; i-- { // The highest block is the most likely to be missing.
		var err error
		if b[i], err = block(last + types.Height(i)); err != nil {
			return nil, err
		}
	}
	return &types.Checkpoint{Child: b[1].Words, Parent: b[0].Words, Cert: b[2].Cert}, nil
}

// SteadyCommit returns the checkpoint for the first of three consecutive decided blocks, or ErrNoProof (Rule R6).
func SteadyCommit(b, child, grandchild *types.Block) (*types.Checkpoint, error) {
	next := b.Slot
	next.View++
	if child.Slot != next || !next.Era.Steady() || next.Lane != 0 || child.Justify != b.Slot ||
		grandchild.Justify != next {
		return nil, ErrNoProof
	}
	return &types.Checkpoint{Child: child.Words, Parent: b.Words, Cert: grandchild.Cert}, nil
}
