package operator

import (
	"fmt"
	"time"
)

// docs/internals/simulation.md explains these limits.
const (
	simDeliveryLimit = 30 * time.Second // From acceptance to delivery, if nothing else happens.
	simRecoveryLimit = 90 * time.Second // From the beginning or the end of any fault to normal service.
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
func (s *sim) expectProgress(check func() error) {
	for began := time.Now(); ; s.sleep(time.Second) {
		err := check()
		if err == nil {
			return
		} else if time.Since(began) > simRecoveryLimit {
			s.failStalled(err.Error())
		}
	}
}

// checkProgress runs every second.
func (s *sim) checkProgress() {
	s.updateExcuses()
	s.noteLoneEraTimeout()
	for _, o := range s.operators {
		if s.counts[simNodeSeconds]++; o.protected.isSettled() {
			s.counts[simCheckedSeconds]++
		}
		s.checkOperator(o)
		o.collectSignatures()
	}
	clear(s.healthChecked)
	for hash, tx := range s.pending {
		if tx.process != nil && tx.process.stopping.Load() {
			delete(s.pending, hash) // The mempool is only in memory.
		} else {
			s.checkPending(tx)
		}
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
	if tip := p.view.Tip(); tip != p.tip {
		p.tip, p.advanced = tip, time.Now()
	}
	o.synced = o.synced || p.node.disk.Tip().Height >= s.height()
	if voted := time.Unix(p.voted.Load(), 0); !o.isMember() {
		p.expected, o.outside = time.Now(), time.Now()
	} else if voted.After(p.expected) {
		p.expected = voted
	}
	switch newest := s.blocks[min(p.tip, s.height())].at; {
	case o.ordinary.isOverdue(newest, simDeliveryLimit):
		s.failStalled(fmt.Sprintf("the newest block of node %d is %.0f s old, although it can reach a quorum", o.index,
			time.Since(newest).Seconds()))
	case o.ordinary.isOverdue(p.expected, simRecoveryLimit):
		s.failStalled(fmt.Sprintf("node %d does not vote, although it can reach a quorum", o.index))
	case max(time.Since(p.advanced), time.Since(p.expected)) > simHealthLimit:
		s.checkUnhealthy(o, "has not voted or has served no new block")
	}
	if cases := p.node.evidence.Cases(); len(cases) > 0 {
		s.failf("node %d has slashing evidence against %s", o.index, cases[0].Operator)
	}
	if _, pending := p.node.pool.Size(); pending > 4*o.cfg.Payload.MaxBytes {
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
		s.failStalled(fmt.Sprintf("%v is late, although it has a reservation", tx))
	}
	for _, o := range s.operators {
		excuse := o.ordinary
		if tx.kind == simFair || tx.kind == simEncrypted || tx.kind == simPaid || tx.kind == simBlobs {
			excuse = o.protected
		}
		if (tx.entry == nil || tx.entry == o) && excuse.isOverdue(tx.accepted, simDeliveryLimit+failover) {
			s.failUndelivered(tx)
		}
	}
	if waited > simHealthLimit && tx.process != nil && tx.kind != simFair {
		s.checkUnhealthy(tx.entry, "has had a pending transaction")
	}
}
