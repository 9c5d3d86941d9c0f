package hotshot

import (
	"fmt"
	"maps"
	"math/bits"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// This file reveals the coin in an epoch with hubs (Rule R10). Tosses cannot be added up, and those of a large
// committee are too many to attach to timeouts and blocks. Each member therefore computes the lane itself and signs it.
// A quorum of those signatures is the coin's certificate. The coin has one value, so a certificate for another lane
// would have no honest signer.

// hasDealtCoin reports whether the current epoch's coin is dealt, even if this node lacks the dealing. Such a node must
// not sign the lane of the drawn coin.
func (m *Machine) hasDealtCoin() bool {
	return m.committee.Dealt() != nil || !m.forks.tip.agendaFor(m.rec.Epoch).Now.Coin.IsZero()
}

// electedLane returns the lane that wins the current fallback era, or zero if this node does not know it yet.
func (m *Machine) electedLane() types.Lane {
	e := &m.gossip.era
	if e.elected == 0 && !m.rules.hasDealtCoin(m) {
		e.elected = m.committee.Drawn(m.rec.Era)
	}
	return e.elected
}

// signCoinShare signs this node's toss, or the lane if the coin is drawn.
func (m *Machine) signCoinShare() {
	switch {
	case !m.usesHubs():
		m.sign(coinStatement(m.committee, m.rec.Epoch, m.rec.Era))
	case m.rules.hasDealtCoin(m):
		m.sign(types.Toss{Epoch: m.rec.Epoch, Era: m.rec.Era})
	default:
		m.signElection()
	}
}

func (m *Machine) signElection() {
	m.sign(types.Election{Epoch: m.rec.Epoch, Era: m.rec.Era, Lane: m.electedLane()})
}

// firstCoinBuilders is the number of members that build the coin's certificate as soon as they can.
const firstCoinBuilders = 16

func coinTurn(position uint64) int { return bits.Len64(position / firstCoinBuilders) }

// awaitsCoinTurn reports whether a collection with a quorum is an election whose certificate this node may not build
// yet, and then sets the timer. The number of members whose turn has come doubles with each half of a view timeout.
//
// The others get a certificate over gossip. Each member attaches its certificate to its next timeout, and with 14,000
// operators, a hub would need a whole view timeout to verify a different one for each leaf.
func (m *Machine) awaitsCoinTurn(c *collection) bool {
	if _, ok := c.body.(types.Election); !ok {
		return false
	}
	if c.quorumMs == 0 {
		c.quorumMs = m.nowMs
	}
	turn := m.rules.coinTurn(m.turnPosition(c.slot, uint64(m.committee.N())))
	if m.hasPassed(c.quorumMs, uint64(turn)*m.cfg.TauMs/2) {
		return false
	}
	m.setGossipTimer()
	return true
}

// joinTosses merges lists of tosses that have no signer in common.
func joinTosses(lists []*types.TossesMsg) *types.TossesMsg {
	all, of := &types.TossesMsg{Body: lists[0].Body}, map[types.OperatorIndex]types.Signature{}
	for _, list := range lists {
		for k, i := range slices.Collect(list.Signers.All()) {
			of[i] = list.Tosses[k]
		}
	}
	for _, i := range slices.Sorted(maps.Keys(of)) {
		all.Signers, all.Tosses = all.Signers.With(i), append(all.Tosses, of[i])
	}
	return all
}

// computeElection signs the elected lane once the groups' tosses are enough to compute it.
func (m *Machine) computeElection(c *collection) error {
	e, dealt := &m.gossip.era, m.committee.Dealt()
	if e.elected != 0 || dealt == nil || c.weight < m.committee.Blocking() {
		return nil
	}
	count := 0
	for _, best := range c.best {
		count += signersIn(best.msg).Count()
	}
	all := types.TossesMsg{Tosses: make([]types.Signature, 0, count)}
	for _, best := range c.best { // The groups are in ascending order, so the tosses are too.
		if group, ok := best.msg.(*types.TossesMsg); ok {
			all.Signers, all.Tosses = all.Signers.Or(group.Signers), append(all.Tosses, group.Tosses...)
		}
	}
	if !dealt.Enough(all.Signers) {
		return nil
	}
	value, err := dealt.Value(all.Signers, all.Tosses)
	if err != nil {
		return fmt.Errorf("%w: find the coin of verified tosses: %w", ErrState, err)
	}
	if e.elected = e.lanes.Elect(value); m.canSign {
		m.signElection()
	}
	return nil
}
