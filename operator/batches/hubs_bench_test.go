package batches

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/testutil/simnet"
	"github.com/espresso-avs/espresso/operator/p2p"
)

const (
	benchWarmUp   = 1350 * time.Millisecond
	benchMeasured = 7 * benchView
	benchTxBytes  = 4096
	benchLeaders  = 16                      // The number of hubs that are watched.
	benchFinal    = 1400 * time.Millisecond // The time from the first leader's certificate to finality.
	benchSigning  = 8 * time.Millisecond    // The time to restore a batch, sync it and sign for it.
)

// hubScenario is written as "hubs=256,leaves=219,authors=4,kB=1000,p2p=0,seed=1", with all keys in that order.
type hubScenario struct{ hubs, leaves, authors, kB, p2p, seed int }

// TestHubsBenchmark measures the time from the submission of a transaction until a leader may propose it, for the
// scenarios in the variable HUB_BATCHES (`make bench-hub-batches`). See docs/internals/hubs-performance.md.
func TestHubsBenchmark(t *testing.T) {
	scenarios := strings.Fields(os.Getenv("HUB_BATCHES"))
	if len(scenarios) == 0 {
		t.Skip("run `make bench-hub-batches`")
	}
	for _, text := range scenarios {
		var s hubScenario
		_, err := fmt.Sscanf(text, "hubs=%d,leaves=%d,authors=%d,kB=%d,p2p=%d,seed=%d", &s.hubs, &s.leaves, &s.authors,
			&s.kB, &s.p2p, &s.seed)
		if err != nil || s.p2p == 1 && s.leaves > 0 {
			t.Fatalf("invalid scenario %q, in which only modeled links may have leaves: %v", text, err)
		}
		t.Run(text, func(t *testing.T) { synctest.Test(t, func(t *testing.T) { runHubScenario(t, s) }) })
	}
}

// benchHub is a hub whose signatures take virtual time, and are not verified.
type benchHub struct {
	replica // Only its mempool is used.
	self    types.Address
	holders verify.Committee
	link    Peers
}

func (*benchHub) Aggregate([]types.Signature) (types.Signature, error) { return types.Signature{}, nil }
func (*benchHub) Verify(...verify.Claim) error                         { return nil }

func (*benchHub) Sign(types.Statement) (types.Signature, error) {
	time.Sleep(benchSigning)
	return types.Signature{}, nil
}

func (*benchHub) Ask(context.Context, Kind, types.Epoch, types.OperatorIndex, []byte) ([]byte, error) {
	return nil, errors.New("only pieces are sent")
}

// hubBench is a running scenario.
type hubBench struct {
	t     *testing.T
	hubs  []*benchHub
	tasks sync.WaitGroup
	began time.Time

	mu        sync.Mutex // Guards the fields below.
	latencies []time.Duration
	proposed  []time.Duration     // The latencies including the wait for the next view.
	seen      map[types.Hash]bool // The batches that any leader has seen.
}

func runHubScenario(t *testing.T, s hubScenario) {
	ctx, stop := context.WithCancel(t.Context())
	b := &hubBench{t: t, seen: map[types.Hash]bool{}}
	defer func() {
		stop()
		b.tasks.Wait()
		time.Sleep(2 * time.Minute) // Some goroutines of libp2p only end at a timeout.
	}()
	b.connect(ctx, s)
	random := rand.New(rand.NewPCG(uint64(s.seed), 0))
	for _, i := range random.Perm(s.hubs)[:benchLeaders] {
		changed := b.hubs[i].x.Watch()
		b.tasks.Go(func() { b.watch(ctx, b.hubs[i].x, changed) })
	}
	b.began = time.Now()
	for _, h := range b.hubs {
		b.tasks.Go(func() { _ = h.x.Run(ctx) })
	}
	authors, want := random.Perm(s.hubs)[:s.authors], 0
	for count := uint64(0); time.Since(b.began) < benchWarmUp+benchMeasured || b.measured() < want; count++ {
		at := time.Since(b.began)
		if at > 4*benchMeasured {
			t.Fatalf("only %d of %d transactions have reached their leaders", b.measured(), want)
		}
		if isMeasured(at) {
			want += benchLeaders
		}
		data := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, uint64(at)), count)
		data = append(data, make([]byte, benchTxBytes-len(data))...)
		must(t, b.hubs[authors[random.IntN(s.authors)]].submit(payload.Transaction{Namespace: 1, Data: data}))
		time.Sleep(time.Duration(random.ExpFloat64() * benchTxBytes / float64(s.kB) * 1e6))
	}
	b.report()
}

func isMeasured(at time.Duration) bool { return at >= benchWarmUp && at < benchWarmUp+benchMeasured }

