package api_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/httplimit/pipetest"
)

// clock is a clock that tests advance manually.
type clock struct {
	mu sync.Mutex
	t  time.Time
}

func (c *clock) now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.t
}

func (c *clock) add(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.t = c.t.Add(d)
}

// fixture is a node whose API is served on a loopback port, or through pipes.
type fixture struct {
	t      *testing.T
	node   *apitest.Node
	base   string
	time   *clock
	client *http.Client
}

func limits() api.Limits {
	l := api.DefaultLimits()
	l.Rate, l.Burst = 1e6, 1<<20
	l.Heartbeat, l.ShutdownGrace = 20*time.Millisecond, time.Second
	return l
}

// start calls serve with a loopback port.
func start(t *testing.T, l api.Limits, wrap ...func(api.Node) api.Node) *fixture {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return serve(t, listener, http.DefaultClient, l, wrap...)
}

// inVirtualTime calls test with a fixture that uses pipes, so that no timeout depends on the speed of the machine.
func inVirtualTime(t *testing.T, l api.Limits, test func(t *testing.T, w *fixture)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		listener := pipetest.New()
		client := listener.Client()
		defer client.CloseIdleConnections()
		test(t, serve(t, listener, client, l))
	})
}

// serve serves a chain of three final blocks. The first has two namespaces, and the second is empty. A fourth block is
// appended only to make the third one final.
func serve(t *testing.T, listener net.Listener, client *http.Client, l api.Limits,
	wrap ...func(api.Node) api.Node) *fixture {
	t.Helper()
	chain := apitest.NewChain(t, 1, 5, 5, 5, 5)
	chain.Append(tx(7, "seven"), tx(42, "hello"), tx(42, "world"))
	chain.Append()
	chain.Append(tx(42, string(apitest.Bytes("big", 5000))))
	chain.Append()
	node := apitest.NewNode(chain, mempool.Limits{Bytes: 6000, NamespaceBytes: 3000, TxBytes: 1000, Decided: 100})
	var served api.Node = node
	for _, f := range wrap {
		served = f(served)
	}
	c := &clock{t: time.UnixMilli(int64(chain.Blocks[0].Header.TimestampMs)).Add(10 * time.Second)}
	// Connection deadlines use real time. The test's clock only affects rate limits.
	server, err := api.New(served, prometheus.NewRegistry(), zerolog.Nop(), time.Now, l)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- server.Serve(ctx, listener) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Errorf("serve: %v", err)
		}
	})
	return &fixture{t, node, "http://" + listener.Addr().String(), c, client}
}

func tx(ns types.NamespaceID, text string) payload.Transaction {
	return payload.Transaction{Namespace: ns, Data: []byte(text)}
}

// call sends a request and returns the status, header and body.
func (f *fixture) call(method, path, kind, body string) (int, http.Header, []byte) {
	f.t.Helper()
	r, err := http.NewRequestWithContext(f.t.Context(), method, f.base+path, strings.NewReader(body))
	if err != nil {
		f.t.Fatal(err)
	}
	if kind != "" {
		r.Header.Set("Content-Type", kind)
	}
	response, err := f.client.Do(r)
	if err != nil {
		f.t.Fatal(err)
	}
	defer response.Body.Close()
	b, err := io.ReadAll(response.Body)
	if err != nil {
		f.t.Fatal(err)
	}
	return response.StatusCode, response.Header, b
}

func (f *fixture) get(path string, out any) {
	f.t.Helper()
	status, header, b := f.call(http.MethodGet, path, "", "")
	if status != http.StatusOK || header.Get("Content-Type") != "application/json" {
		f.t.Fatalf("GET %s: %d %s", path, status, b)
	}
	if err := json.Unmarshal(b, out); err != nil {
		f.t.Fatalf("GET %s: %v", path, err)
	}
}

