package chain

import (
	"context"
	"errors"
	"fmt"
	"net/url"

	"github.com/ethereum/go-ethereum/ethclient"
)

// Each calls request with each endpoint in turn until it returns nil. Use it for data that the caller can verify, for
// which one honest endpoint is enough. Endpoints that fail are not dropped, because many of them prune old data.
//
// If all endpoints fail, the error lists each failure. It wraps ErrUnavailable if an endpoint was unreachable, because
// a retry may then succeed.
func (c *Chain) Each(ctx context.Context, request func(context.Context, *ethclient.Client) error) error {
	var errs []error
	unreachable := false
	for _, e := range c.endpoints {
		short, cancel := context.WithTimeout(ctx, totalTimeout(c.cfg.Timeout))
		client, err := e.connect(short, c.cfg.ChainID)
		if err == nil {
			err = request(short, ethclient.NewClient(client))
		}
		cancel()
		if err == nil || ctx.Err() != nil {
			return errors.Join(err, ctx.Err())
		}
		var connection *url.Error
		unreachable = unreachable || client == nil || errors.As(err, &connection) || errors.Is(err,
			context.DeadlineExceeded)
		errs = append(errs, fmt.Errorf("\n  %s: %w", e.Name(), e.classifyError(err)))
	}
	if unreachable {
		return fmt.Errorf("%w: %w", ErrUnavailable, errors.Join(errs...))
	}
	return errors.Join(errs...)
}
