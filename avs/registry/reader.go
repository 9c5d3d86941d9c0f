package registry

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/ethereum/go-ethereum/common"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
)

// Limits of a Reader.
const (
	// chunkMembers is the number of operators that are read together. Reading their weights fits in the gas limit of
	// one call, even with eight strategies.
	chunkMembers = 48
	chunksAtOnce = 2
	// tablesKept is the number of cached stake tables. It covers the two that are needed to vote on an epoch root (the
	// block that fixes a future stake table), and those of reorged or competing roots.
	tablesKept    = 6
	maxKeysCached = 2 * types.MaxOperators
)

// Reader reads stake tables and caches them by block hash. If an RPC fails, the next attempt continues where the failed
// one stopped. It is safe for concurrent use, and concurrent requests for the same table share the work.
type Reader struct {
	chain *chain.Chain
	d     *deployment.Deployment

	mu       sync.Mutex      // Guards the fields below.
	readings []*tableReading // At most tablesKept, oldest first.
	keys     map[types.Hash]*bls.PublicKey
}

// tableReading is the progress of reading one stake table.
type tableReading struct {
	at types.L1Ref

	busy    chan struct{} // Holds a token while the table is being read, which guards the fields below.
	members []common.Address
	window  uint64
	chunks  [][]row // A chunk is nil until it has been read.
	table   *Table
}

// NewReader returns a Reader with an empty cache. It makes no requests.
func NewReader(c *chain.Chain, d *deployment.Deployment) *Reader {
	return &Reader{chain: c, d: d, keys: make(map[types.Hash]*bls.PublicKey)}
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
	if w.chunks == nil {
		if err := r.readMembers(ctx, w); err != nil {
			return err
		}
	}
	view := r.chain.At(w.at)
	group, inner := errgroup.WithContext(ctx)
	group.SetLimit(chunksAtOnce)
	for i, members := range slices.Collect(slices.Chunk(w.members, chunkMembers)) {
		if w.chunks[i] != nil {
			continue
		}
		group.Go(func() error {
			rows, err := r.rows(inner, view, members)
			if err == nil {
				w.chunks[i] = rows
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	w.table = assemble(w.at, w.window, slices.Concat(w.chunks...))
	return nil
}

// readMembers reads the slashable window and the members of the operator set.
func (r *Reader) readMembers(ctx context.Context, w *tableReading) error {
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
	if w.window, err = window(ctx, view, r.d); err != nil {
		return err
	}
	if w.members, err = membersOf(ctx, view, r.d); err != nil {
		return err
	}
	w.chunks = make([][]row, (len(w.members)+chunkMembers-1)/chunkMembers)
	return nil
}

// key validates a key's points and caches the result, because most operators have the same key in the next table.
func (r *Reader) key(g1 bindings.G1Point, g2 bindings.G2Point) (*bls.PublicKey, error) {
	a, b := pointBytes(g1, g2)
	name := types.Keccak(a[:], b[:])
	r.mu.Lock()
	key := r.keys[name]
	r.mu.Unlock()
	if key != nil {
		return key, nil
	}
	key, err := bls.ParsePublicKey(a, b)
	if err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.keys) >= maxKeysCached {
		clear(r.keys)
	}
	r.keys[name] = key
	return key, nil
}
