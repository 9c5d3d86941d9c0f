package epochs

import (
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
)

func TestBeaconPositionFollowsStakeAndSurvivesAChangeOfTheTable(t *testing.T) {
	members := epochstest.Members(t, 11)
	for i := range members {
		members[i].Weight = 1
	}
	members[0].Weight = 30
	all, fewer := beaconHost(t, members), beaconHost(t, members[:10])
	first := 0
	for i := range 1000 {
		input := types.Hash{byte(i), byte(i >> 8)}
		position, _ := beaconPosition(all, members[0].Operator, input)
		if position == 0 {
			first++
		}
		if later, _ := beaconPosition(fewer, members[0].Operator, input); later > position || later < position-1 {
			t.Fatalf("one exit moved a member from position %d to %d", position, later)
		}
	}
	if first < 700 || first > 800 {
		t.Errorf("a member with 75%% of the stake is first for %d of 1,000 inputs", first)
	}
	if _, member := beaconPosition(fewer, members[10].Operator, types.Hash{}); member {
		t.Error("an operator outside the table has a position")
	}
}

func beaconHost(t *testing.T, members []committee.Member) *committee.Committee {
	t.Helper()
	host, err := committee.New(3, types.Hash{5}, members)
	if err != nil {
		t.Fatal(err)
	}
	return host
}
