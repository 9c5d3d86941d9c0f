package proposer

import (
	"context"
	"errors"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/store"
)

// maxUnindexed is how far the indexer may lag behind the decided chain before this node stops including transactions in
// its proposals.
const maxUnindexed = 256

// undecidedAncestors determines which transactions the ancestors of a proposal contain.
type undecidedAncestors struct {
	disk        *store.Store
	data        *availability.Layer
	progress    *progress.Progress
	batches     *batches.Exchange
	readTimeout time.Duration // The time limit for reading payloads whose contents are not known yet.
	knowsWindow func(parent types.Height) bool
}

// list returns the hashes of the proposal's ancestors that are not indexed yet. The result known is false if their
// transactions could not be determined in time. The leader must then propose no transactions, because it might order
// one twice.
func (u *undecidedAncestors) list(ctx context.Context,
	undecided []hotshot.Store) (ancestorHashes []types.Hash, known bool, err error) {
	from, tip := u.progress.IndexedHeight(), u.disk.Tip().Height
	parent := tip
	for _, s := range undecided {
		parent = max(parent, s.Block.Height)
	}
	if tip > from+maxUnindexed || u.knowsWindow != nil && !u.knowsWindow(parent) {
		return nil, false, nil
	}
	for h := from + 1; h <= tip; h++ {
		hash, err := u.disk.HashAt(h)
		if errors.Is(err, store.ErrNotFound) {
			return nil, false, nil // The node started from a checkpoint, and is still fetching the earlier blocks.
		}
		if err != nil {
			return nil, false, err
		}
		ancestorHashes = append(ancestorHashes, hash)
	}
	blocks := map[types.Hash]*types.Block{}
	for _, s := range undecided {
		if s.Block.Header.PayloadSize > 0 {
			ancestorHashes = append(ancestorHashes, s.Hash)
			blocks[s.Hash] = s.Block
		}
	}
	short, cancel := context.WithTimeout(ctx, u.readTimeout)
	defer cancel()
	for _, hash := range u.batches.UnknownBlocks(ancestorHashes) {
		if err := u.readTransactions(short, hash, blocks[hash]); err != nil {
			var refused *availability.Refusal
			if short.Err() != nil || errors.As(err, &refused) || errors.Is(err, availability.ErrUnavailable) ||
				errors.Is(err, availability.ErrUnknownEpoch) {
				return nil, false, ctx.Err()
			}
			return nil, false, err // The store has failed.
		}
	}
	return ancestorHashes, true, nil
}

// readTransactions retrieves a block's payload and reports its transactions to the replicated mempool (the batch
// exchange). If b is nil, it loads the block from the store.
func (u *undecidedAncestors) readTransactions(ctx context.Context, hash types.Hash, b *types.Block) (err error) {
	if b == nil {
		if b, err = u.disk.Block(hash); err != nil {
			return err
		}
	}
	var tags []batch.Tag
	if b.Header.PayloadSize > 0 {
		data, err := u.data.Retrieve(ctx, b)
		if err != nil {
			return err
		}
		if data.Sound { // By protocol rule, a badly encoded payload has no transactions.
			tags = batch.Tags(data.Transactions())
		}
	}
	u.batches.NoteBlock(hash, tags)
	return nil
}
