package main

import (
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/internal/testutil/blobchaintest"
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
