package hotshot_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

func newElectingCluster(t *testing.T, p types.Protocol) *cluster {
	t.Helper()
	h := newClusterWith(t, 4, types.MaxEpochBlocks, nil, p)
	h.silent = true
	h.start()
	return h
}

// namingTC returns a TC that names the given lanes, and reports the genesis block.
func (cl *cluster) namingTC(era types.Era, view types.View, lanes ...types.Lane) *types.TC {
	tc := timeoutCert(view, types.HandOverQC(0, cl.genesis.Hash()))
	tc.Era, tc.Lanes, tc.Elected = era, lanes, types.ElectedLanes(lanes).Root()
	return tc
}

// namingMessages returns every kind of message of era 2 that can name lanes.
func (cl *cluster) namingMessages(lanes ...types.Lane) map[string]types.Message {
	tc, ftc := cl.namingTC(2, 0, lanes...), cl.namingTC(2, types.ViewEra, lanes...)
	timeout := func(of, last *types.TC) types.Message {
		return &types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: of.Timeout(&of.Groups[0]), Signer: 1},
			Cert: of.Highest, LastTC: last}
	}
	steady := cl.child(1, cl.genesis, cl.tree(), tc)
	lane, part := *steady, *tc
	steady.Slot.Era, lane.Slot, lane.TC, part.Lanes = 2, types.Slot{Era: 3, View: 1, Lane: 2}, ftc, nil
	return map[string]types.Message{
		"timeout":         timeout(tc, nil),
		"era timeout":     timeout(ftc, nil),
		"part":            &types.TimeoutPartMsg{Part: part},
		"TC":              &types.TCMsg{TC: *tc},
		"FTC":             &types.TCMsg{TC: *ftc},
		"TC in a timeout": timeout(cl.namingTC(2, 1, cl.nodes[0].record.Elected...), tc),
		"TC in a block":   &types.ProposalMsg{Block: steady},
		"FTC in a block":  &types.ProposalMsg{Block: &lane},
	}
}

func TestMachineOnlyAcceptsTimeoutsThatNameItsOwnLanes(t *testing.T) {
	won := newElectingCluster(t, 4).elected(1)
	for name, c := range map[string]struct {
		protocol         types.Protocol
		lanes            []types.Lane
		mutant, rejected bool
	}{
		"the elected lane":        {4, []types.Lane{won}, false, false},
		"a different lane":        {4, []types.Lane{won%4 + 1}, false, true},
		"no lane":                 {4, nil, false, true},
		"no lane, unchecked":      {4, nil, true, false},
		"no lane in protocol 3":   {3, nil, false, false},
		"some lane in protocol 3": {3, []types.Lane{won}, false, true},
	} {
		h := newElectingCluster(t, c.protocol)
		h.receive(1, 0, h.coinOf(1))
		if h.cfg.TreeFrom = 1; c.mutant {
			h.newMachine = hotshot.Broken(hotshot.AnyLanesNamed)
		}
		inEra2 := *h.nodes[0].record
		for kind, m := range h.namingMessages(c.lanes...) {
			h.restartWith(func(r *hotshot.Record) { *r = inEra2 })
			h.receive(1, 0, m)
			r := h.nodes[0]
			if slices.Contains(r.reasons, verify.OtherLanes) != c.rejected ||
				c.rejected && r.Rank() != (types.Rank{Era: 2}) {
				t.Errorf("%s, %s: in view %s, with rejections %v", name, kind, r.Rank(), r.reasons)
			}
		}
	}
}

func TestDecodeRejectsTCWithUnsignedLanes(t *testing.T) {
	h := newElectingCluster(t, 4)
	swapped, missing := h.namingTC(4, 0, 1, 2), h.namingTC(4, 0, 1, 2)
	swapped.Lanes, missing.Lanes = types.ElectedLanes{2, 1}, nil
	for i, tc := range []*types.TC{swapped, missing, h.namingTC(4, 0, 1), h.namingTC(0, 1, 1), h.namingTC(2, 0, 0),
		h.namingTC(2, 0, 5)} {
		_, err := hotshot.Decode(h.verifier, types.EncodeMessage(&types.TCMsg{TC: *tc}))
		if verify.ReasonOf(err) != verify.BadCoin {
			t.Errorf("case %d: %v", i, err)
		}
	}
}

