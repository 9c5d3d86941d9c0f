package evidence

import (
	"github.com/espresso-avs/espresso/core/types"
)

// Branch proves that one block is final. The block is either the one that the checkpoint finalizes (its parent), or an
// ancestor of that block with a Merkle proof. This allows proof of a fork whose two branches have their checkpoints at
// different heights.
type Branch struct {
	types.Checkpoint
	Height types.Height
	Block  types.Hash
	Path   []types.Hash // Merkle proof of ancestry (see types.VerifyTree). Empty for the checkpoint's parent.
	// Endorsement is set if the checkpoint consists of the two blocks of a lane in a fallback era.
	Endorsement *Endorsement
}

// maxPath is the depth of a Merkle tree of blocks that covers every possible height.
const maxPath = 64

// DirectBranch returns the finality proof for the block that the checkpoint finalizes directly, which is its parent.
func DirectBranch(c types.Checkpoint) Branch {
	return Branch{Checkpoint: c, Height: c.Parent.Height, Block: c.Parent.Hash()}
}

// checkLinks verifies that the checkpoint finalizes the block. It does not verify the checkpoint itself, which
// verifyCommit does.
func (b *Branch) checkLinks() error {
	if len(b.Path) == 0 {
		if b.Height != b.Parent.Height || b.Block != b.Parent.Hash() {
			return reject(NoOffence, "block %s is not the checkpoint's parent", b.Block.Short())
		}
		return nil
	}
	if !types.VerifyTree(b.Parent.Header.TreeRoot, uint64(b.Parent.Height), uint64(b.Height), b.Block, b.Path) {
		return reject(NoOffence, "block %s of height %d is not an ancestor of the checkpoint at height %d",
			b.Block.Short(),
			b.Height, b.Parent.Height)
	}
	return nil
}

// encode serializes the branch. The height and hash are omitted if the block is the checkpoint's parent.
func (b *Branch) encode(w *types.Writer) {
	w.Var(types.EncodeCheckpoint(&b.Checkpoint))
	w.U8(uint8(len(b.Path)))
	if len(b.Path) == 0 {
		return
	}
	w.U64(uint64(b.Height))
	w.Raw(b.Block[:])
	for _, h := range b.Path {
		w.Raw(h[:])
	}
}

func readBranch(r *types.Reader) Branch {
	raw := r.Var(MaxJointBytes)
	if r.Err() != nil {
		return Branch{}
	}
	c, err := types.DecodeCheckpoint(raw)
	if err != nil {
		r.Fail("branch: %v", err)
		return Branch{}
	}
	b, n := DirectBranch(*c), r.U8()
	if n == 0 {
		return b
	}
	if n > maxPath {
		r.Fail("path of %d hashes", n)
		return b
	}
	b.Height, b.Block = types.Height(r.U64()), r.Hash()
	for range n {
		b.Path = append(b.Path, r.Hash())
	}
	return b
}
