package simulation

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/testutil/knownfailures"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/internal/indexer"
)

// This file recognizes the entries of internal/testutil/knownfailures. The checks themselves make no exception for
// them, and a run ends when it hits one.

const (
	simFollowerFallsBehind = "overload-outruns-non-member"
	simRestartDuringSync   = "restart-during-first-sync"
)

// These failures depend on timing, so each seed is replayed until it fails.
func TestWholeNodeSimulationFindsKnownFailures(t *testing.T) {
	runSimIfRequested(t)
	testsize.FullOnly(t)
	seeds := map[string]uint64{simFollowerFallsBehind: 454339436066, simRestartDuringSync: 454339436072}
	for name, seed := range seeds {
		t.Run(name, func(t *testing.T) {
			var err error
			for replay := 0; replay < 20 && err == nil; replay++ {
				if f := runSim(t, newSimScenario(seed)).Failure; f != nil {
					err = errors.New(f.Known + ": " + f.Text)
				}
			}
			knownfailures.Expect(t, name, "^"+name+": ", err)
		})
	}
}

// isOutrun reports whether the node has been outside the committee during an overload since the given time, and is now
// at least 10 seconds behind the chain.
func (o *simOperator) isOutrun(since time.Time) bool {
	s, p := o.s, o.serving()
	return p != nil && o.outside.After(since) && s.overloaded.After(since) &&
		s.blocks[s.height()].at.Sub(s.blocks[min(p.view.Tip(), s.height())].at) >= 10*time.Second
}

// failUndelivered reports a transaction that is overdue.
func (s *sim) failUndelivered(tx *simTx) {
	text := fmt.Sprintf("%v was not delivered", tx)
	if tx.entry != nil && tx.entry.isOutrun(tx.accepted) {
		s.failKnown(simFollowerFallsBehind, text)
	} else {
		s.failf("%s", text)
	}
}

// failBehind reports a node whose newest block was decided at the given time, which is too long ago.
func (o *simOperator) failBehind(newest time.Time) {
	text := fmt.Sprintf("the newest block of node %d is %.0f s old, although it can reach a quorum", o.index,
		time.Since(newest).Seconds())
	switch p := o.serving(); {
	case o.isOutrun(newest):
		o.s.failKnown(simFollowerFallsBehind, text)
	case p.history > 0 && p.node.Indexer.Absence().Settled == indexer.SettleBlocks &&
		p.view.Tip() < indexer.SettleBlocks:
		o.s.failKnown(simRestartDuringSync, text)
	default:
		o.s.failf("%s", text)
	}
}
