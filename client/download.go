package client

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// progressBytes is how much of a large response must arrive within each timeout.
const progressBytes = 512 << 10

// download requests data of verified blocks. With one timeout for the whole response, a slow link would never finish a
// large range. The sizes in the headers limit how long a node can prolong its response.
func (c *Client) download(ctx context.Context, base nodeURL, path string, blocks []*types.Block, out any) error {
	var expected uint64
	for _, b := range blocks {
		expected += 2 * b.Header.PayloadSize // This allows for the encoding.
	}
	ctx, progress, stop := c.whileProgressing(ctx, expected)
	defer stop()
	return c.exchange(ctx, base, httpx.Request{Path: path}, progress, out)
}

// whileProgressing returns a context that times out unless a response is written to the timer fast enough, and a
// function that releases both.
func (c *Client) whileProgressing(ctx context.Context, expected uint64) (context.Context, *progressTimer, func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	timer := time.AfterFunc(c.timeout, func() { cancel(context.DeadlineExceeded) })
	return ctx, &progressTimer{timer: timer, timeout: c.timeout, expected: expected}, func() {
		timer.Stop()
		cancel(nil)
	}
}

// progressTimer restarts a timer after each progressBytes, until the expected bytes have arrived.
type progressTimer struct {
	timer              *time.Timer
	timeout            time.Duration
	expected, received uint64
}

// Write implements io.Writer.
func (p *progressTimer) Write(b []byte) (int, error) {
	before := p.received / progressBytes
	if p.received += uint64(len(b)); p.received/progressBytes > before && p.received <= p.expected {
		p.timer.Reset(p.timeout)
	}
	return len(b), nil
}
