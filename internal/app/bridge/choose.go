package bridge

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sort"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
)

// maxJoinChecks is how many of the blocks that other attesters have chosen are considered for an attestation in one
// poll.
const maxJoinChecks = 8

// lastBlockBefore returns the last rollup block, up to final, whose timestamp is before boundary. Timestamps never
// decrease, so every node that has finalized a block at or after the boundary returns the same block.
func (a *attestor) lastBlockBefore(ctx context.Context, boundary uint64,
	final *gethtypes.Header) (*gethtypes.Header, error) {
	var failure error
	first := sort.Search(int(final.Number.Uint64()), func(n int) bool {
		if failure != nil {
			return true
		}
		var header *gethtypes.Header
		header, failure = a.header(ctx, uint64(n))
		return failure != nil || header.Time >= boundary
	})
	if failure != nil {
		return nil, failure
	}
	return a.header(ctx, uint64(max(first-1, 0)))
}

// isNeeded reports whether an attestation to a block would have an effect. A root that a quorum has attested to still
// needs more attestations for as long as they can be retracted. Without them, one of its attesters could make the
// contract drop the root by retracting, and repeat that for every block.
func (a *attestor) isNeeded(ctx context.Context, seen *observer, block *gethtypes.Header) (bool, error) {
	number := block.Number.Uint64()
	if number <= seen.settled {
		return false, nil
	}
	if done, err := a.hasAttested(ctx, block); done || err != nil {
		return false, err
	}
	// The transaction would revert if the root becomes irreversible (settles) before it is mined.
	settled, err := a.contract.settledBy(ctx, number, seen.head+2)
	return !settled && err == nil, err
}

// blockToJoin returns a finalized block that other attesters have attested to with the same root as the node, or nil.
// It prefers the block with the most attesters, and then the newest one. At least one of the block's attesters must
// pass the caller's filter, and that attester is also returned.
func (a *attestor) blockToJoin(ctx context.Context, seen *observer, finalized uint64,
	allowed func(common.Address) bool) (*gethtypes.Header, common.Address, error) {
	by := map[attestation][]common.Address{}
	for attester, list := range seen.open {
		for _, open := range list {
			if open.number > seen.settled && open.number <= finalized {
				by[open] = append(by[open], attester)
			}
		}
	}
	// newest is the highest block with an accepted root. Attesting to an older block would add nothing.
	newest := uint64(0)
	for number := range seen.accepted {
		newest = max(newest, number)
	}
	maps.DeleteFunc(by, func(open attestation, attesters []common.Address) bool {
		return open.number < newest || slices.Contains(attesters, a.operator) ||
			!slices.ContainsFunc(attesters, allowed)
	})
	candidates := slices.SortedFunc(maps.Keys(by), func(x, y attestation) int {
		return cmp.Or(cmp.Compare(len(by[y]), len(by[x])), cmp.Compare(y.number, x.number))
	})
	for _, open := range candidates[:min(len(candidates), maxJoinChecks)] {
		block, err := a.header(ctx, open.number)
		if err != nil {
			return nil, common.Address{}, err
		}
		if block.Root != open.root {
			seen.forget(open)
			continue
		}
		needed, err := a.isNeeded(ctx, seen, block)
		if err != nil {
			return nil, common.Address{}, err
		}
		if needed {
			return block, by[open][slices.IndexFunc(by[open], allowed)], nil
		}
	}
	return nil, common.Address{}, nil
}

// forget removes another attester's attestation whose root differs from the node's, so that it does not keep the
// remaining attestations from being considered.
func (o *observer) forget(wrong attestation) {
	for attester, list := range o.open {
		o.open[attester] = slices.DeleteFunc(list, func(a attestation) bool { return a == wrong })
	}
}
