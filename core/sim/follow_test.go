package sim_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
)

// abuseOfFollowing makes just under a third of the operators cause as many fallback eras as Rule R7(e) allows. In era
// 2k, the operator k mod f sends an era timeout, as soon as it sees a proposal with a QC of that era.
func abuseOfFollowing(cfg *sim.Config, n int) {
	f := (n - 1) / 3
	for i := range types.OperatorIndex(f) {
		cfg.Twins = append(cfg.Twins, i)
	}
	sent, elected := map[types.Era]bool{}, map[types.Era]types.Hash{}
	cfg.ByzantineStep = func(b *sim.ByzantineReplica, m types.Message) {
		if t, ok := m.(*types.TimeoutMsg); ok {
			elected[t.Body.Era] = t.Body.Elected
		}
		p, ok := m.(*types.ProposalMsg)
		if !ok {
			return
		}
		at, qc := p.Block.Slot, p.Block.Cert
		if !at.Era.Steady() || qc.Slot.Era != at.Era || sent[at.Era] || int(b.Index) != int(at.Era/2)%f {
			return
		}
		sent[at.Era] = true
		t := types.Timeout{Era: at.Era, View: types.ViewEra, High: qc.Rank(), Elected: elected[at.Era]}
		b.Broadcast(&types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: t, Signer: b.Index, Sig: b.Sign(t)},
			Cert: qc})
	}
}

func TestEachFaultyOperatorCausesOneFallbackEra(t *testing.T) {
	cfg := calmNetwork(t, 7)
	cfg.Protocol, cfg.Blocks, cfg.Busy, cfg.DelayMs, cfg.PlayMs = types.ProtocolLatest, 1, true, 100, 60_000
	abuseOfFollowing(&cfg, 7)
	if res := runWithoutViolation(t, cfg, 1); res.Era != 4 {
		t.Fatalf("two faulty operators led to era %d, want 4", res.Era)
	}
}

// BenchmarkAbuseOfFollowing measures the latency while faulty operators start fallback eras as often as they can, for
// the first three of those eras. The operators have 50 Mbit/s uplinks, delays of 10 to 90 ms and the processing costs
// of sim.Measured. Payloads are not simulated. The results are in virtual time. See docs/internals/performance.md.
func BenchmarkAbuseOfFollowing(b *testing.B) {
	for _, n := range []int{16, 64} {
		for _, abuse := range []bool{false, true} {
			b.Run(fmt.Sprintf("n=%d/abuse=%t", n, abuse), func(b *testing.B) {
				cfg := calmNetwork(b, n)
				cfg.Protocol, cfg.Busy, cfg.TauMs = types.ProtocolLatest, true, 2000
				cfg.UplinkKB, cfg.DelayMs, cfg.Costs = 6250, 10, &sim.Measured
				cfg.SlowOf = func(i types.OperatorIndex) uint64 { return uint64(i) * 17 % 41 }
				cfg.PlayMs = uint64(3*(max(10, n/2)+3)) * cfg.TauMs
				cfg.Blocks = int(cfg.PlayMs / 200) // The limit on events grows with this.
				if abuse {
					abuseOfFollowing(&cfg, n)
				}
				reportLatency(b, cfg)
			})
		}
	}
}

// reportLatency runs a simulation, and reports how long a transaction that arrives at a random time waits until the
// next proposed block is final at any honest operator.
func reportLatency(b *testing.B, cfg sim.Config) {
	var waits []uint64
	var next uint64 // when the next transaction arrives
	cfg.Grown = func(atMs uint64, d *hotshot.Decided) {
		for ; next+sim.StartMs < d.Block.Header.TimestampMs; next += 10 {
			waits = append(waits, atMs-next)
		}
	}
	res := runWithoutViolation(b, cfg, 1)
	slices.Sort(waits)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(float64(waits[len(waits)/2]), "median-ms")
	b.ReportMetric(mean(waits), "mean-ms")
	b.ReportMetric(float64(waits[len(waits)*99/100]), "p99-ms")
	b.ReportMetric(float64(waits[len(waits)-1]), "max-ms")
	b.ReportMetric(float64(res.Era/2), "fallback-eras")
	b.ReportMetric(float64(res.VirtualMs)/1000, "seconds")
}
