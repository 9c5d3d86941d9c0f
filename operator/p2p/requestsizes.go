package p2p

import (
	"context"
	"io"

	"golang.org/x/sync/semaphore"
)

// Sizes limits the memory that one peer can occupy with a protocol whose requests or responses are large.
type Sizes struct {
	// PerPeer is the limit in bytes, or 0 for none. Further requests wait, and a larger one is served alone.
	PerPeer int
	// MaxRequest replaces Protocol.MaxRequest, if that limit changes over time. It may be nil.
	MaxRequest func() int
	// Response predicts the size of a response. If it is set, responses count toward PerPeer instead of requests.
	Response func(request []byte) int
}

// readRequest returns a request once the peer has enough memory left for it. The caller must call release after it has
// sent the response, and also after an error.
func (c *client) readRequest(ctx context.Context, r io.Reader, p *Protocol,
	sizes Sizes) (request []byte, release func(), err error) {
	limit := p.MaxRequest
	if sizes.MaxRequest != nil {
		limit = sizes.MaxRequest()
	}
	release = func() {}
	size, err := readLength(r, limit)
	if err == nil && sizes.Response == nil {
		release, err = c.reserve(ctx, p.Name, size, sizes.PerPeer)
	}
	if err == nil {
		request, err = readGrowing(r, size)
	}
	if err == nil && sizes.Response != nil {
		release, err = c.reserve(ctx, p.Name, sizes.Response(request), sizes.PerPeer)
	}
	return request, release, err
}

// reserve waits until size bytes fit into the peer's limit for a protocol.
func (c *client) reserve(ctx context.Context, protocol string, size, limit int) (release func(), err error) {
	weight := int64(min(size, limit))
	if weight == 0 {
		return func() {}, nil
	}
	c.mu.Lock()
	if c.memory[protocol] == nil {
		c.memory[protocol] = semaphore.NewWeighted(int64(limit))
	}
	memory := c.memory[protocol]
	c.mu.Unlock()
	if err := memory.Acquire(ctx, weight); err != nil {
		return func() {}, err
	}
	return func() { memory.Release(weight) }, nil
}
