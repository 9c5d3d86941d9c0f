// Package simfork forks the consensus protocol in the simulator, and collects the evidence in the way that a slasher
// does: with package branches, from the stores of the honest operators.
package simfork

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/store/storetest"
)

// EpochBlocks is the length of an epoch in all scenarios that have epochs.
const EpochBlocks = 16

// Scenarios returns configurations in which the twins can fork the newest protocol. They must have more than one third
// of the weight, but no quorum.
func Scenarios(operators *sim.Operators, twins ...types.OperatorIndex) map[string]sim.Config {
	// A dealt coin depends on the operators' keys. Without one, a schedule within one epoch can be found with
	// placeholder signatures, and replayed with real ones.
	steady := sim.Config{Operators: operators, Twins: twins, ChaosMs: 30_000, Blocks: 3, GapTau: 400,
		Protocol: types.ProtocolLatest, UndealtCoins: true, AfterForkMs: 3_000}
	leaderless, handover := steady, steady
	leaderless.Drop = dropLeadersBefore(1)
	handover.EpochBlocks, handover.ChaosFrom, handover.UndealtCoins = EpochBlocks, EpochBlocks-2, false
	unknownTable := handover
	unknownTable.ChaosFrom, unknownTable.Drop = 2*EpochBlocks+1, dropLeadersBefore(2)
	hubs, gossip := steady, leaderless
	hubs.HubsFrom, gossip.HubsFrom, gossip.ChaosMs = 1, 1, 90_000
	return map[string]sim.Config{"steady": steady, "leaderless": leaderless, "handover": handover,
		"after two epochs without leaders": unknownTable, "hubs": hubs, "fallback over gossip": gossip}
}

// dropLeadersBefore leaves only fallback eras to commit blocks in the epochs before e.
func dropLeadersBefore(e types.Epoch) func(sim.Delivery) bool {
	return func(d sim.Delivery) bool {
		p, ok := d.Message.(*types.ProposalMsg)
		return ok && p.Block.Slot.Era.Steady() && p.Block.Slot.Epoch < e
	}
}

// Run is a finished simulation.
type Run struct {
	sim.Result
	params    types.Params
	histories map[types.OperatorIndex]*history
}

// Simulate runs one schedule.
func Simulate(t testing.TB, cfg sim.Config, seed uint64) *Run {
	t.Helper()
	r := &Run{params: types.Params{EpochBlocks: cmp.Or(cfg.EpochBlocks, types.MaxEpochBlocks)},
		histories: map[types.OperatorIndex]*history{}}
	of := func(op types.OperatorIndex) *history {
		if r.histories[op] == nil {
			r.histories[op] = &history{voted: map[types.Hash]bool{}}
		}
		return r.histories[op]
	}
	cfg.Stored = func(op types.OperatorIndex, e hotshot.Effect) { of(op).effects = append(of(op).effects, e) }
	cfg.Persisted = func(op types.OperatorIndex, _ *hotshot.Record, signed []types.Statement) {
		for _, s := range signed {
			if v, ok := s.(types.Vote); ok {
				of(op).voted[v.Block] = true
			}
		}
	}
	var err error
	if r.Result, err = sim.Run(cfg, seed); err != nil {
		t.Fatal(err)
	}
	return r
}

// EachFork runs schedules, and calls check in a subtest for every one that forks. It stops after SIM_FORKS forks, or
// after the duration HUNT_FOR. SIM_SEED sets the first seed, which a long run otherwise takes from the clock.
func EachFork(t *testing.T, cfg sim.Config, check func(*testing.T, *Run)) {
	t.Helper()
	want, first := testsize.Of(t, "SIM_FORKS", 5, 1), uint64(1)
	if os.Getenv("HUNT_FOR") != "" {
		first = uint64(time.Now().UnixMicro())
	}
	first = testsize.Of(t, "SIM_SEED", first, first)
	var forks, runs uint64
	for ; testsize.More(t, forks < want) || forks == 0; runs++ {
		if runs > 1000*(forks+1) {
			t.Fatalf("only %d forks in %d schedules", forks, runs)
		}
		r := Simulate(t, cfg, first+runs)
		if strings.Contains(r.Violation, "honest") {
			t.Fatalf("seed %d: %s", r.Seed, r.Violation)
		}
		if r.Fork {
			forks++
			t.Run(fmt.Sprint("seed ", r.Seed), func(t *testing.T) { check(t, r) })
		}
	}
	t.Logf("%d forks in %d schedules", forks, runs)
}

// Evidence returns the certificates that a slasher finds for every two honest operators whose chains differ, and for
// every operator that a conflicting commit has stopped. It uses nothing from the operators' evidence stores, because
// the offenders can fill those.
func (r *Run) Evidence(t testing.TB) (forks []branches.Fork) {
	t.Helper()
	tips := r.Tips(t)
	collect := func(fork branches.Fork, err error) {
		for _, from := range tips {
			list, failed := fork.Request(t.Context(), from)
			fork.Certificates, err = append(fork.Certificates, list...), errors.Join(err, failed)
		}
		if err != nil {
			t.Fatal(err)
		}
		forks = append(forks, fork)
	}
	for i, a := range tips {
		for _, b := range tips[:i] {
			height, err := branches.Diverge(t.Context(), a, b)
			if err != nil {
				t.Fatal(err)
			}
			if height > 0 {
				collect(branches.Locate(t.Context(), height, a, b))
			}
		}
		if n, _ := a.Node.(*node); n.conflict != nil {
			collect(branches.LocateHidden(t.Context(), n.conflict, a))
		}
	}
	if len(forks) == 0 {
		t.Fatalf("no honest operator shows the fork: %s", r.Violation)
	}
	return forks
}

// Tips loads the honest operators' stores, which stay open until the test ends.
func (r *Run) Tips(t testing.TB) (tips []branches.Tip) {
	t.Helper()
	for _, op := range slices.Sorted(maps.Keys(r.histories)) {
		h := r.histories[op]
		n := &node{name: fmt.Sprint("operator ", op), params: r.params, disk: storetest.New(t), voted: h.voted}
		for _, e := range h.effects {
			if err := n.apply(e); err != nil {
				t.Fatalf("%s: %v", n, err)
			}
		}
		tips = append(tips, n.tip())
	}
	return tips
}
