package savoiardi

import (
	"fmt"

	"github.com/klauspost/reedsolomon"

	"github.com/espresso-avs/espresso/core/types"
)

// stripeBudget is the size of one stripe, a byte range of all shards that is encoded at once. It is small enough to
// stay in the CPU cache between encoding and hashing, and large enough to amortize each call to the encoder. Sizes from
// 1 to 4 MiB are equally fast, and the smallest saves memory when several workers run.
const stripeBudget = 1 << 20

// Option configures an Encoder.
type Option func(*options)

type options struct{ goroutines int }

// WithGoroutines lets the Reed-Solomon library split a call across n goroutines. The default is 1, so that core starts
// no goroutines. The library only uses its widest instructions in calls that it may split. With GFNI, n = 2 therefore
// makes the matrix code 1.2 to 1.7 times as fast in total CPU time.
func WithGoroutines(n int) Option { return func(o *options) { o.goroutines = n } }

// Encoder encodes and decodes one committee's payloads, one at a time, and reuses its buffers. It is not safe for
// concurrent use, except that the Workers for the current payload may run in parallel.
type Encoder struct {
	Shards
	rs     reedsolomon.Encoder
	points *schedule // A faster way to compute the same parity, or nil to use the library.

	claim   Claim // The current payload. Finish sets its commitment.
	width   int   // Bytes of each shard that are encoded at once, a multiple of ChunkSize.
	leaves  []types.Hash
	roots   []types.Hash
	proven  []types.Hash // Verified root of each shard that need not be hashed again, or zero.
	workers []*Worker
}

// NewEncoder returns an encoder for a committee's erasure code.
func NewEncoder(p *Params, opts ...Option) (*Encoder, error) {
	o := options{goroutines: 1}
	for _, f := range opts {
		f(&o)
	}
	// Up to 256 shards, the library uses the matrix code. Its inversion cache is disabled because it would grow without
	// limit.
	rs, err := reedsolomon.New(p.K, p.N-p.K, reedsolomon.WithMaxGoroutines(o.goroutines),
		reedsolomon.WithInversionCache(false),
		reedsolomon.WithLeopardGF16(p.ID() == CodeGF16))
	if err != nil {
		return nil, fmt.Errorf("build the code for %d of %d shards: %w", p.K, p.N, err)
	}
	return &Encoder{Shards: Shards{params: p}, rs: rs, points: fasterSchedule(p.Code)}, nil
}

// Params returns the committee's erasure code parameters.
func (e *Encoder) Params() *Params { return e.params }

// Keep selects the shards that an Encoder retains for AppendShare. Other parity shards are discarded as soon as they
// are hashed.
type Keep struct{ first, count int }

// KeepAll keeps every operator's shards.
func (p *Params) KeepAll() Keep { return Keep{0, p.N} }

// KeepOf keeps the shards of operator i.
func (p *Params) KeepOf(i types.OperatorIndex) Keep {
	first, count := p.Range(i)
	return Keep{first, count}
}

// KeepNone keeps no shards, which suffices to compute a commitment.
func (p *Params) KeepNone() Keep { return Keep{} }

// Encode encodes a payload and returns its commitment, using one core.
func (e *Encoder) Encode(payload []byte, table types.Hash, keep Keep) (Claim, error) {
	if err := e.Start(payload, table, keep); err != nil {
		return Claim{}, err
	}
	return e.finishAlone()
}

// finishAlone performs all steps after Start on the calling goroutine.
func (e *Encoder) finishAlone() (Claim, error) {
	w := e.Worker(0)
	for j := range e.Stripes() {
		if err := w.Stripe(j); err != nil {
			return Claim{}, err
		}
	}
	w.Roots(0, e.params.N)
	return e.Finish(), nil
}

// Start begins encoding a payload, and invalidates all earlier results. The payload is not copied, and must not change
// until the next call to Start. Next, call Worker.Stripe for every stripe (a byte range of all shards), in any order
// and on any number of Workers. Then call Worker.Roots for all shards, and finally Finish.
func (e *Encoder) Start(payload []byte, table types.Hash, keep Keep) error {
	if len(payload) == 0 || len(payload) > MaxPayload {
		return fmt.Errorf("%w: encode %d bytes, want 1 to %d", ErrOversize, len(payload), MaxPayload)
	}
	p := e.params
	e.claim, e.proven = Claim{Size: uint64(len(payload)), Table: table}, nil
	e.payload, e.shard, e.tree = payload, p.ShardSize(uint64(len(payload))), nil
	e.width = min(max(stripeBudget/p.N/ChunkSize, 1)*ChunkSize, e.shard)
	e.keepLo, e.keepHi = max(keep.first, p.K), max(keep.first+keep.count, p.K)
	e.kept = grow(e.kept, (e.keepHi-e.keepLo)*e.shard)
	e.tail = grow(e.tail, e.shard)
	clear(e.tail[copy(e.tail, payload[len(payload)/e.shard*e.shard:]):])
	e.leaves = grow(e.leaves, p.N*chunks(e.shard))
	e.roots = grow(e.roots, p.N)
	return nil
}

