package committee_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

func setOf(members ...types.OperatorIndex) types.OperatorSet {
	return types.SetOf(types.NewBitmap(members...))
}

func firstOperators(n int) types.OperatorSet {
	return committee.Dialable(slices.Repeat([]string{"socket"}, n))
}

func withOffline(c *committee.Committee, offline types.OperatorSet) *committee.Hubs {
	return c.WithTerms(committee.Terms{Dialable: c.Dialable(), Offline: offline}).Hubs()
}

func TestOperatorsOnlyCountAsOfflineIfMostAreMissing(t *testing.T) {
	c, _ := table(t, 1, 1, 1, 5, 100)
	for name, tc := range map[string]struct{ missed, want types.OperatorSet }{
		"half":             {setOf(0, 1), ""},
		"most by number":   {setOf(0, 1, 2), setOf(0, 1, 2)},
		"most by stake":    {setOf(3), setOf(3)},
		"without a socket": {setOf(0, 1, 4), ""},
	} {
		if got := committee.Offline(c.Members(), firstOperators(4), c, tc.missed); got != tc.want {
			t.Errorf("%s: got %x, want %x", name, got, tc.want)
		}
	}
}

// Operator 0 leaves and operator 5 joins, so every index changes.
func TestOfflineOperatorsHaveTheIndexesOfTheNewTable(t *testing.T) {
	members := equalTable(t, 6).Members()
	previous, err := committee.New(2, types.Hash{}, members[:5])
	if err != nil {
		t.Fatal(err)
	}
	if got := committee.Offline(members[1:], firstOperators(5), previous, setOf(0, 1, 2, 4)); got != setOf(0, 1, 3) {
		t.Errorf("got %v, want 0, 1 and 3", slices.Collect(got.Bitmap().All()))
	}
}

func TestLaterDrawsAvoidOfflineOperators(t *testing.T) {
	equal, offline := equalTable(t, 70), firstOperators(40)
	for seed := range 20 {
		c := withHubs(equal, seed, 60)
		h := withOffline(c, offline)
		for draw := range types.Era(9) {
			hubs := h.InEra(2 * draw).All()
			if avoids := draw%4 == 1 || draw%4 == 2; avoids == slices.ContainsFunc(hubs, offline.Bitmap().Has) {
				t.Fatalf("seed %d: draw %d has the hubs %v", seed, draw, hubs)
			}
			if draw%2 == 1 && slices.ContainsFunc(hubs, h.InEra(2*draw-2).Has) {
				t.Fatalf("seed %d: draw %d has a hub that has just failed", seed, draw)
			}
			if draw%4 == 0 && !slices.Equal(hubs, c.Hubs().InEra(2*draw).All()) {
				t.Fatalf("seed %d: draw %d depends on the list", seed, draw)
			}
		}
	}
}

func TestDrawsIgnoreAListOfAllOperators(t *testing.T) {
	c := withHubs(equalTable(t, 30), 1, 20)
	if h := withOffline(c, c.Dialable()); len(h.InEra(2).All()) != 4 || len(h.InEra(4).All()) != 16 {
		t.Errorf("the hubs are %v and %v, want 4 and 16 of them", h.InEra(2).All(), h.InEra(4).All())
	}
}

// The two lists leave the same candidates.
func TestAnyChangeOfTheListChangesTheWholeDraw(t *testing.T) {
	c, list := withHubs(equalTable(t, 70), 1, 69), firstOperators(5)
	one, other := withOffline(c, list), withOffline(c, types.SetOf(list.Bitmap().With(69)))
	if slices.Equal(one.InEra(4).All(), other.InEra(4).All()) {
		t.Error("both lists give the same hubs")
	}
}
