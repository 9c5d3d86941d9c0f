// Package l1reader reads finalized Ethereum blocks for an operator's node: the headers for consensus, release notices,
// the operator's status and account, and the events for the web page. Each reader only runs if the node's L1 implements
// its source interface.
package l1reader

import (
	"context"
	"slices"
	"sync"

	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// Chain is read-only access to finalized Ethereum blocks.
type Chain interface {
	Watch(ctx context.Context) <-chan types.L1Ref
	Header(ctx context.Context, hash types.Hash) (*gethtypes.Header, error)
}

// maxL1Gap is the maximum number of finalized headers that are read in one pass, during which this node cannot vote.
// After a longer gap, the newest headers are enough, because leaders either reference a recent block or repeat the
// parent's.
const maxL1Gap = 512

// Follow delivers every finalized L1 block to the state machine in order, starting with block from. It only skips
// blocks after a gap of more than maxL1Gap. It calls noteFinalized even while deliver blocks, because the state machine
// only starts once peers are connected, and finding them can need a newer operator set.
func Follow(ctx context.Context, l1 Chain, from uint64,
	noteFinalized func(types.L1Ref), deliver func(context.Context, hotshot.Event) error, log zerolog.Logger) error {
	var watching sync.WaitGroup
	defer watching.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	newest := make(chan types.L1Ref, 1) // A newer block replaces the one that is queued.
	watching.Go(func() {
		defer close(newest)
		for ref := range l1.Watch(ctx) {
			noteFinalized(ref)
			select {
			case <-newest:
			default:
			}
			newest <- ref
		}
	})
	next := from
	for ref := range newest {
		blocks, err := ancestry(ctx, l1, ref, next)
		if err != nil {
			log.Warn().Err(err).Uint64("l1_block", ref.Number).
				Msg("failed to read finalized L1 blocks; retrying at the next finalized block")
			continue
		}
		if len(blocks) == 0 {
			continue
		}
		next = ref.Number + 1
		if err := deliver(ctx, hotshot.L1Finalized{L1: blocks}); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// ancestry returns ref and its ancestors back to block from, in ascending order. It follows parent hashes, and returns
// at most maxL1Gap blocks.
func ancestry(ctx context.Context, l1 Chain, ref types.L1Ref, from uint64) ([]types.L1Ref, error) {
	var out []types.L1Ref
	for at := ref; at.Number >= from && len(out) < maxL1Gap; {
		out = append(out, at)
		if at.Number == from || at.Number == 0 {
			break
		}
		header, err := l1.Header(ctx, at.Hash)
		if err != nil {
			return nil, err
		}
		at = types.L1Ref{Number: at.Number - 1, Hash: types.Hash(header.ParentHash)}
	}
	slices.Reverse(out)
	return out, nil
}
