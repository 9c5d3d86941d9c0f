package hotshot_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// hubMachine is one machine in a committee of two groups with eight operators each. The test plays all others.
type hubMachine struct {
	*hotshot.Machine
	t        *testing.T
	com      *committee.Committee
	hubs     *committee.Hubs
	verifier *verify.Verifier
	opening  types.QC
	nowMs    uint64
}

// newHubMachine starts the leader of the given view.
func newHubMachine(t *testing.T, leads types.View) (*hubMachine, []hotshot.Effect) {
	return newHubMachineIn(t, newCluster(t, 16), 16, leads)
}

// newHubMachineIn is like newHubMachine for a cluster's committee, in which only the first operators have a socket.
func newHubMachineIn(t *testing.T, cl *cluster, sockets int, leads types.View) (*hubMachine, []hotshot.Effect) {
	dialable := committee.Dialable(slices.Repeat([]string{"socket"}, sockets))
	com := cl.table(0).WithTerms(committee.Terms{Expires: 1 << 62, Protocol: types.ProtocolHubs, Dialable: dialable})
	cfg := cl.cfg
	cfg.Protocol, cfg.HubsFrom, cfg.Dialable = types.ProtocolHubs, 1, dialable
	cfg.Committees, cfg.Operator = verify.FixedCommittees{com}, com.Operator(com.Leader(types.Slot{View: leads}))
	m, err := hotshot.New(cfg, hotshot.DiskState{Record: hotshot.NewRecord(cl.genesis.Hash())})
	if err != nil {
		t.Fatal(err)
	}
	h := &hubMachine{m, t, com, com.Hubs(), cl.newVerifier(cfg.Committees), types.HandOverQC(0, cl.genesis.Hash()),
		1_000_000}
	return h, h.step("", hotshot.Start{})
}

func (h *hubMachine) step(from hotshot.Peer, e hotshot.Event) []hotshot.Effect {
	h.t.Helper()
	effects, err := h.Step(hotshot.Input{NowMs: h.nowMs, From: from, Event: e})
	if err != nil {
		h.t.Fatal(err)
	}
	return effects
}

func (h *hubMachine) receive(from types.OperatorIndex, m types.Message) []hotshot.Effect {
	h.t.Helper()
	e, err := hotshot.Decode(h.verifier, types.EncodeMessage(m))
	if err != nil {
		h.t.Fatal(err)
	}
	return h.step(hotshot.PeerOf(h.com.Operator(from)), e)
}

// otherHub returns a hub of the group that is not the leader of the given view.
func (h *hubMachine) otherHub(group int, view types.View) types.OperatorIndex {
	if first := h.hubs.Of(group)[0]; first != h.com.Leader(types.Slot{View: view}) {
		return first
	}
	return h.hubs.Of(group)[1]
}

func operatorRange(first, end types.OperatorIndex) (b types.Bitmap) {
	for i := first; i < end; i++ {
		b = b.With(i)
	}
	return b
}

func effectsOfType[T hotshot.Effect](effects []hotshot.Effect) (found []T) {
	for _, e := range effects {
		if e, ok := e.(T); ok {
			found = append(found, e)
		}
	}
	return found
}

// Otherwise one hub could keep the leader verifying until the view times out.
func TestHubLeaderIgnoresAForgerThatReplacesItsAggregate(t *testing.T) {
	h, _ := newHubMachine(t, 2)
	send := func(group int, signers types.Bitmap, sig types.Signature) []hotshot.Effect {
		from := h.otherHub(group, 2)
		return h.receive(from, &types.GroupVotesMsg{Body: types.Vote{Slot: types.Slot{View: 1}, Block: types.Hash{1}},
			From: from, Part: types.Part{Signers: signers, Sig: sig}})
	}
	send(0, operatorRange(0, 8), types.Signature{1})
	requests := effectsOfType[hotshot.Certify](send(1, operatorRange(8, 12), badSig))
	send(1, operatorRange(8, 13), badSig)
	answer, err := requests[0].Answer(h.verifier)
	if err != nil {
		t.Fatal(err)
	}
	effects := slices.Concat(h.step("", answer), send(1, operatorRange(8, 14), badSig))
	if len(effectsOfType[hotshot.Certify](effects)) > 0 || len(effectsOfType[hotshot.Reject](effects)) != 1 {
		t.Fatalf("after the forgery was found, the effects are %+v", effects)
	}
}

