package operator

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// docs/internals/simulation.md explains these limits.
const (
	simDeliveryLimit = 30 * time.Second // From acceptance to delivery, if nothing else happens.
	simRecoveryLimit = 90 * time.Second // From the beginning or the end of any fault to normal service.
	simHealthLimit   = 2*time.Minute + 5*time.Second
	simStartLimit    = time.Minute
	simRunLimit      = 30 * time.Minute
	simRepeatBlocks  = 64 // An operator may repeat a fair list for this many blocks after its delivery.
)

func errorIf(failed bool, format string, args ...any) error {
	if failed {
		return fmt.Errorf(format, args...)
	}
	return nil
}

// exceeds reports whether a wait is over its limit. If an operator that every quorum needs has timed out an era, the
// others follow after 20 view timeouts (Rule R7(b)), which extends the limit once.
func (s *sim) exceeds(waited, limit time.Duration) bool {
	if time.Since(time.Unix(s.eraTimedOut.Load(), 0)) < 2*simRecoveryLimit {
		limit += 20 * s.operators[0].cfg.Consensus.ViewTimeout
	}
	return waited > limit
}

// expect fails the run unless check succeeds within the limit. It then never returns.
func (s *sim) expect(limit time.Duration, check func() error) {
	began := time.Now()
	for err := check(); err != nil; err = check() {
		if s.exceeds(time.Since(began), limit) {
			s.failf("%v", err)
		}
		s.sleep(time.Second)
	}
}

// noteDisruption gives all nodes time to recover.
func (s *sim) noteDisruption() {
	for _, o := range s.operators {
		o.excused, o.excusedProtected = time.Now(), time.Now()
	}
}

// isOn reports whether the operator's machine works. The node itself must do everything else.
func (o *simOperator) isOn() bool { return o.holds == 0 && !o.diskFull.Load() }

// stakeOf returns the weight of the operators that run on one side of a partition with the right key, and for which
// counts returns true.
func (s *sim) stakeOf(table *committee.Committee, zone int, counts func(*simOperator) bool) (weight types.Weight) {
	for _, o := range s.operators {
		i, in := table.Index(o.member.Operator)
		if in && o.isOn() && o.zone == zone && table.Member(i).Key.Equal(o.key.Public()) && counts(o) {
			weight += table.Member(i).Weight
		}
	}
	return weight
}

// canSync reports whether the node has reached the tip before, or has what docs/operators/syncing.md requires:
// Ethereum, a third of the checkpoint's committee, and an archive if it needs the whole history.
func (o *simOperator) canSync() bool {
	s, e := o.s, o.s.ethereum
	if o.synced {
		return true
	}
	var table *committee.Committee
	e.change(func() { table, _ = s.simLedger.Committee(e.blocks[e.finalized].checkpoint.Epoch) })
	first := s.operators[0]
	fromGenesis := o.cfg.StartFrom == FromGenesis || o.cfg.Storage.Archive
	hasHistory := !fromGenesis || !first.cfg.Storage.Archive || first.isOn() && first.zone == o.zone
	return !s.isEthereumImpaired() && hasHistory &&
		s.stakeOf(table, o.zone, func(p *simOperator) bool { return p.synced }) >= table.Blocking()
}

// hasQuorum reports whether one side of a partition has a quorum of the current epoch. Near the end of an epoch, it
// also needs one of the next epoch.
func (s *sim) hasQuorum(zone int, counts func(*simOperator) bool) bool {
	if s.currentTable().Protocol() < 3 && s.isEthereumImpaired() {
		return false // Before protocol 3, an epoch root needs Ethereum's state.
	}
	for _, h := range []types.Height{s.height(), s.height() + 4} {
		table, known := s.simLedger.Committee(s.start.Params.EpochOf(h))
		if known && s.stakeOf(table, zone, counts) < table.Quorum() {
			return false
		}
	}
	return true
}

