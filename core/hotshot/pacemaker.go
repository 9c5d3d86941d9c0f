package hotshot

import (
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// maxGroups is the limit of a timeout certificate's groups on the wire.
const maxGroups = 256

// onQC takes a verified certificate in: high QC, Rule R1, Rule R6.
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
		m.rec.beginEra(q.Slot.Era) // who signs nothing follows the certificates
		m.resetEra()
	}
	if q.Slot.Era <= m.rec.Era { // a later era is entered with its coin only
		m.rules.raiseHighQC(&m.rec, q)
	}
	if q.Slot.Era == m.rec.Era && q.Slot.Era.Steady() {
		m.enterView(q.Slot.View + 1)
	}
	n := m.forks.nodes[q.Block]
	if n == nil {
		// A certificate does not wait for its block.
		m.fetchBlock(from, missingBlock{q.Block, 1})
		return nil
	}
	return m.applyQC(n, q)
}

// onTC takes a verified timeout certificate in (Rules R1, R5, R8): relay it once, that is when it moves the view
// or the era.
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
		if t.View > 0 { // with view 0 an era begins
			m.progress.addFailedViews(t.View+1-m.view, waitStart{t.View + 1, m.nowMs}, m.cfg.TauMs)
			m.giveUpL1(t.View)
		}
		m.out.add(Broadcast{&types.TCMsg{TC: *t}})
		m.enterView(t.View + 1)
	}
	return nil
}

// enterView. Rule R1: views only grow.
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
	leaders, patient := m.coming()
	m.out.add(EnteredView{m.Rank(), leaders, patient})
	m.out.add(SetTimer{Timer{TimerView, m.slotOf(m.view)}, m.cfg.TauMs})
}

func (m *Machine) onTimer(t Timer) error {
	switch {
	case t.Kind == TimerFetch:
		m.refetchBlocks()
	case t.Kind == TimerCert:
		m.onCertTimer(t.Slot)
	case t.Kind == TimerGather:
		m.onGatherTimer(t.Slot)
	case t.Kind == TimerVote:
		m.onVoteTimer(t.Slot)
	case t.Kind == TimerPropose:
		if m.epochOpen && t.Slot == m.pending.slot {
			m.proposeEmpty()
		}
	case !m.epochOpen || t.Slot != m.slotOf(m.view):
		// Its view is over.
	case t.Kind == TimerView:
		return m.onViewTimer()
	}
	return nil
}

// onViewTimer. Rule R4: give the view up after tau, say so again every tau.
func (m *Machine) onViewTimer() error {
	m.out.add(SetTimer{Timer{TimerView, m.slotOf(m.view)}, m.cfg.TauMs})
	m.progress.idleTicks++
	if !m.rec.Era.Steady() {
		m.resendFallback()
		m.onLaneReadTimeout()
		return nil
	}
	if m.ownTimeout != nil {
		m.resendTimeout()
		return nil
	}
	return m.giveUpView()
}

// giveUpView. Rule R4: sign the timeout of the current view, once.
func (m *Machine) giveUpView() error {
	if !m.canSign || !m.rec.Era.Steady() || m.rec.EraTimedOut || m.rec.gaveUp(m.view) {
		return nil
	}
	body, err := m.rec.recordTimeout(m.view, m.rules.highQC(&m.rec))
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
	m.resendTimeout()
	m.addTimeout(m.ownTimeout)
	return nil
}

// resendTimeout. Rule R4: the same statement and certificate; the last TC and, until this era has a certificate, the
// coin that opened it bring up a peer that is behind.
func (m *Machine) resendTimeout() {
	again := *m.ownTimeout
	again.LastTC, again.HandOver, again.Coin = m.rec.HighTC, m.openingHandOver(), m.coinFor(&again.Cert)
	if k := m.coinOf(m.rec.Era - 1); k != nil && m.rec.HighQC.Slot.Era < m.rec.Era {
		if again.Coin == nil {
			again.Coin = k
		} else if again.Coin.Era != k.Era {
			m.out.add(Broadcast{&types.CoinMsg{Coin: *k, Best: m.highQCOf(k.Era)}})
		}
	}
	m.out.add(Broadcast{&again})
}

