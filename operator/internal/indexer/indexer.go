package indexer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/availability/soundness"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/store"
)

// MaxLag is the number of blocks by which the indexer may trail a current chain before it counts as far behind.
const MaxLag = 64

// retrieveRetryInterval is the time between two attempts to retrieve a payload from peers.
const retrieveRetryInterval = 250 * time.Millisecond

// errSkipped means that the indexer has stopped waiting for an old payload.
var errSkipped = errors.New("no peer provides the payload")

// Indexer processes the newest decided blocks in order of height. For each block, it retrieves the payload (which also
// repairs this node's shares), indexes the transactions and notifies the pool. Only then does the API serve the block.
// If it is behind the decided chain, it retrieves the payloads of later blocks in parallel (see prefetchQueue).
//
// Batches, proposals, decryption and fair ordering all wait for the indexer. It therefore skips old blocks (see
// skipahead.go), and records them as gaps for the gapFiller. Neither retrieves old payloads that have expired. A leaf
// omits most payloads (see leaf.go).
type Indexer struct {
	disk      *store.Store
	data      *availability.Layer
	soundness *soundness.Collector
	tables    *epochs.Tables
	pool      *proposer.Pool
	OnIndexed func(block types.Hash, txs []types.Hash) error // Reports a block's transactions as decided.
	progress  *progress.Progress
	log       zerolog.Logger
	retain    store.Retention
	wakeup    chan struct{}
	// RefetchBlock fetches another copy of a stored block from peers. It returns nil if no peer provides one.
	RefetchBlock func(context.Context, types.Hash) *types.Block
	// IsPastRecent reports whether a block is so old that this node keeps only its share of the payload.
	IsPastRecent func(*types.Block) bool
	// OnPayload receives each payload that was encoded correctly, before its height counts as indexed. It may be nil.
	OnPayload func(h types.Height, data []byte, table []types.Namespace)
	// OnSkipped receives the last height of each new gap, before that height counts as indexed.
	OnSkipped func(types.Height)
	// BeforeIndex lets a simulation delay the indexing of a block.
	BeforeIndex func(context.Context, *types.Block)
	// IsLeaf reports whether the node is a leaf in an era. It is only called for networks with hubs.
	IsLeaf func(types.Epoch, types.Era) bool
	// Term returns the current epoch and draw of hubs (see batch.Term).
	Term func() types.Epoch
	// HoldsShared reports whether the node holds transactions from a time in which it was not a leaf. Other operators
	// may order those, and only the payloads show that.
	HoldsShared func() bool
	Params      types.Params
	absence     atomic.Pointer[absence]
	gaps        *GapSet
	skipped     chan struct{} // Holds a token if there is a new gap.

	positionMu sync.Mutex
	position   indexPosition // As last written to the store. Guarded by positionMu.

	omittedMu sync.Mutex    // Orders the changes of omitted. It is locked before positionMu.
	omitted   atomic.Uint64 // See LastOmitted.

	// Only the indexer's goroutine uses these fields.
	ahead    prefetchQueue
	failures int          // The failed retrievals since the last successful one (see maxAttempts).
	stride   types.Height // The number of blocks that skipUnavailable last skipped, or 0 after a successful retrieval.
}

// New returns an indexer that continues at its stored position. Set its exported fields before Run.
func New(disk *store.Store, data *availability.Layer, sound *soundness.Collector, t *epochs.Tables,
	p *proposer.Pool,
	onIndexed func(types.Hash, []types.Hash) error, s *progress.Progress,
	retain store.Retention, log zerolog.Logger) (*Indexer, error) {
	x := &Indexer{disk: disk, data: data, soundness: sound, tables: t, pool: p, OnIndexed: onIndexed, progress: s,
		retain: retain, log: log, wakeup: make(chan struct{}, 1), ahead: newPrefetchQueue(),
		IsPastRecent: func(*types.Block) bool { return false }, OnSkipped: func(types.Height) {},
		BeforeIndex: func(context.Context, *types.Block) {}, gaps: &GapSet{}, skipped: make(chan struct{}, 1),
		HoldsShared: func() bool { return false }, Term: func() types.Epoch { return 0 }}
	x.absence.Store(&absence{})
	return x, errors.Join(x.loadPosition(), x.loadOmitted())
}

// Wake makes Run look for newly decided blocks.
func (i *Indexer) Wake() {
	select {
	case i.wakeup <- struct{}{}:
	default:
	}
}

// Run indexes decided blocks until ctx ends or the store fails.
func (i *Indexer) Run(ctx context.Context) error {
	defer i.ahead.reset()
	for {
		if err := i.reclaimWindow(); err != nil {
			return err
		}
		for ctx.Err() == nil && i.progress.IndexedHeight() < i.disk.Tip().Height {
			if err := errors.Join(i.reclaimWindow(), i.skipToWindow()); err != nil {
				return err
			}
			if err := i.indexNext(ctx); err != nil {
				return err
			}
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-i.wakeup:
		}
	}
}