// refused checks that a response is an error with the given status and reason, and that it has a hint.
func (f *fixture) refused(method, path, kind, body string, status int, reason string) http.Header {
	f.t.Helper()
	got, header, b := f.call(method, path, kind, body)
	var e schema.Error
	if err := json.Unmarshal(b, &e); err != nil {
		f.t.Fatalf("%s %s: %d, not an error in JSON: %q", method, path, got, b)
	}
	if got != status || e.Reason != reason || e.Error == "" || e.Hint == "" {
		f.t.Fatalf("%s %s: %d %+v, want %d %s", method, path, got, e, status, reason)
	}
	return header
}

func TestBlocksAreServedByHeightHashAndRange(t *testing.T) {
	w := start(t, limits())
	var b schema.Block
	w.get("/v0/availability/block/1", &b)
	if b.Size != 27 || b.NumTransactions != 3 || len(b.Payload.Raw) != 27 || b.Header.Fields.Height != 1 {
		t.Fatalf("%+v", b)
	}
	words := b.Header.Words()
	if words.Hash() != types.Hash(b.Hash) {
		t.Fatal("the header does not hash to the block's hash")
	}
	var again, byHex schema.Block
	w.get("/v0/availability/block/hash/"+b.Hash.String(), &again)
	w.get("/v0/availability/block/hash/"+types.Hash(b.Hash).String(), &byHex)
	if again.Hash != b.Hash || byHex.Hash != b.Hash {
		t.Fatal("another block under its hash")
	}
	var h schema.Header
	w.get("/v0/availability/header/1", &h)
	if h != b.Header {
		t.Fatal("header and block differ")
	}
	w.get("/v0/availability/header/hash/"+b.Hash.String(), &h)
	var headers []schema.Header
	w.get("/v0/availability/header/0/4", &headers)
	if len(headers) != 4 || headers[1] != b.Header {
		t.Fatalf("%d headers", len(headers))
	}
	var blocks []schema.Block
	w.get("/v0/availability/block/1/3", &blocks)
	if len(blocks) != 2 || blocks[0].Hash != b.Hash || blocks[1].Size != 0 {
		t.Fatalf("%d blocks", len(blocks))
	}
	var leaf schema.Leaf
	w.get("/v0/availability/leaf/1", &leaf)
	decoded, err := types.DecodeBlock(leaf.Bytes)
	if err != nil || decoded.Hash() != types.Hash(b.Hash) || leaf.QC == nil || leaf.QC.Block != b.Hash {
		t.Fatalf("leaf: %v", err)
	}
	var p schema.PayloadData
	w.get("/v0/availability/payload/1", &p)
	if p.Size != 27 || string(p.Data.Raw) != string(b.Payload.Raw) || p.Hash != b.Header.Fields.Payload {
		t.Fatalf("%+v", p)
	}
}

func TestTransactionsAreFoundByHash(t *testing.T) {
	w := start(t, limits())
	for _, path := range []string{"", "/noproof"} {
		var d schema.TransactionData
		w.get("/v0/availability/transaction/hash/"+schema.TxHash(tx(42, "world").Hash()).String()+path, &d)
		if d.BlockHeight != 1 || d.Index != 1 || string(d.Transaction.Payload) != "world" ||
			(d.Proof == nil) != (path != "") {
			t.Fatalf("%+v", d)
		}
	}
	w.refused("GET", "/v0/availability/transaction/hash/"+schema.TxHash{1}.String(), "", "", 404, schema.ReasonNotFound)
}

func TestSubmittedTransactionsAreDecidedOnceAndServed(t *testing.T) {
	w := start(t, limits())
	status, _, b := w.call("POST", "/v0/submit/submit", "application/json", `{"namespace":9,"payload":"aGVsbG8="}`)
	want := schema.TxHash(tx(9, "hello").Hash()).String()
	if status != 200 || string(b) != `"`+want+`"` {
		t.Fatalf("%d %s, want %s", status, b, want)
	}
	w.refused("POST", "/v0/submit/submit", "application/json; charset=utf-8", `{"payload":"aGVsbG8=","namespace":9}`,
		409, string(mempool.Duplicate))
	for range 3 {
		w.node.Propose()
	}
	var d schema.TransactionData
	w.get("/v0/availability/transaction/hash/"+want, &d)
	if d.BlockHeight != 5 || string(d.Transaction.Payload) != "hello" {
		t.Fatalf("%+v", d)
	}
	w.refused("POST", "/v0/submit/submit", "application/json", `{"namespace":9,"payload":"aGVsbG8="}`, 409,
		string(mempool.Decided))
}

