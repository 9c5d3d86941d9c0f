// Package dealer deals the common coin of the next epoch during the current one (Rule R10, package coin).
//
// Every operator in the next epoch's stake table creates one dealing, and sends it to a gatherer. Until a coin exists,
// it tries one more gatherer at each interval, in an order that is the same for all operators. The first gatherer that
// holds dealings from more than one third of the stake adds them up into a complete dealing. That dealing is gossiped:
// each node verifies it, stores it, reports it to the state machine and forwards it to a few peers. The next leader
// references it in a header. If the dealing fails, the epoch's lanes are drawn from its seed instead, so consensus
// never waits for a coin.
//
// In an epoch with hubs, only a sample deals (sampled.go), and nodes fetch the sum that a header offers (offers.go).
//
// Dealings from peers are verified one at a time, to leave CPU capacity for consensus. Run owns the current round.
// Receive, Serve, Search, Obtain and Coin are safe for concurrent use.
package dealer

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

const (
	relayFanout    = 8  // The number of peers to which a new coin is forwarded.
	peersPerSearch = 3  // How many random peers are asked for a missing coin, after its proposer.
	maxSearches    = 64 // Limits concurrent searches for coins, since Byzantine proposers can name nonexistent ones.
	// maxUnverified is the most dealings (contributions to the common coin) that are buffered before they are verified.
	// It bounds memory, because one dealing for 1,000 operators is 200 kB.
	maxUnverified = 32
)

// Config holds the settings and dependencies of a Dealer.
type Config struct {
	Self      types.Address
	Separator types.Hash // The chain's EIP-712 domain separator.
	Sign      func(types.Statement) (types.Signature, error)
	// Table returns the stake table with the given commitment, and blocks until it is available.
	Table   func(ctx context.Context, commitment types.Hash) ([]committee.Member, error)
	Store   Store
	Network Network
	Hubs    Hubs          // It may be nil if no epoch has hubs.
	Every   time.Duration // The retry interval.
	Log     zerolog.Logger
}

// Store durably stores dealings, the secret sharings that define an epoch's common coin, by hash.
type Store interface {
	Put(coin types.Hash, dealing []byte) error
	Get(coin types.Hash) ([]byte, error) // Returns nil if the dealing is not stored.
}

// Network exchanges dealings, the secret sharings that make up a common coin, with other operators.
type Network interface {
	SendDealing(ctx context.Context, to types.Address, dealing []byte) error
	FetchDealing(ctx context.Context, from types.Address, coin types.Hash) ([]byte, error) // Nil if the peer lacks it.
	Peers() []types.Address
	Cut(who types.Address, why error) // Disconnects a peer that sent an invalid dealing.
}

// Dealer takes part in the joint setup of each epoch's common coin, the shared randomness that consensus needs if
// leaders keep failing.
type Dealer struct {
	cfg          Config
	rounds       chan hotshot.DealCoin // Holds the newest request to set up an epoch's coin.
	checking     chan struct{}         // A semaphore that is held while a dealing is verified.
	searching    chan struct{}         // Holds a token for each search for a missing coin that is querying peers.
	wantsChanged chan struct{}         // Holds a token if wants has new entries.
	served       atomic.Pointer[servedDealing]

	mu    sync.Mutex // Guards the fields below.
	round *round
	late  *lateCoin                          // The coin of the newest epoch with hubs that has one.
	wants map[types.OperatorIndex]wantedCoin // The newest coin to fetch for each proposer, until Run takes it.
}

// New returns a Dealer. Call Run to start it.
func New(cfg Config) *Dealer {
	return &Dealer{cfg: cfg, rounds: make(chan hotshot.DealCoin, 1), checking: make(chan struct{}, 1),
		searching:    make(chan struct{}, maxSearches),
		wantsChanged: make(chan struct{}, 1), wants: map[types.OperatorIndex]wantedCoin{}}
}

// Deal starts setting up the next epoch's common coin, and cancels the previous setup. It must not be called
// concurrently.
func (d *Dealer) Deal(order hotshot.DealCoin) {
	select {
	case <-d.rounds:
	default:
	}
	d.rounds <- order
}

// Stop cancels the current setup, and rejects all dealings until the next call of Deal. It must not be called
// concurrently with Deal.
func (d *Dealer) Stop() { d.Deal(hotshot.DealCoin{}) }

// Run sets up common coins and fetches missing ones until ctx ends, or until the store or the signer fails.
func (d *Dealer) Run(ctx context.Context, deliver func(context.Context, hotshot.Event) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return d.runRounds(ctx, deliver) })
	group.Go(func() error { return d.runSearches(ctx, deliver) })
	group.Go(func() error { return d.runLate(ctx) })
	return group.Wait()
}

