package evmnode

import (
	"bytes"
	"context"
	"encoding/json"
)

// Barrier delays calls until the chain is recent enough for them.
type Barrier interface {
	// Begin returns the context for the calls of one request or batch, given the number of calls of each method.
	Begin(ctx context.Context, calls map[string]int) context.Context
	// Await returns when a call may be executed. If it returns an error, the client gets that instead of a result.
	Await(ctx context.Context, method string, params json.RawMessage) error
}

// SetBarrier makes every call over HTTP and WebSocket pass a barrier. The server must have an Endpoint. Call it before
// Serve.
func (s *Server) SetBarrier(b Barrier) { s.gate.barrier = b }

// serveInTurn is like serve, but each call passes the barrier after the previous one has been executed, because that
// one can change what the next must wait for.
func (g *gate) serveInTurn(ctx context.Context, remote string, m message, out *boundedResponse) error {
	ctx = g.begin(ctx, m)
	for _, c := range m.calls {
		if ctx.Err() != nil || out.overflow {
			return nil // the caller reports both
		}
		single, response := message{calls: []call{c}}, newBoundedResponse(out.limit)
		if rejected := g.await(ctx, c); rejected == nil {
			if err := g.serve(ctx, remote, single, response); err != nil {
				return err
			}
		} else if c.ID != nil {
			response.add(single.errorResponse(g.metrics.count(rejected)))
		}
		out.overflow = response.overflow
		switch body := response.body.Bytes(); {
		case !m.batch || len(body) == 0:
			out.add(body)
		case out.body.Len() == 0:
			out.add([]byte("["), bytes.TrimSpace(body))
		default:
			out.add([]byte(","), bytes.TrimSpace(body))
		}
	}
	if m.batch && out.body.Len() > 0 {
		out.add([]byte("]"))
	}
	return nil
}

// awaitAll passes a whole message through the barrier, if there is one. A message with a subscription cannot be
// executed in parts, because go-ethereum writes its response to the connection.
func (g *gate) awaitAll(ctx context.Context, m message) *rejection {
	if g.barrier == nil {
		return nil
	}
	ctx = g.begin(ctx, m)
	for _, c := range m.calls {
		if rejected := g.await(ctx, c); rejected != nil {
			return rejected
		}
	}
	return nil
}

func (g *gate) begin(ctx context.Context, m message) context.Context {
	calls := map[string]int{}
	for _, c := range m.calls {
		calls[c.Method]++
	}
	return g.barrier.Begin(ctx, calls)
}

func (g *gate) await(ctx context.Context, c call) *rejection {
	err := g.barrier.Await(ctx, c.Method, c.Params)
	if err == nil {
		return nil
	}
	rejected := &rejection{code: codeUnavailable, text: err.Error()}
	if ctx.Err() == nil { // the client has not disconnected
		rejected.limit = "timeout"
	}
	return rejected
}
