package operator

import (
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// This file recognizes the entries of internal/testutil/knownfailures. The checks themselves make no exception for
// them, and a run ends when it hits one.

const (
	simRetentionDeletesShares = "lower-retention-deletes-shares"
	simLoneEraTimeout         = "lone-era-timeout"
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
	{simLoneEraTimeout, "does not vote", []uint64{4308, 204, 3837, 442, 680}},
	{simFormerOperatorExits, "not registered with the AVS", []uint64{25}},
	{simOverloadStarves, "was not delivered", []uint64{22, 8, 6, 9}},
}

type simEraTimeout struct {
	types.Timeout
	signed time.Time
}

// noteLoneEraTimeout runs every second. It records the time if an operator has waited for a while after its timeout of
// the chain's current era, and too little stake has joined it to end that era.
func (s *sim) noteLoneEraTimeout() {
	table, tip, weight, waiting := s.currentTable(), s.blocks[s.height()].Slot, types.Weight(0), false
	for _, o := range s.operators {
		t := o.eraTimeout.Load()
		i, in := table.Index(o.member.Operator)
		if in && t != nil && t.Epoch == tip.Epoch && t.Era >= tip.Era && o.serving() != nil {
			weight += table.Member(i).Weight
			waiting = waiting || time.Since(t.signed) > 10*time.Second
		}
	}
	if waiting && weight < table.Blocking() {
		s.loneEraTimeout = time.Now()
	}
}

// failStalled reports a lack of progress, which is a known failure if an operator has timed out an era alone.
func (s *sim) failStalled(text string) {
	if time.Since(s.loneEraTimeout) < simDeliveryLimit {
		s.failKnown(simLoneEraTimeout, text)
	} else {
		s.failf("%s", text)
	}
}

// failUndelivered reports a transaction that is overdue.
func (s *sim) failUndelivered(tx *simTx) {
	text := fmt.Sprintf("%v was not delivered", tx)
	if tx.entry != nil && tx.entry.outside.After(tx.accepted) && s.overloaded.After(tx.accepted) {
		s.failKnown(simOverloadStarves, text)
	} else {
		s.failStalled(text)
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
