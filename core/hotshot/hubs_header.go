package hotshot

import (
	"cmp"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// This file sets and checks the header fields about hubs (docs/internals/hubs.md).

// WithHubs returns the schedule at block 0 of a network that starts with hubs. from is the committee size at which hubs
// start, and dialable is Terms.Dialable of the genesis table.
func (a Agenda) WithHubs(from uint16, dialable types.OperatorSet) Agenda {
	a.Now.HubsFrom, a.Next.HubsFrom, a.After.HubsFrom = from, from, from
	a.Now.Dialable, a.Next.Dialable = dialable, dialable
	return a
}

// ScheduleHash returns the hash of an encoded schedule. The first block of an epoch with hubs names the hash of its own
// schedule, because a node that starts from a checkpoint cannot reach a third of the stake to confirm it. Starting
// with protocol 6, every epoch does so, because that third could also lie.
func ScheduleHash(encoded []byte) types.Hash {
	return types.Keccak([]byte("espresso/schedule"), encoded)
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
	commits := b.WithHubs() || com.Protocol() >= types.ProtocolSchedule
	if !commits || b.Closing() || b.Height != m.cfg.Params.First(b.Slot.Epoch) {
		return types.Hash{}
	}
	return ScheduleHash(EncodeAgenda(m.agendaAfter(b, parent, com)))
}

// mayListAbsent reports whether b is the second block of a steady era with hubs. Its proposer is the first that has
// seen the votes of that era's hubs. If any block could list absent hubs, faulty leaders would keep suspending the
// honest ones.
func (m *Machine) mayListAbsent(b *types.Block, parent *blockNode) bool {
	return b.WithHubs() && b.Slot.Lane == 0 && !b.Closing() && !m.isRoot(b) &&
		m.rules.isSecondOfEra(b.Slot, parent.block)
}

// isSecondOfEra reports whether the parent of a block in slot s is the first block of that slot's era.
func isSecondOfEra(s types.Slot, parent *types.Block) bool {
	p, first := parent.Slot, parent.Words.Justify
	return parent.Height > 0 && p.Epoch == s.Epoch && p.Era == s.Era && (first.IsHandOver() || first.Era != p.Era)
}

// absentHubs returns the hubs that have neither signed a certificate in this node's block nor sent it anything.
func (m *Machine) absentHubs(b *types.Block) types.OperatorSet {
	present := b.Cert.Signers.Clone().Or(m.hubs.heard).With(m.self)
	if b.TC != nil {
		present = present.Or(signersIn(&types.TimeoutPartMsg{Part: *b.TC}))
	}
	var absent types.Bitmap
	for _, i := range m.hubs.all.All() {
		if !present.Has(i) {
			absent = absent.With(i)
		}
	}
	return types.SetOf(absent)
}

// fillHubFields completes this node's own block. All other fields must already be set.
func (m *Machine) fillHubFields(b *types.Block, parent *blockNode) {
	if m.usesHubs() {
		b.Header.Flags |= types.FlagHubs
	}
	note := types.HubNote{Schedule: m.scheduleNamedBy(b, parent, m.committee)}
	if m.isRoot(b) {
		read := m.roots.tables[tableQuery{b.Slot.Epoch + 2, b.Header.L1}]
		note.Dialable = candidatesFor(b, hubsFromAt(b, parent), read)
	}
	if m.mayListAbsent(b, parent) && b.DA == nil {
		note.Absent = m.absentHubs(b)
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
	case b.WithHubs() != (committee.HubsOf(com) != nil):
	case note.Schedule != m.scheduleNamedBy(b, parent, com), note.Dialable != "" && !selected:
	case note.Absent != "" && (!m.mayListAbsent(b, parent) || int(note.Absent.Bitmap().Max()) > com.N()):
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
