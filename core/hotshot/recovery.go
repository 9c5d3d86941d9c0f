package hotshot

import "github.com/espresso-avs/espresso/core/types"

// A node whose safety record is lost or corrupt only observes. It signs nothing, and it writes no record, because a new
// record would wrongly appear to know what the key has signed. Its peers report how far consensus had advanced
// (RecordRecovery), and the node resumes once it is safely past that point (docs/protocol.md, section 7).

// mayRecover reports whether the node has reached an era in which its key cannot have signed. m is the highest rank
// that a quorum of peers reported.
//
// To sign in an era, the key needed the certificate or coin that ended the previous era. That took the signatures of a
// quorum, which overlaps the reporting quorum in an honest operator. The key was therefore at most one era ahead of m:
// it signed nothing above era m.Era+1 of m's epoch, and nothing above era 1 of the next epoch.
func mayRecover(r *Record, m types.Rank) bool {
	q := r.HighQC.Slot
	switch {
	case r.Epoch >= m.Epoch+2:
		return true
	case q.IsHandOver() || !q.Era.Steady() || q.Epoch != r.Epoch:
		return false
	case r.Epoch == m.Epoch+1:
		return q.Era >= 2
	}
	return r.Epoch == m.Epoch && q.Era > m.Era+1
}

// tryRecovery lets a node that lost its safety record resume signing, once it is past anything that its key can have
// signed (see mayRecover).
func (m *Machine) tryRecovery() {
	if !m.recordLost || m.recoveryRank == nil || !m.rules.mayRecover(&m.rec, *m.recoveryRank) {
		return
	}
	m.recordLost = false
	m.out.persist = true
	if m.committee != nil {
		_, m.canSign = m.committee.Index(m.cfg.Operator)
	}
}

// onRecordRecovery retains the highest rank that peers have reported to a node that lost its safety record.
func (m *Machine) onRecordRecovery(r types.Rank) {
	if m.recoveryRank == nil || m.recoveryRank.Less(r) {
		m.recoveryRank = &r
	}
}
