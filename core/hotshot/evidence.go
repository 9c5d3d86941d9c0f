package hotshot

import (
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// Limits on the messages that are retained to detect slashable offenses.
const (
	windowViews       = 256 // windowViews is the number of views of the current era whose messages are retained.
	windowEras        = 4   // windowEras is the number of earlier eras whose messages are retained.
	timeoutsPerSigner = 512 // timeoutsPerSigner is the number of timeouts that are retained for each signer.
	proposalsPerSlot  = 4   // proposalsPerSlot is the number of proposals that are retained for each slot.
	tcsPerRank        = 4
)

// evidenceWindow retains recently signed messages in order to detect slashable offenses: two different messages for one
// slot (E1 and E2), and a timeout that under-reports the signer's high QC (E3). See docs/internals/protocol.md, section
// 8.
type evidenceWindow struct {
	votes     map[types.OperatorIndex]map[types.Slot][]*types.VoteMsg
	proposals map[types.Slot][]hashedProposal
	certs     map[types.Slot]*types.QC
	timeouts  map[types.OperatorIndex][]*types.TimeoutMsg
	tcs       map[types.Rank][]*types.TC
	signers   types.Bitmap // the keys of votes and timeouts
	sweptView types.View
}

type hashedProposal struct {
	msg  *types.ProposalMsg
	hash types.Hash
}

func newEvidenceWindow() evidenceWindow {
	return evidenceWindow{votes: map[types.OperatorIndex]map[types.Slot][]*types.VoteMsg{},
		proposals: map[types.Slot][]hashedProposal{}, certs: map[types.Slot]*types.QC{},
		timeouts: map[types.OperatorIndex][]*types.TimeoutMsg{}, tcs: map[types.Rank][]*types.TC{}}
}

func (w *evidenceWindow) isTooOld(m *Machine, s types.Slot) bool {
	return s.Era+windowEras < m.rec.Era || s.Era == m.rec.Era && s.View+windowViews < m.view
}

// addVote compares a vote with its signer's other votes for the slot, and with the signer's timeouts. The signatures of
// votes have not been checked, so it keeps several copies. Otherwise a forged vote could hide a real one.
func (w *evidenceWindow) addVote(m *Machine, v *types.VoteMsg) {
	s := v.Body.Slot
	if w.isTooOld(m, s) {
		return
	}
	mine := w.votes[v.Signer]
	if mine == nil {
		mine = map[types.Slot][]*types.VoteMsg{}
		w.votes[v.Signer], w.signers = mine, w.signers.With(v.Signer)
	}
	for i, o := range mine[s] {
		if i+1 == copiesPerVoter || o.Signed == v.Signed {
			return
		}
	}
	for _, o := range mine[s] {
		if o.Body != v.Body {
			m.out.add(Accuse{E1, s.Epoch, types.NewBitmap(v.Signer), o, v, nil})
		}
	}
	mine[s] = append(mine[s], v)
	if q := w.certs[s]; q != nil && q.Signers.Has(v.Signer) && q.Vote() != v.Body {
		m.out.add(Accuse{E1, s.Epoch, types.NewBitmap(v.Signer), m.asEvidence(q), v, nil})
	}
	for _, t := range w.timeouts[v.Signer] {
		if m.underReportsHighQC(v.Body, t.Body) {
			m.accuse(types.NewBitmap(v.Signer), v, t)
		}
	}
}

// addProposal compares a verified proposal with the proposer's earlier one for the slot. It returns false for a third
// proposal, because two already prove the offense. A slot can have two proposers, because the leader depends on the
// parent block.
func (w *evidenceWindow) addProposal(m *Machine, p *types.ProposalMsg, hash types.Hash) bool {
	s := p.Block.Slot
	var known []hashedProposal
	for _, o := range w.proposals[s] {
		if o.hash == hash {
			return true
		}
		if o.msg.Block.Header.Proposer == p.Block.Header.Proposer {
			known = append(known, o)
		}
	}
	if len(known) == 2 || len(w.proposals[s]) == proposalsPerSlot {
		return false
	}
	if len(known) == 1 {
		m.out.add(Accuse{E2, s.Epoch, types.NewBitmap(p.Block.Header.Proposer), known[0].msg, p, nil})
	}
	w.proposals[s] = append(w.proposals[s], hashedProposal{p, hash})
	return true
}

// addBlock compares the certificates of a verified block, which may have been proposed, fetched or loaded.
func (w *evidenceWindow) addBlock(m *Machine, b *types.Block) {
	if !m.epochOpen || b.Slot.Epoch != m.rec.Epoch {
		return
	}
	if !b.Cert.Slot.IsHandOver() {
		w.addQC(m, &b.Cert)
	}
	if b.TC != nil && b.TC.Epoch == m.rec.Epoch {
		w.addTC(m, b.TC)
	}
}

// addQC compares a verified certificate with the first one for its slot, and with known votes and timeouts. Two
// different certificates for one slot incriminate every operator that signed both.
func (w *evidenceWindow) addQC(m *Machine, q *types.QC) {
	first := w.certs[q.Slot]
	switch {
	case w.isTooOld(m, q.Slot):
		return
	case first == nil:
		w.certs[q.Slot] = q
	case first.Vote() != q.Vote():
		m.out.add(Accuse{E1, q.Slot.Epoch, first.Signers.And(q.Signers), &types.QCMsg{QC: *first},
			&types.QCMsg{QC: *q}, nil})
		return
	default:
		return
	}
	for _, list := range w.tcs {
		for _, t := range list {
			w.findUnderReports(m, q, t)
		}
	}
	for i := range q.Signers.And(w.signers).All() { // With hubs, a node sees the single signatures of few signers.
		for _, v := range w.votes[i][q.Slot] {
			if v.Body != q.Vote() { // the conflicting vote may only be known as part of q
				m.out.add(Accuse{E1, q.Slot.Epoch, types.NewBitmap(i), m.asEvidence(q), v, nil})
			}
		}
		for _, t := range w.timeouts[i] {
			if m.underReportsHighQC(q.Vote(), t.Body) {
				m.accuse(types.NewBitmap(i), m.asEvidence(q), t)
			}
		}
	}
}

// addTimeout compares a verified timeout with its signer's votes.
func (w *evidenceWindow) addTimeout(m *Machine, t *types.TimeoutMsg) {
	if !m.namesLanes() && !t.Body.Elected.IsZero() {
		return // Peers that only support the epoch's protocol could not decode this evidence.
	}
	// Ignore timeouts for views far in the future. They would displace the timeouts that can be compared with known
	// votes.
	if t.Body.View != types.ViewEra && t.Body.View > m.view+maxViewsAhead || t.Body.Era > m.rec.Era {
		return
	}
	if w.isTooOld(m, types.Slot{Era: t.Body.Era, View: t.Body.View}) || len(w.timeouts[t.Signer]) >= timeoutsPerSigner {
		return
	}
	for _, o := range w.timeouts[t.Signer] {
		if o.Body == t.Body {
			return
		}
	}
	w.timeouts[t.Signer], w.signers = append(w.timeouts[t.Signer], t), w.signers.With(t.Signer)
	by := types.NewBitmap(t.Signer)
	for _, votes := range w.votes[t.Signer] {
		for _, v := range votes {
			if m.underReportsHighQC(v.Body, t.Body) {
				m.accuse(by, v, t)
			}
		}
	}
	for _, q := range w.certs {
		if q.Signers.Has(t.Signer) && m.underReportsHighQC(q.Vote(), t.Body) {
			m.accuse(by, m.asEvidence(q), t)
		}
	}
}

// addTC compares a verified timeout certificate with the known QCs.
func (w *evidenceWindow) addTC(m *Machine, t *types.TC) {
	known := w.tcs[t.Rank()]
	if w.isTooOld(m, types.Slot{Era: t.Era, View: t.View}) || len(known) >= tcsPerRank {
		return
	}
	if slices.ContainsFunc(known, t.Equal) {
		return
	}
	w.tcs[t.Rank()] = append(known, t)
	for _, q := range w.certs {
		w.findUnderReports(m, q, t)
	}
}

// findUnderReports accuses the signers of q whose timeout in t reports an older certificate than the one that q's block
// extends.
func (w *evidenceWindow) findUnderReports(m *Machine, q *types.QC, t *types.TC) {
	for i := range t.Groups {
		g := &t.Groups[i]
		if q.Signers.Intersects(g.Signers) && m.underReportsHighQC(q.Vote(), t.Timeout(g)) {
			m.accuse(q.Signers.And(g.Signers), m.asEvidence(q), &types.TCMsg{TC: *t})
		}
	}
}

// underReportsHighQC reports whether a vote and a timeout of one signer are offense E3: the timeout is for the vote's
// view or a later one in the same epoch, but reports a high QC below the certificate that the voted block extends. The
// commit rule is only safe if no quorum does that (see safety.go).
func (m *Machine) underReportsHighQC(v types.Vote, t types.Timeout) bool {
	at := types.Rank{Epoch: t.Epoch, Era: t.Era, View: t.View}
	return t.High.Less(v.Justify) && !at.Less(v.Slot.Rank()) && t.Epoch == v.Slot.Epoch &&
		m.rules.bindsTimeouts(m, v.Slot, t.Era)
}

func (m *Machine) accuse(who types.Bitmap, a, b types.Message) {
	m.out.add(Accuse{E3, a.Epoch(), who, a, b, m.rec.Elected})
}

// asEvidence wraps a certificate as evidence. If it is from the chain (lane) that won a fallback era, the common coin
// that proves the win is attached.
func (m *Machine) asEvidence(q *types.QC) *types.QCMsg {
	if q.Slot.Lane != 0 && isEndorsed(m, q) {
		return &types.QCMsg{QC: *q, Coin: m.coinFor(q)}
	}
	return &types.QCMsg{QC: *q}
}

// bindsTimeouts reports whether a vote in slot s sets a minimum for the high QC in its signer's timeouts in the given
// era. A vote for the second block of a fallback lane (one operator's chain) only does so in later eras, and only if
// the coin elected that lane.
func bindsTimeouts(m *Machine, s types.Slot, era types.Era) bool {
	if s.Lane == 0 || s.View == 1 {
		return true
	}
	return era > s.Era && (m.isElected(s) || m.rec.Elected.Of(s.Era) == s.Lane)
}

// sweep periodically drops messages of old views.
func (w *evidenceWindow) sweep(era types.Era, v types.View) {
	if v < w.sweptView+windowViews/4 {
		return
	}
	w.sweptView = v
	w.drop(func(s types.Rank) bool { return s.Era == era && s.View+windowViews < v })
}

// sweepEras drops messages of old eras.
func (w *evidenceWindow) sweepEras(era types.Era) {
	w.sweptView = 0
	w.drop(func(s types.Rank) bool { return s.Era+windowEras < era })
}

func (w *evidenceWindow) drop(old func(types.Rank) bool) {
	for _, slots := range w.votes {
		for s := range slots {
			if old(s.Rank()) {
				delete(slots, s)
			}
		}
	}
	for s := range w.proposals {
		if old(s.Rank()) {
			delete(w.proposals, s)
		}
	}
	for s := range w.certs {
		if old(s.Rank()) {
			delete(w.certs, s)
		}
	}
	for r := range w.tcs {
		if old(r) {
			delete(w.tcs, r)
		}
	}
	for i, list := range w.timeouts {
		kept := list[:0]
		for _, t := range list {
			if !old(types.Rank{Era: t.Body.Era, View: t.Body.View}) {
				kept = append(kept, t)
			}
		}
		w.timeouts[i] = kept
	}
}
