package hotshot

import "github.com/espresso-avs/espresso/core/types"

// A node whose safety record is lost or corrupt only observes. It signs nothing, and it writes no record, because a new
// record would wrongly appear to know what the key has signed. Its peers report how far consensus had advanced
// (RecordRecovery), and the node resumes once it is safely past that point (docs/internals/protocol.md, section 7).

// mayRecover reports whether the node has reached an era in which its key cannot have signed. m is the highest rank
// that a quorum of peers reported.
//
// To sign in an era, the key needed the certificate or coin that ended the previous era. That took the signatures of a
// quorum, which overlaps the reporting quorum in an honest operator. The key was therefore at most one era ahead of m:
// it signed nothing above era m.Era+1 of m's epoch, and nothing above era 1 of the next epoch.
//
// The node does not resume in a later era of m's epoch, because it would then also sign at the start of the next one.
// The key may already have signed there, after a handover that the other operators did not receive.
func mayRecover(r *Record, m types.Rank) bool {
	if r.Epoch >= m.Epoch+2 {
		return true
	}
	q := r.HighQC.Slot
	return r.Epoch == m.Epoch+1 && q.Epoch == r.Epoch && q.Era.Steady() && q.Era >= 2
}

// tryRecovery lets a node that lost its safety record resume signing, once it is past anything that its key can have
// signed (see mayRecover).
func (m *Machine) tryRecovery() {
	if !m.recordLost || m.heldRecord != nil || m.awaitsCheck || m.recoveryRank == nil ||
		!m.rules.mayRecover(&m.rec, *m.recoveryRank) {
		return
	}
	m.recordLost = false
	m.out.persist = true
	if m.committee != nil {
		_, m.canSign = m.membership()
	}
}

// onRecordRecovery retains the highest rank that peers have reported to a node that lost its safety record.
func (m *Machine) onRecordRecovery(r types.Rank) {
	if m.recoveryRank == nil || m.recoveryRank.Less(r) {
		m.recoveryRank = &r
	}
}

// holdRecord sets an intact safety record aside if the store was replaced, and lacks the stake tables that lead to the
// record's epoch. The node follows the chain as an observer meanwhile, so it neither signs nor overwrites the record.
func (m *Machine) holdRecord() {
	if m.rec.Epoch <= m.forks.tip.block.Slot.Epoch+1 || m.rec.HandOver == nil {
		return
	}
	if _, known := m.cfg.Committees.Committee(m.rec.Epoch - 1); !known {
		held := m.rec
		m.heldRecord, m.rec, m.recordLost = &held, *NewRecord(m.genesis), true
	}
}

// releaseRecord continues from the held safety record once the node has opened the epoch before it. The state is then
// the same as after a restart at that point. The record contains the handover, which peers may not have received.
func (m *Machine) releaseRecord() error {
	if m.heldRecord == nil || !m.epochOpen || m.rec.Epoch+1 != m.heldRecord.Epoch {
		return nil
	}
	m.rec, m.heldRecord, m.recordLost = *m.heldRecord, nil, m.awaitsCheck
	m.resetEpoch()
	return m.decideLastBlock("")
}

// onRecordChecked applies the result of the checks at startup. An outdated record stays lost. With a current one, the
// state is the same as after a restart in the view that the node has reached.
func (m *Machine) onRecordChecked(e RecordChecked) error {
	if !m.awaitsCheck {
		return nil
	}
	outdated := e.Outdated || m.startedLost // No result makes a lost record usable.
	if m.awaitsCheck = false; outdated {
		m.heldRecord = nil
	}
	if m.recordLost = outdated || m.heldRecord != nil; m.recordLost || !m.epochOpen {
		return nil
	}
	if _, m.canSign = m.membership(); !m.canSign {
		return nil
	}
	for _, n := range m.candidates {
		if !n.isAvailable && !m.hubs.isHub && m.mayVote(n.block.Slot) {
			m.out.add(ObtainShares{n.block, n.hash, n.from})
		}
	}
	m.out.add(SetTimer{Timer{TimerView, m.slotOf(m.view)}, m.cfg.TauMs})
	return m.resumeSigning()
}
