package hotshot_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// eraTimeouts returns the era timeouts (requests for the leaderless fallback) that a node has signed.
func eraTimeouts(r *replica) (out []types.Timeout) {
	for _, t := range timeouts(r) {
		if t.View == types.ViewEra {
			out = append(out, t)
		}
	}
	return out
}

// timeOutEra lets the nodes ask for the leaderless fallback (Rule R7(b)). They have seen each other time out a view,
// but receive no certificate for 20 view timeouts.
func (cl *cluster) timeOutEra(nodes ...types.OperatorIndex) {
	for _, i := range nodes {
		for _, other := range nodes {
			cl.receive(other, i, cl.timeoutOf(other, i, 1))
		}
		for range 20 {
			cl.fire(i, hotshot.TimerView)
		}
	}
	cl.deliveries = slices.DeleteFunc(cl.deliveries, func(l delivery) bool {
		t, ok := l.msg.(*types.TimeoutMsg)
		return !ok || t.Body.View != types.ViewEra
	})
}

// newFallbackCluster returns a cluster that has just entered its first fallback era. Each operator's first proposal has
// not been delivered.
func newFallbackCluster(t testing.TB, n int) *cluster {
	t.Helper()
	h := newEpochCluster(t, n, nil)
	h.run(3)
	h.deliveries = nil
	all := make([]types.OperatorIndex, n)
	for i := range all {
		all[i] = types.OperatorIndex(i)
	}
	h.timeOutEra(all...)
	for h.nodes[0].Rank().Era == 0 {
		if h.deliver() == 0 {
			t.Fatal("the era does not end")
		}
	}
	h.deliverAll()
	for i, r := range h.nodes {
		if r.Rank() != (types.Rank{Era: 1}) {
			t.Fatalf("node %d in %s", i, r.Rank())
		}
	}
	return h
}

// runLanes lets every operator propose its blocks of the fallback era, and delivers messages until there are none left.
func (cl *cluster) runLanes() {
	cl.deliverAll()
	for cl.answerLaneBuilds() {
		cl.deliverAll()
		cl.answerFetches()
	}
}

// The leader's payload arrives after it has signed an era timeout to ask for the fallback. It must not propose, because
// the signer would reject the proposal (Rule R7).
func TestLeaderDoesNotProposeAfterEraTimeout(t *testing.T) {
	h := newCluster(t, 7)
	h.start()
	h.answerBuild(1, 100)
	h.deliverAll()
	leader := h.leader()
	others := slices.DeleteFunc([]types.OperatorIndex{0, 1, 2, 3, 4, 5, 6}, func(i types.OperatorIndex) bool {
		return i == leader.index
	})
	leader.disconnected = true
	h.timeOutEra(others...)
	leader.disconnected = false
	h.deliveries = slices.DeleteFunc(h.deliveries, func(l delivery) bool {
		// Three requests for the fallback (era timeouts) make the leader sign one too (Rule R7(d)).
		return l.to != leader.index || !slices.Contains(others[:3], l.from)
	})
	h.deliver()
	h.answerBuild(leader.index, 100)
	if b := leader.record.Proposed; !leader.record.EraTimedOut || b != nil {
		t.Fatalf("gave up: %t, then proposed %v", leader.record.EraTimedOut, b)
	}
}

// In a fallback era, every operator proposes a chain of two blocks, the common coin elects one chain, and the next
// leader extends it (Rules R8 to R11).
func TestFallbackEraCommitsElectedLane(t *testing.T) {
	h := newFallbackCluster(t, 4)
	height := h.nodes[0].height()
	h.runLanes()
	lane := h.elected(1)
	for i, r := range h.nodes {
		if r.Rank() != (types.Rank{Era: 2, View: 1}) {
			t.Fatalf("node %d in %s", i, r.Rank())
		}
		last := r.decided[len(r.decided)-1].Block
		if last.Slot != (types.Slot{Era: 1, View: 1, Lane: lane}) || last.Height <= height {
			t.Fatalf("node %d decided %s at height %d, the elected lane is %d", i, last.Slot, last.Height, lane)
		}
		if d := r.decides[len(r.decides)-1]; d.Child != nil {
			t.Fatal("a lane's pair shown to outsiders")
		}
		if n := len(eraTimeouts(r)); n != 1 {
			t.Fatalf("node %d signed %d era timeouts", i, n)
		}
		if first := timeouts(r)[len(timeouts(r))-1]; first.Era != 2 || first.View != 0 ||
			first.High != (types.Rank{Era: 1, View: 2}) {
			t.Fatalf("node %d entered with %v", i, first)
		}
		if len(r.record.Coins) != 1 || len(r.record.LaneVotes) != 0 || len(r.record.LaneQCs) != 0 {
			t.Fatalf("node %d keeps %d coins, %d lane votes", i, len(r.record.Coins), len(r.record.LaneVotes))
		}
	}
	h.run(epochBlocks + 3) // continue into the next epoch, which starts at era 0
	h.wantAgreement()
	if got := h.nodes[0].Rank(); got.Epoch != 1 || got.Era != 0 {
		t.Fatalf("in %s", got)
	}
}