// checkProgress runs every second.
func (s *sim) checkProgress() {
	isCurrent := func(o *simOperator) bool { return o.canSync() && !o.slow.Load() }
	for _, o := range s.operators {
		if !o.isOn() || !isCurrent(o) || !o.isMember() || !o.member.Key.Equal(o.key.Public()) ||
			!s.hasQuorum(o.zone, (*simOperator).canSync) {
			o.excused, o.excusedProtected = time.Now(), time.Now()
		} else if !s.hasQuorum(o.zone, isCurrent) {
			// Cut-offs, key shares and purchases from builders need the payloads.
			o.excusedProtected = time.Now()
		}
		s.checkOperator(o)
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
	due := s.exceeds(time.Since(o.excused), simRecoveryLimit) && time.Since(s.began) > simDeliveryLimit
	if p == nil {
		// A node that has its data needs neither peers nor Ethereum in order to start.
		if due || o.process != nil && o.synced && o.isOn() && o.member.Key.Equal(o.key.Public()) &&
			time.Since(o.process.began) > simStartLimit {
			s.failf("node %d has not started", o.index)
		}
		return
	}
	if tip := p.view.Tip(); tip != p.tip {
		p.tip, p.advanced = tip, time.Now()
	}
	o.synced = o.synced || p.node.disk.Tip().Height >= s.height()
	withoutVote := time.Since(time.Unix(p.voted.Load(), 0))
	if !o.isMember() {
		p.voted.Store(time.Now().Unix())
	}
	switch age := time.Since(s.blocks[min(p.tip, s.height())].at); {
	case due && s.exceeds(age, simDeliveryLimit):
		s.failf("the newest block of node %d is %.0f s old, although it can reach a quorum", o.index, age.Seconds())
	case due && withoutVote > simRecoveryLimit && !p.sitsOutEra():
		s.failf("node %d does not vote, although it can reach a quorum", o.index)
	case max(time.Since(p.advanced), withoutVote) > simHealthLimit:
		s.checkUnhealthy(o, "has not voted or has served no new block")
	}
	if cases := p.node.evidence.Cases(); len(cases) > 0 {
		s.failf("node %d has slashing evidence against %s", o.index, cases[0].Operator)
	}
	if _, pending := p.node.pool.Size(); pending > 4*o.cfg.Payload.MaxBytes {
		s.failf("node %d has %d bytes in its mempool", o.index, pending)
	}
}

// sitsOutEra reports whether the node's health check says that it has timed out the era. Rule R7 makes it unlikely that
// the era then continues, but cannot exclude it.
func (p *simProcess) sitsOutEra() bool {
	return slices.ContainsFunc(p.problems(), func(reason string) bool { return strings.HasPrefix(reason, "era:") })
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

func (s *sim) checkPending(tx *simTx) {
	waited := time.Since(tx.accepted)
	// A seller that withholds its own batches breaks its promise, so the limit only starts when it has stopped.
	if tx.reserved && s.exceeds(min(waited, time.Since(tx.entry.faultyUntil)), s.reservedLimit()) &&
		tx.entry.isUndisturbed() {
		s.failf("%v is late, although it has a reservation", tx)
	}
	if !s.exceeds(waited, simDeliveryLimit) {
		return
	}
	for _, o := range s.operators {
		excused := o.excused
		if tx.kind == simFair || tx.kind == simEncrypted || tx.kind == simPaid || tx.kind == simBlobs {
			excused = o.excusedProtected
		}
		if (tx.entry == nil || tx.entry == o) && s.exceeds(time.Since(excused), simRecoveryLimit) {
			s.failf("%v was not delivered", tx)
		}
	}
	if waited > simHealthLimit && tx.entry != nil && tx.kind != simFair {
		s.checkUnhealthy(tx.entry, "has had a pending transaction")
	}
}

// checkEndState runs once all events are over. No node is excused any longer, including those outside the committee.
func (s *sim) checkEndState() {
	s.sleep(max(5*time.Second, time.Minute-time.Since(s.began)))
	running := slices.DeleteFunc(slices.Clone(s.operators), func(o *simOperator) bool { return !o.isOn() })
	for _, o := range running {
		s.sleepUntil(o.canSync)
		if o.isMember() {
			s.expect(simRecoveryLimit, func() error { return s.submitTo(o, s.newTx(simOrdinary, 1, 100)) })
		}
	}
	s.quiet = true
	s.expect(simRecoveryLimit, func() error {
		for _, tx := range s.pending {
			return fmt.Errorf("%v was never delivered", tx)
		}
		return nil
	})
	end, ended := s.height(), time.Now()
	for _, o := range running {
		s.expect(simRecoveryLimit, func() error {
			p := o.serving()
			return errorIf(p == nil || p.view.Tip() < end, "node %d does not reach height %d", o.index, end)
		})
	}
	s.historyDue.Store(true)
	for _, o := range running {
		s.expect(simRecoveryLimit, func() error { return s.checkIdleOperator(o, ended) })
	}
	for _, r := range s.readers {
		s.expect(simRecoveryLimit, func() error {
			if r.height < end || r.fullNode == "" {
				return errorIf(r.height < end, "%s is at height %d of %d", r.name, r.height, end)
			}
			return s.readPayloads(r.fullNode, r.first, 16)
		})
	}
	if s.hasTraffic(simBlobs) {
		s.checkBlobs(running, end)
	}
	n := len(running)
	s.expect(simRecoveryLimit, func() error {
		count, limit := runtime.NumGoroutine(), 100+n*(150+20*len(s.operators))+len(s.readers)*(60+10*n)
		return errorIf(count > limit, "%d goroutines are running, want at most %d", count, limit)
	})
}

// checkIdleOperator checks a node after the last transaction was delivered.
func (s *sim) checkIdleOperator(o *simOperator, ended time.Time) error {
	p := o.serving()
	if p == nil {
		return fmt.Errorf("node %d has not started", o.index)
	}
	pending, _ := p.node.pool.Size()
	held, _, _ := p.node.batches.Size()
	size := wanNodeResult{Disk: diskUsage(o.cfg.DataDir)}.diskMB()
	mustVote := o.isMember() && !p.sitsOutEra()
	if p.sitsOutEra() {
		s.counts["runs that end with a lone era timeout"] = 1
	}
	if err := errors.Join(
		errorIf(mustVote && p.voted.Load() < ended.Unix(), "it does not vote"),
		errorIf(mustVote && len(p.problems()) > 0, "it is unhealthy: %q", p.problems()),
		errorIf(pending > 0 || held > 32, "it still holds %d transactions and %d batches", pending, held),
		errorIf(size > float64(40e6+6*s.orderedSize+20_000*len(s.blocks))/1e6, "it uses %.0f MB of disk", size),
	); err != nil {
		return fmt.Errorf("node %d after the last event: %w", o.index, err)
	}
	return s.readPayloads(o.url(), s.firstRetained(o), 16)
}

// firstRetained returns the first height whose data an operator must still have.
func (s *sim) firstRetained(o *simOperator) types.Height {
	const margin = 10 // The L1 blocks that pass while the payloads are read.
	retained, newest := retention(o.cfg.Storage, simL1Window).L1Blocks, s.blocks[s.height()].Header.L1.Number
	first := slices.IndexFunc(s.blocks, func(b *simBlock) bool { return b.Header.L1.Number+retained > newest+margin })
	return types.Height(first)
}
