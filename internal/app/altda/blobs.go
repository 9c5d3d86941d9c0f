package altda

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

const (
	// minBlobBytes is the size of the smallest input that is worth a blob. Each operator counts at least this much
	// for its share of a blob.
	minBlobBytes = 16 << 10
	// transactionBytes is the operators' default limit for an ordinary transaction. Every valid frame fits.
	transactionBytes = 1<<20 - payload.PrefixSize
)

// order stores an input in a blob or in an ordinary transaction. An input that fits into a transaction does not wait
// for the operators to accept blobs again, because anyone can use up their quota.
func (s *Server) order(ctx context.Context, input []byte) (commitment, error) {
	timeout, ns := s.cfg.Timeout, s.cfg.Namespace
	switch {
	case !s.cfg.Blobs || len(input) < minBlobBytes:
		return s.network.put(ctx, timeout, ns, input)
	case len(input) > transactionBytes:
		return s.network.putBlob(ctx, timeout, ns, input, mayAcceptSoon)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	c, blobErr := s.network.putBlob(ctx, timeout/2, ns, input, func(error) bool { return false })
	if blobErr == nil || ctx.Err() != nil {
		return c, blobErr
	}
	s.warn.about("blob").Err(blobErr).Msg("failed to store a blob; using an ordinary transaction")
	c, err := s.network.put(ctx, timeout, ns, input)
	if errors.Is(err, errTooLarge) { // The input needs a blob, so the blob's error decides whether a retry can help.
		return c, blobErr
	}
	return c, err
}

// putBlob is like put, but stores the input as the only transaction of a blob. It starts another round of attempts if
// retry accepts a node's error. That can order a second blob, which is harmless, because the commitment names one.
func (n *network) putBlob(ctx context.Context, timeout time.Duration, ns types.NamespaceID,
	input []byte, retry func(error) bool) (out commitment, err error) {
	data, err := blob.Pack([][]byte{input})
	if err != nil {
		return out, errTooLarge
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	submit := func(ctx context.Context, node *client.Client) error {
		at, err := node.SubmitPackedBlob(ctx, n.verifier, ns, data)
		if err == nil {
			out = commitment{namespace: ns, height: types.Height(at.Height), tx: types.Hash(at.Hash), blob: true}
		}
		return err
	}
	for {
		if n.reserved != nil && submit(ctx, n.reserved) == nil {
			return out, nil
		}
		switch errs := n.tryEach(ctx, timeout, submit); {
		case errs == nil:
			return out, nil
		case !slices.ContainsFunc(errs, func(err error) bool { return !isTooLarge(err) }):
			return out, errTooLarge
		case !slices.ContainsFunc(errs, retry), clock.Sleep(ctx, retryInterval) != nil:
			return out, fmt.Errorf("store the input in a blob: %w", errors.Join(errs...))
		}
	}
}

// mayAcceptSoon reports whether it is worth uploading a blob again to a node that returned err.
func mayAcceptSoon(err error) bool {
	response, ok := errors.AsType[*client.Error](err)
	return !ok || !isTooLarge(err) &&
		response.Answer.Reason != schema.ReasonBlobsOff && response.Answer.Reason != schema.ReasonBlobQuota
}

// getBlob returns the input in the blob that a transaction of a verified block refers to. It returns errAbsent only if
// the reference is invalid, or if the blob is provably badly encoded or does not have exactly one transaction.
func (n *network) getBlob(ctx context.Context, timeout time.Duration, b *client.Namespace, index int) ([]byte, error) {
	var txs [][]byte
	if errs := n.tryEach(ctx, timeout, func(ctx context.Context, node *client.Client) (err error) {
		txs, err = node.ReadBlob(ctx, n.verifier, b, index)
		return err
	}); errs != nil {
		return nil, fmt.Errorf("retrieve a blob of block %d: %w", b.Height, errors.Join(errs...))
	}
	if len(txs) != 1 {
		return nil, errAbsent
	}
	return txs[0], nil
}
