package dealer

import (
	"context"
	"errors"
	"time"

	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// followOffer obtains the dealing that a decided header offers. It lets the state machine name the dealing once all
// other nodes have had the time to get it from this one.
func (s *sampledRound) followOffer(ctx context.Context, id types.Hash) error {
	hash, err := s.obtainOffer(ctx, id)
	if errors.Is(err, coin.ErrDealing) {
		s.d.cfg.Log.Warn().Err(err).Stringer("offer", id).Msg("ignoring an invalid dealing that a hub offered")
		return nil
	}
	if err != nil {
		return err
	}
	if err := s.hold(ctx, hash); err != nil {
		return err
	}
	if err := clock.Sleep(ctx, s.spread); err != nil {
		return err
	}
	return s.deliver(ctx, hotshot.CoinDealt{Epoch: s.table.Epoch(), Coin: hash})
}

// obtainOffer returns the hash of an offered dealing once that is verified and stored. Leaves start later than hubs, so
// that they do not slow down the exchange between hubs.
func (s *sampledRound) obtainOffer(ctx context.Context, id types.Hash) (types.Hash, error) {
	matches := func(hash types.Hash) bool { return hotshot.OfferID(s.table.Epoch(), hash) == id }
	stored, err := s.d.cfg.Store.Get(id)
	if err != nil {
		return types.Hash{}, err
	}
	if len(stored) == len(id) && matches(types.Hash(stored)) {
		return types.Hash(stored), nil
	}
	for download := s.d.newDownload(id, len(s.members), matches); ; {
		if p := s.progress(); p.IsHub || time.Since(download.began) >= s.spread/4 {
			if raw := download.try(ctx, p.Hubs); raw != nil {
				hash := types.Keccak(raw)
				return hash, s.d.approve(ctx, s.round, hash, raw)
			}
		}
		if err := clock.Sleep(ctx, s.poll); err != nil {
			return types.Hash{}, err
		}
	}
}
