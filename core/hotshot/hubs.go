package hotshot

import (
	"cmp"
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// In an epoch with hubs, a leaf only exchanges messages with the hubs of its group (docs/internals/hubs.md). This file
// sends proposals, certificates and handovers down to the leaves. hubs_votes.go and hubs_timeouts.go send signatures
// up, and hubs_header.go has the header fields.
//
// Safety does not depend on the hubs. They only forward messages and add up signatures, every receiver verifies those,
// and every certificate needs a quorum of the whole stake. Each message goes through all hubs of a group, so a hub that
// withholds messages is no worse than an offline one. If too many hubs fail, a fallback era over gossip draws new
// ones (gossip.go).

// hubState is this node's part in the current era of an epoch with hubs. It is the zero value in other epochs.
type hubState struct {
	all    *committee.Hubs
	isHub  bool                  // A hub also serves its leaves while it cannot sign.
	groups []int                 // the groups that this node serves
	leaves []types.OperatorIndex // the leaves of those groups, in the order in which they are served
	// forgers have sent a vote or an aggregate with an invalid signature in this epoch. Their votes are ignored, so
	// each of them can make this node search for invalid signatures only once.
	forgers  types.Bitmap
	heard    types.Bitmap                              // the hubs that have sent this node a vote or an aggregate
	timeouts map[types.OperatorIndex]*types.TimeoutMsg // the highest timeout of each member of those groups
	answerMs map[types.OperatorIndex]uint64            // when each lagging operator was last sent a certificate
	view     hubView
}

// hubView is a hub's state for the current view.
type hubView struct {
	unserved  map[types.Hash]*types.ProposalMsg // proposals that wait for their payloads
	served    []types.Hash                      // proposals that the leaves are being sent, or have been sent
	upload    ServeLeaves                       // the last of those, with the leaves that still wait for it
	announced bool                              // the leaves have been sent the certificate that started the view
	late      bool                              // TimerLeader has fired, so the proposer gets the aggregates too
	gathering bool                              // TimerGather is set
	timeouts  groupTimeouts
}

// firstQuarter is the quarter of its leaves that the hub in each seat of a group serves first. The upload is slow, so
// the hubs start with different leaves. The first seat gets the proposal first, and has time for two quarters.
var firstQuarter = [committee.HubsPerGroup]int{0, 2, 3, 1}

// A hub sends a proposal to leavesPerPortion leaves at a time, up to portionsPerTau times per view timeout. With the
// default timeout and 14,000 operators, that just fills an uplink of 50 Mbit/s.
const (
	leavesPerPortion = 64
	portionsPerTau   = 48
)

// joinHubs sets this node's role in the era that it has just entered.
func (m *Machine) joinHubs(member bool) {
	all := m.rules.hubsInEra(committee.HubsOf(m.committee), m.rec.Era)
	if m.hubs = (hubState{all: all, isHub: member && all.Has(m.self), forgers: m.hubs.forgers}); all != nil {
		m.joinGossip(member)
	}
	if m.hubs.isHub {
		m.hubs.groups, m.hubs.leaves = all.Serves(m.self), all.Leaves(m.self)
		seat := slices.Index(all.Of(m.hubs.groups[0]), m.self)
		at := firstQuarter[seat] * len(m.hubs.leaves) / committee.HubsPerGroup
		m.hubs.leaves = slices.Concat(m.hubs.leaves[at:], m.hubs.leaves[:at])
		m.serveLargeStakesFirst()
		m.hubs.timeouts = map[types.OperatorIndex]*types.TimeoutMsg{}
		m.hubs.answerMs = map[types.OperatorIndex]uint64{}
	}
}

// serveLargeStakesFirst moves the leaves with at least twice the average stake to the front, because a quorum needs
// them most. The other leaves keep their order, which differs between the hubs of a group.
func (m *Machine) serveLargeStakesFirst() {
	step := 3 * max(1, m.committee.Quorum()/types.Weight(len(m.weights))) // A quorum is two thirds of the stake.
	slices.SortStableFunc(m.hubs.leaves, func(a, b types.OperatorIndex) int {
		return cmp.Compare(m.weights[b]/step, m.weights[a]/step)
	})
}

// usesHubs reports whether the current epoch has hubs.
func (m *Machine) usesHubs() bool { return m.hubs.all != nil }

// ownHubs returns the hubs of this node's group. The node must be a member.
func (m *Machine) ownHubs() []types.OperatorIndex { return m.hubs.all.Of(m.hubs.all.GroupOf(m.self)) }

// groupServing returns an operator's group, and whether this node serves it.
func (h *hubState) groupServing(i types.OperatorIndex) (int, bool) {
	if !h.isHub {
		return 0, false
	}
	g := h.all.GroupOf(i)
	return g, slices.Contains(h.groups, g)
}

// startHubView resets a hub's state for a new view. The leaves usually learn of the view from its proposal. Sending
// them the certificate first would delay that proposal, so the hub only does so if the proposal is late.
func (m *Machine) startHubView() {
	if !m.hubs.isHub || !m.rec.Era.Steady() {
		return
	}
	m.serveLeaves(len(m.hubs.leaves)) // A leaf needs the last view's block and share, even if it is too late to vote.
	m.hubs.view = hubView{}
	s, waitMs := m.slotOf(m.view), m.cfg.TauMs/4
	if followsView(s, m.rec.HighQC.Slot) {
		waitMs = m.cfg.TauMs / 2 // The proposal has probably arrived, and only its payload is missing.
	}
	m.out.add(SetTimer{Timer{TimerLeader, s}, waitMs})
}

// viewCertificate returns the certificate that started the current view, or nil in the first view of an epoch.
func (m *Machine) viewCertificate() types.Message {
	if viewAfter(m.rec.HighQC.Slot) == m.slotOf(m.view) && !m.rec.HighQC.Slot.IsHandOver() {
		return &types.QCMsg{QC: m.rec.HighQC}
	}
	if tc := m.rec.HighTC; tc != nil {
		return &types.TCMsg{TC: *tc}
	}
	return nil
}

// announceView sends the certificate that started the current view to this hub's leaves, unless they have been sent it
// or a proposal. If no proposal has arrived, the leader gets it too, because a faulty hub may have left the leader out.
func (m *Machine) announceView() {
	v, cert := &m.hubs.view, m.viewCertificate()
	if !m.hubs.isHub || cert == nil || v.announced || len(v.served) > 0 {
		return
	}
	v.announced = true
	if m.highestProposal < m.view {
		m.sendToOthers(cert, []types.OperatorIndex{m.leaderOn(m.head(), m.slotOf(m.view))})
	}
	m.sendToOthers(cert, m.hubs.leaves)
}

// sendToHubs sends a message to the other hubs. The upload takes a while, so the given hub gets it first.
func (m *Machine) sendToHubs(msg types.Message, first types.OperatorIndex) {
	if to := m.hubsStartingAt(first); len(to) > 0 {
		m.out.add(Send{to, msg})
	}
}

// hubsStartingAt returns the other hubs, starting with first. The rest are ordered by seat, so that the first quarter
// of an upload reaches every group.
func (m *Machine) hubsStartingAt(first types.OperatorIndex) (to []types.OperatorIndex) {
	all, listed := m.hubs.all, types.NewBitmap(m.self)
	add := func(i types.OperatorIndex) {
		if !listed.Has(i) {
			to, listed = append(to, i), listed.With(i)
		}
	}
	add(first)
	for seat := range all.Of(0) {
		for g := range all.Groups() {
			add(all.Of((int(first) + g) % all.Groups())[seat])
		}
	}
	return to
}

// proposeToHubs sends this node's signed proposal to the other hubs, and then to its own leaves.
func (m *Machine) proposeToHubs(p *types.ProposalMsg, hash types.Hash) {
	m.out.add(Relay{To: m.hubsStartingAt(m.nextLeader(p.Block.Slot)), Proposal: p, First: true})
	m.holdForLeaves(p, hash)
}

// holdForLeaves retains a proposal of the current view until this hub has its payload.
func (m *Machine) holdForLeaves(p *types.ProposalMsg, hash types.Hash) {
	v := &m.hubs.view
	if !m.hubs.isHub || p.Block.Slot != m.slotOf(m.view) || slices.Contains(v.served, hash) || v.unserved[hash] != nil {
		return
	}
	if v.unserved == nil {
		v.unserved = map[types.Hash]*types.ProposalMsg{}
	}
	v.unserved[hash] = p
}

// serveGroups passes proposals down and votes up. It runs after each event.
func (m *Machine) serveGroups() {
	if !m.hubs.isHub {
		return
	}
	v := &m.hubs.view
	for _, n := range m.candidates {
		if p := v.unserved[n.hash]; p != nil && n.isAvailable {
			delete(v.unserved, n.hash)
			m.serveLeaves(len(m.hubs.leaves)) // Finish the upload of the view's other proposal, if it has one.
			v.served = append(v.served, n.hash)
			v.upload = ServeLeaves{To: slices.Clone(m.hubs.leaves), Proposal: p, Hash: n.hash}
			m.serveLeaves(leavesPerPortion)
		}
	}
	m.gatherVotes(false)
}

// serveLeaves sends the proposal that is being uploaded to at most limit further leaves, and schedules the others. It
// skips the leaves that have voted for it in the meantime, because those have it from another hub.
func (m *Machine) serveLeaves(limit int) {
	u := &m.hubs.view.upload
	u.To = slices.DeleteFunc(u.To, func(i types.OperatorIndex) bool {
		return m.hasVoteOf(i, u.Proposal.Block.Slot, u.Hash)
	})
	if n := min(limit, len(u.To)); n > 0 {
		m.out.add(ServeLeaves{To: u.To[:n:n], Proposal: u.Proposal, Hash: u.Hash})
		u.To = u.To[n:]
	}
	if len(u.To) > 0 {
		m.out.add(SetTimer{Timer{TimerServe, u.Proposal.Block.Slot}, max(1, m.cfg.TauMs/portionsPerTau)})
	}
}

// cameThroughHub reports whether a peer has forwarded another operator's message in an epoch with hubs. This node may
// then have no connection to the author.
func (m *Machine) cameThroughHub(from Peer, e types.Epoch, author types.OperatorIndex) bool {
	com, known := m.committeeOf(e)
	return known && committee.HubsOf(com) != nil && from != PeerOf(com.Operator(author))
}

// handOverEffect returns the effect that passes a handover on. With hubs, the hub that completes it sends it to the
// other hubs, and each hub sends it to its leaves. New members get it with the first proposal of their epoch.
func (m *Machine) handOverEffect(from Peer, h *types.HandOverMsg) Effect {
	switch {
	case !m.usesHubs():
		return Broadcast{h}
	case m.hubs.isHub && from == "":
		return PassHandOver{To: slices.Concat(m.hubsStartingAt(m.self), m.hubs.leaves), HandOver: h}
	}
	return PassHandOver{To: m.hubs.leaves, HandOver: h}
}
