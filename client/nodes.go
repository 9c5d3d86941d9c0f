package client

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// slowNodeDelay is how long a node is tried last after a request to it has timed out.
const slowNodeDelay = 15 * time.Second

// reasonUnknown is the reason of an error response that does not have the format of a node.
const reasonUnknown = "unknown"

// nodeURL is the base URL of a node. It is printed without its credentials.
type nodeURL string

func (u nodeURL) String() string { return httpx.Redact(string(u)) }

// nodeRequest is work for one node. It can consist of many HTTP requests, each with its own timeout.
type nodeRequest func(ctx context.Context, base nodeURL) error

// tryNodes calls request with each node's base URL until one call succeeds, starting with the best node. Each call gets
// a share of the time until ctx's deadline. It stops early on an error that every node would return. If no call
// succeeds, it returns all errors.
func (c *Client) tryNodes(ctx context.Context, request nodeRequest) error {
	return c.tryAmong(ctx, c.group.Ordered(), request)
}

func (c *Client) tryAmong(ctx context.Context, nodes []*failover.Member[nodeURL], request nodeRequest) error {
	_, err := failover.FirstOf(ctx, c.group, nodes, func(ctx context.Context, base nodeURL) (struct{}, error) {
		err := request(ctx, base)
		if apiErr, ok := errors.AsType[*Error](err); ok && isPermanent(apiErr) {
			err = failover.Stop(err)
		}
		return struct{}{}, err
	})
	return err
}

// tryPreferred is like tryNodes, but only tries the best node.
func (c *Client) tryPreferred(ctx context.Context, request nodeRequest) error {
	return request(ctx, c.group.Ordered()[0].Endpoint)
}

// isPermanent reports whether the request itself is invalid, so that neither a retry nor another node can help. A
// response from a proxy or another kind of server says nothing about the other nodes.
func isPermanent(e *Error) bool {
	if e.Answer.Reason == reasonUnknown {
		return false
	}
	switch e.Status {
	case http.StatusBadRequest, http.StatusMethodNotAllowed, http.StatusRequestEntityTooLarge,
		http.StatusUnsupportedMediaType:
		return true
	default:
		return false
	}
}
