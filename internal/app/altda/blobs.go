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
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// putBlob is like put, but stores the input as the only transaction of a blob. A retry can order a second blob, which
// is harmless, because the commitment names one of them.
func (n *network) putBlob(ctx context.Context, timeout time.Duration, ns types.NamespaceID,
	input []byte) (out commitment, err error) {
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
		case !slices.ContainsFunc(errs, mayAcceptSoon), clock.Sleep(ctx, retryInterval) != nil:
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