// deliverTimeout delivers a timeout that reports the epoch's opening certificate as its high QC.
func (cl *cluster) deliverTimeout(from, to types.OperatorIndex, v types.View) {
	cl.t.Helper()
	t := types.Signed[types.Timeout]{Body: types.Timeout{View: v}, Signer: from}
	cl.receive(from, to, &types.TimeoutMsg{Signed: t, Cert: types.HandOverQC(0, cl.genesis.Hash())})
}

func (cl *cluster) elected(era types.Era) types.Lane {
	c, _ := cl.nodes[0].tables.Committee(0)
	return c.Drawn(era)
}

// escalations has one check for each condition under which a node asks for the leaderless fallback (Rule R7).
var escalations = map[string]func(t *testing.T, h *cluster){
	"four failed views":                   afterFourFailedViews,
	"twenty tau":                          afterTwentyTau,
	"others of blocking weight":           withOthersOfBlockingWeight,
	"transactions that leaders leave out": whenLeadersLeaveOut,
	"views that failed left nothing out":  failedViewsLeaveNothingOut,
	"not at the end of an outage":         afterWaitingAlone,
	"full blocks are a reason to wait":    fullBlocksLeaveNothingOut,
}

func TestEraTimesOutOnEachConditionAndNotEarlier(t *testing.T) {
	for name, check := range escalations {
		t.Run(name, func(t *testing.T) { check(t, newEpochCluster(t, 4, nil)) })
	}
}

func afterFourFailedViews(t *testing.T, h *cluster) {
	for view := types.View(1); view <= 4; view++ {
		if n := len(eraTimeouts(h.nodes[0])); n != 0 {
			t.Fatalf("gave the era up after %d views", view-1)
		}
		h.receive(1, 0, &types.TCMsg{TC: *timeoutCert(view, types.HandOverQC(0, h.genesis.Hash()))})
	}
	if n := len(eraTimeouts(h.nodes[0])); n != 1 {
		t.Fatalf("%d era timeouts", n)
	}
}

func afterTwentyTau(t *testing.T, h *cluster) {
	h.deliverTimeout(1, 0, 2)
	h.deliverTimeout(2, 0, 2)
	for range 19 {
		h.fire(0, hotshot.TimerView)
	}
	if n := len(eraTimeouts(h.nodes[0])); n != 0 {
		t.Fatal("too early")
	}
	h.fire(0, hotshot.TimerView)
	if n := len(eraTimeouts(h.nodes[0])); n != 1 {
		t.Fatalf("%d era timeouts", n)
	}
	signed := len(h.nodes[0].signed)
	h.fire(0, hotshot.TimerView)
	h.propose(0, h.child(1, h.genesis, h.tree(), nil))
	if len(h.nodes[0].signed) != signed {
		t.Fatalf("signed %v in an era that it gave up", h.nodes[0].signed[signed:])
	}
	h.deliveries = nil
	h.fire(0, hotshot.TimerView)
	if len(h.deliveries) != 3 {
		t.Fatalf("%d messages, the era timeout is sent again every tau", len(h.deliveries))
	}
	// After a restart, the node signs only the same statement again.
	h.restart(0)
	h.deliveries = nil
	h.step(0, "", hotshot.Start{})
	if got := h.nodes[0].signed[signed:]; len(got) != 1 || got[0] != h.nodes[0].signed[signed-1] {
		t.Fatalf("signed %v", got)
	}
}