func TestHubIgnoresVotesFromTheLeavesOfOtherGroups(t *testing.T) {
	h, _ := newHubMachine(t, 2)
	own := h.hubs.Leaves(h.com.Leader(types.Slot{View: 2}))
	for i := range types.OperatorIndex(16) {
		var effects []hotshot.Effect
		for block := range byte(2) {
			effects = h.receive(i, &types.VoteMsg{Signed: types.Signed[types.Vote]{Signer: i,
				Body: types.Vote{Slot: types.Slot{View: 1}, Block: types.Hash{block + 1}}}})
		}
		if retained := len(effectsOfType[hotshot.Accuse](effects)) > 0; retained != (h.hubs.Has(i) ||
			slices.Contains(own, i)) {
			t.Errorf("the votes of operator %d were retained: %t", i, retained)
		}
	}
}

// The faulty signers report a rank of their own, and their signatures cancel out across the groups.
func TestHubBuildsTCAlthoughTheHeaviestAggregatesCancelOut(t *testing.T) {
	h, _ := newHubMachine(t, 2)
	high := types.QC{Slot: types.Slot{View: 1}, Block: types.Hash{1}, Signers: operatorRange(0, 11),
		Sig: types.Signature{1}}
	send := func(group int, honest, faulty types.Bitmap) {
		part := types.TC{View: 2, Highest: high,
			Groups: []types.TCGroup{{High: high.Rank(), Signers: honest, Sig: types.Signature{1}}}}
		if faulty != nil {
			part.Groups = slices.Insert(part.Groups, 0, types.TCGroup{Signers: faulty, Sig: cancelSig})
		}
		h.receive(h.otherHub(group, 2), &types.TimeoutPartMsg{Part: part})
	}
	for range 2 {
		send(0, operatorRange(0, 5), operatorRange(6, 8))
		send(1, operatorRange(8, 12), operatorRange(13, 16))
		send(0, operatorRange(0, 6), nil)
		send(1, operatorRange(8, 13), nil)
	}
	if view := h.Rank().View; view != 3 {
		t.Fatalf("the hub is in view %d", view)
	}
}

// A new member only learns of its epoch from a message of that epoch, and the quorum may need its timeout.
func TestHubRepeatsItsTimeoutToSilentLeaves(t *testing.T) {
	h, _ := newHubMachine(t, 2)
	leaves := h.hubs.Leaves(h.com.Leader(types.Slot{View: 2}))
	expiry := hotshot.TimerFired{Timer: hotshot.Timer{Kind: hotshot.TimerView, Slot: types.Slot{View: 1}}}
	timeout := effectsOfType[hotshot.Sign](h.step("", expiry))[0].Statement.(types.Timeout)
	h.step("", hotshot.Signed{Statement: timeout, Sig: types.Signature{1}})
	h.receive(leaves[0], &types.TimeoutMsg{Cert: h.opening,
		Signed: types.Signed[types.Timeout]{Body: timeout, Signer: leaves[0], Sig: types.Signature{1}}})
	var got []types.OperatorIndex
	for _, s := range effectsOfType[hotshot.Send](h.step("", expiry)) {
		if s.Message.Kind() == types.KindTimeout {
			got = slices.DeleteFunc(slices.Clone(s.To), h.hubs.Has)
		}
	}
	if len(got) == 0 || !slices.Equal(got, leaves[1:]) {
		t.Fatalf("the timeout went to the leaves %v, want %v", got, leaves[1:])
	}
}

func TestHubHeaderRulesRejectWrongFlagsAndNotes(t *testing.T) {
	leader, effects := newHubMachine(t, 1)
	build := effectsOfType[hotshot.BuildPayload](effects)[0]
	first := effectsOfType[hotshot.Store](leader.step("", hotshot.Payload{Slot: build.Slot, Parent: build.Parent,
		Commitment: types.Hash{5}}))[0].Block
	for name, change := range map[string]func(*types.Block){
		"valid":          func(*types.Block) {},
		"no flag":        func(b *types.Block) { b.Header.Flags &^= types.FlagHubs },
		"no schedule":    func(b *types.Block) { b.DA, b.Header.DACert = nil, types.Hash{} },
		"wrong schedule": func(b *types.Block) { b.SetHubNote(types.HubNote{Schedule: types.Hash{1}}) },
		"absent hubs in the first block": func(b *types.Block) {
			b.SetHubNote(types.HubNote{Schedule: b.HubNote().Schedule, Absent: "\x01"})
		},
	} {
		b := *first
		change(&b)
		h, _ := newHubMachine(t, 1)
		got := effectsOfType[hotshot.Reject](h.receive(0, &types.ProposalMsg{Block: &b, Sig: types.Signature{1}}))
		if rejected := len(got) == 1 && got[0].Reason == verify.HeaderFields; rejected == (name == "valid") {
			t.Errorf("%s: rejections %v", name, got)
		}
	}
}

