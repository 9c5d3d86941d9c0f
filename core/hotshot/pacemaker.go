package hotshot

import (
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// onQC handles a verified certificate. It raises the high QC, enters the next view (Rule R1) and commits (Rule R6).
func (m *Machine) onQC(from Peer, q *types.QC) error {
	if m.isForeignHandOver(q) {
		m.reject(from, verify.BadHandOver)
		return nil
	}
	if q.Slot.IsHandOver() {
		return nil
	}
	if !m.epochOpen || q.Slot.Epoch != m.rec.Epoch {
		m.reject(from, verify.OtherEra)
		return nil
	}
	m.evidence.addQC(m, q)
	if !m.rules.isEndorsed(m, q) {
		if q.Slot.Era == m.rec.Era {
			m.onLaneQC(q)
		}
		return nil
	}
	if q.Slot.Era > m.rec.Era && q.Slot.Era.Steady() && !m.canSign {
		m.rec.beginEra(q.Slot.Era) // a node that does not sign can enter an era without the last common coin
		m.resetEra()
	}
	if q.Slot.Era <= m.rec.Era { // a signing node enters a later era only with the common coin that starts it
		m.rules.raiseHighQC(&m.rec, q)
	}
	if q.Slot.Era == m.rec.Era && q.Slot.Era.Steady() {
		m.noteCertified(q.Slot.View)
		m.enterView(q.Slot.View + 1)
	}
	n := m.forks.nodes[q.Block]
	if n == nil {
		// The certificate has already taken effect, although its block is missing. An older certificate's block only
		// matters as an ancestor. Fetching it would let a peer occupy all workers by replaying the epoch's QCs.
		if !q.Rank().Less(m.rec.HighQC.Rank()) {
			m.fetchBlock(from, missingBlock{q.Block, 1})
		}
		return nil
	}
	return m.applyQC(n, q)
}

// onTC handles a verified timeout certificate (Rules R1, R5 and R8). It relays the certificate only if it advances the
// view or the era, which happens once.
func (m *Machine) onTC(from Peer, t *types.TC) error {
	if m.isForeignHandOver(&t.Highest) {
		m.reject(from, verify.BadHandOver)
		return nil
	}
	if err := m.onCoin(from, t.Coin, nil); err != nil || !m.epochOpen {
		return err
	}
	if t.Epoch != m.rec.Epoch || t.Era > m.rec.Era {
		m.reject(from, verify.OtherEra)
		return nil
	}
	m.evidence.addTC(m, t)
	if err := m.onQC(from, &t.Highest); err != nil || !m.epochOpen || t.Era != m.rec.Era {
		return err
	}
	if t.View == types.ViewEra {
		m.enterFallback(t)
		return nil
	}
	if m.rec.HighTC == nil || m.rec.HighTC.Rank().Less(t.Rank()) {
		m.rec.HighTC = t
	}
	if t.View >= m.view {
		if t.View > 0 { // view 0 starts an era and does not count as failed
			m.progress.failedViews++
			m.noteFailedL1Block(t.View)
		}
		m.relayTC(t)
		m.enterView(t.View + 1)
	}
	return nil
}

// enterView advances to view v if it is higher than the current view (Rule R1).
func (m *Machine) enterView(v types.View) {
	if v <= m.view {
		return
	}
	m.view = v
	m.pace.enter(v, m.nowMs)
	m.timeoutsChanged = true
	if !m.rec.EraTimedOut {
		m.ownTimeout = nil
	}
	m.candidates = m.candidates[:0]
	m.sweepBallots()
	m.evidence.sweep(m.rec.Era, v)
	m.restartView()
}

func (m *Machine) restartView() {
	m.viewSinceMs = m.nowMs
	m.startHubView()
	leaders, patient := m.comingLeaders()
	m.out.add(EnteredView{m.Rank(), leaders, patient})
	m.out.add(SetTimer{Timer{TimerView, m.slotOf(m.view)}, m.cfg.TauMs})
}

func (m *Machine) onTimer(t Timer) error {
	switch {
	case t.Kind == TimerFetch:
		m.refetchBlocks()
	case t.Kind == TimerGossip:
		return m.onGossipTimer()
	case t.Kind == TimerCert:
		m.onCertTimer(t.Slot)
	case t.Kind == TimerGather && m.usesHubs():
		m.onHubGatherTimer(t.Slot)
	case t.Kind == TimerGather:
		m.onGatherTimer(t.Slot)
	case t.Kind == TimerVote:
		m.onVoteTimer(t.Slot)
	case t.Kind == TimerPropose:
		if m.epochOpen && t.Slot == m.pending.slot {
			m.proposeEmpty()
		}
	case !m.epochOpen || t.Slot != m.slotOf(m.view):
		// Ignore the timer, because the view for which it was set has ended.
	case t.Kind == TimerView:
		return m.onViewTimer()
	case t.Kind == TimerServe:
		m.serveLeaves(leavesPerPortion)
	case t.Kind == TimerRepair:
		m.onRepairTimer(t.Slot)
	case t.Kind == TimerLeader && m.usesHubs():
		m.announceView()
		m.sendSumsToProposer()
	case t.Kind == TimerPart && m.usesHubs():
		return m.onHubPartTimer()
	case t.Kind == TimerLeader:
		m.onLeaderTimer(t.Slot)
	case t.Kind == TimerPart:
		return m.sendTimeoutPart()
	case t.Kind == TimerRetry:
		m.retryTimeout()
	}
	return nil
}

// onViewTimer times out the view, or resends the timeout if it has already done so (Rule R4).
func (m *Machine) onViewTimer() error {
	m.out.add(SetTimer{Timer{TimerView, m.slotOf(m.view)}, m.cfg.TauMs})
	m.countIdleTick()
	if !m.rec.Era.Steady() {
		m.resendFallback()
		m.onLaneReadTimeout()
		m.onLaneTimer()
		return nil
	}
	if m.canSign && m.beforeRoot(m.head()) {
		m.readNewTable() // If Ethereum is unreachable, the coming fallback era need not wait to find that out.
	}
	if err := m.repeatGroupTimeouts(); err != nil {
		return err
	}
	if m.ownTimeout != nil {
		m.resendTimeout()
		return nil
	}
	return m.timeOutView()
}

// timeOutView signs the timeout for the current view, unless it has already done so (Rule R4).
func (m *Machine) timeOutView() error {
	if !m.canSign || !m.rec.Era.Steady() || m.rec.EraTimedOut || m.rec.hasTimedOut(m.view) {
		return nil
	}
	elected, known := m.electionOf(m.rec.Era)
	if !known {
		return nil // The node entered the era as an observer. Its peers' timeouts will bring the lanes.
	}
	body, err := m.rec.recordTimeout(m.view, m.rules.highQC(&m.rec), elected.root)
	if err != nil {
		return err
	}
	m.out.dropSigns(isTimeout)
	m.sign(body)
	return nil
}

func (m *Machine) sendTimeout(t types.Timeout, sig types.Signature) error {
	last := m.rec.Timeout
	if !m.epochOpen || last == nil || last.Body != t || !m.isCurrent(t.Epoch, t.Era) || t.View != m.view &&
		t.View != types.ViewEra {
		return nil
	}
	m.ownTimeout = &types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: t, Signer: m.self, Sig: sig},
		Cert: last.Cert}
	if m.usesHubs() && t.View == types.ViewEra {
		return m.publishEraTimeout(m.ownTimeout)
	}
	if m.usesHubs() {
		m.sendTimeoutToHubs(false)
		return nil
	}
	if m.sendsTimeoutUp(t) {
		m.sendTimeoutUp()
	} else {
		m.resendTimeout()
	}
	m.addTimeout(m.ownTimeout)
	if t.View == types.ViewEra {
		return m.noteEraTimeout("", m.self)
	}
	return m.collectTimeout(m.ownTimeout)
}

