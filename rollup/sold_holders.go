package rollup

import (
	"context"
	"fmt"
	"maps"
	"sync"

	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// marketSource reads the Marketplace contract.
type marketSource interface {
	// holding returns who holds the rollup's sequencing right in a round, and the number of rounds in a period.
	holding(ctx context.Context, round uint64, at types.L1Ref) (h market.Holding, period uint64, err error)
	// checkBond returns an error unless the preconfer has the bond that the sellers of a right require.
	checkBond(ctx context.Context, preconfer types.Address, right uint64) error
}

// holders caches who holds the rollup's sequencing right in each round. It is safe for concurrent use.
type holders struct {
	l1     *Ethereum
	source marketSource

	mu     sync.Mutex // guards the fields below
	period uint64     // the rounds that are sold together; 0 before the first response
	sold   map[uint64]market.Holding
	unsold map[uint64]uint64 // for each period without a holder, the L1 block at which that was last read
}

func newHolders(l1 *Ethereum, sale *derive.Sale) *holders {
	return &holders{l1: l1, source: &contractSource{l1: l1, sale: sale}, sold: map[uint64]market.Holding{},
		unsold: map[uint64]uint64{}}
}

// unknownHolderError means that the holder of a round must be read from an L1 block that is not older than l1.
type unknownHolderError struct{ round, l1 uint64 }

func (e *unknownHolderError) Error() string {
	return fmt.Sprintf("the holder of round %d at L1 block %d is not known yet", e.round, e.l1)
}

// cached implements market.Holdings without a request to Ethereum. Its error is an unknownHolderError.
func (h *holders) cached(round, l1 uint64) (market.Holding, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if holding, found := h.sold[round]; found {
		return holding, nil
	}
	if at, found := h.unsold[round/max(h.period, 1)]; found && at >= l1 {
		return market.Holding{}, nil
	}
	return market.Holding{}, &unknownHolderError{round, l1}
}

// maxCachedRounds is the size at which the cache drops old rounds. It must exceed prefetchedRounds.
const maxCachedRounds = 1_024

// fetch reads the holder of a round from the newest finalized L1 block. It returns false if that is older than l1.
func (h *holders) fetch(ctx context.Context, round, l1 uint64) (fetched bool, err error) {
	final := h.l1.Final()
	at := types.L1Ref{Number: final.Number, Hash: types.Hash(final.Hash)}
	if at.Number < l1 || at.Hash == (types.Hash{}) {
		h.l1.demand(l1)
		return false, nil
	}
	holding, period, err := h.source.holding(ctx, round, at)
	if err != nil {
		return false, fmt.Errorf("%w: the holder of round %d: %w", errL1Unavailable, round, err)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.sold)+len(h.unsold) >= maxCachedRounds {
		maps.DeleteFunc(h.sold, func(r uint64, _ market.Holding) bool { return r+maxCachedRounds/2 < round })
		clear(h.unsold)
	}
	if h.period = period; holding.Holder == (types.Address{}) {
		h.unsold[round/period] = max(h.unsold[round/period], at.Number)
	} else {
		h.sold[round] = holding
	}
	return true, nil
}

// current returns the holder of a round at the newest finalized L1 block.
func (h *holders) current(ctx context.Context, round uint64) (market.Holding, error) {
	l1 := h.l1.Final().Number
	if holding, err := h.cached(round, l1); err == nil {
		return holding, nil
	}
	if fetched, err := h.fetch(ctx, round, l1); !fetched {
		return market.Holding{}, err
	}
	return h.cached(round, l1)
}

// prefetchedRounds is how far ahead a node reads the holders, so that it can continue while Ethereum is unreachable.
const prefetchedRounds = 300

// prefetchedPeriods also limits that distance. A period without a holder is read again for each finalized L1 block, so
// short periods would otherwise cost many requests.
const prefetchedPeriods = 3

// prefetch reads the holders of the rounds that follow the given one, unless they are cached.
func (h *holders) prefetch(ctx context.Context, now uint64) error {
	for round := now + 1; round <= now+prefetchedRounds; round++ {
		if _, err := h.current(ctx, round); err != nil {
			return err
		}
		h.mu.Lock()
		period := h.period
		h.mu.Unlock()
		if round-now >= prefetchedPeriods*period {
			break
		}
	}
	return nil
}

// marketOf returns the marketplace in which a rollup sells its sequencing rights.
func marketOf(t *Terms) *market.Marketplace {
	return &market.Marketplace{
		Domain:    market.DomainOf(t.L1Chain, types.Address(t.Sale.Marketplace), t.Sale.Padded),
		Padded:    t.Sale.Padded,
		Namespace: t.Sale.Namespace,
		Genesis:   t.Sale.RoundZero,
		Round:     t.Sale.RoundSeconds,
		Recover:   recoverAccount,
		Parallel:  onAllCores,
	}
}