const (
	js     = "application/json"
	submit = "/v0/submit/submit"
	av     = "/v0/availability"
)

func letters(n int) string { return strings.Repeat("A", n) }

// badRequests are invalid for a node with 4 blocks that allows ranges of 3 headers or 2 blocks, and bodies of up to
// 3,000 bytes.
var badRequests = []struct {
	name, method, path, kind, body string
	status                         int
	reason                         string
}{
	{"garbage body", "POST", submit, js, "\x00\xff{]", 400, schema.ReasonBadRequest},
	{"empty body", "POST", submit, js, "", 400, schema.ReasonBadRequest},
	{"null", "POST", submit, js, "null", 400, schema.ReasonBadRequest},
	{"array", "POST", submit, js, "[1]", 400, schema.ReasonBadRequest},
	{"no payload", "POST", submit, js, `{"namespace":1}`, 400, schema.ReasonBadRequest},
	{"null payload", "POST", submit, js, `{"namespace":1,"payload":null}`, 400, schema.ReasonBadRequest},
	{"payload as bytes", "POST", submit, js, `{"namespace":1,"payload":[1,2]}`, 400, schema.ReasonBadRequest},
	{"url base64", "POST", submit, js, `{"namespace":1,"payload":"_-8="}`, 400, schema.ReasonBadRequest},
	{"unknown field", "POST", submit, js, `{"namespace":1,"payload":"AA==","fee":1}`, 400, schema.ReasonBadRequest},
	{"namespace as string", "POST", submit, js, `{"namespace":"1","payload":"AA=="}`, 400, schema.ReasonBadRequest},
	{"null namespace", "POST", submit, js, `{"namespace":null,"payload":"AA=="}`, 400, schema.ReasonBadRequest},
	{"negative namespace", "POST", submit, js, `{"namespace":-1,"payload":"AA=="}`, 400, schema.ReasonBadRequest},
	{"namespace 2^64", "POST", submit, js, `{"namespace":18446744073709551616,"payload":"AA=="}`, 400,
		schema.ReasonBadRequest},
	{"two objects", "POST", submit, js, `{"namespace":1,"payload":"AA=="}{}`, 400, schema.ReasonBadRequest},
	{"form", "POST", submit, "application/x-www-form-urlencoded", `{"namespace":1,"payload":"AA=="}`, 415,
		schema.ReasonContentType},
	{"no content type", "POST", submit, "", `{"namespace":1,"payload":"AA=="}`, 415, schema.ReasonContentType},
	{"body too large", "POST", submit, js, `{"namespace":1,"payload":"` + letters(4000) + `"}`, 413,
		schema.ReasonBodyLarge},
	{"transaction too large", "POST", submit, js, `{"namespace":1,"payload":"` + letters(1400) + `"}`, 413,
		string(mempool.TooLarge)},
	{"GET submit", "GET", submit, "", "", 405, schema.ReasonMethod},
	{"DELETE block", "DELETE", av + "/block/1", "", "", 405, schema.ReasonMethod},
	{"no path", "GET", "/v0/nothing", "", "", 404, schema.ReasonNotFound},
	{"beside the page", "GET", "/index.html", "", "", 404, schema.ReasonNotFound},
	{"POST to the page", "POST", "/", "", "", 405, schema.ReasonMethod},
	{"after no height", "GET", "/v0/explorer/live?after=x", "", "", 400, schema.ReasonBadRequest},
	{"after 2^63", "GET", "/v0/explorer/live?after=9223372036854775808", "", "", 400, schema.ReasonBadRequest},
	{"summaries above the tip", "GET", "/v0/explorer/blocks/2/5", "", "", 404, schema.ReasonNotFound},
	{"too many summaries", "GET", "/v0/explorer/blocks/0/501", "", "", 400, schema.ReasonRange},
	{"contents above the tip", "GET", "/v0/explorer/contents/9", "", "", 404, schema.ReasonNotFound},
	{"state of no hash", "GET", "/v0/explorer/transaction/0x12", "", "", 400, schema.ReasonBadRequest},
	{"height above the tip", "GET", av + "/block/4", "", "", 404, schema.ReasonNotFound},
	{"height out of reach", "GET", av + "/header/18446744073709551615", "", "", 404, schema.ReasonNotFound},
	{"height 2^64", "GET", av + "/header/18446744073709551616", "", "", 400, schema.ReasonBadRequest},
	{"negative height", "GET", av + "/header/-1", "", "", 400, schema.ReasonBadRequest},
	{"leading zero", "GET", av + "/header/01", "", "", 400, schema.ReasonBadRequest},
	{"word as height", "GET", av + "/block/latest", "", "", 400, schema.ReasonBadRequest},
	{"namespace word", "GET", av + "/block/1/namespace/x", "", "", 400, schema.ReasonBadRequest},
	{"unknown block hash", "GET", av + "/block/hash/" + schema.BlockHash{1}.String(), "", "", 404,
		schema.ReasonNotFound},
	{"bad checksum", "GET", av + "/block/hash/BLOCK~dh1KpdvvxSvnnPpOi2yI3DOg8h6ltr2Kv13iRzbQvtN3", "", "", 400,
		schema.ReasonBadRequest},
	{"wrong tag", "GET", av + "/block/hash/" + schema.TxHash{1}.String(), "", "", 400, schema.ReasonBadRequest},
	{"garbage hash", "GET", av + "/transaction/hash/%00%ff", "", "", 400, schema.ReasonBadRequest},
	{"range backwards", "GET", av + "/header/3/1", "", "", 400, schema.ReasonBadRequest},
	{"range too long", "GET", av + "/header/0/4", "", "", 400, schema.ReasonRange},
	{"blocks too long", "GET", av + "/block/0/3", "", "", 400, schema.ReasonRange},
	{"range above the tip", "GET", av + "/header/2/5", "", "", 404, schema.ReasonNotFound},
	{"whole number range", "GET", av + "/header/0/18446744073709551615", "", "", 400, schema.ReasonRange},
	{"checkpoint above the tip", "GET", "/v0/checkpoint/9", "", "", 404, schema.ReasonNotFound},
	{"anchor not above", "GET", "/v0/checkpoint/2/below/2", "", "", 400, schema.ReasonBadRequest},
	{"unknown epoch", "GET", "/v0/node/stake-table/2", "", "", 404, schema.ReasonNotFound},
	{"stream from a word", "GET", av + "/stream/headers/x", "", "", 400, schema.ReasonBadRequest},
	{"stream of a word", "GET", av + "/stream/blocks/1/namespace/x", "", "", 400, schema.ReasonBadRequest},
	{"unknown service", "GET", "/eigen/node/services/x/health", "", "", 404, schema.ReasonNotFound},
}