func (d *Dealer) runRounds(ctx context.Context, deliver func(context.Context, hotshot.Event) error) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case order := <-d.rounds:
			for again := true; again; {
				var err error
				if order, again, err = d.runRound(ctx, order, deliver); err != nil {
					return err
				}
			}
		}
	}
}

// runRound sets up one epoch's common coin. If the next coin is requested first, it cancels this setup and returns that
// request.
func (d *Dealer) runRound(ctx context.Context, order hotshot.DealCoin,
	deliver func(context.Context, hotshot.Event) error) (next hotshot.DealCoin, again bool, err error) {
	inner, cancel := context.WithCancel(ctx)
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- d.deal(inner, order, deliver) }()
	select {
	case err := <-ended:
		return next, false, err
	case next = <-d.rounds:
		cancel()
		if err := <-ended; err != nil && !errors.Is(err, context.Canceled) {
			return next, false, err
		}
		return next, true, nil
	}
}

// deal creates and sends this operator's contribution to the common coin (its dealing), collects the other
// contributions when it is its turn, and publishes the coin.
func (d *Dealer) deal(ctx context.Context, order hotshot.DealCoin,
	deliver func(context.Context, hotshot.Event) error) error {
	if order == (hotshot.DealCoin{}) {
		d.setRound(nil)
		return nil
	}
	if order.Sampled {
		return d.dealSampled(ctx, order, deliver)
	}
	// Wait briefly, so that a syncing node does not set up common coins for epochs that it only passes through.
	if err := clock.Sleep(ctx, d.cfg.Every/4); err != nil {
		return err
	}
	r, err := d.begin(ctx, order)
	if err != nil {
		return err
	}
	var offers sync.WaitGroup
	defer offers.Wait()
	inner, cancel := context.WithCancel(ctx)
	defer cancel()
	if r.member {
		own, err := r.table.Deal(rand.Reader, r.self, d.cfg.Sign)
		if err != nil {
			return fmt.Errorf("deal the coin of epoch %d: %w", order.Epoch, err)
		}
		r.gather(r.self, own)
		offers.Go(func() { d.offer(inner, r, r.withEpoch(own.Encode())) })
	}
	tick := time.NewTicker(d.cfg.Every)
	defer tick.Stop()
	for turn := 0; ; {
		if err := d.add(ctx, r, turn); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-r.found:
			return d.publishCoin(ctx, r, deliver)
		case <-r.more:
		case <-tick.C:
			turn++
		}
	}
}

// begin creates the state for setting up one epoch's coin, and starts accepting contributions to it.
func (d *Dealer) begin(ctx context.Context, order hotshot.DealCoin) (*round, error) {
	members, err := d.cfg.Table(ctx, order.Table)
	if err != nil {
		return nil, err
	}
	r := newRound(d.cfg.Separator, order.Epoch, members, d.cfg.Self)
	d.setRound(r)
	return r, nil
}

func (d *Dealer) setRound(r *round) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.round = r
}

func (d *Dealer) current() *round {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.round
}

// offer sends this operator's contribution (its dealing) to the gatherers, which are the operators that add dealings up
// into a common coin. It adds one more gatherer at each interval until a coin exists, so that an honest gatherer
// eventually has the dealing. Each send is retried separately, so a slow gatherer does not block the others.
func (d *Dealer) offer(ctx context.Context, r *round, own []byte) {
	var group sync.WaitGroup
	defer group.Wait()
	for _, to := range r.gatherers {
		if to != d.cfg.Self {
			group.Go(func() {
				for !r.finished() && d.cfg.Network.SendDealing(ctx, to, own) != nil &&
					clock.Sleep(ctx, d.cfg.Every) == nil {
				}
			})
		}
		if clock.Sleep(ctx, d.cfg.Every) != nil || r.finished() {
			return
		}
	}
}

// add sums the operators' contributions into the common coin, if there are enough valid ones and it is this node's turn
// to do so.
func (d *Dealer) add(ctx context.Context, r *round, turn int) error {
	if err := d.addChecked(ctx, r, r.due(turn)); err != nil {
		return err
	}
	if r.verified == nil || turn < r.turn || !r.table.Enough(r.verified.Dealers()) || r.finished() {
		return nil
	}
	return d.storeCoin(r, r.verified)
}

// addChecked verifies contributions to the common coin and adds them to the round's sum. It verifies them together, and
// bisects on failure to find and disconnect the sender of an invalid one.
func (d *Dealer) addChecked(ctx context.Context, r *round, unverified []part) error {
	if len(unverified) == 0 {
		return nil
	}
	free, err := d.lockChecking(ctx)
	if err != nil {
		return err
	}
	sum, err := total(unverified)
	if err == nil {
		err = r.table.Verify(sum)
	}
	free()
	if err == nil {
		return r.addVerified(sum)
	}
	if len(unverified) == 1 {
		d.cfg.Network.Cut(r.members[unverified[0].by].Operator, err)
		return nil
	}
	half := len(unverified) / 2
	if err := d.addChecked(ctx, r, unverified[:half]); err != nil {
		return err
	}
	return d.addChecked(ctx, r, unverified[half:])
}

