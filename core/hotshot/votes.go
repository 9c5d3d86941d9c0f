package hotshot

import (
	"cmp"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// Limits on retained votes.
const (
	maxViewsAhead = 64 // votes and proposals that are further ahead are rejected
	// copiesPerVoter limits the unverified signatures that are kept per sender and statement. At most one of them is
	// valid.
	copiesPerVoter = 4
)

// ballot counts the votes of one slot.
type ballot struct {
	tallies []*tally
	called  bool // the missing voters have been asked for their votes (route_tree.go)
}

// tally collects the votes for one statement until the certificate is built.
type tally struct {
	vote        types.Vote
	firstSender types.OperatorIndex // sender of the first vote
	sinceMs     uint64              // when the first vote arrived
	parts       []part
	signers     types.Bitmap // union of the signers of all votes and aggregates
	weight      types.Weight // stake of signers, an upper bound until the votes are verified
	certifying  bool         // a Certify effect is pending
	askedMs     uint64       // when that effect was issued
	timerSet    bool         // TimerCert is set
	broadcast   bool         // broadcast is set if the certificate must be broadcast once it is built (Rule R3).
	subtree     subtreeProgress
	groups      map[int]*groupVotes // the votes of each group that this hub serves
	asked       []part              // parts at the time of the last Certify effect, in an epoch with hubs
}

// part is a single vote, or several votes that a node of the aggregation tree has combined.
type part struct {
	types.Part
	by   types.OperatorIndex // the operator that sent it
	from Peer
	size int // number of signers
	// groupWeight is the stake of a hub's aggregate, and group is the group of its signers. Both are zero otherwise.
	groupWeight types.Weight
	group       int
}

// voteForCandidates votes for each pending proposal that meets all conditions for a vote (Rule R3, or Rule R9 in a
// fallback era).
func (m *Machine) voteForCandidates() {
	for _, n := range m.candidates {
		if n.isVoted {
			continue
		}
		s := n.block.Slot
		if !n.isAvailable || !m.mayVote(s) || !m.rules.justified(n.block) || !m.matchesLocalView(n) {
			continue
		}
		if s.Era.Steady() {
			m.out.dropSigns(isSteadyVote) // a restart may have requested the previous view's vote again
			m.sign(m.rec.recordVote(&m.rules, n.block, n.hash))
			m.preparePayload(n)
		} else {
			n.isVoted = true
			m.sign(m.rec.recordLaneVote(&m.rules, n.block, n.hash))
		}
	}
}

// mayVote reports whether this node may vote in slot s. It applies Rule R3 in an era with leaders, and Rule R9 in a
// fallback era.
func (m *Machine) mayVote(s types.Slot) bool {
	if s.Era.Steady() {
		return m.rules.mayVote(&m.rec, m.view, s)
	}
	return m.rules.mayVoteLane(&m.rec, s)
}

// onVoted handles a vote, an aggregate or a vote request. Its signatures have not been checked yet.
func (m *Machine) onVoted(from Peer, msg types.Message) {
	switch msg := msg.(type) {
	case *types.VoteMsg:
		m.addVote(from, msg)
	case *types.PartMsg:
		m.onPart(from, msg)
	case *types.GroupVotesMsg:
		m.onGroupVotes(from, msg)
	case *types.VoteRequestMsg:
		m.onVoteCall(msg)
	}
}

// addVote checks a vote for slashable conflicts, and counts it if this node builds the certificate or forwards the
// vote.
func (m *Machine) addVote(from Peer, v *types.VoteMsg) {
	s := v.Body.Slot
	if !m.isTimely(from, s) || m.ignoresVotesOf(v.Signer) {
		return
	}
	if m.hubs.all.Has(v.Signer) {
		m.hubs.heard = m.hubs.heard.With(v.Signer)
	}
	m.evidence.addVote(m, v)
	m.checkSuspendedVote(v)
	if makes, _ := m.collectsVotes(v.Body); makes || m.routeOf(s).keeps(m, s, v.Signer) {
		one := types.Part{Signers: types.NewBitmap(v.Signer), Sig: v.Sig}
		m.addPart(v.Body, part{Part: one, by: v.Signer, from: from, size: 1})
	}
}

// isTimely rejects votes from other eras, and from views that are too far ahead.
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
		return // too late to be useful
	}
	if t := m.tallyOf(v, p.by); t != nil && t.add(p, m.weights) {
		m.addToGroup(t, &p)
		m.certifyIfDue(t)
	}
}

// tallyOf returns the tally for a vote that an operator has sent, or nil if that operator may not open it.
func (m *Machine) tallyOf(v types.Vote, by types.OperatorIndex) *tally {
	if m.ballots[v.Slot] == nil {
		m.ballots[v.Slot] = &ballot{}
	}
	return m.ballots[v.Slot].tallyOf(v, by, m.nowMs)
}

