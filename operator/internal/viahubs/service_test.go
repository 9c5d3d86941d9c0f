package viahubs

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/store"
)

const testTimeout = 4 * time.Second

var testWeights = []types.Weight{1, 1, 1, 1}

// world is a leaf and three hubs that share one chain. Hubs order nothing until the test calls decide.
type world struct {
	t    *testing.T
	pool *proposer.Pool
	leaf *Service
	hubs []*Service

	lastIsSilent atomic.Bool  // Set if the last hub is connected, but does not respond.
	timeouts     atomic.Int64 // The requests to it that have timed out, except for probes.

	mu       sync.Mutex // Guards the fields below.
	blocks   []*types.Block
	data     []*availability.Data
	term     Term
	isHub    bool // Set once the leaf has become a hub.
	offline  bool
	from     types.Height // The start of every index.
	rejects  int          // The hubs with a lower number reject all transactions.
	received []receipt
	uploaded int // The bytes of all submit requests.
	reads    int // The payloads that the leaf has read.
	forge    func(hub int, response []byte) []byte
	demoted  bool // Set if the hubs have become leaves.
	alone    bool // Set if the leaf is only connected to its first hub.

	withholds bool // Set if the leaf cannot read payloads.
}

type receipt struct {
	hub      int
	reserved bool
}

type emptyIndex struct{}

func (emptyIndex) Decided([]types.Hash) ([]types.Hash, error) { return nil, nil }

func runWorld(t *testing.T, test func(w *world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, pool: proposer.NewPool(mempool.DefaultLimits(), emptyIndex{}), from: 1,
			blocks: []*types.Block{{}}, data: []*availability.Data{{Sound: true}}}
		for i := range 3 {
			w.hubs = append(w.hubs, New(Config{Pool: proposer.NewPool(mempool.Limits{}, nil), Chain: chain{w, false},
				Accept: func(_ context.Context, _ types.Address, s *Submission) []error {
					return w.accept(receipt{i, s.Reserved}, s)
				}}))
		}
		w.leaf = New(Config{Pool: w.pool, Chain: chain{w, true}, Requester: w, Hubs: w.ownHubs, Timeout: testTimeout,
			Now: time.Now})
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { _ = w.leaf.Run(ctx) })
		defer running.Wait()
		defer cancel()
		test(w)
	})
}

// change modifies the world, and then lets the leaf run for the given time.
func (w *world) change(d time.Duration, f func()) {
	w.mu.Lock()
	f()
	w.mu.Unlock()
	time.Sleep(d)
	synctest.Wait()
}

func (w *world) submit(tx payload.Transaction, lane mempool.Lane) {
	if err := w.pool.AddReserved(tx, tx.Hash(), lane); err != nil {
		w.t.Fatal(err)
	}
	w.change(time.Second, func() {})
}

// decide appends a block. The caller must hold mu.
func (w *world) decide(txs ...payload.Transaction) {
	data, table, buildErr := payload.Build(txs, 1<<20)
	params, paramsErr := savoiardi.NewParams(testWeights)
	encoder, encoderErr := savoiardi.NewEncoder(params)
	claim, err := encoder.Encode(data, payload.HashTable(table), params.KeepNone())
	if err := errors.Join(buildErr, paramsErr, encoderErr, err); err != nil {
		w.t.Fatal(err)
	}
	w.blocks = append(w.blocks, &types.Block{Namespaces: table, Words: types.Words{Height: types.Height(len(w.blocks)),
		Slot: types.Slot{Epoch: w.term.Epoch}, Header: types.Header{Payload: claim.Commitment, PayloadSize: claim.Size,
			TimestampMs: uint64(time.Now().UnixMilli())}}})
	w.data = append(w.data, &availability.Data{Payload: data, Namespaces: table, Roots: encoder.ShardRoots(),
		Sound: true})
}

func (w *world) expect(pending, reads int, received ...receipt) {
	w.t.Helper()
	w.mu.Lock()
	defer w.mu.Unlock()
	if count, _ := w.pool.Size(); count != pending || w.reads != reads || !slices.Equal(w.received, received) {
		w.t.Fatalf("%d pending, %d reads, hubs received %v; want %d, %d, %v", count, w.reads, w.received, pending,
			reads, received)
	}
}

