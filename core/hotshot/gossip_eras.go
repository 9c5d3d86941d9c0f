package hotshot

import (
	"fmt"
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

// noteProgress records that a block is final. If that is from a later era, this node has missed a coin. It then
// complains at once, because its neighbors respond with the coin.
func (m *Machine) noteProgress(b *types.Block) {
	switch {
	case b.Slot.Epoch == m.rec.Epoch && b.Slot.Era > m.rec.Era:
		m.gossip.era.progressMs = 0
	case m.rules.isRecent(m, b):
		m.gossip.era.progressMs = m.nowMs
	}
}

// isRecent reports whether a final block counts as progress. One with an old timestamp does not, because leaders could
// otherwise censor by stopping the rounds of overdue batches.
func (m *Machine) isRecent(b *types.Block) bool {
	return b.Header.TimestampMs+stalledTaus*m.cfg.TauMs > m.nowMs
}

// hubsHaveFailed reports whether this node has a reason to complain in a steady era.
func (m *Machine) hubsHaveFailed() bool {
	return m.nowMs >= m.gossip.era.progressMs+stalledTaus*m.cfg.TauMs || m.rules.omitsOverdue(m) ||
		m.rules.rootHasFailed(m)
}

// rootHasFailed reports whether the epoch root is next, and several views have failed since the last commit. Ethereum
// is then probably unreachable, so only a lane can propose the root (Rule R13), and further leaders would not help.
func rootHasFailed(m *Machine) bool {
	return m.progress.failedViews >= maxFailedViews && m.beforeRoot(m.head())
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
	if c.body == nil {
		return m.certifyEraTimeouts(c)
	}
	if m.awaitsCoinTurn(c) {
		return nil
	}
	var parts []types.Message
	for _, best := range c.best {
		parts = append(parts, best.msg)
	}
	all, err := m.addUp(parts)
	if sum, ok := all.(*types.SumMsg); ok {
		return m.applySum(sum)
	}
	return err
}

// certifyEraTimeouts ends a steady era. Faulty signers can report more ranks than fit in a certificate, so it drops
// those with the least stake. Signatures that cancel out provide no stake to spare.
func (m *Machine) certifyEraTimeouts(c *collection) error {
	var sum timeoutSum
	for _, best := range c.best {
		if timeouts, ok := best.msg.(*types.TimeoutPartMsg); ok {
			sum.addPart(&timeouts.Part)
		}
	}
	spare := c.weight - m.committee.Quorum()
	for _, g := range sum.groups {
		sig, err := m.cfg.Crypto.Aggregate(g.sigs)
		if err != nil {
			return fmt.Errorf("%w: aggregate verified timeouts: %w", ErrState, err)
		}
		if sig == (types.Signature{}) {
			spare -= min(spare, m.stakeOf(g.signers)-m.stakeOf(g.first))
			g.signers, sig = g.first, g.sigs[0]
		}
		g.sigs = []types.Signature{sig}
	}
	sum.dropRareRanks(spare, m.stakeOf)
	return m.certifyTimeouts(&sum, types.ViewEra)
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

// holdLaneProposal retains an accepted proposal of a lane until passOnLanes has published it. If the lane is already
// done, it also repeats that certificate, which the owner has lost if it has restarted.
func (m *Machine) holdLaneProposal(p *types.ProposalMsg, hash types.Hash) {
	e, s := &m.gossip.era, p.Block.Slot
	if !m.usesHubs() || s.Lane == 0 || !m.isCurrent(s.Epoch, s.Era) {
		return
	}
	if q := m.lanes.best[s.Lane]; q != nil && q.Slot.View == 2 {
		m.publish(&types.LaneDoneMsg{Cert: *q}, forwardTaus)
	}
	if !slices.ContainsFunc(e.proposals, func(o hashedProposal) bool { return o.hash == hash }) {
		e.proposals = append(e.proposals, hashedProposal{p, hash})
	}
}

// LanePayloadStored replaces SharesAvailable for a lane's block in an epoch with hubs. The block's hash does not cover
// its namespace table, so any neighbor can have changed that. Namespaces is the table that the commitment binds.
type LanePayloadStored struct {
	Block      types.Hash
	Namespaces []types.Namespace
}

func (LanePayloadStored) event() {}

func (m *Machine) onLanePayload(e LanePayloadStored) {
	if n := m.forks.nodes[e.Block]; n != nil && !slices.Equal(n.block.Namespaces, e.Namespaces) {
		b := *n.block
		n.block, b.Namespaces = &b, e.Namespaces
		m.out.stores = append(m.out.stores, Store{n.block, n.hash})
	}
	m.forks.markAvailable(e.Block)
}

// passOnLanes publishes the proposals whose payloads this node has, so that its neighbors can fetch those from it.
func (m *Machine) passOnLanes() {
	e := &m.gossip.era
	e.proposals = slices.DeleteFunc(e.proposals, func(p hashedProposal) bool {
		n := m.forks.nodes[p.hash]
		if n == nil || !n.isAvailable {
			return false
		}
		checked := *p.msg
		checked.Block = n.block
		m.publish(&checked, forwardTaus)
		return true
	})
}
