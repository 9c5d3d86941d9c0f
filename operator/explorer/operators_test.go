package explorer_test

import (
	"context"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/explorer"
)

func TestTotalsPageListsOperatorsByStake(t *testing.T) {
	c := &stakedChain{table: apitest.NewChain(t, 1, 5, 9, 5, 7).Committee}
	c.tip.Store(10)
	e, _, _ := newExplorer(c)
	s := snapshot(t, e)
	all := decode[schema.Totals](t, s.Totals()).Operators
	also := []types.Address{c.table.Operator(0), c.table.Operator(1), {0xee}}
	for _, x := range []struct {
		page explorer.Page
		want []int
	}{
		{explorer.Page{Limit: 1<<64 - 1}, []int{1, 3, 0, 2}},
		{explorer.Page{Offset: 1, Limit: 2}, []int{3, 0}},
		{explorer.Page{Limit: 1, Also: also}, []int{1, 0}},
		{explorer.Page{Offset: 1<<64 - 1, Limit: 5}, nil},
	} {
		got := decode[schema.Totals](t, s.TotalsPage(x.page)).Operators
		same := slices.EqualFunc(got, x.want, func(o schema.OperatorTotals, i int) bool { return o == all[i] })
		if got == nil || !same {
			t.Errorf("%+v has %+v, want the operators %v", x.page, got, x.want)
		}
	}
}

// Blocks enter the window at both ends, and leave it at the old end. Operator 2 signs the blocks before 10,700.
func TestTotalsFollowTheMovingWindow(t *testing.T) {
	c := &stakedChain{table: apitest.NewChain(t, 1, 5, 5, 5, 5).Committee, offlineAfter: 10_700}
	c.tip.Store(10_000)
	e, _, tick := newExplorer(c)
	for range 40 {
		totals := decode[schema.Totals](t, snapshot(t, e).Totals())
		want := schema.OperatorTotals{Operator: c.table.Operator(2), Blocks: totals.Blocks - 1}
		if end := min(10_700, c.tip.Load()); end > totals.From {
			want.Signed, want.LastSigned = end-totals.From, 1_000_000+100*(end-1)
		}
		if o := totals.Operators; o[2] != want || o[0].Led+o[1].Led != want.Blocks {
			t.Fatalf("from block %d: %+v, want %+v for operator 2", totals.From, o, want)
		}
		c.tip.Add(300)
		tick()
	}
}

// crowdedChain has 14,000 signers in each block.
type crowdedChain struct{ chain }

func (c *crowdedChain) Block(ctx context.Context, h types.Height) (*types.Block, error) {
	b, err := c.chain.Block(ctx, h)
	b.Cert.Signers = slices.Repeat(types.Bitmap{0xff}, 14_000/8)
	return b, err
}

func TestLiveStaysSmallInLargeCommittee(t *testing.T) {
	c := &crowdedChain{}
	c.tip.Store(300)
	e, _, _ := newExplorer(c)
	raw := snapshot(t, e).Live(0)
	if blocks := decode[schema.Live](t, raw).Blocks; len(raw) > 2<<20 || blocks[len(blocks)-1].Height != 299 {
		t.Errorf("%d bytes for %d blocks", len(raw), len(blocks))
	}
}
