package epochs

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/operator/store"
)

// The first block of an epoch commits to its schedule if the epoch has hubs, or protocol 6 or later. A node that knows
// the hash of any block of that epoch then needs only one peer to get its parameters (docs/operators/syncing.md).

func commitsToSchedule(first *types.Block) bool { return !first.HubNote().Schedule.IsZero() }

// errCommitted ends the search for an agreed schedule.
var errCommitted = errors.New("the first block of the epoch commits to its schedule")

// requestFirstBlock returns the first block of the epoch that contains a trusted block, or nil if no connected peer
// proves it. Only the block's hashed fields and its hub note are verified.
func (e *Epochs) requestFirstBlock(ctx context.Context, height types.Height, hash types.Hash) *types.Block {
	first, _ := requestValid(ctx, e, protoEpochStart, uint64(height), func(raw []byte) (*types.Block, error) {
		return e.decodeFirstBlock(raw, hash)
	})
	return first
}

// HadHubs reports whether a connected peer proves that the epoch of a trusted block has hubs.
func (e *Epochs) HadHubs(ctx context.Context, height types.Height, hash types.Hash) bool {
	first := e.requestFirstBlock(ctx, height, hash)
	return first != nil && first.WithHubs()
}

// requestCommitted returns the schedule that the first block of an epoch commits to, and the epoch's record.
// Both are nil if no connected peer provides the schedule.
func (e *Epochs) requestCommitted(ctx context.Context, first *types.Block) (schedule, record []byte, err error) {
	epoch := first.Slot.Epoch
	schedule, found := requestValid(ctx, e, protoSchedule, uint64(epoch), func(raw []byte) ([]byte, error) {
		schedule := types.NewReader(raw).Var(maxListBytes)
		if hotshot.ScheduleHash(schedule) != first.HubNote().Schedule {
			return nil, fmt.Errorf("the schedule does not match the block at height %d", first.Height)
		}
		return schedule, nil
	})
	if !found {
		return nil, nil, nil
	}
	a, err := decodeSchedule(schedule, epoch)
	if err != nil {
		return nil, nil, err
	}
	return schedule, recordOf(&a).encode(), nil
}

// requestRecord returns the record of the epoch that contains the parent of a trusted block, or nil if the peers do not
// provide it. If no block commits to it, the members of table must agree on the record.
func (e *Epochs) requestRecord(ctx context.Context, table *committee.Committee, child *types.Block) ([]byte, error) {
	first := e.requestFirstBlock(ctx, child.Height-1, child.Parent)
	if first == nil {
		return nil, nil
	}
	epoch := first.Slot.Epoch
	if !commitsToSchedule(first) {
		if agreed := e.agreedRecords(ctx, table, epoch, 1, true); len(agreed) > 0 {
			return agreed[0], nil
		}
		return nil, nil
	}
	schedule, record, err := e.requestCommitted(ctx, first)
	if record == nil {
		return nil, err
	}
	return record, e.disk.PutMeta(fetchedScheduleKey(epoch), schedule)
}

// awaitCommitted is like awaitSchedule for a schedule that a block commits to.
func (e *Epochs) awaitCommitted(ctx context.Context, table *committee.Committee, c *Checkpoint) (schedule []byte,
	records [][]byte, err error) {
	var first *types.Block
	var own, previous []byte
	for retry := backoff.New(requestInterval, maxRequestInterval); err == nil; {
		if first == nil {
			first = e.requestFirstBlock(ctx, c.Height, c.Block)
		}
		if first != nil && own == nil {
			schedule, own, err = e.requestCommitted(ctx, first)
		}
		if own != nil && table.Epoch() == 2 { // Epoch 1 has no record.
			return schedule, [][]byte{own}, nil
		}
		if own != nil {
			previous, err = e.requestRecord(ctx, table, first)
		}
		if previous != nil {
			return schedule, [][]byte{own, previous}, err
		}
		if err == nil {
			err = retry.Wait(ctx)
		}
	}
	return nil, nil, err
}

// fetchedScheduleKey returns the store key of the schedule of an epoch that precedes the node's checkpoint.
func fetchedScheduleKey(epoch types.Epoch) string {
	return fmt.Sprintf("fetched-schedule/%d", uint64(epoch))
}

// storedSchedule returns the schedule at the first block of an epoch, or store.ErrNotFound.
func (e *Epochs) storedSchedule(epoch types.Epoch) ([]byte, error) {
	schedule, err := e.disk.Schedule(epoch)
	if errors.Is(err, store.ErrNotFound) {
		return e.disk.Meta(fetchedScheduleKey(epoch))
	}
	return schedule, err
}

// knowsHubs reports whether any open epoch has hubs.
func (t *Tables) knowsHubs() bool {
	return slices.ContainsFunc(t.All(), func(c *committee.Committee) bool { return c.Dialable() != "" })
}
