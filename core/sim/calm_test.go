package sim_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// calmNetwork returns a configuration with delays of up to 10 ms and no faults.
func calmNetwork(t testing.TB, n int) sim.Config {
	weights := make([]types.Weight, n)
	for i := range weights {
		weights[i] = 1
	}
	return sim.Config{Operators: newOperators(t, weights...)}
}

func runWithoutViolation(t testing.TB, cfg sim.Config, seed uint64) sim.Result {
	t.Helper()
	res := run(t, cfg, seed)
	if res.Violation != "" {
		t.Fatalf("seed %d: %s", seed, res.Violation)
	}
	return res
}

func mean(of []uint64) float64 {
	sum := 0.0
	for _, v := range of {
		sum += float64(v)
	}
	return sum / float64(len(of))
}

// If every message takes exactly 20 ms, a leader finalizes its block at most six delays after proposing it. A view
// timeout that is ten times longer must not change that.
func TestLatencyIsSixDelays(t *testing.T) {
	seed := uint64(1)
	for ; testsize.More(t, seed == 1); seed++ {
		for _, n := range []int{4, 7, 16} {
			latency(t, n, seed)
		}
	}
	t.Logf("%d seeds", seed-1)
}

func latency(t *testing.T, n int, seed uint64) {
	t.Helper()
	var means []float64
	for _, tau := range []uint64{1000, 10_000} {
		cfg := calmNetwork(t, n)
		cfg.Blocks, cfg.Busy, cfg.DelayMs, cfg.TauMs = 60, true, 20, tau
		res := runWithoutViolation(t, cfg, seed)
		steady := res.LatencyMs[2:] // The first blocks may find a replica that is still starting.
		if slow := slices.Max(steady); slow > 6*20 {
			t.Errorf("n=%d, tau %d: a block took %d ms: %v", n, tau, slow, res.LatencyMs)
		}
		means = append(means, mean(steady))
	}
	if ratio := means[1] / means[0]; ratio < 0.95 || ratio > 1.05 {
		t.Errorf("n=%d: %.1f ms with the timer, %.1f ms with a ten times longer one", n, means[0], means[1])
	}
	if seed == 1 {
		t.Logf("n=%d: %.1f ms, %.1f ms with a ten times longer timer", n, means[0], means[1])
	}
}

// withoutExchange returns a machine constructor. Operators whose index is below first never broadcast their votes.
func withoutExchange(first int) func(hotshot.Config, hotshot.DiskState) (*hotshot.Machine, error) {
	return func(c hotshot.Config, found hotshot.DiskState) (*hotshot.Machine, error) {
		if com, _ := c.Committees.Committee(0); com != nil {
			if i, _ := com.Index(c.Operator); int(i) < first {
				c.ExchangeUpTo = -1
			}
		}
		return hotshot.New(c, found)
	}
}

// On high-latency links, operators broadcast their votes, so a block is final after four delays. If some or all
// operators do not broadcast them, it takes five.
func TestHighLatencyFinalityTakesFourDelays(t *testing.T) {
	const delay = 50
	for _, n := range []int{4, 16} {
		for old, limit := range map[int]float64{0: 4, n / 3: 5, n: 5} {
			cfg := calmNetwork(t, n)
			cfg.Blocks, cfg.Busy, cfg.DelayMs, cfg.Exchange = 40, true, delay, n
			cfg.Honest = withoutExchange(old)
			res := runWithoutViolation(t, cfg, 1)
			if took := mean(res.LatencyMs[8:]); took > (limit+0.2)*delay {
				t.Errorf("n=%d, %d of them old: a block took %.0f ms, want %.0f", n, old, took, limit*delay)
			}
			if perBlock := res.Messages / int(res.Decided); perBlock > n*(n+1) {
				t.Errorf("n=%d, %d of them old: %d messages a block", n, old, perBlock)
			}
		}
	}
}

// If views are slow because of the CPU, votes must not be broadcast, because the extra certificates would slow them
// further.
func TestVotesAreNotBroadcastOnSlowProcessors(t *testing.T) {
	const n = 7
	cfg := calmNetwork(t, n)
	cfg.Busy, cfg.DelayMs, cfg.Exchange = true, 5, n
	cfg.Costs = &sim.Costs{Sign: 5_000_000, Check: 30_000_000, More: 25_000_000}
	cfg.Blocks = 20
	warm := runWithoutViolation(t, cfg, 1)
	cfg.Blocks = 60
	res := runWithoutViolation(t, cfg, 1)
	if perBlock := (res.Messages - warm.Messages) / int(res.Decided-warm.Decided); perBlock > 3*n+4 {
		t.Errorf("%d messages a block in views of %.0f ms", perBlock, mean(res.LatencyMs)/3)
	}
}

// With delays of up to 10 ms, a block must be final within 80 ms, far below the view timeout. The delays vary, and the
// time includes the nodes' own work.
func TestFinalityDependsOnNetworkDelayNotTimeout(t *testing.T) {
	for seed := range seeds {
		cfg := calmNetwork(t, 4)
		cfg.Blocks, cfg.Busy = 50, true
		if slow := slices.Max(runWithoutViolation(t, cfg, seed).LatencyMs[1:]); slow > 80 {
			t.Fatalf("seed %d: a block took %d ms", seed, slow)
		}
	}
}

