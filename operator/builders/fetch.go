package builders

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/internal/httpx"
)

// lateResponse is how long a request may continue after the leader has stopped waiting for it.
const lateResponse = 2 * time.Second

// fetch is like httpx.Fetch, but lets the request finish in the background if ctx ends. Canceling it would close the
// connection. A new one needs several round trips, so every later request to a distant builder would time out too.
func (b *Buyer) fetch(ctx context.Context, r httpx.Request, limit int64) (*httpx.Response, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	request, cancel := context.WithTimeout(context.WithoutCancel(ctx), b.cfg.Patience+lateResponse)
	var response *httpx.Response
	done := make(chan error, 1)
	go func() {
		defer cancel()
		var err error
		response, err = httpx.Fetch(request, b.http, r, limit)
		done <- err
	}()
	select {
	case err := <-done:
		return response, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