func grow[T any](b []T, n int) []T {
	if cap(b) < n {
		return make([]T, n)
	}
	return b[:n]
}

// Stripes returns the number of stripes in the current payload. A stripe is a byte range of all shards that is encoded
// at once.
func (e *Encoder) Stripes() int { return (e.shard + e.width - 1) / e.width }

// Finish returns the payload's commitment, size and table hash. All calls to Worker.Stripe and Worker.Roots must have
// completed.
func (e *Encoder) Finish() Claim {
	e.tree = e.Worker(0).h.tree(e.roots)
	e.claim.Commitment = Commit(e.params.Code, e.claim.Size, e.claim.Table, e.tree.root())
	return e.claim
}

// Detach transfers ownership of the last finished payload's shards to the caller. The encoder allocates new buffers for
// the next payload.
func (e *Encoder) Detach() *Shards {
	out := e.Shards
	e.Shards, e.roots = Shards{params: e.params}, nil
	return &out
}

// Release drops the encoder's references to the last payload, but keeps its own buffers for reuse.
func (e *Encoder) Release() {
	e.payload, e.tree, e.proven = nil, nil, nil
	for _, w := range e.workers {
		clear(w.windows)
		w.h = hasher{}
	}
}

// ShardRoots returns a copy of the Merkle roots of all shards, in order. A namespace proof needs them in addition to
// the payload.
func (e *Encoder) ShardRoots() []types.Hash { return append([]types.Hash(nil), e.roots...) }

// Worker holds the scratch memory of one encoding goroutine.
type Worker struct {
	e       *Encoder
	h       hasher
	windows [][]byte
	scratch []byte   // Zeros for the data shards past the payload's end, and the parity shards that are not kept.
	rows    [][]byte // Working memory for the program that computes parity.
}

// Worker returns the i-th worker. The encoder's owner must obtain all workers before it runs them in parallel.
func (e *Encoder) Worker(i int) *Worker {
	for len(e.workers) <= i {
		e.workers = append(e.workers, &Worker{e: e})
	}
	w := e.workers[i]
	w.windows = grow(w.windows, e.params.N)
	w.scratch = grow(w.scratch, (e.params.N-e.params.K+1)*e.passWidth())
	if e.points != nil && w.rows == nil {
		w.rows = e.points.newRows(e.params.N)
	}
	return w
}

// passWidth returns the number of bytes of each shard to encode at a time. A schedule (this package's own parity
// program) has no setup cost, so it uses a width that fits in a core's private cache.
func (e *Encoder) passWidth() int {
	if e.points != nil {
		return ChunkSize
	}
	return e.width
}

// Stripe encodes stripe j, the j-th byte range of all shards, and hashes its chunks while they are in the cache.
func (w *Worker) Stripe(j int) error {
	e := w.e
	for at, end := j*e.width, min((j+1)*e.width, e.shard); at < end; at += e.passWidth() {
		if err := w.pass(at, min(at+e.passWidth(), end)); err != nil {
			return fmt.Errorf("encode stripe %d: %w", j, err)
		}
	}
	return nil
}

// pass encodes and hashes the bytes [a, b) of every shard.
func (w *Worker) pass(a, b int) error {
	e := w.e
	zeros, parity := w.scratch[:b-a], w.scratch[b-a:]
	clear(zeros)
	for s := range w.windows {
		w.windows[s] = e.window(s, a, b)
		if w.windows[s] == nil && s < e.params.K {
			w.windows[s] = zeros
		} else if w.windows[s] == nil {
			w.windows[s], parity = parity[:b-a:b-a], parity[b-a:]
		}
	}
	if e.points != nil {
		e.points.run(w.windows, w.rows)
	} else if err := e.rs.Encode(w.windows); err != nil {
		return err
	}
	count := chunks(e.shard)
	for at := a; at < b; at += ChunkSize { // The hasher processes chunks of equal length in parallel.
		for s, window := range w.windows {
			if e.isProven(s) {
				continue
			}
			w.h.leaf(&e.leaves[s*count+at/ChunkSize], window[at-a:min(at-a+ChunkSize, b-a)])
		}
	}
	w.h.flush()
	return nil
}

// Roots computes the Merkle roots of the shards [lo, hi) from the chunk hashes that Stripe has computed.
func (w *Worker) Roots(lo, hi int) {
	e, count := w.e, chunks(w.e.shard)
	for lo < hi {
		if e.isProven(lo) {
			e.roots[lo] = e.proven[lo]
			lo++
			continue
		}
		end := lo + 1
		for end < hi && !e.isProven(end) {
			end++
		}
		w.h.forest(e.roots[lo:end], e.leaves[lo*count:end*count])
		lo = end
	}
}

func (e *Encoder) isProven(s int) bool { return e.proven != nil && !e.proven[s].IsZero() }
