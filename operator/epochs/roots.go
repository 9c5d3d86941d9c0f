package epochs

import (
	"context"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/store"
)

// ReadTable returns the job that reads a future stake table from L1. If L1 is unreachable, the job retries until the
// chain has passed the block that fixes that table (the epoch root).
func (e *Epochs) ReadTable(r hotshot.ReadTable) func(context.Context) (hotshot.Event, error) {
	return func(ctx context.Context) (hotshot.Event, error) {
		for {
			found, sockets, err := e.l1.Table(ctx, r.L1)
			if err == nil {
				return e.deriveTable(ctx, r, found, sockets)
			}
			e.log.Warn().Err(err).Uint64("l1_block", r.L1.Number).
				Msg("failed to read the stake table from L1; cannot vote yet for the block that names it")
			if err := clock.Sleep(ctx, requestInterval); err != nil {
				return nil, err
			}
			if e.disk.Tip().Height >= e.params.Root(r.Epoch-2) {
				// The block that fixes this stake table was decided without this node's vote. Stop retrying to free the
				// worker. The node will get the table from peers.
				return nil, nil
			}
		}
	}
}

// deriveTable derives and stores the next stake table from the operator set that was read from L1. It needs the
// previous epoch's table, which it fetches from peers if this node did not vote for the block that fixed it (an epoch
// root). Otherwise too many nodes could become unable to verify such blocks, and the chain would stall.
func (e *Epochs) deriveTable(ctx context.Context, r hotshot.ReadTable, found []committee.Member,
	sockets []string) (hotshot.Event, error) {
	plan, err := e.plan(r.Epoch - 1)
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil // The chain has passed the block that fixes this table, or this node has not reached it yet.
	}
	if err != nil {
		return nil, err
	}
	rows, err := e.findTable(ctx, plan.Table)
	if err != nil {
		return nil, err
	}
	before, err := rows.committee(plan.Epoch, types.Hash{})
	if err != nil {
		return nil, err
	}
	next, kept := committee.Successor(before, found, e.params.MinWeight)
	if kept {
		e.log.Warn().Uint64("epoch", uint64(r.Epoch)).Uint64("l1_block", r.L1.Number).
			Msg("too little stake on L1; the epoch keeps the previous stake table")
		return hotshot.TableRead{Epoch: r.Epoch, L1: r.L1}, nil
	}
	if err := e.storeReadTable(next.Commitment(), &tableRows{next.Members(), sockets}); err != nil {
		return nil, err
	}
	return hotshot.TableRead{Epoch: r.Epoch, L1: r.L1, Table: next.Commitment(), Size: next.N(),
		Dialable: committee.Dialable(sockets)}, nil
}

func (e *Epochs) agenda() (hotshot.Agenda, error) { return hotshot.DecodeAgenda(e.disk.Tip().Agenda) }

// plan returns the parameters that certified headers have fixed for an epoch, whether or not it is open. It returns
// store.ErrNotFound if its stake table is not fixed yet.
func (e *Epochs) plan(epoch types.Epoch) (*hotshot.Plan, error) {
	agenda, err := e.agenda()
	if err != nil {
		return nil, err
	}
	for _, p := range []*hotshot.Plan{&agenda.Now, &agenda.Next, &agenda.After} {
		if p.Epoch == epoch && !p.Table.IsZero() {
			return p, nil
		}
	}
	return nil, fmt.Errorf("the stake table of epoch %d is not fixed yet: %w", epoch, store.ErrNotFound)
}

// PlannedCommittee returns the committee of an epoch whose stake table is fixed, but which may not be open yet. It
// returns store.ErrNotFound if the table is not fixed or not stored locally.
func (e *Epochs) PlannedCommittee(epoch types.Epoch) (*committee.Committee, error) {
	p, err := e.plan(epoch)
	if err != nil {
		return nil, err
	}
	r, err := e.storedTable(p.Table)
	if err != nil {
		return nil, err
	}
	return r.committee(epoch, types.Hash{})
}

// TableSource reads the operator set at a finalized L1 block.
type TableSource interface {
	Table(ctx context.Context, at types.L1Ref) (members []committee.Member, sockets []string, err error)
}
