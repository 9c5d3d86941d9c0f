package batches

import (
	"context"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// Serve handles a request from an authenticated operator. If the error wraps ErrOffence, the caller should penalize
// that operator.
func (ex *Exchange) Serve(ctx context.Context, k Kind, from types.Address, request []byte) ([]byte, error) {
	switch k {
	case Disperse:
		return ex.receiveBatch(from, request)
	case Announce:
		return nil, ex.receiveCertificate(from, request)
	case Fetch:
		return ex.serveBatch(ctx, request)
	case supply:
		return nil, ex.receiveSupply(from, request)
	default:
		return nil, fmt.Errorf("%w: request of kind %d", ErrOffence, k)
	}
}

// receiveBatch stores a batch from its author and then signs for it. A repeated batch gets the same signature.
func (ex *Exchange) receiveBatch(from types.Address, encoded []byte) ([]byte, error) {
	b, err := batch.Decode(encoded)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrOffence, err)
	}
	sig, err := ex.storeAndSign(from, b, encoded)
	if err != nil {
		return nil, err
	}
	return sig[:], nil
}

// storeAndSign checks a batch that its author sent whole or in pieces, writes it to disk, and then signs for it.
func (ex *Exchange) storeAndSign(from types.Address, b *batch.Batch, encoded []byte) (sig types.Signature, err error) {
	com, err := ex.acceptingCommittee(b.Author.Epoch)
	if err != nil {
		return sig, err
	}
	if author, ok := com.Index(from); !ok || author != b.Author.Operator {
		return sig, fmt.Errorf("%w: batch of operator %d was sent by %s", ErrOffence, b.Author.Operator, from)
	}
	if !b.Fits(com.Protocol()) {
		return sig, fmt.Errorf("%w: batch requires a protocol version above %d", ErrOffence, com.Protocol())
	}
	if _, member := com.Index(ex.cfg.Self); !member {
		return sig, fmt.Errorf("%w: this node is not in the committee of epoch %d", ErrEpoch, b.Author.Epoch)
	}
	for _, tx := range b.Transactions() {
		if tx.Size() > ex.cfg.Payload { // a transaction that is larger than a payload could never be included
			return sig, fmt.Errorf("%w: transaction of %d bytes does not fit in a payload of %d bytes", ErrOffence,
				len(tx.Data),
				ex.cfg.Payload)
		}
	}
	if err := ex.refreshDecided(b); err != nil {
		return sig, err
	}
	digest := b.Digest()
	var refusal *batch.Refusal
	if err := ex.admit(digest, b, encoded); err != nil && (!errors.As(err, &refusal) || refusal.Reason != batch.Known) {
		return sig, err
	}
	sig, err = ex.cfg.Signer.Sign(batch.Statement(b.Author.Epoch, digest))
	if err != nil {
		return sig, fmt.Errorf("sign for batch %s: %w", digest.Short(), err)
	}
	return sig, nil
}

// refreshDecided detects a batch that arrives so late that its transactions are already final, and have left the cache
// of recently finalized ones. Checking the first transaction is enough, because Propose and Waiting look up all
// transactions before they use them.
func (ex *Exchange) refreshDecided(b *batch.Batch) error {
	if decided, err := ex.noteDecided(b.Hashes()[:1]); !decided || err != nil {
		return err
	}
	_, err := ex.noteDecided(b.Hashes())
	return err
}

// maxAnnounced is the number of certificates whose repetition a node recognizes after their batches are gone.
const maxAnnounced = 1024

// announcedCert is the state of a recently accepted certificate.
type announcedCert struct {
	verified bool
	handled  bool // Its batch was here, or has been requested.
}

// receiveCertificate accepts an announced certificate. If the batch's author sent it, it is verified only when needed,
// because the author can be penalized later. Otherwise it is verified immediately.
func (ex *Exchange) receiveCertificate(from types.Address, encoded []byte) error {
	cert, err := batch.DecodeCertificate(encoded)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrOffence, err)
	}
	com, err := ex.acceptingCommittee(cert.Epoch)
	if err != nil {
		return err
	}
	b, known := ex.get(cert.Payload)
	id := types.Keccak(encoded)
	state, _ := ex.announced.Get(id)
	if known != nil || b == nil && state.handled {
		return nil
	}
	claim, err := ex.claim(com, cert)
	if err != nil {
		return err
	}
	if author, ok := com.Index(from); b != nil && ok &&
		b.Author == (batch.Author{Epoch: cert.Epoch, Operator: author}) {
		ex.announced.Add(id, announcedCert{verified: state.verified, handled: true})
		return ex.storeCertificate(cert)
	}
	if !state.verified {
		if err := ex.cfg.Crypto.Verify(claim); err != nil {
			return fmt.Errorf("%w: %w", ErrOffence, err)
		}
	}
	ex.announced.Add(id, announcedCert{verified: true, handled: true})
	if b != nil {
		return ex.storeCertificate(cert)
	}
	select {
	case ex.missing <- cert:
	default: // the queue is full, so the batch is fetched when a proposal refers to it
		ex.noteNotFetched(cert)
	}
	return nil
}

