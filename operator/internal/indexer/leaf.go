package indexer

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/store"
)

// This file decides which payloads a leaf omits (docs/internals/hubs.md#what-a-leaf-indexes). Unlike a gap, an omitted
// payload is not retrieved later, unless it turns out to be in the window of a term in which the node is not a leaf.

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
	if i.HoldsShared() || i.isNewHub() && !i.precedesRedrawWindow(b.Height) {
		return false
	}
	e := b.Slot.Epoch
	return i.IsLeaf(e, b.Slot.Era) && (b.Height < i.WindowStart(e+1) || i.IsLeaf(e+1, 0)) && !i.MayContainHeld(b)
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
	var from types.Height
	switch e := i.Params.EpochOf(last) + 1; {
	case i.retain.Archive:
		from = 1
	case last >= i.WindowStart(e) && !i.precedesOwnWindow(last) && !i.IsLeaf(e, 0):
		from = i.WindowStart(e)
	case i.isNewHub() && !i.precedesRedrawWindow(last):
		from = last + 1 - min(last, RedrawBlocks)
	default:
		return nil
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
// that, the blocks before the window of the child's epoch do not count. Neither do those before that of a new draw.
func (i *Indexer) KnowsWindow(parent types.Height) bool {
	e := i.Params.EpochOf(parent + 1)
	inWindow := func(h types.Height) bool {
		return h >= i.WindowStart(e) && h+WindowBlocks > parent && (!i.isRedrawn(e) || !i.precedesRedrawWindow(h))
	}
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

// RecentTerm returns the oldest term whose transactions the node may still submit again. It has omitted no payload
// since that term, and has indexed less than a window after it.
func (i *Indexer) RecentTerm() types.Epoch {
	at := i.progress.IndexedHeight()
	first := at + 1 - min(at, i.windowSize())
	term := i.termAt(first, i.Params.EpochOf(first))
	if omitted := i.LastOmitted(); omitted > 0 {
		e, draw := batch.SplitTerm(i.termAt(omitted, i.Params.EpochOf(omitted)))
		return batch.Later(term, batch.Term(e, draw+1))
	}
	return term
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