func TestServerRejectsBadInputWithReason(t *testing.T) {
	l := limits()
	l.Headers, l.Blocks, l.BodyBytes = 3, 2, 3000
	w := start(t, l)
	for _, c := range badRequests {
		t.Run(c.name, func(t *testing.T) {
			v := *w
			v.t = t
			header := v.refused(c.method, c.path, c.kind, c.body, c.status, c.reason)
			if c.status == 405 && header.Get("Allow") == "" {
				t.Fatal("405 without Allow")
			}
		})
	}
}

func TestSubmitReportsFullMempool(t *testing.T) {
	w := start(t, limits())
	body := func(ns, i int) string {
		b, _ := json.Marshal(schema.Transaction{Namespace: uint64(ns), Payload: apitest.Bytes(fmt.Sprint(ns, i), 800)})
		return string(b)
	}
	accept := func(ns, i int) {
		t.Helper()
		if status, _, b := w.call("POST", "/v0/submit/submit", "application/json", body(ns, i)); status != 200 {
			t.Fatalf("%d %s", status, b)
		}
	}
	for i := range 3 {
		accept(1, i)
	}
	h := w.refused("POST", "/v0/submit/submit", "application/json", body(1, 3), 429, string(mempool.NamespaceFull))
	if h.Get("Retry-After") == "" {
		t.Fatal("no Retry-After")
	}
	accept(2, 0)
}