// connect creates the hubs and their links. The committee is the smallest one that has as many hubs.
func (b *hubBench) connect(ctx context.Context, s hubScenario) {
	holders := NewHolders(verify.FixedCommittees{hubTable(b.t, s.hubs*s.hubs/16+1, nil)})
	com, _ := holders.Committee(0)
	if com.N() != s.hubs || s.hubs < benchLeaders {
		b.t.Fatalf("the number of hubs must be a power of two, and at least %d", benchLeaders)
	}
	for i := range types.OperatorIndex(s.hubs) {
		b.hubs = append(b.hubs, &benchHub{self: com.Operator(i), holders: com})
	}
	links := simnet.New(simnet.WideArea)
	var peers []p2p.Peer
	for i, h := range b.hubs {
		if s.p2p == 1 {
			network := newRealLink(b.t, h, links.AddHost(benchMbit))
			h.link, peers = network, append(peers, p2p.Peer{Operator: h.self, Socket: network.Socket()})
			b.tasks.Go(func() { _ = network.Run(ctx) })
		} else {
			link := &modeledLink{hubs: b.hubs, self: i, wake: make(chan struct{}, 1)}
			h.link = link
			b.tasks.Go(func() { link.run(ctx) })
			b.tasks.Go(func() { link.serveLeaves(ctx, s.leaves) })
		}
		h.open(b.t, holders)
	}
	if s.p2p == 1 {
		b.tasks.Go(func() { links.Run(ctx) })
		for _, h := range b.hubs {
			must(b.t, h.link.(*p2p.Network).SetPeers(peers))
		}
		time.Sleep(5 * time.Second)
	}
}

// open creates the hub's Exchange, with its files in memory.
func (h *benchHub) open(t *testing.T, holders *Holders) {
	t.Helper()
	limits := mempool.DefaultLimits()
	limits.Decided = batch.MaxTxs
	h.pool, h.filled = mempool.New(limits), make(chan struct{}, 1)
	var err error
	h.x, err = New(Config{Self: h.self, Domain: domain, Committees: holders, Crypto: h, Signer: h, Network: h,
		Peers: h.link, Pool: h, Filled: h.filled, Chain: h, Dir: t.TempDir(), Log: zerolog.Nop(), Blame: h.blame},
		h.holders.N())
	must(t, err)
	must(t, h.x.disk.close())
	h.x.disk, _, err = openDisk(vfs.NewMem(), "/batches")
	must(t, errors.Join(err, h.x.EnterEpoch(0)))
}

// watch records when a hub may first propose each batch, until ctx ends.
func (b *hubBench) watch(ctx context.Context, x *Exchange, changed <-chan struct{}) {
	for seen := map[types.Hash]bool{}; ; {
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
		allow := x.allowEarly()
		x.mu.Lock()
		refs, list := x.pool.ProposeEarly(nil, 64<<20, allow)
		x.mu.Unlock()
		for i, ref := range refs {
			if !seen[ref.Digest] {
				seen[ref.Digest] = true
				b.record(ctx, ref.Digest, list[i])
			}
		}
	}
}

// record adds the latencies of a batch's transactions at one leader. The first call also schedules their finality.
func (b *hubBench) record(ctx context.Context, digest types.Hash, proposed *batch.Batch) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, tx := range proposed.Transactions() {
		if at := time.Duration(binary.BigEndian.Uint64(tx.Data)); isMeasured(at) {
			now := time.Since(b.began)
			b.latencies = append(b.latencies, now-at)
			b.proposed = append(b.proposed, now.Truncate(benchView)+benchView-at)
		}
	}
	if b.seen[digest] {
		return
	}
	b.seen[digest] = true
	b.tasks.Go(func() {
		if clock.Sleep(ctx, benchFinal) == nil {
			for _, h := range b.hubs {
				_ = h.x.NoteDecided(digest, proposed.Hashes())
			}
		}
	})
}

func (b *hubBench) measured() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.latencies)
}

func (b *hubBench) report() {
	var first, retried int
	var busy time.Duration
	for _, h := range b.hubs {
		first, retried = first+count(b.t, h.x.metrics.firstRounds), retried+count(b.t, h.x.metrics.retryRounds)
		if l, ok := h.link.(*modeledLink); ok {
			l.mu.Lock()
			busy += l.busy
			l.mu.Unlock()
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	at := func(list []time.Duration, percent int) int64 {
		return slices.Sorted(slices.Values(list))[len(list)*percent/100].Milliseconds()
	}
	b.t.Logf("median %d ms, 95th percentile %d ms, median to the next view %d ms; %d batches, %d retried; modeled "+
		"uplinks %.0f%% busy", at(b.latencies, 50), at(b.latencies, 95), at(b.proposed, 50), first, retried,
		100*busy.Seconds()/time.Since(b.began).Seconds()/float64(len(b.hubs)))
}
