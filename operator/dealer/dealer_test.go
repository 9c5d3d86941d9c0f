package dealer_test

import (
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/dealer"
)

var separator = types.Domain{ChainID: 1, AVS: types.Address{1}}.Separator()

// cluster is a test network of operators that set up a common coin together.
type cluster struct {
	t       *testing.T
	members []committee.Member
	keys    []*bls.SecretKey

	mu       sync.Mutex // Guards the fields below.
	replicas map[types.Address]*replica

	silent int // The first this many peers that are contacted never respond.
}

// replica holds one operator's store, and the events that its dealer has delivered.
type replica struct {
	h         *cluster
	at        types.Address
	dealer    *dealer.Dealer
	dealings  map[types.Hash][]byte
	delivered []hotshot.CoinDealt
	cut       map[types.Address]bool
	down      bool
	mute      bool                        // If set, it accepts requests but never responds.
	corrupt   func(dealing []byte) []byte // If set, it modifies the coin data that the replica sends.
}

func newCluster(t *testing.T, n int) *cluster {
	h := &cluster{t: t, replicas: map[types.Address]*replica{}}
	for i := range n {
		key, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{byte(i), 7}))
		if err != nil {
			t.Fatal(err)
		}
		a := types.Address{byte(i + 1)}
		h.members, h.keys = append(h.members, committee.Member{Operator: a, Key: key.Public(), Weight: 10}),
			append(h.keys, key)
		s := &replica{h: h, at: a, dealings: map[types.Hash][]byte{}, cut: map[types.Address]bool{}}
		s.dealer = dealer.New(dealer.Config{Self: a, Separator: separator, Store: s, Network: s, Every: time.Second,
			Log: zerolog.Nop(),
			Sign: func(s types.Statement) (types.Signature, error) {
				return key.Sign(types.Digest(separator, s)),
					nil
			},
			Table: h.table})
		h.replicas[a] = s
	}
	return h
}

func (cl *cluster) table(context.Context, types.Hash) ([]committee.Member, error) {
	return cl.members, nil
}

func (cl *cluster) replica(i int) *replica { return cl.replicas[types.Address{byte(i + 1)}] }

// deal lets all online replicas set up an epoch's common coin for the given time.
func (cl *cluster) deal(epoch types.Epoch, d time.Duration) {
	ctx, cancel := context.WithTimeout(cl.t.Context(), d)
	defer cancel()
	var group sync.WaitGroup
	for _, s := range cl.replicas {
		if s.down {
			continue
		}
		s.dealer.Deal(hotshot.DealCoin{Epoch: epoch, Table: types.Hash{9}})
		group.Go(func() {
			if err := s.dealer.Run(ctx, s.record); !errors.Is(err, context.DeadlineExceeded) {
				cl.t.Errorf("%s: %v", s.at, err)
			}
		})
	}
	group.Wait()
}

func (r *replica) record(_ context.Context, e hotshot.Event) error {
	r.h.mu.Lock()
	defer r.h.mu.Unlock()
	r.delivered = append(r.delivered, e.(hotshot.CoinDealt))
	return nil
}

func (r *replica) Put(hash types.Hash, dealing []byte) error {
	r.h.mu.Lock()
	defer r.h.mu.Unlock()
	r.dealings[hash] = dealing
	return nil
}

func (r *replica) Get(hash types.Hash) ([]byte, error) {
	r.h.mu.Lock()
	defer r.h.mu.Unlock()
	return r.dealings[hash], nil
}

func (r *replica) SendDealing(ctx context.Context, to types.Address, dealing []byte) error {
	if r.corrupt != nil {
		dealing = r.corrupt(slices.Clone(dealing))
	}
	if r.h.replicas[to].down {
		return errors.New("nobody is there")
	}
	if r.h.isMute(to) {
		return neverAnswer(ctx)
	}
	return r.h.replicas[to].dealer.Receive(ctx, r.at, slices.Clone(dealing))
}

func (cl *cluster) isMute(to types.Address) bool {
	cl.mu.Lock()
	defer cl.mu.Unlock()
	if s := cl.replicas[to]; !s.mute && cl.silent > 0 {
		cl.silent--
		s.mute = true
	}
	return cl.replicas[to].mute
}

// neverAnswer simulates a peer that never responds.
func neverAnswer(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	<-ctx.Done()
	return ctx.Err()
}

// sameShare corrupts a contribution to the coin by giving two operators the same secret share.
func sameShare(dealing []byte) []byte {
	copy(dealing[len(dealing)-128:], dealing[len(dealing)-256:len(dealing)-128])
	return dealing
}

