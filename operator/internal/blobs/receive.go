package blobs

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// A request without a share waits for the relay's copy for at most relayWait.
const (
	relayWait = 300 * time.Millisecond
	relayPoll = 10 * time.Millisecond
)

// Receive responds to an author's request for a receipt.
func (s *Service) Receive(ctx context.Context, from p2p.Caller, request []byte) ([]byte, error) {
	if len(request) < requestHeader || request[blob.ReceiptSize] > wholeQuota {
		return nil, fmt.Errorf("%w: request of %d bytes", types.ErrMalformed, len(request))
	}
	r, share := blob.ReadReceipt(types.NewReader(request)), request[requestHeader:]
	for began := time.Now(); len(share) == 0; {
		if share = s.Data.Relayed(r); share == nil &&
			(s.Upload == nil || time.Since(began) >= relayWait || clock.Sleep(ctx, relayPoll) != nil) {
			return nil, p2p.ErrNotFound
		}
	}
	s.awaitEpoch(ctx, r.Epoch)
	sig, err := s.accept(ctx, from.Operator, r, share, request[blob.ReceiptSize])
	s.metrics.receipts.WithLabelValues(resultOf(err)).Inc()
	if errors.Is(err, api.ErrBlobQuota) {
		return nil, nil
	}
	return sig[:], err
}

// accept verifies a share, syncs it to disk, and only then signs its receipt. The author may use the given percentage
// of its quota. In an epoch with hubs, the author is the hub that passes the share on.
func (s *Service) accept(ctx context.Context, author types.Address, r blob.Receipt, share []byte,
	percent uint8) (sig types.Signature, err error) {
	if err := s.checkWindow(r); err != nil {
		return sig, err
	}
	com, index, err := s.committeeOf(ctx, r.Epoch, author)
	if err := errors.Join(err, r.Check()); err != nil {
		return sig, err
	}
	if err := s.Data.VerifyShare(ctx, r, share); err != nil {
		return sig, err
	}
	part := stakeOf(com, index)
	if com.Hubs() == nil {
		h, fraction := header{author, r.From, r.Until(&s.Params)}, float64(percent)/wholeQuota*part
		err = s.storeOnce(r.ID(), r, share, func() error { return s.Store.put(r.ID(), h, fraction, share) })
	} else if seat := s.seatOf(com, index); seat >= 0 {
		part, err = 1.0/committee.HubsPerGroup, s.keep(r.ID(), r, seat, percent, share)
	} else {
		return sig, fmt.Errorf("%w: operator %s is not a hub of operator %s", api.ErrBlobBusy, author, s.Self)
	}
	if err == nil {
		sig, err = s.signInTurn(ctx, r)
	}
	weight := 1.0
	if errors.Is(err, api.ErrBlobQuota) && author != s.Self {
		weight = part // A faulty author can use up its own quota, which must not raise an alarm.
	}
	s.health.noteReceipt(author, weight, err)
	if err == nil || errors.Is(err, api.ErrBlobQuota) || errors.Is(err, api.ErrBlobBusy) {
		return sig, err
	}
	s.warn(err, "failed to store a blob's share or to sign its receipt; check the disk and the signer")
	return sig, fmt.Errorf("%w: operator %s cannot store or sign", api.ErrBlobBusy, s.Self)
}

// maxStoredShares is the number of recent shares whose repetition a node recognizes.
const maxStoredShares = 4096

// storedShare names a share's file, and the receipt for which it is durable.
type storedShare struct {
	id      blob.ID
	receipt blob.Receipt
}

// storeOnce calls store, unless that has recently succeeded for the same receipt and the file is intact. A repeated
// request then costs no write and no quota. It promises nothing new, because it gets the same signature.
func (s *Service) storeOnce(id blob.ID, r blob.Receipt, share []byte, store func() error) error {
	s.storing[id.Commitment[0]].Lock()
	defer s.storing[id.Commitment[0]].Unlock()
	if s.stored.Contains(storedShare{id, r}) {
		if held, err := s.Store.Share(id); err == nil && bytes.Equal(held, share) {
			return nil
		}
	}
	if err := store(); err != nil {
		return err
	}
	s.stored.Add(storedShare{id, r}, struct{}{})
	return nil
}

// checkWindow fails if a blob with this receipt can no longer be ordered.
func (s *Service) checkWindow(r blob.Receipt) error {
	if !r.Covers(&s.Params, r.From) || r.Until(&s.Params) <= s.Chain.Tip() {
		return fmt.Errorf("%w: height %d is too old, or is not in epoch %d", api.ErrBlobBusy, r.From, r.Epoch)
	}
	return nil
}

// signInTurn signs one receipt at a time. A remote signer has one queue, in which a vote would wait for all of them.
func (s *Service) signInTurn(ctx context.Context, r blob.Receipt) (types.Signature, error) {
	if s.signing.Acquire(ctx, 1) != nil {
		return types.Signature{}, fmt.Errorf("%w: the signer of operator %s is busy", api.ErrBlobBusy, s.Self)
	}
	defer s.signing.Release(1)
	return s.Sign(r)
}

// committeeOf returns an epoch's committee and an author's index. It fails if that author cannot disperse blobs there.
func (s *Service) committeeOf(ctx context.Context, e types.Epoch,
	author types.Address) (*committee.Committee, types.OperatorIndex, error) {
	com, err := s.Chain.Committee(ctx, e)
	if err != nil {
		return nil, 0, fmt.Errorf("%w: the stake table of epoch %d is unknown", api.ErrBlobBusy, e)
	}
	if com.Protocol() < blob.Protocol {
		return nil, 0, fmt.Errorf("%w: they need protocol %d, and the network still runs protocol %d", api.ErrBlobsOff,
			blob.Protocol, com.Protocol())
	}
	index, member := com.Index(author)
	if !member {
		return nil, 0, fmt.Errorf("%w: operator %s is not in the stake table of epoch %d", api.ErrBlobsOff, author, e)
	}
	return com, index, nil
}

// stakeOf returns an operator's fraction of the stake.
func stakeOf(com *committee.Committee, i types.OperatorIndex) float64 {
	return float64(com.Member(i).Weight) / float64(com.Total())
}
