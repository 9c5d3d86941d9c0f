package simulation

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator"
)

// This file decides which nodes a fault excuses from the progress checks.

// simNewBlockAge is the highest age of a block that shows that a node has caught up.
const simNewBlockAge = simDeliveryLimit / 2

// simExcuse records when a node could last not be expected to work.
type simExcuse struct {
	fault     time.Time // The last time at which a fault affected the node.
	unsettled time.Time // The last time at which the node had not recovered from that fault yet.
}

func (e simExcuse) merge(other simExcuse) simExcuse {
	if other.fault.After(e.fault) {
		e.fault = other.fault
	}
	if other.unsettled.After(e.unsettled) {
		e.unsettled = other.unsettled
	}
	return e
}

// update runs every second. The node has recovered once it has worked after the end of the fault.
func (e *simExcuse) update(affected bool, worked time.Time) {
	if affected {
		e.fault = time.Now()
	}
	if !worked.After(e.fault) {
		e.unsettled = time.Now()
	}
}

// isSettled reports whether the node had recovered at the time of the last update.
func (e simExcuse) isSettled() bool { return e.unsettled.Before(time.Now()) }

// isOverdue reports whether work that began at the given time has exceeded its limit. Work that a fault has interrupted
// may also use the time for recovery.
func (e simExcuse) isOverdue(began time.Time, limit time.Duration) bool {
	return time.Since(began) > limit && (began.After(e.unsettled) || time.Since(e.fault) > simRecoveryLimit)
}

// simExcuses holds an operator's excuses for each part of its job.
type simExcuses struct {
	voting, indexing simExcuse // Only the node's own faults count, and the lack of a quorum.
	caughtUp         time.Time // The time of the latest block that the node has served while it was new.
	ordinary         simExcuse // It also covers the recovery of the operators that a quorum needs.
	protected        simExcuse // It also covers their indexers, which cut-offs, key shares, builders and blobs need.
}

// noteServed takes the time of the node's newest block, which is zero if it serves none. It returns the time of the
// latest new block. A node that is still catching up also passes blocks from after its fault, but has not recovered.
// After simRecoveryLimit, any block counts, so that a lasting lag does not turn checks off.
func (e *simExcuses) noteServed(newest time.Time) time.Time {
	if newest.Before(e.caughtUp) || time.Since(newest) <= simNewBlockAge ||
		time.Since(e.indexing.fault) > simRecoveryLimit {
		e.caughtUp = newest
	}
	return e.caughtUp
}

// isOn reports whether the operator's node can run.
func (o *simOperator) isOn() bool { return o.holds == 0 && !o.diskFull.Load() }

// works reports whether the operator's machine, disk and line work. The node itself must do everything else.
func (o *simOperator) works() bool {
	return o.isOn() && !o.stalled && !o.overloaded && o.lineFaults == 0
}

func (o *simOperator) hasRegisteredKey() bool { return o.member.Key.Equal(o.key.Public()) }

// votesIn returns the operator's index, and whether it runs on one side of a partition with the right key.
func (o *simOperator) votesIn(table *committee.Committee, zone int) (types.OperatorIndex, bool) {
	i, in := table.Index(o.member.Operator)
	return i, in && o.works() && !o.recordLost && o.zone == zone && table.Member(i).Key.Equal(o.key.Public())
}

