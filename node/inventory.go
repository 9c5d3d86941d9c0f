package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/node/postgres"
)

const (
	inventoryVersion = 1
	// saveEvery is the number of blocks after which the inventory is saved. Later ones are inspected again at a start.
	saveEvery = 64
)

// refillable is an archive that can store an inventory, and add data to its blocks. Both kinds of archive implement it.
type refillable interface {
	Inventory(ctx context.Context) ([]byte, error)
	PutInventory(ctx context.Context, record []byte) error
	Fill(ctx context.Context, entries []archive.Entry) error
}

var (
	_ refillable = (*archive.Disk)(nil)
	_ refillable = (*postgres.Archive)(nil)
)

// holdings is the result of inspecting the blocks [From, Until). It is stored as JSON.
type holdings struct {
	Version int `json:"version"`
	// Namespaces, Blobs and KeepFrom are the settings for which the result is valid.
	Namespaces []types.NamespaceID `json:"namespaces"`
	Blobs      bool                `json:"blobs"`
	KeepFrom   types.Height        `json:"keep_from"`

	From  types.Height `json:"from"`
	Until types.Height `json:"until"`
	// Oldest is the lowest height with any stored data, or 0 if there is none. Pruning would delete that data first.
	Oldest types.Height `json:"oldest"`
	Gaps   gaps         `json:"gaps"`
}

// inventory tracks the gaps of an archive that never prunes. It inspects the stored data instead of recording what the
// follower skips, because other nodes, earlier releases and earlier settings can have written to the same archive. The
// stored result only saves repeating that work, so several nodes can overwrite it.
type inventory struct {
	view    *view
	log     zerolog.Logger
	now     func() time.Time
	changes atomic.Uint64 // counts the events after which another attempt to fill the gaps may succeed

	saving sync.Mutex // held while the holdings are written, so that an older state cannot overwrite a newer one

	mu     sync.Mutex // guards the next two fields
	held   holdings
	loaded bool
}

func newInventory(v *view, log zerolog.Logger, now func() time.Time) *inventory {
	return &inventory{view: v, log: log, now: now}
}

// state returns the holdings, and whether they have been loaded.
func (i *inventory) state() (holdings, bool) {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.held, i.loaded
}

func (i *inventory) update(change func(*holdings)) {
	i.mu.Lock()
	defer i.mu.Unlock()
	change(&i.held)
}

// run inspects each new block until ctx ends.
func (i *inventory) run(ctx context.Context) {
	for retry := backoff.New(pollInterval/10, maxBlobBackoff); ctx.Err() == nil && i.view.Await(ctx, 0) == nil; {
		err := i.step(ctx)
		if err == nil {
			retry.Reset()
		} else if ctx.Err() == nil {
			i.log.Warn().Err(err).Msg("failed to check the archive for gaps; retrying")
			_ = retry.Wait(ctx) // the loop ends if ctx has ended
		}
	}
}

// step inspects the next blocks, or waits until there are any.
func (i *inventory) step(ctx context.Context) error {
	tip, _, changed := i.view.state()
	held, loaded := i.state()
	if !loaded || held.Until > max(tip.Height+1, held.From) { // A failover to a replica can set the archive back.
		return i.load(ctx)
	}
	if held.Until > tip.Height {
		select {
		case <-ctx.Done():
		case <-changed:
		}
		return nil
	}
	found, until, err := i.inspectNew(ctx, held.Until, min(tip.Height+1, held.Until+saveEvery))
	if err != nil {
		return err
	} else if until == held.Until {
		return clock.Sleep(ctx, pollInterval/20)
	}
	i.update(func(h *holdings) {
		if h.Until = until; len(found) > 0 {
			h.Gaps = h.Gaps.with(found...)
			i.changes.Add(1)
		}
	})
	if until/saveEvery == held.Until/saveEvery && len(found) == 0 {
		return nil
	}
	return i.save(ctx)
}

// inspectNew returns the gaps starting with height from, and the first height that is left. It stops before a block
// whose blobs or soundness certificate are still on their way.
func (i *inventory) inspectNew(ctx context.Context, from, until types.Height) (found []gap, h types.Height, _ error) {
	if blobs := i.view.blobs; blobs != nil {
		until = min(until, types.Height(blobs.next.Load()))
	}
	for h = from; h < until; h++ {
		got, err := i.inspect(ctx, h)
		if err != nil {
			return nil, 0, fmt.Errorf("height %d: %w", h, err)
		} else if got.downloading {
			break
		} else if got.incomplete() {
			found = append(found, got.gap)
		}
	}
	return found, h, nil
}

// load reads the stored holdings. It starts over if they are missing, or no longer describe the archive.
func (i *inventory) load(ctx context.Context) error {
	if err := i.view.loadFirst(ctx); err != nil {
		return err
	}
	keep := i.view.keep
	from := max(i.view.FirstHeight(), keep.withBlobHistory().From)
	held := holdings{Version: inventoryVersion, Blobs: keep.Blobs, KeepFrom: keep.From, From: from, Until: from,
		Namespaces: slices.Compact(slices.Sorted(slices.Values(keep.Namespaces)))}
	stored, err := i.read(ctx)
	if err != nil {
		return err
	}
	if stored.Version == held.Version && slices.Equal(stored.Namespaces, held.Namespaces) &&
		stored.Blobs == held.Blobs && stored.KeepFrom <= keep.From &&
		stored.From <= from && from < stored.Until && stored.Until <= i.view.next() {
		pruned, err := i.wasPruned(ctx, stored.Oldest)
		if err != nil {
			return err
		} else if !pruned {
			held.Until, held.Oldest, held.Gaps = stored.Until, stored.Oldest, stored.Gaps.without(0, from)
		}
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	i.held, i.loaded = held, true
	return nil
}

// read returns the stored holdings, or the zero value if there are none that it understands.
func (i *inventory) read(ctx context.Context) (stored holdings, _ error) {
	store, ok := i.view.archive.(refillable)
	if !ok {
		return stored, nil
	}
	raw, err := store.Inventory(ctx)
	if json.Unmarshal(raw, &stored) != nil {
		stored = holdings{}
	}
	return stored, err
}

// wasPruned reports whether the oldest data is gone, as after a run with keep.blocks.
func (i *inventory) wasPruned(ctx context.Context, oldest types.Height) (bool, error) {
	if oldest == 0 {
		return true, nil
	}
	b, err := i.view.archive.Block(ctx, oldest)
	if errors.Is(err, archive.ErrNotFound) {
		return true, nil
	} else if err != nil {
		return false, err
	}
	whole, namespaces, err := i.view.storedParts(ctx, b)
	return !whole && len(namespaces) == 0, err
}

func (i *inventory) save(ctx context.Context) error {
	i.saving.Lock()
	defer i.saving.Unlock()
	held, loaded := i.state()
	store, ok := i.view.archive.(refillable)
	if !ok || !loaded {
		return nil
	}
	raw, err := json.Marshal(held)
	if err != nil {
		return err
	}
	return store.PutInventory(ctx, raw)
}

// noteLost durably records that data is missing from a block that may have been inspected already.
func (i *inventory) noteLost(ctx context.Context, g gap) error {
	if i.view.keep.Blocks > 0 {
		return nil
	}
	for _, loaded := i.state(); !loaded; _, loaded = i.state() {
		if err := clock.Sleep(ctx, blobPoll); err != nil {
			return err
		}
	}
	i.update(func(h *holdings) {
		if h.From <= g.From && g.From < h.Until {
			h.Gaps = h.Gaps.with(g)
		}
	})
	return i.save(ctx)
}
