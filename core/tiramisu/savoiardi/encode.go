package savoiardi

import (
	"fmt"

	"github.com/klauspost/reedsolomon"

	"github.com/espresso-avs/espresso/core/types"
)

// stripeBudget is the memory of one stripe over all shards: small enough to stay in the caches between encoding and
// hashing, large enough that a call of the code costs little (measured, 1 to 4 MiB are alike), and the memory of
// several workers counts (TestMemoryOfALargeBlockIsBounded).
const stripeBudget = 1 << 20

// Option changes an Encoder.
type Option func(*options)

type options struct{ goroutines int }

// WithGoroutines lets the code split one call over n goroutines of its own. The default is 1: core starts none. The
// library keeps its widest instructions for calls that it may split, so with 2 the matrix code is 1.2 to 1.7 times as
// fast (measured with GFNI), the goroutines' time counted.
func WithGoroutines(n int) Option { return func(o *options) { o.goroutines = n } }

// Encoder encodes and decodes the payloads of one committee, one at a time, and keeps its memory for the next one. One
// goroutine owns it; the Workers of the encoding under way may run side by side.
type Encoder struct {
	Shards
	rs     reedsolomon.Encoder
	points *schedule // the same code, faster; nil: rs is

	claim   Claim // the payload under way; its commitment is known after Finish
	width   int   // columns of a stripe, a multiple of ChunkSize
	leaves  []types.Hash
	roots   []types.Hash
	proven  []types.Hash // roots of shards that are not hashed again, by shard; zero: hash it
	workers []*Worker
}

// NewEncoder builds the code of a committee.
func NewEncoder(p *Params, opts ...Option) (*Encoder, error) {
	o := options{goroutines: 1}
	for _, f := range opts {
		f(&o)
	}
	// WithLeopardGF16 stays off up to 256 shards, where New takes the matrix code; the inversion cache would grow
	// without bound.
	rs, err := reedsolomon.New(p.K, p.N-p.K, reedsolomon.WithMaxGoroutines(o.goroutines),
		reedsolomon.WithInversionCache(false),
		reedsolomon.WithLeopardGF16(p.ID() == CodeGF16))
	if err != nil {
		return nil, fmt.Errorf("build the code for %d of %d shards: %w", p.K, p.N, err)
	}
	return &Encoder{Shards: Shards{params: p}, rs: rs, points: fasterSchedule(p.Code)}, nil
}

// Params is the committee's code.
func (e *Encoder) Params() *Params { return e.params }

// Keep says whose shards Share will be asked for: parity that nobody keeps lives only as long as its stripe.
type Keep struct{ first, count int }

// KeepAll keeps every operator's shards.
func (p *Params) KeepAll() Keep { return Keep{0, p.N} }

// KeepOf keeps the shards of operator i.
func (p *Params) KeepOf(i types.OperatorIndex) Keep {
	first, count := p.Range(i)
	return Keep{first, count}
}

// KeepNone keeps nothing: enough to compute a commitment.
func (p *Params) KeepNone() Keep { return Keep{} }

// Encode encodes, hashes and commits in one call, on one core.
func (e *Encoder) Encode(payload []byte, table types.Hash, keep Keep) (Claim, error) {
	if err := e.Start(payload, table, keep); err != nil {
		return Claim{}, err
	}
	return e.finishAlone()
}

// finishAlone does everything after Start.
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

// Start begins a new payload, which stays the caller's and must not change until the encoder starts the next one. What
// the encoder gave out before is void. Then: Stripe for every stripe, in any order, on as many Workers as wanted; Roots
// for all shards; Finish.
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

// Stripes is the number of stripes of the payload under way.
func (e *Encoder) Stripes() int { return (e.shard + e.width - 1) / e.width }

// Finish is the claim of the payload, once all stripes and roots are done.
func (e *Encoder) Finish() Claim {
	e.tree = e.Worker(0).h.tree(e.roots)
	e.claim.Commitment = Commit(e.params.Code, e.claim.Size, e.claim.Table, e.tree.root())
	return e.claim
}

// Detach hands over the shards of the payload that was finished last, which then stand on their own: the encoder takes
// new memory for the next one.
func (e *Encoder) Detach() *Shards {
	out := e.Shards
	e.Shards, e.roots = Shards{params: e.params}, nil
	return &out
}

// Release lets go of the last payload and keeps the encoder's own memory for the next one.
func (e *Encoder) Release() {
	e.payload, e.tree, e.proven = nil, nil, nil
	for _, w := range e.workers {
		clear(w.windows)
		w.h = hasher{}
	}
}

// ShardRoots are the roots of all shards, in order: what a namespace proof needs beside the payload. A copy.
func (e *Encoder) ShardRoots() []types.Hash { return append([]types.Hash(nil), e.roots...) }

// Worker is the scratch memory of one goroutine.
type Worker struct {
	e       *Encoder
	h       hasher
	windows [][]byte
	scratch []byte   // parity that is not kept, and one window of zeros
	rows    [][]byte // of the schedule
}

// Worker is the i-th worker. Workers are made by the encoder's owner, before they run side by side.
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

// passWidth is how many columns of a stripe are encoded at a time. A schedule costs nothing to begin, so it takes few
// enough for a core's own cache.
func (e *Encoder) passWidth() int {
	if e.points != nil {
		return ChunkSize
	}
	return e.width
}

// Stripe encodes stripe j and hashes its chunks while they are in the cache.
func (w *Worker) Stripe(j int) error {
	e := w.e
	for at, end := j*e.width, min((j+1)*e.width, e.shard); at < end; at += e.passWidth() {
		if err := w.pass(at, min(at+e.passWidth(), end)); err != nil {
			return fmt.Errorf("encode stripe %d: %w", j, err)
		}
	}
	return nil
}

// pass encodes and hashes the columns [a, b).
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
	for at := a; at < b; at += ChunkSize { // equally long chunks stand side by side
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

// Roots computes the roots of the shards [lo, hi) from the leaves of all stripes.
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
