package dealer_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/dealer"
)

const (
	sampledEpoch = 4
	hubCount     = 4
)

// hubCluster is a cluster whose first operators are hubs. The test plays the chain.
type hubCluster struct {
	*cluster
	stops []func()

	// cluster.mu guards the fields below.
	gatherer  types.Address
	offer     types.Hash
	downloads map[types.Address]int // The number of dealings that each replica has downloaded.
}

// hubView implements dealer.Hubs for one replica.
type hubView struct {
	*hubCluster
	self int
}

func (v hubView) Progress(types.Epoch) dealer.Progress {
	v.mu.Lock()
	defer v.mu.Unlock()
	p := dealer.Progress{Seed: types.Hash{3}, Gatherer: v.gatherer, Offer: v.offer, IsHub: v.self < hubCount}
	for i := range hubCount {
		if i != v.self {
			p.Hubs = append(p.Hubs, v.members[i].Operator)
		}
	}
	return p
}

func (v hubView) Download(ctx context.Context, from types.Address, id types.Hash) ([]byte, error) {
	if v.replicas[from].mute {
		return nil, neverAnswer(ctx)
	}
	raw, err := v.replicas[from].dealer.ServeDownload(id)
	if raw != nil && v.replicas[from].corrupt != nil {
		raw = v.replicas[from].corrupt(slices.Clone(raw))
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if raw != nil {
		v.downloads[v.members[v.self].Operator]++
	}
	return raw, err
}

// newHubCluster starts the dealers, after prepare has injected faults.
func newHubCluster(t *testing.T, prepare func(*cluster)) *hubCluster {
	h := &hubCluster{cluster: newCluster(t, 8), downloads: map[types.Address]int{}}
	prepare(h.cluster)
	for i := range h.members {
		h.stops = append(h.stops, nil)
		h.start(i)
	}
	t.Cleanup(func() {
		for _, stop := range h.stops {
			stop()
		}
	})
	return h
}

// start gives replica i a new dealer with the same store.
func (h *hubCluster) start(i int) {
	r := h.replica(i)
	r.delivered = nil
	r.dealer = dealer.New(dealer.Config{Self: r.at, Separator: separator, Store: r, Network: r, Hubs: hubView{h, i},
		Every: time.Second, Log: zerolog.Nop(), Table: h.table,
		Sign: func(s types.Statement) (types.Signature, error) {
			return h.keys[i].Sign(types.Digest(separator, s)), nil
		}})
	r.dealer.Deal(hotshot.DealCoin{Epoch: sampledEpoch, Table: types.Hash{9}, Sampled: true})
	ctx, cancel := context.WithCancel(h.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		if err := r.dealer.Run(ctx, r.record); !errors.Is(err, context.Canceled) {
			h.t.Errorf("%s: %v", r.at, err)
		}
	})
	h.stops[i] = func() {
		cancel()
		running.Wait()
	}
}

// advance sets the state of the chain, and lets the dealers work.
func (h *hubCluster) advance(gatherer types.Address, offer types.Hash, d time.Duration) {
	h.mu.Lock()
	h.gatherer, h.offer = gatherer, offer
	h.mu.Unlock()
	time.Sleep(d)
	synctest.Wait()
}

// gather makes replica i the gatherer, and returns the hash of its sum.
func (h *hubCluster) gather(i int) types.Hash {
	h.t.Helper()
	h.advance(h.replica(i).at, h.offer, 5*time.Second)
	got := h.replica(i).delivered
	if len(got) != 1 || !got[0].Early {
		h.t.Fatalf("the gatherer delivered %v", got)
	}
	return got[0].Coin
}

func (h *hubCluster) wantNamable(i int, hash types.Hash) {
	h.t.Helper()
	got := h.replica(i).delivered
	if len(got) < 2 || got[0] != (hotshot.CoinDealt{Epoch: sampledEpoch, Coin: hash, Early: true}) ||
		got[len(got)-1] != (hotshot.CoinDealt{Epoch: sampledEpoch, Coin: hash}) {
		h.t.Errorf("replica %d delivered %v", i, got)
	}
}

// Hub 0 never responds. Hub 1 corrupts its own dealing and every dealing that it serves.
func TestSampledDealerSpreadsOneDealingDespiteFaults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHubCluster(t, func(c *cluster) { c.replica(0).mute, c.replica(1).corrupt = true, sameShare })
		h.advance(h.replica(0).at, types.Hash{}, 5*time.Second)
		hash := h.gather(2)
		h.replica(7).dealer.Search(hotshot.FetchDealing{Epoch: sampledEpoch, Coin: hash}, h.replica(2).at)
		if h.advance(types.Address{}, types.Hash{}, 5*time.Second); len(h.downloads)+len(h.replica(7).dealings) > 0 {
			t.Fatal("a node fetched a dealing that no header offers")
		}
		h.advance(types.Address{}, hotshot.OfferID(sampledEpoch, hash), time.Second)
		if slices.ContainsFunc(h.replica(2).delivered, func(e hotshot.CoinDealt) bool { return !e.Early }) {
			t.Error("the dealing may be named before it has spread")
		}
		h.advance(types.Address{}, h.offer, 30*time.Second)
		for i := range h.members {
			r := h.replica(i)
			h.wantNamable(i, hash)
			if delete(r.cut, h.replica(1).at); len(r.cut) > 0 || h.downloads[r.at] > 3 {
				t.Errorf("replica %d cut %v, and downloaded %d dealings", i, r.cut, h.downloads[r.at])
			}
		}
		h.stops[7]()
		clear(h.downloads)
		h.start(7)
		h.advance(types.Address{}, h.offer, 5*time.Second)
		if h.wantNamable(7, hash); len(h.downloads) > 0 {
			t.Error("a node downloaded the dealing again after a restart")
		}
	})
}

func TestSampledDealerIgnoresInvalidOffer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHubCluster(t, func(*cluster) {})
		faulty := h.replica(0)
		raw := sameShare(slices.Clone(faulty.dealings[h.gather(0)]))
		hash := types.Keccak(raw)
		id := hotshot.OfferID(sampledEpoch, hash)
		if err := errors.Join(faulty.Put(hash, raw), faulty.Put(id, hash[:])); err != nil {
			t.Fatal(err)
		}
		h.advance(types.Address{}, id, 30*time.Second)
		for i := 1; i < len(h.members); i++ {
			if r := h.replica(i); len(r.delivered)+len(r.dealings) > 0 || h.downloads[r.at] != 1 {
				t.Fatalf("replica %d delivered %v after %d downloads", i, r.delivered, h.downloads[r.at])
			}
		}
		hash = h.gather(1)
		h.advance(types.Address{}, hotshot.OfferID(sampledEpoch, hash), 10*time.Second)
		h.wantNamable(7, hash)
	})
}

func TestLateCoinIsFetchedInTheBackground(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHubCluster(t, func(*cluster) {})
		hash, r := h.gather(0), h.replica(7)
		if late := r.dealer.LateCoin(sampledEpoch, h.members, hash); late.Load() != nil {
			t.Error("the coin exists without its dealing")
		} else if h.advance(types.Address{}, types.Hash{}, time.Minute); late.Load() == nil {
			t.Error("the dealing was not fetched")
		}
	})
}
