package altda_test

import (
	"bytes"
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/altda"
	"github.com/espresso-avs/espresso/internal/httpx/httpxtest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// sequencer is an operator that finalizes every transaction as soon as it is submitted.
type sequencer struct{ *apitest.Node }

func (s sequencer) Submit(ctx context.Context, tx payload.Transaction) (types.Hash, error) {
	hash, err := s.Node.Submit(ctx, tx)
	if err == nil {
		for range 3 { // Propose three blocks, so that the transaction becomes final even if an epoch ends among them.
			s.Propose()
		}
	}
	return hash, err
}

// fixture is a chain that is past the epochs of the genesis stake table, and the alt-DA servers' clock.
type fixture struct {
	t     *testing.T
	chain *apitest.Chain
	node  sequencer
	nowMs atomic.Int64
	log   logBuffer // of all servers
}

type logBuffer struct {
	mu   sync.Mutex // guards text
	text strings.Builder
}

func (b *logBuffer) Write(line []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(line)
}

func (b *logBuffer) count(part string) int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return strings.Count(b.text.String(), part)
}

// await waits until a condition holds.
func (f *fixture) await(what string, condition func() bool) {
	f.t.Helper()
	for deadline := time.Now().Add(time.Minute); !condition(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			f.t.Fatalf("timed out waiting for %s", what)
		}
	}
}

// startHealthy is like start, but also waits until the server is healthy.
func (f *fixture) startHealthy(cfg altda.Config) string {
	f.t.Helper()
	url := f.start(cfg)
	f.await("a healthy server", func() bool {
		status, _ := request(url+"/healthz", nil)
		return status == http.StatusOK
	})
	return url
}

// awaitMetric waits until the server's metrics have a line.
func (f *fixture) awaitMetric(url, line string) {
	f.t.Helper()
	f.await(line, func() bool {
		_, text := request(url+"/metrics", nil)
		return strings.Contains(text, "\n"+line+"\n")
	})
}

func newFixture(t *testing.T) *fixture {
	c := apitest.NewChain(t, 1, 5, 5, 5, 5)
	c.Epochs = types.Params{EpochBlocks: types.MinEpochBlocks}
	c.Tables[2] = apitest.NewChain(t, 1, 5, 5, 5, 9).Committee
	for range 2*types.MinEpochBlocks + 2 {
		c.Append()
	}
	f := &fixture{t: t, chain: c, node: sequencer{apitest.NewNode(c, mempool.DefaultLimits())}}
	f.nowMs.Store(int64(c.Blocks[c.Tip()].Header.TimestampMs))
	return f
}

// operator serves a node's API and returns its URL.
func (f *fixture) operator(n api.Node) string { return f.serve(f.handler(n).ServeHTTP) }

// operatorWith serves the API of the fixture's node, except for the routes that match a pattern.
func (f *fixture) operatorWith(pattern string, h http.HandlerFunc) string {
	mux := http.NewServeMux()
	mux.Handle("/", f.handler(f.node))
	mux.Handle(pattern, h)
	return f.serve(mux.ServeHTTP)
}

func (f *fixture) handler(n api.Node) http.Handler {
	limits := api.DefaultLimits()
	limits.Rate, limits.Burst = 1e6, 1<<20
	s, err := api.New(n, prometheus.NewRegistry(), zerolog.Nop(), time.Now, limits)
	if err != nil {
		f.t.Fatal(err)
	}
	return s.Handler()
}

func (f *fixture) serve(h http.HandlerFunc) string {
	server := httptest.NewServer(h)
	f.t.Cleanup(server.Close)
	return server.URL
}

func config(operators ...string) altda.Config {
	cfg := altda.DefaultConfig()
	cfg.Namespace, cfg.Operators = 42, operators
	return cfg
}

// start runs an alt-DA server until the test ends, and returns its URL.
func (f *fixture) start(cfg altda.Config) string {
	verifier := client.Trust(f.chain.Domain, f.chain.Epochs, f.chain.Table(0))
	now := func() time.Time { return time.UnixMilli(f.nowMs.Load()) }
	s, err := altda.New(cfg, verifier, zerolog.New(&f.log), now)
	if err != nil {
		f.t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		f.t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- s.Run(f.t.Context(), listener) }()
	f.t.Cleanup(func() {
		if err := <-done; err != nil {
			f.t.Error(err)
		}
	})
	return "http://" + listener.Addr().String()
}

