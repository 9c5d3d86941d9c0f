package aggregator

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/avs/operatorapi"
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
			got.Err = errors.Join(a.collectRoots(ctx, l1, got.Value.Parent.Height), a.acceptCheckpoint(ctx, got.Value))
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
			chain := types.Params{EpochBlocks: uint64(l1.epochBlocks)}
			p, err = a.proveInNextEpoch(ctx, p, chain.First(epoch+1))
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

// proveInNextEpoch proves an epoch root, the block that fixes a future stake table, as an ancestor of the next epoch's
// first block. That is needed if the stake table of the root's own epoch has expired on L1 and the next one has not.
func (a *Aggregator) proveInNextEpoch(ctx context.Context, root *Proof, first types.Height) (*Proof, error) {
	top, err := a.fetchProof(ctx, first)
	if err != nil {
		return nil, err
	}
	return failover.First(ctx, a.sources, func(ctx context.Context, s Source) (*Proof, error) {
		path, err := s.Path(ctx, root.Block.Height, top.Checkpoint.Parent.Height)
		if err != nil {
			return nil, err
		}
		p := &Proof{Block: root.Block, Checkpoint: top.Checkpoint, Path: path}
		return p, p.checkLinks()
	})
}

// acceptCheckpoint makes c the best checkpoint if it is valid and higher than the current one.
func (a *Aggregator) acceptCheckpoint(ctx context.Context, c *types.Checkpoint) error {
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
		a.best = c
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