// sameDealer corrupts a contribution to the coin by listing its author twice.
func sameDealer(dealing []byte) []byte {
	const head, dealer = 8 + 5, 228
	out := slices.Concat(dealing[:head+dealer], dealing[head:])
	out[head-1] = 2
	return out
}

func (r *replica) FetchDealing(_ context.Context, from types.Address, hash types.Hash) ([]byte, error) {
	if r.h.replicas[from] == nil || r.h.replicas[from].down {
		return nil, errors.New("nobody is there")
	}
	return r.h.replicas[from].dealer.Serve(hash)
}

func (r *replica) Peers() []types.Address {
	return slices.DeleteFunc(slices.Collect(maps.Keys(r.h.replicas)), func(a types.Address) bool { return a == r.at })
}

func (r *replica) Cut(who types.Address, _ error) {
	r.h.mu.Lock()
	defer r.h.mu.Unlock()
	r.cut[who] = true
}

// Two operators are offline, and one sends invalid contributions. All honest operators must get the same common coin
// within seconds, and be able to draw a value from it together.
func TestDealerProducesCoinDespiteFaults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newCluster(t, 10)
		h.replica(2).down, h.replica(5).down, h.replica(7).corrupt = true, true, sameShare
		h.deal(4, 20*time.Second)
		coins, cuts := map[hotshot.CoinDealt]int{}, 0
		for _, s := range h.replicas {
			if len(s.delivered) > 1 || s.down != (len(s.delivered) == 0) {
				t.Fatalf("%s heard %v", s.at, s.delivered)
			}
			if !s.down && s.corrupt == nil {
				coins[s.delivered[0]]++
			}
			if s.cut[h.replica(7).at] {
				cuts++
			}
			if len(s.cut) > 1 || len(s.cut) == 1 && !s.cut[h.replica(7).at] {
				t.Fatalf("%s cut %v", s.at, s.cut)
			}
		}
		if cuts == 0 || len(coins) != 1 {
			t.Fatalf("coins %v; %d cut the one that deals rubbish", coins, cuts)
		}
		h.found(h.replica(0).delivered[0], 0, 1, 3, 4)
		h.found(h.replica(0).delivered[0], 6, 7, 8, 9)
	})
}

// The common coin must be set up even if the unresponsive peer is the first to collect the contributions.
func TestDealerToleratesUnresponsivePeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for mute := range 4 {
			h := newCluster(t, 4)
			h.replica(mute).mute = true
			h.deal(4, 5*time.Second)
			for i := range 4 {
				if s := h.replica(i); i != mute && len(s.delivered) != 1 {
					t.Errorf("%s heard %v while %d is mute", s.at, s.delivered, mute)
				}
			}
		}
	})
}

// The contribution of an operator with more than one third of the stake forms a complete coin alone, which any peer may
// forward.
func TestDealerSpreadsCoinOfLargeOperator(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newCluster(t, 40)
		h.members[3].Weight = 1000
		h.deal(4, 20*time.Second)
		coins := map[types.Hash]bool{}
		missing := 0
		for _, s := range h.replicas {
			if len(s.delivered) != 1 {
				missing++
				continue
			}
			coins[s.delivered[0].Coin] = true
			if len(s.cut) > 0 {
				t.Errorf("%s cut %v", s.at, s.cut)
			}
		}
		if missing > 4 || len(coins) != 1 {
			t.Fatalf("%d of 40 heard of no coin, the others of %d", missing, len(coins))
		}
	})
}

// found checks that the given operators can together draw a random value from the coin.
func (cl *cluster) found(e hotshot.CoinDealt, who ...types.OperatorIndex) {
	cl.t.Helper()
	c, err := cl.replica(0).dealer.Coin(e.Epoch, cl.members, e.Coin)
	if err != nil {
		cl.t.Fatal(err)
	}
	digest := types.Digest(separator, types.Toss{Epoch: e.Epoch, Era: 1})
	var tosses []types.Signature
	for _, i := range who {
		tosses = append(tosses, cl.keys[i].Toss(digest))
	}
	if err := c.Check(digest, types.NewBitmap(who...), tosses); err != nil {
		cl.t.Fatal(err)
	}
	if _, err := c.Value(types.NewBitmap(who...), tosses); err != nil {
		cl.t.Fatal(err)
	}
}

// Operators take turns to collect the contributions to a coin. The order is predictable, so all Byzantine operators may
// come first.
func TestDealerOutlastsByzantineGatherers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newCluster(t, 10)
		h.silent = 3
		h.deal(4, 40*time.Second)
		for _, s := range h.replicas {
			if !s.mute && len(s.delivered) == 0 {
				t.Errorf("%s heard of no coin", s.at)
			}
		}
	})
}