// request sends a POST request if there is a body, and a GET request otherwise.
func request(url string, body []byte) (int, string) {
	method := http.MethodGet
	if body != nil {
		method = http.MethodPost
	}
	r, err := http.NewRequest(method, url, bytes.NewReader(body))
	if err != nil {
		return 0, err.Error()
	}
	r.Close = true
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return 0, err.Error()
	}
	defer response.Body.Close()
	out, _ := io.ReadAll(response.Body)
	return response.StatusCode, string(out)
}

// expect checks the status of a response and a part of its body, and returns the body.
func (f *fixture) expect(url string, body []byte, status int, part string) string {
	f.t.Helper()
	got, text := request(url, body)
	if got != status || !strings.Contains(text, part) {
		f.t.Fatalf("%.150s: got %d %.200q, want %d %.200q", url, got, text, status, part)
	}
	return text
}

func (f *fixture) put(url, input string) string {
	f.t.Helper()
	return "0x" + hex.EncodeToString([]byte(f.expect(url+"/put", []byte(input), http.StatusOK, "")))
}

func TestServerReturnsWhatAnotherServerStored(t *testing.T) {
	f := newFixture(t)
	operator := f.operator(f.node)
	readOnly := config(operator)
	readOnly.Namespace, readOnly.ReadOnly = 0, true
	writer, reader, input := f.start(config(operator)), f.start(readOnly), string(apitest.Bytes("frame", 120_000))
	height := f.node.Tip() + 2
	commitment := f.put(writer, input)
	hash := payload.Transaction{Namespace: 42, Data: []byte(input)}.Hash()
	if want := fmt.Sprintf("0x014500%016x%016x%x", 42, uint64(height), hash[:]); commitment != want {
		t.Errorf("commitment %s, want %s", commitment, want)
	}
	if again := f.put(writer, input); again != commitment {
		t.Errorf("a retry returned %s, want %s", again, commitment)
	}
	for _, spelling := range []string{commitment, commitment[2:], strings.ToUpper(commitment)} {
		if got := f.expect(reader+"/get/"+spelling, nil, http.StatusOK, ""); got != input {
			t.Errorf("%s: got %d different bytes", spelling, len(got))
		}
	}
	f.expect(reader+"/put", []byte("x"), http.StatusForbidden, "read_only")
	f.expect(writer+"/metrics", nil, http.StatusOK, `espresso_altda_requests_total{code="200",operation="put"} 2`)
	f.expect(reader+"/metrics", nil, http.StatusOK, `espresso_altda_input_bytes_total{operation="get"} 360000`)
}

func TestServerRejectsInvalidRequests(t *testing.T) {
	f := newFixture(t)
	url, hash := f.start(config(f.operator(f.node))), strings.Repeat("ab", 32)
	f.expect(url+"/put", []byte{}, http.StatusBadRequest, "empty")
	f.expect(url+"/put", make([]byte, 1<<20+1), http.StatusRequestEntityTooLarge, "max_input_bytes")
	f.expect(url+"/put/", make([]byte, 1<<19), http.StatusRequestEntityTooLarge, "larger than the operators accept")
	f.expect(url+"/put/0x00"+hash, []byte("x"), http.StatusBadRequest, "--altda.da-service=true")
	for commitment, message := range map[string]string{
		"0x00" + hash:     "keccak commitments are not supported",
		"0x010c00" + hash: "another DA layer",
		"0x014502" + hash: "unknown commitment version 2",
		"0x014500" + hash: "35 bytes, expected 51",
		"0x01":            "in hex",
		"hello":           "in hex",
	} {
		f.expect(url+"/get/"+commitment, nil, http.StatusBadRequest, message)
	}
}

// forger returns altered data with every proof.
type forger struct{ api.Node }

func (n forger) Prove(ctx context.Context, h types.Height, ns types.NamespaceID) (*payload.Proof, error) {
	p, err := n.Node.Prove(ctx, h, ns)
	if err == nil {
		p.Data = bytes.ReplaceAll(p.Data, []byte("frame"), []byte("forge"))
	}
	return p, err
}

// pruner has no payloads.
type pruner struct{ api.Node }

func (pruner) Prove(context.Context, types.Height, types.NamespaceID) (*payload.Proof, error) {
	return nil, api.ErrPruned
}

