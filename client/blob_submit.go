package client

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// blobOrderTime is how long a node may take to order a blob that it has received.
const blobOrderTime = 25 * time.Second

// ErrBlobCombination means that blobs were used together with a feature whose rules do not apply inside a blob.
var ErrBlobCombination = errors.New("blobs cannot be combined with encryption, fair ordering or sold sequencing rights")

// SubmitBlob sends transactions as one blob (docs/rollups/blobs.md), and waits for a proof that a blob with exactly
// these transactions is final. If v is nil, it trusts the node's response instead. It tries each node once. A blob can
// become final although its submission failed, so readers may get its transactions twice. In a network with hubs, every
// node rejects it with schema.ReasonBlobsOff, and the caller must submit ordinary transactions instead.
func (c *Client) SubmitBlob(ctx context.Context, v *Verifier, ns types.NamespaceID,
	txs [][]byte) (*schema.OrderedBlob, error) {
	if slices.ContainsFunc(txs, isProtected) {
		return nil, ErrBlobCombination
	}
	data, err := blob.Pack(txs)
	if err != nil {
		return nil, fmt.Errorf("pack the blob: %w", err)
	}
	return c.SubmitPackedBlob(ctx, v, ns, data)
}

// isProtected reports whether a transaction needs decryption or fair ordering, which it would not get inside a blob.
func isProtected(tx []byte) bool {
	return encrypted.IsCiphertext(tx) || bytes.HasPrefix(tx, fair.Submission(nil))
}

// SubmitPackedBlob is like SubmitBlob, for the result of blob.Pack.
func (c *Client) SubmitPackedBlob(ctx context.Context, v *Verifier, ns types.NamespaceID,
	data []byte) (*schema.OrderedBlob, error) {
	if v != nil && v.epochs.EpochBlocks == 0 {
		return nil, errNoEpochLength
	}
	var at *schema.OrderedBlob
	var hash types.Hash
	if c.reservation != nil {
		hash = blob.SubmissionHash(ns, data)
	}
	err := c.tryReserved(ctx, hash, len(data), func(ctx context.Context, base nodeURL, header http.Header) (err error) {
		if at, err = c.uploadBlob(ctx, base, header, ns, data); err != nil || v == nil {
			return err
		}
		if err := c.checkOrdered(ctx, v, ns, data, at); err != nil {
			return fmt.Errorf("%s reported the blob at height %d: %w", base, at.Height, err)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return at, nil
}

func (c *Client) uploadBlob(ctx context.Context, base nodeURL, reserved http.Header, ns types.NamespaceID,
	data []byte) (*schema.OrderedBlob, error) {
	ctx, cancel := context.WithTimeout(ctx, blobOrderTime+c.timeout*time.Duration(1+len(data)/progressBytes))
	defer cancel()
	header := http.Header{"Content-Type": {"application/octet-stream"}, "Idempotency-Key": nil}
	maps.Copy(header, reserved)
	at := &schema.OrderedBlob{}
	err := c.exchange(ctx, base, httpx.Request{
		Method: http.MethodPost,
		Path:   fmt.Sprintf("/v0/submit/blob/%d", ns),
		Header: header,
		Body:   bytes.NewReader(data),
	}, io.Discard, at)
	if lacksRoute(err) {
		err = newError(base, http.StatusNotImplemented, schema.Error{Error: "the node's version does not support blobs",
			Reason: schema.ReasonBlobsOff, Hint: "Upgrade the node, or use another one."})
	}
	return at, err
}

// checkOrdered verifies that a node's response locates a final and valid reference to data.
func (c *Client) checkOrdered(ctx context.Context, v *Verifier, ns types.NamespaceID, data []byte,
	at *schema.OrderedBlob) error {
	b, err := c.awaitVerified(ctx, v, types.Height(at.Height), ns)
	if err != nil {
		return err
	}
	ref, err := c.reference(ctx, v, b, int(at.Index))
	if errors.Is(err, blob.ErrInvalid) {
		return unproven("%w", err)
	} else if err != nil {
		return err
	}
	encoder, err := c.borrowEncoder(ctx, v, ref.Epoch)
	if err != nil {
		return err
	}
	defer v.blobEncoders.Put(encoder)
	// With a lower count, a reference to the same bytes would omit the last transactions.
	count, errCount := blob.Count(data)
	_, err = blob.Open(encoder.Encoder, ref.Receipt, slices.Concat([]byte{blob.OpeningData}, data))
	if err != nil || errCount != nil || count != ref.Count {
		return unproven("the reference is for a different blob")
	}
	at.Hash, at.Commitment = schema.TxHash(b.Transactions[at.Index].Hash()), schema.PayloadHash(ref.Commitment)
	return nil
}

// awaitVerified retries Verified until the client's timeout has passed, because the proof of a new block may not be
// available at once.
func (c *Client) awaitVerified(ctx context.Context, v *Verifier, h types.Height,
	ns types.NamespaceID) (b *Namespace, err error) {
	retrying, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	err = c.until(retrying, func() error {
		b, err = c.Verified(ctx, v, h, ns)
		return err
	})
	return b, err
}
