// Package progress is how far a node is, whether it is healthy, and what it counts: the other parts of operator note it
// here, the API and the metrics show it.
package progress

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/traces"
)

// latencySamples is how many decisions the latency figures cover.
const latencySamples = 512

// maxFaults is how many of the last faults a status shows.
const maxFaults = 16

// Progress is what the node knows of its own progress. mu guards the fields below it; indexedChanged is closed and
// replaced with every indexed block.
type Progress struct {
	// Health is what keeps the node from doing all that it should.
	Health *Health
	// Traces takes views and decisions, too; nil: nobody wants them.
	Traces *traces.Tracer

	now   func() time.Time
	began time.Time

	mu             sync.Mutex
	rank           types.Rank
	views          uint64
	tip            types.Height
	indexed        types.Height
	indexedAt      time.Time // the start, until a block is indexed
	lastDecided    time.Time
	latencies      []time.Duration // ring
	decidedBlocks  int             // latencies taken: blocks proposed and decided since the node started
	transactions   uint64
	bytes          uint64
	faults         []api.Fault
	down           map[string]bool // services, when somebody asked last
	indexedChanged chan struct{}
}

// New begins with a node that has decided nothing.
func New(now func() time.Time) *Progress {
	return &Progress{Health: &Health{now: now, l1SeenAt: now()}, now: now, began: now(), indexedAt: now(),
		indexedChanged: make(chan struct{}), down: map[string]bool{}}
}

// EnterRank takes the machine's new rank and says whether an epoch begins with it, or this node.
func (s *Progress) EnterRank(r types.Rank) (begins bool) {
	s.Health.enterRank(r)
	s.Traces.Entered(r)
	s.mu.Lock()
	defer s.mu.Unlock()
	begins = s.views == 0 || r.Epoch != s.rank.Epoch
	s.rank = r
	s.views++
	return begins
}

// IsOver says that nobody votes in a slot any more. The lanes of a fallback era are open until the era is over.
func (s *Progress) IsOver(slot types.Slot) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := types.Rank{Epoch: s.rank.Epoch, Era: s.rank.Era}
	of := types.Rank{Epoch: slot.Epoch, Era: slot.Era}
	if slot.Era.Steady() {
		now.View, of.View = s.rank.View, slot.View
	}
	return of.Less(now)
}

// Epoch is the machine's.
func (s *Progress) Epoch() types.Epoch {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.rank.Epoch
}

// EpochAndViews is the machine's epoch, and how many views it has entered in all.
func (s *Progress) EpochAndViews() (types.Epoch, uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.rank.Epoch, s.views
}

// IsStale says that nothing was decided for so long, since the node started at least.
func (s *Progress) IsStale(d time.Duration) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.now().Sub(s.lastDecided) >= d
}

// NoteDecided takes the machine's decision; latency is from the proposer's timestamp to now, so it includes the
// difference of two clocks. Blocks of before this node ran say nothing of how it does.
func (s *Progress) NoteDecided(d hotshot.Decide) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lastDecided = s.now()
	for i := range d.Blocks {
		b := d.Blocks[i].Block
		s.tip = b.Height
		s.Traces.Decided(b)
		proposed := time.UnixMilli(int64(b.Header.TimestampMs))
		if proposed.Before(s.began) {
			continue
		}
		took := s.lastDecided.Sub(proposed)
		if len(s.latencies) < latencySamples {
			s.latencies = append(s.latencies, took)
		} else {
			s.latencies[s.decidedBlocks%latencySamples] = took
		}
		s.decidedBlocks++
	}
}

// NoteIndexed says that the block at a height is retrieved and indexed: only then the API shows it.
func (s *Progress) NoteIndexed(h types.Height, transactions, bytes uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.indexed, s.indexedAt = h, s.now()
	s.transactions += transactions
	s.bytes += bytes
	close(s.indexedChanged)
	s.indexedChanged = make(chan struct{})
}

// Restore sets what a restarted node finds on its disk.
func (s *Progress) Restore(epoch types.Epoch, tip, indexed types.Height, transactions, bytes uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rank.Epoch = epoch
	s.tip, s.indexed, s.transactions, s.bytes = tip, indexed, transactions, bytes
}

// AddFault notes what went wrong, for the status.
func (s *Progress) AddFault(reason Reason, detail string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.faults = append([]api.Fault{{At: s.now(), Reason: string(reason), Detail: detail}}, s.faults...)
	s.faults = s.faults[:min(len(s.faults), maxFaults)]
}

// IndexedHeight is the height of the latest block that is decided, retrieved and indexed.
func (s *Progress) IndexedHeight() types.Height {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.indexed
}

// AwaitIndexed returns when the block at a height is shown.
func (s *Progress) AwaitIndexed(ctx context.Context, h types.Height) error {
	for {
		s.mu.Lock()
		there, moved := s.indexed >= h, s.indexedChanged
		s.mu.Unlock()
		if there {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-moved:
		}
	}
}

// FillStatus completes a status with what is known here.
func (s *Progress) FillStatus(out *api.Status) {
	s.mu.Lock()
	defer s.mu.Unlock()
	out.Rank, out.Views, out.Height, out.LastDecide = s.rank, s.views, s.indexed, s.lastDecided
	out.Blocks, out.Transactions, out.Bytes = uint64(s.decidedBlocks), s.transactions, s.bytes
	out.Faults = slices.Clone(s.faults)
	out.L1Block, out.L1Lag = s.Health.l1()
	sorted := slices.Clone(s.latencies)
	slices.Sort(sorted)
	if n := len(sorted); n > 0 {
		out.LatencyP50, out.LatencyP99 = sorted[n/2], sorted[n*99/100]
	}
}
