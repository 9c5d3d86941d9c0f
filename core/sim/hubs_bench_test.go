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

// hubScenario is one row of the modeled figures in docs/internals/hubs-performance.md.
type hubScenario struct {
	name    string
	n       int
	unequal bool         // The i-th largest stake is proportional to 1/i.
	offline types.Weight // The percentage of the stake that is offline.
	failed  types.View   // A view whose leader fails.
}

// The costs of batches, which the model does not simulate. The environment variables in the benchmark override them.
const (
	batchMs   = 602     // From the submission of a transaction until a leader can select its batch.
	batchKB   = 2300    // The traffic on each hub's link.
	noteBytes = 28 * 36 // The references in a proposal, if the hubs create batches at their highest rate.
)

// warmUpBlocks are not measured, because all nodes start at the same time and without a certificate.
const warmUpBlocks = 2

// BenchmarkHubs runs up to 14,000 state machines on modeled 50 Mbit/s links at 1 MB/s. The results are in virtual time,
// and do not depend on the machine. ms-to-final is the sum of ms-batch and ms-ready-to-final.
func BenchmarkHubs(b *testing.B) {
	if os.Getenv("HUBS_BENCH") == "" {
		b.Skip("this benchmark takes 10 minutes; run make bench-hubs")
	}
	defer debug.SetGCPercent(debug.SetGCPercent(150))
	sets := map[hubScenario]*sim.Operators{} // Creating 14,000 keys takes several seconds.
	for _, s := range []hubScenario{
		{name: "equal", n: 1000}, {name: "equal", n: 4000}, {name: "equal", n: 14000},
		{name: "offline", n: 14000, offline: 30}, {name: "unequal", n: 14000, unequal: true},
		{name: "failed", n: 14000, offline: 30, failed: 5},
	} {
		b.Run(fmt.Sprintf("%s-%d", s.name, s.n), func(b *testing.B) {
			weights, set := s.weights(), hubScenario{n: s.n, unequal: s.unequal}
			if sets[set] == nil {
				sets[set] = newOperators(b, weights...)
			}
			for seed := uint64(1); seed <= 3; seed++ {
				b.Run(fmt.Sprintf("seed=%d", seed), func(b *testing.B) {
					cfg := s.config(b, weights, seed)
					cfg.Operators = sets[set]
					res := runWithoutViolation(b, cfg, seed)
					reportHubBlocks(b, res.Links, s.n-len(cfg.Down))
					reportHubLoads(b, res)
				})
			}
		})
	}
}

func (s hubScenario) weights() []types.Weight {
	w := slices.Repeat([]types.Weight{1000}, s.n)
	for rank, i := range rand.New(rand.NewPCG(1, 1)).Perm(s.n) {
		if s.unequal {
			w[i] = types.Weight(1000 * s.n / (rank + 1))
		}
	}
	return w
}

func (s hubScenario) config(b *testing.B, weights []types.Weight, seed uint64) sim.Config {
	costs := sim.Measured
	costs.Record = 5_000_000 // A sync of a consumer SSD.
	cfg := sim.Config{HubsFrom: 1, TauMs: 2000, Blocks: int(testsize.Of(b, "HUBS_BLOCKS", 7, 7)), Costs: &costs,
		DelayMs: 10, SlowOf: func(i types.OperatorIndex) uint64 { return uint64(i) * 17 % 41 },
		Links: &sim.Links{KB: 6250, LoadKB: 1000, EncodeNs: 21_000_000, FailedView: s.failed,
			BatchKB:   testsize.Of(b, "HUBS_BATCH_KB", batchKB, batchKB),
			NoteBytes: int(testsize.Of(b, "HUBS_NOTE_BYTES", noteBytes, noteBytes))}}
	var total, offline types.Weight
	for _, w := range weights {
		total += w
	}
	for _, i := range rand.New(rand.NewPCG(seed, 3)).Perm(s.n) {
		if 100*(offline+weights[i]) <= s.offline*total {
			offline, cfg.Down = offline+weights[i], append(cfg.Down, types.OperatorIndex(i))
		}
	}
	return cfg
}

// reportHubBlocks reports the times at the median node. Transactions become ready for the leaders at an even rate, and
// each block takes those that became ready since the previous one was built.
func reportHubBlocks(b *testing.B, res *sim.LinkResult, online int) {
	blocks := slices.DeleteFunc(res.Blocks, func(t sim.BlockTimes) bool { return len(t.FinalMs) <= online/2 })
	blocks = blocks[warmUpBlocks-1:]
	var ready, built, gaps []uint64
	for i, before := range blocks[:len(blocks)-1] {
		block := blocks[i+1]
		finalMs := block.FinalMs[online/2]
		built, gaps = append(built, finalMs-block.BuiltMs), append(gaps, finalMs-before.FinalMs[online/2])
		for atMs := before.BuiltMs; atMs < block.BuiltMs; atMs++ {
			ready = append(ready, finalMs-atMs)
		}
	}
	first, last, count := blocks[0], blocks[len(blocks)-1], float64(len(blocks)-1)
	batch := float64(testsize.Of(b, "HUBS_BATCH_MS", batchMs, batchMs))
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(batch+percentile(ready, 50), "ms-to-final")
	b.ReportMetric(batch, "ms-batch")
	b.ReportMetric(percentile(ready, 50), "ms-ready-to-final")
	b.ReportMetric(percentile(ready, 95), "ms-ready-to-final-p95")
	b.ReportMetric(percentile(built, 50), "ms-built-to-final")
	b.ReportMetric(percentile(gaps, 100), "ms-longest-gap")
	b.ReportMetric(float64(last.BuiltMs-first.BuiltMs)/count, "ms/block")
	b.ReportMetric(float64(last.Bytes-first.Bytes)/count/1e6, "MB/block")
	b.ReportMetric(float64(last.View-first.View)-count, "failed-views")
	b.ReportMetric(float64(res.OfflineHubs), "offline-hubs")
	b.ReportMetric(float64(online-len(first.FinalMs)), "nodes-cut-off")
}

// reportHubLoads reports the average load of the busiest hub and the busiest leaf.
func reportHubLoads(b *testing.B, res sim.Result) {
	for role, hub := range map[string]bool{"hub": true, "leaf": false} {
		var most sim.NodeLoad
		for _, n := range res.Links.Nodes {
			if n.Hub == hub {
				most = sim.NodeLoad{Up: max(most.Up, n.Up), Down: max(most.Down, n.Down), CPU: max(most.CPU, n.CPU)}
			}
		}
		ms := float64(res.VirtualMs)
		b.ReportMetric(float64(most.Up)/ms, role+"-up-kB/s")
		b.ReportMetric(float64(most.Down)/ms, role+"-down-kB/s")
		b.ReportMetric(float64(most.CPU)/ms/1e4, role+"-%cpu")
	}
}

func percentile(of []uint64, percent int) float64 {
	return float64(slices.Sorted(slices.Values(of))[(len(of)-1)*percent/100])
}
