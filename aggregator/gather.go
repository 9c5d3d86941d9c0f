package aggregator

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/failover"
)

// maxRoots is the maximum number of epoch roots (blocks that fix a future stake table) that one transaction proves.
// Each costs about as much gas as a checkpoint.
const maxRoots = 8

// maxSourceLag is the number of blocks by which an operator may trail the best checkpoint before it is tried last.
const maxSourceLag = 16

// pollOperators requests the latest checkpoint from every operator, and keeps the highest valid one. It also collects
// the epoch roots (blocks that fix a future stake table) that are not on L1 yet. It returns an error if every operator
// fails.
func (a *Aggregator) pollOperators(ctx context.Context, l1 *l1State) error {
	limited, cancel := context.WithTimeout(ctx, a.set.Timeout)
	defer cancel()
	responses := failover.Poll(limited, a.sources,
		func(ctx context.Context, s Source) (*types.Checkpoint, error) { return s.Latest(ctx) })
	var errs []error
	for _, got := range responses {
		if got.Err == nil && l1 != nil {
			got.Err = errors.Join(a.collectRoots(ctx, l1, got.Value.Parent.Height),
				a.acceptCheckpoint(ctx, l1, got.Value))
		}
		a.sources.SetBehind(got.From, got.Err != nil || got.Value.Parent.Height+maxSourceLag < a.progress.proven)
		if got.Err != nil {
			errs = append(errs, got.Err)
			a.d.Log.Debug().Err(got.Err).Str("operator", got.From.Name).Msg("failed to get a checkpoint from operator")
		}
	}
	if len(errs) == len(responses) {
		return fmt.Errorf("no operator returned a valid checkpoint: %w", errs[0])
	}
	return nil
}

// collectRoots fetches proofs of the epoch roots that are missing on L1, up to the height that an operator reports. An
// epoch root is the block that commits to the stake table of the epoch after the next, so a light client that is
// several epochs behind can catch up in order.
func (a *Aggregator) collectRoots(ctx context.Context, l1 *l1State, claimed types.Height) error {
	for e := range a.roots {
		if e < l1.nextRootEpoch {
			delete(a.roots, e)
		}
	}
	chain := types.Params{EpochBlocks: uint64(l1.epochBlocks)}
	for k := range types.Epoch(maxRoots) {
		height, epoch := l1.nextRoot+types.Height(k)*l1.epochBlocks, l1.nextRootEpoch+k
		if height > claimed {
			return nil
		}
		late := l1.rootTableExpired && epoch == l1.nextRootEpoch
		if p := a.roots[epoch]; p != nil && (!late || len(p.Path) > 0) {
			continue
		}
		p, err := a.fetchProof(ctx, height)
		if err == nil && late {
			p, err = a.proveAsAncestor(ctx, height, chain.First(epoch+1))
		}
		if err != nil && claimed > height+schema.MaxPath {
			if found := a.searchRootProof(ctx, height, chain.Root(epoch+1)); found != nil {
				p, err = found, nil
			}
		}
		if err != nil && claimed > chain.Last(epoch+1) {
			return fmt.Errorf("found no proof of the root of epoch %d that the light client can verify; if epoch %d "+
				"had no steady commit, run `espresso aggregator resume` once the stake tables have expired (see "+
				"docs/services/checkpoints.md): %w", epoch, epoch+1, err)
		}
		if errors.Is(err, ErrNotFound) { // The operator reported a height that is not final yet.
			return nil
		}
		if err != nil {
			return fmt.Errorf("root of epoch %d: %w", epoch, err)
		}
		a.roots[epoch] = p
	}
	return nil
}

// fetchProof returns the finality proof for a height from the first operator that has a valid one.
func (a *Aggregator) fetchProof(ctx context.Context, height types.Height) (*Proof, error) {
	var errs []error
	request := func(limited context.Context, s Source) (*Proof, error) {
		p, err := s.Final(limited, height)
		if err == nil && p.Block.Height != height {
			err = fmt.Errorf("requested height %d, got %d", height, p.Block.Height)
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

// searchRootProof looks for a checkpoint up to the height last that proves an epoch root. A node only looks
// schema.MaxPath blocks ahead, and more blocks than that can be committed in fallback eras, which yield no checkpoint.
// Each call tries one range of heights, and returns nil if that fails. The search starts again after the last range.
func (a *Aggregator) searchRootProof(ctx context.Context, root, last types.Height) *Proof {
	if a.search += schema.MaxPath; a.search <= root || a.search > last {
		a.search = min(root+schema.MaxPath, last)
	}
	p, err := a.proveAsAncestor(ctx, root, a.search)
	if err != nil || p.Checkpoint.Parent.Height > last {
		return nil
	}
	return p
}

// proveAsAncestor proves an epoch root, the block that fixes a future stake table, with the first checkpoint at or
// above a later height. That is also needed if the stake table of the root's own epoch has expired on L1 and the next
// one has not.
func (a *Aggregator) proveAsAncestor(ctx context.Context, root, later types.Height) (*Proof, error) {
	top, err := a.fetchProof(ctx, later)
	if err != nil {
		return nil, err
	}
	return readHistory(ctx, a.sources, func(ctx context.Context, s HistorySource) (*Proof, error) {
		header, err := s.Header(ctx, root)
		if err != nil {
			return nil, err
		}
		path, err := s.Path(ctx, root, top.Checkpoint.Parent.Height)
		if err != nil {
			return nil, err
		}
		if header.Height != root || len(path) == 0 {
			return nil, fmt.Errorf("the response does not prove block %d", root)
		}
		p := &Proof{Block: *header, Checkpoint: top.Checkpoint, Path: path}
		return p, p.checkLinks()
	})
}

// acceptCheckpoint makes c the best checkpoint if it is valid and higher than the current one.
func (a *Aggregator) acceptCheckpoint(ctx context.Context, l1 *l1State, c *types.Checkpoint) error {
	if a.best != nil && c.Parent.Height <= a.best.Parent.Height {
		return nil
	}
	err := a.verifyCheckpoint(ctx, c)
	if errors.Is(err, operatorapi.ErrNoTable) && len(a.roots) > 0 {
		// The stake table that verifies this checkpoint becomes available once the earlier blocks that fix stake tables
		// are posted.
		return nil
	}
	if err == nil {
		a.best, a.bestSince = c, l1.now
	}
	return err
}

// verifyCheckpoint verifies that a checkpoint proves a block final under the commit rule (R6 in
// docs/internals/protocol.md).
func (a *Aggregator) verifyCheckpoint(ctx context.Context, c *types.Checkpoint) error {
	table, err := a.tables.Committee(ctx, c.Child.Slot.Epoch)
	if err != nil {
		return fmt.Errorf("find the stake table of epoch %d: %w", c.Child.Slot.Epoch, err)
	}
	if err := verify.Finality(a.d.Domain, table, c); err != nil {
		return fmt.Errorf("checkpoint of height %d does not verify: %w", c.Parent.Height, err)
	}
	a.progress.sawProof(c.Parent.Height)
	return nil
}
