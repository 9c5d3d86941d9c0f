package batches

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// This file handles a batch that a proposal refers to and that a voter lacks. If it has no certificate, all voters may
// lack it. The leader then declines to send it, and the voters request their shares of the payload instead.

const (
	// A leader always sends the uncertified batches of its proposal if there are at most cheapBatches, and if the
	// copies for all operators have at most cheapBytes.
	cheapBatches = 8
	cheapBytes   = 512 << 10
	// declineSize is the size of the response with which a leader declines: the author's epoch u64 ‖ index u32. No
	// batch is that short, so an older node treats it as wrong data and asks the next operator.
	declineSize = 12
	// declinedFor is how long a voter does not request a declined batch again.
	declinedFor = 5 * time.Second
	// busyRetries is how often a voter repeats a request to a busy leader, half a round trip apart. That outlasts the
	// two round trips in which the requests that wait in declines can occupy all of the leader's slots.
	busyRetries = 4
)

// noteProposed watches this node's own proposal, and prepares for requests for its uncertified batches.
func (ex *Exchange) noteProposed(refs []batch.Ref) {
	e, _ := ex.current()
	com, known := ex.cfg.Committees.Committee(e)
	timeout := 2 * ex.earlyRoundTrip(e)
	if !known || timeout == 0 {
		return
	}
	ex.supplyVoters(e, com.N(), refs)
	uncertified, size := map[types.Hash]time.Time{}, 0
	for _, ref := range refs {
		if b, cert := ex.get(ref.Digest); b != nil && cert == nil {
			uncertified[ref.Digest], size = time.Now().Add(timeout), size+b.Size()
			ex.fetched.add(fetchedBatch{e, ref.Digest, b, b.Size()}) // A request may arrive after finality.
		}
	}
	if len(uncertified) > 0 {
		ex.watch(refs, timeout)
	}
	if len(uncertified) > cheapBatches || size*com.N() > cheapBytes {
		ex.mu.Lock()
		defer ex.mu.Unlock()
		ex.early.view.costly = uncertified
	}
}

// declines reports whether this node has proposed a batch that too many voters may request. It waits briefly for the
// view to end, which shows that a quorum does not need the batch.
func (ex *Exchange) declines(ctx context.Context, digest types.Hash) bool {
	ex.mu.Lock()
	v := ex.early.view
	deadline, costly := v.costly[digest]
	ex.mu.Unlock()
	return costly && v.outlasts(ctx, deadline) && !ex.isCertified(digest)
}

func encodeDecline(a batch.Author) []byte {
	w := types.Writer{}
	w.U64(uint64(a.Epoch))
	w.U32(uint32(a.Operator))
	return w.Bytes()
}

// noteDeclined handles a leader's response of declineSize bytes.
func (ex *Exchange) noteDeclined(digest types.Hash, response []byte) {
	r := types.NewReader(response)
	ex.suspend(batch.Author{Epoch: types.Epoch(r.U64()), Operator: types.OperatorIndex(r.U32())})
	ex.mu.Lock()
	defer ex.mu.Unlock()
	ex.early.declined[digest] = time.Now().Add(declinedFor)
}

// errDeclined means that the caller must use the shares of the payload.
var errDeclined = fmt.Errorf("%w: the leader has declined to send it", ErrNotHere)

// obtain returns a batch that is not pending on this node, for a proposal that it started to resolve at the given time.
// The list of operators to ask starts with the proposer.
func (ex *Exchange) obtain(ctx context.Context, e types.Epoch, digest types.Hash, from []types.OperatorIndex,
	began time.Time) (*batch.Batch, error) {
	if b := ex.fetched.get(e, digest); b != nil {
		return b, nil
	}
	ctx, cancel := context.WithCancel(ctx)
	supplied := make(chan *batch.Batch, 1)
	go func() {
		defer cancel()
		supplied <- ex.supplied.await(ctx, digest)
	}()
	b, err := ex.awaitOrFetch(ctx, e, digest, from, began)
	cancel()
	com, known := ex.cfg.Committees.Committee(e)
	s := <-supplied
	if err != nil && s != nil && known && !batch.Precedes(e, s.Author.Epoch) && s.Fits(com.Protocol()) {
		ex.noteFetched() // The author still omits operators.
		ex.fetched.add(fetchedBatch{e, digest, s, s.Size()})
		return s, nil
	}
	return b, err
}