// resendTimeout sends this node's timeout to all operators, or to its hubs (Rule R4).
func (m *Machine) resendTimeout() {
	switch {
	case !m.usesHubs():
		m.out.add(Broadcast{m.timeoutMessage()})
	case !m.rec.EraTimedOut: // publishSums repeats an era timeout.
		m.sendTimeoutToHubs(true)
	}
}

// timeoutMessage returns this node's timeout for sending. To let lagging peers catch up, it attaches the last TC and,
// until the era has a certificate, the common coin that ended the previous (fallback) era. If the timeout needs a
// different coin for its certificate, it broadcasts the era's coin separately.
func (m *Machine) timeoutMessage() *types.TimeoutMsg {
	again := *m.ownTimeout
	again.LastTC, again.HandOver, again.Coin = m.rec.HighTC, m.openingHandOver(), m.coinFor(&again.Cert)
	if again.LastTC == nil {
		again.LastTC = m.rec.ElectedTC // Together with the coin, it proves the lanes that the timeout names.
	}
	if k := m.coinOf(m.rec.Era - 1); k != nil && m.rec.HighQC.Slot.Era < m.rec.Era {
		if again.Coin == nil {
			again.Coin = k
		} else if again.Coin.Era != k.Era {
			m.broadcast(&types.CoinMsg{Coin: *k, Best: m.highQCOf(k.Era)})
		}
	}
	return &again
}

