package hotshot

import (
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// The thresholds for giving up on the leaders and switching to the leaderless fallback (Rule R7).
const (
	// maxFailedViews is the number of timeout certificates since the last commit that makes a node ask for the
	// leaderless fallback (Rule R7(a)).
	maxFailedViews = 4
	// maxIdleTaus is the number of view timeouts without a commit that makes a node ask for the leaderless fallback
	// (Rule R7(b)). The node counts timer events instead of elapsed time, so a process that was suspended does not time
	// out the era when it resumes.
	maxIdleTaus = 20
	// minWaitTaus is the minimum time, in view timeouts, before an omitted transaction counts as censored (Rule R7(c)).
	// The rule's views alone are not enough, because a busy chain can pass that many before this node has read the
	// blocks.
	minWaitTaus = 2
	// maxOmittedViews caps the 3n/2 views of Rule R7(c). Leaders are drawn by stake, so the wait for an honest one does
	// not grow with the committee.
	maxOmittedViews = 24
)

// FullPart defines when a block is full: at 1/FullPart of the maximum payload size. A full block is a valid reason to
// omit a transaction (Rule R7(c)). Every leader must allow payloads of at least twice that size, or honest leaders
// would appear to censor when the chain is overloaded.
const FullPart = 8

// eraProgress holds the counters that detect leaders that make no progress, so that the node can ask for the fallback.
// Every new era resets all of them. A commit resets all except those of the pending transactions.
type eraProgress struct {
	failedViews int
	idleTicks   int
	hasDecided  bool // whether any block was committed in this era
	good        goodTime
	waiting     map[types.Hash]goodTime // the value of good when each pending transaction began to wait
}

// goodTime is the number and the total duration of the views in which this node voted, and which were certified.
type goodTime struct {
	views int
	ms    int64
}

// reset restarts the counters for a new era. The new leaders get at least half a view timeout to include a transaction
// that was already pending.
func (e *eraProgress) reset(tauMs uint64) {
	for tx, at := range e.waiting {
		e.waiting[tx] = goodTime{0, max(at.ms-e.good.ms, int64(tauMs/2)-int64(minWaitTaus*tauMs))}
	}
	*e = eraProgress{waiting: e.waiting}
}

// noteDecided records a commit. A full block resets the wait of pending transactions, because it had no space for them.
func (m *Machine) noteDecided(blocks []Decided) {
	p := &m.progress
	p.failedViews, p.idleTicks, p.hasDecided = 0, 0, true
	m.noteProgress(blocks[len(blocks)-1].Block)
	for i := range blocks {
		if FullPart*blocks[i].Block.Header.PayloadSize >= m.cfg.Params.MaxPayload {
			for tx := range p.waiting {
				p.waiting[tx] = p.good
			}
		}
	}
}

// countIdleTick counts one view timeout without a commit (Rule R7(b)). It only counts while other operators time out
// too, so operators that meet again after an outage reach the limit together.
func (m *Machine) countIdleTick() {
	if m.othersComplain(true) {
		m.progress.idleTicks++
	}
}

// onWaiting updates the set of transactions that a quorum has stored but that no block has included yet (Rule R7(c)).
func (m *Machine) onWaiting(list []types.Hash) {
	before := m.progress.waiting
	m.progress.waiting = make(map[types.Hash]goodTime, min(len(list), MaxWaiting))
	for _, tx := range list[:min(len(list), MaxWaiting)] {
		since, known := before[tx]
		if !known {
			since = m.progress.good
		}
		m.progress.waiting[tx] = since
	}
}

// checkEscalation times out the era if one of the conditions (a) to (c) of Rule R7 holds. countEraTimeouts checks (d),
// and follow.go has (e).
//
// Conditions (b) and (c) rest on this node's own observations, so they also require complaints from other operators. A
// node that timed out the era alone would not end it, and would be unable to vote until the others follow it.
func (m *Machine) checkEscalation() error {
	if !m.epochOpen || !m.rec.Era.Steady() || m.rec.EraTimedOut || m.missesBlocks() || m.usesHubs() {
		return nil
	}
	switch factor := m.limitFactor(); {
	case m.progress.failedViews >= factor*maxFailedViews:
		return m.timeOutEra(ViewsFailed)
	case m.progress.idleTicks >= factor*maxIdleTaus && m.othersComplain(true):
		return m.timeOutEra(NothingDecided)
	case m.leadersCensor(factor) && m.othersComplain(false):
		return m.timeOutEra(LeftOut)
	}
	return nil
}

// missesBlocks reports whether this node lacks the block of its high QC. Other nodes may then have committed blocks
// that it does not know about.
func (m *Machine) missesBlocks() bool { return m.forks.nodes[m.rec.HighQC.Block] == nil }

// leadersCensor reports whether a transaction that a quorum has stored has been omitted for 3n/2 views, with n
// operators, or for maxOmittedViews, although blocks are being committed. factor multiplies the limits. It is false if
// the stake table has expired, because all blocks must then be empty.
func (m *Machine) leadersCensor(factor int) bool {
	p := &m.progress
	if !p.hasDecided || len(p.waiting) == 0 || m.usesHubs() || m.isTableExpired(m.forks.tip.block.Header.L1) {
		return false
	}
	views, ms := factor*min((3*m.committee.N()+1)/2, maxOmittedViews), int64(factor*minWaitTaus)*int64(m.cfg.TauMs)
	for _, since := range p.waiting {
		if p.good.views-since.views >= views && p.good.ms-since.ms >= ms {
			return true
		}
	}
	return false
}

// timeOutEra signs an era timeout, which asks to switch to the leaderless fallback (Rule R7). The node signs nothing
// else in the era afterward.
func (m *Machine) timeOutEra(why Cause) error {
	if !m.canSign || m.rec.EraTimedOut || !m.rec.Era.Steady() {
		return nil
	}
	elected, known := m.electionOf(m.rec.Era)
	if !known {
		return nil
	}
	body, err := m.rec.recordTimeout(types.ViewEra, m.rules.highQC(&m.rec), elected.root)
	if err != nil {
		return err
	}
	m.rec.EraTimedOut = true
	m.ownTimeout = nil
	// The safety record holds only one timeout, so the era timeout replaces a view timeout that is not signed yet.
	m.out.dropSigns(isTimeout)
	m.sign(body)
	m.out.add(GaveUpEra{types.Rank{Epoch: m.rec.Epoch, Era: m.rec.Era, View: m.view}, why})
	return nil
}

// countEraTimeouts signs an era timeout (a request for the leaderless fallback) once more than one third of the stake
// has done so (Rule R7(d)). With the timeouts of a quorum, it forms the certificate that ends the era (Rule R8).
func (m *Machine) countEraTimeouts() error {
	signers := signersOf(m.eraTimeouts)
	w, err := m.committee.Weight(signers)
	if err != nil || len(signers) == 0 {
		return nil
	}
	if m.rules.joinsTimeout(w, m.committee.Blocking()) {
		if err := m.timeOutEra(Joined); err != nil {
			return err
		}
	}
	return m.formTC(m.eraTimeouts, types.ViewEra)
}

func signersOf(list []*types.TimeoutMsg) (b types.Bitmap) {
	for i, t := range list {
		if t != nil {
			b = b.With(types.OperatorIndex(i))
		}
	}
	return b
}

// enterFallback starts a fallback era, in which every operator proposes its own chain (lane), with the certificate that
// ended the steady era (Rule R8). The record holds no lane state at this point, because leaving the previous fallback
// era cleared it.
func (m *Machine) enterFallback(t *types.TC) {
	m.relayTC(t)
	m.rec.beginEra(t.Era + 1)
	m.rec.HighTC = t
	m.resetEra()
}

// beginEra moves the safety record to a later era (a period of normal or fallback operation). The node never signs
// anything of an earlier era again.
func (r *Record) beginEra(s types.Era) {
	r.Era, r.Voted, r.TimedOut, r.EraTimedOut = s, 0, 0, false
	r.Vote, r.Timeout, r.Proposed, r.HighTC = nil, nil, nil, nil
	r.Lanes, r.LaneVotes, r.LaneQCs = [2]*types.Block{}, nil, nil
}

// resetEra clears all state of the previous era (a period of normal or fallback operation).
func (m *Machine) resetEra() {
	m.out.signs = m.out.signs[:0] // cancel signing requests of the old era
	m.view, m.highestProposal, m.leaders, m.pending = 0, 0, [8]viewLeader{}, pendingProposal{}
	clear(m.timeouts)
	clear(m.eraTimeouts)
	clear(m.ballots)
	m.relays = relayState{}
	m.ownTimeout, m.candidates, m.timeoutsChanged, m.roots.heldPayload = nil, m.candidates[:0], false, nil
	m.progress.reset(m.cfg.TauMs)
	m.following.timeouts = nil
	m.out.persist = true
	m.lanes, m.eraAnsweredMs, m.complaints = newLanes(), map[types.OperatorIndex]uint64{}, complaints{}
	m.evidence.sweepEras(m.rec.Era)
	if m.usesHubs() {
		_, member := m.membership()
		m.joinHubs(member)
		m.rules.forgiveOverdue(m)
	}
	m.restartView()
}

// senderOf returns the operator that must have sent a message, if the message shows that.
func senderOf(msg types.Message) (types.OperatorIndex, bool) {
	switch m := msg.(type) {
	case *types.TimeoutMsg:
		return m.Signer, true
	case *types.ProposalMsg:
		return m.Block.Header.Proposer, true
	case *types.LaneDoneMsg:
		return types.OperatorIndex(m.Cert.Slot.Lane - 1), true
	case *types.CoinShareMsg:
		return m.Signer, true
	}
	return 0, false
}

// sendCoinToLaggingPeer sends a lagging operator the coin that ended its era, or the fallback era after it. It does so
// at most once per view timeout.
func (m *Machine) sendCoinToLaggingPeer(from Peer, msg types.Message, era types.Era) {
	if m.usesHubs() {
		m.answerLaggingNeighbor(from, era)
		return
	}
	to, known := senderOf(msg)
	k := m.coinOf(era | 1)
	if k == nil && m.namesLanes() && m.rec.Era > era|1 {
		k = m.coinOf(m.rec.Era&^1 - 1) // That coin was skipped or dropped. The peer can use the latest one with a TC.
	}
	last, told := m.eraAnsweredMs[to]
	if !known || k == nil || to == m.self && m.canSign || told && m.nowMs >= last && m.nowMs < last+m.cfg.TauMs {
		m.reject(from, verify.OtherEra)
		return
	}
	m.eraAnsweredMs[to] = m.nowMs
	m.out.add(Send{[]types.OperatorIndex{to}, &types.CoinMsg{Coin: *k, Best: m.highQCOf(k.Era)}})
}