func afterWaitingAlone(t *testing.T, h *cluster) {
	for range 90 {
		h.fire(0, hotshot.TimerView)
	}
	h.deliverTimeout(1, 0, 1)
	h.deliverTimeout(2, 0, 1)
	for tick := range 20 {
		if len(eraTimeouts(h.nodes[0])) != 0 {
			t.Fatalf("timed out the era %d ticks after the others returned, want 20", tick)
		}
		h.fire(0, hotshot.TimerView)
	}
	if n := len(eraTimeouts(h.nodes[0])); n != 1 {
		t.Fatalf("got %d era timeouts, want 1", n)
	}
}

func withOthersOfBlockingWeight(t *testing.T, h *cluster) {
	h.deliverTimeout(1, 0, types.ViewEra)
	h.deliverTimeout(1, 0, types.ViewEra)
	if len(eraTimeouts(h.nodes[0])) != 0 {
		t.Fatal("one carried it away")
	}
	h.deliverTimeout(2, 0, types.ViewEra)
	if len(eraTimeouts(h.nodes[0])) != 1 || h.nodes[0].Rank() != (types.Rank{Era: 1}) {
		t.Fatalf("in %s", h.nodes[0].Rank())
	}
}

// leaveOut runs views of laterMs each that omit a transaction, until node 0 asks for the leaderless fallback. It
// returns the number of views.
func (cl *cluster) leaveOut(laterMs uint64, disturb func()) types.View {
	cl.t.Helper()
	cl.run(2)
	since := cl.nodes[0].Rank().View
	for len(eraTimeouts(cl.nodes[0])) == 0 {
		for i := range cl.nodes {
			cl.step(types.OperatorIndex(i), "", hotshot.WaitingTransactions{Transactions: []types.Hash{{1}, {2}}})
		}
		if at := cl.nodes[0].Rank(); at.View > since+40 {
			cl.t.Fatal("never")
		}
		cl.deliverAll()
		disturb()
		cl.nowMs += laterMs
		cl.answerBuild(cl.leader().index, 3)
		cl.deliverAll()
	}
	return cl.nodes[0].hasTimedOut[0].Rank.View - since
}

// whenLeadersLeaveOut checks that operators complain after 3n/2 views, but not before two view timeouts. It takes one
// more view until the view of their complaints is certified.
func whenLeadersLeaveOut(t *testing.T, h *cluster) {
	if got := h.leaveOut(h.cfg.TauMs/2, func() {}); got != 6+1 {
		t.Fatalf("after %d views", got)
	}
	busy := newEpochCluster(t, 4, nil)
	if got := busy.leaveOut(busy.cfg.TauMs/4, func() {}); got != 8+1 {
		t.Fatalf("on a busy chain after %d views", got)
	}
}

func TestCensorshipWaitDoesNotGrowWithLargeCommittee(t *testing.T) {
	h := newClusterOf(t, 19, 1000, nil)
	h.silent = true
	h.startEpochs()
	if got := h.leaveOut(h.cfg.TauMs/2, func() {}); got != 24+1 {
		t.Fatalf("censorship was detected after %d views, want 24 and the view of the complaints", got)
	}
}

func failedViewsLeaveNothingOut(t *testing.T, h *cluster) {
	const failed = 3   // One more failed view would make the node ask for the fallback (Rule R7(a)).
	left := 1 + failed // the first round only distributes the last block's certificate
	got := h.leaveOut(h.cfg.TauMs/2, func() {
		for ; left > 0; left-- {
			h.nowMs += h.cfg.TauMs
			for i := range types.OperatorIndex(4) {
				h.fire(i, hotshot.TimerView)
			}
			h.deliverAll()
		}
	})
	if got != 6+1+failed {
		t.Fatalf("after %d views, %d of them failed", got, failed)
	}
}

func fullBlocksLeaveNothingOut(t *testing.T, h *cluster) {
	h.run(2)
	for range 12 {
		h.step(0, "", hotshot.WaitingTransactions{Transactions: []types.Hash{{1}}})
		h.deliverAll()
		h.nowMs += h.cfg.TauMs
		h.answerBuild(h.leader().index, h.cfg.Params.MaxPayload/hotshot.FullPart)
		h.deliverAll()
	}
	if len(eraTimeouts(h.nodes[0])) != 0 {
		t.Fatal("gave up leaders that are busy")
	}
}

