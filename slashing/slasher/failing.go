package slasher

import (
	"cmp"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// caseFailureLimit is how long every attempt to advance a case may fail before the slasher is unhealthy.
const caseFailureLimit = 5 * time.Minute

// failingCases holds the open cases that the slasher fails to advance, for example because Ethereum rejects its calls
// or no node serves a stake table. The zero value is ready for concurrent use.
type failingCases struct {
	mu    sync.Mutex // Guards cases.
	cases map[types.Hash]caseFailure
}

type caseFailure struct {
	since time.Time
	last  error
}

// record stores the result of an attempt. Waiting for a contract or for better evidence is not a failure.
func (f *failingCases) record(id types.Hash, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err == nil || errors.Is(err, evidence.ErrOffChain) || poster.Reverts(err) || contractError(err) != "" {
		delete(f.cases, id)
		return
	}
	if f.cases == nil {
		f.cases = map[types.Hash]caseFailure{}
	}
	f.cases[id] = caseFailure{cmp.Or(f.cases[id].since, time.Now()), err}
}

// retain removes the cases that are no longer open.
func (f *failingCases) retain(open []cases.Case) {
	f.mu.Lock()
	defer f.mu.Unlock()
	kept := map[types.Hash]caseFailure{}
	for _, c := range open {
		if failure, ok := f.cases[c.ID]; ok {
			kept[c.ID] = failure
		}
	}
	f.cases = kept
}

// err describes the case that has failed for the longest time, once that reaches caseFailureLimit.
func (f *failingCases) err() (err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	now, longest := time.Now(), caseFailureLimit
	for id, failure := range f.cases {
		if age := now.Sub(failure.since); age >= longest {
			longest = age
			err = fmt.Errorf("case %s has made no progress for %s: %w", id.Short(), age.Truncate(time.Second),
				failure.last)
		}
	}
	return err
}
