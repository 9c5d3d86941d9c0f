package operatortest

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// CheckpointL1 is an L1 whose light client has the checkpoint that the test sets.
type CheckpointL1 struct {
	*ChangingL1
	Anchor      atomic.Pointer[registry.Anchor]
	Stale       atomic.Bool // If set, the next checkpoint is read at prunedL1Block.
	PrunedReads atomic.Int32
}

// prunedL1Block is a block whose state the endpoint no longer has.
var prunedL1Block = types.L1Ref{Number: 1, Hash: types.Hash{0xde, 0xad}}

// Table implements L1.
func (c *CheckpointL1) Table(ctx context.Context, at types.L1Ref) ([]committee.Member, []string, error) {
	if at == prunedL1Block {
		c.PrunedReads.Add(1)
		return nil, nil, errors.New("historical state is not available")
	}
	return c.ChangingL1.Table(ctx, at)
}

// LatestAnchor returns the checkpoint.
func (c *CheckpointL1) LatestAnchor(context.Context) (*registry.Anchor, error) {
	a := *c.Anchor.Load()
	if a.At = c.Ref(c.Head()); c.Stale.Swap(false) {
		a.At = prunedL1Block
	}
	return &a, nil
}

// Post makes the block that a store has at height h the latest checkpoint.
func (c *CheckpointL1) Post(t testing.TB, disk *store.Store, h types.Height) {
	t.Helper()
	b, err := disk.BlockAt(h)
	if err != nil {
		t.Fatal(err)
	}
	schedule := ScheduleOf(t, disk, b.Slot.Epoch)
	c.Anchor.Store(&registry.Anchor{Finality: registry.Finality{Height: h, Block: b.Hash(), Epoch: b.Slot.Epoch},
		Table: schedule.Now.Table, NextTable: schedule.Next.Table})
}

// ScheduleOf returns the stored schedule of epoch e.
func ScheduleOf(t testing.TB, disk *store.Store, e types.Epoch) hotshot.Agenda {
	t.Helper()
	raw, err := disk.Schedule(e)
	if err != nil {
		t.Fatalf("schedule of epoch %d: %v", e, err)
	}
	a, err := hotshot.DecodeAgenda(raw)
	if err != nil {
		t.Fatal(err)
	}
	return a
}
