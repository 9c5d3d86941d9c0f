package hotshot_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// child returns a valid block for the view that carries a certificate of its parent.
func (cl *cluster) child(view types.View, parent *types.Block, tree types.Tree, tc *types.TC) *types.Block {
	slot := types.Slot{View: view}
	b := &types.Block{
		Words: types.Words{Slot: slot, Height: parent.Height + 1, Parent: parent.Hash(), Justify: parent.Slot,
			Header: types.Header{Payload: cl.genesis.Header.Payload, L1: parent.Header.L1, TimestampMs: cl.nowMs,
				TreeRoot: tree.Root(), Flags: cl.flags(),
				Proposer: types.OperatorIndex(uint64(view) % uint64(len(cl.nodes)))}},
		Cert: certOf(parent), TC: tc,
	}
	if parent == cl.genesis {
		hotshot.NameSchedule(cl.open(0, hotshot.DiskState{}, cl.newTableSet()).Machine, b)
	}
	return b
}

// flags returns the flags of an ordinary block under the cluster's protocol.
func (cl *cluster) flags() uint64 {
	if cl.cfg.Protocol >= types.ProtocolPadded {
		return types.FlagPadded
	}
	return 0
}

// certOf returns a certificate that trustingCrypto accepts.
func certOf(b *types.Block) types.QC {
	if b.Slot.View == 0 {
		return types.HandOverQC(0, b.Hash())
	}
	return types.QC{Slot: b.Slot, Block: b.Hash(), Justify: b.Words.Justify.Rank(), Signers: types.NewBitmap(0, 1, 2)}
}

func timeoutCert(view types.View, highest types.QC) *types.TC {
	return &types.TC{View: view, Groups: []types.TCGroup{{High: highest.Rank(), Signers: types.NewBitmap(0, 1, 2)}},
		Highest: highest}
}

func (cl *cluster) propose(to types.OperatorIndex, b *types.Block) {
	cl.t.Helper()
	cl.receive(b.Header.Proposer, to, &types.ProposalMsg{Block: b})
}

func (cl *cluster) tree(blocks ...*types.Block) types.Tree {
	t := types.EmptyTree().Append(cl.genesis.Hash())
	for _, b := range blocks {
		t = t.Append(b.Hash())
	}
	return t
}

func votes(r *replica) (out []types.Vote) {
	for _, s := range r.signed {
		if v, ok := s.(types.Vote); ok {
			out = append(out, v)
		}
	}
	return out
}

func timeouts(r *replica) (out []types.Timeout) {
	for _, s := range r.signed {
		if t, ok := s.(types.Timeout); ok {
			out = append(out, t)
		}
	}
	return out
}

func TestInvalidHeaderGetsNoVote(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*types.Block)
		want   verify.Reason
	}{
		"as it is":              {func(*types.Block) {}, ""},
		"height":                {func(b *types.Block) { b.Height = 2 }, verify.HeaderParent},
		"time before parent":    {func(b *types.Block) { b.Header.TimestampMs = 999_999 }, verify.HeaderTime},
		"time far ahead":        {func(b *types.Block) { b.Header.TimestampMs += 12_001 }, verify.HeaderTime},
		"tree":                  {func(b *types.Block) { b.Header.TreeRoot[0] ^= 1 }, verify.HeaderTree},
		"older L1":              {func(b *types.Block) { b.Header.L1.Number-- }, verify.HeaderL1},
		"other L1 hash":         {func(b *types.Block) { b.Header.L1.Hash[0] ^= 1 }, verify.HeaderL1},
		"another empty payload": {func(b *types.Block) { b.Header.Payload[0] ^= 1 }, verify.HeaderFields},
	} {
		t.Run(name, func(t *testing.T) {
			h := newCluster(t, 4)
			h.start()
			b := h.child(1, h.genesis, h.tree(), nil)
			c.change(b)
			h.propose(0, b)
			r := h.nodes[0]
			if got := len(votes(r)) == 1; got != (c.want == "") {
				t.Fatalf("voted: %v, rejected: %v", got, r.reasons)
			}
			if c.want != "" && !slices.Contains(r.reasons, c.want) {
				t.Fatalf("rejected for %v, want %s", r.reasons, c.want)
			}
		})
	}
}