// noteNotFetched lets the next announcement of a verified certificate request its batch again.
func (ex *Exchange) noteNotFetched(cert *types.AvailabilityCert) {
	ex.announced.Add(types.Keccak(batch.EncodeCertificate(cert)), announcedCert{verified: true})
}

func (ex *Exchange) get(digest types.Hash) (*batch.Batch, *types.AvailabilityCert) {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	return ex.pool.Get(digest)
}

// serveBatch returns the pending or cached batch with the requested digest, unless this node declines to send it.
func (ex *Exchange) serveBatch(ctx context.Context, request []byte) ([]byte, error) {
	var digest types.Hash
	if len(request) != len(digest) {
		return nil, fmt.Errorf("%w: request of %d bytes", ErrOffence, len(request))
	}
	copy(digest[:], request)
	b, _ := ex.get(digest)
	if e, _ := ex.current(); b == nil {
		b = ex.fetched.get(e, digest)
	}
	if b == nil {
		return nil, ErrNotHere
	}
	if ex.noteFetched(); ex.declines(ctx, digest) {
		return encodeDecline(b.Author), nil
	}
	return b.Encode(), nil
}

// fetchMissing fetches certified batches that this node does not have, until ctx ends or the disk fails.
func (ex *Exchange) fetchMissing(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case cert := <-ex.missing:
			if ex.awaitAssembled(ctx, cert.Payload) != nil {
				if err := ex.storeCertificate(cert); err != nil {
					return err
				}
				continue
			}
			var signers []types.OperatorIndex
			for i := range cert.Signers.All() {
				signers = append(signers, i)
			}
			b, encoded, err := ex.fetch(ctx, cert.Epoch, cert.Payload, signers, false)
			if err != nil {
				ex.noteNotFetched(cert)
				continue // Its transactions are final, or its signers are unreachable.
			}
			var refusal *batch.Refusal
			if err := ex.admit(cert.Payload, b, encoded); err != nil && !errors.As(err, &refusal) {
				return err
			}
			if refusal != nil && refusal.Reason == batch.AuthorFull {
				ex.noteNotFetched(cert)
			}
			if err := ex.storeCertificate(cert); err != nil {
				return err
			}
		}
	}
}

// fetch requests a batch from one operator after another, until one returns it. If proposed is set, the first
// operator has proposed the batch, and may decline.
func (ex *Exchange) fetch(ctx context.Context, e types.Epoch, digest types.Hash,
	from []types.OperatorIndex, proposed bool) (*batch.Batch, []byte, error) {
	com, ok := ex.cfg.Committees.Committee(e)
	if !ok {
		return nil, nil, fmt.Errorf("%w: %d", ErrEpoch, e)
	}
	if direct := ex.directSources(com, from); len(direct) > 0 {
		short, cancel := context.WithTimeout(ctx, directTimeout)
		defer cancel()
		if b, encoded, err := ex.fetchInOrder(short, com, e, digest, direct, false); err == nil {
			return b, encoded, nil
		}
	}
	return ex.fetchInOrder(ctx, com, e, digest, from, proposed)
}

func (ex *Exchange) fetchInOrder(ctx context.Context, com verify.Committee, e types.Epoch, digest types.Hash,
	from []types.OperatorIndex, proposed bool) (*batch.Batch, []byte, error) {
	self, member := com.Index(ex.cfg.Self)
	for _, i := range from {
		if member && i == self || int(i) >= com.N() {
			continue
		}
		encoded, err := ex.cfg.Network.Ask(ctx, Fetch, e, i, digest[:])
		if proposed && i == from[0] && errors.Is(err, p2p.ErrBusy) {
			encoded, err = ex.retryProposer(ctx, e, i, digest)
		}
		if ctx.Err() != nil {
			return nil, nil, ctx.Err()
		}
		if err != nil {
			continue // it is unreachable or has dropped the batch
		}
		if proposed && i == from[0] && len(encoded) == declineSize {
			ex.noteDeclined(digest, encoded)
			return nil, nil, errDeclined
		}
		b, err := batch.Decode(encoded)
		if err != nil || b.Digest() != digest {
			continue // it sent wrong data
		}
		if batch.Precedes(e, b.Author.Epoch) || !b.Fits(com.Protocol()) {
			return nil, nil, fmt.Errorf("%w: the digest refers to a batch that is not valid in epoch %d", ErrOffence, e)
		}
		return b, encoded, nil
	}
	return nil, nil, ErrNotHere
}