func TestRateLimitRejectsAndRecovers(t *testing.T) {
	c := &clock{t: time.Unix(1_700_000_000, 0)}
	l := limits()
	l.Rate, l.Burst = 2, 3
	node := apitest.NewNode(apitest.NewChain(t, 1, 1), mempool.DefaultLimits())
	server, err := api.New(node, prometheus.NewRegistry(), zerolog.Nop(), c.now, l)
	if err != nil {
		t.Fatal(err)
	}
	ask := func(remote string) int {
		w := &responseRecorder{header: http.Header{}}
		r, _ := http.NewRequestWithContext(t.Context(), "GET", "/v0/status/block-height", nil)
		r.RemoteAddr = remote
		server.Handler().ServeHTTP(w, r)
		if w.status == 429 && (w.header.Get("Retry-After") == "" || !strings.Contains(string(w.body),
			schema.ReasonRate)) {
			t.Fatalf("429 without help: %s", w.body)
		}
		return w.status
	}
	want := func(remote string, statuses ...int) {
		t.Helper()
		for i, s := range statuses {
			if got := ask(remote); got != s {
				t.Fatalf("request %d of %s: %d, want %d", i, remote, got, s)
			}
		}
	}
	want("192.0.2.1:1", 200, 200, 200, 429, 429)
	want("192.0.2.2:1", 200)               // a different client
	want("192.0.2.1:9", 429)               // another port is the same client
	want("[::ffff:192.0.2.1]:9", 429)      // the IPv4-mapped IPv6 address is also the same client
	want("[2001:db8::1]:1", 200, 200, 200) // one IPv6 /64 is one client
	want("[2001:db8::2]:1", 429)
	want("[2001:db8:0:1::2]:1", 200)
	c.add(time.Second)
	want("192.0.2.1:1", 200, 200, 429)
}

type responseRecorder struct {
	header http.Header
	status int
	body   []byte
}

func (r *responseRecorder) Header() http.Header { return r.header }
func (r *responseRecorder) WriteHeader(s int)   { r.status = s }
func (r *responseRecorder) Write(b []byte) (int, error) {
	r.body = append(r.body, b...)
	return len(b), nil
}

// failingNode is a node whose reads fail, or panic.
type failingNode struct {
	api.Node
	fail func() error
}

func (f failingNode) Block(context.Context, types.Height) (*types.Block, error) { return nil, f.fail() }

func TestServerHidesInternalErrors(t *testing.T) {
	for name, c := range map[string]struct {
		with   func() error
		status int
		reason string
	}{
		"error": {func() error { return errors.New("pebble: /secret/path is corrupt") }, 500,
			schema.ReasonInternal},
		"panic": {func() error { var p *types.Block; _ = p.Height; return nil }, 500, schema.ReasonInternal},
		"unavailable": {func() error { return fmt.Errorf("recover payload: %w", api.ErrUnavailable) }, 503,
			schema.ReasonUnavailable},
		"pruned": {func() error { return fmt.Errorf("height 3: %w", api.ErrPruned) }, 410, schema.ReasonPruned},
	} {
		t.Run(name, func(t *testing.T) {
			w := start(t, limits(), func(n api.Node) api.Node { return failingNode{n, c.with} })
			w.refused("GET", "/v0/availability/header/1", "", "", c.status, c.reason)
			if _, _, b := w.call("GET", "/v0/availability/header/1", "", ""); strings.Contains(string(b), "secret") {
				t.Fatalf("the fault went out: %s", b)
			}
		})
	}
}

