package explorer_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/explorer"
)

// stakedChain is a chain with a stake table. Its third operator goes offline, and its oldest blocks are missing.
type stakedChain struct {
	chain

	table        *committee.Committee
	offlineAfter types.Height
	has          types.Height // the oldest stored block
}

func (c *stakedChain) Block(ctx context.Context, h types.Height) (*types.Block, error) {
	b, err := c.chain.Block(ctx, h)
	if h < c.has {
		return nil, errors.New("not found")
	}
	if b.Slot.Epoch = types.Epoch(h / 1000); h > c.offlineAfter {
		b.Cert.Signers = types.NewBitmap(0, 1)
	}
	b.Header.Proposer = types.OperatorIndex(h % 2)
	return b, err
}

func (c *stakedChain) Committee(context.Context, types.Epoch) (*committee.Committee, error) {
	return c.table, nil
}

// Operators 0 and 2 sign every block until operator 2 goes offline. Operators 0 and 1 propose.
func TestAttendanceCountsOnlyOfflineOperatorsAsSilent(t *testing.T) {
	c := &stakedChain{table: apitest.NewChain(t, 1, 5, 5, 5, 5).Committee, offlineAfter: 1500, has: 200}
	c.tip.Store(3000)
	e, _, tick := newExplorer(c)
	query := func(operator int) []schema.AttendedEpoch {
		t.Helper()
		a, err := e.Attendance(t.Context(), c.table.Operator(types.OperatorIndex(operator)), time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		return a.Epochs
	}
	all := query(2)
	if len(all) != 3 || all[0].Since != 1_000_000+100*200 || all[0].Blocks != 800 || all[0].Signed != 800 {
		t.Fatalf("operator 2 has %+v", all)
	}
	if x := all[1]; x.Signed+x.Silent > x.Blocks || x.Signed < 490 || x.Silent < 400 {
		t.Errorf("attendance in the epoch in which it went offline: %+v", x)
	}
	if x := all[2]; x.Silent != x.Blocks || x.Signed != 0 {
		t.Errorf("attendance while offline: %+v", x)
	}
	for _, x := range query(1)[:1] {
		if x.Silent != 0 || x.Led != x.Blocks/2 || x.Signed != 0 {
			t.Errorf("operator 1 leads and is never needed: %+v", x)
		}
	}
	reads := c.reads.Load()
	tick()
	if query(0); c.reads.Load() != reads {
		t.Error("the result was not cached")
	}
}

var _ explorer.Chain = (*stakedChain)(nil)
