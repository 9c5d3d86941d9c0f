package node_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/blobchaintest"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/api"
)

func blobPath(h types.Height) string { return fmt.Sprintf("/v0/availability/blob/%d/42/0", h) }

// checkBlobs follows the chain of blobchaintest.Mixed through one node.
func checkBlobs(t *testing.T, o *blobchaintest.Operator, url string, want map[types.Height][]string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	v := client.Trust(o.Chain.Domain, o.Chain.Epochs, o.Chain.Table(0))
	err := await(t, url, o.Tip()).FollowBlobs(ctx, v, blobchaintest.MixedFirst, 42, func(b *client.Namespace) error {
		var got []string
		for _, tx := range b.Transactions {
			got = append(got, string(tx.Data))
		}
		if !slices.Equal(got, want[b.Height]) {
			t.Errorf("height %d has %.40q, want %q", b.Height, got, want[b.Height])
		}
		if b.Height == blobchaintest.MixedLast {
			return errReached
		}
		return nil
	})
	if !errors.Is(err, errReached) {
		t.Fatal(err)
	}
}

// The node first runs without keep.blobs, then with it, and finally without any working source.
func TestFullNodeArchivesBlobsAndProofsOfBadEncoding(t *testing.T) {
	t.Parallel()
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		o, want := blobchaintest.Mixed(t)
		keep := node.Keep{Namespaces: []types.NamespaceID{42}}
		r := run(t, o.Chain, open(), keep, o.Serve(o))
		r.awaitStatus(t, blobPath(36), http.StatusGone, "")
		r.awaitStatus(t, "/healthz", http.StatusOK, "")
		lies := o.ServeFaulty(func(types.Height, []byte) ([]byte, error) {
			return []byte{blob.OpeningBadEncoding}, nil
		})
		keep.Blobs = true
		for _, sources := range [][]string{{lies, o.Serve(o)}, {serveHandler(t, http.NotFoundHandler())}} {
			if err := r.wait(); err != nil {
				t.Fatal(err)
			}
			r = run(t, o.Chain, open(), keep, sources...)
			checkBlobs(t, o, r.url, want)
		}
		r.awaitStatus(t, "/v0/availability/blob/33/42/2", http.StatusNotFound, "")
		r.awaitStatus(t, "/v0/availability/blob/33/7/0", http.StatusGone, "")
	})
}

func TestFullNodeReportsAMissingBlobAndContinues(t *testing.T) {
	t.Parallel()
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		o := blobchaintest.New(t, 1)
		late, lost := o.Order(o.Reference(1, "late")), o.Order(o.Reference(1, "lost"))
		var recovered atomic.Bool
		from := o.ServeFaulty(func(h types.Height, opening []byte) ([]byte, error) {
			if h == lost {
				return nil, api.ErrPruned
			} else if h == late && !recovered.Load() {
				return nil, api.ErrNotFound
			}
			return opening, nil
		})
		r := run(t, o.Chain, open(), node.Keep{Blobs: true}, from)
		r.awaitStatus(t, "/healthz", http.StatusServiceUnavailable, "is missing")
		r.awaitStatus(t, blobPath(o.Order(o.Reference(1, "next"))), http.StatusOK, "next")
		r.awaitStatus(t, "/readyz", http.StatusOK, "")
		r.awaitStatus(t, blobPath(lost), http.StatusServiceUnavailable, "")
		if err := r.wait(); err != nil {
			t.Fatal(err)
		}
		r = run(t, o.Chain, open(), node.Keep{Blobs: true, Gaps: true}, from)
		r.awaitStatus(t, "/healthz", http.StatusServiceUnavailable, "height 1 is missing")
		recovered.Store(true)
		r.awaitStatus(t, "/healthz", http.StatusOK, "")
		r.awaitStatus(t, blobPath(late), http.StatusOK, "late")
		r.awaitStatus(t, blobPath(lost), http.StatusGone, "")
	})
}

func TestFullNodePrunesBlobsThatNoRetainedBlockRefersTo(t *testing.T) {
	t.Parallel()
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		o, kept := blobchaintest.New(t, 30), open()
		old, recent := o.Encode(blobtest.New, 16, []byte("old")), o.Encode(blobtest.New, 32, []byte("recent"))
		first, second := o.Order(o.Sign(old)), o.Order(o.Sign(recent))
		r := run(t, o.Chain, kept, node.Keep{Blobs: true, Blocks: 7}, o.Serve(o))
		r.awaitStatus(t, blobPath(first), http.StatusOK, "old")
		r.awaitStatus(t, blobPath(second), http.StatusOK, "recent")
		o.Order()
		o.Order()
		r.awaitStatus(t, blobPath(first), http.StatusGone, "")
		if _, err := kept.(archive.Blobs).Blob(t.Context(), recent.ID()); err != nil {
			t.Errorf("a blob of the epoch before the retained blocks: %v", err)
		}
	})
}

func TestFullNodeFetchesADamagedBlobAgain(t *testing.T) {
	t.Parallel()
	o, dir := blobchaintest.New(t, 1), t.TempDir()
	h := o.Order(o.Reference(1, "hello"))
	r := run(t, o.Chain, openDisk(t, dir), node.Keep{Blobs: true}, o.Serve(o))
	r.awaitStatus(t, blobPath(h), http.StatusOK, "hello")
	files, _ := filepath.Glob(filepath.Join(dir, "whole-blobs", "0", "*"))
	raw, err := os.ReadFile(files[0])
	raw[len(raw)-1]++
	if err := errors.Join(err, os.WriteFile(files[0], raw, 0o600)); err != nil {
		t.Fatal(err)
	}
	r.awaitStatus(t, blobPath(h), http.StatusOK, "hello")
}