// No node has the coins of eras 1 and 3 any more, and the only node in era 6 has restarted.
func TestLaggingNodesLearnLanesFromOneTimeout(t *testing.T) {
	h := newElectingCluster(t, 4)
	h.receive(1, 0, h.coinOf(5))
	if at := h.nodes[0].Rank(); at.Era != 0 {
		t.Fatalf("entered %s without the earlier lanes", at)
	}
	h.receive(1, 0, &types.TCMsg{TC: *h.namingTC(4, types.ViewEra, h.elected(1), h.elected(3))})
	h.receive(1, 0, h.coinOf(5))
	h.deliveries = nil
	h.restartWith(func(*hotshot.Record) {})
	h.deliverAll()
	for i, r := range h.nodes {
		if want := (types.Rank{Era: 6, View: 1}); r.Rank() != want {
			t.Errorf("node %d is in %s, want %s", i, r.Rank(), want)
		}
	}
}

func TestRecoveredNodeTimesOutOnceItKnowsTheLanes(t *testing.T) {
	h := newElectingCluster(t, 4)
	h.newMachine = hotshot.Broken(hotshot.ReturnAtOnce) // The real rule would need a second epoch.
	h.nodes[0].record = nil
	r := h.restart(0)
	h.step(0, "", hotshot.Start{})
	h.receive(1, 0, &types.QCMsg{QC: types.QC{Slot: types.Slot{Era: 4, View: 1}, Signers: types.NewBitmap(1, 2, 3)}})
	h.step(0, "", hotshot.RecordRecovery{})
	h.fire(0, hotshot.TimerView)
	if r.record == nil || len(timeouts(r)) > 0 {
		t.Fatalf("want a record and no timeout, got %v and %v", r.record, timeouts(r))
	}
	tc := h.namingTC(4, 0, h.elected(1), h.elected(3))
	h.receive(1, 0, &types.TCMsg{TC: *tc})
	h.fire(0, hotshot.TimerView)
	if got := timeouts(r); len(got) != 1 || got[0].Elected != tc.Elected {
		t.Fatalf("signed %v", got)
	}
}

// A Byzantine quorum must not make a node name a lane whose certificate it has not merged.
func TestCoinOverridesLaneFromFalseTC(t *testing.T) {
	h := newElectingCluster(t, 4)
	h.receive(1, 0, &types.TCMsg{TC: *h.namingTC(0, types.ViewEra)})
	h.receive(1, 0, &types.TCMsg{TC: *h.namingTC(2, 0, h.elected(1)%4+1)})
	h.receive(1, 0, h.coinOf(1))
	if got := timeouts(h.nodes[0]); len(got) != 1 || !got[0].Names(1, h.elected(1), nil) {
		t.Fatalf("signed %v", got)
	}
}

// Operator 0 misses several fallback eras. Operator 1 then goes offline, so the quorum needs operator 0.
func TestChainContinuesWithNodeThatSkippedEras(t *testing.T) {
	operators, err := sim.NewOperators(1, 1, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	for seed := range uint64(6) {
		backMs := 30_000 + 700*seed
		res, err := sim.Run(sim.Config{Operators: operators, Protocol: types.ProtocolElected, Blocks: 30, Loss: 0.02,
			GapTau: 100, TreeFrom: int(seed / 3), Drop: func(l sim.Delivery) bool {
				p, ok := l.Message.(*types.ProposalMsg)
				return ok && p.Block.Slot.Era.Steady() || l.AtMs < backMs && l.To == 0 ||
					l.AtMs >= backMs && l.From == 1
			}}, seed)
		if err != nil || res.Violation != "" || res.VirtualMs < 2*backMs {
			t.Fatalf("seed %d, after %d ms: %v %s", seed, res.VirtualMs, err, res.Violation)
		}
	}
}
