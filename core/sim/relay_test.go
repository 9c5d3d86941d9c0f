package sim_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// relayNetwork returns a configuration in which proposals and timeouts use the tree, and every tenth operator is
// offline.
func relayNetwork(t testing.TB, n, blocks int) sim.Config {
	cfg := treeNetwork(t, n, blocks)
	cfg.Protocol = types.ProtocolLatest
	for i := 0; i < n; i += 10 {
		cfg.Down = append(cfg.Down, types.OperatorIndex(i))
	}
	return cfg
}

// Offline leaders make some views fail, so the run has timeouts and certificates too. Under protocol 2, proposals,
// timeouts and timeout certificates all go to every online operator.
func TestRelaysLimitTheRecipientsOfEveryMessage(t *testing.T) {
	const n, online = 80, 72
	for protocol, allowed := range map[types.Protocol]func(int) bool{
		types.ProtocolSuspension: func(most int) bool { return most == online-1 },
		types.ProtocolLatest:     func(most int) bool { return most > 0 && most < n/2 },
	} {
		type sending struct {
			from    types.OperatorIndex
			message types.Message
		}
		recipients, most := map[sending]int{}, map[types.MessageKind]int{}
		cfg := relayNetwork(t, n, testsize.Choose(30, 12))
		cfg.Protocol, cfg.Drop = protocol, func(l sim.Delivery) bool {
			s := sending{l.From, l.Message}
			recipients[s]++
			most[l.Message.Kind()] = max(most[l.Message.Kind()], recipients[s])
			return false
		}
		if res := runWithoutViolation(t, cfg, 2); res.Era != 0 {
			t.Errorf("protocol %d needed a fallback era", protocol)
		}
		for _, kind := range []types.MessageKind{types.KindProposal, types.KindTimeout, types.KindTC} {
			if !allowed(most[kind]) {
				t.Errorf("protocol %d: a message of kind %d had %d recipients", protocol, kind, most[kind])
			}
		}
	}
}

// isForwarded reports whether a message is one that an operator sends on behalf of others.
func isForwarded(l sim.Delivery) bool {
	switch m := l.Message.(type) {
	case *types.ProposalMsg:
		return l.From != m.Block.Header.Proposer
	case *types.PartMsg, *types.TimeoutPartMsg, *types.TCMsg:
		return true
	}
	return false
}

// Nothing that an inner node or the next leader forwards arrives. Views take longer, but none may fail.
func TestRelaysThatForwardNothingCostNoView(t *testing.T) {
	for seed := range 1 + seeds/4 {
		cfg := relayNetwork(t, 25, 8)
		cfg.Down, cfg.Drop = nil, isForwarded
		cfg.Grown = func(_ uint64, d *hotshot.Decided) {
			if b := d.Block; b.Slot != (types.Slot{View: types.View(b.Height)}) {
				t.Errorf("seed %d: height %d is in slot %s", seed, b.Height, b.Slot)
			}
		}
		runWithoutViolation(t, cfg, seed)
	}
}

// The views of offline leaders must end although no aggregate and no relayed certificate arrives. Operators then enter
// views at different times, so further views fail and fallback eras begin. The limit on the gap leaves room for a
// fallback era in which the coin picks an offline operator.
func TestRelaysThatForwardNothingDoNotStallFailedViews(t *testing.T) {
	for seed := range 1 + seeds/4 {
		cfg, failed := relayNetwork(t, 20, 20), false
		cfg.Down, cfg.Drop, cfg.GapTau = []types.OperatorIndex{0, 5, 10, 15}, isForwarded, 40
		cfg.Grown = func(_ uint64, d *hotshot.Decided) { failed = failed || d.Block.TC != nil }
		if runWithoutViolation(t, cfg, seed); !failed {
			t.Errorf("seed %d: no view failed", seed)
		}
	}
}

// A tenth of the operators is offline, and a fifth is Byzantine. These sign anything, forward to some operators only,
// and send aggregates of timeouts with wrong signers or as if they were certificates.
func TestRelaysTolerateByzantineInnerNodes(t *testing.T) {
	cfg, lies := relayNetwork(t, 20, 15), 0
	cfg.Twins, cfg.SignAll, cfg.GapTau = []types.OperatorIndex{1, 7, 8, 12}, true, 60
	cfg.Drop = func(l sim.Delivery) bool { return slices.Contains(cfg.Twins, l.From) && isForwarded(l) && l.To%2 == 0 }
	cfg.Forge = func(rng *rand.Rand, m types.Message) []byte {
		p, ok := m.(*types.TimeoutPartMsg)
		if !ok {
			return nil
		}
		lies++
		lie := p.Part
		switch lie.Groups = slices.Clone(lie.Groups); rng.IntN(3) {
		case 0:
			lie.Groups[0].Signers = lie.Groups[0].Signers.Clone().With(types.OperatorIndex(rng.IntN(20)))
		case 1:
			return types.EncodeMessage(&types.TCMsg{TC: lie})
		}
		return types.EncodeMessage(&types.TimeoutPartMsg{Part: lie})
	}
	for seed := range 2 + seeds/4 {
		cfg.ChaosMs = 4000 * (seed % 2)
		runWithoutViolation(t, cfg, seed)
	}
	if lies == 0 {
		t.Fatal("no aggregate was forged")
	}
}

// Both ways into a fallback era must work with the tree: failed views, and complaints about censorship.
func TestRelaysLeadIntoAndOutOfAFallbackEra(t *testing.T) {
	for name, change := range map[string]func(*sim.Config){
		"proposals are lost": func(c *sim.Config) {
			c.Blocks, c.GapTau = 6, 60
			c.Drop = func(l sim.Delivery) bool {
				p, ok := l.Message.(*types.ProposalMsg)
				return ok && p.Block.Slot.Era == 0
			}
		},
		"leaders censor": func(c *sim.Config) { c.Censoring, c.PlayMs, c.DelayMs = true, 12_000, 30 },
	} {
		for seed := range testsize.Choose[uint64](3, 1) {
			cfg, last := relayNetwork(t, 20, 1), types.Slot{}
			cfg.Grown = func(_ uint64, d *hotshot.Decided) { last = d.Block.Slot }
			change(&cfg)
			if res := runWithoutViolation(t, cfg, seed); last.Era < 2 || !last.Era.Steady() || !res.Paid {
				t.Errorf("%s, seed %d: the last block is in slot %s, transactions ordered: %t", name, seed, last,
					res.Paid)
			}
		}
	}
}
