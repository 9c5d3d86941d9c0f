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
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	p := &progressTimer{timeout: c.timeout}
	p.timer = time.AfterFunc(c.timeout, func() { cancel(context.DeadlineExceeded) })
	defer p.timer.Stop()
	for _, b := range blocks {
		p.expected += 2 * b.Header.PayloadSize // This allows for the encoding.
	}
	return c.exchange(ctx, base, httpx.Request{Path: path}, p, out)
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
