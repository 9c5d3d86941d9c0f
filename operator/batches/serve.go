package batches

import (
	"context"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
)

// Serve answers an operator, whose link proved its address. An error that wraps ErrOffence is held against it; others
// are ordinary.
func (x *Exchange) Serve(ctx context.Context, k Kind, from types.Address, request []byte) ([]byte, error) {
	switch k {
	case Disperse:
		return x.receiveBatch(from, request)
	case Announce:
		return nil, x.receiveCertificate(from, request)
	case Fetch:
		return x.serveBatch(request)
	default:
		return nil, fmt.Errorf("%w: request of kind %d", ErrOffence, k)
	}
}

// receiveBatch has a batch of its author on disk and then signs for it. The same batch gets the same answer again.
func (x *Exchange) receiveBatch(from types.Address, encoded []byte) ([]byte, error) {
	b, err := batch.Decode(encoded)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrOffence, err)
	}
	com, err := x.acceptingCommittee(b.Author.Epoch)
	if err != nil {
		return nil, err
	}
	if author, ok := com.Index(from); !ok || author != b.Author.Operator {
		return nil, fmt.Errorf("%w: batch of operator %d over the link of %s", ErrOffence, b.Author.Operator, from)
	}
	if !b.Fits(com.Protocol()) {
		return nil, fmt.Errorf("%w: batch of a later protocol than %d", ErrOffence, com.Protocol())
	}
	if _, member := com.Index(x.cfg.Self); !member {
		return nil, fmt.Errorf("%w: this node is not in the committee of %d", ErrEpoch, b.Author.Epoch)
	}
	for _, tx := range b.Transactions() {
		if tx.Size() > x.cfg.Payload { // it would wait for ever
			return nil, fmt.Errorf("%w: transaction of %d bytes, a payload has %d", ErrOffence, len(tx.Data),
				x.cfg.Payload)
		}
	}
	if err := x.refreshDecided(b); err != nil {
		return nil, err
	}
	digest := b.Digest()
	var refusal *batch.Refusal
	if err := x.admit(digest, b, encoded); err != nil && (!errors.As(err, &refusal) || refusal.Reason != batch.Known) {
		return nil, err
	}
	sig, err := x.cfg.Signer.Sign(batch.Statement(b.Author.Epoch, digest))
	if err != nil {
		return nil, fmt.Errorf("sign for batch %s: %w", digest.Short(), err)
	}
	return sig[:], nil
}

// refreshDecided looks a batch up that comes late, after all of it was ordered and forgotten. One transaction tells:
// whoever wants to order or to report the others looks for them again.
func (x *Exchange) refreshDecided(b *batch.Batch) error {
	if decided, err := x.noteDecided(b.Hashes()[:1]); !decided || err != nil {
		return err
	}
	_, err := x.noteDecided(b.Hashes())
	return err
}

// receiveCertificate takes a certificate. From its author, who answers for it, it is verified when it is needed, and
// most never are; from others at once.
func (x *Exchange) receiveCertificate(from types.Address, encoded []byte) error {
	cert, err := batch.DecodeCertificate(encoded)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrOffence, err)
	}
	com, err := x.acceptingCommittee(cert.Epoch)
	if err != nil {
		return err
	}
	b, known := x.get(cert.Payload)
	if known != nil {
		return nil
	}
	claim, err := x.claim(com, cert)
	if err != nil {
		return err
	}
	if author, ok := com.Index(from); b != nil && ok &&
		b.Author == (batch.Author{Epoch: cert.Epoch, Operator: author}) {
		return x.storeCertificate(cert)
	}
	if err := x.cfg.Crypto.Verify(claim); err != nil {
		return fmt.Errorf("%w: %w", ErrOffence, err)
	}
	if b != nil {
		return x.storeCertificate(cert)
	}
	select {
	case x.missing <- cert:
	default: // it comes with the references of a proposal, or from the next one who tells
	}
	return nil
}

func (x *Exchange) get(digest types.Hash) (*batch.Batch, *types.AvailabilityCert) {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.pool.Get(digest)
}

// serveBatch serves a batch that waits here.
func (x *Exchange) serveBatch(request []byte) ([]byte, error) {
	var digest types.Hash
	if len(request) != len(digest) {
		return nil, fmt.Errorf("%w: request of %d bytes", ErrOffence, len(request))
	}
	copy(digest[:], request)
	b, _ := x.get(digest)
	if b == nil {
		return nil, ErrNotHere
	}
	return b.Encode(), nil
}

// fetchMissing gets certified batches that this node does not have. Errors are of the disk.
func (x *Exchange) fetchMissing(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case cert := <-x.missing:
			if b, _ := x.get(cert.Payload); b != nil {
				if err := x.storeCertificate(cert); err != nil {
					return err
				}
				continue
			}
			var signers []types.OperatorIndex
			for i := range cert.Signers.All() {
				signers = append(signers, i)
			}
			b, encoded, err := x.fetch(ctx, cert.Epoch, cert.Payload, signers)
			if err != nil {
				continue // no honest signer has it any more: it was decided
			}
			var refusal *batch.Refusal
			if err := x.admit(cert.Payload, b, encoded); err != nil && !errors.As(err, &refusal) {
				return err
			}
			if err := x.storeCertificate(cert); err != nil {
				return err
			}
		}
	}
}

// fetch asks one operator after the other for a batch.
func (x *Exchange) fetch(ctx context.Context, e types.Epoch, digest types.Hash,
	from []types.OperatorIndex) (*batch.Batch, []byte, error) {
	com, ok := x.cfg.Committees.Committee(e)
	if !ok {
		return nil, nil, fmt.Errorf("%w: %d", ErrEpoch, e)
	}
	self, member := com.Index(x.cfg.Self)
	for _, i := range from {
		if member && i == self || int(i) >= com.N() {
			continue
		}
		encoded, err := x.cfg.Network.Ask(ctx, Fetch, e, i, digest[:])
		if ctx.Err() != nil {
			return nil, nil, ctx.Err()
		}
		if err != nil {
			continue // it has it no longer
		}
		b, err := batch.Decode(encoded)
		if err != nil || b.Digest() != digest {
			continue // it lies
		}
		if b.Author.Epoch > e || !b.Fits(com.Protocol()) {
			return nil, nil, fmt.Errorf("%w: a digest of what is no batch of epoch %d", ErrOffence, e)
		}
		return b, encoded, nil
	}
	return nil, nil, ErrNotHere
}