// lockChecking waits until no other dealing (a contribution to the coin, or a sum of them) is being verified. The
// caller must call free when it is done.
func (d *Dealer) lockChecking(ctx context.Context) (free func(), err error) {
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case d.checking <- struct{}{}:
		return func() { <-d.checking }, nil
	}
}

// storeCoin stores a verified complete dealing, which sums enough contributions to form a common coin. The first one
// ends the round.
func (d *Dealer) storeCoin(r *round, complete *coin.Dealing) error {
	hash := complete.Hash()
	if err := d.cfg.Store.Put(hash, complete.Encode()); err != nil {
		return fmt.Errorf("store the coin of epoch %d: %w", r.table.Epoch(), err)
	}
	r.finish(hash)
	return nil
}

// publishCoin reports the coin to the state machine, and forwards it to a few peers.
func (d *Dealer) publishCoin(ctx context.Context, r *round, deliver func(context.Context, hotshot.Event) error) error {
	if err := deliver(ctx, hotshot.CoinDealt{Epoch: r.table.Epoch(), Coin: r.coin}); err != nil {
		return err
	}
	d.cfg.Log.Debug().Uint64("epoch", uint64(r.table.Epoch())).Stringer("coin", r.coin).
		Msg("finished generating the next epoch's keys for the fallback mode's shared random value")
	raw, err := d.cfg.Store.Get(r.coin)
	if err != nil || raw == nil {
		return err
	}
	raw = r.withEpoch(raw)
	peers := shuffled(d.cfg.Network.Peers())
	var group sync.WaitGroup
	for _, to := range peers[:min(len(peers), relayFanout)] {
		// A peer that misses the coin fetches it when a block header references it.
		group.Go(func() { _ = d.cfg.Network.SendDealing(ctx, to, raw) })
	}
	group.Wait()
	return nil
}

// ErrNoRound means that this node is not currently setting up the common coin of that epoch. The sender may retry.
var ErrNoRound = errors.New("no dealing is in progress for that epoch")

// Receive handles a dealing from a peer, which is either the peer's own contribution to the common coin or a complete
// sum of contributions. It disconnects the peer if the dealing is invalid.
func (d *Dealer) Receive(ctx context.Context, from types.Address, raw []byte) error {
	r := d.current()
	if r == nil || len(raw) < 8 || !r.hasEpoch(raw) {
		return ErrNoRound
	}
	if r.sample != nil {
		return d.receivePart(r, from, raw[8:])
	}
	free, err := d.lockChecking(ctx)
	if err != nil {
		return err
	}
	defer free()
	if r.finished() || r.isUnwanted(from, raw[8:]) {
		return nil
	}
	complete, err := r.read(from, raw[8:])
	if err != nil {
		d.cfg.Network.Cut(from, err)
		return err
	}
	if complete == nil {
		return nil
	}
	return d.storeCoin(r, complete)
}

// Serve returns the stored dealing (the data that defines a common coin) with the given hash, or nil if there is none.
func (d *Dealer) Serve(hash types.Hash) ([]byte, error) { return d.cfg.Store.Get(hash) }

var errNotStored = errors.New("the dealing is not stored")

// Coin loads an epoch's common coin from the stored secret sharing (the dealing) that defines it. It does not verify
// the dealing again, because a quorum has certified it.
func (d *Dealer) Coin(epoch types.Epoch, members []committee.Member, hash types.Hash) (*coin.Coin, error) {
	raw, err := d.cfg.Store.Get(hash)
	if err == nil && raw == nil {
		err = errNotStored
	}
	if err != nil {
		return nil, fmt.Errorf("coin of epoch %d: %w", epoch, err)
	}
	table := newTable(d.cfg.Separator, epoch, members)
	if coin.IsSampled(raw) {
		table = table.WithSample(types.Hash{}) // Decoding does not depend on the draws.
	}
	dealing, err := table.Decode(raw)
	if err != nil {
		return nil, fmt.Errorf("decode the certified coin of epoch %d: %w", epoch, err)
	}
	return table.Coin(dealing), nil
}

func newTable(separator types.Hash, epoch types.Epoch, members []committee.Member) *coin.Table {
	keys, weights := make([]*bls.PublicKey, len(members)), make([]types.Weight, len(members))
	for i := range members {
		keys[i], weights[i] = members[i].Key, members[i].Weight
	}
	return coin.NewTable(separator, epoch, keys, weights)
}
