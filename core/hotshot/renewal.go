package hotshot

// This file returns the epoch root to the leaders if a lane would keep the stake table without need (Rule R16).
//
// Faulty operators can often choose when a fallback era begins, and a root in a lane keeps the table (Rule R13). A node
// that can read a new table therefore reveals the coin instead of voting for such a root. The era then ends below the
// root, whatever has caused it. Safety depends neither on a vote that is withheld, nor on when the coin is revealed.

const (
	// maxDeclinedEras is the number of fallback eras per epoch in which a node declines to keep the table. After that,
	// the leaders have failed too often, and the chain must continue without them.
	maxDeclinedEras = 3
	// renewalReadTaus is the time after which a pending read of the table counts as an Ethereum outage, as a multiple
	// of the view timeout. It has passed by the time that failed views start a fallback era.
	renewalReadTaus = maxFailedViews - 1
	// declineTaus is the time for which a node withholds its votes after it has revealed the coin. If the era has not
	// ended by then, too many operators lack Ethereum or run an older release, and the lanes need those votes.
	declineTaus = 6
)

// renewal is the state of Rule R16 for one epoch.
type renewal struct {
	query   tableQuery // the read that shows whether this node could vote for a leader's root
	askedMs uint64

	declinedEras int
	declinedMs   uint64 // when this node last began to decline
}

// mayKeepTable reports whether this node may now vote for a lane's root that keeps the stake table. If a leader could
// renew the table instead, it reveals the coin.
func (m *Machine) mayKeepTable() bool {
	r := &m.roots.renewal
	if m.lanes.declined {
		return m.hasPassed(r.declinedMs, declineTaus*m.cfg.TauMs)
	}
	if r.declinedEras >= m.rules.maxDeclinedEras {
		return true
	}
	switch read := m.readNewTable(); {
	case !read.known:
		return m.hasPassed(r.askedMs, renewalReadTaus*m.cfg.TauMs)
	case read.table.IsZero():
		return true // Ethereum has too little stake, so a leader would keep the table too.
	}
	m.lanes.declined, r.declinedMs = true, m.nowMs
	r.declinedEras++
	m.revealCoin()
	return false
}

// readNewTable returns the table that this node would name as the leader of the root. The first call in an epoch
// requests it.
func (m *Machine) readNewTable() tableResult {
	r := &m.roots.renewal
	if r.query == (tableQuery{}) {
		r.query = tableQuery{m.rec.Epoch + 2, m.l1.choose(m.head().block.Header.L1, m.nowMs, m.cfg.L1DelayMs)}
		r.askedMs = m.nowMs
	}
	m.tableCommitment(r.query)
	return m.roots.tables[r.query]
}
