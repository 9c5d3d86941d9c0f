package committee_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

func equalTable(t *testing.T, n int) *committee.Committee {
	c, _ := table(t, slices.Repeat([]types.Weight{1000}, n)...)
	return c
}

func TestHubsOfTheNextEraExcludeThoseThatFailed(t *testing.T) {
	equal := equalTable(t, 70)
	for dialable, want := range map[int]int{70: 32, 35: 3, 20: 20} {
		c := withHubs(equal, 1, dialable)
		for era := types.Era(0); era < 40; era += 4 {
			failed, next := c.Hubs().InEra(era), c.WithEra(era+1)
			repeats := slices.ContainsFunc(next.Hubs().All(), failed.Has)
			if len(next.Hubs().All()) != want || repeats != (want == dialable) {
				t.Fatalf("%d dialable operators: the hubs %v follow %v", dialable, next.Hubs().All(), failed.All())
			}
			if s := (types.Slot{Epoch: 3, Era: era + 2, View: 1}); !next.Hubs().Has(c.Leader(s)) ||
				next.Leader(types.Slot{Epoch: 3, View: 1}) != c.Leader(types.Slot{Epoch: 3, View: 1}) {
				t.Fatalf("the leaders of era %d are not its hubs, or depend on WithEra", era+2)
			}
		}
	}
}

func TestGatewaysServeEveryGroup(t *testing.T) {
	equal := equalTable(t, 300)
	for _, dialable := range []int{1, 20, 100, 300} {
		h := withHubs(equal, 1, dialable).Hubs()
		for g := range h.Groups() {
			gateways := h.Gateways(g)
			if len(gateways) < min(32, dialable) || int(slices.Max(gateways)) >= dialable ||
				!slices.Equal(gateways, h.InEra(2).Gateways(g)) {
				t.Fatalf("%d dialable operators: group %d has the gateways %v", dialable, g, gateways)
			}
			for _, i := range gateways {
				if groups := h.GossipGroups(i); groups[0] != h.GroupOf(i) || !slices.Contains(groups, g) {
					t.Fatalf("gateway %d of group %d subscribes to %v", i, g, groups)
				}
			}
		}
	}
}

func TestCoinElectsADrawnLane(t *testing.T) {
	c := withHubs(equalTable(t, 30), 1, 30)
	for j, want := range []int{4, 8, 4, 16, 4, 8, 4, 0} {
		era := types.Era(2*j + 1)
		if lanes := c.Hubs().Lanes(era); lanes.Draws() != want || !lanes.Has(types.OperatorIndex(c.Drawn(era)-1)) {
			t.Errorf("era %d has %d draws, want %d, and elects lane %d", era, lanes.Draws(), want, c.Drawn(era))
		}
	}
}

func TestPriorityIsProportionalToStake(t *testing.T) {
	c, _ := table(t, 1<<20, 3<<20, 60<<20)
	h, top := withHubs(c, 1, 3).Hubs(), make([]int, 3)
	for round := range uint64(6400) {
		for i := range types.OperatorIndex(3) {
			if h.Priority(round, i) == committee.Priorities-1 {
				top[i]++
			}
		}
	}
	if top[0] < 70 || top[0] > 130 || top[1] < 250 || top[1] > 350 || top[2] < 5900 {
		t.Fatalf("the operators had the highest priority %v times, want about 100, 300 and 6,000", top)
	}
}

func TestAbsentHubsLeaveHalfOfTheDrawsAndCanReturnAtOnce(t *testing.T) {
	c := withHubs(equalTable(t, 70), 1, 70)
	parent := &types.Block{Words: types.Words{Slot: types.Slot{Epoch: 3, View: 2}}}
	parent.SetHubNote(types.HubNote{Absent: c.Dialable()})
	l := committee.Leaders{}.WithAbsent(c, parent, types.Slot{Epoch: 3, View: 3})
	if len(l.Suspended) != len(c.Hubs().All())/2 ||
		!l.MayReturn(l.Suspended[0].Operator, types.Rank{Epoch: 3, View: 3}) {
		t.Fatalf("the suspensions are %+v", l.Suspended)
	}
	if l := (committee.Leaders{}).WithAbsent(c, parent, types.Slot{Epoch: 4, View: 1}); l.Suspended != nil {
		t.Fatalf("the list of another epoch suspended %+v", l.Suspended)
	}
}