// awaitOrFetch is like obtain, for a batch that the leader does not send by itself.
func (ex *Exchange) awaitOrFetch(ctx context.Context, e types.Epoch, digest types.Hash, from []types.OperatorIndex,
	began time.Time) (*batch.Batch, error) {
	ex.mu.Lock()
	declined := ex.early.declined.has(digest)
	ex.mu.Unlock()
	if declined {
		return nil, errDeclined
	}
	if b := ex.awaitProposed(ctx, e, digest, began); b != nil {
		return b, nil
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	b, encoded, err := ex.fetch(ctx, e, digest, from, true)
	if err != nil {
		return nil, err
	}
	ex.noteFetched()
	ex.fetched.add(fetchedBatch{e, digest, b, len(encoded)})
	if !ex.isPending(digest) && (!ex.isCertified(digest) || ex.suspectsWithholding(e)) {
		ex.suspend(b.Author)
	}
	return b, nil
}

// retryProposer repeats a request that the proposer was too busy for, while the batch has no certificate. Possibly no
// other operator has that batch, and asking all of them would take longer than the view.
func (ex *Exchange) retryProposer(ctx context.Context, e types.Epoch, proposer types.OperatorIndex,
	digest types.Hash) ([]byte, error) {
	roundTrip := ex.earlyRoundTrip(e)
	for range busyRetries {
		if roundTrip == 0 || ex.isCertified(digest) || clock.Sleep(ctx, roundTrip/2) != nil {
			break
		}
		if response, err := ex.cfg.Network.Ask(ctx, Fetch, e, proposer, digest[:]); !errors.Is(err, p2p.ErrBusy) {
			return response, err
		}
	}
	return nil, p2p.ErrBusy
}

// awaitProposed waits for a batch that its proposal may have overtaken, and returns nil if it has to be fetched. It
// waits half a round trip for the author's request, and two for the pieces, or awaitPieces with a certificate. All
// batches of a proposal share these deadlines, so that an author cannot add to the wait by withholding many.
func (ex *Exchange) awaitProposed(ctx context.Context, e types.Epoch, digest types.Hash, began time.Time) *batch.Batch {
	roundTrip := ex.earlyRoundTrip(e)
	if roundTrip == 0 {
		return ex.awaitAssembled(ctx, digest)
	}
	if ex.suspectsWithholding(e) && ex.isCertified(digest) {
		b, _ := ex.get(digest)
		return b
	}
	request, cancel := context.WithDeadline(ctx, began.Add(roundTrip/2))
	defer cancel()
	for next := ex.buffers.Finished(); !ex.isPending(digest) && request.Err() == nil; next = ex.buffers.Finished() {
		select {
		case <-next:
		case <-request.Done():
		}
	}
	pieces, cancel := context.WithDeadline(ctx, began.Add(2*roundTrip))
	defer cancel()
	if b := ex.awaitAssembled(pieces, digest); b != nil || !ex.isCertified(digest) || ex.suspectsWithholding(e) {
		return b
	}
	certified, cancel := context.WithDeadline(ctx, began.Add(awaitPieces))
	defer cancel()
	b := ex.awaitAssembled(certified, digest)
	if b == nil && time.Since(began) >= awaitPieces && !ex.isCongested(e) {
		ex.mu.Lock()
		defer ex.mu.Unlock()
		ex.early.withheldUntil = time.Now().Add(suspension)
	}
	return b
}

// isCongested reports whether queues can explain late pieces. The forwarders' queues are about as long as this node's.
func (ex *Exchange) isCongested(e types.Epoch) bool {
	return ex.cfg.Peers.Queued() > ex.earlyRoundTrip(e)/2
}

// suspectsWithholding reports whether the missing pieces of a certified batch will probably never arrive. It does not
// distinguish between authors, because they could take turns.
func (ex *Exchange) suspectsWithholding(e types.Epoch) bool {
	ex.mu.Lock()
	recent := time.Now().Before(ex.early.withheldUntil)
	ex.mu.Unlock()
	return recent && !ex.isCongested(e)
}
