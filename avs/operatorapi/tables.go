package operatorapi

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/failover"
)

// ErrNoTable means that an epoch's stake table is not on L1 yet, or that no operator returned it.
var ErrNoTable = errors.New("no stake table")

// TableSource provides stake tables. It is not trusted, because Tables verifies them against L1.
type TableSource interface {
	Table(ctx context.Context, epoch types.Epoch) (*committee.Committee, error)
}

// Tables provides the committee of each epoch. Epochs 0 and 1 use the genesis stake table. Later tables are fetched
// from operators, and verified against the commitment that the light client took from the final block that fixed them
// (Rule R12 in docs/internals/protocol.md).
type Tables struct {
	genesis    func(types.Epoch) (*committee.Committee, error)
	commitment func(context.Context, types.Epoch) (types.Hash, error)
	sources    *failover.Group[TableSource]

	mu    sync.Mutex // Guards known.
	known map[types.Epoch]*committee.Committee
}

// maxTables is the number of stake tables that are cached. A service only uses two or three epochs at a time.
const maxTables = 16

// tableTimeout limits a request to a source that has no shorter timeout of its own.
const tableTimeout = time.Minute

// NewTables returns a Tables without making any requests. commitment must return the light client's commitment for an
// epoch, or zero if it has none.
func NewTables(genesis func(types.Epoch) (*committee.Committee, error), commitment func(context.Context,
	types.Epoch) (types.Hash, error), sources ...TableSource) *Tables {
	group := failover.Of(failover.Options{Timeout: tableTimeout, Skip: failover.DefaultSkip}, sources, nil)
	return &Tables{genesis: genesis, commitment: commitment, sources: group,
		known: map[types.Epoch]*committee.Committee{}}
}

// Committee returns the verified committee of an epoch. It returns ErrNoTable if the stake table is unavailable.
func (t *Tables) Committee(ctx context.Context, epoch types.Epoch) (*committee.Committee, error) {
	if epoch <= 1 {
		return t.genesis(epoch)
	}
	t.mu.Lock()
	c := t.known[epoch]
	t.mu.Unlock()
	if c != nil {
		return c, nil
	}
	want, err := t.commitment(ctx, epoch)
	if err != nil {
		return nil, fmt.Errorf("read the stake table commitment of epoch %d from L1: %w", epoch, err)
	}
	if want.IsZero() {
		return nil, fmt.Errorf("%w of epoch %d on L1 yet", ErrNoTable, epoch)
	}
	if c, err = t.fetch(ctx, epoch, want); err != nil {
		return nil, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.known) >= maxTables {
		clear(t.known)
	}
	t.known[epoch] = c
	return c, nil
}

// fetch returns the first table from an operator that matches the commitment. The commitment only covers the members,
// so the result can be used to verify votes but not to determine leaders.
func (t *Tables) fetch(ctx context.Context, epoch types.Epoch, want types.Hash) (*committee.Committee, error) {
	c, err := failover.First(ctx, t.sources, func(ctx context.Context, s TableSource) (*committee.Committee, error) {
		c, err := s.Table(ctx, epoch)
		if err == nil && c.Commitment() != want {
			err = fmt.Errorf("an operator's table of epoch %d has commitment %s, but L1 has %s", epoch,
				c.Commitment().Short(), want.Short())
		}
		return c, err
	})
	if err != nil {
		return nil, fmt.Errorf("%w of epoch %d from any operator: %w", ErrNoTable, epoch, err)
	}
	return c.WithEpoch(epoch, c.Seed()), nil
}

// At returns Committee as a function that is bound to ctx, for code that takes no context.
func (t *Tables) At(ctx context.Context) func(types.Epoch) (*committee.Committee, error) {
	return func(e types.Epoch) (*committee.Committee, error) { return t.Committee(ctx, e) }
}
