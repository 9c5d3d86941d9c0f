package recovery

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
)

// newLeaf returns a table of epoch 5 with four groups, and a leaf of the first group.
func newLeaf(t *testing.T) (*committee.Committee, types.Address) {
	table, err := committee.New(5, types.Hash{}, epochstest.Members(t, 40))
	if err != nil {
		t.Fatal(err)
	}
	table = table.WithTerms(committee.Terms{Dialable: committee.Dialable(slices.Repeat([]string{"socket"}, 40))})
	return table, table.Operator(table.Hubs().Leaves(table.Hubs().Of(0)[0])[0])
}

func TestWitnessOfALeafIsItsOwnHubInTheSameEpoch(t *testing.T) {
	table, leaf := newLeaf(t)
	own, other := groupHubs(table, leaf)[0], table.Operator(table.Hubs().Of(1)[0])
	if !isWitness(table, leaf, own, &types.Rank{Epoch: 5}) || !isWitness(table, leaf, own, nil) {
		t.Error("the leaf's hub is not a witness")
	}
	if isWitness(table, leaf, own, &types.Rank{Epoch: 6}) || isWitness(table, leaf, other, nil) {
		t.Error("a former hub or the hub of another group is a witness")
	}
	if isWitness(table, leaf, own, &types.Rank{Epoch: 5, Era: 1}) {
		t.Error("a hub of an earlier draw is a witness")
	}
}

func TestWitnessesConfirmARecord(t *testing.T) {
	table, leaf := newLeaf(t)
	hubs, stranger := groupHubs(table, leaf), []types.Address{table.Operator(table.Hubs().Of(1)[0])}
	for name, c := range map[string]struct {
		responded, withoutClaim []types.Address
		timedOut, want          bool
	}{
		"all hubs":                     {hubs, hubs, false, true},
		"all hubs, of which three lie": {hubs, hubs[:1], false, true},
		"the fastest hub":              {hubs[:1], hubs[:1], false, false},
		"the only working hub":         {hubs[:1], hubs[:1], true, true},
		"no hub":                       {nil, stranger, true, false},
		"all hubs report a later vote": {hubs, stranger, true, false},
	} {
		if got := areEnough(table, leaf, c.responded, c.withoutClaim, c.timedOut); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestWitnessLogWaitsLongerWithoutARecentBlock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var w witnessLog
		for i, step := range []struct {
			after               time.Duration
			epoch               types.Epoch
			isCurrent, timedOut bool
		}{
			{0, 1, false, false},
			{witnessTimeout, 1, false, false},
			{stalledAfter, 1, false, true}, // All nodes have restarted.
			{time.Second, 7, true, false},  // The node has caught up.
			{witnessTimeout, 8, true, true},
		} {
			time.Sleep(step.after)
			w.note(types.Address{byte(i)}, step.epoch, step.isCurrent)
			if _, timedOut := w.in(step.epoch); timedOut != step.timedOut || !w.hasRecentResponse() {
				t.Errorf("step %d: timed out is %t", i, timedOut)
			}
		}
		time.Sleep(responseTTL)
		if responded, _ := w.in(9); len(responded) > 0 || w.hasRecentResponse() {
			t.Error("an old response still counts")
		}
	})
}

func TestNeighborsOnlyCountWhileTheTipStays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var w witnessLog
		for i, height := range []types.Height{5, 6, 7, 7} {
			time.Sleep(stalledAfter)
			w.restartAt(height)
			w.note(types.Address{1}, 1, false)
			if _, timedOut := w.in(1); timedOut != (i == 3) {
				t.Errorf("step %d: timed out is %t", i, timedOut)
			}
		}
	})
}
