package availability

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// fetchFromRelay fetches the payload from the relay and verifies it.
func (r *retrieval) fetchFromRelay(ctx context.Context) (*retrievalResult, error) {
	began := time.Now()
	reqCtx, cancel := context.WithTimeout(ctx, r.l.cfg.Patience)
	defer cancel()
	limit := payloadResponseLimit(r.claim.Size)
	raw, err := r.l.cfg.Relay.Get(reqCtx, r.key.Commitment, limit)
	if err != nil {
		return nil, fmt.Errorf("request to relay: %w", err)
	}
	if len(raw) > limit {
		return nil, reject(fmt.Errorf("%w: document of %d bytes, limit %d", savoiardi.ErrLength, len(raw), limit))
	}
	return r.checkPayload(ctx, raw, fromRelay, began)
}

// fetchPayload fetches the payload from an operator and verifies it.
func (r *retrieval) fetchPayload(ctx context.Context, from types.OperatorIndex) (*retrievalResult, error) {
	began := time.Now()
	raw, err := r.l.send(ctx, from, request{Kind: kindPayload, key: r.key}, payloadResponseLimit(r.claim.Size))
	if err != nil {
		return nil, err
	}
	return r.checkPayload(ctx, raw, fromWhole, began)
}

// checkPayload verifies a downloaded payload by re-encoding it.
func (r *retrieval) checkPayload(ctx context.Context, raw []byte, at tier, began time.Time) (*retrievalResult, error) {
	d, err := parsePayload(raw, r.claim.Size)
	if err != nil {
		return nil, err
	}
	r.l.sample(at, time.Since(began))
	return r.l.verifyPayload(ctx, r.e, d, r.key.Commitment)
}

// parsePayload decodes a downloaded payload, and checks its size and namespace table.
func parsePayload(raw []byte, size uint64) (*Data, error) {
	d, err := decodePayload(raw)
	if err != nil {
		return nil, reject(err)
	}
	if uint64(len(d.Payload)) != size {
		return nil, reject(fmt.Errorf("%w: payload of %d bytes, want %d", savoiardi.ErrLength, len(d.Payload), size))
	}
	return d, reject(payload.CheckTable(d.Namespaces, size))
}

// verifyPayload re-encodes a downloaded payload, and compares the result with the commitment.
func (l *Layer) verifyPayload(ctx context.Context, e *epoch, d *Data, commitment types.Hash) (*retrievalResult, error) {
	got := &retrievalResult{data: d}
	err := withEncoder(ctx, l.checking, e, func(enc *savoiardi.Encoder) (err error) {
		got.share, err = l.reencode(ctx, e, enc, d, commitment, nil)
		return err
	})
	if errors.Is(err, savoiardi.ErrBadEncoding) {
		// The source sent a payload that does not match. That does not prove that the proposer encoded the payload
		// incorrectly.
		return nil, &Refusal{WrongData, err}
	}
	return got, err
}

// fetchShards fetches an operator's share. A share with more shards than decoding needs is up to three times as large
// as the payload, so that operator is first asked for the whole payload.
func (r *retrieval) fetchShards(ctx context.Context,
	from types.OperatorIndex) (whole *retrievalResult, _ savoiardi.Piece, share []byte, err error) {
	if _, count := r.e.params.Range(from); count > r.e.params.K && !r.isBlob {
		whole, err = r.fetchPayload(ctx, from)
		if _, invalid := errors.AsType[*Refusal](err); err == nil || invalid || ctx.Err() != nil {
			return whole, savoiardi.Piece{}, nil, err
		}
	}
	piece, share, err := r.fetchShare(ctx, from)
	return nil, piece, share, err
}

