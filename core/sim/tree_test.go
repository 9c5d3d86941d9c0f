package sim_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
)

// treeNetwork returns a configuration without faults that uses an aggregation tree with inner nodes and leaves.
func treeNetwork(t testing.TB, n, blocks int) sim.Config {
	cfg := calmNetwork(t, n)
	cfg.TreeFrom, cfg.Busy, cfg.Blocks, cfg.GapTau = 1, true, blocks, 20
	return cfg
}

// Just under one third of the operators forward no votes, or omit every second vote, when they are inner nodes of the
// aggregation tree. No view may fail, and a block may only take a few more message delays, not a timeout.
func TestTreeToleratesInnerNodesThatDropVotes(t *testing.T) {
	bad := types.NewBitmap(1, 4, 7, 8, 12)
	means := map[string]float64{}
	for name, drop := range map[string]func(sim.Delivery) bool{
		"good":   nil,
		"silent": func(l sim.Delivery) bool { return bad.Has(l.From) && l.Message.Kind() == types.KindPart },
		"censor": func(l sim.Delivery) bool {
			return bad.Has(l.To) && l.Message.Kind() == types.KindVote &&
				l.From%2 == 0
		},
	} {
		cfg := treeNetwork(t, 16, 20)
		cfg.Drop = drop
		var all []uint64
		for seed := range 1 + seeds/4 {
			all = append(all, runWithoutViolation(t, cfg, seed).LatencyMs[1:]...)
		}
		if slow := slices.Max(all); slow > tau {
			t.Errorf("%s: a block took %d ms", name, slow)
		}
		means[name] = mean(all)
	}
	if means["silent"] > 4*means["good"] || means["censor"] > 4*means["good"] {
		t.Errorf("mean latency in ms: %v", means)
	}
	t.Logf("mean latency in ms: %v", means)
}

// tau is the default view timeout in milliseconds.
const tau = 1000

// Byzantine replicas send vote aggregates with wrong signers, signatures and blocks. No honest operator may be accused
// as a result.
func TestTreeToleratesForgedAggregates(t *testing.T) {
	cfg := treeNetwork(t, 16, 20)
	cfg.Twins = []types.OperatorIndex{1, 4, 7, 8, 12}
	lies := 0
	cfg.Forge = func(rng *rand.Rand, m types.Message) []byte {
		p, ok := m.(*types.PartMsg)
		if !ok {
			return nil
		}
		lies++
		lie := *p
		switch lie.Signers = p.Signers.Clone(); rng.IntN(3) {
		case 0:
			lie.Sig[rng.IntN(64)]++
		case 1:
			lie.Signers = lie.Signers.With(types.OperatorIndex(rng.IntN(16)))
		case 2:
			lie.Body.Block[0]++
		}
		return types.EncodeMessage(&lie)
	}
	for seed := range 1 + seeds/4 {
		runWithoutViolation(t, cfg, seed)
	}
	if lies == 0 {
		t.Fatal("nobody lied")
	}
}
