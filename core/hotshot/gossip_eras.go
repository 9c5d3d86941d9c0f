package hotshot

import (
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// This file ends the eras of an epoch with hubs (docs/internals/gossip.md). Complaints replace Rule R7, and only drawn
// operators have a lane (Rules R9 and R10).

const (
	// stalledTaus is the time without a commit after which a node complains, as a multiple of the view timeout. It
	// allows for a run of offline leaders.
	stalledTaus = 12
	// laneTaus is the time after which a node reveals the coin although too few drawn lanes are done. Each draw adds
	// one more view timeout.
	laneTaus = 8
)

// gossipEra is the state of gossip for the current era.
type gossipEra struct {
	sinceMs     uint64
	sums        map[types.Slot][]*collection
	collections []*collection // the values of sums, oldest first

	progressMs uint64        // when this node last committed a block of this era or an earlier one
	complained bool          // this node has requested the signature for its complaint
	complaints *types.SumMsg // enough complaints to end the era, or nil

	lanes     *committee.Lanes // nil in a steady era
	elected   types.Lane       // see electedLane
	ticks     int              // the number of view timeouts that this node has spent in the fallback era
	proposals []hashedProposal // proposals that are passed on once their payloads are stored
}

// gossipRoute publishes each vote for a lane in the voter's group.
type gossipRoute struct{ directRoute }

func (gossipRoute) send(m *Machine, v *types.VoteMsg) { m.publishStatement(v.Body, v.Sig) }

// noteProgress records that a block of slot s is final. If that is from a later era, this node has missed a coin. It
// then complains at once, because its neighbors respond with the coin.
func (m *Machine) noteProgress(s types.Slot) {
	if m.gossip.era.progressMs = m.nowMs; s.Epoch == m.rec.Epoch && s.Era > m.rec.Era {
		m.gossip.era.progressMs = 0
	}
}

// hubsHaveFailed reports whether this node has a reason to complain in a steady era.
func (m *Machine) hubsHaveFailed() bool {
	return m.nowMs >= m.gossip.era.progressMs+stalledTaus*m.cfg.TauMs || m.rules.omitsOverdue(m)
}

// checkHubs complains if the hubs have failed, and times out the era once enough operators have complained.
func (m *Machine) checkHubs() error {
	e := &m.gossip.era
	if !m.usesHubs() || !m.rec.Era.Steady() {
		return nil
	}
	if e.progressMs = min(e.progressMs, m.nowMs); m.hubsHaveFailed() {
		if !e.complained {
			m.sign(types.Complaint{Epoch: m.rec.Epoch, Era: m.rec.Era})
		}
		e.complained = true
		m.setGossipTimer()
	}
	if e.complaints == nil {
		return nil
	}
	m.publish(e.complaints, repeatTaus)
	return m.timeOutEra(HubsFailed)
}

// isMajority reports whether complaints with the given stake end an era. Complaints do not expire, so with the usual
// third, faulty operators would only have to wait until a few honest ones have had an outage.
func isMajority(stake, quorum types.Weight) bool { return 4*stake > 3*quorum }

func (m *Machine) endsEra(complainers types.Bitmap) bool {
	return m.rules.endsEra(m.stakeOf(complainers), m.committee.Quorum())
}

// isCertified reports whether this node knows a certificate for a collection's statement. The other certificates end
// the era, which drops its collections.
func (m *Machine) isCertified(c *collection) bool {
	if _, complaint := c.body.(types.Complaint); complaint {
		return m.gossip.era.complaints != nil
	}
	q := m.lanes.best[c.slot.Lane]
	return q != nil && q.Slot.View >= c.slot.View
}

// certifySums builds and applies the certificate for a collection, once its aggregates have enough stake. Only a lane's
// owner builds that lane's certificates.
func (m *Machine) certifySums(c *collection) error {
	if c.body == nil && !c.slot.Era.Steady() {
		return m.computeElection(c)
	}
	enough := c.weight >= m.committee.Quorum()
	if _, complaint := c.body.(types.Complaint); complaint {
		enough = m.rules.endsEra(c.weight, m.committee.Quorum())
	}
	if !enough || m.isCertified(c) || c.slot.Lane != 0 && (!m.canSign || c.slot.Lane != types.LaneOf(m.self)) {
		return nil
	}
	var parts []types.Message
	for _, best := range c.best {
		parts = append(parts, best.msg)
	}
	all, err := m.addUp(parts)
	switch all := all.(type) {
	case *types.TimeoutPartMsg:
		return m.applyTimeouts(&all.Part)
	case *types.SumMsg:
		return m.applySum(all)
	}
	return err
}

// applySum applies an aggregate that has enough stake for a certificate.
func (m *Machine) applySum(sum *types.SumMsg) error {
	switch s := sum.Body.(type) {
	case types.Vote:
		return m.onQC("", &types.QC{Slot: s.Slot, Block: s.Block, Justify: s.Justify, Signers: sum.Signers,
			Sig: sum.Sig})
	case types.Election:
		return m.onCoin("", &types.CoinCert{Epoch: s.Epoch, Era: s.Era, Lane: s.Lane, Signers: sum.Signers,
			Sigs: []types.Signature{sum.Sig}}, nil)
	}
	m.gossip.era.complaints = sum
	return nil
}

// publishEraTimeout publishes this node's era timeout, in the form of an aggregate.
func (m *Machine) publishEraTimeout(t *types.TimeoutMsg) error {
	var one timeoutSum
	one.addTimeout(t)
	part, err := m.aggregateTimeouts(&one, types.ViewEra)
	if part != nil {
		m.publishSignature(&types.TimeoutPartMsg{Part: *part})
	}
	return err
}

// hasLane reports whether a lane exists in the current fallback era.
func (m *Machine) hasLane(lane types.Lane) bool {
	return !m.usesHubs() || m.rules.hasLane(m.gossip.era.lanes, types.OperatorIndex(lane-1))
}

// lanesAreDone reports whether enough lanes are done to reveal the coin (Rule R10).
func (m *Machine) lanesAreDone() bool {
	if m.usesHubs() {
		return m.gossip.era.lanes.AreDone(m.lanes.done)
	}
	w, err := m.committee.Weight(m.lanes.done)
	return err == nil && w >= m.committee.Quorum()
}

// hasWaitedForLanes reports whether the coin is revealed after the given number of view timeouts, because the drawn
// lanes may all be faulty. If every operator has a lane, a quorum of them is honest, and no timing is assumed.
func hasWaitedForLanes(lanes *committee.Lanes, ticks int) bool {
	return lanes.Draws() > 0 && ticks >= laneTaus+lanes.Draws()
}

// onLaneTimer counts one view timeout of a fallback era.
func (m *Machine) onLaneTimer() {
	e := &m.gossip.era
	if e.ticks++; m.usesHubs() && m.rules.hasWaitedForLanes(e.lanes, e.ticks) {
		m.revealCoin()
	}
}

// holdLaneProposal retains an accepted proposal of a lane until passOnLanes has published it.
func (m *Machine) holdLaneProposal(p *types.ProposalMsg, hash types.Hash) {
	e := &m.gossip.era
	if m.usesHubs() && p.Block.Slot.Lane != 0 && m.isCurrent(p.Epoch(), p.Block.Slot.Era) &&
		!slices.ContainsFunc(e.proposals, func(o hashedProposal) bool { return o.hash == hash }) {
		e.proposals = append(e.proposals, hashedProposal{p, hash})
	}
}

// passOnLanes publishes the proposals whose payloads this node has, so that its neighbors can fetch those from it.
func (m *Machine) passOnLanes() {
	e := &m.gossip.era
	e.proposals = slices.DeleteFunc(e.proposals, func(p hashedProposal) bool {
		n := m.forks.nodes[p.hash]
		if n == nil || !n.isAvailable {
			return false
		}
		m.publish(p.msg, forwardTaus)
		return true
	})
}
