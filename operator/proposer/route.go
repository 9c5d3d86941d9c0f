package proposer

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// route is where a node sends the transactions that it has just accepted (docs/adr/0019-two-hop-batches.md).
type route uint8

const (
	routeLeader    route = iota // To the next leader, and into a batch if they stay pending.
	routeBatch                  // Into this node's next batch.
	routeCollector              // To a collector, which is an operator that batches the transactions of other nodes.
	routeHubs                   // To this leaf's hubs. The proposer takes no transactions.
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
	// collectedTime is how long a node batches its transactions itself after it has accepted some from a peer. A node
	// that cannot create batches forwards to leaders for as long after its collector has failed.
	collectedTime = time.Second
	// crowdedTime is how long a node uses collectors after it has seen too many authors.
	crowdedTime = time.Minute
)

// protoCollect is the protocol for sending transactions to a collector. It has the format of protoForward. In place of
// the view, it has the first height that the sender has not indexed. Version 0.4.0 sends zero, and ignores that field.
var protoCollect = p2p.Protocol{Name: "collect", MaxRequest: protoForward.MaxRequest, MaxResponse: 1,
	Timeout: 2 * time.Second, Concurrent: 256, PerPeer: 16, Rate: 100}

// router chooses the route of this node's transactions from the measured links and the load, and sends them to
// collectors. It also acts as a collector.
type router struct {
	self      types.Address
	pool      *Pool
	peers     batches.Peers
	requester p2p.Requester
	// committee returns the current committee, or nil unless it has hubs or this node sends batches in two hops.
	// The result author reports whether this node can create batches.
	committee func() (com *committee.Committee, author bool)
	limit     int           // The size of the pending transactions at which this node accepts none from peers.
	timeout   time.Duration // How long a collector has to get a transaction ordered.
	now       func() time.Time
	view      func() types.Rank   // Returns the current view.
	authors   func(n int) int     // Returns how many of n operators are creating batches.
	indexed   func() types.Height // Returns the newest block whose transactions have left the pool.

	mu           sync.Mutex // Guards the fields below, and orders the changes of the pool's route.
	busyUntil    time.Time  // Until then, this node has too many transactions to forward them to leaders.
	ownUntil     time.Time  // Until then, this node uses no collector.
	failures     int        // Counts the collectors that have failed, so that the next one is tried.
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
		com, author := r.committee()
		collector := r.update(com, author)
		if collector == (types.Address{}) {
			continue // The pool's route does not show that, because another goroutine may have updated it since.
		}
		unread := r.indexed() + 1
		if txs, hashes := r.pool.takeForCollector(busyBytes, maxForwardTxs, !author); len(txs) > 0 {
			request := encodeForward(types.Slot{View: types.View(unread)}, txs)
			requests.Go(func() { r.sendToCollector(ctx, collector, request, hashes, batches.Count(com), author) })
		}
	}
}