func TestLaneVoteIsRepeatedOnlyForTheSameBlock(t *testing.T) {
	h := newFallbackCluster(t, 4)
	h.nodes[3].disconnected = true
	h.answerLaneBuilds()
	var first *types.ProposalMsg
	for _, l := range h.deliveries {
		if p, ok := l.msg.(*types.ProposalMsg); ok && l.from == 2 && l.to == 0 {
			first = p
		}
	}
	h.deliveries = nil
	h.receive(2, 0, first)
	other, err := types.DecodeBlock(types.EncodeBlock(first.Block))
	if err != nil {
		t.Fatal(err)
	}
	other.Header.TimestampMs++
	h.receive(2, 0, &types.ProposalMsg{Block: other})
	r := h.nodes[0]
	mine := func() (out []types.Vote) {
		for _, v := range votes(r) {
			if v.Slot == first.Block.Slot {
				out = append(out, v)
			}
		}
		return out
	}
	if got := mine(); len(got) != 1 || len(r.accused) != 1 || r.accused[0].Offence != hotshot.E2 {
		t.Fatalf("votes %v, accused %v", got, r.accused)
	}
	h.deliveries = nil
	h.receive(2, 0, first)
	if got := mine(); len(got) != 1 || len(h.deliveries) != 1 || h.deliveries[0].to != 2 ||
		h.deliveries[0].msg.(*types.VoteMsg).Body != got[0] {
		t.Fatalf("votes %v, sent %d", got, len(h.deliveries))
	}
	// A block is rejected if it extends a lower QC than the one in the timeout certificate that started the fallback
	// era.
	low, err := types.DecodeBlock(types.EncodeBlock(first.Block))
	if err != nil {
		t.Fatal(err)
	}
	low.Slot.Lane, low.Header.Proposer = 2, 1
	low.Cert = types.HandOverQC(0, h.genesis.Hash())
	low.Words.Justify, low.Parent = low.Cert.Slot, low.Cert.Block
	n := len(votes(r))
	h.receive(1, 0, &types.ProposalMsg{Block: low})
	if len(votes(r)) != n || !slices.Contains(r.reasons, verify.NotJustified) {
		t.Fatalf("rejected %v", r.reasons)
	}
}

func TestFallbackMessagesAreResentUntilTheCoin(t *testing.T) {
	h := newFallbackCluster(t, 4)
	h.nodes[3].disconnected = true
	for range 4 {
		h.answerLaneBuilds()
		h.deliver()
		h.deliver()
		h.deliver()
		h.deliveries = slices.DeleteFunc(h.deliveries, func(l delivery) bool {
			_, share := l.msg.(*types.CoinShareMsg)
			return share
		})
	}
	if _, done, shares := hotshot.LanesOf(h.nodes[0].Machine); done != 3 || shares != 1 || h.nodes[0].Rank().Era != 1 {
		t.Fatalf("%d lanes done, %d shares, in %s", done, shares, h.nodes[0].Rank())
	}
	h.deliveries = nil
	h.fire(0, hotshot.TimerView)
	kinds := map[types.MessageKind]int{}
	for _, l := range h.deliveries {
		if l.to == 1 {
			kinds[l.msg.Kind()]++
		}
	}
	if kinds[types.KindTC] != 1 || kinds[types.KindProposal] != 0 || kinds[types.KindLaneDone] != 1 ||
		kinds[types.KindCoinShare] != 1 {
		t.Fatalf("sent %v", kinds)
	}
	// The messages survive a restart.
	for i := range types.OperatorIndex(3) {
		h.restart(i)
		h.step(i, "", hotshot.Start{})
		h.finalized(i, 100, 120)
	}
	h.nodes[3].disconnected = false
	for range 8 {
		for i := range h.nodes {
			h.fire(types.OperatorIndex(i), hotshot.TimerView)
		}
		h.runLanes()
	}
	h.run(8)
	h.wantAgreement()
	for i := range h.nodes {
		h.wantNoDoubleSign(types.OperatorIndex(i))
	}
}

