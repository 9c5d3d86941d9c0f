package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/failover"
)

const (
	staleAge    = 30 * time.Second // A node is stale if its newest block is older than this.
	verdictLife = 5 * time.Second  // How long the result of a check is reused.
)

type verdict struct {
	stale bool
	at    time.Time
}

// tryCurrent is like tryNodes, but skips stale nodes, which would accept a transaction and not pass it on. It uses them
// if no other node responds, because the chain may have paused, or this machine's clock may be wrong.
func (c *Client) tryCurrent(ctx context.Context, request nodeRequest) error {
	if len(c.urls) == 1 {
		return c.tryNodes(ctx, request)
	}
	skipped, hasFallback, responded := map[nodeURL]bool{}, false, false
	err := c.tryNodes(ctx, func(ctx context.Context, base nodeURL) (err error) {
		if deadline, ok := ctx.Deadline(); ok && hasFallback { // A node that hangs must leave time for the stale ones.
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)/2)
			defer cancel()
		}
		if skipped[base], err = c.isStale(ctx, base); err != nil {
			return err
		}
		if skipped[base] {
			hasFallback = true
			return fmt.Errorf("%s: the node has no block of the last %v", base, staleAge)
		}
		err = request(ctx, base)
		if response, ok := errors.AsType[*Error](err); ok && response.Answer.Reason != reasonUnknown &&
			response.Answer.Reason != schema.ReasonUnavailable {
			responded = true
		}
		return err
	})
	if err == nil || responded {
		return err
	}
	stale := slices.DeleteFunc(c.group.Ordered(), func(m *failover.Member[nodeURL]) bool {
		return !skipped[m.Endpoint]
	})
	if len(stale) == 0 {
		return err
	}
	return c.tryAmong(ctx, stale, request)
}

// isStale reports whether a node's newest header is old. It only returns an error if the node hangs or ctx ends,
// because a proxy may serve nothing but submissions.
func (c *Client) isStale(ctx context.Context, base nodeURL) (bool, error) {
	cached, _ := c.verdicts.Load(base)
	if last, ok := cached.(verdict); ok && time.Since(last.at) < verdictLife {
		return last.stale, nil
	}
	newest, err := c.newestBlockTime(ctx, base)
	if errors.Is(err, context.DeadlineExceeded) || ctx.Err() != nil {
		return false, err
	}
	stale := err == nil && time.Since(newest) > staleAge
	c.verdicts.Store(base, verdict{stale, time.Now()})
	return stale, nil
}

func (c *Client) newestBlockTime(ctx context.Context, base nodeURL) (time.Time, error) {
	var height uint64
	var header schema.Header
	err := c.do(ctx, http.MethodGet, base, "/v0/status/block-height", nil, &height)
	if err == nil {
		err = c.do(ctx, http.MethodGet, base, fmt.Sprintf("/v0/availability/header/%d", height), nil, &header)
	}
	return time.UnixMilli(int64(header.Fields.TimestampMillis)), err
}
