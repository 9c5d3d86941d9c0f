package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/ethereum/go-ethereum/common/lru"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/finality"
	"github.com/espresso-avs/espresso/core/types"
)

// Anchor is a checkpoint that the light client contract on Ethereum has accepted, from which a Chain starts to verify.
// Package client/l1 reads the latest one.
type Anchor struct {
	Height types.Height
	Block  types.Hash
	// Table returns the light client's commitment to the stake table of an epoch, or zero if it has none. If Table is
	// nil, fails or returns zero, the Chain proves the commitment with an old block, which nodes may have pruned.
	Table func(context.Context, types.Epoch) (types.Hash, error)
}

const (
	// ancestorBatch is the number of headers that are proven together for a caller that reads old blocks in order.
	ancestorBatch = 100
	// cachedAncestors is the number of old blocks for which a Chain remembers that they are ancestors of its anchor.
	cachedAncestors = 4096
)

// anchorState is the part of a Chain that verifies the blocks and stake tables before its anchor.
type anchorState struct {
	Anchor
	firstUnknown types.Epoch // the first epoch whose stake table is fixed by a block after the anchor
	ancestors    *lru.Cache[types.Hash, struct{}]
	lastProven   atomic.Uint64 // the highest block of the last ancestry proof
}

// NewChainAt returns a Chain that trusts a checkpoint on Ethereum. A later block is verified with its certificate. An
// earlier block must also be in the checkpoint's block tree, because the keys that signed it may no longer have any
// stake. The Chain fetches stake tables when they are needed, and keeps only the most recently used ones in memory.
func NewChainAt(domain types.Domain, params types.Params, anchor Anchor) *Chain {
	epoch := params.EpochOf(anchor.Height)
	state := &anchorState{Anchor: anchor, firstUnknown: epoch + 2,
		ancestors: lru.NewCache[types.Hash, struct{}](cachedAncestors)}
	if anchor.Height >= params.Root(epoch) {
		state.firstUnknown++
	}
	return &Chain{domain: domain, params: params, anchor: state, commitments: map[types.Epoch]types.Hash{},
		tables: newTableCache(params), next: state.firstUnknown}
}

// vouchesFor reports whether b is after the anchor, or is known to be the anchor or one of its ancestors.
func (a *anchorState) vouchesFor(b *types.Words) bool {
	if b.Height > a.Height {
		return true
	}
	hash := b.Hash()
	_, known := a.ancestors.Get(hash) // One checkpoint can prove a whole epoch, so using it must keep it in the cache.
	return hash == a.Block || known
}

// checkAnchored returns an error unless a valid certificate is enough to prove that b is final. It prevents the keys of
// an epoch before the anchor from proving a block that the real chain does not contain.
func (c *Chain) checkAnchored(b *types.Words) error {
	switch {
	case c == nil || c.anchor == nil:
		return nil
	case b.Slot.Epoch != c.params.EpochOf(b.Height):
		return unproven("height %d is not in epoch %d", b.Height, b.Slot.Epoch)
	case !c.anchor.vouchesFor(b):
		return unproven("the block at height %d is not known to be an ancestor of the checkpoint on Ethereum at "+
			"height %d", b.Height, c.anchor.Height)
	}
	return nil
}

// checkAgainstAnchor returns an error if b has the anchor's height, but is a different block.
func (c *Chain) checkAgainstAnchor(b *types.Words) error {
	if c != nil && c.anchor != nil && b.Height == c.anchor.Height && b.Hash() != c.anchor.Block {
		return unproven("Ethereum has a different block at height %d", b.Height)
	}
	return nil
}

// checkLinksAgainstAnchor prevents a checkpoint after the anchor from proving an earlier block that the anchor's chain
// does not contain. Headers must pass through the anchor. A Merkle path skips it, so its block needs a second proof.
func (c *Chain) checkLinksAgainstAnchor(p *finality.Proof) error {
	if len(p.Path) > 0 {
		return c.checkAnchored(&p.Block)
	}
	for i := range p.Headers {
		if err := c.checkAgainstAnchor(&p.Headers[i]); err != nil {
			return err
		}
	}
	return c.checkAgainstAnchor(&p.Block)
}

// proveAncestor verifies that b is an ancestor of the anchor, unless it is after the anchor.
func (c *Chain) proveAncestor(ctx context.Context, from source, b *types.Words) error {
	a := c.anchor
	if a == nil || a.vouchesFor(b) || b.Height == a.Height {
		return c.checkAnchored(b)
	}
	if last := a.lastProven.Load(); last > 0 && uint64(b.Height) == last+1 {
		// The batch only saves requests. If it fails, the single proof below reports the problem.
		if a.proveBatch(ctx, from, b.Height) == nil && a.vouchesFor(b) {
			return c.checkAnchored(b)
		}
	}
	if err := a.prove(ctx, from, b); err != nil {
		return err
	}
	return c.checkAnchored(b)
}