func TestVoteWaitsForUnknownL1BlockAndFutureTimestamp(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	b := h.child(1, h.genesis, h.tree(), nil)
	b.Header.L1 = types.L1Ref{Number: 102, Hash: types.Hash{102}}
	b.Header.TimestampMs += 13_000
	h.propose(0, b)
	r := h.nodes[0]
	if len(votes(r)) != 0 {
		t.Fatal("voted for what it cannot see")
	}
	h.step(0, "", hotshot.L1Finalized{L1: []types.L1Ref{{Number: 101, Hash: types.Hash{101}},
		{Number: 102, Hash: types.Hash{102}}}})
	if len(votes(r)) != 0 {
		t.Fatal("voted ahead of its clock")
	}
	h.nowMs += 2_000
	h.step(0, "", hotshot.L1Finalized{L1: []types.L1Ref{{Number: 103, Hash: types.Hash{103}}}})
	if len(votes(r)) != 1 {
		t.Fatal("the held vote was forgotten")
	}
	// This node has seen a different L1 block at that height.
	h.step(3, "", hotshot.L1Finalized{L1: []types.L1Ref{{Number: 102, Hash: types.Hash{66}}}})
	h.propose(3, b)
	if len(votes(h.nodes[3])) != 0 || !slices.Contains(h.nodes[3].reasons, verify.HeaderL1) {
		t.Fatalf("contradiction: %v", h.nodes[3].reasons)
	}
}

func TestProposalNamesL1BlockOnlyAfterTheDelay(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	var refs []types.L1Ref
	for n := range uint64(20_000) {
		refs = append(refs, types.L1Ref{Number: 90 + n, Hash: types.Hash{byte(n)}})
	}
	h.step(1, "", hotshot.L1Finalized{L1: refs[:40]})
	h.nowMs += 29_000
	h.step(1, "", hotshot.L1Finalized{L1: refs[20:50]}) // overlaps with known blocks
	h.nowMs += 1_000
	h.answerBuild(1, 0)
	if got := h.nodes[1].record.Proposed.Header.L1; got != refs[39] {
		t.Fatalf("named %v", got)
	}
	// A gap in the finalized L1 blocks restarts the node's list of them, whose length is limited.
	h.step(1, "", hotshot.L1Finalized{L1: refs[60:]})
	h.step(1, "", hotshot.L1Finalized{L1: nil})
}

func TestVoteWaitsForSharesOnDisk(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	r := h.nodes[0]
	r.sharesByHand = true
	b := h.child(1, h.genesis, h.tree(), nil)
	b.Header.PayloadSize, b.Header.Payload = 5, types.Hash{77}
	b.Namespaces = []types.Namespace{{ID: 1, End: 5, Count: 1}}
	h.propose(0, b)
	if len(votes(r)) != 0 || len(r.obtain) != 1 {
		t.Fatalf("votes %v, obtains %v", votes(r), r.obtain)
	}
	h.step(0, "", hotshot.SharesAvailable{Block: types.Hash{1}})
	if len(votes(r)) != 0 {
		t.Fatal("voted for another block's shares")
	}
	h.step(0, "", hotshot.SharesAvailable{Block: b.Hash()})
	if len(votes(r)) != 1 {
		t.Fatal("no vote")
	}
}

func TestTimeoutIsResentAndPreventsLaterVote(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	r := h.nodes[0]
	h.fire(0, hotshot.TimerView)
	h.fire(0, hotshot.TimerView)
	h.fire(0, hotshot.TimerView)
	if got := timeouts(r); len(got) != 1 || got[0].View != 1 {
		t.Fatalf("signed %v", got)
	}
	if got := strings.Count(h.log.String(), "0: Broadcast timeout for view 1"); got != 3 {
		t.Fatalf("sent %d times", got)
	}
	h.propose(0, h.child(1, h.genesis, h.tree(), nil))
	if len(votes(r)) != 0 {
		t.Fatal("voted after the timeout")
	}
}