func TestStatusTableAndMetrics(t *testing.T) {
	w := start(t, limits())
	w.node.Do(func(*apitest.Chain) {
		w.node.State.Faults = []api.Fault{{At: time.Unix(1, 0), Reason: "bad_signature", Detail: "x"}}
		w.node.Cases = []api.Evidence{{ID: types.Hash{1}, Kind: "E1", Bytes: []byte{1, 2}}}
	})
	var s schema.Status
	w.get("/v0/status", &s)
	if s.Height != 3 || s.Transactions != 4 || s.ChainID != 31337 || len(s.Faults) != 1 ||
		s.Faults[0].At != "1970-01-01T00:00:01Z" {
		t.Fatalf("%+v", s)
	}
	for path, want := range map[string]float64{
		"/v0/status/block-height": 3, "/v0/node/block-height": 4, "/v0/node/transactions/count": 4,
		"/v0/node/payloads/size":  27 + 5004,
		"/v0/status/success-rate": 0.75,
	} {
		var n float64
		if w.get(path, &n); n != want {
			t.Errorf("%s: %v, want %v", path, n, want)
		}
	}
	var decide int64
	last := w.node.Status().LastDecide
	least := int64(time.Since(last).Seconds())
	w.get("/v0/status/time-since-last-decide", &decide)
	if most := int64(time.Since(last).Seconds()); decide < least || decide > most {
		t.Errorf("%d seconds since the last decision, want %d to %d", decide, least, most)
	}
	var table schema.StakeTable
	w.get("/v0/node/stake-table/current", &table)
	if c, err := table.Committee(); err != nil || c.N() != 4 {
		t.Fatalf("table: %v", err)
	}
	var cases []schema.Evidence
	w.get("/v0/evidence", &cases)
	if len(cases) != 1 || cases[0].Kind != "E1" || len(cases[0].Bytes) != 2 {
		t.Fatalf("%+v", cases)
	}
	var r schema.Resumption
	w.get("/v0/checkpoint/resume", &r)
	if s, sigs, err := r.Core(); err != nil || s.Height != 1 || sigs[types.Address{2}] != (types.Signature{3}) ||
		r.Signatures[0].Operator != (types.Address{1}) {
		t.Fatalf("%+v, %v", r, err)
	}
	_, _, m := w.call("GET", "/v0/status/metrics", "", "")
	if !strings.Contains(string(m), `espresso_api_requests_total{code="200",route="/v0/status"} 1`) {
		t.Fatalf("metrics:\n%s", m)
	}
}

func TestEigenNodeAPIReportsHealth(t *testing.T) {
	w := start(t, limits())
	var e schema.EigenNode
	w.get("/eigen/node", &e)
	var services []schema.EigenService
	w.get("/eigen/node/services", &services)
	if e.Name != "alice" || e.SpecVersion != "v0.0.1" || len(services) != 1 || services[0].Status != "Up" {
		t.Fatalf("%+v %+v", e, services)
	}
	for health, want := range map[api.Health][2]int{api.Healthy: {200, 200}, api.PartiallyHealthy: {206, 200},
		api.Unhealthy: {503, 503}} {
		w.node.Do(func(*apitest.Chain) { w.node.State.Health = health })
		a, _, body := w.call("GET", "/eigen/node/health", "", "")
		b, _, _ := w.call("GET", "/healthcheck", "", "")
		if a != want[0] || b != want[1] || len(body) != 0 {
			t.Errorf("%s: %d and %d", health, a, b)
		}
	}
	if s, _, _ := w.call("GET", "/eigen/node/services/api/health", "", ""); s != 200 {
		t.Errorf("service health %d", s)
	}
}
