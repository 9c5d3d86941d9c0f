package hotshot

import (
	"cmp"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// This file sets and checks the header fields about hubs (docs/internals/hubs.md).

// keptTableViews is the number of failed views after which an epoch root with hubs may keep the stake table. Such an
// epoch has no fallback era in which Rule R13 could apply, and an Ethereum outage must not stop the chain.
const keptTableViews = 8

// WithHubs returns the schedule at block 0 of a network that starts with hubs. from is the committee size at which hubs
// start, and dialable is Terms.Dialable of the genesis table.
func (a Agenda) WithHubs(from uint16, dialable types.OperatorSet) Agenda {
	a.Now.HubsFrom, a.Next.HubsFrom, a.After.HubsFrom = from, from, from
	a.Now.Dialable, a.Next.Dialable = dialable, dialable
	return a
}

// ScheduleHash returns the hash of an encoded schedule. The first block of an epoch with hubs names the hash of its own
// schedule, because a node that starts from a checkpoint cannot reach a third of the stake to confirm it.
func ScheduleHash(encoded []byte) types.Hash {
	return types.Keccak([]byte("espresso/schedule"), encoded)
}

// mayKeepTable reports whether an epoch root in slot s may keep the stake table without reading Ethereum, given the
// slot of its parent's certificate.
func (m *Machine) mayKeepTable(s, justify types.Slot) bool {
	return m.usesHubs() && s.View > justify.View+keptTableViews
}

// mayKeepL1 reports whether a block in slot s may name its parent's L1 block, however old that is. That is so if an
// epoch with hubs has committed nothing for keptTableViews views. The operators' views of Ethereum may then be too
// far apart for any L1 block to get a quorum, and no fallback era can end that.
func (m *Machine) mayKeepL1(s types.Slot) bool {
	var committed types.View
	if tip := m.forks.tip.block.Slot; tip.Epoch == s.Epoch {
		committed = tip.View
	}
	return m.usesHubs() && s.View > committed+keptTableViews
}

// hubsFromAt returns the committee size at which hubs start in the epoch that the root b fixes, or zero.
func hubsFromAt(b *types.Block, parent *blockNode) uint16 {
	return cmp.Or(b.Header.HubsFrom(), parent.agendaFor(b.Slot.Epoch).After.HubsFrom)
}

// candidatesFor returns the operators that the root b must name as dialable, given the table that was read for it.
func candidatesFor(b *types.Block, hubsFrom uint16, read tableResult) types.OperatorSet {
	if b.Header.NextTable.IsZero() {
		return "" // A kept table also keeps its dialable operators.
	}
	return committee.HubCandidates(hubsFrom, read.size, read.dialable)
}

// scheduleNamedBy returns the schedule hash that b must name, or zero.
func (m *Machine) scheduleNamedBy(b *types.Block, parent *blockNode, com verify.Committee) types.Hash {
	if !b.WithHubs() || b.Closing() || b.Height != m.cfg.Params.First(b.Slot.Epoch) {
		return types.Hash{}
	}
	a := parent.agenda.afterBlock(&m.cfg.Params, b)
	a.setLeaders(m.rules.leaders(parent.leaders(), com, &parent.block.Words, b.Slot))
	return ScheduleHash(EncodeAgenda(a))
}

// fillHubFields completes this node's own block. All other fields must already be set.
func (m *Machine) fillHubFields(b *types.Block, parent *blockNode) {
	if m.usesHubs() {
		b.Header.Flags |= types.FlagHubs
		b.DA, b.Header.DACert = nil, types.Hash{} // The hubs replace the DA committee.
	}
	note := types.HubNote{Schedule: m.scheduleNamedBy(b, parent, m.committee)}
	if m.isRoot(b) {
		read := m.roots.tables[tableQuery{b.Slot.Epoch + 2, b.Header.L1}]
		note.Dialable = candidatesFor(b, hubsFromAt(b, parent), read)
	}
	if note != (types.HubNote{}) {
		b.SetHubNote(note)
	}
}

// checkHubFields validates the fields about hubs that depend only on the block and its parent. readTableMatches
// compares the dialable operators with Ethereum.
func (m *Machine) checkHubFields(b *types.Block, parent *blockNode, com verify.Committee) verify.Reason {
	note, namesTable := b.HubNote(), !b.Header.NextTable.IsZero()
	selected := namesTable && hubsFromAt(b, parent) != 0
	switch {
	case b.WithHubs() != (committee.HubsOf(com) != nil), b.WithHubs() && b.DA != nil && !b.HasHubNote():
	case note.Schedule != m.scheduleNamedBy(b, parent, com), note.Dialable != "" && !selected, note.Absent != "":
	case selected && b.Slot.Lane != 0: // Voters in a lane may accept a table without having read its sockets.
	default:
		return ""
	}
	return verify.HeaderFields
}

// isUpgrade reports whether a header that proposes a protocol and a selection of hubs would change the plan. Zero
// selects nothing.
func (p *Plan) isUpgrade(protocol types.Protocol, hubsFrom uint16) bool {
	return protocol > p.Protocol || protocol == p.Protocol && hubsFrom != 0 && hubsFrom != p.HubsFrom
}