func TestLaggingPeerReceivesTheCoinOfItsEra(t *testing.T) {
	h := newEpochCluster(t, 4, nil)
	h.run(3)
	h.deliveries = nil
	h.nodes[3].disconnected = true
	h.timeOutEra(0, 1, 2)
	h.deliverAll()
	h.runLanes()
	h.runWithDead(6, 3)
	r := h.nodes[3]
	r.disconnected, h.nodes[3].fetch = false, nil
	if h.nodes[0].Rank().Era != 2 || r.Rank().Era != 0 {
		t.Fatalf("in %s and %s", h.nodes[0].Rank(), r.Rank())
	}
	h.deliveries = nil
	h.fire(3, hotshot.TimerView)
	h.deliver()
	coins := 0
	for _, l := range h.deliveries {
		if _, ok := l.msg.(*types.CoinMsg); ok {
			coins++
		}
	}
	if coins != 3 {
		t.Fatalf("%d coins", coins)
	}
	h.deliverAll()
	h.answerFetches()
	if got := r.Rank().Era; got != 2 || len(r.record.Coins) != 1 {
		t.Fatalf("in era %d with %d coins", got, len(r.record.Coins))
	}
	// A peer that sends messages of a past fallback era also gets a response, once per view timeout.
	share := types.Coin{Era: 1}
	h.deliveries, h.nowMs = nil, h.nowMs+5000
	for range 3 {
		h.receive(1, 3, &types.CoinShareMsg{Signed: types.Signed[types.Coin]{Body: share, Signer: 1}})
	}
	// A message of a future era gets no response.
	h.receive(1, 3, &types.CoinShareMsg{Signed: types.Signed[types.Coin]{Body: types.Coin{Era: 9}, Signer: 1}})
	if len(h.deliveries) != 1 {
		t.Fatalf("%d answers", len(h.deliveries))
	}
	h.runWithDead(12, 9)
	h.wantAgreement()
}

// A node that voted for the second block of an operator's fallback chain receives the common coin of a later era first.
// It must not sign in that era until it has the coin of its own era (Rule R8).
func TestRecordedLaneCertificateDelaysLaterCoin(t *testing.T) {
	h := newFallbackCluster(t, 4)
	r := h.nodes[3]
	for range 2 {
		h.answerLaneBuilds()
		h.deliver()
		h.deliver()
		h.deliver()
	}
	if len(r.record.LaneQCs) == 0 {
		t.Fatal("no lane certificate recorded")
	}
	h.deliveries = nil
	later := types.CoinCert{Era: 3, Lane: h.elected(3), Signers: types.NewBitmap(0, 1, 2), Sigs: make([]types.Signature,
		1)}
	h.receive(0, 3, &types.CoinMsg{Coin: later})
	if r.Rank().Era != 1 || len(h.deliveries) != 0 {
		t.Fatalf("in %s", r.Rank())
	}
	own := types.CoinCert{Era: 1, Lane: h.elected(1), Signers: types.NewBitmap(0, 1, 2), Sigs: make([]types.Signature,
		1)}
	h.receive(0, 3, &types.CoinMsg{Coin: own})
	lane := h.elected(1)
	merged := r.record.HighQC.Slot
	if r.Rank().Era != 2 || merged != (types.Slot{Era: 1, View: merged.View, Lane: lane}) {
		t.Fatalf("in %s, high QC %s, elected %d", r.Rank(), merged, lane)
	}
	h.receive(0, 3, &types.CoinMsg{Coin: later})
	if r.Rank().Era != 4 {
		t.Fatalf("in %s", r.Rank())
	}
	h.receive(0, 3, &types.CoinMsg{Coin: own}) // a duplicate
	if n := len(r.record.Coins); n != 2 {
		t.Fatalf("%d coins", n)
	}
}

func TestObserverEntersErasWithoutCoins(t *testing.T) {
	h := newEpochCluster(t, 4, nil)
	h.run(3)
	h.deliveries = nil
	h.nodes[3] = h.open(3, hotshot.DiskState{}, h.newTableSet()) // no safety record
	h.step(3, "", hotshot.Start{})
	h.nodes[3].disconnected = true
	h.timeOutEra(0, 1, 2)
	h.deliverAll()
	h.runLanes()
	h.runWithDead(7, 3)
	h.nodes[3].disconnected = false
	for range 3 {
		h.runWithDead(h.nodes[0].height()+1, 3)
	}
	if r := h.nodes[3]; r.Rank().Era != 2 || len(r.signed) != 0 || r.height() < 7 {
		t.Fatalf("in %s at height %d, signed %d", r.Rank(), r.height(), len(r.signed))
	}
}
