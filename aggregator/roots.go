package aggregator

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/finality"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/failover"
)

// maxRoots is the maximum number of epoch roots (blocks that fix a future stake table) that one transaction proves.
// Each costs about as much gas as a checkpoint.
const maxRoots = 8

// collectRoots fetches proofs of the epoch roots that are missing on L1, up to the height that an operator reports. An
// epoch root is the block that commits to the stake table of the epoch after the next, so a light client that is
// several epochs behind can catch up in order.
func (a *Aggregator) collectRoots(ctx context.Context, l1 *l1State, claimed types.Height) error {
	for e := range a.roots {
		if e < l1.nextRootEpoch {
			delete(a.roots, e)
		}
	}
	for k := range types.Epoch(maxRoots) {
		epoch := l1.nextRootEpoch + k
		if l1.params().Root(epoch) > claimed {
			return nil
		}
		if l1.acceptsRoot(a.roots[epoch]) {
			continue
		}
		p, err := a.proveRoot(ctx, l1, epoch, claimed)
		switch {
		case err == nil:
			a.roots[epoch] = p
		case !l1.openings && claimed >= l1.params().Last(epoch+1):
			return fmt.Errorf("found no proof of the root of epoch %d that the light client can verify; if epoch %d "+
				"had no steady commit, run `espresso aggregator resume` once the stake tables have expired (see "+
				"docs/services/checkpoints.md): %w", epoch, epoch+1, err)
		case errors.Is(err, ErrNotFound) && claimed <= l1.params().Last(epoch+1): // The proof may not exist yet.
			return nil
		default:
			return fmt.Errorf("root of epoch %d: %w", epoch, err)
		}
	}
	return nil
}

// acceptsRoot reports whether the verified proof of an epoch root exists, and does not depend on an expired table.
func (l *l1State) acceptsRoot(p *Proof) bool {
	return p != nil && (!l.rootTableExpired || p.Checkpoint.Child.Slot.Epoch > l.nextRootEpoch)
}

// proveRoot returns a proof of an epoch's root that the light client accepts. It prefers the first checkpoint after the
// root, and otherwise needs a certificate of the next epoch.
func (a *Aggregator) proveRoot(ctx context.Context, l1 *l1State, e types.Epoch, claimed types.Height) (*Proof, error) {
	root, last := l1.params().Root(e), l1.params().Last(e)
	p, err := a.fetchProof(ctx, root, l1.params().Root(e+1))
	if err == nil && l1.acceptsRoot(p) {
		if len(p.Between) == 0 {
			return p, nil
		}
		return a.linkRoot(ctx, root, p.Checkpoint) // The headers in between may not fit into a transaction.
	}
	if l1.openings && claimed >= last {
		if c, err := a.fetchOpening(ctx, last); err == nil {
			return a.linkRoot(ctx, root, c)
		}
	}
	if claimed <= last {
		return nil, cmp.Or(err, ErrNotFound)
	}
	return a.searchRootProof(ctx, l1, e)
}

// searchRootProof proves a root with a steady commit of the next epoch, because the light clients of version 0.5.0 and
// earlier accept no opening. A node only looks schema.MaxPath blocks ahead in an epoch that has ended, so each call
// tries one range of that length. The search starts again after the last range.
func (a *Aggregator) searchRootProof(ctx context.Context, l1 *l1State, e types.Epoch) (*Proof, error) {
	first, last := l1.params().First(e+1), l1.params().Root(e+1)
	if a.search += schema.MaxPath; a.search < first+schema.MaxPath || a.search > last {
		a.search = first
	}
	top, err := a.fetchProof(ctx, a.search, last)
	if err != nil {
		return nil, err
	}
	return a.linkRoot(ctx, l1.params().Root(e), top.Checkpoint)
}

// fetchProof returns the finality proof for a height from the first operator that has a valid one. Its checkpoint must
// not be after the next epoch root, because the light client skips no root.
func (a *Aggregator) fetchProof(ctx context.Context, height, nextRoot types.Height) (*Proof, error) {
	var errs []error
	request := func(limited context.Context, s Source) (*Proof, error) {
		p, err := s.Final(limited, height)
		if err == nil && p.Block.Height != height {
			err = fmt.Errorf("requested height %d, got %d", height, p.Block.Height)
		}
		if err == nil && p.Checkpoint.Parent.Height > nextRoot {
			err = fmt.Errorf("the checkpoint for height %d is after the next root", height)
		}
		if err == nil { // The requests for the stake table have their own timeouts.
			err = errors.Join(p.checkLinks(), a.verifyCheckpoint(ctx, p.Checkpoint))
		}
		if err != nil && !errors.Is(err, ErrNotFound) {
			errs = append(errs, fmt.Errorf("%s: %w", s, err))
		}
		return p, err
	}
	if p, err := failover.FirstOf(ctx, a.sources, a.sources.Available(), request); err == nil {
		return p, nil
	}
	return nil, cmp.Or(errors.Join(errs...), ErrNotFound)
}

// fetchOpening returns the verified opening that follows an epoch's last block.
func (a *Aggregator) fetchOpening(ctx context.Context, last types.Height) (*types.Checkpoint, error) {
	request := func(limited context.Context, s Source) (*types.Checkpoint, error) {
		blocks, ok := s.(blockSource)
		if !ok {
			return nil, ErrNotFound
		}
		c, err := readOpening(limited, blocks, last)
		if err != nil {
			return nil, err
		}
		return c, a.verifyCheckpoint(ctx, c)
	}
	return failover.FirstOf(ctx, a.sources, a.sources.Available(), request)
}

// readOpening builds an unverified opening from decided blocks, which nodes of every release serve.
func readOpening(ctx context.Context, from blockSource, last types.Height) (*types.Checkpoint, error) {
	c, err := finality.Opening(last, func(h types.Height) (*types.Block, error) { return from.Block(ctx, h) })
	if err == nil && (c.Parent.Height != last || !c.IsOpening()) {
		return nil, fmt.Errorf("the response is not the opening after height %d", last)
	}
	return c, err
}

// linkRoot proves an epoch root with its Merkle path in the tree of a verified checkpoint.
func (a *Aggregator) linkRoot(ctx context.Context, root types.Height, c *types.Checkpoint) (*Proof, error) {
	return readHistory(ctx, a.sources, func(ctx context.Context, s HistorySource) (*Proof, error) {
		header, err := s.Header(ctx, root)
		if err != nil {
			return nil, err
		}
		path, err := s.Path(ctx, root, c.Parent.Height)
		if err != nil {
			return nil, err
		}
		if header.Height != root || len(path) == 0 {
			return nil, fmt.Errorf("the response does not prove block %d", root)
		}
		p := &Proof{Block: *header, Checkpoint: c, Path: path}
		return p, p.checkLinks()
	})
}
