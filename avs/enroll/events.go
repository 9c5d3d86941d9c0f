package enroll

import (
	"context"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/ethlogs"
)

// logRange is how many blocks one eth_getLogs asks for: what public providers allow.
const logRange = 10_000

// searchBackwards calls f on block ranges from head down to depth blocks below it, until f has found the newest event
// that it looks for. It returns an error if it reaches blocks whose logs the provider does not have.
func (o *Operator) searchBackwards(ctx context.Context, head, depth uint64,
	f func(*bind.FilterOpts) (found bool, err error)) error {
	found := false
	search := func(from, to uint64) (_ []struct{}, err error) {
		if found {
			return nil, nil
		}
		if found, err = f(&bind.FilterOpts{Context: ctx, Start: from, End: &to}); err == nil && !found {
			_, err = ethlogs.Check(ctx, o.chain, from, to, nil)
		}
		return nil, err
	}
	lowest := head - min(head, depth)
	for end := head; ; {
		start := max(lowest, end-min(end, logRange-1))
		_, first, err := ethlogs.Newest(ctx, start, end, search)
		if err != nil && !found {
			return ethlogs.Unreadable(lowest, first-1, err)
		}
		if found || start == lowest {
			return nil
		}
		end = start - 1
	}
}

// leftAt is the block in which the operator left the set last.
func (o *Operator) leftAt(ctx context.Context, c contracts, v *chainState) (left uint64, err error) {
	err = o.searchBackwards(ctx, v.head, uint64(v.deallocationDelay), func(opts *bind.FilterOpts) (bool, error) {
		it, err := c.allocation.FilterOperatorRemovedFromOperatorSet(opts, []common.Address{v.operator})
		if err != nil {
			return false, err
		}
		for it.Next() {
			if it.Event.OperatorSet == o.set() {
				left = it.Event.Raw.BlockNumber
			}
		}
		return left != 0, errors.Join(it.Error(), it.Close())
	})
	if err == nil && left == 0 {
		err = fmt.Errorf(
			"the operator is slashable without being a member, but no event within %d blocks says when it left: does "+
				"this RPC serve logs?", v.deallocationDelay)
	}
	return left, err
}

// pendingDelay is the allocation delay that was set last and the block from which it counts; 0 when none was set.
func (o *Operator) pendingDelay(ctx context.Context, c contracts,
	v *chainState) (from uint64, delay uint32, err error) {
	err = o.searchBackwards(ctx, v.head, uint64(v.configuration)+1, func(opts *bind.FilterOpts) (bool, error) {
		it, err := c.allocation.FilterAllocationDelaySet(opts)
		if err != nil {
			return false, err
		}
		for it.Next() {
			if it.Event.Operator == v.operator {
				from, delay = uint64(it.Event.EffectBlock), it.Event.Delay
			}
		}
		return from != 0, errors.Join(it.Error(), it.Close())
	})
	return from, delay, err
}

// descriptionDepth is how many blocks back an operator's last description is looked for: two weeks.
const descriptionDepth = 10 * logRange

// lastMetadataURI is where the operator said last that it describes itself, if that was not long ago.
func (o *Operator) lastMetadataURI(ctx context.Context, c contracts, v *chainState) (uri string, err error) {
	err = o.searchBackwards(ctx, v.head, descriptionDepth, func(opts *bind.FilterOpts) (bool, error) {
		it, err := c.descriptions.FilterOperatorMetadataURIUpdated(opts, []common.Address{v.operator})
		if err != nil {
			return false, err
		}
		for it.Next() {
			uri = it.Event.MetadataURI
		}
		return uri != "", errors.Join(it.Error(), it.Close())
	})
	return uri, err
}