func (w *world) accept(r receipt, s *Submission) []error {
	w.mu.Lock()
	defer w.mu.Unlock()
	count := len(s.Txs)
	if w.demoted || w.from > s.Unread {
		return nil
	}
	if r.hub < w.rejects {
		return slices.Repeat([]error{&mempool.Refusal{Reason: mempool.Busy}}, count)
	}
	w.received = append(w.received, r)
	return make([]error, count)
}

func (w *world) ownHubs() (Term, bool, []types.Address) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.offline {
		return w.term, !w.isHub, nil
	}
	if w.alone {
		return w.term, !w.isHub, []types.Address{{1}}
	}
	return w.term, !w.isHub, []types.Address{{1}, {2}, {3}}
}

func (w *world) Request(ctx context.Context, to types.Address, p p2p.Protocol, body []byte) ([]byte, error) {
	if to[0] == 0 {
		return nil, p2p.ErrNoPeer
	}
	if w.lastIsSilent.Load() && to[0] == 3 {
		q, err := decodeQuery(body)
		isProbe := p.Name == protoLocate.Name && err == nil && !q.prove
		if clock.Sleep(ctx, p.Timeout) == nil && !isProbe {
			w.timeouts.Add(1)
		}
		return nil, context.DeadlineExceeded
	}
	if p.Name == protoSubmit.Name {
		w.mu.Lock()
		w.uploaded += len(body)
		w.mu.Unlock()
		return w.hubs[to[0]-1].serveSubmit(ctx, p2p.Caller{}, body)
	}
	response, err := w.hubs[to[0]-1].serveLocate(ctx, p2p.Caller{}, body)
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.forge != nil {
		response = w.forge(int(to[0]-1), response)
	}
	return response, err
}

// chain implements Chain.
type chain struct {
	*world
	ofLeaf bool
}

func (c chain) Indexed() (from, through types.Height) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.from, types.Height(len(c.blocks) - 1)
}

func (c chain) Await(ctx context.Context, h types.Height) (err error) {
	for _, tip := c.Indexed(); tip < h && err == nil; _, tip = c.Indexed() {
		err = clock.Sleep(ctx, 50*time.Millisecond)
	}
	return err
}

func (chain) IsRecent(types.Height) bool         { return true }
func (chain) Weights(types.Epoch) []types.Weight { return testWeights }

func (c chain) Block(h types.Height) (*types.Block, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if int(h) >= len(c.blocks) {
		return nil, store.ErrNotFound
	}
	return c.blocks[h], nil
}

func (c chain) Payload(_ context.Context, b *types.Block) (*availability.Data, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ofLeaf {
		c.reads++
	}
	if c.ofLeaf && c.withholds {
		return nil, availability.ErrUnavailable
	}
	return c.data[b.Height], nil
}

func (c chain) Transaction(tx types.Hash) (store.Location, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for h := c.from; int(h) < len(c.data); h++ {
		if slices.Contains(c.data[h].Transactions(), tx) {
			return store.Location{Height: h}, nil
		}
	}
	return store.Location{}, store.ErrNotFound
}

func testTx(ns types.NamespaceID, serial int) payload.Transaction {
	return payload.Transaction{Namespace: ns, Data: fmt.Appendf(nil, "%700d", serial)}
}

func TestLeafSettlesByProofsWithoutReadingPayloads(t *testing.T) {
	runWorld(t, func(w *world) {
		w.submit(testTx(1, 1), mempool.Lane{})
		w.submit(testTx(1, 2), mempool.Lane{Rate: 1000})
		w.submit(testTx(2, 3), mempool.Lane{})
		w.expect(3, 0, receipt{0, false}, receipt{0, true}, receipt{0, false})
		w.change(time.Second/2, func() { w.decide(testTx(1, 1), testTx(1, 9), testTx(1, 2), testTx(2, 3)) })
		w.expect(0, 0, receipt{0, false}, receipt{0, true}, receipt{0, false})
		if !w.leaf.IsFinal(testTx(1, 2).Hash()) {
			t.Error("the leaf would accept a final transaction again")
		}
	})
}

func TestLeafTriesAnotherHubAfterARejectionATimeoutAndAChangeOfHubs(t *testing.T) {
	runWorld(t, func(w *world) {
		w.change(0, func() { w.rejects = 1 })
		w.submit(testTx(1, 1), mempool.Lane{})
		w.expect(1, 0, receipt{hub: 1})
		w.change(testTimeout, func() {})
		w.expect(1, 0, receipt{hub: 1}, receipt{hub: 2})
		w.change(time.Second, func() { w.term.Draw, w.rejects = 1, 0 })
		w.expect(1, 0, receipt{hub: 1}, receipt{hub: 2}, receipt{hub: 0})
	})
}