// If too few operators contribute, there is no common coin, but the setup for the next epoch must still start.
func TestDealerProducesNoCoinWithTooFewDealers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newCluster(t, 4)
		h.replica(1).down, h.replica(2).down, h.replica(3).down = true, true, true
		h.deal(4, 10*time.Second)
		if n := len(h.replica(0).delivered); n != 0 {
			t.Fatalf("heard of %d coins", n)
		}
		h.replica(1).down = false
		h.deal(5, 10*time.Second)
		if got := h.replica(0).delivered; len(got) != 1 || got[0].Epoch != 5 {
			t.Fatalf("heard %v", got)
		}
	})
}

// The previous epoch's coin is in every store, but must be rejected for this epoch. A nonexistent coin must not block
// anything.
func TestSearchFetchesAndVerifiesCoin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newCluster(t, 4)
		late := h.replica(3)
		late.down = true
		h.deal(4, 10*time.Second)
		h.deal(5, 10*time.Second)
		old, now := h.replica(0).delivered[0], h.replica(0).delivered[1]
		for i := range 3 { // The others no longer send coin data to the late operator.
			h.replica(i).dealer = dealer.New(dealer.Config{Store: h.replica(i)})
		}
		late.down = false
		seek := func(by types.OperatorIndex, coin types.Hash) {
			late.dealer.Search(hotshot.FetchDealing{Epoch: 5, Coin: coin, By: by}, h.replica(0).at)
		}
		seek(0, types.Hash{1})
		seek(1, old.Coin)
		// The search for a coin that a proposer names replaces the search for the one that it named before.
		time.AfterFunc(3*time.Second, func() { seek(0, now.Coin) })
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		late.dealer.Deal(hotshot.DealCoin{Epoch: 5})
		if err := late.dealer.Run(ctx, late.record); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatal(err)
		}
		if len(late.delivered) == 0 || slices.ContainsFunc(late.delivered,
			func(e hotshot.CoinDealt) bool { return e != now }) {
			t.Fatalf("heard %v, want %v", late.delivered, now)
		}
	})
}

func TestReceiveRejectsInvalidDealings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newCluster(t, 7)
		a, b := h.replica(0), h.replica(1)
		if err := a.dealer.Receive(t.Context(), b.at, make([]byte, 9)); !errors.Is(err, dealer.ErrNoRound) {
			t.Fatal(err)
		}
		for i := 2; i < 7; i++ {
			h.replica(i).down = true
		}
		h.deal(4, 5*time.Second) // Two of seven operators are too few for a coin, so the setup stays open.
		table := coin.NewTable(separator, 4, keysOf(h.members), slices.Repeat([]types.Weight{10}, 7))
		d, err := table.Deal(rand.NewChaCha8([32]byte{1}), 3, func(s types.Statement) (types.Signature, error) {
			return h.keys[3].Sign(types.Digest(separator, s)), nil
		})
		if err != nil {
			t.Fatal(err)
		}
		raw := append([]byte{0, 0, 0, 0, 0, 0, 0, 4}, d.Encode()...)
		if err := a.dealer.Receive(t.Context(), b.at, raw[:100]); err != nil || a.cut[b.at] {
			t.Errorf("a second dealing is not even read: %v", err)
		}
		if err := a.dealer.Receive(t.Context(), h.replica(3).at, sameDealer(raw)); !errors.Is(err, coin.ErrDealing) ||
			!a.cut[h.replica(3).at] {
			t.Errorf("one that names its dealer twice: %v", err)
		}
		if err := a.dealer.Receive(t.Context(), h.replica(5).at, raw); !errors.Is(err, coin.ErrDealing) ||
			!a.cut[h.replica(5).at] {
			t.Errorf("another's dealing: %v", err)
		}
		if err := a.dealer.Receive(t.Context(), h.replica(4).at, raw[:100]); !errors.Is(err, coin.ErrDealing) ||
			!a.cut[h.replica(4).at] {
			t.Errorf("half a dealing: %v", err)
		}
	})
}

func keysOf(members []committee.Member) (out []*bls.PublicKey) {
	for _, m := range members {
		out = append(out, m.Key)
	}
	return out
}

func TestDealerRejectsDealingsAfterStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newCluster(t, 4)
		h.replica(1).down, h.replica(2).down, h.replica(3).down = true, true, true
		d := h.replica(0).dealer
		time.AfterFunc(time.Second, d.Stop)
		h.deal(4, 2*time.Second)
		epoch := []byte{0, 0, 0, 0, 0, 0, 0, 4}
		if err := d.Receive(t.Context(), h.replica(1).at, epoch); !errors.Is(err, dealer.ErrNoRound) {
			t.Errorf("got %v, want %v", err, dealer.ErrNoRound)
		}
	})
}
