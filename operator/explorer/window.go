package explorer

import (
	"context"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/optional"
)

// These constants limit the window, which is the list of recent blocks that the explorer keeps in memory.
const (
	maxBlocks     = 10_000
	maxNamespaces = 1 << 17 // rows of the blocks' namespace tables; one block may have 16,384
	readAtOnce    = 512     // blocks read for one snapshot; later snapshots read the older ones
)

// Chain provides decided blocks and stake tables.
type Chain interface {
	Tip() types.Height
	Block(ctx context.Context, height types.Height) (*types.Block, error)
	Committee(ctx context.Context, epoch types.Epoch) (*committee.Committee, error)
}

// entry is the part of a recent block that the explorer keeps in memory. It is immutable.
type entry struct {
	schema.BlockSummary              // without the signers, which are in the next block
	certifies           types.Bitmap // the signers of the previous block
	namespaces          []types.Namespace
}

func newEntry(b *types.Block) entry {
	e := entry{certifies: b.Cert.Signers, namespaces: b.Namespaces, BlockSummary: schema.BlockSummary{
		Height: uint64(b.Height), Epoch: b.Slot.Epoch, Era: b.Slot.Era, View: b.Slot.View,
		Timestamp: b.Header.TimestampMs, Proposer: b.Header.Proposer, Size: b.Header.PayloadSize,
		Pruned: b.Header.PayloadSize > 0 && len(b.Namespaces) == 0,
	}}
	for _, n := range b.Namespaces {
		e.Transactions += uint64(n.Count)
	}
	return e
}

// Summary summarizes a block. The signers come from its child, which is nil if it has not been decided yet.
func Summary(b, child *types.Block) schema.BlockSummary {
	e := newEntry(b)
	if child == nil {
		return e.certified(nil)
	}
	return e.certified(child.Cert.Signers)
}

func (e *entry) certified(signers types.Bitmap) schema.BlockSummary {
	out := e.BlockSummary
	out.Signers = make([]uint32, 0, signers.Count())
	for i := range signers.All() {
		out.Signers = append(out.Signers, uint32(i))
	}
	return out
}

// window holds the latest consecutive blocks, oldest first.
type window struct {
	entries    []entry
	namespaces int // the total number of rows in the blocks' namespace tables
	tally      tally
}

// update reads the blocks decided since the previous call. If the window has spare capacity, it also reads some older
// blocks.
func (w *window) update(ctx context.Context, chain Chain) error {
	end := chain.Tip() + 1
	oldest := oldestHeight(chain) // never the genesis block, which has no proposer
	next := oldest
	if n := len(w.entries); n > 0 {
		next = types.Height(w.entries[n-1].Height) + 1
	}
	// start a new window if too many blocks were decided since the last request
	if next > end || next < oldest || end-next > readAtOnce {
		*w, next = window{}, max(oldest, end-min(end, readAtOnce))
	}
	for h := next; h < end; h++ {
		e, err := readEntry(ctx, chain, h)
		if err != nil {
			return err
		}
		w.entries = append(w.entries, e)
		w.namespaces += len(e.namespaces)
		for len(w.entries) > maxBlocks || w.namespaces > maxNamespaces && len(w.entries) > 1 {
			w.namespaces -= len(w.entries[0].namespaces)
			w.entries = w.entries[1:]
		}
	}
	return w.backfill(ctx, chain)
}

// backfill reads some blocks that are older than those in memory. It allocates a new slice, because snapshots share the
// old one.
func (w *window) backfill(ctx context.Context, chain Chain) error {
	if len(w.entries) == 0 {
		return nil
	}
	var older []entry
	namespaces := w.namespaces
	first := types.Height(w.entries[0].Height)
	capacity := min(readAtOnce, maxBlocks-len(w.entries), int(first)-int(oldestHeight(chain)))
	for len(older) < capacity && namespaces < maxNamespaces/2 {
		e, err := readEntry(ctx, chain, first-types.Height(len(older))-1)
		if err != nil {
			return err
		}
		older = append(older, e)
		namespaces += len(e.namespaces)
	}
	slices.Reverse(older)
	w.entries, w.namespaces = append(older, w.entries...), namespaces
	return nil
}

func readEntry(ctx context.Context, chain Chain, h types.Height) (entry, error) {
	if err := ctx.Err(); err != nil {
		return entry{}, err
	}
	b, err := chain.Block(ctx, h)
	if err != nil {
		return entry{}, fmt.Errorf("read block %d: %w", h, err)
	}
	if lazy, ok := chain.(optional.TableVerifier); ok {
		if full, err := lazy.WithTable(ctx, b); err == nil { // otherwise the entry is marked as pruned
			b = full
		}
	}
	return newEntry(b), ctx.Err()
}