// forgeProof decides a larger transaction that contains the bytes of tx, and makes the first hub prove those. The
// caller must hold mu.
func (w *world) forgeProof(tx payload.Transaction, othersRespond bool) {
	inner := append(binary.BigEndian.AppendUint32(nil, uint32(len(tx.Data))), tx.Data...)
	w.decide(payload.Transaction{Namespace: tx.Namespace, Data: inner})
	params, _ := savoiardi.NewParams(testWeights)
	proof, err := params.ProveRange(w.data[1].Payload, w.data[1].Roots, 4, uint32(4+len(inner)))
	if err != nil {
		w.t.Fatal(err)
	}
	w.forge = func(hub int, response []byte) []byte {
		if hub == 0 {
			return (&locations{1, 1, []types.Height{1}, []inclusion{{4, []int{0}, *proof}}}).encode()
		}
		if !othersRespond {
			return nil
		}
		return response
	}
}

func TestLeafKeepsATransactionWhoseProofIsDisputed(t *testing.T) {
	runWorld(t, func(w *world) {
		w.submit(testTx(1, 1), mempool.Lane{})
		w.change(time.Second, func() { w.forgeProof(testTx(1, 1), true) })
		w.expect(1, 1, receipt{hub: 0})
	})
}

func TestLeafKeepsATransactionWhoseProofNoOtherHubConfirms(t *testing.T) {
	for _, alone := range []bool{false, true} {
		runWorld(t, func(w *world) {
			w.submit(testTx(1, 1), mempool.Lane{})
			w.change(2*testTimeout, func() {
				w.forgeProof(testTx(1, 1), false)
				w.alone = alone
			})
			if !w.pool.Waits(testTx(1, 1).Hash()) {
				t.Errorf("the transaction is lost (only one hub is connected: %t)", alone)
			}
		})
	}
}

func TestLeafReadsThePayloadOnlyIfAHubStaysSilent(t *testing.T) {
	runWorld(t, func(w *world) {
		w.submit(testTx(1, 1), mempool.Lane{})
		w.change(time.Second, func() {
			w.decide(testTx(1, 1))
			w.forge = func(hub int, response []byte) []byte {
				if hub == 2 {
					return nil
				}
				return response
			}
		})
		w.expect(1, 0, receipt{hub: 0})
		w.change(testTimeout, func() {})
		w.expect(0, 1, receipt{hub: 0})
	})
}

func TestLeafStopsReadingTheBlocksThatAHubNamesAfterAFalseOne(t *testing.T) {
	runWorld(t, func(w *world) {
		w.submit(testTx(1, 1), mempool.Lane{})
		w.submit(testTx(1, 2), mempool.Lane{})
		w.change(time.Second/4, func() {
			w.term.Epoch = 1 // Both transactions are now overdue.
			w.decide(testTx(1, 8))
			w.decide(testTx(1, 9))
			w.forge = func(hub int, response []byte) []byte {
				if hub > 0 {
					return response
				}
				return (&locations{from: 1, through: 2, heights: []types.Height{1, 2}}).encode()
			}
		})
		w.expect(2, 1, receipt{hub: 0}, receipt{hub: 0})
	})
}

// A leaf that is far behind has no hubs, or only former ones.
func TestLeafReadsNoBlocksForATransactionThatNoHubHasReceived(t *testing.T) {
	for _, offline := range []bool{true, false} {
		runWorld(t, func(w *world) {
			w.change(0, func() { w.offline, w.demoted = offline, true })
			w.submit(testTx(1, 1), mempool.Lane{})
			w.change(time.Second, func() {
				w.decide(testTx(1, 2))
				w.from = 2
			})
			w.change(0, func() { w.offline, w.demoted = false, false })
			w.pool.SettleSlots(nil, types.Rank{}) // The indexer does this for each block.
			if w.change(time.Second, func() {}); w.reads > 0 || len(w.received) != 1 {
				t.Errorf("offline %t: %d reads, and hubs received %v", offline, w.reads, w.received)
			}
		})
	}
}