// update sets the pool's route. It returns this node's collector if the route is routeCollector. A node that cannot
// create batches uses a collector in place of its own batch.
func (r *router) update(com *committee.Committee, author bool) (collector types.Address) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now, way := r.now(), routeBatch
	if _, pending := r.pool.Size(); pending >= busyBytes && com != nil {
		r.busyUntil = now.Add(ownBatchTime)
	}
	busy, own := now.Before(r.busyUntil), now.Before(r.ownUntil)
	switch {
	case com == nil:
		way = routeLeader
	case epochs.RoleIn(com, r.self) == epochs.RoleLeaf:
		way = routeHubs
	case own || busy && author:
	case !busy && com.Hubs() == nil && r.peers.RoundTrip() < longRoundTrip:
		way = routeLeader
	case !author || r.isCrowded(batches.Count(com), now):
		var ok bool
		if collector, ok = r.collector(com, now); ok {
			way = routeCollector
		}
	}
	if way == routeBatch && !author {
		way = routeLeader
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
// itself, or if none is connected. Nodes need not agree on the time, because any operator accepts transactions. The
// caller must hold the mutex.
func (r *router) collector(com *committee.Committee, now time.Time) (types.Address, bool) {
	self, _ := com.Index(r.self)
	term := types.Slot{Epoch: com.Epoch(), View: types.View(now.UnixNano() / int64(collectorTerm))}
	if hubs := com.Hubs(); hubs != nil {
		term.Era = types.Era(2 * hubs.Draw())
	}
	var drawn [collectors]types.Address
	for i := range drawn {
		drawn[i] = com.Operator(com.Redraw(term, uint64((int(self)+r.failures+i)%collectors)))
	}
	if i := slices.IndexFunc(drawn[:], r.peers.IsConnected); i >= 0 && !slices.Contains(drawn[:], r.self) {
		return drawn[i], true
	}
	return types.Address{}, false
}

// sendToCollector asks a collector to batch transactions. If it rejects them, or they are not final in time, they take
// another route. A collector can therefore only delay a transaction. There are n authors at most.
func (r *router) sendToCollector(ctx context.Context, to types.Address, request []byte, hashes []types.Hash,
	n int, author bool) {
	timeout, pause := r.timeout, ownBatchTime
	if !author { // Under load, the collector has a backlog, and leaders have little space for forwarded transactions.
		timeout, pause = overdueAfter, collectedTime
	}
	response, err := r.requester.Request(ctx, to, protoCollect, request)
	accepted := err == nil && len(response) == 1 && response[0] == 1
	if accepted && clock.Sleep(ctx, timeout+2*twohop.Interval(n, 1)) != nil {
		return
	}
	// A node outside the committee may be far behind. If it kept repeating transactions that are final, a leader that
	// has skipped their block could order them again.
	for sent := r.view(); accepted && !author && !r.pool.hasSettled(sent); {
		if clock.Sleep(ctx, collectedTime) != nil {
			return
		}
	}
	if slices.ContainsFunc(hashes, r.pool.Waits) {
		r.avoidCollectors(pause, true)
		r.pool.Reclaim(hashes)
	}
}

// avoidCollectors makes this node use no collector for at least the given time. If one has failed, it then uses the
// next one.
func (r *router) avoidCollectors(d time.Duration, failed bool) {
	com, author := r.committee()
	r.mu.Lock()
	now := r.now()
	if failed && !now.Before(r.ownUntil) {
		r.failures++
	}
	if until := now.Add(d); until.After(r.ownUntil) {
		r.ownUntil = until
	}
	r.mu.Unlock()
	r.update(com, author)
}

// serveCollect handles a protoCollect request. The response is one byte, which is 1 if the transactions were accepted.
func (r *router) serveCollect(_ context.Context, _ p2p.Caller, body []byte) ([]byte, error) {
	slot, txs, err := decodeForward(body)
	if err != nil {
		return nil, err
	}
	response := []byte{0}
	r.pool.Receive(cmp.Or(types.Height(slot.View), math.MaxUint64), func() {
		if r.collect(txs, payload.Hashes(txs)) {
			response[0] = 1
		}
	})
	return response, nil
}

// collect adds the transactions of a peer to this node's next batch. It returns false if this node does not send
// batches in two hops, or has no space for all of them.
func (r *router) collect(txs []payload.Transaction, hashes []types.Hash) bool {
	if com, author := r.committee(); len(txs) == 0 || com == nil || !author || r.pool.isBlind() {
		return false
	}
	if _, pending := r.pool.Size(); pending+totalSize(txs) > r.limit {
		return false
	}
	r.avoidCollectors(collectedTime, false)
	for i, tx := range txs {
		var refusal *mempool.Refusal
		if err := r.pool.Add(tx, hashes[i]); err != nil &&
			(!errors.As(err, &refusal) || refusal.Reason != mempool.Duplicate && refusal.Reason != mempool.Decided) {
			return false
		}
	}
	return true
}
