package traces

import (
	"encoding/binary"
	"math"
	"strconv"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// These constants limit the tracked transactions and blocks, and the export queue.
const (
	maxTracked  = 4096
	queuedSpans = 4096
)

// Config holds the settings and dependencies of a Tracer.
type Config struct {
	Settings
	Self    types.Address
	Version string
	// Checkpoints returns the finality proofs that were recently posted in finalized Ethereum blocks. It is only called
	// while a traced transaction awaits one.
	Checkpoints func() []schema.L1Checkpoint
	Now         func() time.Time
	Log         zerolog.Logger
}

// Tracer records spans for transactions and views. Its methods are safe for concurrent use, and do nothing on a nil
// Tracer.
type Tracer struct {
	cfg   Config
	limit uint64 // A trace is sampled if the first 8 bytes of its ID are at most this value.
	queue chan span

	mu        sync.Mutex // Guards the fields below.
	rank      types.Rank
	entered   time.Time
	submitted map[types.Hash]time.Time   // When each pending transaction was submitted.
	decided   map[types.Height]time.Time // When each block that is not indexed yet was decided.
	// The decided transactions whose finality is not proven on Ethereum yet, in order.
	ordered []ordered
}

type ordered struct {
	root   span // The transaction's root span.
	height types.Height
}

// New returns a Tracer, or nil if no collector is configured.
func New(cfg Config) *Tracer {
	if cfg.Collector == "" {
		return nil
	}
	limit := uint64(math.MaxUint64)
	if cfg.Share < 1 {
		limit = uint64(cfg.Share * math.MaxUint64)
	}
	return &Tracer{cfg: cfg, limit: limit, queue: make(chan span, queuedSpans), submitted: map[types.Hash]time.Time{},
		decided: map[types.Height]time.Time{}}
}

func (t *Tracer) sampled(trace types.Hash) bool { return binary.BigEndian.Uint64(trace[:8]) <= t.limit }

// Submitted records that a transaction was submitted to this node.
func (t *Tracer) Submitted(tx types.Hash) {
	if t == nil || !t.sampled(tx) {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.submitted) >= maxTracked { // Some transactions are never included.
		clear(t.submitted)
	}
	t.submitted[tx] = t.cfg.Now()
}

// Entered records that consensus has entered a new view, and ends the span of the previous one.
func (t *Tracer) Entered(r types.Rank) {
	if t == nil {
		return
	}
	now := t.cfg.Now()
	t.mu.Lock()
	last, since := t.rank, t.entered
	t.rank, t.entered = r, now
	t.mu.Unlock()
	if trace := traceOf(last); !since.IsZero() && t.sampled(trace) {
		t.send(t.span(trace, "view", "", since, now, map[string]string{"espresso.view": last.String()}))
	}
}

// Decided records that a block has been decided.
func (t *Tracer) Decided(b *types.Block) {
	if t == nil {
		return
	}
	now := t.cfg.Now()
	t.mu.Lock()
	if len(t.decided) < maxTracked { // The limit is only reached if the indexer is far behind.
		t.decided[b.Height] = now
	}
	t.mu.Unlock()
	if trace := traceOf(b.Slot.Rank()); t.sampled(trace) {
		t.send(t.span(trace, "block", t.id(trace, "view"), proposed(b), now, map[string]string{
			"espresso.height": height(b.Height), "espresso.proposer": strconv.Itoa(int(b.Header.Proposer)),
			"espresso.payload_bytes": strconv.FormatUint(b.Header.PayloadSize, 10)}))
	}
}

// Indexed records that a block has been indexed. It emits the spans of the transactions that were submitted to this
// node, except for the span that lasts until their finality is proven on Ethereum.
func (t *Tracer) Indexed(b *types.Block, txs []types.Hash) {
	if t == nil {
		return
	}
	now := t.cfg.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	final, known := t.decided[b.Height]
	delete(t.decided, b.Height)
	if !known {
		final = now
	}
	for _, tx := range txs {
		submitted, ours := t.submitted[tx]
		if !ours {
			continue
		}
		delete(t.submitted, tx)
		root := t.span(tx, "transaction", "", submitted, now, map[string]string{"espresso.transaction": tx.String(),
			"espresso.height": height(b.Height), "espresso.view": b.Slot.Rank().String()})
		// Clamp the proposal time to the local times, because it comes from the proposer's clock.
		taken := within(proposed(b), submitted, final)
		t.send(root, t.span(tx, "mempool", root.ID, submitted, taken, nil),
			t.span(tx, "consensus", root.ID, taken, final, nil),
			t.span(tx, "index", root.ID, final, now, nil))
		t.ordered = append(t.ordered, ordered{root, b.Height})
	}
	t.ordered = t.ordered[max(0, len(t.ordered)-maxTracked):]
}

// checkpointed emits the last span of each transaction whose block is covered by one of the given finality proofs on
// Ethereum.
func (t *Tracer) checkpointed(known []schema.L1Checkpoint) {
	t.mu.Lock()
	defer t.mu.Unlock()
	waiting := t.ordered[:0]
	for _, o := range t.ordered {
		c := covering(known, o.height)
		if c == nil {
			waiting = append(waiting, o)
			continue
		}
		posted := time.Unix(int64(c.Timestamp), 0) // L1 timestamps are in whole seconds.
		t.send(t.span(o.root.trace, "checkpoint", o.root.ID, o.root.end, within(posted, o.root.end, t.cfg.Now()),
			map[string]string{"espresso.checkpoint.height": strconv.FormatUint(c.Height, 10),
				"espresso.l1.block": strconv.FormatUint(c.L1Block, 10), "espresso.l1.transaction": c.Tx.String()}))
	}
	t.ordered = waiting
}

// covering returns the first checkpoint at or above a height, or nil.
func covering(known []schema.L1Checkpoint, h types.Height) *schema.L1Checkpoint {
	for i := range known {
		if known[i].Height >= uint64(h) {
			return &known[i]
		}
	}
	return nil
}

func proposed(b *types.Block) time.Time { return time.UnixMilli(int64(b.Header.TimestampMs)) }

func within(at, first, last time.Time) time.Time {
	if at.Before(first) {
		return first
	}
	if at.After(last) {
		return last
	}
	return at
}

func height(h types.Height) string { return strconv.FormatUint(uint64(h), 10) }

// traceOf returns the hash from which a view's trace ID is taken.
func traceOf(r types.Rank) types.Hash { return types.Keccak([]byte("espresso/view/" + r.String())) }
