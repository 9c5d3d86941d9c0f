package batches

import (
	"context"
	"encoding/binary"
	"math/rand/v2"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// This file is the author's side of sending a batch in two hops (docs/adr/0019-two-hop-batches.md).

// Peers sends one-way messages to operators, and measures the links to them. It is implemented by *p2p.Network.
type Peers interface {
	Send(to types.Address, class p2p.Class, body []byte) bool
	IsConnected(types.Address) bool
	RoundTrip() time.Duration // returns the typical round-trip time to a peer, or 0 if it is unknown
	Uplink() int              // returns this node's upload speed in bytes per second, or 0 if it is unknown
	Queued() time.Duration    // returns the time that the pieces in this node's queues need to be sent
}

const (
	// protocolTwoHop is the first protocol version in which operators forward pieces of batches.
	protocolTwoHop = types.ProtocolKeptTable
	// minTwoHopOperators is the smallest committee with links. Fewer than four operators have no forwarders and send
	// their batches whole, but they still need the window and the other upload limits of slow links.
	minTwoHopOperators = 2
	// announceAgain is the time after which the certificate of a batch that is still pending is announced again.
	announceAgain = 5 * time.Second
	// An author uses twohop.ShortInterval after a batch of at most smallBatch bytes, because splitting larger batches
	// costs every operator more upload. It stops at fewBatches pending ones, to save its quota while the chain stalls.
	smallBatch = 2 << 10
	fewBatches = 24
	// maxUrgentPiece limits a piece that overtakes the upload queue. With its header and Merkle path, it must fit into
	// the 40 KiB of a frame of p2p.ClassBatch. A first round of up to this size may overtake on any uplink.
	maxUrgentPiece = 32 << 10
)

// TwoHops reports whether this node currently sends its batches in two hops. That depends on the epoch's protocol
// version, and on the measured speed of the links.
func (ex *Exchange) TwoHops() bool {
	e, open := ex.current()
	com, known := ex.cfg.Committees.Committee(e)
	return open && known && ex.usesTwoHops(com)
}

// ExtraDelay returns twohop.ExtraDelay for the committee of this node's last batch in two hops, or 0 if it has none.
func (ex *Exchange) ExtraDelay() time.Duration { return time.Duration(ex.extraDelay.Load()) }

// Peers returns Config.Peers, which is not nil if TwoHops returns true.
func (ex *Exchange) Peers() Peers { return ex.cfg.Peers }

func (ex *Exchange) usesTwoHops(com verify.Committee) bool {
	if ex.cfg.Peers == nil || com.Protocol() < protocolTwoHop || com.N() < minTwoHopOperators {
		return false
	}
	// On fast links, sending a batch whole saves processor time. With hubs, all transactions go into batches, and their
	// copies would fill even those links.
	return isHubs(com) || !ex.budget(com).IsFast()
}

// budget returns this node's budget in a committee. Config.Peers must not be nil.
func (ex *Exchange) budget(com verify.Committee) capacity.Budget {
	if hubs, ok := com.(*hubCommittee); ok {
		return capacity.In(ex.cfg.Peers, hubs.table)
	}
	return capacity.For(ex.cfg.Peers, com.N())
}

// makeTwoHopBatch creates and sends a batch if there are transactions, and if the limits allow it. It returns the time
// after which it should be called again, or 0 if only a new transaction or a certificate can change the result.
func (ex *Exchange) makeTwoHopBatch(ctx context.Context, group *errgroup.Group, com verify.Committee,
	author batch.Author) (made bool, next time.Duration, err error) {
	limit := min(ex.window.BatchBytes(), ex.cfg.Bytes)
	ex.mu.Lock()
	next = max(0, time.Until(ex.nextBatch))
	due := next == 0
	// Other operators may learn a little later than this node that a batch is final, so leave them some of the quota.
	overQuota := 4*(ex.pool.Backlog(author)+limit) > 3*ex.authorBytes
	ex.mu.Unlock()
	if limit == 0 || overQuota {
		return false, 0, nil
	}
	queued := ex.cfg.Peers.Queued()
	largest, free := min(ex.window.MaxBatchBytes(), ex.cfg.Bytes), twohop.FreeBytes(limit, ex.Authors(com.N()), queued)
	var txs []payload.Transaction
	var hashes []types.Hash
	free = min(free, ex.spaceInBlocks(com, author))
	mixed := free >= 0 && ex.mayAddFree(queued)
	if mixed && (due || free >= largest && ex.cfg.Pool.Fills(limit, batch.MaxTxs)) {
		txs, hashes = ex.lendAtLeastOne(limit, free)
	} else if due {
		txs, hashes = ex.lendReserved(com, limit)
		next = twohop.Interval(com.N(), 1) // Nothing signals that the queue has become shorter.
	}
	b, digest, encoded, err := ex.compose(com.Protocol(), author, txs, hashes)
	if b == nil || err != nil {
		return false, next, err
	}
	if ex.onlyReserved = !mixed; mixed {
		ex.lastMixed.Store(b)
		ex.lastMixedDigest = digest
	}
	ex.window.Sent(len(encoded))
	ex.occupyQueue(com, len(encoded))
	group.Go(func() error { return ex.certifyInTwoHops(ctx, com, b, digest, encoded) })
	return true, ex.scheduleBatch(com, b), nil
}

// mayAddFree reports whether the window and an upload queue of the given length have room for free data. This node has
// the same part of that queue as any other author. It may always add one batch, because the queue may never become
// short, and because reserved data alone may keep the window and that part full.
func (ex *Exchange) mayAddFree(queued time.Duration) bool {
	if ex.onlyReserved && ex.lastMixed.Load() == nil {
		return true
	}
	now := time.Now()
	return !ex.window.IsFull() &&
		(ex.queueShares.Occupied(ex.cfg.Self, now) == 0 || ex.queueShares.HasRoom(ex.cfg.Self, queued, now))
}

// occupyQueue records that this node sends one round of pieces for its own batch of the given size.
func (ex *Exchange) occupyQueue(com verify.Committee, size int) {
	ex.queueShares.Add(ex.cfg.Self, ex.budget(com).TwoHopTime(size)/2, ex.cfg.Peers.Queued(), time.Now())
}

// scheduleBatch sets and returns the time from this node's latest batch to its next one.
func (ex *Exchange) scheduleBatch(com verify.Committee, latest *batch.Batch) time.Duration {
	n := com.N()
	ex.extraDelay.Store(int64(twohop.ExtraDelay(n)))
	authors := ex.Authors(n)
	if isHubs(com) { // A leaf adds its own delay, and a batch needs fewer signatures.
		n /= 2
	}
	ex.mu.Lock()
	defer ex.mu.Unlock()
	interval := twohop.Interval(n, authors)
	if latest.Size() <= smallBatch && ex.pool.Count(latest.Author) < fewBatches {
		interval = twohop.ShortInterval(n, authors)
	}
	if ex.lentReserved {
		interval = min(interval, twohop.ReservedInterval(n, authors))
	}
	ex.nextBatch = ex.composed.Add(interval)
	return interval
}

// Authors returns how many of n operators have recently sent batches in two hops. It always counts this node.
func (ex *Exchange) Authors(n int) int {
	return 1 + ex.buffers.Authors(time.Now().Add(-10*twohop.Interval(n, 1)))
}

// certifyInTwoHops obtains and announces the certificate of this node's batch. It tries up to three rounds: one piece
// per operator, more pieces by stake, and finally the whole batch for each operator that has not signed. It returns
// only errors of the disk and of the erasure code.
func (ex *Exchange) certifyInTwoHops(ctx context.Context, com verify.Committee, b *batch.Batch, digest types.Hash,
	encoded []byte) error {
	author := b.Author
	began, t := time.Now(), ex.newTally(com, digest, author.Operator)
	cert, retried, err := ex.sendPieces(ctx, t, author, encoded, began)
	if err != nil {
		return err
	}
	if cert == nil && ctx.Err() == nil && ex.isPending(digest) {
		ex.metrics.wholeRounds.Inc()
		var stop func()
		cert, stop = ex.sendWhole(ctx, t, encoded)
		stop()
	}
	ex.tallies.Delete(t.header) // Signatures for the pieces also count during the last round.
	ex.window.Fit(ex.budget(com))
	ex.window.Done(len(encoded), began, time.Now(), ex.target(com, b), retried)
	ex.lastMixed.CompareAndSwap(b, nil)
	notify(ex.freed)
	if cert == nil {
		return nil
	}
	if err := ex.storeVerified(cert); err != nil {
		return err
	}
	message := (&twohop.Message{Kind: twohop.KindCertificate, Certificate: batch.EncodeCertificate(cert)}).Encode()
	for to := range othersAfter(com, author.Operator) {
		ex.cfg.Peers.Send(com.Operator(to), p2p.ClassBatch, message)
	}
	// One-way messages can be lost. If leaders omit the batch, Rule R7(c) needs the operators to have its certificate.
	if clock.Sleep(ctx, announceAgain) == nil && ex.isPending(digest) {
		ex.announceCertificate(ctx, com, author.Operator, cert)
	}
	return nil
}

// target returns the time in which a batch should be certified. It includes the upload of the largest transaction,
// which a smaller window could not shorten.
func (ex *Exchange) target(com verify.Committee, b *batch.Batch) time.Duration {
	largest := 0
	for _, tx := range b.Transactions() {
		largest = max(largest, tx.Size())
	}
	return twohop.Target(com.N(), ex.cfg.Peers.RoundTrip()) + ex.budget(com).TwoHopTime(largest)
}

// sendPieces runs the first round and, if signatures are missing, the retry round. The certificate is nil if neither
// was enough.
func (ex *Exchange) sendPieces(ctx context.Context, t *tally, author batch.Author, encoded []byte,
	began time.Time) (cert *types.AvailabilityCert, retried bool, err error) {
	plan := twohop.NewPlan(t.stakes, ex.forwarders(t), len(encoded))
	if plan == nil {
		return nil, true, nil
	}
	pieces, err := twohop.Encode(author, t.digest, encoded, plan)
	if err != nil {
		return nil, false, err
	}
	t.header = pieces.Header.ID()
	ex.tallies.Store(t.header, t)
	ex.metrics.firstRounds.Inc()
	ex.sendFirstRound(t, plan, pieces)
	if plan.Needed == 1 { // A proposal would overtake pieces that need two hops.
		ex.markFresh(author.Epoch, t.digest)
	}
	estimate := func() time.Duration {
		return ex.window.Patience(t.com.N(), ex.cfg.Peers.RoundTrip()) + ex.budget(t.com).TwoHopTime(len(encoded))
	}
	first := estimate()
	patience := func() time.Duration { return max(first, estimate()) } // This batch may reveal a slow uplink.
	if cert = ex.awaitFirstRound(ctx, t, began, patience); cert != nil || ctx.Err() != nil || !ex.isPending(t.digest) {
		return cert, cert == nil, nil
	}
	if plan.Needed > 1 { // A batch with one piece does not depend on forwarders.
		ex.metrics.retryRounds.Inc()
		ex.occupyQueue(t.com, len(encoded))
		ex.sendRetryRound(t, plan, pieces)
	}
	return t.await(ctx, 4*patience()), true, nil
}

// awaitFirstRound returns a batch's certificate, or nil if the first round has failed. A retry would only add to
// congestion, so it waits longer while earlier batches are still being certified, and while this node's own queue is
// long. All operators upload about the same amount, so the forwarders' queues are probably as long.
func (ex *Exchange) awaitFirstRound(ctx context.Context, t *tally, began time.Time,
	patience func() time.Duration) *types.AvailabilityCert {
	var queued time.Duration
	for ctx.Err() == nil {
		queued = max(queued, ex.cfg.Peers.Queued())
		left := time.Until(ex.window.WaitingSince(began).Add(patience() + 2*queued))
		if left <= 0 {
			break
		}
		if cert := t.await(ctx, left); cert != nil {
			return cert
		}
	}
	return nil
}

// forwarders returns the other operators that are connected. The list starts at a position that depends on the batch's
// digest, so that all operators forward the same number of small batches.
func (ex *Exchange) forwarders(t *tally) (list []types.OperatorIndex) {
	start := int(binary.BigEndian.Uint32(t.digest[:]) % uint32(t.com.N()))
	for j := range t.com.N() {
		i := types.OperatorIndex((start + j) % t.com.N())
		if i != t.self && ex.cfg.Peers.IsConnected(t.com.Operator(i)) {
			list = append(list, i)
		}
	}
	// Many hubs need 0.1 s to forward one piece. If two batches had neighboring ranges of forwarders, most pieces of
	// the second one would wait. With scattered forwarders, the spare pieces make up for the busy ones.
	if isHubs(t.com) {
		rand.New(rand.NewChaCha8(t.digest)).Shuffle(len(list), func(a, b int) { list[a], list[b] = list[b], list[a] })
	}
	return list
}

// sendFirstRound sends every operator the request for its signature, and every forwarder its piece with that request.
func (ex *Exchange) sendFirstRound(t *tally, plan *twohop.Plan, pieces *twohop.Encoding) {
	request := twohop.Message{Kind: twohop.KindRequest, Header: pieces.Header}
	class := ex.firstRoundClass(t.com, plan, pieces.Header.PieceSize())
	var forwarding types.Bitmap
	for index, to := range plan.First {
		request.Piece, forwarding = pieces.Piece(index), forwarding.With(to)
		ex.cfg.Peers.Send(t.com.Operator(to), class, request.Encode())
	}
	if plan.Needed == 1 {
		request.Piece = pieces.Piece(0)
	} else {
		request.Piece, class = twohop.Piece{}, p2p.ClassBatch
	}
	message := request.Encode()
	for to := range othersAfter(t.com, t.self) {
		if !forwarding.Has(to) {
			ex.cfg.Peers.Send(t.com.Operator(to), class, message)
		}
	}
}

// firstRoundClass returns p2p.ClassBatch if the pieces of the first round overtake the upload queue.
func (ex *Exchange) firstRoundClass(com verify.Committee, plan *twohop.Plan, pieceSize int) p2p.Class {
	budget, bytes := ex.budget(com), pieceSize*len(plan.First)
	if plan.Needed == 1 {
		if bytes = pieceSize * com.N(); bytes <= budget.UrgentBytes() {
			return p2p.ClassBatch
		}
	}
	foreign := ex.cfg.Peers.Queued() - ex.queueShares.Occupied(ex.cfg.Self, time.Now())
	if twohop.IsOutrun(ex.Authors(com.N()), foreign) && pieceSize <= maxUrgentPiece &&
		bytes <= max(maxUrgentPiece, budget.OutrunBytes()) {
		return p2p.ClassBatch
	}
	return p2p.ClassPiece
}

// sendRetryRound distributes the remaining pieces by stake. This node forwards its own part.
func (ex *Exchange) sendRetryRound(t *tally, plan *twohop.Plan, pieces *twohop.Encoding) {
	sent, copies := 0, t.stakes.RetryCopies(plan.Needed)
	for to := range types.OperatorIndex(t.com.N()) {
		for range t.stakes.RetryPieces(to, plan.Needed) {
			piece := pieces.Piece(len(plan.First) + sent/copies)
			request := twohop.Message{Kind: twohop.KindRequest, Header: pieces.Header, Piece: piece}
			if sent++; to == t.self {
				ex.forward(t.com, t.self, &pieces.Header, request.Piece)
			} else {
				ex.cfg.Peers.Send(t.com.Operator(to), p2p.ClassPiece, request.Encode())
			}
		}
	}
}

// isPending reports whether a batch still has transactions that are not final, and has not expired.
func (ex *Exchange) isPending(digest types.Hash) bool {
	b, _ := ex.get(digest)
	return b != nil
}
