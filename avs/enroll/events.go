package enroll

import (
	"context"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

// logRange is the number of blocks in one eth_getLogs request, which is the most that public providers allow.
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

// leftAt returns the block in which the operator last left the set.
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
			"the operator is slashable but not a member, and no event in the last %d blocks shows when it left: "+
				"check that this RPC serves logs", v.deallocationDelay)
	}
	return left, err
}

// pendingDelay returns the most recently set allocation delay, and the block at which it takes effect. That block is 0
// if none was set recently.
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

// metadataSearchDepth is the number of blocks that are searched for an operator's metadata URI, which is two weeks.
const metadataSearchDepth = 10 * logRange

// lastMetadataURI returns the metadata URI that the operator set within metadataSearchDepth blocks, or "" if it set
// none.
func (o *Operator) lastMetadataURI(ctx context.Context, c contracts, v *chainState) (uri string, err error) {
	err = o.searchBackwards(ctx, v.head, metadataSearchDepth, func(opts *bind.FilterOpts) (bool, error) {
		it, err := c.metadataEvents.FilterOperatorMetadataURIUpdated(opts, []common.Address{v.operator})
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
