package api

import (
	"context"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/internal/httpx"
)

const (
	// concurrentBlobReads is the number of blobs that an operator retrieves at once. One client gets at most half.
	concurrentBlobReads = 8
	// blobReadTimeout is the longest time for which a retrieval holds its slot.
	blobReadTimeout = 5 * time.Minute
)

// blobSource retrieves the body of a response.
type blobSource func(context.Context) ([]byte, error)

// blobRead is one retrieval. Its opening and err may be read once done is closed.
type blobRead struct {
	cancel  context.CancelFunc
	done    chan struct{}
	opening []byte
	err     error
}

// run sets the result.
func (r *blobRead) run(ctx context.Context, from blobSource) {
	defer recoverBlobRead(&r.err)
	if r.opening, r.err = from(ctx); r.err != nil && ctx.Err() != nil {
		r.err = ErrUnavailable
	}
}

// recoverBlobRead turns a panic into an error. As in any other request, a panic must not end the node.
func recoverBlobRead(err *error) {
	if v := recover(); v != nil {
		*err = fmt.Errorf("read a blob: panic: %v", v)
	}
}

// blobReads runs retrievals that outlast their requests, because a slow link may need longer than a request's timeout.
// A retry joins the retrieval, or finds the blob in the node's cache.
type blobReads struct {
	slots *httpx.Slots // A retrieval holds a slot of the client that started it.
	tasks sync.WaitGroup

	mu      sync.Mutex           // Guards running.
	running map[string]*blobRead // The key is the request's path. It is nil after stop.
}

func newBlobReads() *blobReads {
	return &blobReads{slots: httpx.NewSlots(concurrentBlobReads), running: map[string]*blobRead{}}
}

// read returns the result of from for the path at, or ErrUnavailable if ctx ends first.
func (b *blobReads) read(ctx context.Context, client netip.Prefix, at string, from blobSource) ([]byte, error) {
	b.mu.Lock()
	r := b.running[at]
	b.mu.Unlock()
	if r == nil && b.slots.Acquire(ctx, client) == nil {
		r = b.start(ctx, client, at, from)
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
func (b *blobReads) start(ctx context.Context, client netip.Prefix, at string, from blobSource) *blobRead {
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
		r.run(ctx, from)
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
