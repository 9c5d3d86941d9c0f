package main

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/blobchaintest"
	"github.com/espresso-avs/espresso/operator/api"
)

func TestClientSubmitsAndWatchesBlobs(t *testing.T) {
	o := blobchaintest.New(t, 3)
	w := serveChain(t, blobchaintest.New(t, 3).Chain)
	submit := []string{"submit", "--namespace", "42", "--blob", "--text"}
	w.want(exitRejected, "blobs are not enabled", append(submit, "hello")...)
	w.url = o.Serve(o)
	w.want(exitRejected, "cannot be combined", append(submit, "hello", "--encrypt")...)
	w.want(exitRejected, "too large", append(submit, strings.Repeat("a", blob.MaxSize))...)
	w.want(0, "height 3\n", append(submit, "hello", "--table", w.table)...)
	w.want(0, "height 6 (unverified)\n", append(submit, "again")...)
	watch := []string{"watch", "--namespace", "42", "--from", "3", "--count", "1", "--json", "--blobs"}
	w.want(exitRejected, "no trusted stake table", watch...)
	w.want(exitRejected, "cannot be combined", append(watch, "--decrypt")...)
	w.want(0, `"payload":"aGVsbG8="`, append(watch, "--table", w.table)...)
}

// busyAuthor rejects a number of blobs as unavailable.
type busyAuthor struct {
	*blobchaintest.Operator
	rejections atomic.Int32
}

func (a *busyAuthor) SubmitBlob(ctx context.Context, ns types.NamespaceID, data []byte) (schema.OrderedBlob, error) {
	if a.rejections.Add(-1) >= 0 {
		return schema.OrderedBlob{}, api.ErrBlobBusy
	}
	return a.Operator.SubmitBlob(ctx, ns, data)
}

func TestClientSubmitsABlobAgainWhileANodeIsUnavailable(t *testing.T) {
	a := &busyAuthor{Operator: blobchaintest.New(t, 3)}
	w := serveChain(t, blobchaintest.New(t, 3).Chain) // This node has no blobs.
	submit := []string{"submit", "--namespace", "42", "--blob", "--text", "hello"}
	a.rejections.Store(1)
	w.want(0, "height 3", append(submit, "--url", a.Serve(a))...)
	a.rejections.Store(1000)
	w.url = a.Serve(a)
	w.want(exitRuntimeError, "submit the blob", append(submit, "--wait", "100ms")...)
}
