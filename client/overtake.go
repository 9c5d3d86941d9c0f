package client

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/failover"
)

// overtakeAfter is how long a stream waits for a block before it queries the heights of the nodes. It is longer
// than the time between the blocks of an idle chain.
const overtakeAfter = 2 * time.Second

// errOvertaken ends a stream because another node has its next block.
var errOvertaken = errors.New("another node has newer blocks")

// awaitOvertaking calls end once the current node reports that it lacks the block at height h, and another node reports
// that it has it. That report is not verified, so it does not affect which node is tried next.
func (c *Client) awaitOvertaking(ctx context.Context, current *failover.Member[nodeURL], h types.Height,
	end context.CancelCauseFunc) {
	isAhead := func(node *failover.Member[nodeURL]) bool {
		if node == current {
			return false
		}
		other, ok := c.heightOf(ctx, node)
		return ok && other >= h
	}
	for {
		if own, ok := c.heightOf(ctx, current); ok && own < h && slices.ContainsFunc(c.group.Ordered(), isAhead) {
			end(errOvertaken)
			return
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