// Without transactions, a block takes more than one third of the view timeout.
func TestIdleChainSlowsDown(t *testing.T) {
	cfg := calmNetwork(t, 4)
	cfg.Blocks, cfg.Quiet = 50, true
	if perBlock := runWithoutViolation(t, cfg, 1).VirtualMs / 50; perBlock < 350 || perBlock > 600 {
		t.Fatalf("%d ms a block", perBlock)
	}
}

// noTree is a value for Config.TreeFrom that disables the aggregation tree.
const noTree = types.MaxOperators + 1

// A block takes at most 3n + 4 messages without faults, and 2n + 4 with the aggregation tree. Starting with protocol 3,
// the tree takes 3n + 4 too, because each leaf gets the proposal twice. The bytes per operator do not grow with the
// committee, except for signer bitmaps.
func TestMessagesPerBlockAreLinear(t *testing.T) {
	seed := uint64(3)
	for ; testsize.More(t, seed == 3); seed++ {
		messages(t, seed)
	}
	t.Logf("%d seeds", seed-3)
}

func messages(t *testing.T, seed uint64) {
	t.Helper()
	type route struct {
		treeFrom int
		protocol types.Protocol
	}
	bytes := map[route]float64{} // Bytes per block and operator in the smallest committee.
	for _, n := range []int{4, 16, 64, 100} {
		if !testsize.Full() && n > 16 {
			break
		}
		for from, limit := range map[route]int{{noTree, 0}: 3*n + 4, {1, types.ProtocolSuspension}: 2*n + 4,
			{1, types.ProtocolLatest}: 3*n + 4} {
			cfg := calmNetwork(t, n)
			cfg.Blocks, cfg.Busy, cfg.TreeFrom, cfg.Protocol = 20, true, from.treeFrom, from.protocol
			warm := runWithoutViolation(t, cfg, seed)
			cfg.Blocks = 60
			// Subtracting a run that is 40 blocks shorter cancels the messages for unfinished blocks at the start and
			// the end.
			res := runWithoutViolation(t, cfg, seed)
			perBlock := float64(res.Messages-warm.Messages) / float64(res.Decided-warm.Decided)
			if perBlock > float64(limit) {
				t.Errorf("n=%d: %.1f messages a block, limit %d", n, perBlock, limit)
			}
			each := float64(res.Bytes-warm.Bytes) / float64(res.Decided-warm.Decided) / float64(n)
			if bytes[from] == 0 && n >= 16 {
				bytes[from] = each
			}
			allowed := 1.1*bytes[from] + float64(n)/8
			if from.protocol == types.ProtocolLatest { // The share of leaves, which get two copies, grows toward 100%.
				allowed = 1.25*bytes[from] + float64(n)/4
			}
			if each > allowed && n >= 16 {
				t.Errorf("n=%d: %.0f bytes a block and operator, %.0f in a small committee", n, each, bytes[from])
			}
			if seed == 3 {
				t.Logf("n=%d: %.1f messages a block, limit %d; %.0f bytes of each operator", n, perBlock, limit, each)
			}
		}
	}
}

// With f of the stake offline and 5% message loss, every operator must finalize 50 blocks. SIM_LIVENESS sets the number
// of seeds, and SIM_LOSS the loss in percent. One in 2,000 seeds uses n = 31, but every size gets at least one. The
// wait for a block may be 40 view timeouts, or 300 with n = 31 or a higher loss.
func TestChainStaysLiveWithOfflineStakeAndLoss(t *testing.T) {
	all := testsize.Of(t, "SIM_LIVENESS", 500, 10)
	loss := float64(testsize.Of(t, "SIM_LOSS", 5, 5)) / 100
	for name, c := range map[string]struct {
		n     int
		down  []types.OperatorIndex
		share uint64 // Number of seeds out of 2,000.
	}{
		"n=4":  {4, []types.OperatorIndex{2}, 1700},
		"n=7":  {7, []types.OperatorIndex{0, 5}, 200},
		"n=10": {10, []types.OperatorIndex{1, 2, 3}, 99},
		"n=31": {31, []types.OperatorIndex{0, 4, 5, 9, 13, 17, 18, 22, 26, 30}, 1},
	} {
		cfg := calmNetwork(t, c.n)
		cfg.Down, cfg.Blocks, cfg.Loss, cfg.GapTau = c.down, 50, loss, 40
		// Allow longer gaps between blocks. With n = 31, a quorum needs both the proposal and the vote to arrive for
		// all 21 online operators.
		if loss > 0.05 || c.n > 10 {
			cfg.GapTau = 300
		}
		t.Run(name, func(t *testing.T) {
			if c.n > 10 {
				testsize.Slow(t)
			}
			t.Parallel()
			var gap, seed uint64
			for ; testsize.More(t, seed < max(1, all*c.share/2000)); seed++ {
				gap = max(gap, runWithoutViolation(t, cfg, seed).GapMs)
			}
			t.Logf("%d seeds, longest gap %.1f s with a timer of 1 s", seed, float64(gap)/1000)
		})
	}
}

// f of the stake is offline from the start, and the network has all faults until GST.
func TestChainRecoversAfterGSTWithOfflineStake(t *testing.T) {
	for n, down := range map[int][]types.OperatorIndex{4: {2}, 7: {0, 5}, 10: {1, 2, 3}} {
		cfg := calmNetwork(t, n)
		cfg.Down, cfg.Blocks, cfg.ChaosMs = down, 20, 3000
		for seed := range seeds {
			runWithoutViolation(t, cfg, seed)
		}
	}
}
