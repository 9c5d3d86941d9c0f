package hotshot

import "github.com/espresso-avs/espresso/core/types"

// This file decides which stake table an epoch root names in a fallback era (Rule R13).
//
// A lane proposes each block once, and a fallback era cannot time out. If a lane's root needed Ethereum state, and the
// voters' providers had pruned that state, the lane would never be certified and the era would never end. A root in a
// lane may therefore name table zero, which keeps the current table for one more epoch. Voters can check that without
// Ethereum.
//
// Keeping the table is safe because a kept table also keeps its expiry (see Agenda.afterBlock). Its operators stop
// ordering payloads while their stake is still slashable, exactly as they would have done otherwise.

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
// provider has probably pruned, it proposes the root with table zero.
func (m *Machine) onLaneReadTimeout() {
	head, _ := m.l1.head()
	if m.roots.heldPayload == nil || head <= m.pending.l1.Number+retainedStateBlocks || m.rules.laneRootNeedsL1 {
		return
	}
	if m.lanes.readTimeouts++; m.lanes.readTimeouts >= laneReadTimeouts {
		m.proposeHeldPayload()
	}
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
		m.lanes.tables[named] = tableProposers{p.operators.With(proposer), p.weight + m.weights[proposer]}
	}
}

// wasReadByHonestOperator reports whether the lane proposals of this era prove that an honest operator read the table.
//
// An honest operator only proposes a table that it has read from Ethereum itself. The Byzantine operators hold at most
// the total weight minus a quorum, so proposers with more weight than that include an honest operator. This lets an era
// end in which lanes had already proposed a table when its state was pruned. Those lanes cannot propose again.
func (m *Machine) wasReadByHonestOperator(t namedTable) bool {
	var total types.Weight
	for _, w := range m.weights {
		total += w
	}
	p := m.lanes.tables[t]
	return p.operators.Has(m.self) || p.weight > total-m.committee.Quorum()
}
