package node_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/blobchaintest"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/node/archive"
)

// withoutRetries is an archive that hides its queue of blobs, so that no retry can precede the first download.
type withoutRetries struct{ *archive.Disk }

func (withoutRetries) EachQueuedBlob(context.Context, func(archive.QueuedBlob)) error { return nil }

// The block has 34 tiny blobs, and a large one between them.
func TestFullNodeFetchesSmallBlobsInBulk(t *testing.T) {
	t.Parallel()
	o := blobchaintest.New(t, 1)
	var texts []string
	var references [][]byte
	for i := range 35 {
		if texts = append(texts, fmt.Sprint("tiny ", i)); i == 10 {
			texts[i] = strings.Repeat("a", 128<<10)
		}
		references = append(references, o.Reference(1, texts[i]))
	}
	h, honest := o.Order(references...), o.Handler(o)
	for _, hasRoute := range []bool{true, false} {
		var singles atomic.Int32
		from := serveHandler(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.Contains(r.URL.Path, "/blobs/") && !hasRoute {
				http.NotFound(w, r)
				return
			} else if strings.Contains(r.URL.Path, "/blob/") {
				singles.Add(1)
			}
			honest.ServeHTTP(w, r)
		}))
		r := run(t, o.Chain, withoutRetries{openDisk(t, t.TempDir()).(*archive.Disk)}, node.Keep{Blobs: true}, from)
		for i, text := range texts {
			r.awaitStatus(t, fmt.Sprintf("/v0/availability/blob/%d/42/%d", h, i), http.StatusOK, text)
		}
		if got := singles.Load(); hasRoute && got != 1 {
			t.Errorf("%d blobs were requested separately, want only the large one", got)
		}
	}
}

// slowPayloads is an archive that reports whether many reads of payloads have overlapped.
type slowPayloads struct {
	*archive.Disk
	reading atomic.Int32
	crowded atomic.Bool
}

func (a *slowPayloads) Data(ctx context.Context, b *types.Block) (*archive.Data, error) {
	defer a.reading.Add(-1)
	if a.reading.Add(1) > 8 {
		a.crowded.Store(true)
	}
	time.Sleep(20 * time.Millisecond)
	return a.Disk.Data(ctx, b)
}

// A copy of the payload for each blob would let a few requests take gigabytes of memory.
func TestFullNodeSharesThePayloadAmongTheBlobsOfARequest(t *testing.T) {
	t.Parallel()
	o, kept := blobchaintest.New(t, 1), &slowPayloads{Disk: openDisk(t, t.TempDir()).(*archive.Disk)}
	h := o.Order(o.Reference(1, "hello"))
	r := run(t, o.Chain, kept, node.Keep{Blobs: true}, o.Serve(o))
	r.awaitStatus(t, blobPath(h), http.StatusOK, "hello")
	r.awaitStatus(t, fmt.Sprintf("/v0/availability/blobs/%d/42/0%s", h, strings.Repeat(",0", 31)), http.StatusOK,
		"hello")
	if kept.crowded.Load() {
		t.Error("one request read the payload more than 8 times at once")
	}
}
