package aggregator

import (
	"context"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/core/finality"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/failover"
)

// maxSourceLag is the number of blocks by which an operator may trail the best checkpoint before it is tried last.
const maxSourceLag = 16

// pollOperators requests the latest checkpoint from every operator, and keeps the highest valid one. It also collects
// the epoch roots (blocks that fix a future stake table) that are not on L1 yet. It returns an error if every operator
// fails.
func (a *Aggregator) pollOperators(ctx context.Context, l1 *l1State) error {
	limited, cancel := context.WithTimeout(ctx, a.set.Timeout)
	defer cancel()
	known := a.progress.proven
	responses := failover.Poll(limited, a.sources,
		func(ctx context.Context, s Source) (*types.Checkpoint, error) { return latestOf(ctx, s, l1, known) })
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

// latestOf returns a source's newest checkpoint. A node reports its last steady commit for a while after fallback eras
// have ended the epoch. If that commit is not above the height known, latestOf therefore looks for an opening.
func latestOf(ctx context.Context, s Source, l1 *l1State, known types.Height) (*types.Checkpoint, error) {
	c, err := s.Latest(ctx)
	blocks, ok := s.(blockSource)
	if !ok || l1 == nil || !l1.openings || err == nil && c.Parent.Height > known ||
		err != nil && !errors.Is(err, ErrNotFound) {
		return c, err
	}
	tip, _ := blocks.Height(ctx) // It is 0 after an error.
	if last := finality.LastProven(*l1.params(), tip); last > 0 && (err != nil || last > c.Parent.Height) {
		if opening, err := readOpening(ctx, blocks, last); err == nil {
			return opening, nil
		}
	}
	return c, err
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

var errNoOpenings = errors.New("there is no steady commit, and this light client accepts no other proof")

// verifyCheckpoint verifies that a checkpoint proves a block final (Rule R15 in docs/internals/protocol.md), in a form
// that the light client accepts.
func (a *Aggregator) verifyCheckpoint(ctx context.Context, c *types.Checkpoint) error {
	if c.IsOpening() && !a.seen.openings {
		return fmt.Errorf("height %d: %w", c.Parent.Height, errNoOpenings)
	}
	table, err := a.tables.Committee(ctx, c.Child.Slot.Epoch)
	if err != nil {
		return fmt.Errorf("find the stake table of epoch %d: %w", c.Child.Slot.Epoch, err)
	}
	if err := finality.Verify(verify.BLS{}, a.d.Domain, table, c); err != nil {
		return fmt.Errorf("checkpoint of height %d does not verify: %w", c.Parent.Height, err)
	}
	a.progress.sawProof(c.Parent.Height)
	return nil
}
