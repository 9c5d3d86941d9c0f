package simulation

import (
	"fmt"
	"os"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// This file records the timeline of a run. A replay is not exact, so a rare failure must be explained from the run in
// which it occurred. If NODE_LOG is set, the timeline is printed at once, and also has the state of each node.

// simSlowTransaction is the age from which the timeline lists the nodes that hold a transaction.
const simSlowTransaction = 5 * time.Second

// simTimeline holds the last state of each subject.
type simTimeline struct {
	verbose bool
	states  map[string]string
	lines   []string // The changes that have not been printed.
}

func newSimTimeline() simTimeline {
	return simTimeline{verbose: os.Getenv(simLogVariable) != "", states: map[string]string{}}
}

// notef records the state of a subject if it has changed.
func (s *sim) notef(subject, format string, args ...any) {
	t, state := &s.timeline, fmt.Sprintf(format, args...)
	if state == t.states[subject] {
		return
	}
	t.states[subject] = state
	if line := fmt.Sprintf("%6.1f s, %s: %s\n", time.Since(s.began).Seconds(), subject, state); t.verbose {
		_, _ = fmt.Fprint(s.t.Output(), line)
	} else {
		t.lines = append(t.lines, line)
	}
}

// noteStates runs every second.
func (s *sim) noteStates() {
	if !s.timeline.verbose {
		return
	}
	for _, o := range s.operators {
		s.notef(fmt.Sprint("node ", o.index), "%s", o.describeState())
	}
	for hash, tx := range s.submitted {
		if tx.accepted.IsZero() || time.Since(tx.accepted) < simSlowTransaction {
			continue
		}
		if holders := s.holdersOf(hash); len(holders) > 0 || tx.delivered == 0 {
			s.notef(fmt.Sprintf("transaction %x", hash[:4]), "delivered at %d, held by %v", tx.delivered, holders)
		}
	}
}

func (o *simOperator) describeState() string {
	p := o.serving()
	if p == nil {
		return "not serving"
	}
	n := p.node
	_, pending := n.Pool.Size()
	return fmt.Sprintf("%v at %v, decided %d, indexed %d to %d, %d peers, holds back transactions: %t, "+
		"%d kB pending, uplink %d kB/s, queue %.1f s",
		n.Tables.Role(n.Progress.Epoch()), p.view.Status().Rank, n.Disk.Tip().Height, n.Indexer.CompleteFrom(),
		n.Progress.IndexedHeight(), n.Network.Connected(), n.Pool.IsBlind(), pending/1000, n.Network.Uplink()/1000,
		n.Network.Queued().Seconds())
}

// holdersOf returns the nodes that have a transaction in their mempool.
func (s *sim) holdersOf(tx types.Hash) (nodes []int) {
	for _, o := range s.operators {
		if p := o.serving(); p != nil && p.node.Pool.Waits(tx) {
			nodes = append(nodes, o.index)
		}
	}
	return nodes
}
