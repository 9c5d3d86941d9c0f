package model

import (
	"math/bits"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// expectLaw explores a model, and fails unless it violates the invariant want. If want is empty, it must violate none.
func expectLaw[S comparable](t *testing.T, instance any, want string, start S, next func(S) []S, law func(S) string) {
	t.Helper()
	states, broken := reach(start, next, law)
	if _, found := broken[want]; !found && (want != "" || len(broken) > 0) {
		t.Errorf("%+v violates %+v, want %q", instance, broken, want)
	}
	if want == "" {
		t.Logf("%+v: %d states", instance, states)
	}
}

func TestComplaintsEndStalledErasOnly(t *testing.T) {
	for n := 4; n <= 10; n++ {
		c := complaining{operators: n}
		expectLaw(t, c, "", complaintState{}, c.next, c.law)
	}
	for mutant, want := range map[complaintMutant]string{
		thirdSuffices:    lawProvoked,
		allMustComplain:  lawStallEnds,
		aggregateKept:    lawNotAlone,
		muteAfterTimeout: lawStallEnds,
		complainsOnce:    lawStallEnds,
	} {
		c := complaining{7, mutant}
		expectLaw(t, c, want, complaintState{}, c.next, c.law)
	}
}

// lanesLaw checks the schedule of 64 operators. For six operators, it checks every outcome of four draws, and the era
// in which all have a lane.
func lanesLaw(mutant laneMutant) string {
	l := laneRules{6, mutant}
	laws := []string{laneRules{64, mutant}.scheduleLaw(), l.coinLaw([]int{0, 1, 2, 3, 4, 5})}
	for k := range 6 * 6 * 6 * 6 {
		laws = append(laws, l.coinLaw([]int{k % 6, k / 6 % 6, k / 36 % 6, k / 216}))
	}
	return slices.Max(laws)
}

func TestDrawnLanesStayLive(t *testing.T) {
	for mutant, want := range map[laneMutant]string{
		rightLanes:       "",
		noCoinTimeout:    lawCoinRevealed,
		timeoutInFullEra: lawCoinWaits,
		halfIsDone:       lawCoinWaits,
		lanesNeverGrow:   lawFullEra,
		lanesNeverShrink: lawCheapEras,
	} {
		if got := lanesLaw(mutant); got != want {
			t.Errorf("mutant %d violates %q, want %q", mutant, got, want)
		}
	}
	for n := 1; n <= 130; n++ {
		if law := (laneRules{operators: n}).scheduleLaw(); law != "" {
			t.Errorf("%d operators violate %q", n, law)
		}
	}
}

func TestRedrawReachesWorkingHubs(t *testing.T) {
	for mutant, want := range map[redrawMutant]string{
		rightRedraw:    "",
		excludesNone:   lawReplaced,
		excludesAll:    lawEligible,
		excludesAlways: lawEligible,
	} {
		for dialable := 3; dialable <= 6; dialable++ {
			r := redrawing{dialable, 2, mutant, 0}
			expectLaw(t, r, want, drawState{}, r.next, r.law)
		}
	}
}

func TestRedrawAvoidsListedOperatorsWithoutExcludingThem(t *testing.T) {
	for mutant, want := range map[redrawMutant]string{
		rightRedraw: "",
		ignoresList: lawAvoided,
		listsEarly:  lawUnbiased,
		listsAlways: lawEligible,
	} {
		for _, listed := range []uint{0b1, 0b11, 0b111, 0b1111} {
			r := redrawing{5, 2, mutant, listed}
			expectLaw(t, r, want, drawState{}, r.next, r.law)
		}
	}
}

func TestOverdueBatchesCauseComplaintsOnlyIfOmitted(t *testing.T) {
	for o, want := range map[overdueRules]string{
		{false, rightOverdue}:    "",
		{true, rightOverdue}:     "",
		{false, oneWindowBehind}: lawNoComplaint,
		{false, oneWindowAhead}:  lawNoComplaint,
		{false, noFutureRounds}:  lawNoComplaint,
		{false, passesNothingOn}: lawNoComplaint,
		{false, needsSameBatch}:  lawNoComplaint,
		{false, forgetsOrdered}:  lawNoComplaint,
		{true, countsWithheld}:   lawOmission,
		{true, acceptsAnyBatch}:  lawOmission,
		{true, expiresWithRound}: lawOmission,
	} {
		expectLaw(t, o, want, overdueState{nodeAge: -4, leaderAge: -4}, o.next, o.law)
	}
}

func TestBacklogServesEveryRoundInTime(t *testing.T) {
	for o, want := range map[backlogOrder]string{
		longestWaitFirst: "",
		oldestRoundFirst: lawServed,
		newestRoundFirst: lawServed,
	} {
		expectLaw(t, o, want, backlogState{}, o.next, backlogState.law)
	}
}

// hubsOfEquals returns the first hubs of n operators with equal stake, of which the first ones are dialable.
func hubsOfEquals(t *testing.T, n, dialable int, offline uint) *committee.Hubs {
	t.Helper()
	return equals(t, n).WithTerms(committee.Terms{
		Protocol: types.ProtocolHubs,
		Dialable: committee.Dialable(slices.Repeat([]string{"socket"}, dialable)),
		Offline:  types.SetOf(bitmapOf(offline)),
	}).Hubs()
}

func bitmapOf(mask uint) (b types.Bitmap) {
	for ; mask != 0; mask &= mask - 1 {
		b = b.With(types.OperatorIndex(bits.TrailingZeros(mask)))
	}
	return b
}

func TestCommitteeLanesMatchModel(t *testing.T) {
	for _, n := range []int{4, 5, 8, 9, 33} {
		hubs, l := hubsOfEquals(t, n, n, 0), laneRules{operators: n}
		for j := 1; j <= 2*n; j++ {
			lanes := hubs.Lanes(types.Era(2*j - 1))
			draws := make([]int, l.lanes(j))
			if lanes.Draws() != len(draws)%n {
				t.Fatalf("fallback era %d of %d operators has %d draws, want %d", j, n, lanes.Draws(), len(draws)%n)
			}
			for k := range draws {
				if draws[k] = k; len(draws) < n {
					draws[k] = int(lanes.Elect(types.Hash{7: byte(k)}) - types.LaneOf(0))
				}
			}
			for done := range uint(1) << min(n, 9) {
				if got := lanes.AreDone(bitmapOf(done)); got != l.signsCoin(draws, done, false) {
					t.Fatalf("AreDone(%b) is %t for the draws %v", done, got, draws)
				}
			}
		}
	}
}

func TestCommitteeRedrawMatchesModel(t *testing.T) {
	for k := range 8 {
		dialable, listed := 9+k/2, uint(k%2)*0b1111111
		hubs, r := hubsOfEquals(t, 12, dialable, listed), redrawing{dialable: dialable, seats: 8, listed: listed}
		var s drawState
		for era := types.Era(0); era < 20; era += 2 {
			var drawn uint
			for _, i := range hubs.InEra(era).All() {
				drawn |= 1 << i
			}
			after := drawState{(s.number + 1) % 4, drawn, s.used | drawn}
			if !slices.Contains(r.next(s), after) {
				t.Fatalf("era %d has the hubs %b after %b, with %d dialable operators", era, drawn, s.hubs, dialable)
			}
			s = after
		}
	}
}
