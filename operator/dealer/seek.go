package dealer

import (
	"context"
	"errors"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/clock"
)

// wantedCoin is a common coin that a block header references and that must be fetched, with the peer to ask first.
type wantedCoin struct {
	hotshot.FetchDealing
	first types.Address
}

// Search starts fetching the common coin that a block header references, for as long as that epoch's coin is being set
// up. It asks the peer named by first, and then random peers. Each proposer has one search, which its next header
// replaces, so a proposer that names nonexistent coins cannot displace other searches. In an epoch with hubs,
// it fetches nothing, because any leader could otherwise make all nodes verify a dealing.
func (d *Dealer) Search(f hotshot.FetchDealing, first types.Address) {
	d.mu.Lock()
	d.wants[f.By] = wantedCoin{f, first}
	d.mu.Unlock()
	select {
	case d.wantsChanged <- struct{}{}:
	default:
	}
}

func (d *Dealer) wanted() map[types.OperatorIndex]wantedCoin {
	d.mu.Lock()
	defer d.mu.Unlock()
	out := d.wants
	d.wants = map[types.OperatorIndex]wantedCoin{}
	return out
}

// runSearches fetches each missing common coin in its own goroutine, so that a nonexistent coin does not block the
// others.
func (d *Dealer) runSearches(ctx context.Context, deliver func(context.Context, hotshot.Event) error) error {
	group, ctx := errgroup.WithContext(ctx)
	stops := map[types.OperatorIndex]context.CancelFunc{}
	for {
		select {
		case <-ctx.Done():
			return group.Wait()
		case <-d.wantsChanged:
		}
		for by, w := range d.wanted() {
			if stop := stops[by]; stop != nil {
				stop()
			}
			inner, stop := context.WithCancel(ctx)
			stops[by] = stop
			group.Go(func() error {
				defer stop()
				err := d.searchOne(inner, w, deliver)
				if ctx.Err() == nil && errors.Is(err, context.Canceled) {
					return nil // The proposer has since referenced another coin.
				}
				return err
			})
		}
	}
}

// searchOne looks for one coin. It retries with backoff, because a Byzantine leader can name a coin that does not
// exist.
func (d *Dealer) searchOne(ctx context.Context, w wantedCoin, deliver func(context.Context,
	hotshot.Event) error) error {
	for retry := backoff.New(d.cfg.Every, 32*d.cfg.Every); ; {
		r := d.current()
		if r != nil && (r.table.Epoch() > w.Epoch || r.sample != nil && r.table.Epoch() == w.Epoch) {
			return nil
		}
		if r != nil && r.table.Epoch() == w.Epoch {
			raw, err := d.ask(ctx, w)
			if err != nil {
				return err
			}
			if raw != nil {
				// Verify the coin's data even if it is already stored, because it may belong to another epoch.
				return d.acceptFetched(ctx, r, w, raw, deliver)
			}
		}
		if err := retry.Wait(ctx); err != nil {
			return err
		}
	}
}

func (d *Dealer) ask(ctx context.Context, w wantedCoin) ([]byte, error) {
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case d.searching <- struct{}{}:
		defer func() { <-d.searching }()
		return d.fetchDealing(ctx, w.Coin, w.first)
	}
}

// acceptFetched verifies and stores the fetched data of a common coin (its dealing), and reports it to the state
// machine. Invalid data ends the search, because it matches the requested hash and no peer can have a better copy.
func (d *Dealer) acceptFetched(ctx context.Context, r *round, w wantedCoin, raw []byte,
	deliver func(context.Context, hotshot.Event) error) error {
	err := d.approve(ctx, r, w.Coin, raw)
	if errors.Is(err, coin.ErrDealing) {
		d.cfg.Log.Warn().Err(err).Stringer("coin", w.Coin).Stringer("operator", w.first).
			Msg("not voting for a proposal with invalid keys for the fallback mode's shared random value")
		return nil
	}
	if err != nil {
		return err
	}
	return deliver(ctx, hotshot.CoinDealt{Epoch: w.Epoch, Coin: w.Coin})
}

func (d *Dealer) approve(ctx context.Context, r *round, hash types.Hash, raw []byte) error {
	free, err := d.lockChecking(ctx)
	if err != nil {
		return err
	}
	defer free()
	if r.isVerified(hash) {
		return nil // Another search has already verified this coin.
	}
	complete, err := r.complete(raw)
	if err != nil {
		return err
	}
	return d.storeCoin(r, complete)
}

// fetchDealing returns the data of a common coin from the store, or else from one of a few peers. It returns nil if
// none has it.
func (d *Dealer) fetchDealing(ctx context.Context, hash types.Hash, first types.Address) ([]byte, error) {
	if raw, err := d.cfg.Store.Get(hash); err != nil || raw != nil {
		return raw, err
	}
	peers := shuffled(d.cfg.Network.Peers())
	for _, from := range append([]types.Address{first}, peers[:min(len(peers), peersPerSearch)]...) {
		raw, err := d.cfg.Network.FetchDealing(ctx, from, hash)
		if err == nil && raw != nil && types.Keccak(raw) == hash {
			return raw, nil
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
	return nil, nil
}

// Obtain fetches and stores the data of the common coin (its dealing) that a certified header references. It retries
// until it succeeds, because honest operators have the dealing. The interval is short, because an epoch cannot start
// without it.
func (d *Dealer) Obtain(ctx context.Context, hash types.Hash) error {
	for {
		raw, err := d.fetchDealing(ctx, hash, types.Address{})
		if err != nil {
			return err
		}
		if raw != nil {
			return d.cfg.Store.Put(hash, raw)
		}
		if err := clock.Sleep(ctx, d.cfg.Every/8); err != nil {
			return err
		}
	}
}
