package sim_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
)

// BenchmarkThousandOperators runs the state machines of 1,000 operators with 50 Mbit/s uplinks, delays of 10 to 90 ms
// and the processing costs of sim.Measured. Operator 1 is another 40 ms away from all others. Payloads are not
// simulated. The results are in virtual time, and do not depend on the machine. See docs/internals/performance.md.
func BenchmarkThousandOperators(b *testing.B) {
	const n, blocks, far = 1000, 30, 1
	for _, offline := range []int{2, 10} {
		b.Run(fmt.Sprintf("offline=%d%%", offline), func(b *testing.B) {
			cfg := calmNetwork(b, n)
			cfg.Protocol, cfg.Blocks, cfg.Busy, cfg.TauMs = types.ProtocolLatest, blocks, true, 2000
			cfg.UplinkKB, cfg.DelayMs, cfg.Costs = 6250, 10, &sim.Measured
			cfg.SlowOf = func(i types.OperatorIndex) uint64 {
				if i == far {
					return 20 + 40
				}
				return uint64(i) * 17 % 41
			}
			for i := 0; i < n; i += 100 / offline {
				cfg.Down = append(cfg.Down, types.OperatorIndex(i))
			}
			reportLargeRun(b, cfg, far)
		})
	}
}

// reportLargeRun runs a simulation and reports its figures. A vote counts if it was cast for a final block, because a
// full certificate then includes it.
func reportLargeRun(b *testing.B, cfg sim.Config, far types.OperatorIndex) {
	voters, final := map[types.Hash]types.Bitmap{}, []*hotshot.Decided{}
	cfg.Persisted = func(op types.OperatorIndex, _ *hotshot.Record, statements []types.Statement) {
		for _, s := range statements {
			if v, ok := s.(types.Vote); ok {
				voters[v.Block] = voters[v.Block].With(op)
			}
		}
	}
	cfg.Grown = func(_ uint64, d *hotshot.Decided) { final = append(final, new(*d)) }
	res := runWithoutViolation(b, cfg, 1)
	var votes, farVotes, farCertified float64
	for _, d := range final {
		votes += float64(voters[d.Hash].Count())
		if voters[d.Hash].Has(far) {
			farVotes++
		}
		if d.Block.Cert.Signers.Has(far) {
			farCertified++
		}
	}
	count, online := float64(len(final)), float64(len(res.Upload)-len(cfg.Down))
	slices.Sort(res.LatencyMs)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(float64(res.LatencyMs[len(res.LatencyMs)/2]), "ms-to-final")
	b.ReportMetric(float64(slices.Max(res.LatencyMs)), "max-ms-to-final")
	b.ReportMetric(float64(res.VirtualMs)/count, "ms/block")
	b.ReportMetric(float64(final[len(final)-1].Block.Slot.View)-count, "failed-views")
	b.ReportMetric(float64(res.Bytes)/1e6, "MB-total")
	b.ReportMetric(float64(slices.Max(res.Upload))/1e6, "MB-busiest")
	b.ReportMetric(100*votes/count/online, "%voted")
	b.ReportMetric(100*farVotes/count, "%far-voted")
	b.ReportMetric(100*farCertified/count, "%far-in-QC")
}
