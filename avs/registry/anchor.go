package registry

import (
	"context"
	"fmt"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/core/types"
)

// Anchor is the latest checkpoint as of a finalized L1 block, with everything that a new node needs to start from it.
// If no checkpoint has been posted yet, it is the genesis block.
type Anchor struct {
	Finality
	At     types.L1Ref // The finalized L1 block that was read.
	Params types.Params
	// Table and NextTable are the commitments to the stake tables of the checkpoint's epoch and of the next one.
	Table, NextTable types.Hash
	// Expired is set if the stake table of the checkpoint's epoch has expired, so its stake may no longer be slashable.
	Expired bool
	Expires uint64 // The last L1 block at which that table is valid.
}

// LatestAnchor reads the latest checkpoint from the current light client, as of the finalized L1 block. It needs no old
// state, and only reads logs if the finalized state has been pruned. It returns ErrNotStarted until the light client's
// start is finalized.
func LatestAnchor(ctx context.Context, c *chain.Chain, d *deployment.Deployment) (*Anchor, error) {
	a, err := readFinalized(ctx, c, func(state, final types.L1Ref) (a *Anchor, err error) {
		a = &Anchor{At: final}
		if a.Finality, err = LightClient(ctx, c, d, state); err != nil {
			return nil, err
		}
		r, err := openCurrent(ctx, c, d, state)
		if err == nil {
			a.Params, err = parameters(ctx, r)
		}
		if err == nil && a.L1Block > final.Number {
			err = a.findInLogs(ctx, r)
		}
		if err != nil {
			return nil, err
		}
		return a, a.readTables(ctx, r)
	})
	if err != nil {
		return nil, fmt.Errorf("read the latest checkpoint: %w", err)
	}
	return a, nil
}

// findInLogs sets a.Finality to the last checkpoint up to a.At. It searches backward in growing ranges of blocks.
func (a *Anchor) findInLogs(ctx context.Context, r *contracts) error {
	for end, span := a.At.Number+1, uint64(64); end > r.d.DeployedAtBlock; span = min(2*span, logRange) {
		from := end - min(span, end-r.d.DeployedAtBlock)
		events, err := r.historyEvents(ctx, r.lightAddress, from, end-1)
		if err != nil {
			return err
		}
		if end = from; len(events) > 0 {
			e := events[len(events)-1]
			a.Finality = Finality{e.Height, e.Block, a.Params.EpochOf(e.Height), e.L1.Number}
			return nil
		}
	}
	return fmt.Errorf("the light client has no checkpoint up to block %d", a.At.Number)
}

func (a *Anchor) readTables(ctx context.Context, r *contracts) (err error) {
	if a.Table, err = r.light.TableOf(options(ctx), uint64(a.Epoch)); err != nil {
		return err
	}
	if a.NextTable, err = r.light.TableOf(options(ctx), uint64(a.Epoch)+1); err != nil {
		return err
	}
	age, err := r.light.EpochAge(options(ctx), uint64(a.Epoch))
	a.Expired, a.Expires = age.Expires < a.At.Number, age.Expires
	return err
}

// TableCommitment returns the current light client's commitment to the stake table of an epoch, as of the finalized L1
// block. It returns zero if the light client does not know that table.
func TableCommitment(ctx context.Context, c *chain.Chain, d *deployment.Deployment, e types.Epoch) (types.Hash, error) {
	at, err := c.Finalized(ctx)
	var r *contracts
	if err == nil {
		r, err = openCurrent(ctx, c, d, at)
	}
	var commitment types.Hash
	if err == nil {
		commitment, err = r.light.TableOf(options(ctx), uint64(e))
	}
	if err != nil {
		return types.Hash{}, fmt.Errorf("read the light client's stake table of epoch %d: %w", e, err)
	}
	return commitment, nil
}
