package batches

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// This file is the receiver's side of sending a batch in two hops (docs/adr/0019-two-hop-batches.md).

const (
	// assemblers is the number of batches that are restored and stored concurrently. They share disk syncs.
	assemblers = 8
	// maxComplete is the queue size for batches whose pieces have all arrived. If it is full, a batch is not signed.
	maxComplete = 4096
	// earlyRoom is the space for the pieces of all operators that arrive before their headers. Each operator gets at
	// least minEarlyBytes.
	earlyRoom     = 64 << 20
	minEarlyBytes = 256 << 10
	// awaitPieces is how long a proposal waits for a batch whose pieces are arriving, before it is fetched whole.
	awaitPieces = 750 * time.Millisecond
	// expireInterval is the time between two checks for old pieces.
	expireInterval = time.Second
)

// Receive handles a one-way message from an authenticated operator. It returns an error that wraps ErrOffence if no
// honest operator would have sent the message, and nil otherwise.
func (ex *Exchange) Receive(from types.Address, body []byte) error {
	m, err := twohop.Decode(body)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrOffence, err)
	}
	switch m.Kind {
	case twohop.KindRequest:
		return ex.receiveRequest(from, &m.Header, m.Piece)
	case twohop.KindPiece:
		if a := ex.buffers.Find(from, m.ID, m.Piece, time.Now()); a != nil {
			ex.addPiece(a, m.Piece)
		}
	case twohop.KindSignature:
		found, _ := ex.tallies.Load(m.ID)
		if t, ok := found.(*tally); ok {
			if signer, member := t.com.Index(from); member {
				ex.addSignature(t, signer, m.Signature)
			}
		}
	case twohop.KindCertificate:
		return ex.receiveAnnouncement(from, m.Certificate)
	}
	return nil
}

// receiveRequest starts to collect the pieces of a batch, and forwards the piece that the author included.
func (ex *Exchange) receiveRequest(from types.Address, h *twohop.Header, p twohop.Piece) error {
	com, known := ex.nearCommittee(h.Author.Epoch)
	if !known {
		return nil
	}
	if author, ok := com.Index(from); !ok || author != h.Author.Operator {
		return fmt.Errorf("%w: batch of operator %d was sent by %s", ErrOffence, h.Author.Operator, from)
	}
	if com.Protocol() < protocolTwoHop || !h.Fits(com.N()) || len(p.Body) > 0 && !h.Verify(p) {
		return fmt.Errorf("%w: invalid pieces for batch %s", ErrOffence, h.Digest.Short())
	}
	self, member := com.Index(ex.cfg.Self)
	if !member || !ex.hasQuota(h) || h.Needed == 1 && len(p.Body) == 0 { // Such a batch has no forwarders to wait for.
		return nil
	}
	a, early, err := ex.buffers.Open(*h, time.Now())
	if err != nil {
		ex.cfg.Log.Debug().Err(err).Stringer("author", from).Msg(
			"not storing a batch of transactions, because the operator that created it has sent too many")
		return nil
	}
	if sig := ex.buffers.Signature(a); sig != nil { // The author is retrying, so it may not have received it.
		ex.sendSignature(from, a, *sig)
	}
	if len(p.Body) > 0 {
		ex.forwardIfAllowed(com, self, a, p)
		early = append(early, p)
	}
	for _, p := range early {
		ex.addPiece(a, p)
	}
	return nil
}

// hasQuota reports whether the author of a batch has space for it, or the batch is already stored. An author whose
// batches are not ordered must not keep using the uplinks of the other operators.
func (ex *Exchange) hasQuota(h *twohop.Header) bool {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	stored, _ := ex.pool.Get(h.Digest)
	return stored != nil || ex.pool.Backlog(h.Author)+h.Size <= ex.authorBytes
}

// forwardIfAllowed forwards a piece from a batch's author, unless that author has used up its part of the upload queue,
// or this node has already forwarded its pieces of the batch.
func (ex *Exchange) forwardIfAllowed(com verify.Committee, self types.OperatorIndex, a *twohop.Assembly,
	p twohop.Piece) {
	author, queued, now := com.Operator(a.Header.Author.Operator), ex.cfg.Peers.Queued(), time.Now()
	if !ex.queueShares.HasRoom(author, queued, now) ||
		!a.MayForward(p.Index, 1+stakesOf(com).RetryPieces(self, a.Header.Needed)) {
		return
	}
	ex.queueShares.Add(author, ex.budget(com).SendTime(len(p.Body)*(com.N()-2)), queued, now)
	ex.forward(com, self, &a.Header, p)
}

// forward sends a piece to all operators except the batch's author and sparedCircuits.
func (ex *Exchange) forward(com verify.Committee, self types.OperatorIndex, h *twohop.Header, p twohop.Piece) {
	message := (&twohop.Message{Kind: twohop.KindPiece, ID: h.ID(), Piece: p}).Encode()
	spared := ex.sparedCircuits(com, h, p.Index)
	for to := range othersAfter(com, self) {
		if to != h.Author.Operator && !spared.Has(to) {
			ex.cfg.Peers.Send(com.Operator(to), p2p.ClassPiece, message)
		}
	}
}

// othersAfter iterates over the operators other than self, starting with the one after it. No operator is then the last
// recipient of every sender.
func othersAfter(com verify.Committee, self types.OperatorIndex) iter.Seq[types.OperatorIndex] {
	return func(yield func(types.OperatorIndex) bool) {
		for j := 1; j < com.N(); j++ {
			if !yield(types.OperatorIndex((int(self) + j) % com.N())) {
				return
			}
		}
	}
}

