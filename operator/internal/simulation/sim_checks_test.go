package simulation

import (
	"fmt"
	"time"
)

// docs/internals/simulation.md explains these limits.
const (
	simDeliveryLimit = 30 * time.Second // From acceptance to delivery, if nothing else happens.
	simRecoveryLimit = 90 * time.Second // From the beginning or the end of any fault to normal service.
	simVoteLimit     = 2 * time.Minute  // From the end of a member's own faults to its next vote.
	simKeepAlive     = 13 * time.Second // Until the dialer of package httpx closes a dead connection.
	simNoticeLimit   = 10 * time.Second // Until a node has noticed that its disk or its line does not respond.
	simLostPeerLimit = 20 * time.Second // Until it has noticed that only some of its peers do not respond.
	simHealthLimit   = 2*time.Minute + 5*time.Second
	simStartLimit    = time.Minute
	simFailoverLimit = 20 * time.Second // The longest wait of a client for a node that sends no blocks.
	simRunLimit      = 30 * time.Minute
	simRepeatBlocks  = 64 // An operator may repeat a fair list for this many blocks after its delivery.
)

func errorIf(failed bool, format string, args ...any) error {
	if failed {
		return fmt.Errorf(format, args...)
	}
	return nil
}

// expect fails the run unless check succeeds within the limit. It then never returns.
func (s *sim) expect(limit time.Duration, check func() error) {
	began := time.Now()
	for err := check(); err != nil; err = check() {
		if time.Since(began) > limit {
			s.failf("%v", err)
		}
		s.sleep(time.Second)
	}
}

// expectProgress is like expect, for a check that needs the chain to advance.
func (s *sim) expectProgress(check func() error) { s.expect(simRecoveryLimit, check) }

// checkProgress runs every second.
func (s *sim) checkProgress() {
	s.updateExcuses()
	s.noteStates()
	for _, o := range s.operators {
		if s.counts[simNodeSeconds]++; o.protected.isSettled() {
			s.counts[simCheckedSeconds]++
		}
		s.checkVotes(o)
		s.checkOperator(o)
		o.collectSignatures()
	}
	clear(s.healthChecked)
	s.checkReadersAtTip()
	for hash, tx := range s.pending {
		if tx.process != nil && tx.process.stopping.Load() {
			delete(s.pending, hash) // The mempool is only in memory.
		} else if isOffWithHubs(tx.kind) && s.hasHubs() {
			delete(s.pending, hash)
		} else {
			s.checkPending(tx)
		}
	}
}

// checkVotes fails if a member does not vote. Only the faults that affect it are an excuse, and only while they last.
// It does not matter whether the node or its peers are still recovering.
func (s *sim) checkVotes(o *simOperator) {
	if !o.isMember() {
		o.voteDue = time.Now()
		return
	}
	if s.counts[simMemberSeconds]++; !o.voting.fault.Before(time.Now()) {
		o.voteDue, o.recovering = time.Now(), true
		return
	}
	s.counts[simVoteSeconds]++
	if o.hasVotedSince(o.voteDue.Add(time.Second)) {
		if o.recovering && s.setup.epochBlocks >= simLongEpoch {
			s.counts[simLongEpochVotes]++
		}
		o.voteDue, o.recovering = time.Unix(o.process.voted.Load(), 0), false
	}
	if s.longestMute = max(s.longestMute, time.Since(o.voteDue)); time.Since(o.voteDue) > simVoteLimit {
		s.failf("node %d does not vote, although no fault has affected it for two minutes", o.index)
	}
}

func (s *sim) checkOperator(o *simOperator) {
	p := o.serving()
	if p == nil {
		// A node that has its data needs neither peers nor Ethereum in order to start.
		if time.Since(o.ordinary.fault) > simRecoveryLimit || o.process != nil && o.synced && o.isOn() &&
			o.hasRegisteredKey() && time.Since(o.process.began) > simStartLimit {
			s.failf("node %d has not started", o.index)
		}
		return
	}
	o.answered = time.Now()
	o.checkOutageIsReported(p)
	if tip := p.view.Tip(); tip != p.tip {
		p.tip, p.advanced = tip, time.Now()
	}
	o.synced = o.synced || p.node.Disk.Tip().Height >= s.height()
	if voted := time.Unix(p.voted.Load(), 0); !o.isMember() {
		p.expected = time.Now()
	} else if voted.After(p.expected) {
		p.expected = voted
	}
	switch newest := s.blocks[min(p.tip, s.height())].at; {
	case o.ordinary.isOverdue(newest, simDeliveryLimit):
		s.failf("the newest block of node %d is %.0f s old, although it can reach a quorum", o.index,
			time.Since(newest).Seconds())
	case o.ordinary.isOverdue(p.expected, simRecoveryLimit):
		s.failf("node %d does not vote, although it can reach a quorum", o.index)
	case max(time.Since(p.advanced), time.Since(p.expected)) > simHealthLimit:
		s.checkUnhealthy(o, "has not voted or has served no new block")
	}
	if cases := p.node.Evidence.Cases(); len(cases) > 0 {
		s.failf("node %d has slashing evidence against %s", o.index, cases[0].Operator)
	}
	if _, pending := p.node.Pool.Size(); pending > 4*o.cfg.Payload.MaxBytes {
		s.failf("node %d has %d bytes in its mempool", o.index, pending)
	}
}

func (s *sim) checkUnhealthy(o *simOperator, why string) {
	if s.healthChecked[o] {
		return
	}
	s.healthChecked[o] = true
	if s.counts["failing health checks"]++; len(o.process.problems()) == 0 {
		s.failf("node %d is healthy, although for two minutes it %s", o.index, why)
	}
}

// failoverTime returns the additional time for a transaction that a reader delivers. The reader uses all operators, so
// their faults affect it too, and it waits for each stalled one before it tries the next.
func (s *sim) failoverTime(tx *simTx) (total time.Duration) {
	if tx.kind != simFair && tx.kind != simEncrypted && tx.kind != simBlobs {
		return 0
	}
	for _, o := range s.operators {
		if o.indexing.unsettled.After(tx.accepted) && o.answered.After(tx.accepted) {
			total += simFailoverLimit
		}
	}
	return total
}

func (s *sim) checkPending(tx *simTx) {
	waited, failover := time.Since(tx.accepted), s.failoverTime(tx)
	// A seller that withholds its own batches breaks its promise, so the limit only starts when it has stopped.
	if tx.reserved && min(waited, time.Since(tx.entry.faultyUntil)) > s.reservedLimit()+failover &&
		tx.entry.isUndisturbed() {
		s.failf("%v is late, although it has a reservation", tx)
	}
	for _, o := range s.operators {
		excuse := o.ordinary
		if tx.kind == simFair || tx.kind == simEncrypted || tx.kind == simPaid || tx.kind == simBlobs {
			excuse = o.protected
		}
		if (tx.entry == nil || tx.entry == o) && excuse.isOverdue(tx.accepted, tx.deliveryLimit()+failover) {
			s.failf("%v was not delivered", tx)
		}
	}
	if waited > simHealthLimit && tx.process != nil && tx.kind != simFair {
		s.checkUnhealthy(tx.entry, "has had a pending transaction")
	}
}