// The transaction may be final in a block that neither the leaf nor its hubs have read.
func TestLeafThatIsBehindTheIndexOfItsHubsGetsNothingAccepted(t *testing.T) {
	runWorld(t, func(w *world) {
		w.change(0, func() { w.from = 2 })
		w.submit(testTx(1, 1), mempool.Lane{})
		w.expect(1, 0)
		if w.change(time.Second, func() { w.decide(testTx(1, 2)) }); len(w.received) != 1 {
			t.Errorf("after the leaf has caught up, the hubs have received %v", w.received)
		}
	})
}

// slowChain counts the payloads that are being read.
type slowChain struct {
	chain
	reading atomic.Int32
}

func (c *slowChain) Payload(ctx context.Context, b *types.Block) (*availability.Data, error) {
	if c.reading.Add(1) > 1 {
		c.t.Error("two requests hold a payload at once")
	}
	defer c.reading.Add(-1)
	time.Sleep(time.Millisecond)
	return c.chain.Payload(ctx, b)
}

func TestHubReadsOnePayloadAtATimeForProofs(t *testing.T) {
	runWorld(t, func(w *world) {
		w.change(0, func() { w.decide(testTx(1, 1)) })
		hub := New(Config{Pool: proposer.NewPool(mempool.Limits{}, nil), Chain: &slowChain{chain: chain{w, false}}})
		var requests sync.WaitGroup
		for range 2 {
			requests.Go(func() {
				hashes := []types.Hash{testTx(1, 1).Hash()}
				if len(hub.prove(w.t.Context(), hashes, map[types.Height][]int{1: {0}})) != 1 {
					t.Error("a proof is missing")
				}
			})
		}
		requests.Wait()
	})
}

// No index has the block of the first transaction when the leaf returns. Only the second one may be ordered now.
func TestLeafReadsTheBlocksThatNoIndexCoversBeforeItSendsAgain(t *testing.T) {
	for _, isHub := range []bool{false, true} {
		runWorld(t, func(w *world) {
			w.submit(testTx(1, 1), mempool.Lane{})
			w.submit(testTx(1, 2), mempool.Lane{})
			w.change(time.Minute, func() {
				w.decide(testTx(1, 1))
				w.decide(testTx(7, 7))
				w.offline, w.from, w.received = true, 3, nil
			})
			w.change(time.Second, func() { w.offline, w.isHub = false, isHub })
			if !isHub {
				w.expect(1, 1, receipt{hub: 1})
				return
			}
			w.expect(1, 1)
			if _, own := w.pool.LendToHub(false, 1<<20, 9); !slices.Equal(own, []types.Hash{testTx(1, 2).Hash()}) {
				t.Errorf("the pool offers %v for the node's own batches", own)
			}
		})
	}
}

func TestFindVerifiesTheHeightThatAHubNames(t *testing.T) {
	runWorld(t, func(w *world) {
		w.change(0, func() { w.decide(testTx(1, 1), testTx(2, 2), testTx(2, 3)) })
		at, err := w.leaf.Find(w.t.Context(), testTx(2, 3).Hash())
		if want := (store.Location{Height: 1, Namespace: 2, Index: 1}); err != nil || at != want {
			t.Errorf("found %v, want %v: %v", at, want, err)
		}
		w.change(0, func() {
			w.forge = func(int, []byte) []byte { return (&locations{heights: []types.Height{1}}).encode() }
		})
		if _, err := w.leaf.Find(w.t.Context(), testTx(2, 4).Hash()); !errors.Is(err, store.ErrNotFound) {
			t.Errorf("a false height gives %v", err)
		}
	})
}

func TestLeafUploadsLittleWhileItsHubsReject(t *testing.T) {
	runWorld(t, func(w *world) {
		const count, size = 500, 1000
		w.change(0, func() { w.rejects = len(w.hubs) })
		for i := range uint64(count) {
			tx := payload.Transaction{Namespace: 1, Data: binary.BigEndian.AppendUint64(make([]byte, size), i)}
			if err := w.pool.AddReserved(tx, tx.Hash(), mempool.Lane{}); err != nil {
				t.Fatal(err)
			}
		}
		w.change(time.Second, func() {})
		w.change(10*time.Second, func() { w.uploaded = 0 })
		w.change(time.Second, func() {
			if w.uploaded > 200_000 {
				t.Errorf("the leaf uploaded %d bytes in 10 s, although all were rejected", w.uploaded)
			}
			w.uploaded, w.rejects = 0, 0
		})
		w.change(0, func() {
			if w.uploaded < count*size {
				t.Errorf("the leaf uploaded only %d bytes in the second after the rejections", w.uploaded)
			}
		})
	})
}
