package sim_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// hubNetwork returns a configuration with n operators and hubs, in which every third operator has no socket.
func hubNetwork(t testing.TB, n int) sim.Config {
	cfg := calmNetwork(t, n)
	cfg.HubsFrom, cfg.Blocks = 1, 3
	for i := 2; i < n; i += 3 {
		cfg.NoSocket = append(cfg.NoSocket, types.OperatorIndex(i))
	}
	return cfg
}

// forgeGroupVotes changes half of the aggregates that a Byzantine hub sends.
func forgeGroupVotes(rng *rand.Rand, m types.Message) []byte {
	p, ok := m.(*types.GroupVotesMsg)
	if !ok || rng.IntN(2) == 0 {
		return nil
	}
	lie := *p
	switch lie.Signers = p.Signers.Clone(); rng.IntN(3) {
	case 0:
		lie.Sig[32+rng.IntN(32)]++
	case 1:
		lie.Signers = lie.Signers.With(types.OperatorIndex(rng.IntN(int(p.Signers.Max()) + 2)))
	case 2:
		lie.Body.Block[0]++
	}
	return types.EncodeMessage(&lie)
}

// withFaultyHubs selects how the twins misbehave, also after GST. One of them and one honest operator
// announce overdue batches.
func withFaultyHubs(cfg sim.Config, seed uint64) sim.Config {
	twins := types.NewBitmap(cfg.Twins...)
	cfg.Script = func(c *sim.Control) {
		for _, op := range []types.OperatorIndex{cfg.Twins[0], 2} {
			c.After(seed%7*2000, func() { c.AnnounceOverdue(op) })
		}
	}
	switch seed % 5 {
	case 1:
		cfg.SignAll, cfg.FalseAnswers = true, true
	case 2:
		cfg.Forge = forgeGroupVotes
	case 3: // They only propose, and only to half of their peers.
		cfg.Drop = func(d sim.Delivery) bool {
			return twins.Has(d.From) && (d.Message.Kind() != types.KindProposal || d.To%2 == 0)
		}
	case 4: // They withhold messages from a changing third of their peers.
		cfg.Drop = func(d sim.Delivery) bool { return twins.Has(d.From) && (uint64(d.To)+d.AtMs/700)%3 == 0 }
	}
	return cfg
}

// hubFamilies returns configurations in which twins and offline operators have just under a third of the stake.
func hubFamilies(t *testing.T) map[string]sim.Config {
	two, four := hubNetwork(t, 10), hubNetwork(t, 19)
	two.Twins = []types.OperatorIndex{0, 4, 7}
	four.Twins, four.Down = []types.OperatorIndex{0, 4, 7}, []types.OperatorIndex{9, 11, 15}
	epochs := sim.Config{Operators: newOperators(t, 3, 2, 2, 2, 2, 2, 2, 1, 0, 0), Twins: []types.OperatorIndex{1},
		NoSocket: []types.OperatorIndex{2, 5, 8}, HubsFrom: 1, EpochBlocks: 16, Churn: true, Blocks: 36,
		Faults: sim.Faults{Torn: 0.1, FullDisk: 0.2}}
	switching, providers, away := epochs, epochs, epochs
	switching.HubsFrom, switching.SelectHubs = 0, map[types.Epoch]uint16{0: 8, 1: 7, 3: types.NoHubs, 4: 1}
	switching.ChaosFrom, switching.Blocks = 28, 70
	providers.DrawProviders = true
	away.Away, away.Blocks = true, 70
	standby := sim.Config{Operators: newOperators(t, append(slices.Repeat([]types.Weight{1}, 12), 5, 5, 5, 5)...),
		NoSocket: []types.OperatorIndex{12, 13, 14, 15}, Twins: []types.OperatorIndex{1}, HubsFrom: 1, EpochBlocks: 16,
		Blocks: 20, Down: []types.OperatorIndex{0, 2, 3, 5, 6, 7, 9, 10}}
	stalled := two // Only fallback eras commit.
	stalled.Drop = sim.SteadyProposal
	stalled.Twins, stalled.Loss, stalled.EpochBlocks, stalled.Blocks = []types.OperatorIndex{0, 4}, 0.02, 16, 20
	return map[string]sim.Config{"few hubs work": standby, "stalled": stalled, "two groups": two, "four groups": four,
		"epochs": epochs, "switching": switching, "providers": providers, "away": away}
}

