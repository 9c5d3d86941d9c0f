package hotshot

import (
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// This file implements Rule R14: timeouts name the lanes that won the earlier fallback eras of their epoch. The
// slashing contract cannot verify a coin, so it judges each signer by the lanes that the signer named itself.
//
// A node learns the lanes from its coins, and from TCs for the eras that it missed. All signers of a TC name the same
// lanes, so these are the true ones unless a whole quorum is Byzantine. Even then, an honest key cannot be slashed,
// because it leaves an era in which it voted for second blocks only with that era's coin (Rule R8).

// namesLanes reports whether Rule R14 applies to the current epoch.
func (m *Machine) namesLanes() bool {
	return m.epochOpen && m.committee.Protocol() >= types.ProtocolElected
}

// election is what the timeouts of one era name.
type election struct {
	lanes types.ElectedLanes
	root  types.Hash
}

// electionOf returns what the timeouts of an era must name. known is false if this node lacks some of the lanes.
func (m *Machine) electionOf(era types.Era) (e election, known bool) {
	if !m.namesLanes() {
		return election{}, true
	}
	lanes, known := m.rec.Elected.Before(era)
	if !known || len(lanes) == 0 {
		return election{}, known
	}
	if !slices.Equal(lanes, m.election.lanes) {
		m.election = election{lanes, lanes.Root()}
	}
	return m.election, true
}

// namesOwnLanes reports whether root is what this node's own timeouts name in an era.
func namesOwnLanes(m *Machine, era types.Era, root types.Hash) bool {
	e, known := m.electionOf(era)
	return known && e.root == root
}

// carriedTC returns the timeout certificate in a message, or nil.
func carriedTC(msg types.Message) *types.TC {
	switch msg := msg.(type) {
	case *types.TCMsg:
		return &msg.TC
	case *types.TimeoutMsg:
		return msg.LastTC
	case *types.ProposalMsg:
		return msg.Block.TC
	}
	return nil
}

// adoptLanes learns the lanes that a verified TC names. It returns false if they contradict what this node knows, or
// the epoch's protocol. It ignores nil, and the TCs of other epochs.
func (m *Machine) adoptLanes(t *types.TC) bool {
	if t == nil || t.Epoch != m.rec.Epoch {
		return true
	}
	if m.namesLanes() && m.extendsLanes(t.Lanes) {
		m.rec.Elected = t.Lanes
		m.appendCoinLanes()
	}
	if !m.rules.namesOwnLanes(m, t.Era, t.Elected) {
		return false
	}
	if last := m.rec.ElectedTC; len(t.Lanes) > 0 && (last == nil || last.Era < t.Era) {
		m.rec.ElectedTC = t
	}
	return true
}

// extendsLanes reports whether lanes adds to the known ones, and agrees with them and with this node's coins.
func (m *Machine) extendsLanes(lanes types.ElectedLanes) bool {
	known := m.rec.Elected
	return len(lanes) > len(known) && slices.Equal(lanes[:len(known)], known) &&
		!slices.ContainsFunc(m.rec.Coins, func(k types.CoinCert) bool {
			return lanes.Of(k.Era) != 0 && lanes.Of(k.Era) != k.Lane
		})
}

// noteCoinLane learns the lane that a recorded coin elects. For an era that this node has not left, the coin overrides
// a TC, because the node must name the lane whose certificate it merges (Rule R11).
func (m *Machine) noteCoinLane(k *types.CoinCert) {
	if !m.namesLanes() {
		return
	}
	if named := m.rec.Elected.Of(k.Era); named != 0 && named != k.Lane && k.Era >= m.rec.Era {
		m.rec.Elected, _ = m.rec.Elected.Before(k.Era)
		m.rec.ElectedTC = nil
	}
	m.appendCoinLanes()
}

// appendCoinLanes extends the known lanes up to the first fallback era whose coin this node lacks.
func (m *Machine) appendCoinLanes() {
	for {
		k := m.coinOf(types.Era(2*len(m.rec.Elected) + 1))
		if k == nil {
			return
		}
		m.rec.Elected = append(slices.Clip(m.rec.Elected), k.Lane)
	}
}