func TestFullNodeArchivesABlobOfTheEpochBeforeItsCheckpoint(t *testing.T) {
	t.Parallel()
	o := blobchaintest.New(t, 3*epochBlocks+3)
	h, c, cfg := o.Order(o.Reference(3*epochBlocks, "hello")), o.Chain, node.DefaultConfig()
	cfg.Operators, cfg.Keep.Blobs = []string{o.Serve(o)}, true
	url, _ := startWith(t, cfg, node.Trust{Domain: c.Domain, Params: c.Epochs, Table: c.Table(0),
		Checkpoint: anchorAt(c, h)}, disk(t))
	eventually(t, "the blob is served", func() bool {
		status, _ := get(url + blobPath(h))
		return status == http.StatusOK
	})
}

// The reference is also valid in the previous epoch, so its reader searches blocks that keep does not select.
func TestFullNodeRetainsTheBlocksThatAReaderOfItsFirstBlobNeeds(t *testing.T) {
	t.Parallel()
	o := blobchaintest.New(t, 3*epochBlocks)
	earlier := o.Order([]byte("earlier"))
	h, c, cfg := o.Order(o.Reference(earlier, "hello")), o.Chain, node.DefaultConfig()
	for _, keep := range []node.Keep{{Blobs: true, From: h}, {Blobs: true, Blocks: uint64(o.Tip()-h) + 1}} {
		cfg.Operators, cfg.Keep = []string{o.Serve(o)}, keep
		url, _ := startWith(t, cfg, node.Trust{Domain: c.Domain, Params: c.Epochs, Table: c.Table(0),
			Checkpoint: anchorAt(c, h)}, disk(t))
		ctx, cancel := context.WithTimeout(t.Context(), stallLimit)
		v := client.Trust(c.Domain, c.Epochs, c.Table(0))
		err := await(t, url, o.Tip()).FollowBlobs(ctx, v, h, 42, func(b *client.Namespace) error {
			if len(b.Transactions) != 1 || string(b.Transactions[0].Data) != "hello" {
				return fmt.Errorf("got %v", b.Transactions)
			}
			return errReached
		})
		if cancel(); !errors.Is(err, errReached) {
			t.Fatalf("%+v: %v", keep, err)
		}
	}
}

// The operator needs the time of four requests to retrieve a blob, and only caches the last one.
func TestFullNodeArchivesABacklogFromASlowOperator(t *testing.T) {
	t.Parallel()
	o := blobchaintest.New(t, 1)
	h := o.Order(o.Reference(1, "first"), o.Reference(1, "second"))
	var mu sync.Mutex // guards the next three variables
	var r *running
	retrieving, requests := "", 0
	from := o.ServeFaulty(func(_ types.Height, opening []byte) ([]byte, error) {
		mu.Lock()
		defer mu.Unlock()
		if string(opening) != retrieving {
			retrieving, requests = string(opening), 0
		}
		if requests++; requests > 4 {
			return opening, nil
		}
		r.ahead.Add(int64(10 * time.Second))
		return nil, api.ErrUnavailable
	})
	mu.Lock()
	r = run(t, o.Chain, openDisk(t, t.TempDir()), node.Keep{Blobs: true}, from)
	mu.Unlock()
	r.awaitStatus(t, blobPath(h), http.StatusOK, "first")
}

func TestFullNodeForwardsBlobs(t *testing.T) {
	t.Parallel()
	o := blobchaintest.New(t, 3)
	r := run(t, o.Chain, openDisk(t, t.TempDir()), node.Keep{}, o.Serve(nil), o.Serve(o))
	nodes, v := await(t, r.url, 1), client.Trust(o.Chain.Domain, o.Chain.Epochs, o.Chain.Table(0))
	if _, err := nodes.SubmitBlob(t.Context(), v, 42, [][]byte{[]byte("hello")}); err != nil {
		t.Fatal(err)
	}
	_, err := nodes.SubmitBlob(t.Context(), v, 42, [][]byte{make([]byte, o.MaxBlob())})
	if response, ok := errors.AsType[*client.Error](err); !ok || response.Answer.Reason != schema.ReasonBodyLarge {
		t.Errorf("a blob above the operator's limit: %v", err)
	}
}

// checkBlobsInReleasedArchive stores a blob in an archive that an earlier release wrote.
func checkBlobsInReleasedArchive(t *testing.T, a archive.Blobs) {
	t.Helper()
	ctx, b := t.Context(), archive.QueuedBlob{Height: 4}
	from, err := a.BlobCursor(ctx)
	err = errors.Join(err, a.MoveBlobCursor(ctx, from, 5, []archive.QueuedBlob{b}), a.PutBlob(ctx, b.ID(), []byte("a")),
		a.MoveBlobCursor(ctx, 7, 9, []archive.QueuedBlob{b})) // This would skip two blocks.
	cursor, errCursor := a.BlobCursor(ctx)
	opening, errBlob := a.Blob(ctx, b.ID())
	if err := errors.Join(err, errCursor, errBlob); err != nil || cursor != 5 || string(opening) != "a" {
		t.Errorf("the cursor is %d and the blob is %q: %v", cursor, opening, err)
	}
}
