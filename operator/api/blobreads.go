package api

import (
	"context"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
)

const (
	// concurrentBlobReads is the number of blobs that an operator retrieves at once. One client gets at most half.
	concurrentBlobReads = 8
	// blobReadTimeout is the longest time for which a retrieval holds its slot.
	blobReadTimeout = 5 * time.Minute
)

// blobPosition is the position of a reference in the chain.
type blobPosition struct {
	height    types.Height
	namespace types.NamespaceID
	index     int
}

// blobRead is one retrieval. Its opening and err may be read once done is closed.
type blobRead struct {
	cancel  context.CancelFunc
	done    chan struct{}
	opening []byte
	err     error
}

// run sets the result. As in any other request, a panic must not end the node.
func (r *blobRead) run(ctx context.Context, from Blobs, at blobPosition) {
	defer func() {
		if v := recover(); v != nil {
			r.err = fmt.Errorf("read a blob at height %d: panic: %v", at.height, v)
		}
	}()
	if r.opening, r.err = from.Blob(ctx, at.height, at.namespace, at.index); r.err != nil && ctx.Err() != nil {
		r.err = ErrUnavailable
	}
}

// blobReads runs retrievals that outlast their requests, because a slow link may need longer than a request's timeout.
// A retry joins the retrieval, or finds the blob in the node's cache.
type blobReads struct {
	slots *httpx.Slots // A retrieval holds a slot of the client that started it.
	tasks sync.WaitGroup

	mu      sync.Mutex                 // Guards running.
	running map[blobPosition]*blobRead // It is nil after stop.
}

func newBlobReads() *blobReads {
	return &blobReads{slots: httpx.NewSlots(concurrentBlobReads), running: map[blobPosition]*blobRead{}}
}

// read returns a blob's opening, or ErrUnavailable if ctx ends first.
func (b *blobReads) read(ctx context.Context, from Blobs, client netip.Prefix, at blobPosition) ([]byte, error) {
	b.mu.Lock()
	r := b.running[at]
	b.mu.Unlock()
	if r == nil && b.slots.Acquire(ctx, client) == nil {
		r = b.start(ctx, from, client, at)
	}
	if r == nil {
		return nil, ErrUnavailable
	}
	select {
	case <-r.done:
		return r.opening, r.err
	case <-ctx.Done():
		return nil, ErrUnavailable
	}
}

// start takes over the client's slot, and returns a new or running retrieval. It returns nil after stop.
func (b *blobReads) start(ctx context.Context, from Blobs, client netip.Prefix, at blobPosition) *blobRead {
	b.mu.Lock()
	defer b.mu.Unlock()
	if r := b.running[at]; r != nil || b.running == nil {
		b.slots.Release(client)
		return r
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), blobReadTimeout)
	r := &blobRead{cancel: cancel, done: make(chan struct{})}
	b.running[at] = r
	b.tasks.Go(func() {
		defer cancel()
		r.run(ctx, from, at)
		b.mu.Lock()
		defer b.mu.Unlock()
		delete(b.running, at)
		b.slots.Release(client)
		close(r.done)
	})
	return r
}

// stop cancels all retrievals and waits for them, so that the node can close its store.
func (b *blobReads) stop() {
	b.mu.Lock()
	for _, r := range b.running {
		r.cancel()
	}
	b.running = nil
	b.mu.Unlock()
	b.tasks.Wait()
}
