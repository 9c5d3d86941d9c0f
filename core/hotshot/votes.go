package hotshot

import (
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// Bounds of what is kept of votes.
const (
	maxViewsAhead  = 64 // votes and proposals further ahead are refused
	copiesPerVoter = 4  // different signatures of one sender under one statement: all but one are forged
)

// ballot counts the votes of one slot.
type ballot struct {
	tallies []*tally
	called  bool // who is missing was asked for its vote (route_tree.go)
}

// tally gathers the votes for one statement until their certificate is due.
type tally struct {
	vote        types.Vote
	firstSender types.OperatorIndex // who sent the first
	sinceMs     uint64              // when
	parts       []part
	signers     types.Bitmap // of all parts
	weight      types.Weight // of signers: a certificate cannot have more
	certifying  bool         // Certify is under way
	askedMs     uint64       // since when
	timerSet    bool         // TimerCert is set
	broadcast   bool         // Rule R3: the certificate goes to everybody
	subtree     subtreeProgress
}

// part is a vote, or what an inner node of the tree made of several.
type part struct {
	types.Part
	by   types.OperatorIndex // who sent it
	from Peer
	size int // of Signers
}

// voteForCandidates. Rule R3, for the proposals of the current view.
func (m *Machine) voteForCandidates() {
	for _, n := range m.candidates {
		s := n.block.Slot
		if !n.isAvailable || !m.mayVote(s) || !m.rules.justified(n.block) || !m.isVisible(n) {
			continue
		}
		if s.Era.Steady() {
			m.out.dropSigns(isSteadyVote) // asked for again after a restart, in the view before
			m.sign(m.rec.recordVote(&m.rules, n.block, n.hash))
			m.complaints.addVote(s.View)
			m.preparePayload(n)
		} else {
			m.sign(m.rec.recordLaneVote(&m.rules, n.block, n.hash))
		}
	}
}

// mayVote: Rule R3 in steady eras, Rule R9 in lanes.
func (m *Machine) mayVote(s types.Slot) bool {
	if s.Era.Steady() {
		return m.rules.mayVote(&m.rec, m.view, s)
	}
	return m.rules.mayVoteLane(&m.rec, s)
}

// onClaim takes in what gathers votes; its signatures are not checked yet.
func (m *Machine) onClaim(from Peer, msg types.Message) {
	switch msg := msg.(type) {
	case *types.VoteMsg:
		m.addVote(from, msg)
	case *types.PartMsg:
		m.onPart(from, msg)
	case *types.VoteRequestMsg:
		m.onVoteCall(msg)
	}
}

// addVote keeps a vote for as long as this node may need it, as leader of its view or of the next, or on the way there.
func (m *Machine) addVote(from Peer, v *types.VoteMsg) {
	s := v.Body.Slot
	if !m.isTimely(from, s) {
		return
	}
	m.evidence.addVote(m, v)
	m.seesVote(v)
	if makes, _ := m.collectsVotes(v.Body); makes || m.routeOf(s).keeps(m, s, v.Signer) {
		m.addPart(v.Body, part{types.Part{Signers: types.NewBitmap(v.Signer), Sig: v.Sig}, v.Signer, from, 1})
	}
}

// isTimely refuses votes of other eras and of views too far ahead.
func (m *Machine) isTimely(from Peer, s types.Slot) bool {
	if !m.isCurrent(s.Epoch, s.Era) {
		m.reject(from, verify.OtherEra)
		return false
	}
	if s.View > m.view+maxViewsAhead {
		m.reject(from, verify.FutureView)
		return false
	}
	return true
}

func (m *Machine) addPart(v types.Vote, p part) {
	if v.Slot.View+1 < m.view {
		return // late
	}
	b := m.ballots[v.Slot]
	if b == nil {
		b = &ballot{}
		m.ballots[v.Slot] = b
	}
	if t := b.tallyOf(v, p.by, m.nowMs); t != nil && t.add(p, m.weights) {
		m.certifyIfDue(t)
	}
}

// tallyOf finds the statement's. Everybody may open one: who invents statements does not crowd out those that others
// vote for.
func (b *ballot) tallyOf(v types.Vote, by types.OperatorIndex, nowMs uint64) *tally {
	opened := false
	for _, t := range b.tallies {
		if t.vote == v {
			return t
		}
		opened = opened || t.firstSender == by
	}
	if opened {
		return nil
	}
	t := &tally{vote: v, firstSender: by, sinceMs: nowMs}
	b.tallies = append(b.tallies, t)
	return t
}

func (t *tally) add(p part, weights []types.Weight) bool {
	if t.signers.Intersects(p.Signers) { // else it is new
		copies := 0
		for i := range t.parts {
			if o := &t.parts[i]; o.by == p.by {
				copies++
				if o.Sig == p.Sig || copies == copiesPerVoter {
					return false
				}
			}
		}
	}
	t.parts = append(t.parts, p)
	t.count(&p, weights)
	return true
}

func (t *tally) count(p *part, weights []types.Weight) {
	for i := range p.Signers.All() {
		if !t.signers.Has(i) {
			t.signers = t.signers.With(i)
			t.weight += weights[i]
		}
	}
}

// disjoint are parts that share no signer, the larger ones first: a single vote fills the hole that a missing or bad
// part leaves, and never keeps a good one out.
func (t *tally) disjoint(weights []types.Weight) (parts []types.Part, sum tally) {
	order := slices.Clone(t.parts)
	slices.SortStableFunc(order, func(a, b part) int { return b.size - a.size })
	for i := range order {
		if p := &order[i]; !sum.signers.Intersects(p.Signers) {
			sum.count(p, weights)
			parts = append(parts, p.Part)
		}
	}
	return parts, sum
}

// certifyIfDue asks for the certificate once its votes are there: at once as the next leader, or when everybody does;
// else as the leader of the view, only when no proposal follows in time.
func (m *Machine) certifyIfDue(t *tally) {
	s := t.vote.Slot
	route := m.routeOf(s)
	route.tallied(m, t)
	makes, next := m.collectsVotes(t.vote)
	switch {
	case t.certifying || t.weight < m.committee.Quorum() || !makes:
	case next:
		m.requestQC(t)
		if m.owesCertificate(t.vote) {
			m.awaitSuccessor(t)
		}
	case m.highestProposal > s.View:
	case route.overdue(m, t):
		t.broadcast = true
		m.requestQC(t)
	default:
		m.awaitSuccessor(t)
	}
}

// owesCertificate reports whether this node proposed a vote's block, and another one has yet to propose on top of it.
// That it has the certificate says nothing of the others: each decides whether votes go to everybody (Rule R3).
func (m *Machine) owesCertificate(v types.Vote) bool {
	n := m.forks.nodes[v.Block]
	return v.Slot.Lane == 0 && n != nil && n.block.Header.Proposer == m.self && !m.leadsAfter(n) &&
		m.highestProposal <= v.Slot.View
}

// awaitSuccessor. Rule R3: the next leader has half of tau to show the certificate (onCertTimer), and less when the
// votes came late: the last eighth of the view is for the certificate to reach those who would give the view up.
func (m *Machine) awaitSuccessor(t *tally) {
	if t.timerSet {
		return
	}
	t.timerSet = true
	latestMs := max(m.viewSinceMs+m.cfg.TauMs-m.cfg.TauMs/8, m.nowMs)
	m.out.add(SetTimer{Timer{TimerCert, t.vote.Slot}, min(m.cfg.TauMs/2, latestMs-m.nowMs)})
}

func (m *Machine) requestQC(t *tally) {
	if best := m.lanes.best[t.vote.Slot.Lane]; t.certifying || !m.rec.HighQC.Rank().Less(t.vote.Slot.Rank()) ||
		best != nil && !best.Rank().Less(t.vote.Slot.Rank()) {
		return
	}
	if parts, sum := t.disjoint(m.weights); sum.weight >= m.committee.Quorum() {
		t.certifying, t.askedMs = true, m.nowMs
		m.out.add(Certify{Vote: t.vote, Parts: parts})
	}
}

// onCertTimer. Rule R3: leader v that sees no proposal of v+1 broadcasts QC(v), so that a dead successor loses nothing.
func (m *Machine) onCertTimer(s types.Slot) {
	b := m.ballots[s]
	if b == nil || !m.isCurrent(s.Epoch, s.Era) || m.highestProposal > s.View || m.view > s.View+1 {
		return
	}
	if q := m.rec.HighQC; q.Slot == s {
		m.out.add(Broadcast{&types.QCMsg{QC: q}})
		return
	}
	for _, t := range b.tallies {
		if t.weight >= m.committee.Quorum() {
			t.broadcast = true
			m.requestQC(t)
		}
	}
}

// onCertified takes the answer to Certify in.
func (m *Machine) onCertified(e Certified) error {
	if e.Alive {
		m.sawVote(e)
		return nil
	}
	b := m.ballots[e.Vote.Slot]
	if b == nil {
		return nil // its view is over
	}
	i := slices.IndexFunc(b.tallies, func(t *tally) bool { return t.vote == e.Vote })
	if i < 0 {
		return nil
	}
	t := b.tallies[i]
	if e.Combine {
		m.onCombined(t, e)
		return nil
	}
	if !t.certifying {
		return nil
	}
	t.certifying = false
	m.pace.noteCertificate(m.nowMs-t.askedMs, m.nowMs)
	if e.QC == nil {
		m.dropForged(t, e.Bad)
		return nil
	}
	q := e.QC.Value()
	if t.broadcast {
		m.out.add(Broadcast{&types.QCMsg{QC: *q}})
	}
	return m.onQC(t.parts[0].from, q)
}

func (m *Machine) dropForged(t *tally, bad []types.Part) {
	m.dropParts(t, bad)
	switch {
	case len(bad) == 0:
		// The shell could not say: the votes stay, the next one asks again.
	case t.broadcast:
		m.onCertTimer(t.vote.Slot)
	default:
		m.certifyIfDue(t)
		m.routeOf(t.vote.Slot).votesLost(m, t.vote.Slot)
	}
}

// dropParts forgets parts whose signatures are bad, and says who sent them.
func (m *Machine) dropParts(t *tally, bad []types.Part) {
	kept := t.parts[:0]
	for _, p := range t.parts {
		if slices.ContainsFunc(bad, func(b types.Part) bool {
			return b.Sig == p.Sig && slices.Equal(b.Signers, p.Signers)
		}) {
			m.reject(p.from, verify.ForgedVote)
		} else {
			kept = append(kept, p)
		}
	}
	t.parts, t.signers, t.weight = kept, nil, 0
	for i := range kept {
		t.count(&kept[i], m.weights)
	}
}

func (m *Machine) sweepBallots() {
	for s := range m.ballots {
		if s.View+1 < m.view {
			delete(m.ballots, s)
		}
	}
}
