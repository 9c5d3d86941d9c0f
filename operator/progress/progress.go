// Package progress tracks a node's progress, health and metrics. The other components of the operator report to it, and
// the API and the metrics endpoint read from it.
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

// latencySamples is the number of recent blocks that the latency percentiles cover.
const latencySamples = 512

// maxFaults is the number of recent problems that the status lists.
const maxFaults = 16

// Progress tracks the node's current view, heights and statistics. It is safe for concurrent use. The mutex guards the
// fields below it.
type Progress struct {
	// Health tracks the conditions that keep the node from doing its job.
	Health *Health
	// Traces receives views and decisions. It is nil if tracing is off.
	Traces *traces.Tracer

	now       func() time.Time
	startedAt time.Time

	mu            sync.Mutex
	rank          types.Rank
	views         uint64
	tip           types.Height
	indexed       types.Height
	indexedAt     time.Time // When the last block was indexed, or the start time.
	lastDecided   time.Time
	latencies     []time.Duration // A ring buffer of recent times from proposal to decision.
	decidedBlocks int             // The number of blocks that were both proposed and decided since startup.
	transactions  uint64
	bytes         uint64
	newBytes      uint64 // See NewBytes.
	faults        []api.Fault
	down          map[string]bool // The services that were down at the last status request.
	// indexedChanged is closed and replaced whenever a block is indexed.
	indexedChanged chan struct{}
}

// New returns the progress of a node that has not decided any block.
func New(now func() time.Time) *Progress {
	return &Progress{Health: &Health{now: now, l1SeenAt: now(), votedAt: now()}, now: now, startedAt: now(),
		indexedAt: now(), indexedChanged: make(chan struct{}), down: map[string]bool{}}
}

// EnterRank records the state machine's new epoch, era and view. It reports whether this is the first view of an epoch,
// or the first since startup.
func (p *Progress) EnterRank(r types.Rank) (begins bool) {
	p.Health.enterRank(r)
	p.Traces.Entered(r)
	p.mu.Lock()
	defer p.mu.Unlock()
	begins = p.views == 0 || r.Epoch != p.rank.Epoch
	p.rank = r
	p.views++
	return begins
}

// IsOver reports whether it is too late to vote for a proposal at the given position. In a fallback era, where all
// operators propose at once, every proposal stays open until the era ends.
func (p *Progress) IsOver(slot types.Slot) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := types.Rank{Epoch: p.rank.Epoch, Era: p.rank.Era}
	of := types.Rank{Epoch: slot.Epoch, Era: slot.Era}
	if slot.Era.Steady() {
		now.View, of.View = p.rank.View, slot.View
	}
	return of.Less(now)
}

// Epoch returns the state machine's current epoch.
func (p *Progress) Epoch() types.Epoch {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.rank.Epoch
}

// EpochAndViews returns the current epoch, and the number of views entered since startup.
func (p *Progress) EpochAndViews() (types.Epoch, uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.rank.Epoch, p.views
}

// IsStale reports whether no block was decided within d. It is also true until the first decision after startup.
func (p *Progress) IsStale(d time.Duration) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.now().Sub(p.lastDecided) >= d
}

// NoteDecided records decided blocks. Latency is measured from the proposer's timestamp, so it includes clock skew.
// Blocks that were proposed before this node started are not measured.
func (p *Progress) NoteDecided(d hotshot.Decide) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lastDecided = p.now()
	for i := range d.Blocks {
		b := d.Blocks[i].Block
		p.tip = b.Height
		p.Traces.Decided(b)
		proposed := time.UnixMilli(int64(b.Header.TimestampMs))
		if proposed.Before(p.startedAt) {
			continue
		}
		took := p.lastDecided.Sub(proposed)
		if len(p.latencies) < latencySamples {
			p.latencies = append(p.latencies, took)
		} else {
			p.latencies[p.decidedBlocks%latencySamples] = took
		}
		p.decidedBlocks++
	}
}

// NoteIndexed records that the block at height h has been retrieved and indexed, so that the API can serve it.
func (p *Progress) NoteIndexed(h types.Height, transactions, bytes uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.indexed, p.indexedAt = h, p.now()
	p.transactions += transactions
	p.bytes += bytes
	p.newBytes += bytes
	close(p.indexedChanged)
	p.indexedChanged = make(chan struct{})
}

// NewBytes returns the size of the payloads that were indexed since the node started, except those that filled gaps.
func (p *Progress) NewBytes() uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.newBytes
}

// Restore sets the values that a restarted node has loaded from its store.
func (p *Progress) Restore(epoch types.Epoch, tip, indexed types.Height, transactions, bytes uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.rank.Epoch = epoch
	p.tip, p.indexed, p.transactions, p.bytes = tip, indexed, transactions, bytes
}

// AddFault adds a problem to the list in the node's status.
func (p *Progress) AddFault(reason Reason, detail string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.faults = append([]api.Fault{{At: p.now(), Reason: string(reason), Detail: detail}}, p.faults...)
	p.faults = p.faults[:min(len(p.faults), maxFaults)]
}

// IndexedHeight returns the height of the latest block that is decided, retrieved and indexed.
func (p *Progress) IndexedHeight() types.Height {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.indexed
}

// AwaitIndexed waits until the block at height h is indexed, or ctx ends.
func (p *Progress) AwaitIndexed(ctx context.Context, h types.Height) error {
	for {
		p.mu.Lock()
		there, moved := p.indexed >= h, p.indexedChanged
		p.mu.Unlock()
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

// FillStatus sets the fields of out that Progress tracks.
func (p *Progress) FillStatus(out *api.Status) {
	p.mu.Lock()
	defer p.mu.Unlock()
	out.Rank, out.Views, out.Height, out.LastDecide = p.rank, p.views, p.indexed, p.lastDecided
	out.Blocks, out.Transactions, out.Bytes = uint64(p.decidedBlocks), p.transactions, p.bytes
	out.Faults = slices.Clone(p.faults)
	out.L1Block, out.L1Lag = p.Health.l1()
	sorted := slices.Clone(p.latencies)
	slices.Sort(sorted)
	if n := len(sorted); n > 0 {
		out.LatencyP50, out.LatencyP99 = sorted[n/2], sorted[n*99/100]
	}
}
