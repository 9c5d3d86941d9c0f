package ethrpc

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"

	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/internal/httpx/ethdial"
)

// socketWire sends calls over WebSocket (ws and wss). Instead of batching them, it sends them concurrently over one
// connection. If a call gets no response, the connection is closed and the next call opens a new one.
type socketWire struct {
	url string

	mu     sync.Mutex // Guards client.
	client *rpc.Client
}

func (w *socketWire) close() { w.drop(w.current()) }

func (w *socketWire) current() *rpc.Client {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.client
}

// drop closes a connection, unless it has already been replaced.
func (w *socketWire) drop(client *rpc.Client) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if client != nil && w.client == client {
		client.Close()
		w.client = nil
	}
}

// connect returns the current connection, or opens one. It does not hold the lock while it dials, because an
// unresponsive server would then block all callers.
func (w *socketWire) connect(ctx context.Context) (*rpc.Client, error) {
	if client := w.current(); client != nil {
		return client, nil
	}
	client, err := ethdial.Socket(ctx, w.url)
	if err != nil {
		return nil, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.client != nil { // Another goroutine connected first.
		client.Close()
		return w.client, nil
	}
	w.client = client
	return client, nil
}

func (w *socketWire) send(ctx context.Context, calls []call) (*answer, error) {
	client, err := w.connect(ctx)
	if err != nil {
		return nil, err
	}
	a, failures := &answer{status: http.StatusOK, replies: make([]reply, len(calls))}, make([]error, len(calls))
	var all sync.WaitGroup
	for i := range calls {
		all.Go(func() { a.replies[i], failures[i] = callOverSocket(ctx, client, &calls[i]) })
	}
	all.Wait()
	for _, err := range failures {
		if err != nil {
			if !errors.Is(err, context.Canceled) {
				w.drop(client)
			}
			return nil, err
		}
	}
	return a, nil
}

// callOverSocket executes one call. It only returns an error if the connection fails. An error from the endpoint is
// returned in the reply.
func callOverSocket(ctx context.Context, client *rpc.Client, c *call) (reply, error) {
	params, err := splitParams(c.Params)
	if err != nil {
		return reply{}, err
	}
	result := json.RawMessage("null")
	err = client.CallContext(ctx, &result, c.Method, params...)
	var rpcErr rpc.Error
	switch {
	case err == nil:
		return reply{ID: c.ID, Result: result}, nil
	case errors.As(err, &rpcErr):
		return reply{ID: c.ID, Error: toRPCError(rpcErr)}, nil
	default:
		return reply{}, err
	}
}

func toRPCError(err rpc.Error) *rpcError {
	f := &rpcError{Code: err.ErrorCode(), Message: err.Error()}
	var more rpc.DataError
	if errors.As(err, &more) && more.ErrorData() != nil {
		if data, err := json.Marshal(more.ErrorData()); err == nil {
			f.Data = data
		}
	}
	return f
}

func splitParams(params json.RawMessage) ([]any, error) {
	if params == nil {
		return nil, nil
	}
	var list []json.RawMessage
	if err := json.Unmarshal(params, &list); err != nil {
		return nil, fmt.Errorf("read the parameters: %w", err)
	}
	out := make([]any, len(list))
	for i := range list {
		out[i] = list[i]
	}
	return out, nil
}
