package client

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/failover"
)

// overtakeAfter is how long a stream waits for a block before it asks the other nodes whether they have it. It is
// longer than the time between the blocks of an idle chain.
const overtakeAfter = 2 * time.Second

// errOvertaken ends a stream because another node has its next block.
var errOvertaken = errors.New("another node has newer blocks")

// awaitOvertaking calls end once the current node reports that it lacks the block at height h, and another one that it
// has it. It prefers that node. If the report is false, the stream marks the node as behind, and does not ask it again.
func (c *Client) awaitOvertaking(ctx context.Context, current *failover.Member[nodeURL], h types.Height,
	end context.CancelCauseFunc) {
	for {
		if own, ok := c.heightOf(ctx, current); ok && own < h {
			for _, node := range c.group.Current() {
				if node == current {
					continue
				}
				if other, ok := c.heightOf(ctx, node); ok && other >= h {
					c.group.Prefer(node)
					end(errOvertaken)
					return
				}
			}
		}
		if clock.Sleep(ctx, overtakeAfter) != nil {
			return
		}
	}
}

func (c *Client) heightOf(ctx context.Context, node *failover.Member[nodeURL]) (h types.Height, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, overtakeAfter)
	defer cancel()
	err := c.do(ctx, http.MethodGet, node.Endpoint, "/v0/status/block-height", nil, &h)
	return h, err == nil
}

// watchOvertaking runs awaitOvertaking after overtakeAfter, unless the returned function is called before.
func (c *Client) watchOvertaking(ctx context.Context, current *failover.Member[nodeURL], h types.Height,
	end context.CancelCauseFunc) (stop func()) {
	if len(c.urls) < 2 {
		return func() {}
	}
	ctx, cancel := context.WithCancel(ctx)
	timer := time.AfterFunc(overtakeAfter, func() { c.awaitOvertaking(ctx, current, h, end) })
	return func() {
		timer.Stop()
		cancel()
	}
}
