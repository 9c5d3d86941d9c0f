package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
)

// blobRetryTime is how long a blob is submitted again while nodes are unavailable, unless --wait is set.
const blobRetryTime = 30 * time.Second

func blobFlag() cli.Flag {
	return &cli.BoolFlag{Name: "blob", Usage: "Send the transaction in a blob, and wait until it is final; with " +
		"--deployment and --rpc, or --table, also verify that (see docs/rollups/blobs.md)"}
}

// checkBlobFlags rejects an invalid use of --blob before anything is sent or paid.
func checkBlobFlags(c *cli.Context, data []byte) error {
	switch limit := blob.MaxSize - payload.PrefixSize; {
	case c.Bool("blob") && c.Bool("encrypt"):
		return clientRefused("--encrypt: %w", client.ErrBlobCombination)
	case c.Bool("blob") && len(data) > limit:
		return clientRefused("the blob is too large: %d bytes, and the limit is %d; split the data", len(data), limit)
	}
	return nil
}

// clientSubmitBlob submits a blob with one transaction, and prints the hash and the height of its reference.
func clientSubmitBlob(c *cli.Context, node *client.Client, data []byte) (err error) {
	var v *client.Verifier
	note := " (unverified)"
	if c.IsSet("table") || c.IsSet("deployment") {
		if v, err = clientVerifier(c); err != nil {
			return err
		}
		note = ""
	}
	at, err := submitBlobWithRetries(c, node, v, data)
	response, ok := errors.AsType[*client.Error](err)
	if errors.Is(err, client.ErrBlobCombination) || ok && response.Answer.Reason == schema.ReasonBlobsOff {
		return clientRefused("submit the blob: %w", err)
	} else if err != nil {
		return clientExit(fmt.Errorf("submit the blob: %w", err))
	}
	out := struct {
		*schema.OrderedBlob
		Verified bool `json:"verified"`
	}{at, v != nil}
	return showClient(c, out, "%s height %d%s", at.Hash, at.Height, note)
}

// submitBlobWithRetries repeats a submission while a node is unavailable, as all are right after a network has started.
func submitBlobWithRetries(c *cli.Context, node *client.Client, v *client.Verifier,
	data []byte) (*schema.OrderedBlob, error) {
	ctx, wait := c.Context, c.Duration("wait")
	retrying, cancel := context.WithTimeout(ctx, cmp.Or(wait, blobRetryTime))
	defer cancel()
	if wait > 0 { // Otherwise an upload on a slow link may take longer than the retries.
		ctx = retrying
	}
	for retry := backoff.New(250*time.Millisecond, 4*time.Second); ; {
		at, err := node.SubmitBlob(ctx, v, types.NamespaceID(c.Uint64("namespace")), [][]byte{data})
		if !anyNodeUnavailable(err) || retry.Wait(retrying) != nil {
			return at, err
		}
	}
}

// anyNodeUnavailable reports whether one of the responses in err has the reason "unavailable".
func anyNodeUnavailable(err error) bool {
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		return slices.ContainsFunc(joined.Unwrap(), anyNodeUnavailable)
	}
	response, ok := errors.AsType[*client.Error](err)
	return ok && response.Answer.Reason == schema.ReasonUnavailable
}
