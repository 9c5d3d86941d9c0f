package proposer

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// route is where a node sends the transactions that it has just accepted (docs/adr/0019-two-hop-batches.md).
type route uint8

const (
	routeLeader    route = iota // To the next leader, and into a batch if they stay pending.
	routeBatch                  // Into this node's next batch.
	routeCollector              // To a collector, which is an operator that batches the transactions of other nodes.
)

const (
	// routeInterval is the time between two choices of the route, and between two requests to a collector.
	routeInterval = 40 * time.Millisecond
	// longRoundTrip is the round-trip time at which a view takes about 80 ms. If views are shorter, the next leader
	// orders a transaction sooner than a batch can be certified.
	longRoundTrip = 50 * time.Millisecond
	// busyBytes is the size of the pending transactions at which a node batches them itself, for at least ownBatchTime.
	busyBytes    = 128 << 10
	ownBatchTime = 10 * time.Second
	// collectors is the number of collectors. They are drawn by stake, and replaced after collectorTerm.
	collectors    = 4
	collectorTerm = 10 * time.Second
	// collectedTime is how long a node batches its transactions itself after it has accepted some from a peer.
	collectedTime = time.Second
	// crowdedTime is how long a node uses collectors after it has seen too many authors.
	crowdedTime = time.Minute
)

// protoCollect is the protocol for sending transactions to a collector. It has the format of protoForward.
var protoCollect = p2p.Protocol{Name: "collect", MaxRequest: protoForward.MaxRequest, MaxResponse: 1,
	Timeout: 2 * time.Second, Concurrent: 256, PerPeer: 16, Rate: 100}

// router chooses the route of this node's transactions from the measured links and the load, and sends them to
// collectors. It also acts as a collector.
type router struct {
	self      types.Address
	pool      *Pool
	peers     batches.Peers
	requester p2p.Requester
	// committee returns the current committee, or nil unless this node creates batches and sends them in two hops.
	committee func() *committee.Committee
	limit     int           // The size of the pending transactions at which this node accepts none from peers.
	timeout   time.Duration // How long a collector has to get a transaction ordered.
	now       func() time.Time
	authors   func(n int) int // Returns how many of n operators are creating batches.

	mu           sync.Mutex // Guards the fields below, and orders the changes of the pool's route.
	ownUntil     time.Time  // Until then, this node batches its transactions itself.
	crowdedUntil time.Time  // Until then, there are too many authors.
}

// run updates the route, and sends transactions to collectors, until ctx ends.
func (r *router) run(ctx context.Context) error {
	var requests sync.WaitGroup
	defer requests.Wait()
	ticker := time.NewTicker(routeInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ticker.C:
		}
		com := r.committee()
		collector := r.update(com)
		if txs, hashes := r.pool.takeForCollector(busyBytes, maxForwardTxs); len(txs) > 0 {
			timeout := r.timeout + 2*twohop.Interval(com.N(), 1)
			requests.Go(func() { r.sendToCollector(ctx, collector, txs, hashes, timeout) })
		}
	}
}

// update sets the pool's route. It returns this node's collector if the route is routeCollector.
func (r *router) update(com *committee.Committee) (collector types.Address) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now, way := r.now(), routeBatch
	if _, pending := r.pool.Size(); pending >= busyBytes && com != nil {
		r.ownUntil = now.Add(ownBatchTime)
	}
	switch {
	case com == nil:
		way = routeLeader
	case now.Before(r.ownUntil):
	case r.peers.RoundTrip() < longRoundTrip:
		way = routeLeader
	case r.isCrowded(com.N(), now):
		var ok bool
		if collector, ok = r.collector(com, now); ok {
			way = routeCollector
		}
	}
	r.pool.setRoute(way)
	return collector
}

// isCrowded reports whether collectors would save enough batches to be worth their delay. A third of the n operators
// cannot cause that on their own. The caller must hold the mutex.
func (r *router) isCrowded(n int, now time.Time) bool {
	if n > committee.ExchangeUpTo || r.authors(n) > 2*collectors+n/3 {
		r.crowdedUntil = now.Add(crowdedTime)
	}
	return now.Before(r.crowdedUntil)
}

// collector returns the collector that this node uses at the given time. It returns false if this node is a collector
// itself, or if none is connected. Nodes need not agree on the time, because any operator accepts transactions.
func (r *router) collector(com *committee.Committee, now time.Time) (types.Address, bool) {
	self, _ := com.Index(r.self)
	term := types.Slot{Epoch: com.Epoch(), View: types.View(now.UnixNano() / int64(collectorTerm))}
	var drawn [collectors]types.Address
	for i := range drawn {
		drawn[i] = com.Operator(com.Redraw(term, uint64((int(self)+i)%collectors)))
	}
	if i := slices.IndexFunc(drawn[:], r.peers.IsConnected); i >= 0 && !slices.Contains(drawn[:], r.self) {
		return drawn[i], true
	}
	return types.Address{}, false
}

// sendToCollector asks a collector to batch transactions. If it rejects them, or they are not final within the timeout,
// this node batches them itself. A collector can therefore only delay a transaction.
func (r *router) sendToCollector(ctx context.Context, to types.Address, txs []payload.Transaction, hashes []types.Hash,
	timeout time.Duration) {
	response, err := r.requester.Request(ctx, to, protoCollect, encodeForward(types.Slot{}, txs))
	if accepted := err == nil && len(response) == 1 && response[0] == 1; accepted && clock.Sleep(ctx, timeout) != nil {
		return
	}
	if slices.ContainsFunc(hashes, r.pool.Waits) {
		r.batchFor(ownBatchTime)
		r.pool.Reclaim(hashes)
	}
}

// batchFor makes this node batch its transactions itself, for at least the given time.
func (r *router) batchFor(d time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if until := r.now().Add(d); until.After(r.ownUntil) {
		r.ownUntil = until
	}
	r.pool.setRoute(routeBatch)
}

// serveCollect handles a protoCollect request. The response is one byte, which is 1 if the transactions were accepted.
func (r *router) serveCollect(_ context.Context, _ p2p.Caller, body []byte) ([]byte, error) {
	_, txs, err := decodeForward(body)
	if err != nil {
		return nil, err
	}
	if !r.collect(txs, payload.Hashes(txs)) {
		return []byte{0}, nil
	}
	return []byte{1}, nil
}

// collect adds the transactions of a peer to this node's next batch. It returns false if this node does not send
// batches in two hops, or has no space for all of them.
func (r *router) collect(txs []payload.Transaction, hashes []types.Hash) bool {
	if len(txs) == 0 || r.committee() == nil {
		return false
	}
	if _, pending := r.pool.Size(); pending+totalSize(txs) > r.limit {
		return false
	}
	r.batchFor(collectedTime)
	for i, tx := range txs {
		var refusal *mempool.Refusal
		if err := r.pool.Add(tx, hashes[i]); err != nil &&
			(!errors.As(err, &refusal) || refusal.Reason != mempool.Duplicate && refusal.Reason != mempool.Decided) {
			return false
		}
	}
	return true
}
