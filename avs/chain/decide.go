package chain

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
)

// endpointResponse is one endpoint's response to a request. key is the text that is compared between endpoints. It is
// set for a value or a revert, and is empty if the request failed.
type endpointResponse[T any] struct {
	from  *endpoint
	value T
	err   error
	key   string
}

// quorum sends one JSON-RPC call to the endpoints, and returns the result on which a quorum agrees.
func quorum[T any](ctx context.Context, c *Chain, method string, params ...any) (T, error) {
	return decide(ctx, c, method, func(ctx context.Context, e *endpoint) (out T, err error) {
		err = e.call(ctx, c.cfg.ChainID, &out, method, params...)
		return out, err
	})
}

// decide sends a request to all endpoints that are not in a backoff, and returns as soon as a quorum has given the same
// response. Responses that arrive later are compared with that one in the background.
func decide[T any](ctx context.Context, c *Chain, method string,
	ask func(context.Context, *endpoint) (T, error)) (T, error) {
	asking, cancel := context.WithTimeout(context.WithoutCancel(ctx), totalTimeout(c.cfg.Timeout))
	from := c.dueEndpoints()
	replies := make(chan endpointResponse[T], len(from))
	for _, e := range from {
		go func() { replies <- queryEndpoint(asking, e, ask) }()
	}
	var got []endpointResponse[T]
	votes := make(map[string]int)
	for len(got) < len(from) {
		var r endpointResponse[T]
		select {
		case r = <-replies:
		case <-ctx.Done():
			cancel()
			return r.value, ctx.Err()
		}
		if got = append(got, r); r.key == "" {
			continue
		}
		if votes[r.key]++; votes[r.key] < c.cfg.Quorum {
			continue
		}
		for _, o := range got {
			dropDissenter(c, method, o, r.key)
		}
		late := len(from) - len(got)
		c.lateResponses.Go(func() {
			defer cancel()
			for range late {
				select {
				case o := <-replies:
					dropDissenter(c, method, o, r.key)
				case <-c.closing:
					return
				}
			}
		})
		return r.value, r.err
	}
	cancel()
	return noQuorum(c, method, got)
}

// dropDissenter drops an endpoint that failed or whose response differs from the quorum's. It does not drop an endpoint
// that only declined to respond (see declinedError).
func dropDissenter[T any](c *Chain, method string, r endpointResponse[T], decided string) {
	var declined *declinedError
	switch {
	case r.key == decided || errors.As(r.err, &declined) || errors.Is(r.err, context.Canceled):
	case r.key != "":
		c.drop(r.from, "the endpoint disagrees with the quorum: its response to "+method+" is false or truncated")
	default:
		c.fail(r.from, r.err)
	}
}

// noQuorum drops the endpoints that failed, and returns an ErrUnavailable that explains why there is no quorum.
func noQuorum[T any](c *Chain, method string, got []endpointResponse[T]) (T, error) {
	var none T
	answered, refusals := 0, ""
	for _, r := range got {
		var declined *declinedError
		switch {
		case r.key != "":
			answered++
		case errors.As(r.err, &declined):
			refusals += fmt.Sprintf("\n  %s: %s", r.from.Name(), declined.text)
		case !errors.Is(r.err, context.Canceled):
			c.fail(r.from, r.err)
		}
	}
	if answered >= c.cfg.Quorum {
		return none, fmt.Errorf("%w on the response to %s: no %d of the %d responses are identical", ErrUnavailable,
			method,
			c.cfg.Quorum, answered)
	}
	return none, fmt.Errorf("%s: %w%s", method, c.unavailable(answered), refusals)
}

// queryEndpoint sends a request to one endpoint. Only the data of a revert is compared, because honest clients word the
// message differently.
func queryEndpoint[T any](ctx context.Context, e *endpoint,
	ask func(context.Context, *endpoint) (T, error)) endpointResponse[T] {
	r := endpointResponse[T]{from: e}
	r.value, r.err = ask(ctx, e)
	var reverted *revertError
	switch {
	case errors.As(r.err, &reverted):
		r.key = fmt.Sprintf("revert %v", reverted.data)
	case r.err == nil:
		raw, err := json.Marshal(r.value)
		if err != nil {
			r.err = fmt.Errorf("compare responses: %w", err)
			return r
		}
		r.key = "value " + string(raw)
	}
	return r
}
