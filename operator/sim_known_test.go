package operator

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/testutil/knownfailures"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// This file recognizes the entries of internal/testutil/knownfailures. The checks themselves make no exception for
// them, and a run ends when it hits one.

const simOverloadStarves = "overload-starves-non-member"

// simKnownSeeds holds the text of each known failure, and seeds that reproduce it. A failure that depends on timing has
// several, because a replay is not exact.
var simKnownSeeds = []struct {
	name, symptom string
	seeds         []uint64
}{
	{simOverloadStarves, "(was not delivered|the newest block)", []uint64{22, 8, 6, 9}},
}

// A run with new seeds cannot tell these failures from new ones, so it still reports them as faults. They depend on
// timing, so each seed is replayed until it fails.
func TestWholeNodeSimulationFindsRareKnownFailures(t *testing.T) {
	runSimIfRequested(t)
	testsize.FullOnly(t)
	for _, c := range []struct {
		name, symptom string
		seed          uint64
	}{
		{"overload-delays-reservation", "is late, although it has a reservation", 261859992440},
		{"signs-after-lower-retention", "signs for the payload .* before that is durable", 261859992442},
	} {
		t.Run(c.name, func(t *testing.T) {
			var err error
			for replay := 0; replay < 20 && err == nil; replay++ {
				if f := runSim(t, newSimScenario(c.seed)).Failure; f != nil && f.Known == "" {
					err = errors.New(f.Text)
				}
			}
			knownfailures.Expect(t, c.name, c.symptom, err)
		})
	}
}

// failUndelivered reports a transaction that is overdue.
func (s *sim) failUndelivered(tx *simTx) {
	text := fmt.Sprintf("%v was not delivered", tx)
	if tx.entry != nil && tx.entry.outside.After(tx.accepted) && s.overloaded.After(tx.accepted) {
		s.failKnown(simOverloadStarves, text)
	} else {
		s.failf("%s", text)
	}
}

// failBehind reports a node whose newest block was decided at the given time, which is too long ago.
func (o *simOperator) failBehind(newest time.Time) {
	text := fmt.Sprintf("the newest block of node %d is %.0f s old, although it can reach a quorum", o.index,
		time.Since(newest).Seconds())
	if o.outside.After(newest) && o.s.overloaded.After(newest) {
		o.s.failKnown(simOverloadStarves, text)
	} else {
		o.s.failf("%s", text)
	}
}
