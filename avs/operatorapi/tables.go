package operatorapi

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// ErrNoTable means that an epoch's stake table is not on L1 yet, or that no operator returned it.
var ErrNoTable = errors.New("no stake table")

// TableSource provides stake tables. It is not trusted, because Tables verifies them against L1.
type TableSource interface {
	Table(ctx context.Context, epoch types.Epoch) (*committee.Committee, error)
}

// Tables provides the committee of each epoch. Epochs 0 and 1 use the genesis stake table. Later tables are fetched
// from operators, and verified against the commitment that the light client took from the final block that fixed them
// (Rule R12 in docs/protocol.md).
type Tables struct {
	genesis    func(types.Epoch) (*committee.Committee, error)
	commitment func(context.Context, types.Epoch) (types.Hash, error)
	sources    []TableSource

	mu    sync.Mutex // Guards known.
	known map[types.Epoch]*committee.Committee
}

// maxTables is the number of stake tables that are cached. A service only uses two or three epochs at a time.
const maxTables = 16

// NewTables returns a Tables without making any requests. commitment must return the light client's commitment for an
// epoch, or zero if it has none.
func NewTables(genesis func(types.Epoch) (*committee.Committee, error), commitment func(context.Context,
	types.Epoch) (types.Hash, error), sources ...TableSource) *Tables {
	return &Tables{genesis: genesis, commitment: commitment, sources: sources,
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
	var errs []error
	for _, s := range t.sources {
		c, err := s.Table(ctx, epoch)
		switch {
		case err != nil:
			errs = append(errs, err)
		case c.Commitment() != want:
			errs = append(errs, fmt.Errorf("an operator's table of epoch %d has commitment %s, but L1 has %s",
				epoch,
				c.Commitment().Short(), want.Short()))
		default:
			return c.WithEpoch(epoch, c.Seed()), nil
		}
	}
	return nil, fmt.Errorf("%w of epoch %d from any operator: %w", ErrNoTable, epoch, errors.Join(errs...))
}

// At returns Committee as a function that is bound to ctx, for code that takes no context.
func (t *Tables) At(ctx context.Context) func(types.Epoch) (*committee.Committee, error) {
	return func(e types.Epoch) (*committee.Committee, error) { return t.Committee(ctx, e) }
}