// onTimeout handles a verified timeout.
func (m *Machine) onTimeout(from Peer, t *types.TimeoutMsg) error {
	if m.isForeignHandOver(&t.Cert) {
		m.reject(from, verify.BadHandOver)
		return nil
	}
	if err := m.onCoin(from, t.Coin, nil); err != nil || !m.epochOpen {
		return err
	}
	if !m.ignoresVotesOf(t.Signer) { // With hubs, the retained timeouts must not grow with the whole committee.
		m.evidence.addTimeout(m, t)
	}
	if t.Body.Era < m.rec.Era {
		m.sendCoinToLaggingPeer(from, t, t.Body.Era)
		return nil
	}
	if err := m.onQC(from, &t.Cert); err != nil || !m.epochOpen {
		return err
	}
	if t.LastTC != nil && (t.LastTC.Era >= t.Body.Era || !m.namesLanes()) { // An older one only proves lanes.
		if err := m.onTC(from, t.LastTC); err != nil || !m.epochOpen {
			return err
		}
	}
	if !m.isCurrent(t.Body.Epoch, t.Body.Era) {
		m.reject(from, verify.OtherEra)
		return nil
	}
	if !m.rules.namesOwnLanes(m, t.Body.Era, t.Body.Elected) {
		m.reject(from, verify.OtherLanes)
		return nil
	}
	if m.usesHubs() {
		m.addGroupTimeout(t)
		return nil
	}
	m.addComplaint(t)
	m.addTimeout(t)
	if t.Body.View == types.ViewEra {
		return m.noteEraTimeout(from, t.Signer)
	}
	m.answerLateTimeout(t)
	return m.collectTimeout(t)
}

// addTimeout retains only each signer's highest timeout. No information is lost, because an honest signer attaches the
// TC that ended its previous view.
func (m *Machine) addTimeout(t *types.TimeoutMsg) {
	if t.Body.View == types.ViewEra {
		m.eraTimeouts[t.Signer], m.timeoutsChanged = t, true
		return
	}
	if old := m.timeouts[t.Signer]; t.Body.View < m.view || old != nil && old.Body.View >= t.Body.View {
		return
	}
	m.timeouts[t.Signer], m.timeoutsChanged = t, true
}

// countTimeouts forms timeout certificates and joins the timeouts of others (Rule R5).
func (m *Machine) countTimeouts() error {
	if m.usesHubs() {
		return m.countGroupTimeouts()
	}
	for m.timeoutsChanged {
		m.timeoutsChanged = false
		if err := m.countEraTimeouts(); err != nil || !m.epochOpen || !m.rec.Era.Steady() {
			return err
		}
		var ahead types.Bitmap
		var views []types.View
		for i, t := range m.timeouts {
			if t != nil && t.Body.View >= m.view {
				ahead = ahead.With(types.OperatorIndex(i))
				if !slices.Contains(views, t.Body.View) {
					views = append(views, t.Body.View)
				}
			}
		}
		for _, v := range views {
			if err := m.formTC(m.timeouts, v); err != nil || !m.epochOpen || !m.rec.Era.Steady() {
				return err
			}
		}
		if err := m.formTCFromParts(); err != nil || !m.epochOpen || !m.rec.Era.Steady() {
			return err
		}
		if w, err := m.committee.Weight(ahead); err == nil && !m.timeoutsChanged &&
			m.rules.joinsTimeout(w, m.committee.Blocking()) {
			if err := m.timeOutView(); err != nil {
				return err
			}
		}
	}
	return nil
}

// formTC builds the timeout certificate for view v if a quorum has timed out (Rule R5).
func (m *Machine) formTC(list []*types.TimeoutMsg, v types.View) error {
	var all timeoutSum
	for _, t := range list {
		if t != nil && t.Body.View == v {
			all.addTimeout(t)
		}
	}
	return m.certifyTimeouts(&all, v)
}

// certifyTimeouts ends view v with a certificate if the timeouts are those of a quorum.
func (m *Machine) certifyTimeouts(all *timeoutSum, v types.View) error {
	// Aggregate only once there is a quorum. Otherwise a failed view would cost n^2 signature additions.
	if w, err := m.committee.Weight(all.signers); err != nil || w < m.committee.Quorum() || v < m.view {
		return nil
	}
	tc, err := m.aggregateTimeouts(all, v)
	if tc == nil {
		return err
	}
	return m.applyTimeouts(tc)
}

// applyTimeouts completes and applies an aggregate of timeouts if it has a quorum.
func (m *Machine) applyTimeouts(tc *types.TC) error {
	if m.weightOf(tc) < m.committee.Quorum() {
		return nil
	}
	elected, _ := m.electionOf(tc.Era)
	tc.Lanes = elected.lanes
	m.adoptLanes(tc)
	return m.onTC("", tc)
}
