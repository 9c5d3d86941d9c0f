package committee_test

import (
	"math"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// withHubs returns the table with the given seed, in which the first operators are dialable.
func withHubs(c *committee.Committee, seed, dialable int) *committee.Committee {
	return c.WithEpoch(3, types.Hash{byte(seed), byte(seed >> 8)}).WithTerms(committee.Terms{
		Protocol: types.ProtocolHubs, Dialable: committee.Dialable(slices.Repeat([]string{"socket"}, dialable))})
}

// checkTopology checks that the groups cover the table, that each has different hubs, and that connections are mutual.
// It returns the highest number of peers.
func checkTopology(t *testing.T, c *committee.Committee, dialable int) (mostPeers int) {
	t.Helper()
	h, next := c.Hubs(), types.OperatorIndex(0)
	all := h.All()
	if len(all) != min(dialable, committee.HubsPerGroup*h.Groups()) || int(slices.Max(all)) >= dialable {
		t.Fatalf("%d groups with %d dialable operators have the hubs %v", h.Groups(), dialable, all)
	}
	for g := range h.Groups() {
		first, end := h.Members(g)
		if first != next || h.GroupOf(first) != g || h.GroupOf(end-1) != g ||
			types.NewBitmap(h.Of(g)...).Count() != min(dialable, committee.HubsPerGroup) {
			t.Fatalf("group %d has the operators %d to %d, and the hubs %v", g, first, end, h.Of(g))
		}
		next = end
	}
	if int(next) != c.N() {
		t.Fatalf("the groups end at operator %d of %d", next, c.N())
	}
	for _, hub := range h.All() {
		mostPeers = max(mostPeers, len(h.Peers(hub)))
		for _, leaf := range h.Leaves(hub) {
			if peers := h.Peers(leaf); !slices.Contains(peers, hub) || len(peers) > committee.HubsPerGroup {
				t.Fatalf("leaf %d of hub %d has the peers %v", leaf, hub, peers)
			}
		}
	}
	return mostPeers
}

func TestHubsServeEveryGroup(t *testing.T) {
	for _, n := range []int{1, 4, 5, 17, 70} {
		weights := slices.Repeat([]types.Weight{1}, n)
		equal, _ := table(t, weights...)
		weights[0] = 1 << 50 // This operator wins every draw.
		skewed, _ := table(t, weights...)
		for _, dialable := range []int{1, 3, 5, 9, n} {
			checkTopology(t, withHubs(equal, n, min(n, dialable)), min(n, dialable))
			checkTopology(t, withHubs(skewed, n, min(n, dialable)), min(n, dialable))
		}
		if withHubs(equal, n, 0).Hubs() != nil {
			t.Errorf("%d operators without sockets have hubs", n)
		}
	}
}

func TestHubsOfFourteenThousandHaveAtMost520Peers(t *testing.T) {
	testsize.Slow(t)
	weights := make([]types.Weight, 14_000)
	for i := range weights {
		weights[i] = types.Weight(14_000_000 / (i + 1))
	}
	c, _ := table(t, weights...)
	for _, dialable := range []int{256, 14_000} {
		if peers := checkTopology(t, withHubs(c, 1, dialable), dialable); peers > 520 {
			t.Errorf("with %d dialable operators, a hub has %d peers", dialable, peers)
		}
	}
}

func TestHubsLeadInProportionToDialableStake(t *testing.T) {
	const epochs, views = 1000, 8
	weights := append([]types.Weight{50, 20, 10, 10}, slices.Repeat([]types.Weight{1}, 10)...)
	c, _ := table(t, append(weights, 100)...)
	led := make([]float64, c.N())
	for seed := range epochs {
		epoch := withHubs(c, seed, len(weights))
		for v := range types.View(views) {
			leader := epoch.Leader(types.Slot{Epoch: 3, View: v})
			if !epoch.Hubs().Has(leader) {
				t.Fatalf("seed %d: leaf %d leads view %d", seed, leader, v)
			}
			led[leader] += 100.0 / (epochs * views)
		}
	}
	for i, percent := range weights {
		if math.Abs(led[i]-float64(percent)) > 0.5+float64(percent)/15 {
			t.Errorf("operator %d has %d%% of the dialable stake, and led %.1f%% of the views", i, percent, led[i])
		}
	}
}

func TestHubsKeepHalfOfTheDrawsEligible(t *testing.T) {
	c, _ := table(t, slices.Repeat([]types.Weight{1}, 70)...)
	c = withHubs(c, 1, 70)
	l := committee.Leaders{}.At(c, types.Slot{Epoch: 3}, types.Slot{Epoch: 3, View: 60})
	eligible := 0
	for v := range types.View(1000) {
		if !l.Suspends(c.Operator(c.Leader(types.Slot{Epoch: 3, View: v}))) {
			eligible++
		}
	}
	if eligible < 450 || eligible > 620 {
		t.Errorf("after 59 failed views, %d of 1,000 draws are eligible", eligible)
	}
}

// ledBy returns the percentage of an epoch's views that operator i leads.
func ledBy(c *committee.Committee, l committee.Leaders, i types.OperatorIndex) (percent float64) {
	const views = 400
	for v := range types.View(views) {
		if l.Of(c, types.Slot{Epoch: 3, View: v}) == i {
			percent += 100.0 / views
		}
	}
	return percent
}

func TestHubsLeadInProportionToStakeInEveryEpoch(t *testing.T) {
	c, _ := table(t, slices.Repeat([]types.Weight{1}, 6)...)
	for seed := range 50 {
		if percent := ledBy(withHubs(c, seed, 4), committee.Leaders{}, 1); math.Abs(percent-25) > 8 {
			t.Errorf("seed %d: one of four equal hubs leads %.0f%% of the views", seed, percent)
		}
	}
}

// Operator 0 has 75% of the dialable stake in both tables.
func TestHubWithMostDrawsIsSuspendedUnlessEveryQuorumNeedsIt(t *testing.T) {
	for leaves, want := range map[types.Weight]bool{3: true, 1: false} {
		c, _ := table(t, 3, 1, leaves, leaves, leaves)
		c = withHubs(c, 1, 2)
		failed := types.Slot{Epoch: 3, View: 1}
		for c.Leader(failed) != 0 {
			failed.View++
		}
		l := committee.Leaders{}.At(c, types.Slot{Epoch: 3, View: failed.View - 1},
			types.Slot{Epoch: 3, View: failed.View + 1})
		if percent := ledBy(c, l, 0); (percent == 0) != want {
			t.Errorf("with leaves of weight %d, it leads %.0f%% of the views after a failed one", leaves, percent)
		}
		l.ClockMs += 60_000
		if l = l.At(c, types.Slot{Epoch: 2}, types.Slot{Epoch: 3, View: 1}); l.Suspends(c.Operator(0)) {
			t.Error("it is still suspended in the first epoch after its term")
		}
	}
}
