package hotshot

import "github.com/espresso-avs/espresso/core/types"

// This file decides which stake table an epoch root names in a fallback era (Rule R13).
//
// A lane proposes each block once, and a fallback era cannot time out. If a lane's root needed Ethereum state, and the
// voters' providers had pruned that state, the lane would never be certified and the era would never end. A root in a
// lane may therefore name table zero, which keeps the current table for one more epoch. Voters can check that without
// Ethereum.
//
// A kept table also keeps its expiry (see Agenda.afterBlock), so the light client only accepts its certificates while
// the stake behind it is slashable. Operators stop ordering payloads once they see that L1 has passed the expiry.

const (
	// retainedStateBlocks is the number of finalized L1 blocks whose state an ordinary provider still has. Such a
	// provider retains 128 states, and at least 64 of those are not final yet.
	retainedStateBlocks = 64
	// laneReadTimeouts is the number of view timeouts for which a lane waits for a table whose state may have been
	// pruned. An archive node responds within that time.
	laneReadTimeouts = 4
)

// namedTable is the stake table that a root names, together with the L1 block at which it was read.
type namedTable struct {
	l1    types.L1Ref
	table types.Hash
}

// tableProposers are the operators whose lanes proposed the same namedTable in the current era.
type tableProposers struct {
	operators types.Bitmap
	weight    types.Weight
	// readTimeouts is the number of consecutive view timeouts for which this node has tried to read the table after its
	// state was probably pruned.
	readTimeouts int
}

// ownRootTable returns the table that this node names in its own root. It returns false if the proposal must wait for
// the table to be read.
func (m *Machine) ownRootTable(s types.Slot, l1 types.L1Ref) (types.Hash, bool) {
	if m.alwaysKeepsTable(s) {
		return types.Hash{}, true
	}
	table, known := m.tableCommitment(tableQuery{s.Epoch + 2, l1})
	return table, known || m.lanes.readTimeouts >= laneReadTimeouts
}

// alwaysKeepsTable reports whether a root in slot s names table zero without reading Ethereum.
//
// Before protocol 3, the committee may contain releases that only vote for the table that they have read. A lane then
// reads the table as they do, and only keeps the current one if the state has been pruned (see onLaneReadTimeout).
func (m *Machine) alwaysKeepsTable(s types.Slot) bool {
	return !s.Era.Steady() && m.committee.Protocol() >= types.ProtocolKeptTable && !m.rules.laneRootNeedsL1
}

// onLaneReadTimeout handles a view timeout in a fallback era. If this node's root has been waiting for state that its
// provider has probably pruned, it proposes the root with table zero. It also counts how long this node has waited for
// the tables that other lanes name.
func (m *Machine) onLaneReadTimeout() {
	for named, p := range m.lanes.tables {
		answer, requested := m.roots.tables[tableQuery{m.rec.Epoch + 2, named.l1}]
		if requested && !answer.known && m.isProbablyPruned(named.l1) {
			p.readTimeouts++
		} else {
			p.readTimeouts = 0
		}
		m.lanes.tables[named] = p
	}
	if m.roots.heldPayload == nil || !m.isProbablyPruned(m.pending.l1) || m.rules.laneRootNeedsL1 {
		return
	}
	if m.lanes.readTimeouts++; m.lanes.readTimeouts >= laneReadTimeouts {
		m.proposeHeldPayload()
	}
}

// isProbablyPruned reports whether an ordinary provider has pruned the state of an L1 block.
func (m *Machine) isProbablyPruned(l1 types.L1Ref) bool {
	head, _ := m.l1.head()
	return head > l1.Number+retainedStateBlocks
}

// laneRootMatches reports whether this node may vote for the table that a root in a lane names.
func (m *Machine) laneRootMatches(n *blockNode) bool {
	h := &n.block.Header
	if h.NextTable.IsZero() {
		return true
	}
	// The parent's L1 block counts as final even if this node has not seen it, because a quorum certified the parent.
	if !m.namesFinalL1(n) {
		return false
	}
	return m.readTableMatches(n) || !n.isRefused && m.wasReadByHonestOperator(namedTable{h.L1, h.NextTable})
}

// noteLaneRoot records the table that a signed lane proposal names.
func (m *Machine) noteLaneRoot(b *types.Block) {
	if b.Slot.Lane == 0 || !m.isRoot(b) || b.Header.NextTable.IsZero() {
		return
	}
	named, proposer := namedTable{b.Header.L1, b.Header.NextTable}, b.Header.Proposer
	if p := m.lanes.tables[named]; !p.operators.Has(proposer) {
		p.operators, p.weight = p.operators.With(proposer), p.weight+m.weights[proposer]
		m.lanes.tables[named] = p
	}
}

// wasReadByHonestOperator reports whether the lane proposals of this era prove that an honest operator read the table.
//
// An honest operator only proposes a table that it has read from Ethereum itself. The Byzantine operators hold at most
// the total weight minus a quorum, so proposers with more weight than that include an honest operator. This lets an era
// end in which lanes had already proposed a table when its state was pruned. Those lanes cannot propose again.
//
// Relying on other operators is a last resort. Proposing a false table is not slashable, and it would let more than one
// third of the stake replace the committee, which otherwise takes a quorum. A node therefore only does so after its own
// read of pruned state has timed out, and never under protocol 3, where honest lanes do not name a table.
func (m *Machine) wasReadByHonestOperator(t namedTable) bool {
	p := m.lanes.tables[t]
	if p.operators.Has(m.self) {
		return true
	}
	if m.committee.Protocol() >= types.ProtocolKeptTable || p.readTimeouts < laneReadTimeouts {
		return false
	}
	var total types.Weight
	for _, w := range m.weights {
		total += w
	}
	return p.weight > total-m.committee.Quorum()
}
