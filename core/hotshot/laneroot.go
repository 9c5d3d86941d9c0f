package hotshot

import "github.com/espresso-avs/espresso/core/types"

// This file decides which stake table an epoch root names in a fallback era (Rule R13).
//
// A lane proposes each block once, and a fallback era cannot time out. If a lane's root needed Ethereum state, and the
// voters' providers had pruned that state, the lane would never be certified and the era would never end. A root in a
// lane may therefore name table zero, which keeps the current table for one more epoch. Voters can check that without
// Ethereum. They only vote for it if leaders cannot renew the table (see renewal.go).
//
// A kept table also keeps its expiry (see Agenda.afterBlock), so the light client only accepts its certificates while
// the stake behind it is slashable. Operators stop ordering payloads once they see that L1 has passed the expiry.

const (
	// retainedStateBlocks is the number of finalized L1 blocks whose state an ordinary provider still has. Such a
	// provider retains 128 states, and at least 64 of those are not final yet.
	retainedStateBlocks = 64
	// laneReadTimeouts is the number of view timeouts for which a proposer in a fallback era waits to read a stake
	// table at an L1 block whose state may have been pruned. An archive node responds within that time.
	laneReadTimeouts = 4
)

// ownRootTable returns the stake table commitment for this node's proposal of an epoch root, the block that fixes a
// future stake table. It returns false if the proposal must wait for the table to be read.
func (m *Machine) ownRootTable(s types.Slot, l1 types.L1Ref) (types.Hash, bool) {
	if m.alwaysKeepsTable(s) {
		return types.Hash{}, true
	}
	table, known := m.tableCommitment(tableQuery{s.Epoch + 2, l1})
	return table, known || m.lanes.readTimeouts >= laneReadTimeouts
}

// alwaysKeepsTable reports whether an epoch root (the block that fixes a future stake table) in slot s keeps the
// current stake table, by naming the zero hash, without reading Ethereum. Before protocol 3, the committee may contain
// releases that only vote for the table that they have read. A proposer in a fallback era then reads the table as they
// do, and only keeps the current one if the L1 state has been pruned (see onLaneReadTimeout).
func (m *Machine) alwaysKeepsTable(s types.Slot) bool {
	return !s.Era.Steady() && m.committee.Protocol() >= types.ProtocolKeptTable && !m.rules.laneRootNeedsL1
}

// onLaneReadTimeout handles a view timeout in a fallback era. If this node's epoch root (the block that fixes a future
// stake table) has been waiting for L1 state that its provider has probably pruned, it proposes the root with a zero
// table hash, which keeps the current stake table.
func (m *Machine) onLaneReadTimeout() {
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

// laneRootMatches reports whether this node may vote for the stake table that a block of a fallback era names for a
// future epoch.
func (m *Machine) laneRootMatches(n *blockNode) bool {
	h := &n.block.Header
	if h.NextTable.IsZero() {
		return m.mayKeepTable()
	}
	// The parent's L1 block counts as final even if this node has not seen it, because a quorum certified the parent.
	if !m.namesFinalL1(n) {
		return false
	}
	if m.readTableMatches(n) {
		return true
	}
	// An operator that proposed a stake table before its L1 state was pruned cannot propose again in this fallback era,
	// so the table must be checked without that state. Both checks below rely only on what this node has read itself.
	// Trusting other proposers would let less than a quorum replace the committee, without committing a slashable
	// offense.
	return !n.isRejected && (m.hasProposedTable(h) || m.isProbablyPruned(h.L1) && m.isCurrentTable(h.NextTable))
}

// hasProposedTable reports whether this node's own proposal in this fallback era names the same table at the same L1
// block as h. The node read that table before it proposed it, even if it has restarted since.
func (m *Machine) hasProposedTable(h *types.Header) bool {
	for _, b := range m.rec.Lanes {
		if b != nil && b.Header.L1 == h.L1 && b.Header.NextTable == h.NextTable {
			return true
		}
	}
	return false
}

// isCurrentTable reports whether Ethereum has this table at a recent finalized block, and requests it if necessary.
// Such a table is safe to accept for an older L1 block, because that only makes it expire earlier.
func (m *Machine) isCurrentTable(table types.Hash) bool {
	q := tableQuery{m.rec.Epoch + 2, m.lanes.recentL1}
	if !m.roots.tables[q].known && m.isProbablyPruned(q.l1) {
		head, _ := m.l1.head()
		m.lanes.recentL1, _ = m.l1.at(head)
		q.l1 = m.lanes.recentL1
	}
	current, known := m.tableCommitment(q)
	return known && current == table
}
