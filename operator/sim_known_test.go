package operator

import (
	"errors"
	"fmt"
	"time"
)

// This file recognizes the entries of internal/testutil/knownfailures. The checks themselves make no exception for
// them, and a run ends when it hits one.

const (
	simRetentionDeletesShares = "lower-retention-deletes-shares"
	simFormerOperatorExits    = "former-operator-without-store"
	simOverloadStarves        = "overload-starves-non-member"
)

// simKnownSeeds holds the text of each known failure, and seeds that reproduce it. A failure that depends on timing has
// several, because a replay is not exact.
var simKnownSeeds = []struct {
	name, symptom string
	seeds         []uint64
}{
	{simRetentionDeletesShares, "lacks its share of the blob", []uint64{5743}},
	{simFormerOperatorExits, "not registered with the AVS", []uint64{25}},
	{simOverloadStarves, "(was not delivered|the newest block)", []uint64{22, 8, 6, 9}},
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

// failExit reports that a node has ended by itself.
func (o *simOperator) failExit(text string, err error) {
	if errors.Is(err, ErrNotMember) && !o.synced && o.index < o.s.scenario.Joiners && !o.isMember() {
		o.s.failKnown(simFormerOperatorExits, text)
	} else {
		o.s.failf("%s", text)
	}
}
