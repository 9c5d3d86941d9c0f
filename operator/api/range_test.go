package api_test

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/espressoapi"
)

// rangeNode records the last height that was read, and can fail the payload of one height.
type rangeNode struct {
	api.Node
	status   api.Status // fixed, because the mock counts all transactions on every call
	lastRead atomic.Uint64
	failAt   types.Height
	failures atomic.Int64 // how many more times failAt fails
	failure  error
}

func (n *rangeNode) Status() api.Status { return n.status }

func (n *rangeNode) Block(ctx context.Context, h types.Height) (*types.Block, error) {
	n.lastRead.Store(uint64(h))
	return n.Node.Block(ctx, h)
}

func (n *rangeNode) Prove(ctx context.Context, h types.Height, ns types.NamespaceID) (*payload.Proof, error) {
	if h == n.failAt && n.failures.Add(-1) >= 0 {
		return nil, n.failure
	}
	return n.Node.Prove(ctx, h, ns)
}

// newRangeNode has 12 decided blocks whose responses are much larger than their payloads. Each has 500 namespaces, and
// 500 small transactions in namespace 42.
func newRangeNode(t *testing.T) *rangeNode {
	c := apitest.NewChain(t, 1, 5, 5, 5, 5)
	var txs []payload.Transaction
	for i := range uint32(500) {
		txs = append(txs, payload.Transaction{Namespace: types.NamespaceID(100 + i), Data: []byte{1}},
			payload.Transaction{Namespace: 42, Data: binary.BigEndian.AppendUint32(nil, i)})
	}
	for range 13 {
		c.Append(txs...)
	}
	n := apitest.NewNode(c, mempool.DefaultLimits())
	return &rangeNode{Node: n, status: n.Status()}
}

// rangeHandler serves /v0 and /v1 with this memory limit for ranges.
func rangeHandler(t *testing.T, n api.Node, rangeBytes int64) http.Handler {
	l := api.DefaultLimits()
	l.RangeBytes, l.Request = rangeBytes, 10*time.Minute
	s, err := api.New(n, prometheus.NewRegistry(), zerolog.Nop(), time.Now, l)
	if err != nil {
		t.Fatal(err)
	}
	s.Mount(espressoapi.Routes(n, l))
	return s.Handler()
}

// readAheadRecorder measures how many blocks the server reads between two writes.
type readAheadRecorder struct {
	*httptest.ResponseRecorder
	node          *rangeNode
	written, most uint64
}

func (r *readAheadRecorder) Write(b []byte) (int, error) {
	read := r.node.lastRead.Load()
	r.most, r.written = max(r.most, read-min(read, r.written)), read
	return r.ResponseRecorder.Write(b)
}

func TestRangeAboveMemoryLimitIsStreamedBlockByBlock(t *testing.T) {
	n := newRangeNode(t)
	streamed, buffered := rangeHandler(t, n, 4096), rangeHandler(t, n, 1<<30)
	for _, path := range []string{
		"/v1/availability/block/1/13/namespace/42", "/v1/availability/block/summaries/1/13",
		"/v1/availability/vid/common/1/13", "/v1/availability/header/1/13", "/v1/availability/leaf/1/13",
		"/v1/availability/block/1/13", "/v1/availability/payload/1/13", "/v1/node/header/window/from/1/9999999999",
		"/v0/availability/block/1/13", "/v0/availability/leaf/1/13",
	} {
		got, want := &readAheadRecorder{ResponseRecorder: httptest.NewRecorder(), node: n}, httptest.NewRecorder()
		streamed.ServeHTTP(got, httptest.NewRequest(http.MethodGet, path, nil))
		buffered.ServeHTTP(want, httptest.NewRequest(http.MethodGet, path, nil))
		var list any
		if err := json.Unmarshal(got.Body.Bytes(), &list); err != nil || got.Code != http.StatusOK {
			t.Fatalf("%s: status %d, %v", path, got.Code, err)
		}
		if window, ok := list.(map[string]any); ok {
			list = window["window"]
		}
		if count := reflect.ValueOf(list).Len(); count != 12 || got.Body.String() != want.Body.String() {
			t.Errorf("%s: %d elements in %d bytes, want 12 in %d", path, count, got.Body.Len(), want.Body.Len())
		}
		if got.most > 2 { // the response for one block needs that block and its child
			t.Errorf("%s: the server read %d blocks between two writes", path, got.most)
		}
	}
}

func TestRangeReportsFailuresWithoutPassingAsComplete(t *testing.T) {
	for name, c := range map[string]struct {
		at      types.Height
		failure error
		status  int
		readErr error
	}{
		"pruned at the start":            {1, api.ErrPruned, http.StatusGone, nil},
		"pruned after the first chunk":   {9, api.ErrPruned, http.StatusOK, io.ErrUnexpectedEOF},
		"briefly unavailable in between": {9, api.ErrUnavailable, http.StatusOK, nil},
	} {
		t.Run(name, func(t *testing.T) {
			n := newRangeNode(t)
			n.failAt, n.failure = c.at, c.failure
			n.failures.Store(1)
			server := httptest.NewServer(rangeHandler(t, n, 4096))
			defer server.Close()
			const path = "/v1/availability/block/1/13/namespace/42"
			for _, want := range []struct {
				status int
				err    error
			}{{c.status, c.readErr}, {http.StatusOK, nil}} { // the failure must not leak any of the memory budget
				response, err := http.Get(server.URL + path)
				if err != nil {
					t.Fatal(err)
				}
				body, err := io.ReadAll(response.Body)
				_ = response.Body.Close()
				if response.StatusCode != want.status || !errors.Is(err, want.err) || json.Valid(body) != (err == nil) {
					t.Errorf("status %d, error %v, want %+v", response.StatusCode, err, want)
				}
			}
		})
	}
}
