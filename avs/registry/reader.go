package registry

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/ethereum/go-ethereum/common"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/core/types"
)

// Limits of a Reader.
const (
	// chunkMembers is the number of operators that are confirmed in one call. That stays far below the gas limit of
	// providers, even with eight strategies.
	chunkMembers = 48
	chunksAtOnce = 2
	// tablesKept is the number of cached stake tables. It covers the two that are needed to vote on an epoch root (the
	// block that fixes a future stake table), and those of reorged or competing roots.
	tablesKept = 6
)

// Reader reads stake tables and caches them by block hash. After its first table, it only downloads the operators that
// have changed. If an RPC fails, the next attempt continues where the failed one stopped. It is safe for concurrent
// use, and concurrent requests for the same table share the work.
type Reader struct {
	chain     *chain.Chain
	d         *deployment.Deployment
	maxListed int

	mu       sync.Mutex      // Guards the fields below.
	readings []*tableReading // At most tablesKept, oldest first.
	latest   memberRows      // The rows of the table that was completed last.
}

// memberRows are the rows of all members of the operator set at one block. They are immutable.
type memberRows struct {
	block uint64
	rows  map[common.Address]row
}

func (m memberRows) operators() []common.Address { return slices.Collect(maps.Keys(m.rows)) }

// tableReading is one stake table, or the progress of reading it.
type tableReading struct {
	at types.L1Ref

	busy  chan struct{} // Holds a token while the table is being read, which guards the fields below.
	table *Table
	*progress
}

// progress is what has been read of an incomplete table.
type progress struct {
	window   uint64
	size     int // The number of members of the operator set.
	calls    *rowCalls
	previous memberRows
	wanted   []common.Address // The operators whose rows are needed, sorted by address.
	rows     map[common.Address]row
	skipLogs bool
}

// NewReader returns a Reader with an empty cache. It makes no requests.
func NewReader(c *chain.Chain, d *deployment.Deployment) *Reader {
	return &Reader{chain: c, d: d, maxListed: maxListed, latest: memberRows{block: d.DeployedAtBlock}}
}

// Table returns the stake table at an L1 block. ReadTable describes the errors.
func (r *Reader) Table(ctx context.Context, at types.L1Ref) (*Table, error) {
	w := r.readingAt(at)
	select {
	case w.busy <- struct{}{}:
		defer func() { <-w.busy }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if w.table == nil {
		if err := r.read(ctx, w); err != nil {
			return nil, fmt.Errorf("read the stake table at L1 block %d: %w", at.Number, err)
		}
	}
	return w.table, nil
}

// readingAt returns the cache entry for a block. If there is none, it creates one, and evicts the oldest if the cache
// is full.
func (r *Reader) readingAt(at types.L1Ref) *tableReading {
	r.mu.Lock()
	defer r.mu.Unlock()
	if i := slices.IndexFunc(r.readings, func(w *tableReading) bool { return w.at == at }); i >= 0 {
		return r.readings[i]
	}
	if len(r.readings) == tablesKept {
		r.readings = slices.Delete(r.readings, 0, 1)
	}
	w := &tableReading{at: at, busy: make(chan struct{}, 1)}
	r.readings = append(r.readings, w)
	return w
}

// read fetches the parts of the table that have not been read yet.
func (r *Reader) read(ctx context.Context, w *tableReading) error {
	if w.progress == nil {
		if err := r.begin(ctx, w); err != nil {
			return err
		}
	}
	if err := r.readMembers(ctx, w); err != nil {
		return err
	}
	maps.DeleteFunc(w.rows, func(_ common.Address, o row) bool { return !o.isMember })
	r.mu.Lock()
	r.latest = memberRows{w.at.Number, w.rows}
	r.mu.Unlock()
	w.table, w.progress = assemble(w.at, w.window, w.rows), nil
	return nil
}

// begin reads the slashable window and the size of the operator set.
func (r *Reader) begin(ctx context.Context, w *tableReading) error {
	if r.chain.ChainID() != r.d.ChainID {
		return fmt.Errorf(
			"the deployment file is for chain %d, but the RPCs serve chain %d: use a file and RPCs for the same chain",
			r.d.ChainID, r.chain.ChainID())
	}
	// Contracts are called by block hash, so verify that the hash belongs to the given block number.
	header, err := r.chain.Header(ctx, w.at.Hash)
	if err != nil {
		return err
	}
	if header.Number.Uint64() != w.at.Number {
		return fmt.Errorf("%w: L1 block %s has number %v, not %d", ErrMismatch, w.at.Hash, header.Number, w.at.Number)
	}
	view := r.chain.At(w.at)
	if err := view.Require(ctx, "espresso_avs", r.d.EspressoAVS); err != nil {
		return err
	}
	p := &progress{rows: make(map[common.Address]row)}
	if p.window, err = window(ctx, view, r.d); err != nil {
		return err
	}
	if p.size, err = memberCount(ctx, view, r.d); err != nil {
		return err
	}
	if p.calls, err = newRowCalls(r.d); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	p.previous, w.progress = r.latest, p
	return nil
}

// readRows adds the rows of the given operators to w, and those that an earlier attempt failed to read.
func (r *Reader) readRows(ctx context.Context, w *tableReading, operators []common.Address) error {
	w.wanted = append(w.wanted, operators...)
	slices.SortFunc(w.wanted, common.Address.Cmp)
	w.wanted = slices.DeleteFunc(slices.Compact(w.wanted), func(o common.Address) bool {
		_, done := w.rows[o]
		return done
	})
	var mu sync.Mutex // Guards w.rows.
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(chunksAtOnce)
	for chunk := range slices.Chunk(w.wanted, chunkMembers) {
		group.Go(func() error {
			rows, err := w.readChunk(ctx, r.chain.At(w.at), chunk)
			mu.Lock()
			defer mu.Unlock()
			maps.Copy(w.rows, rows)
			return err
		})
	}
	return group.Wait()
}

// readChunk returns the rows of the given operators, or some of them and an error.
func (p *progress) readChunk(ctx context.Context, v chain.View,
	operators []common.Address) (map[common.Address]row, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	rows := p.unchanged(ctx, v, operators)
	changed := slices.DeleteFunc(slices.Clone(operators), func(o common.Address) bool {
		_, confirmed := rows[o]
		return confirmed
	})
	results, err := callForEach(ctx, v, changed, p.calls[:]...)
	if err != nil {
		return rows, fmt.Errorf("read weights, keys and sockets: %w", err)
	}
	for i, operator := range changed {
		o, err := p.calls.row(operator, results[i*callsPerRow:][:callsPerRow])
		if err != nil {
			return rows, fmt.Errorf("operator %s: %w", operator, err)
		}
		rows[operator] = o
	}
	return rows, nil
}

// unchanged returns those rows of the previous table that are still true for the given operators. It makes one call,
// and returns no rows if that fails.
func (p *progress) unchanged(ctx context.Context, v chain.View, operators []common.Address) map[common.Address]row {
	known := slices.DeleteFunc(slices.Clone(operators), func(o common.Address) bool {
		return p.previous.rows[o].digest == common.Hash{}
	})
	rows := make(map[common.Address]row, len(operators))
	digests, err := v.Digests(ctx, p.calls.templates(), known)
	if err != nil {
		return rows
	}
	for i, operator := range known {
		if o := p.previous.rows[operator]; o.digest == digests[i] {
			rows[operator] = o
		}
	}
	return rows
}