// tallyOf returns the tally for v, creating it if necessary. Each sender may create only one tally per slot, so a
// Byzantine sender cannot displace honest votes by voting for made-up blocks. It returns nil if the sender has already
// created one.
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
	if t.signers.Intersects(p.Signers) { // a vote or aggregate with only new signers cannot be a duplicate
		copies := 0
		for i := range t.parts {
			if o := &t.parts[i]; o.by == p.by && o.groupWeight == 0 {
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

// disjoint selects votes and aggregates that have no signer in common, largest first. A single vote can therefore fill
// the gap that a missing or invalid aggregate leaves, but never displaces a valid aggregate.
func (t *tally) disjoint(weights []types.Weight) (parts []types.Part, sum tally) {
	order := slices.Clone(t.parts)
	slices.SortStableFunc(order, func(a, b part) int {
		return cmp.Or(cmp.Compare(b.groupWeight, a.groupWeight), b.size-a.size)
	})
	for i := range order {
		if p := &order[i]; !sum.signers.Intersects(p.Signers) {
			sum.count(p, weights)
			parts = append(parts, p.Part)
		}
	}
	return parts, sum
}

// certifyIfDue requests the certificate once the tally has a quorum. The next leader does so immediately, as does every
// node if votes are broadcast. The block's proposer only does so if the next proposal does not arrive in time.
func (m *Machine) certifyIfDue(t *tally) {
	s := t.vote.Slot
	route := m.routeOf(s)
	route.tallied(m, t)
	builds, next := m.collectsVotes(t.vote)
	switch {
	case t.certifying || t.weight < m.committee.Quorum() || !builds:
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

// owesCertificate reports whether this node proposed the block and the next leader has not extended it yet. The
// proposer must then still be ready to broadcast the certificate. Other nodes may lack it, because each node decides
// for itself whether to broadcast its vote (Rule R3).
func (m *Machine) owesCertificate(v types.Vote) bool {
	n := m.forks.nodes[v.Block]
	return v.Slot.Lane == 0 && n != nil && n.block.Header.Proposer == m.self && !m.leadsAfter(n) &&
		m.highestProposal <= v.Slot.View
}

// awaitSuccessor gives the next leader half of the view timeout to propose (Rule R3). If the votes arrived late, the
// wait is shorter, so that the last eighth of the view remains for broadcasting the certificate before others time out.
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
		if t.certifying, t.askedMs = true, m.nowMs; m.usesHubs() {
			t.asked = slices.Clone(t.parts)
		}
		m.out.add(Certify{Vote: t.vote, Parts: parts})
	}
}

// onCertTimer broadcasts the certificate of this node's block if the next leader has not proposed (Rule R3). The block
// is then not lost if that leader is offline.
func (m *Machine) onCertTimer(s types.Slot) {
	b := m.ballots[s]
	if b == nil || !m.isCurrent(s.Epoch, s.Era) || m.highestProposal > s.View || m.view > s.View+1 {
		return
	}
	if q := m.rec.HighQC; q.Slot == s {
		m.sendQC(&q)
		return
	}
	for _, t := range b.tallies {
		if t.weight >= m.committee.Quorum() {
			t.broadcast = true
			m.requestQC(t)
		}
	}
}

// onCertified handles the response to Certify.
func (m *Machine) onCertified(e Certified) error {
	if e.Alive {
		m.onSuspendedVoteChecked(e)
		return nil
	}
	b := m.ballots[e.Vote.Slot]
	if b == nil {
		return nil // the view has ended
	}
	i := slices.IndexFunc(b.tallies, func(t *tally) bool { return t.vote == e.Vote })
	if i < 0 {
		return nil
	}
	t := b.tallies[i]
	if e.Combine && m.usesHubs() {
		m.onGroupSum(t, e)
		return nil
	}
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
		m.sendQC(q)
	}
	if len(t.parts) == 0 { // With hubs, their senders may have been found to be forgers in the meantime.
		return m.onQC("", q)
	}
	return m.onQC(t.parts[0].from, q)
}

func (m *Machine) dropForged(t *tally, bad []types.Part) {
	m.noteForgers(t, bad)
	m.dropParts(t, bad)
	switch {
	case len(bad) == 0:
		// The caller could not identify the invalid votes. Keep them all, and retry when the next vote arrives.
	case t.broadcast:
		m.onCertTimer(t.vote.Slot)
	default:
		m.certifyIfDue(t)
		m.routeOf(t.vote.Slot).votesLost(m, t.vote.Slot)
	}
}

// dropParts removes the votes and aggregates with invalid signatures, and reports the peers that sent them. With hubs,
// it also removes everything else that those peers have sent.
func (m *Machine) dropParts(t *tally, bad []types.Part) {
	kept := t.parts[:0]
	for _, p := range t.parts {
		if containsPart(bad, p.Part) || m.ignoresVotesOf(p.by) {
			m.hubs.forgers = m.hubs.forgers.With(p.by)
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

func containsPart(list []types.Part, p types.Part) bool {
	return slices.ContainsFunc(list, func(o types.Part) bool {
		return o.Sig == p.Sig && slices.Equal(o.Signers, p.Signers)
	})
}

func (m *Machine) sweepBallots() {
	for s := range m.ballots {
		if s.View+1 < m.view {
			delete(m.ballots, s)
		}
	}
}
