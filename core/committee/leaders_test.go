package committee_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// chain applies the leader suspension rule to each block, as a node does.
type chain struct {
	table   *committee.Committee
	leaders committee.Leaders
	last    types.Words
}

func newChain(t *testing.T, weights ...types.Weight) *chain {
	t.Helper()
	c, _ := table(t, weights...)
	return &chain{table: c.WithTerms(committee.Terms{Protocol: types.ProtocolSuspension})}
}

// leader returns the leader of view v on top of the last block.
func (c *chain) leader(v types.View) types.OperatorIndex {
	l := c.leaders.At(c.table, c.last.Slot, types.Slot{View: v})
	return l.Of(c.table, types.Slot{View: v})
}

// block appends a block at view v and time ms. If change is not nil, it modifies the header.
func (c *chain) block(v types.View, ms uint64, change func(*types.Header)) {
	b := types.Words{Slot: types.Slot{View: v}, Header: types.Header{TimestampMs: ms, Proposer: c.leader(v)}}
	if change != nil {
		change(&b.Header)
	}
	c.leaders = c.leaders.Next(c.table, &c.last, b.Slot)
	c.last = b
}

func (c *chain) next(ms uint64) { c.block(c.last.Slot.View+1, c.last.Header.TimestampMs+ms, nil) }

// lose skips the next view and returns its leader.
func (c *chain) lose() types.OperatorIndex {
	at := c.last.Slot.View + 1
	who := c.leader(at)
	c.block(at+1, c.last.Header.TimestampMs, nil)
	return who
}

// led counts the slots of each operator in the next 1,000 views.
func (c *chain) led() []int {
	out := make([]int, c.table.N())
	for v := range types.View(1000) {
		out[c.leaders.Of(c.table, types.Slot{View: c.last.Slot.View + 1 + v})]++
	}
	return out
}

// When a leader is suspended, the other operators must keep the slots that were originally drawn for them.
func TestLeadersSuspendLeaderOfSkippedView(t *testing.T) {
	c := newChain(t, 1, 1, 1, 1, 1, 1, 1)
	c.next(0)
	who := c.lose()
	for v := range types.View(1000) {
		s := types.Slot{View: c.last.Slot.View + 1 + v}
		drawn, leads := c.table.Leader(s), c.leaders.Of(c.table, s)
		if leads == who || drawn != who && leads != drawn {
			t.Fatalf("%d leads %s, %d was drawn, %d is suspended", leads, s, drawn, who)
		}
	}
}

// A suspended leader only returns after its term has ended, and with a vote from after the view that it missed. Each
// further suspension lasts four times as long.
func TestLeadersReinstateOperatorAfterVote(t *testing.T) {
	c := newChain(t, 1, 1, 1, 1)
	c.next(0)
	who := c.lose()
	op, term := c.table.Operator(who), uint64(4000)
	for range 5 {
		since, failed := c.last.Header.TimestampMs, types.Rank{View: c.last.Slot.View - 1}
		voted := types.Rank{View: c.last.Slot.View}
		c.next(term - 1)
		c.next(1)
		if c.leaders.MayReturn(op, voted) {
			t.Fatalf("may return %d ms after %d, a term is %d", c.leaders.ClockMs-since, since, term)
		}
		c.next(1)
		if !c.leaders.MayReturn(op, voted) || c.leaders.MayReturn(op, failed) {
			t.Fatalf("after its term: with a vote %t, with one as old as its failure %t",
				c.leaders.MayReturn(op, voted), c.leaders.MayReturn(op, failed))
		}
		c.block(c.last.Slot.View+1, c.last.Header.TimestampMs, func(h *types.Header) { h.Reinstate(who) })
		if !c.leaders.Suspends(op) {
			t.Fatal("a header counts for the slot after it, whose leader must be known before")
		}
		c.next(0)
		if c.leaders.Suspends(op) || c.led()[who] == 0 {
			t.Fatal("does not lead again")
		}
		for c.leader(c.last.Slot.View+1) != who {
			c.next(0)
		}
		c.lose()
		term = min(4*term, 64*4000)
	}
}

// A suspension is forgotten after 64 times its duration.
func TestLeaderSuspensionHistoryExpires(t *testing.T) {
	c := newChain(t, 1, 1, 1, 1)
	who := c.lose()
	c.next(5000)
	c.next(0)
	c.block(c.last.Slot.View+1, c.last.Header.TimestampMs, func(h *types.Header) { h.Reinstate(who) })
	c.next(64*4000 - 5001)
	c.next(1)
	if len(c.leaders.Suspended) != 1 {
		t.Fatalf("remembered: %+v", c.leaders.Suspended)
	}
	c.next(0)
	if len(c.leaders.Suspended) != 0 {
		t.Fatalf("remembered: %+v", c.leaders.Suspended)
	}
}

// The operators that are not suspended must form a quorum, for any number of skipped views and any distribution of
// stake.
func TestLeadersKeepQuorumEligible(t *testing.T) {
	for _, weights := range [][]types.Weight{{1, 1, 1, 1}, {30, 25, 25, 20}, {5, 1, 9, 3, 4, 7, 2}, {70, 10, 10, 10},
		{1}} {
		c := newChain(t, weights...)
		for range 200 {
			c.lose()
			var left types.Weight
			for i, w := range weights {
				if !c.leaders.Suspends(c.table.Operator(types.OperatorIndex(i))) {
					left += w
				}
			}
			if left < c.table.Quorum() {
				t.Fatalf("%v: operators of weight %d may lead", weights, left)
			}
		}
	}
}

// Epochs under protocol 1 must keep the leaders that were first drawn, because that version suspends nobody.
func TestLeadersAreNotSuspendedInBaseProtocol(t *testing.T) {
	c := newChain(t, 1, 1, 1, 1)
	c.table = c.table.WithTerms(committee.Terms{})
	for range 20 {
		c.lose()
	}
	if c.leaders.Suspended != nil || c.leaders.ClockMs != 0 {
		t.Fatalf("remembered: %+v", c.leaders)
	}
}

// An observer that starts at any height must soon predict the same leaders as the nodes.
func TestObservedInfersSuspensionsFromHeaders(t *testing.T) {
	c := newChain(t, 1, 1, 1, 1, 1, 1, 1)
	c.lose()
	var o committee.Observed
	wrong := 0
	for range 200 {
		at := types.Slot{View: c.last.Slot.View + 1}
		if o.Leader(c.table, at) != c.leader(at.View) {
			wrong++
		}
		c.next(0)
		o.Saw(c.table, &c.last)
	}
	if wrong != 1 {
		t.Fatalf("wrong %d times about one suspended operator", wrong)
	}
}