func (i *Indexer) indexNext(ctx context.Context) error {
	h := i.progress.IndexedHeight() + 1
	b, err := i.disk.BlockAt(h)
	if err != nil {
		return fmt.Errorf("index height %d: %w", h, err)
	}
	i.BeforeIndex(ctx, b)
	if i.omits(b) {
		return i.indexFromHeader(b)
	}
	data, err := i.nextPayload(ctx, b)
	if errors.Is(err, errSkipped) {
		return i.skipUnavailable(h)
	}
	if err != nil {
		return err
	}
	var hashes []types.Hash
	var size uint64
	if data != nil {
		i.failures, i.stride, size = 0, 0, b.Header.PayloadSize
		if hashes, err = i.processPayload(b, data); err != nil {
			return err
		}
		if data.Sound && i.OnPayload != nil {
			i.OnPayload(h, data.Payload, data.Namespaces)
		}
	}
	if err := i.OnIndexed(b.Hash(), hashes); err != nil {
		return err
	}
	i.pool.SettleSlots(hashes, b.Slot.Rank())
	if size > 0 || h%256 == 0 {
		if err := i.savePosition(func(at *indexPosition) {
			*at = indexPosition{h, at.transactions + uint64(len(hashes)), at.bytes + size}
		}); err != nil {
			return err
		}
	}
	i.progress.NoteIndexed(h, uint64(len(hashes)), b.Header.PayloadSize)
	i.progress.Traces.Indexed(b, hashes)
	return nil
}

// nextPayload returns the payload of the next block, or nil if it is empty or obsolete.
func (i *Indexer) nextPayload(ctx context.Context, b *types.Block) (data *availability.Data, err error) {
	if b.Header.PayloadSize == 0 {
		return nil, nil
	}
	if i.stride == 0 {
		data, err = i.prefetched(ctx, b)
	}
	if data == nil && err == nil {
		return i.retrievePayload(ctx, b)
	}
	return data, err
}

// processPayload corrects the block's namespace table if it was forged, records whether the payload was erasure-coded
// correctly, and indexes the transactions. It returns their hashes.
func (i *Indexer) processPayload(b *types.Block, data *availability.Data) ([]types.Hash, error) {
	if err := i.repairTable(b, data); err != nil {
		return nil, err
	}
	if data.Sound {
		if err := i.soundness.MarkSound(types.Availability{Epoch: b.Slot.Epoch,
			Payload: b.Header.Payload}); err != nil {
			return nil, err
		}
	}
	return i.indexTransactions(b.Height, data)
}

// retrievePayload retries until it has the payload, which is possible because the honest signers of the certificate
// hold enough shares. It returns nil if the payload becomes obsolete first, and errSkipped if
// the block is old and too many attempts have failed.
func (i *Indexer) retrievePayload(ctx context.Context, b *types.Block) (*availability.Data, error) {
	for tip := i.disk.Tip().Height; ; {
		if obsolete, err := i.isObsolete(b); err != nil || obsolete {
			return nil, err
		}
		_, open := i.tables.TableOrStored(b.Slot.Epoch) // Reload the stake table if indexing is far behind.
		data, err := i.data.Retrieve(ctx, b)
		if err == nil {
			return data, nil
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if open && errors.Is(err, availability.ErrUnknownEpoch) {
			continue // The epoch was evicted in the meantime by requests for other old epochs.
		}
		if !errors.Is(err, availability.ErrUnavailable) {
			return nil, fmt.Errorf("retrieve height %d: %w", b.Height, err)
		}
		if now := i.disk.Tip().Height; now > tip {
			tip, i.failures = now, i.failures+1
			if err := i.checkAttempts(b); err != nil {
				return nil, err
			}
		}
		i.progress.AddFault(progress.DataUnavailable, fmt.Sprintf("height %d: %v", b.Height, err))
		i.log.Warn().Err(err).Uint64("height", uint64(b.Height)).Msg("failed to retrieve payload; retrying")
		if other := i.RefetchBlock(ctx, b.Hash()); other != nil {
			// The stored block may have a forged namespace table (the payload's index by rollup), which the block hash
			// does not cover and no share of the payload matches.
			b = other
		}
		if err := clock.Sleep(ctx, retrieveRetryInterval); err != nil {
			return nil, err
		}
	}
}

// repairTable replaces a block's namespace table (the payload's index by rollup) if it does not match the payload. A
// peer can send a wrong table, because the block hash only covers the payload commitment.
func (i *Indexer) repairTable(b *types.Block, data *availability.Data) error {
	if slices.Equal(b.Namespaces, data.Namespaces) {
		return nil
	}
	repaired := *b
	repaired.Namespaces = data.Namespaces
	return i.disk.PutBlocks(&repaired)
}

// indexTransactions stores the location of each transaction. By protocol rule, a badly encoded payload has no
// transactions.
func (i *Indexer) indexTransactions(h types.Height, data *availability.Data) ([]types.Hash, error) {
	if !data.Sound {
		return nil, nil
	}
	hashes := data.Transactions()
	if err := i.disk.PutTransactions(h, locate(data.Payload, data.Namespaces, hashes)); err != nil {
		return nil, err
	}
	return hashes, nil
}

// locate returns the namespace and index of each transaction hash. If there are as many hashes as the namespace table
// lists transactions, none was skipped for an invalid length prefix. It then avoids reading the payload again, which is
// no longer in the CPU cache.
func locate(data []byte, table []types.Namespace, hashes []types.Hash) []store.Tx {
	counted := 0
	for _, ns := range table {
		counted += int(ns.Count)
	}
	rows, start := make([]store.Tx, 0, len(hashes)), uint32(0)
	for _, ns := range table {
		count := ns.Count
		if counted != len(hashes) {
			count = uint32(len(slices.Collect(payload.Transactions(data[start:ns.End], ns.Count))))
		}
		for i := range count {
			rows = append(rows, store.Tx{Hash: hashes[len(rows)], Namespace: ns.ID, Index: i})
		}
		start = ns.End
	}
	return rows
}
