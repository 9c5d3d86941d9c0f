package history

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/store"
)

// This file fetches the shares that a leaf has missed (docs/internals/hubs.md#shares-and-payloads). Other nodes get
// theirs with the payloads that they index.

const (
	// sharesKey stores the checkedShares.
	sharesKey = "shares"
	// sharesPoll is the time between two steps, and between two attempts to fetch a share.
	sharesPoll = time.Second
	// sharesPerStep is the number of blocks that one step checks in each direction.
	sharesPerStep = 1024
	// shareAttempts is the number of attempts after which a share is left to Repair.
	shareAttempts = 3
)

// checkedShares is the range of heights whose shares are stored, queued for repair or not needed. It grows upward with
// the chain, and downward with the blocks that a new store downloads. It is zero until a block with hubs is found.
type checkedShares struct{ from, until types.Height }

// RestoreShares fetches this node's missing shares of the blocks in which it was a leaf, until ctx ends or the store
// fails.
func (k *Keeper) RestoreShares(ctx context.Context) error {
	checked, err := k.loadCheckedShares()
	for err == nil && !k.cfg.Retain.Archive {
		before := checked
		if err = k.checkShares(ctx, &checked); err == nil && checked != before {
			w := types.Writer{}
			w.U64(uint64(checked.from))
			w.U64(uint64(checked.until))
			err = k.cfg.Disk.PutMetaUnsynced(sharesKey, w.Bytes())
		}
		if err == nil {
			err = clock.Sleep(ctx, sharesPoll)
		}
	}
	return err
}

func (k *Keeper) loadCheckedShares() (checkedShares, error) {
	raw, err := k.cfg.Disk.Meta(sharesKey)
	if errors.Is(err, store.ErrNotFound) {
		return checkedShares{}, nil
	} else if err != nil {
		return checkedShares{}, err
	}
	r := types.NewReader(raw)
	checked := checkedShares{types.Height(r.U64()), types.Height(r.U64())}
	if err := r.Finish(); err != nil {
		return checked, fmt.Errorf("read the heights whose shares were checked: %w", err)
	}
	return checked, nil
}

// checkShares extends the range by one step. New blocks come first, and old ones get about sharesPoll.
func (k *Keeper) checkShares(ctx context.Context, c *checkedShares) error {
	first, err := k.cfg.Disk.First()
	tip := k.cfg.Disk.Tip().Height
	if err != nil {
		return err
	}
	// A former leaf with a new store may never have a tip with hubs. It only finds such blocks by omitting them.
	if c.until == 0 && k.cfg.LastOmitted() == 0 {
		if b, err := k.cfg.Disk.BlockAt(tip); err != nil || !b.WithHubs() {
			return err
		}
	}
	if c.until == 0 || c.until < first {
		c.from, c.until = tip, tip
	}
	for end := min(tip+1, c.until+sharesPerStep); c.until < end; c.until++ {
		if _, err := k.checkShare(ctx, c.until); err != nil {
			return err
		}
	}
	deadline := time.Now().Add(sharesPoll)
	for n := 0; n < sharesPerStep && c.from > max(first, 1) && time.Now().Before(deadline); n++ {
		if retained, err := k.checkShare(ctx, c.from-1); err != nil || !retained {
			return err
		}
		c.from--
	}
	return nil
}

// checkShare fetches the share for a height if it is missing. It reports whether the block is still retained.
func (k *Keeper) checkShare(ctx context.Context, h types.Height) (retained bool, err error) {
	b, err := k.cfg.Disk.BlockAt(h)
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	if expired, err := k.cfg.Disk.Expired(b, k.cfg.Retain); err != nil || expired {
		return false, err
	}
	if !b.WithHubs() || b.Header.PayloadSize == 0 {
		return true, nil
	}
	if stored, err := k.cfg.Disk.HasData(b.Slot.Epoch, b.Header.Payload); err != nil || stored {
		return true, err
	}
	for range shareAttempts {
		if !k.keepsOnlyShares(b.Slot) {
			return true, nil
		}
		err := k.restoreShare(ctx, b)
		if !errors.Is(err, availability.ErrUnavailable) && !errors.Is(err, availability.ErrUnknownEpoch) {
			return true, err
		}
		if err := clock.Sleep(ctx, sharesPoll); err != nil {
			return true, err
		}
	}
	return true, k.cfg.Disk.QueueRepair(b.Slot.Epoch, b.Header.Payload)
}

// keepsOnlyShares reports whether this node never needs the whole payload of a slot. It reopens an old epoch.
func (k *Keeper) keepsOnlyShares(s types.Slot) bool {
	return k.cfg.IsLeaf(s.Epoch, s.Era) && !k.cfg.Retain.Archive
}

// restoreShare fetches this node's share. It also corrects the namespace table of a block that a peer has changed,
// because the block hash does not cover that table.
func (k *Keeper) restoreShare(ctx context.Context, b *types.Block) error {
	table, err := k.cfg.Data.RestoreShare(ctx, b)
	if err != nil || table == nil || slices.Equal(table, b.Namespaces) {
		return err
	}
	corrected := *b
	corrected.Namespaces = table
	return k.cfg.Disk.PutBlocks(&corrected)
}