// censor accepts transactions and drops them.
type censor struct{ api.Node }

func (censor) Submit(_ context.Context, tx payload.Transaction) (types.Hash, error) {
	return tx.Hash(), nil
}

func TestServerReportsNotFoundOnlyWithProof(t *testing.T) {
	f := newFixture(t)
	honest := f.operator(f.node)
	commitment := f.put(f.start(config(honest)), "frame")
	faulty := []string{f.operator(forger{f.node}), f.operator(pruner{f.node}), f.serve(http.NotFound),
		f.serve(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadRequest) })}
	f.expect(f.start(config(faulty...))+"/get/"+commitment, nil, http.StatusServiceUnavailable, "valid proof")

	url := f.start(config(append(faulty, honest)...))
	f.expect(url+"/get/"+commitment, nil, http.StatusOK, "frame")
	f.expect(url+"/get/"+commitment[:40]+strings.Repeat("00", 32), nil, http.StatusNotFound, "does not contain")
	future := commitment[:24] + fmt.Sprintf("%016x", 1000) + commitment[40:]
	f.expect(url+"/get/"+future, nil, http.StatusServiceUnavailable, "valid proof")
}

func TestServerReturnsNoCommitmentWithoutProof(t *testing.T) {
	f := newFixture(t)
	for _, n := range []api.Node{censor{f.node}, forger{f.node}} {
		cfg := config(f.operator(n))
		cfg.Timeout = 300 * time.Millisecond
		url := f.start(cfg)
		f.expect(url+"/put", []byte("frame"), http.StatusServiceUnavailable, "valid proof")
		f.expect(url+"/healthz", nil, http.StatusServiceUnavailable, "could not be stored")
	}
}

func TestServerSubmitsElsewhereIfAnOperatorDropsTheInput(t *testing.T) {
	testsize.Slow(t)
	f := newFixture(t)
	cfg := config(f.operator(censor{f.node}), f.operator(f.node))
	cfg.Timeout = 16 * time.Second
	url := f.start(cfg)
	f.expect(url+"/get/"+f.put(url, "frame"), nil, http.StatusOK, "frame")
}

// blocker signals each submission and then waits for the test.
type blocker struct {
	api.Node
	entered, resume chan struct{}
}

func (n blocker) Submit(ctx context.Context, tx payload.Transaction) (types.Hash, error) {
	select {
	case n.entered <- struct{}{}:
	default:
	}
	<-n.resume
	return n.Node.Submit(ctx, tx)
}

func TestServerLimitsPutsWithoutBlockingGets(t *testing.T) {
	f := newFixture(t)
	commitment := f.put(f.start(config(f.operator(f.node))), "first")
	slow := blocker{f.node, make(chan struct{}, 1), make(chan struct{})}
	cfg := config(f.operator(slow))
	cfg.MaxRequests = 1
	url, done := f.start(cfg), make(chan int, 1)
	go func() {
		status, _ := request(url+"/put", []byte("second"))
		done <- status
	}()
	<-slow.entered
	put, _ := request(url+"/put", []byte("third"))
	get, _ := request(url+"/get/"+commitment, nil)
	if runtime.GOOS == "linux" { // other systems have one loopback address
		empty, err := httpxtest.From(2).Post(url+"/put", "", nil)
		if err != nil || empty.Body.Close() != nil || empty.StatusCode != http.StatusBadRequest {
			t.Errorf("the put of a second client was not admitted: %v, %v", empty, err)
		}
	}
	close(slow.resume)
	if first := <-done; first != http.StatusOK || put != http.StatusTooManyRequests || get != http.StatusOK {
		t.Errorf("the first put returned %d, the second put %d, and the get %d", first, put, get)
	}
}

func TestHealthRequiresARecentVerifiedBlock(t *testing.T) {
	f := newFixture(t)
	f.expect(f.start(config(f.serve(http.NotFound)))+"/healthz", nil, http.StatusServiceUnavailable, "no block")
	url := f.startHealthy(config(f.serve(http.NotFound), f.operator(f.node)))
	f.expect(url+"/metrics", nil, http.StatusOK, "espresso_healthy 1")
	f.nowMs.Add(3 * time.Minute.Milliseconds())
	f.expect(url+"/healthz", nil, http.StatusServiceUnavailable, "no block")
}