// hubSimulation returns ten operators, of which one is offline and three have no socket.
func hubSimulation(t *testing.T) sim.Config {
	operators, err := sim.NewOperators(slices.Repeat([]types.Weight{1}, 10)...)
	if err != nil {
		t.Fatal(err)
	}
	return sim.Config{Operators: operators, EpochBlocks: 16, Busy: true, Down: []types.OperatorIndex{0},
		NoSocket: []types.OperatorIndex{2, 5, 8}}
}

func runHubSimulation(t *testing.T, cfg sim.Config) {
	t.Helper()
	if res, err := sim.Run(cfg, 1); err != nil || res.Violation != "" || res.Excused {
		t.Fatalf("%v, violation %q, without a quorum: %t", err, res.Violation, res.Excused)
	}
}

func TestHubsStartAndEndTwoEpochsAfterTheirSelection(t *testing.T) {
	cfg, withHubs := hubSimulation(t), make([]bool, 6)
	cfg.SelectHubs, cfg.Blocks, cfg.Loss = map[types.Epoch]uint16{0: 11, 1: 10, 3: types.NoHubs}, 84, 0.05
	cfg.Grown = func(_ uint64, d *hotshot.Decided) { withHubs[min(5, d.Block.Slot.Epoch)] = d.Block.WithHubs() }
	runHubSimulation(t, cfg)
	if want := []bool{false, false, false, true, true, false}; !slices.Equal(withHubs, want) {
		t.Fatalf("the epochs have hubs: %v, want %v", withHubs, want)
	}
}

func TestHubsKeepTheTableDuringAnEthereumOutage(t *testing.T) {
	cfg, kept := hubSimulation(t), 0
	cfg.HubsFrom, cfg.Blocks, cfg.Quiet, cfg.Providers = 1, 3, true, map[types.OperatorIndex]sim.Provider{}
	for i := range types.OperatorIndex(10) {
		cfg.Providers[i] = sim.Provider{OfflineAt: 2, OfflineMs: 30_000}
	}
	cfg.Grown = func(_ uint64, d *hotshot.Decided) {
		if b, a := d.Block, &d.Agenda; b.Height == 11 && b.Header.NextTable.IsZero() && a.After.Dialable != "" {
			kept++
		}
	}
	if runHubSimulation(t, cfg); kept != 1 {
		t.Fatal("the first epoch root did not keep the table with its dialable operators")
	}
}

// Half of the operators have not seen the newest L1 blocks, and the other half reject old ones.
func TestHubsCommitWhileHalfOfTheOperatorsLackEthereum(t *testing.T) {
	cfg := hubSimulation(t)
	cfg.HubsFrom, cfg.Blocks, cfg.Quiet, cfg.Busy, cfg.Down = 1, 3, true, false, nil
	cfg.EpochBlocks, cfg.Providers = 1000, map[types.OperatorIndex]sim.Provider{}
	for i := range types.OperatorIndex(5) {
		cfg.Providers[i] = sim.Provider{OfflineAt: 2, OfflineMs: 100_000}
	}
	runHubSimulation(t, cfg)
}

func TestHubProposesToEveryGroupBeforeItRepeatsOne(t *testing.T) {
	h, effects := newHubMachine(t, 1)
	build, self := effectsOfType[hotshot.BuildPayload](effects)[0], h.com.Leader(types.Slot{View: 1})
	signs := effectsOfType[hotshot.Sign](h.step("", hotshot.Payload{Slot: build.Slot, Parent: build.Parent,
		Commitment: types.Hash{5}}))
	to := effectsOfType[hotshot.Relay](h.step("", hotshot.Signed{Statement: signs[0].Statement}))[0].To
	early := types.NewBitmap(to[:3]...).With(self)
	if !slices.Equal(types.NewBitmap(to...).With(self), types.NewBitmap(h.hubs.All()...)) || len(to) != 7 ||
		!early.Has(h.hubs.Of(0)[0]) || !early.Has(h.hubs.Of(1)[0]) {
		t.Fatalf("hub %d proposes to %v, and the groups have the hubs %v and %v", self, to, h.hubs.Of(0), h.hubs.Of(1))
	}
}
