package evmnode

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"
)

// rejectingBarrier lets every method pass except one.
type rejectingBarrier string

func (b rejectingBarrier) install(s *Server)                                         { s.SetBarrier(b) }
func (rejectingBarrier) Begin(ctx context.Context, _ map[string]int) context.Context { return ctx }

func (b rejectingBarrier) Await(_ context.Context, method string, _ json.RawMessage) error {
	if method == string(b) {
		return errors.New("not yet")
	}
	return nil
}

func TestBarrierOnlyChangesTheResponsesOfRejectedCalls(t *testing.T) {
	t.Parallel()
	limits := Endpoint{ResponseBytes: 1000}
	plain, guarded := serve(t, limits, 0), serve(t, limits, 0, rejectingBarrier("eth_blockNumber").install)
	batch := func(calls ...string) string { return "[" + strings.Join(calls, ",") + "]" }
	valid, notification := request("eth_chainId", ""), `{"jsonrpc":"2.0","method":"eth_blockNumber"}`
	for _, body := range []string{
		valid,
		notification,
		batch(valid),
		batch(notification),
		batch(notification, valid, "1", `{"id":3}`, request("eth_unknown", ""), notification),
		batch(valid, request("eth_getBlockByNumber", `"0x0",false`), valid), // one result is too large
		batch(strings.Repeat(valid+",", 30) + valid),                        // their sum is too large
	} {
		if got, want := guarded.post(body), plain.post(body); got != want {
			t.Errorf("%.200s: got %q, want %q", body, got, want)
		}
	}
	contains(t, guarded.post(batch(request("eth_blockNumber", ""), valid)),
		`[{"jsonrpc":"2.0","id":1,"error":{"code":-32002,"message":"not yet"}},`, `"result":"0x7"}]`)
}