func TestJustifyMustReachHighestRankInTC(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	b1 := h.child(1, h.genesis, h.tree(), nil)
	b2 := h.child(2, b1, h.tree(b1), nil)
	h.propose(0, b1)
	h.propose(0, b2)
	for name, c := range map[string]struct {
		b    *types.Block
		want bool
	}{
		"no TC":          {h.child(4, b1, h.tree(b1), nil), false},
		"low justify":    {h.child(4, b1, h.tree(b1), timeoutCert(3, certOf(b2))), false},
		"TC of a former": {h.child(4, b2, h.tree(b1, b2), timeoutCert(2, certOf(b1))), false},
		"as it is":       {h.child(4, b2, h.tree(b1, b2), timeoutCert(3, certOf(b2))), true},
	} {
		before := len(votes(h.nodes[3]))
		h.nodes[3] = h.open(3, hotshot.DiskState{Record: hotshot.NewRecord(h.genesis.Hash()), Blocks: []*types.Block{b1,
			b2}}, h.newTableSet())
		h.step(3, "", hotshot.Start{})
		h.propose(3, c.b)
		if got := len(votes(h.nodes[3])) == 1; got != c.want {
			t.Errorf("%s: voted %v (before %d)", name, got, before)
		}
	}
}

func TestCertifyDropsForgedVotesAndUsesHonestOnes(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	b := h.child(1, h.genesis, h.tree(), nil)
	h.propose(2, b)
	vote := func(i types.OperatorIndex, sig types.Signature) {
		body := types.Vote{Slot: b.Slot, Block: b.Hash(), Justify: b.Words.Justify.Rank()}
		h.receive(i, 2, &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: body, Signer: i, Sig: sig}})
	}
	vote(3, badSig)
	vote(3, badSig)
	vote(0, types.Signature{1})
	r := h.nodes[2]
	if !slices.Contains(r.reasons, verify.ForgedVote) || r.Rank().View != 1 {
		t.Fatalf("reasons %v, view %v", r.reasons, r.Rank())
	}
	for range 6 {
		vote(3, types.Signature{4}) // the real vote, which the forged one must not displace
	}
	if r.Rank().View != 2 {
		t.Fatalf("no certificate: view %v", r.Rank())
	}
}

func TestProposerBuildsCertificateIfNextLeaderIsOffline(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	h.cutOff(2)
	h.answerBuild(1, 10)
	body := types.Vote{Slot: types.Slot{View: 1}, Block: h.nodes[1].record.Proposed.Hash()}
	h.receive(3, 1, &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: body, Signer: 3, Sig: badSig}})
	h.deliverAll()
	h.fire(1, hotshot.TimerCert)
	h.deliverAll()
	for _, i := range []types.OperatorIndex{0, 1, 3} {
		if h.nodes[i].Rank().View != 2 {
			t.Fatalf("node %d in %v", i, h.nodes[i].Rank())
		}
	}
	h.fire(1, hotshot.TimerCert)
	if got := strings.Count(h.log.String(), "1: Broadcast QC 1"); got != 2 {
		t.Fatalf("broadcast %d times", got)
	}
}

// Each node decides for itself whether to broadcast votes. The others may therefore lack the certificate, and would
// time out a view that has one (Rule R3).
func TestProposerBroadcastsCertificateThatItBuiltEarly(t *testing.T) {
	h := newCluster(t, 4)
	h.cfg.ExchangeUpTo = 4
	leader := h.restart(2)
	h.start()
	h.answerBuild(1, 10) // after this view, the node knows that views are slow enough to broadcast votes
	h.deliverAll()
	h.cutOff(3)
	h.answerBuild(2, 10)
	h.deliverAll()
	if leader.Rank().View != 3 || h.nodes[0].Rank().View != 2 {
		t.Fatalf("the leader is in %v and a voter in %v, want the leader alone ahead", leader.Rank(), h.nodes[0].Rank())
	}
	if leader.timers[hotshot.TimerCert].Slot.View != 2 {
		t.Fatal("the leader does not wait for its successor")
	}
	h.fire(2, hotshot.TimerCert)
	h.deliverAll()
	for _, r := range h.nodes[:2] {
		if r.Rank().View != 3 {
			t.Fatalf("node %d in %v", r.index, r.Rank())
		}
	}
}