// fetchShare fetches and verifies an operator's share.
func (r *retrieval) fetchShare(ctx context.Context, from types.OperatorIndex) (savoiardi.Piece, []byte, error) {
	began := time.Now()
	raw, err := r.l.send(ctx, from, request{kindShare, r.key, from}, r.e.params.ShareLen(from, r.claim.Size))
	if err != nil {
		return savoiardi.Piece{}, nil, err
	}
	r.l.sample(fromShares, time.Since(began))
	piece, err := r.l.verifyShare(ctx, r.e, r.claim, from, raw)
	return piece, raw, reject(err)
}

// fetchProof fetches and verifies the proof that the payload was encoded incorrectly.
func (r *retrieval) fetchProof(ctx context.Context, from types.OperatorIndex) (*retrievalResult, error) {
	limit := blob.Receipt{Size: uint32(r.claim.Size)}.MaxOpening(r.e.params)
	proof, err := r.l.send(ctx, from, request{Kind: kindBadEncoding, key: r.key}, limit)
	if err != nil {
		return nil, err
	}
	return r.checkProof(ctx, proof)
}

func (r *retrieval) checkProof(ctx context.Context, proof []byte) (*retrievalResult, error) {
	err := withEncoder(ctx, r.l.checking, r.e, func(enc *savoiardi.Encoder) error {
		return reject(r.e.params.VerifyBadEncoding(enc, r.claim, proof))
	})
	if err != nil {
		return nil, err
	}
	return &retrievalResult{data: &Data{Namespaces: r.table}, proof: proof}, nil
}

// decode decodes the collected shards, re-encodes the result and compares the commitment. The shards are verified, so a
// mismatch proves that the payload was encoded incorrectly and counts as empty.
func (r *retrieval) decode(ctx context.Context) (*retrievalResult, error) {
	got := &retrievalResult{data: &Data{Namespaces: r.table}}
	err := withEncoder(ctx, r.l.checking, r.e, func(enc *savoiardi.Encoder) (err error) {
		if got.data.Payload, err = r.l.decode(ctx, enc, r.recovery); err != nil {
			return err
		}
		got.share, err = r.l.reencode(ctx, r.e, enc, got.data, r.key.Commitment, r.recovery)
		return err
	})
	if errors.Is(err, savoiardi.ErrBadEncoding) {
		proof, err := r.proveBadEncoding(ctx)
		return &retrievalResult{data: &Data{Namespaces: r.table}, proof: proof}, err
	}
	if err != nil {
		return nil, err
	}
	return got, nil
}

// proveBadEncoding builds a proof that the payload was encoded incorrectly. Consensus does not need it, because every
// operator reaches the same result independently.
func (r *retrieval) proveBadEncoding(ctx context.Context) (proof []byte, err error) {
	err = withEncoder(ctx, r.l.checking, r.e, func(enc *savoiardi.Encoder) error {
		proof, err = r.e.params.ProveBadEncoding(enc, r.claim, r.evidence)
		return err
	})
	return proof, err
}

// send sends one request and returns the data in the response. The error wraps ErrUnavailable if the operator does not
// have the data.
func (l *Layer) send(ctx context.Context, from types.OperatorIndex, q request, limit int) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, l.patience(limit))
	defer cancel()
	leave, err := l.reputations.acquire(ctx, source{q.Epoch, from})
	if err != nil {
		return nil, err
	}
	defer leave()
	began := time.Now()
	raw, err := l.fetcher.Fetch(ctx, q.Epoch, from, encodeRequest(q), 1+limit)
	if err != nil {
		return nil, fmt.Errorf("request to operator %d: %w", from, err)
	}
	if l.noteSpeed(len(raw), time.Since(began)); len(raw) > 1+limit {
		return nil, reject(fmt.Errorf("%w: response of %d bytes, limit %d", savoiardi.ErrLength, len(raw), 1+limit))
	}
	data, err := parseResponse(raw)
	if err != nil {
		return nil, reject(err)
	}
	if data == nil {
		return nil, fmt.Errorf("%w: operator %d does not have the data", ErrUnavailable, from)
	}
	return data, nil
}
