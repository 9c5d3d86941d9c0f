package operator

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/availability/soundness"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/store"
)

// retryPause is between two tries to retrieve a payload that peers did not give.
const retryPause = 250 * time.Millisecond

// The indexer's place on disk: height, transactions, bytes. Version 0.1.0 reads only its own place, and so indexes
// anew, in its own way, what was decided since the upgrade, if somebody goes back to it.
const (
	indexPositionKey        = "indexed/2"
	earlierIndexPositionKey = "indexed"
)

// indexer follows the decided chain in order of height: it retrieves every payload (which repairs this node's own
// shares on the way), indexes its transactions, tells the pool their fate, and only then lets the API show the block.
// It never skips a height; after a restart it goes on where it was. Data that is older than the retention is pruned
// everywhere: a newcomer takes such blocks without it, unless it is an archive, which looks for another one.
type indexer struct {
	disk      *store.Store
	data      *availability.Layer
	soundness *soundness.Collector
	tables    *epochs.Tables
	pool      *proposer.Pool
	onIndexed func(block types.Hash, txs []types.Hash) error // the reliable mempool
	progress  *progress.Progress
	log       zerolog.Logger
	position  indexPosition
	retain    store.Retention
	wakeup    chan struct{}
	// refetchBlock asks other peers for a block that is on this disk; nil: nobody gave it.
	refetchBlock func(context.Context, types.Hash) *types.Block
}

// indexPosition is how far the index reaches.
type indexPosition struct {
	height              types.Height
	transactions, bytes uint64
}

func newIndexer(disk *store.Store, data *availability.Layer, sound *soundness.Collector, t *epochs.Tables,
	p *proposer.Pool,
	told func(types.Hash, []types.Hash) error, s *progress.Progress,
	retain store.Retention, log zerolog.Logger) (*indexer, error) {
	x := &indexer{disk: disk, data: data, soundness: sound, tables: t, pool: p, onIndexed: told, progress: s,
		retain: retain, log: log, wakeup: make(chan struct{}, 1)}
	raw, err := disk.Meta(indexPositionKey)
	if errors.Is(err, store.ErrNotFound) {
		raw, err = disk.Meta(earlierIndexPositionKey)
	}
	if errors.Is(err, store.ErrNotFound) {
		return x, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read how far the index reaches: %w", err)
	}
	r := types.NewReader(raw)
	x.position = indexPosition{types.Height(r.U64()), r.U64(), r.U64()}
	if err := r.Finish(); err != nil {
		return nil, fmt.Errorf("read how far the index reaches: %w", err)
	}
	return x, nil
}

func (x *indexer) wake() {
	select {
	case x.wakeup <- struct{}{}:
	default:
	}
}

// run indexes until ctx ends. Errors are of the disk.
func (x *indexer) run(ctx context.Context) error {
	for {
		for tip := x.disk.Tip(); tip != nil && x.position.height < tip.Height; tip = x.disk.Tip() {
			if err := x.indexNext(ctx); err != nil {
				return err
			}
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-x.wakeup:
		}
	}
}

func (x *indexer) indexNext(ctx context.Context) error {
	h := x.position.height + 1
	b, err := x.disk.BlockAt(h)
	if err != nil {
		return fmt.Errorf("index height %d: %w", h, err)
	}
	var hashes []types.Hash
	if b.Header.PayloadSize > 0 {
		data, err := x.retrievePayload(ctx, b)
		if err != nil {
			return err
		}
		if data != nil {
			if hashes, err = x.processPayload(b, data); err != nil {
				return err
			}
			x.position.bytes += b.Header.PayloadSize
		}
	}
	x.position.height, x.position.transactions = h, x.position.transactions+uint64(len(hashes))
	if err := x.onIndexed(b.Hash(), hashes); err != nil {
		return err
	}
	x.pool.SettleSlots(hashes, b.Slot.Rank())
	// The place need not be durable: indexing a height again changes nothing but these two sums, which are written
	// together.
	if len(hashes) > 0 || h%256 == 0 {
		w := types.Writer{}
		w.U64(uint64(h))
		w.U64(x.position.transactions)
		w.U64(x.position.bytes)
		if err := x.disk.PutMetaUnsynced(indexPositionKey, w.Bytes()); err != nil {
			return err
		}
	}
	x.progress.NoteIndexed(h, uint64(len(hashes)), b.Header.PayloadSize)
	x.progress.Traces.Indexed(b, hashes)
	return x.prune(ctx, h)
}

