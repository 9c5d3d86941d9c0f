package position

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

// search calls f on ranges of the last depth blocks, newest first, until f has found what it looks for.
func (r *Reader) search(ctx context.Context, depth uint64, f func(*bind.FilterOpts) (found bool, err error)) error {
	head := r.opts.BlockNumber.Uint64()
	return ethlogs.SearchBackwards(ctx, r.chain, head, depth, func(from, to uint64) (bool, error) {
		return f(&bind.FilterOpts{Context: ctx, Start: from, End: &to})
	})
}

// leftAt returns the block in which the operator left a set, or 0 if it did not leave within the window.
func (r *Reader) leftAt(id, window uint32) (left uint64, err error) {
	err = r.search(r.opts.Context, uint64(window), func(opts *bind.FilterOpts) (bool, error) {
		it, err := r.allocation.FilterOperatorRemovedFromOperatorSet(opts, []common.Address{r.operator})
		if err != nil {
			return false, err
		}
		for it.Next() {
			if it.Event.OperatorSet == r.set(id) {
				left = it.Event.Raw.BlockNumber
			}
		}
		return left != 0, errors.Join(it.Error(), it.Close())
	})
	return left, err
}

// PendingDelay adds the most recently set allocation delay to a position, because only an event shows it. Read has
// already done so if no delay is in effect.
func (r *Reader) PendingDelay(p *Position) {
	d := &p.Delay
	err := r.search(r.opts.Context, uint64(p.ConfigurationDelay)+1, func(opts *bind.FilterOpts) (bool, error) {
		it, err := r.allocation.FilterAllocationDelaySet(opts)
		if err != nil {
			return false, err
		}
		for it.Next() {
			if it.Event.Operator == r.operator {
				d.NextFrom, d.Next = uint64(it.Event.EffectBlock), it.Event.Delay
			}
		}
		return d.NextFrom != 0, errors.Join(it.Error(), it.Close())
	})
	if err != nil {
		d.Err = fmt.Errorf("read event AllocationDelaySet: %w", err)
	}
}

// slashesTimeout limits the search for slashes, because some providers only serve the logs of a few blocks per request.
const slashesTimeout = 20 * time.Second

// readSlashes searches the logs for this AVS's slashes of the operator, unless the contracts show that there are none.
func (r *Reader) readSlashes(p *Position) {
	if !slices.ContainsFunc(p.Strategies, func(s *Strategy) bool { return s.MaxMagnitude < Full }) {
		return
	}
	if !slices.ContainsFunc(p.Sets[:], func(s Set) bool {
		return orZero(get1(r, "AllocationManager.getSlashCount", r.allocation.GetSlashCount, r.set(s.ID))).Sign() > 0
	}) {
		return
	}
	ctx, cancel := context.WithTimeout(r.opts.Context, slashesTimeout)
	defer cancel()
	err := r.search(ctx, uint64(p.DeallocationDelay), func(opts *bind.FilterOpts) (bool, error) {
		it, err := r.allocation.FilterOperatorSlashed(opts)
		if err != nil {
			return false, err
		}
		var found []Slash
		for it.Next() {
			e := it.Event
			slash := Slash{Block: e.Raw.BlockNumber, Set: e.OperatorSet.Id}
			if e.Operator == r.operator && e.OperatorSet.Avs == p.AVS && !slices.Contains(p.Slashes, slash) {
				found = slices.Insert(found, 0, slash)
			}
		}
		p.Slashes = append(p.Slashes, found...)
		return false, errors.Join(it.Error(), it.Close())
	})
	p.SlashesUnknown = err != nil && len(p.Slashes) == 0
}