// onTimeout takes a verified timeout in.
func (m *Machine) onTimeout(from Peer, t *types.TimeoutMsg) error {
	if m.isForeignHandOver(&t.Cert) {
		m.reject(from, verify.BadHandOver)
		return nil
	}
	if err := m.onCoin(from, t.Coin, nil); err != nil || !m.epochOpen {
		return err
	}
	m.evidence.addTimeout(m, t)
	if t.Body.Era < m.rec.Era {
		m.answerOldEra(from, t, t.Body.Era)
		return nil
	}
	if err := m.onQC(from, &t.Cert); err != nil || !m.epochOpen {
		return err
	}
	if t.LastTC != nil {
		if err := m.onTC(from, t.LastTC); err != nil || !m.epochOpen {
			return err
		}
	}
	if !m.isCurrent(t.Body.Epoch, t.Body.Era) {
		m.reject(from, verify.OtherEra)
		return nil
	}
	m.addComplaint(t)
	m.addTimeout(t)
	return nil
}

// addTimeout keeps a signer's highest view; an honest signer in a later view sends the TC that ended the one before.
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

// countTimeouts. Rule R5, each time the timeouts or the view changed.
func (m *Machine) countTimeouts() error {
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
		if w, err := m.committee.Weight(ahead); err == nil && !m.timeoutsChanged &&
			m.rules.joinsTimeout(w, m.committee.Blocking()) {
			if err := m.giveUpView(); err != nil {
				return err
			}
		}
	}
	return nil
}

// formTC. Rule R5, when timeouts of quorum weight give one view up: one group for each high rank, ascending; the
// attached certificate is the last group's.
func (m *Machine) formTC(list []*types.TimeoutMsg, v types.View) error {
	groups := map[types.Rank][]*types.TimeoutMsg{}
	var ranks []types.Rank
	var all types.Bitmap
	for _, t := range list {
		if t == nil || t.Body.View != v {
			continue
		}
		all = all.With(t.Signer)
		if _, known := groups[t.Body.High]; !known {
			ranks = append(ranks, t.Body.High)
		}
		groups[t.Body.High] = append(groups[t.Body.High], t)
	}
	// Adding signatures up is expensive: it waits until there are enough, or a failed view would cost n^2
	// additions.
	if w, err := m.committee.Weight(all); err != nil || w < m.committee.Quorum() || v < m.view {
		return nil
	}
	slices.SortFunc(ranks, types.Rank.Compare)
	var signers types.Bitmap
	tc := &types.TC{Epoch: m.rec.Epoch, Era: m.rec.Era, View: v}
	for _, high := range ranks[max(0, len(ranks)-maxGroups):] {
		g, err := m.timeoutGroup(high, groups[high])
		if err != nil {
			return err
		}
		// Keys that add up to nothing sign, and their sum verifies nowhere: their group is left out, and never one with
		// an honest signer in it.
		if g.Sig == (types.Signature{}) {
			continue
		}
		for _, t := range groups[high] {
			signers = signers.With(t.Signer)
		}
		tc.Groups = append(tc.Groups, g)
		tc.Highest = groups[high][0].Cert
	}
	if w, err := m.committee.Weight(signers); err != nil || w < m.committee.Quorum() {
		return nil
	}
	tc.Coin = m.coinFor(&tc.Highest)
	return m.onTC("", tc)
}

func (m *Machine) timeoutGroup(high types.Rank, of []*types.TimeoutMsg) (types.TCGroup, error) {
	g := types.TCGroup{High: high}
	sigs := make([]types.Signature, len(of))
	for i, t := range of {
		g.Signers, sigs[i] = g.Signers.With(t.Signer), t.Sig
	}
	sum, err := m.cfg.Crypto.Aggregate(sigs)
	if err != nil {
		return g, fmt.Errorf("%w: aggregate verified timeouts: %w", ErrState, err)
	}
	g.Sig = sum
	return g, nil
}
