package verify_test

import (
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// countItselfTwice ends a view with only one honest timeout, by counting the Byzantine signer twice under made-up
// ranks.
func countItselfTwice(l *sim.ByzantineReplica, m types.Message) {
	t, ok := m.(*types.TimeoutMsg)
	if !ok || t.Body.View == types.ViewEra || t.Body.High.View < 2 || t.Cert.Slot.Lane != 0 || t.Signer == l.Index {
		return
	}
	tc := types.TC{Epoch: t.Body.Epoch, Era: t.Body.Era, View: t.Body.View, Highest: t.Cert, Coin: t.Coin}
	for v := range types.View(2) {
		own := t.Body
		own.High = types.Rank{Epoch: own.Epoch, View: v}
		tc.Groups = append(tc.Groups, types.TCGroup{High: own.High, Signers: types.NewBitmap(l.Index),
			Sig: l.Sign(own)})
	}
	tc.Groups = append(tc.Groups, types.TCGroup{High: t.Body.High, Signers: types.NewBitmap(t.Signer), Sig: t.Sig})
	l.Broadcast(&types.TCMsg{TC: tc})
}

// inventRank sends a timeout that reports a certificate which does not exist.
func inventRank(l *sim.ByzantineReplica, m types.Message) {
	t, ok := m.(*types.TimeoutMsg)
	if !ok || t.Body.View == types.ViewEra || t.Body.View < 2 || t.Signer == l.Index {
		return
	}
	own := t.Body
	own.High = types.Rank{Epoch: own.Epoch, Era: own.Era, View: own.View - 1}
	l.Broadcast(&types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: own, Signer: l.Index, Sig: l.Sign(own)},
		Cert: t.Cert, Coin: t.Coin, HandOver: t.HandOver})
}

// Each case removes one check and lets a Byzantine node exploit that. With the check, the same node must do no harm.
func TestSimulatorKillsMutants(t *testing.T) {
	c, err := sim.NewOperators(1, 1, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	for name, m := range map[string]struct {
		broken func(verify.Config) *verify.Verifier
		lie    func(*sim.ByzantineReplica, types.Message)
		law    string
	}{
		"groups that overlap": {verify.OverlappingGroups, countItselfTwice, "relays a timeout certificate"},
		"an invented rank":    {verify.InventedRank, inventRank, "sent an invalid message: bad_high"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := sim.Config{Operators: c, Twins: []types.OperatorIndex{1}, ChaosMs: 15_000, Blocks: 3,
				Protocol: types.ProtocolLatest, ByzantineStep: m.lie}
			const seeds = 20
			killed := false
			for seed := uint64(0); seed < seeds && !killed; seed++ {
				cfg.Verifier = nil
				if res, err := sim.Run(cfg, seed); err != nil || res.Violation != "" {
					t.Fatalf("under the rules, seed %d: %s %v", seed, res.Violation, err)
				}
				cfg.Verifier = m.broken
				res, err := sim.Run(cfg, seed)
				if err != nil {
					t.Fatal(err)
				}
				if killed = res.Violation != ""; killed {
					t.Logf("seed %d: %s", seed, res.Violation)
				}
				if killed && !strings.Contains(res.Violation, m.law) {
					t.Fatalf("killed for another reason than %q", m.law)
				}
			}
			if !killed {
				t.Fatal("the mutant lives")
			}
		})
	}
}
