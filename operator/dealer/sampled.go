package dealer

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/clock"
)

// This file deals the next coin in an epoch with hubs (docs/internals/gossip.md#the-coin). A sample of dealers sends
// its dealings to one hub, the gatherer, which offers their sum in a header.

// Hubs is what a Dealer needs in and for epochs with hubs.
type Hubs interface {
	// Progress returns the state of the dealing for an epoch, as of the newest decided block.
	Progress(epoch types.Epoch) Progress
	// Download requests the result of Dealer.ServeDownload from a peer, without delaying consensus.
	Download(ctx context.Context, from types.Address, id types.Hash) ([]byte, error)
}

// Progress is the state of a dealing in an epoch with hubs. It is zero while the node must not work on the dealing.
type Progress struct {
	Seed     types.Hash      // Draws the dealers.
	Gatherer types.Address   // The hub that may offer a dealing now, or zero.
	Offer    types.Hash      // The ID of the latest offer, or zero.
	Hubs     []types.Address // The hubs that this node connects to.
	IsHub    bool
}

// operatorsPerInterval scales the time that a dealing gets to reach all nodes. With 14,000 operators and an interval of
// 2 seconds, that is 9.4 minutes. A hub uploads 150 MB in that time, which needs 2 Mbit/s.
const operatorsPerInterval = 50

// spreadTime returns the time that a dealing for n operators gets to reach all nodes.
func (d *Dealer) spreadTime(n int) time.Duration {
	return d.cfg.Every * time.Duration(2+n/operatorsPerInterval)
}

// sampledRound is a round in an epoch with hubs.
type sampledRound struct {
	*round
	d       *Dealer
	deliver func(context.Context, hotshot.Event) error
	own     func() (*coin.Dealing, error) // Creates this node's dealing once.
	spread  time.Duration                 // See spreadTime.
	poll    time.Duration
}

// dealSampled takes part in the dealing for an epoch until ctx ends.
func (d *Dealer) dealSampled(ctx context.Context, order hotshot.DealCoin,
	deliver func(context.Context, hotshot.Event) error) error {
	var seed types.Hash
	for ; seed.IsZero(); seed = d.cfg.Hubs.Progress(order.Epoch).Seed {
		if err := clock.Sleep(ctx, d.cfg.Every/4); err != nil {
			return err
		}
	}
	members, err := d.cfg.Table(ctx, order.Table)
	if err != nil {
		return err
	}
	r := newRound(d.cfg.Separator, order.Epoch, members, d.cfg.Self)
	r.table, r.turn = r.table.WithSample(seed), 0
	r.sample = r.table.Sample()
	d.setRound(r)
	s := &sampledRound{round: r, d: d, deliver: deliver, spread: d.spreadTime(len(members))}
	s.poll = max(d.cfg.Every/8, s.spread/128)
	s.own = sync.OnceValues(func() (*coin.Dealing, error) { return r.table.Deal(rand.Reader, r.self, d.cfg.Sign) })
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return s.followChain(ctx, group) })
	group.Go(func() error { return s.addParts(ctx) })
	return group.Wait()
}

func (s *sampledRound) progress() Progress { return s.d.cfg.Hubs.Progress(s.table.Epoch()) }

// followChain starts a job in the group for each new gatherer and each new offer.
func (s *sampledRound) followChain(ctx context.Context, group *errgroup.Group) error {
	var gatherer types.Address
	stop, offers := func() {}, map[types.Hash]bool{{}: true}
	for {
		p := s.progress()
		if p.Gatherer != gatherer {
			stop()
			inner, cancel := context.WithCancel(ctx)
			gatherer, stop = p.Gatherer, cancel
			s.gathers.Store(gatherer == s.d.cfg.Self)
			group.Go(func() error {
				defer cancel()
				s.sendPart(inner, p.Gatherer)
				return nil
			})
		}
		if !offers[p.Offer] {
			offers[p.Offer] = true
			group.Go(func() error { return s.followOffer(ctx, p.Offer) })
		}
		if err := clock.Sleep(ctx, s.poll); err != nil {
			return err
		}
	}
}

// sendPart sends this node's dealing to a gatherer, if the node is in the sample. The dealers take turns, so that they
// do not fill the gatherer's downlink.
func (s *sampledRound) sendPart(ctx context.Context, to types.Address) {
	position := slices.Index(s.sample, s.self)
	if to == (types.Address{}) || !s.member || position < 0 ||
		clock.Sleep(ctx, s.poll*time.Duration(2+position)/2) != nil {
		return
	}
	own, err := s.own()
	if err != nil {
		s.d.cfg.Log.Warn().Err(err).Msg("failed to contribute to the next epoch's common coin")
		return
	}
	if to == s.d.cfg.Self {
		s.gather(s.self, own)
		return
	}
	raw := s.withEpoch(own.Encode())
	for retry := backoff.New(2*s.poll, s.spread); s.d.cfg.Network.SendDealing(ctx, to, raw) != nil; {
		if retry.Wait(ctx) != nil {
			return
		}
	}
}

// receivePart handles a dealing that a peer sends in an epoch with hubs. Only a gatherer accepts one, and only if it is
// the peer's own.
func (d *Dealer) receivePart(r *round, from types.Address, raw []byte) error {
	i, member := r.indices[from]
	if !r.gathers.Load() || !member || !slices.Contains(r.sample, i) {
		return ErrNoRound
	}
	if r.finished() || r.hasDealt(i) {
		return nil
	}
	dealing, err := r.table.Decode(raw)
	if err == nil && (dealing.Dealers().Count() != 1 || !dealing.Dealers().Has(i)) {
		err = fmt.Errorf("%w: a partial dealing must come from its dealer", coin.ErrDealing)
	}
	if err != nil {
		d.cfg.Network.Cut(from, err)
		return err
	}
	r.gather(i, dealing)
	return nil
}

// addParts adds up the dealings that this node receives as a gatherer, until it has a complete one.
func (s *sampledRound) addParts(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-s.found:
			return s.hold(ctx, s.coin)
		case <-s.more:
		}
		if err := s.d.add(ctx, s.round, 0); err != nil {
			return err
		}
	}
}

// hold makes a verified and stored dealing available under the ID of its offer, and reports it to the state machine.
func (s *sampledRound) hold(ctx context.Context, hash types.Hash) error {
	if err := s.d.cfg.Store.Put(hotshot.OfferID(s.table.Epoch(), hash), hash[:]); err != nil {
		return fmt.Errorf("store the coin of epoch %d: %w", s.table.Epoch(), err)
	}
	return s.deliver(ctx, hotshot.CoinDealt{Epoch: s.table.Epoch(), Coin: hash, Early: true})
}
