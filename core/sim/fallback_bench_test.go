package sim_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"runtime/debug"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// faultMs is when the hubs stop, or when a leaf announces its overdue batch.
const faultMs = 2000

// BenchmarkFaultyHubs is like BenchmarkHubs, with a leader that fails, and with hubs that forge aggregates, stop,
// censor, or are offline for an epoch. HUBS_OPERATORS changes the number of operators.
func BenchmarkFaultyHubs(b *testing.B) {
	if os.Getenv("HUBS_BENCH") == "" {
		b.Skip("this benchmark takes hours; run make bench-faulty-hubs")
	}
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(17 << 30))
	s := hubScenario{n: int(testsize.Of(b, "HUBS_OPERATORS", 14000, 14000))}
	weights := s.weights()
	operators := newOperators(b, weights...)
	for _, fault := range []struct {
		name string
		run  func(*testing.B, sim.Config, uint64)
	}{
		{"leader", benchFailedLeader}, {"forge", benchForgers}, {"stop", benchStoppedHubs},
		{"censor", benchCensoringHubs}, {"absent", benchAbsentHubs},
	} {
		for seed := uint64(1); seed <= 3; seed++ {
			b.Run(fmt.Sprintf("%s/seed=%d", fault.name, seed), func(b *testing.B) {
				cfg := s.config(b, weights, seed)
				cfg.Operators = operators
				b.ReportMetric(0, "ns/op")
				fault.run(b, cfg, seed)
			})
		}
	}
}

// percentOfOperators returns the given percentage of the operators, whose stakes are equal.
func percentOfOperators(b *testing.B, percent int, seed uint64) (chosen []types.OperatorIndex) {
	n := int(testsize.Of(b, "HUBS_OPERATORS", 14000, 14000))
	for _, i := range rand.New(rand.NewPCG(seed, 3)).Perm(n)[:n*percent/100] {
		chosen = append(chosen, types.OperatorIndex(i))
	}
	return chosen
}

func benchForgers(b *testing.B, cfg sim.Config, seed uint64) {
	cfg.Links.Forgers = types.NewBitmap(percentOfOperators(b, 30, seed)...)
	res := runWithoutViolation(b, cfg, seed).Links
	reportHubBlocks(b, res, len(res.Nodes))
}

// benchFailedLeader takes the leader of one view offline.
func benchFailedLeader(b *testing.B, cfg sim.Config, seed uint64) {
	cfg.Links.FailedView = 5
	res := runWithoutViolation(b, cfg, seed).Links
	reportHubBlocks(b, res, len(res.Nodes))
}

// benchAbsentHubs runs a whole epoch and the first blocks of the next one, with 10% of the stake offline. No hub is
// suspended at the start. HUBS_EPOCH_BLOCKS changes the length of an epoch.
func benchAbsentHubs(b *testing.B, cfg sim.Config, seed uint64) {
	length := types.DefaultParams().EpochBlocks
	cfg.EpochBlocks = testsize.Of(b, "HUBS_EPOCH_BLOCKS", length, length)
	cfg.Down, cfg.Links.Unsuspended, cfg.Blocks = percentOfOperators(b, 10, seed), true, int(cfg.EpochBlocks)+8
	res := runWithoutViolation(b, cfg, seed)
	failed, before := 0, sim.BlockTimes{}
	for height, t := range res.Links.Blocks {
		if t.Epoch != before.Epoch || t.Era != before.Era {
			before.View = 0
		}
		if skipped := int(t.View - before.View - 1); skipped > 0 {
			failed += skipped
			b.Logf("%d views failed before height %d, in epoch %d", skipped, height+1, t.Epoch)
		}
		before = t
	}
	reportHubLoads(b, res)
	reportHubBlocks(b, res.Links, len(res.Links.Nodes)-len(cfg.Down))
	b.ReportMetric(float64(failed), "failed-views")
	b.ReportMetric(float64(res.GapMs), "ms-longest-gap") // This one includes the first blocks.
	b.ReportMetric(float64(res.Era), "highest-era")
	b.ReportMetric(float64(res.VirtualMs)/1000, "s-in-total")
}

func benchStoppedHubs(b *testing.B, cfg sim.Config, seed uint64) {
	cfg.Script = func(c *sim.Control) { c.After(faultMs, func() { c.StopHubs() }) }
	res := runUntilNewHubs(b, cfg, seed)
	b.ReportMetric(percentile(res.SpreadMs, 50), "ms-spread")
	b.ReportMetric(percentile(res.SpreadMs, 95), "ms-spread-p95")
	reportFirstFinal(b, res, "s-to-resume", func(t sim.BlockTimes) bool { return t.Era > 0 })
	reportFallbackLoad(b, res)
}

func benchCensoringHubs(b *testing.B, cfg sim.Config, seed uint64) {
	var batch types.Hash
	cfg.Censoring, cfg.GapTau = true, 100
	cfg.Script = func(c *sim.Control) {
		c.After(faultMs, func() { batch = c.AnnounceOverdue(c.Leaf()) })
	}
	cfg.UntilOverdue = true
	res := runUntilNewHubs(b, cfg, seed)
	reportFirstFinal(b, res, "s-to-final", func(t sim.BlockTimes) bool { return t.Payload == batch })
	reportFallbackLoad(b, res)
}

// runUntilNewHubs runs until every node has finalized three blocks of the hubs that the first fallback era has drawn.
func runUntilNewHubs(b *testing.B, cfg sim.Config, seed uint64) *sim.LinkResult {
	cfg.Blocks, cfg.Links.NewHubBlocks = 1, 3
	res := runWithoutViolation(b, cfg, seed)
	isNew := func(t sim.BlockTimes) bool { return t.Era == 2 }
	reportFirstFinal(b, res.Links, "s-to-new-hubs", isNew)
	blocks := res.Links.Blocks[slices.IndexFunc(res.Links.Blocks, isNew):]
	b.ReportMetric(float64(int(blocks[len(blocks)-1].View)-len(blocks)), "failed-views-of-new-hubs")
	return res.Links
}

// reportFirstFinal reports the time from the fault until the median node has finalized the first matching block.
func reportFirstFinal(b *testing.B, res *sim.LinkResult, unit string, matches func(sim.BlockTimes) bool) {
	at := slices.IndexFunc(res.Blocks, matches)
	if at < 0 || len(res.Blocks[at].FinalMs) <= len(res.Nodes)/2 {
		b.Fatalf("%s: no such block is final", unit)
	}
	b.ReportMetric(float64(res.Blocks[at].FinalMs[len(res.Nodes)/2]-faultMs)/1000, unit)
}

// reportFallbackLoad reports the work that gossip has caused at the median and at the busiest node.
func reportFallbackLoad(b *testing.B, res *sim.LinkResult) {
	var up, down, cpu []uint64
	for _, n := range res.Gossip {
		up, down, cpu = append(up, n.Up), append(down, n.Down), append(cpu, n.CPU)
	}
	for name, percent := range map[string]int{"median": 50, "most": 100} {
		b.ReportMetric(percentile(up, percent)/1e6, name+"-up-MB")
		b.ReportMetric(percentile(down, percent)/1e6, name+"-down-MB")
		b.ReportMetric(percentile(cpu, percent)/1e9, name+"-cpu-s")
	}
}