// stakeOf returns the weight of the operators that can vote through the table's hubs, and for which counts returns
// true.
func (s *sim) stakeOf(table *committee.Committee, zone int, counts func(*simOperator) bool) (weight types.Weight) {
	for _, o := range s.operators {
		if i, ok := o.votesIn(table, zone); ok && counts(o) && o.hasHub(table, counts) {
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
	fromGenesis := o.cfg.StartFrom == operator.FromGenesis || o.cfg.Storage.Archive
	hasHistory := !fromGenesis || !first.cfg.Storage.Archive || first.works() && first.zone == o.zone
	return !s.isEthereumImpaired() && hasHistory &&
		s.stakeOf(table, o.zone, func(p *simOperator) bool { return p.synced }) >= table.Blocking()
}

// hasQuorum reports whether one side of a partition has a quorum of the current epoch. Near the end of an epoch, it
// also needs one of the next epoch.
func (s *sim) hasQuorum(zone int, counts func(*simOperator) bool) bool {
	if s.currentTable().Protocol() < 3 && s.isEthereumImpaired() {
		return false // Before protocol 3, an epoch root needs Ethereum's state.
	}
	return s.holdsForNextBlocks(func(table *committee.Committee) bool {
		return s.stakeOf(table, zone, counts) >= table.Quorum()
	})
}

// updateExcuses runs every second.
func (s *sim) updateExcuses() {
	if s.isEthereumImpaired() {
		s.ethereumImpaired = time.Now()
	}
	s.noteTerms()
	s.excuseLostCoins()
	for _, o := range s.operators {
		if o.lineFaults > 0 {
			o.cutOff = time.Now()
		}
		table, canSync := s.withNewestHubs(s.currentTable()), (*simOperator).canSync
		quorum := s.hasQuorum(o.zone, canSync)
		lostHubs := table.Protocol() >= types.ProtocolHubs && (!quorum || s.lacksMostHubs(o.zone)) &&
			s.canReplaceHubs(o.zone, canSync)
		affected := o.hubLoss.update(lostHubs, s.term) || !o.works() || !o.hasRegisteredKey() || !o.canSync() ||
			!quorum && !lostHubs || quorum && !o.hasHub(table, canSync)
		var voted, served time.Time
		if p := o.serving(); p != nil {
			voted, served = time.Unix(p.voted.Load(), 0), s.blocks[min(p.view.Tip(), s.height())].at
			if !o.isMember() {
				voted = served
			}
		}
		o.checkRecovery()
		o.voting.update(affected || o.recordLost, o.hubLoss.lastWorked(voted))
		o.indexing.update(affected || o.slow.Load(), o.hubLoss.lastWorked(o.noteServed(served)))
	}
	for _, o := range s.operators {
		o.ordinary = o.ordinary.merge(o.voting).merge(o.indexing).merge(s.excuseOfQuorum(o.zone, false))
		o.protected = o.protected.merge(o.ordinary).merge(s.excuseOfQuorum(o.zone, true))
	}
}

// excuseOfQuorum returns no excuse if the operators that have recovered form a quorum. Otherwise it combines the
// excuses of those that are recovering.
func (s *sim) excuseOfQuorum(zone int, withIndexers bool) (all simExcuse) {
	excuseOf := func(o *simOperator) simExcuse {
		if !o.synced && !o.isMember() { // The next epoch may need its votes, but it has not even reached the tip.
			return o.voting.merge(o.indexing).merge(simExcuse{unsettled: time.Now()})
		}
		if withIndexers {
			return o.voting.merge(o.indexing)
		}
		return o.voting
	}
	if s.hasQuorum(zone, func(o *simOperator) bool { return excuseOf(o).isSettled() }) {
		return simExcuse{}
	}
	for _, o := range s.operators {
		if o.works() && o.zone == zone {
			all = all.merge(excuseOf(o))
		}
	}
	return all
}

// isUndisturbed reports whether the operator has worked normally for a while, and no operator is about to leave. An
// Ethereum outage disturbs all operators, because it costs a fallback era at each epoch root (Rule R13).
func (o *simOperator) isUndisturbed() bool {
	s := o.s
	return o.serving() != nil && o.isMember() && time.Since(o.protected.unsettled) > simDeliveryLimit &&
		time.Since(s.ethereumImpaired) > simDeliveryLimit && s.active["leave"]+s.active["rotate-key"] == 0
}

// mustAccept reports whether the operator must have accepted a request that began at the given time. A request that was
// sent during a fault of its line can time out long after that fault. So can one that uses an idle connection which
// that fault has killed, and which the client has not closed yet.
func (o *simOperator) mustAccept(sent time.Time) bool {
	return o.isUndisturbed() && o.cutOff.Add(simKeepAlive-simNoticeLimit+time.Second).Before(sent)
}

func TestSimOldBlockNeitherEndsNorRenewsAnExcuse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var e simExcuses
		e.indexing.update(true, time.Time{})
		for i, c := range []struct {
			age     time.Duration
			settled bool
		}{{25 * time.Second, false}, {time.Second, true}, {25 * time.Second, true}} {
			time.Sleep(30 * time.Second)
			e.indexing.update(false, e.noteServed(time.Now().Add(-c.age)))
			if got := e.indexing.isSettled(); got != c.settled {
				t.Errorf("step %d: the node has recovered: %t, want %t", i, got, c.settled)
			}
		}
		e.indexing.update(true, e.noteServed(time.Time{}))
		time.Sleep(simRecoveryLimit + time.Second)
		if e.indexing.update(false, e.noteServed(time.Now().Add(-25*time.Second))); !e.indexing.isSettled() {
			t.Error("a node that stays behind is still excused after the limit")
		}
	})
}

func TestSimExcuseEndsWithRecovery(t *testing.T) {
	ago := func(seconds time.Duration) time.Time { return time.Now().Add(-seconds * time.Second) }
	for _, c := range []struct {
		name    string
		excuse  simExcuse
		began   time.Time
		overdue bool
	}{
		{"no fault", simExcuse{}, ago(31), true},
		{"work that began after the recovery", simExcuse{ago(50), ago(40)}, ago(31), true},
		{"work that the fault interrupted", simExcuse{ago(50), ago(40)}, ago(60), false},
		{"a node that does not recover", simExcuse{ago(91), ago(0)}, ago(31), true},
	} {
		if got := c.excuse.isOverdue(c.began, simDeliveryLimit); got != c.overdue {
			t.Errorf("%s: overdue is %t", c.name, got)
		}
	}
}
