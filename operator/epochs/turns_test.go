package epochs

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/store/storetest"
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
	host, err := committee.New(3, testInput, members)
	if err != nil {
		t.Fatal(err)
	}
	return host
}

// The chain has one block per second, and its epoch has ten blocks left.
func TestBeaconTaskHasADeadlineBeforeProtocol6(t *testing.T) {
	g, params := epochstest.NewGenesis(t, 1), types.Params{EpochBlocks: 16}
	for protocol, want := range map[types.Protocol]time.Duration{5: 10 * time.Second, 6: noDeadline} {
		e := &Epochs{params: params, disk: storetest.New(t), tables: NewTables(types.Address{}, params, g.Tables...)}
		a, tree, next := hotshot.FirstAgenda(g.Block, protocol), types.EmptyTree(), *g.Block
		a.Next.BeaconInput = testInput
		for range 7 {
			b, hash := next, next.Hash()
			tree = tree.Append(hash)
			decided := store.Decided{Block: &b, Hash: hash, Tree: tree, Agenda: hotshot.EncodeAgenda(a)}
			if err := e.disk.Decide([]store.Decided{decided}, nil, types.QC{}); err != nil {
				t.Fatal(err)
			}
			next.Height, next.Parent, next.Header.TreeRoot = b.Height+1, hash, tree.Root()
			next.Cert.Block, next.Header.TimestampMs = hash, b.Header.TimestampMs+1000
		}
		if task, err := e.beaconTask(); err != nil || task.input != testInput || task.left != want {
			t.Errorf("protocol %d: %v left, want %v: %v", protocol, task.left, want, err)
		}
	}
}