func (cl *cluster) cutOff(i types.OperatorIndex) { cl.nodes[i].disconnected = true }

func TestLostRecordMakesNodeObserve(t *testing.T) {
	h := newCluster(t, 4)
	h.nodes[0] = h.open(0, hotshot.DiskState{}, h.newTableSet())
	h.start()
	h.answerBuild(1, 5)
	h.deliverAll()
	h.answerBuild(2, 5)
	h.deliverAll()
	h.answerBuild(3, 5)
	h.deliverAll()
	h.fire(0, hotshot.TimerView)
	r := h.nodes[0]
	if len(r.signed) != 0 || len(r.decided) == 0 {
		t.Fatalf("signed %v, decided %d", r.signed, len(r.decided))
	}
}

// Both branches are certified, so more than one third of the stake is Byzantine.
func TestForkBelowTipIsFatal(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	a1 := h.child(1, h.genesis, h.tree(), nil)
	a2 := h.child(2, a1, h.tree(a1), nil)
	a3 := h.child(3, a2, h.tree(a1, a2), nil)
	b1 := h.child(1, h.genesis, h.tree(), nil)
	b1.Header.TimestampMs++
	b2 := h.child(2, b1, h.tree(b1), nil)
	b2.Header.TimestampMs++
	b3 := h.child(3, b2, h.tree(b1, b2), nil)
	b3.Header.TimestampMs++
	for _, b := range []*types.Block{a1, b1, a2, b2, a3} {
		h.propose(0, b)
	}
	if len(h.nodes[0].decided) != 1 {
		t.Fatalf("decided %d", len(h.nodes[0].decided))
	}
	e, err := hotshot.Decode(h.verifier, types.EncodeMessage(&types.ProposalMsg{Block: b3}))
	if err != nil {
		t.Fatal(err)
	}
	for _, accusations := range []int{2, 0} { // The proposal and its QC are each the second one of their slot.
		effects, err := h.nodes[0].Step(hotshot.Input{NowMs: h.nowMs, Event: e})
		if !errors.Is(err, hotshot.ErrState) || len(effects) != accusations {
			t.Fatalf("step returned %v: %v", effects, err)
		}
	}
}

func TestMessagesOfOtherErasAndEpochsAreRejected(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	slot := types.Slot{Era: 2, View: 1}
	body := types.Vote{Slot: slot, Justify: types.Rank{Era: 2}}
	qc := types.QC{Slot: slot, Justify: types.Rank{Era: 2}, Signers: types.NewBitmap(0, 1, 2)}
	lanes := types.ElectedLanes{1}
	tc := types.TC{Era: 2, View: 2, Groups: []types.TCGroup{{High: qc.Rank(), Signers: types.NewBitmap(0, 1, 2)}},
		Highest: qc, Lanes: lanes, Elected: lanes.Root()}
	b := h.child(2, h.genesis, h.tree(), nil)
	b.Slot.Era = 2
	b.Header.Proposer = 2
	for _, m := range []types.Message{
		&types.VoteMsg{Signed: types.Signed[types.Vote]{Body: body}}, &types.TCMsg{TC: tc},
		&types.ProposalMsg{Block: b},
		&types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: types.Timeout{Era: 2, View: 3, High: qc.Rank()}},
			Cert: qc},
	} {
		r := h.nodes[0]
		r.reasons = nil
		h.receive(1, 0, m)
		if !slices.Contains(r.reasons, verify.OtherEra) {
			t.Errorf("%T: %v", m, r.reasons)
		}
	}
	far := types.Vote{Slot: types.Slot{View: 70}}
	h.receive(1, 0, &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: far}})
	if r := h.nodes[0].reasons; !slices.Contains(r, verify.FutureView) {
		t.Errorf("far vote: %v", r)
	}
	avail := &types.AvailabilityMsg{}
	h.receive(1, 0, avail) // the machine ignores this kind of message
}

