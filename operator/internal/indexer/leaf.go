package indexer

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/store"
)

// This file decides which payloads a leaf omits (docs/internals/hubs.md#what-a-leaf-indexes). Unlike a gap, an omitted
// payload is not retrieved later, unless it turns out to be in the window of an epoch in which the node is not a leaf.

// omittedKey stores the result of LastOmitted.
const omittedKey = "omitted"

// WindowStart returns the first block that a node must index if it stops being a leaf when epoch e begins.
func (i *Indexer) WindowStart(e types.Epoch) types.Height {
	first := i.Params.First(e)
	return first - min(first-1, i.windowSize())
}

func (i *Indexer) windowSize() types.Height {
	return min(WindowBlocks, types.Height(i.Params.EpochBlocks))
}

// omits reports whether the node does not need the payload of a block.
func (i *Indexer) omits(b *types.Block) bool {
	if !b.WithHubs() || b.Header.PayloadSize == 0 || i.retain.Archive {
		return false
	}
	if i.HoldsShared() && !i.isFromAbsence(b) {
		return false
	}
	e := b.Slot.Epoch
	return i.IsLeaf(e) && (b.Height < i.WindowStart(e+1) || i.IsLeaf(e+1)) && !i.MayContainHeld(b)
}

// indexFromHeader completes the next block without its payload. The totals include it, so that all nodes report the
// same ones.
func (i *Indexer) indexFromHeader(b *types.Block) error {
	if q := &i.ahead; len(q.jobs) > 0 && q.jobs[0].blocks[0].Height <= b.Height {
		q.reset() // The node needed this payload when the retrieval started.
	}
	if err := errors.Join(i.noteOmitted(b.Height), i.OnIndexed(b.Hash(), nil)); err != nil {
		return err
	}
	i.pool.SettleSlots(nil, b.Slot.Rank())
	var count uint64
	for _, ns := range b.Namespaces {
		count += uint64(ns.Count)
	}
	if err := i.savePosition(func(at *indexPosition) {
		*at = indexPosition{b.Height, at.transactions + count, at.bytes + b.Header.PayloadSize}
	}); err != nil {
		return err
	}
	i.OnSkipped(b.Height)
	i.progress.NoteIndexed(b.Height, count, b.Header.PayloadSize)
	i.progress.Traces.Indexed(b, nil)
	return nil
}

// needsPayload is like IsMissing for a block in a gap, but records that a payload is omitted.
func (i *Indexer) needsPayload(b *types.Block) (bool, error) {
	if i.omits(b) {
		return false, i.noteOmitted(b.Height)
	}
	return i.isUnindexed(b)
}

// reclaimWindow turns the omitted payloads that the node needs after all into a gap. That happens if it learns late
// that it will be a hub, or if storage.archive has been set.
func (i *Indexer) reclaimWindow() error {
	i.omittedMu.Lock()
	defer i.omittedMu.Unlock()
	last := i.LastOmitted()
	if last == 0 {
		return nil
	}
	e, from := i.Params.EpochOf(last)+1, types.Height(1)
	if !i.retain.Archive {
		if from = i.WindowStart(e); last < from || i.precedesOwnWindow(last) || i.IsLeaf(e) {
			return nil
		}
	}
	if err := i.Reindex(Gap{from, last}); err != nil {
		return err
	}
	return i.saveOmitted(from - 1)
}

// precedesOwnWindow reports whether height h is before the window of the epoch that the indexer has reached.
func (i *Indexer) precedesOwnWindow(h types.Height) bool {
	return h < i.WindowStart(i.Params.EpochOf(i.progress.IndexedHeight()+1))
}

// KnowsWindow reports whether the node may propose transactions in a child of the block at the given height. It returns
// false while one of the last WindowBlocks blocks has hubs, and is omitted or in a gap. If epochs are shorter than
// that, the blocks before the window of the child's epoch do not count.
func (i *Indexer) KnowsWindow(parent types.Height) bool {
	start := i.WindowStart(i.Params.EpochOf(parent + 1))
	inWindow := func(h types.Height) bool { return h >= start && h+WindowBlocks > parent }
	if inWindow(i.LastOmitted()) {
		return false
	}
	gap := i.gaps.Last(parent)
	if inWindow(gap) {
		if b, err := i.disk.BlockAt(gap); err == nil && b.WithHubs() {
			return false
		}
	}
	return !inWindow(i.LastOmitted()) // The gap filler may have omitted a block in the meantime.
}

// RecentEpoch returns the oldest epoch whose transactions the node may still submit again. It has omitted no payload
// since that epoch, and has indexed less than a window after it.
func (i *Indexer) RecentEpoch() types.Epoch {
	at := i.progress.IndexedHeight()
	e := i.Params.EpochOf(at + 1 - min(at, i.windowSize()))
	if omitted := i.LastOmitted(); omitted > 0 {
		return max(e, i.Params.EpochOf(omitted)+1)
	}
	return e
}

// LastOmitted returns an upper bound on the heights whose payloads the node omitted as a leaf, or 0 if there are none.
func (i *Indexer) LastOmitted() types.Height { return types.Height(i.omitted.Load()) }

// CompleteFrom returns the height from which all transactions up to the indexed height are in the index.
func (i *Indexer) CompleteFrom() types.Height {
	i.omittedMu.Lock()
	defer i.omittedMu.Unlock()
	return max(i.LastOmitted(), i.gaps.Last(i.progress.IndexedHeight())) + 1
}

func (i *Indexer) noteOmitted(h types.Height) error {
	i.omittedMu.Lock()
	defer i.omittedMu.Unlock()
	if h <= i.LastOmitted() {
		return nil
	}
	return i.saveOmitted(h)
}

// saveOmitted needs no sync, because the store does not reorder this write with that of the position. The caller must
// hold omittedMu.
func (i *Indexer) saveOmitted(h types.Height) error {
	i.omitted.Store(uint64(h))
	return i.disk.PutMetaUnsynced(omittedKey, binary.BigEndian.AppendUint64(nil, uint64(h)))
}

func (i *Indexer) loadOmitted() error {
	raw, err := i.disk.Meta(omittedKey)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	r := types.NewReader(raw)
	if i.omitted.Store(r.U64()); err == nil {
		err = r.Finish()
	}
	if err != nil {
		return fmt.Errorf("read the height of the last omitted payload: %w", err)
	}
	return nil
}

// ReadOmitted returns a payload that the indexer may have omitted. Nothing has then compared the block's namespace
// table with the payload. If the read fails, ReadOmitted therefore tries a peer's table, and stores it if it matches.
func (i *Indexer) ReadOmitted(ctx context.Context, b *types.Block,
	read func(context.Context, *types.Block) (*availability.Data, error)) (*availability.Data, error) {
	data, err := read(ctx, b)
	if errors.Is(err, availability.ErrUnavailable) {
		if other := i.RefetchBlock(ctx, b.Hash()); other != nil && !slices.Equal(other.Namespaces, b.Namespaces) {
			data, err = read(ctx, other)
		}
	}
	if err != nil {
		return nil, err
	}
	return data, i.repairTable(b, data)
}