// processPayload does everything that a retrieved payload is for, and gives its transactions.
func (x *indexer) processPayload(b *types.Block, data *availability.Data) ([]types.Hash, error) {
	if err := x.repairTable(b, data); err != nil {
		return nil, err
	}
	if data.Sound {
		if err := x.soundness.MarkSound(types.Availability{Epoch: b.Slot.Epoch,
			Payload: b.Header.Payload}); err != nil {
			return nil, err
		}
	}
	return x.indexTransactions(b.Height, data)
}

// retrievePayload asks until it has the payload, since the honest signers of the certificate hold enough shares, or
// until it is too old to be had: nil. The tip moves on meanwhile, and the retention with it.
func (x *indexer) retrievePayload(ctx context.Context, b *types.Block) (*availability.Data, error) {
	for {
		if expired, err := x.disk.Expired(b, x.retain); err != nil || expired {
			return nil, err
		}
		_, open := x.tables.TableOrStored(b.Slot.Epoch) // again, if this index is far behind the chain
		data, err := x.data.Retrieve(ctx, b)
		if err == nil {
			return data, nil
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if open && errors.Is(err, availability.ErrUnknownEpoch) {
			continue // closed in between, since others asked for older ones
		}
		if !errors.Is(err, availability.ErrUnavailable) {
			return nil, fmt.Errorf("retrieve height %d: %w", b.Height, err)
		}
		x.progress.AddFault(progress.DataUnavailable, fmt.Sprintf("height %d: %v", b.Height, err))
		x.log.Warn().Err(err).Uint64("height", uint64(b.Height)).Msg("payload not retrieved yet")
		if other := x.refetchBlock(ctx, b.Hash()); other != nil {
			// whoever gave this one may have put another namespace table beside the hashed words: then no share fits
			b = other
		}
		timer := time.NewTimer(retryPause)
		select {
		case <-ctx.Done():
			timer.Stop()
			return nil, ctx.Err()
		case <-timer.C:
		}
	}
}

// repairTable replaces the namespace table of a block that a peer gave: the block hash covers the payload commitment,
// and only the payload or its shares prove the table.
func (x *indexer) repairTable(b *types.Block, data *availability.Data) error {
	if slices.Equal(b.Namespaces, data.Namespaces) {
		return nil
	}
	mended := *b
	mended.Namespaces = data.Namespaces
	return x.disk.PutBlocks(&mended)
}

// indexTransactions writes where each transaction stands. A payload that is no codeword is empty by rule.
func (x *indexer) indexTransactions(h types.Height, data *availability.Data) ([]types.Hash, error) {
	if !data.Sound {
		return nil, nil
	}
	hashes := data.Transactions()
	if err := x.disk.PutTransactions(h, locate(data.Payload, data.Namespaces, hashes)); err != nil {
		return nil, err
	}
	return hashes, nil
}

// locate gives the hashes of a payload's transactions their places. Where there are as many as the table counts, no
// namespace has a bad prefix, and the payload, which has left the processor's cache by now, is not read again.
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

// prune forgets what is older than the retention, now and then.
func (x *indexer) prune(ctx context.Context, h types.Height) error {
	if h%1024 != 0 {
		return nil
	}
	_, err := x.disk.Retain(ctx, x.retain)
	return err
}