// This is the main test of hubs. SIM_HUBS sets the number of runs of each family, and SIM_HUBS_FROM the first seed. The
// long gap allows for several fallback eras in a row that elect a faulty lane.
func TestHubsUnderChaos(t *testing.T) {
	each, first := testsize.Of(t, "SIM_HUBS", 15, 2), testsize.Of(t, "SIM_HUBS_FROM", 1, 1)
	for name, cfg := range hubFamilies(t) {
		cfg.ChaosMs, cfg.GapTau = 15_000, 400
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var runs, excused, longest uint64
			wanted := each
			if cfg.Drop != nil {
				wanted = 1 + each/8 // Each run has ten fallback eras.
			}
			for ; testsize.More(t, runs < wanted); runs++ {
				faulty := withFaultyHubs(cfg, first+runs)
				if cfg.Drop != nil {
					faulty.Drop = cfg.Drop
				}
				res := runWithoutViolation(t, faulty, first+runs)
				if longest = max(longest, res.GapMs); res.Excused {
					excused++
				}
			}
			if runs > 10 && excused > runs/3 {
				t.Errorf("%d of %d runs did not test liveness", excused, runs)
			}
			t.Logf("%d runs, %d of them without enough working operators, longest gap %d ms", runs, excused, longest)
		})
	}
}

func TestHubsFailNoViewWithoutFaults(t *testing.T) {
	cfg := hubNetwork(t, 30)
	cfg.Busy, cfg.Blocks = true, 10
	cfg.Grown = func(_ uint64, d *hotshot.Decided) {
		if b := d.Block; !b.WithHubs() || uint64(b.Slot.View) != uint64(b.Height) {
			t.Errorf("height %d is from view %d, with hubs: %t", b.Height, b.Slot.View, b.WithHubs())
		}
	}
	if a, b := runWithoutViolation(t, cfg, 1), runWithoutViolation(t, cfg, 1); a.Trace != b.Trace {
		t.Errorf("one seed has the traces %x and %x", a.Trace, b.Trace)
	}
}

// meshOnly hides a committee's hubs from the machines.
type meshOnly struct{ verify.Committee }

func TestTopologyReportsMessagesWithoutAConnection(t *testing.T) {
	cfg := hubNetwork(t, 30)
	cfg.Committee = func(c verify.Committee) verify.Committee { return meshOnly{c} }
	if res := run(t, cfg, 1); !strings.HasPrefix(res.Violation, "topology") {
		t.Fatalf("machines that ignore the hubs caused the violation %q", res.Violation)
	}
}

func TestLinksLimitTheSpeedOfHubs(t *testing.T) {
	times := map[uint64]uint64{}
	for _, kB := range []uint64{200, 6250} {
		cfg := hubNetwork(t, 40)
		cfg.Down, cfg.DelayMs, cfg.Costs = []types.OperatorIndex{0, 1, 3}, 10, &sim.Measured
		cfg.Links = &sim.Links{KB: kB, BatchKB: 100, LoadKB: 10}
		res := runWithoutViolation(t, cfg, 1).Links
		b := res.Blocks[3]
		if times[kB] = slices.Max(b.FinalMs) - b.BuiltMs; b.View != 4 || len(b.FinalMs) != 37 {
			t.Errorf("%d kB/s: block 4 is from view %d, and final at %d nodes", kB, b.View, len(b.FinalMs))
		}
	}
	if times[200] < 2*times[6250] {
		t.Errorf("milliseconds to finality by link speed: %v", times)
	}
}

// A leader that is offline from the start would be listed as absent, and fail no view.
func TestLinksFailOneLeaderAndChangeEpochs(t *testing.T) {
	cfg := hubNetwork(t, 40)
	cfg.EpochBlocks, cfg.Blocks, cfg.DelayMs, cfg.Costs = 16, 18, 10, &sim.Measured
	cfg.Links = &sim.Links{KB: 6250, LoadKB: 10, FailedView: 5}
	blocks := runWithoutViolation(t, cfg, 1).Links.Blocks
	if blocks[3].View != 4 || blocks[4].View != 6 || blocks[17].Epoch != 1 {
		t.Errorf("blocks 4 and 5 are from views %d and %d, and block 18 is from epoch %d", blocks[3].View,
			blocks[4].View, blocks[17].Epoch)
	}
}

func TestLinksRequireBlocksOfTheNewHubs(t *testing.T) {
	cfg := hubNetwork(t, 40)
	cfg.Operators = newOperators(t, slices.Repeat([]types.Weight{1, 1, 10}, 14)[:40]...)
	cfg.Blocks, cfg.DelayMs, cfg.TauMs, cfg.Costs = 1, 10, 1000, &sim.Measured
	cfg.Links = &sim.Links{KB: 6250, LoadKB: 10, NewHubBlocks: 3}
	cfg.Script = func(c *sim.Control) { c.After(20, func() { c.StopHubs() }) }
	if blocks := runWithoutViolation(t, cfg, 1).Links.Blocks; blocks[len(blocks)-3].Era != 2 {
		t.Errorf("the run ended after the blocks %v", blocks)
	}
	cfg.Links.BatchKB = cfg.Links.KB - 1 // Hubs are too slow for a block, but the leaves have a quorum.
	cfg.Links.NoteBytes = 10_000
	if res := run(t, cfg, 1); !strings.Contains(res.Violation, "liveness") {
		t.Errorf("hubs that commit nothing caused the violation %q", res.Violation)
	}
}