func TestNewRejectsInvalidConfig(t *testing.T) {
	if _, err := hotshot.New(hotshot.Config{}, hotshot.DiskState{}); err == nil || !strings.Contains(err.Error(),
		"genesis") || !strings.Contains(err.Error(), "timer") {
		t.Fatalf("empty: %v", err)
	}
	h := newCluster(t, 4)
	cfg := h.cfg
	cfg.Committees = h.newTableSet()
	for name, found := range map[string]hotshot.DiskState{
		"no hand-over": {Record: &hotshot.Record{Epoch: 9}},
		"another agenda": {Tip: &hotshot.Decided{Block: h.genesis,
			Agenda: hotshot.Agenda{Now: hotshot.Plan{Epoch: 1}}}},
		"record too old": {Tip: &hotshot.Decided{Block: &types.Block{Words: types.Words{Height: types.MaxEpochBlocks +
			1}}, Agenda: hotshot.Agenda{Now: hotshot.Plan{Epoch: 1}}}},
		"table not there": {Record: &hotshot.Record{Epoch: 1, HandOver: &types.HandOverMsg{Into: 1}},
			Tip: &hotshot.Decided{Block: &types.Block{Words: types.Words{Height: types.MaxEpochBlocks + 1}},
				Agenda: hotshot.Agenda{Now: hotshot.Plan{Epoch: 1}}}},
	} {
		if _, err := hotshot.New(cfg, found); !errors.Is(err, hotshot.ErrState) {
			t.Errorf("%s: %v", name, err)
		}
	}
	cfg.Committees = &tableSet{}
	if _, err := hotshot.New(cfg, hotshot.DiskState{}); !errors.Is(err, hotshot.ErrState) {
		t.Errorf("no table of epoch 0: %v", err)
	}
}

// Two operators whose BLS keys sum to zero could be the only ones to report some high QC rank in their timeouts. Their
// aggregate signature never verifies, so every node would reject a TC that includes it.
func TestFormTCOmitsKeysThatSumToZero(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	b1 := h.child(1, h.genesis, h.tree(), nil)
	b2 := h.child(2, b1, h.tree(b1), nil)
	h.propose(0, b1)
	h.propose(0, b2)
	r := h.nodes[0]
	view, opening := r.Rank().View, types.HandOverQC(0, h.genesis.Hash())
	give := func(from types.OperatorIndex, cert types.QC, sig types.Signature) {
		h.receive(from, 0, &types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: types.Timeout{View: view,
			High: cert.Rank()}, Signer: from, Sig: sig}, Cert: cert})
	}
	give(2, opening, cancelSig)
	give(3, opening, cancelSig) // this node joins the timeout, which makes a quorum
	if r.Rank().View != view {
		t.Fatalf("entered view %d by a certificate that verifies nowhere", r.Rank().View)
	}
	h.restart(0)
	h.step(0, "", hotshot.Start{})
	give(2, opening, types.Signature{1})
	give(3, opening, types.Signature{1})
	if r := h.nodes[0]; r.Rank().View != view+1 {
		t.Fatalf("in view %d with good timeouts of quorum weight for %d", r.Rank().View, view)
	}
}

func TestNextLeaderPreparesPayloadWhenItVotes(t *testing.T) {
	h := newEpochCluster(t, 4, nil)
	h.run(4)
	seen := 0
	for _, d := range h.nodes[0].decided[1:] {
		b := d.Block
		if b.TC != nil {
			continue
		}
		for _, p := range h.nodes[b.Header.Proposer].prepared {
			if p.Request.Slot == b.Slot && p.Request.Parent == b.Parent {
				seen++
			}
		}
	}
	if want := len(h.nodes[0].decided) - 1; seen != want {
		t.Errorf("%d of %d leaders prepared", seen, want)
	}
}
