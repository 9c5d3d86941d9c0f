package dealer

import (
	"context"
	"errors"
	"sync"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// lateCoin is the coin of an epoch with hubs. Only a fallback era needs it, so it is decoded on first use.
type lateCoin struct {
	d       *Dealer
	epoch   types.Epoch
	members []committee.Member
	hash    types.Hash

	mu   sync.Mutex // Guards coin, and is held while it is decoded.
	coin committee.Coin
}

// LateCoin is like Coin, but returns at once, and the dealing need not be stored yet. Run fetches the dealing of the
// newest such epoch.
func (d *Dealer) LateCoin(epoch types.Epoch, members []committee.Member, hash types.Hash) committee.LateCoin {
	c := &lateCoin{d: d, epoch: epoch, members: members, hash: hash}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.late == nil || d.late.epoch < epoch {
		d.late = c
	}
	return c
}

// Load implements committee.LateCoin.
func (c *lateCoin) Load() committee.Coin {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.coin != nil {
		return c.coin
	}
	if loaded, err := c.d.Coin(c.epoch, c.members, c.hash); err == nil {
		c.coin = loaded
	} else if !errors.Is(err, errNotStored) {
		c.d.cfg.Log.Error().Err(err).Msg("failed to load the epoch's common coin")
	}
	return c.coin
}

func (d *Dealer) newestLate() *lateCoin {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.late
}

// runLate fetches the dealing of the newest epoch with hubs, if it is not stored.
func (d *Dealer) runLate(ctx context.Context) error {
	for done := (*lateCoin)(nil); ; {
		if err := clock.Sleep(ctx, d.cfg.Every); err != nil {
			return err
		}
		if c := d.newestLate(); c != done {
			if err := d.obtainLate(ctx, c); err != nil {
				return err
			}
			done = c
		}
	}
}

// obtainLate returns once a coin's dealing is stored, or a later epoch has a coin. It asks any peer, because the hubs
// may have failed. It does not verify the dealing, because a quorum has.
func (d *Dealer) obtainLate(ctx context.Context, c *lateCoin) error {
	if raw, err := d.cfg.Store.Get(c.hash); err != nil || raw != nil {
		return err
	}
	download := d.newDownload(c.hash, len(c.members), func(hash types.Hash) bool { return hash == c.hash })
	for d.newestLate() == c {
		if raw := download.try(ctx, d.cfg.Network.Peers()); raw != nil {
			return d.cfg.Store.Put(c.hash, raw)
		}
		if err := clock.Sleep(ctx, d.cfg.Every/2); err != nil {
			return err
		}
	}
	return nil
}