// addPiece adds a piece to its batch. An invalid piece is dropped and counted. Its sender stays connected, because it
// gains nothing over withholding the piece, and its votes are still useful.
func (ex *Exchange) addPiece(a *twohop.Assembly, p twohop.Piece) {
	complete, err := a.Add(p)
	if err != nil {
		ex.metrics.invalidPieces.Inc()
	}
	if complete {
		ex.enqueue(a)
	}
}

// enqueue passes a batch whose pieces have arrived to the assemblers. A batch of the next epoch waits for EnterEpoch.
func (ex *Exchange) enqueue(a *twohop.Assembly) {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	if batch.Precedes(ex.epoch, a.Header.Author.Epoch) {
		ex.nextEpoch = append(ex.nextEpoch[max(0, len(ex.nextEpoch)-maxComplete+1):], a)
		return
	}
	select {
	case ex.complete <- a:
	default: // The queue is full. The assembly expires, and the batch is fetched whole if it gets a certificate.
	}
}

// assemble restores, stores and signs batches until ctx ends.
func (ex *Exchange) assemble(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case a := <-ex.complete:
			com, ok := ex.cfg.Committees.Committee(a.Header.Author.Epoch)
			if !ok {
				continue
			}
			author := com.Operator(a.Header.Author.Operator)
			sig, err := ex.signAssembled(author, a)
			switch {
			case err == nil:
				ex.sendSignature(author, a, *sig)
			case errors.Is(err, ErrOffence):
				ex.cfg.Blame(a.Header.Author, err)
			default:
				ex.cfg.Log.Debug().Err(err).Stringer("batch", a.Header.Digest).Msg(
					"failed to store a peer's batch of transactions, or to sign the receipt for it")
			}
			if cert := ex.buffers.Finish(a, sig); cert != nil {
				ex.acceptHeld(author, cert)
			}
		}
	}
}

// signAssembled restores a batch from its pieces, and then stores and signs it like one that arrived whole.
func (ex *Exchange) signAssembled(author types.Address, a *twohop.Assembly) (*types.Signature, error) {
	encoded, err := a.Restore()
	if err != nil {
		return nil, err
	}
	b, err := batch.Decode(encoded)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrOffence, err)
	}
	if b.Author != a.Header.Author || b.Digest() != a.Header.Digest {
		return nil, fmt.Errorf("%w: the pieces do not form batch %s", ErrOffence, a.Header.Digest.Short())
	}
	sig, err := ex.storeAndSign(author, b, encoded)
	if err != nil {
		return nil, err
	}
	ex.markFresh(b.Author.Epoch, a.Header.Digest)
	return &sig, nil
}

func (ex *Exchange) sendSignature(author types.Address, a *twohop.Assembly, sig types.Signature) {
	m := twohop.Message{Kind: twohop.KindSignature, ID: a.ID, Signature: sig}
	ex.cfg.Peers.Send(author, p2p.ClassBatch, m.Encode())
}

// receiveAnnouncement accepts a certificate. If the pieces of its batch are still arriving, it is kept until they have.
func (ex *Exchange) receiveAnnouncement(from types.Address, encoded []byte) error {
	cert, err := batch.DecodeCertificate(encoded)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrOffence, err)
	}
	if com, ok := ex.nearCommittee(cert.Epoch); ok {
		sender, member := com.Index(from)
		if member && ex.buffers.HoldCertificate(batch.Author{Epoch: cert.Epoch, Operator: sender}, cert.Payload,
			encoded) {
			return nil
		}
	}
	// A certificate for an unknown batch would cost a pairing and a fetch. The batch is usually final already. If it is
	// not, the author repeats the announcement as a request, for which the network has a low rate limit.
	if !ex.isPending(cert.Payload) {
		return nil
	}
	if err := ex.receiveCertificate(from, encoded); errors.Is(err, ErrOffence) {
		return err
	} else if err != nil {
		ex.cfg.Log.Debug().Err(err).Stringer("batch", cert.Payload).Msg(
			"failed to accept the certificate that a quorum of operators has stored a batch of transactions")
	}
	return nil
}

// acceptHeld processes a certificate that arrived before its batch. If from is zero, it is verified immediately.
func (ex *Exchange) acceptHeld(from types.Address, encoded []byte) {
	if err := ex.receiveCertificate(from, encoded); err != nil {
		ex.cfg.Log.Debug().Err(err).Msg(
			"failed to accept a storage certificate that arrived before its batch of transactions")
	}
}

// expirePieces frees the pieces of batches that were not completed, until ctx ends. Those that have a certificate are
// fetched whole. It returns early if the disk fails.
func (ex *Exchange) expirePieces(ctx context.Context) error {
	ticker := time.NewTicker(expireInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ticker.C:
		}
		if err := ex.expireForHubs(); err != nil {
			return err
		}
		ex.expireEarly()
		for _, cert := range ex.buffers.Expire(time.Now()) {
			ex.acceptHeld(types.Address{}, cert)
		}
	}
}

// awaitAssembled returns a pending batch. If its pieces are still arriving, it waits briefly for them. The result is
// nil if the batch has to be fetched.
func (ex *Exchange) awaitAssembled(ctx context.Context, digest types.Hash) *batch.Batch {
	ctx, cancel := context.WithTimeout(ctx, awaitPieces)
	defer cancel()
	for {
		finished := ex.buffers.Collecting(digest)
		if b, _ := ex.get(digest); b != nil || finished == nil {
			return b
		}
		select {
		case <-finished:
		case <-ctx.Done():
			return nil
		}
	}
}