// prove verifies that b is the anchor or is in its block tree, and remembers that.
func (a *anchorState) prove(ctx context.Context, from source, b *types.Words) error {
	hash := b.Hash()
	if b.Height > a.Height {
		return unproven("height %d is after the checkpoint on Ethereum", b.Height)
	}
	if err := retryRateLimited(ctx, func() error {
		return from.nodes.checkAncestry(ctx, from.base, &Final{Height: b.Height, Block: hash}, a.Height, a.Block)
	}); err != nil {
		return err
	}
	a.ancestors.Add(hash, struct{}{})
	a.lastProven.Store(uint64(b.Height))
	return nil
}

// proveBatch proves the blocks that start at height first with one ancestry proof and their parent hashes.
func (a *anchorState) proveBatch(ctx context.Context, from source, first types.Height) error {
	var headers []schema.Header
	until := min(first+ancestorBatch, a.Height)
	if err := from.get(ctx, &headers, "/v0/availability/header/%d/%d", first, until); err != nil {
		return err
	}
	if uint64(len(headers)) != uint64(until-first) {
		return unproven("got %d headers, want %d", len(headers), until-first)
	}
	child := headers[len(headers)-1].Words()
	if err := a.prove(ctx, from, &child); err != nil {
		return err
	}
	for _, header := range slices.Backward(headers[:len(headers)-1]) {
		parent := header.Words()
		if parent.Hash() != child.Parent {
			return unproven("the header before height %d is not its parent", child.Height)
		}
		a.ancestors.Add(child.Parent, struct{}{})
		child = parent
	}
	return nil
}

// oldCommitment returns the commitment to a stake table that the chain up to the anchor has fixed. It asks the light
// client first, and otherwise reads the block that fixed the table.
func (c *Chain) oldCommitment(ctx context.Context, from source, e types.Epoch) (types.Hash, error) {
	var l1Err error
	if c.anchor.Table != nil {
		commitment, err := c.anchor.Table(ctx, e)
		if err == nil && !commitment.IsZero() {
			return commitment, nil
		}
		l1Err = err
	}
	for ; ; e-- { // A root without a table keeps the table of the previous epoch.
		at := types.Height(0) // The genesis block fixes the table of epochs 0 and 1.
		if e >= 2 {
			at = c.params.Root(e - 2)
		}
		b, err := c.oldHeader(ctx, from, at)
		if err != nil {
			return types.Hash{}, errors.Join(l1Err, err)
		}
		if e < 2 || !b.Header.NextTable.IsZero() {
			return b.Header.NextTable, nil
		}
	}
}

// oldHeader fetches and verifies the header at a height up to that of the anchor.
func (c *Chain) oldHeader(ctx context.Context, from source, at types.Height) (*types.Words, error) {
	var header schema.Header
	if err := from.get(ctx, &header, "/v0/availability/header/%d", at); err != nil {
		return nil, err
	}
	b := header.Words()
	if b.Height != at {
		return nil, unproven("got the header at height %d, want %d", b.Height, at)
	}
	return &b, c.anchor.prove(ctx, from, &b)
}

// TreeBefore fetches the frontier of the Merkle tree of all blocks before b, and verifies it against b's header. The
// caller must have verified b. A node that starts at b needs the frontier to extend the tree.
func (c *Client) TreeBefore(ctx context.Context, b *types.Words) (types.Tree, error) {
	var tree types.Tree
	err := c.tryNodes(ctx, func(ctx context.Context, base nodeURL) error {
		// The Merkle path of the last leaf of a tree consists of the frontier before that leaf, in reverse order.
		var proof schema.Ancestry
		if err := (source{c, base}).get(ctx, &proof, "/v0/checkpoint/%d/below/%d", b.Height, b.Height+1); err != nil {
			return err
		}
		w := types.Writer{}
		w.U64(uint64(b.Height))
		for _, peak := range slices.Backward(proof.Path) {
			w.Raw(peak[:])
		}
		r := types.NewReader(w.Bytes())
		if tree = r.Tree(); r.Finish() != nil || tree.Root() != b.Header.TreeRoot {
			return fmt.Errorf("%s: %w", base, unproven("the block tree does not match the header at height %d",
				b.Height))
		}
		return nil
	})
	return tree, err
}
