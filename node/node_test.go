package node_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/node/postgres"
	"github.com/espresso-avs/espresso/node/postgres/pgtest"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/espressoapi"
	"github.com/espresso-avs/espresso/operator/p2p"
)

const epochBlocks = types.MinEpochBlocks

// operators returns a chain of several epochs with changing stake tables, and an operator that serves it.
func operators(t testing.TB, blocks int) (*apitest.Chain, *apitest.Node) {
	t.Helper()
	c := apitest.NewChain(t, 1, 5, 5, 5, 5)
	c.Epochs = types.Params{EpochBlocks: epochBlocks}
	c.Tables[2] = apitest.NewChain(t, 1, 5, 5, 5, 9).Committee
	for i := 1; i <= blocks; i++ {
		grow(c, i)
	}
	return c, apitest.NewNode(c, mempool.DefaultLimits())
}

// grow appends one of several kinds of block, depending on i: empty, with two namespaces, after a skipped view, or
// incorrectly encoded.
func grow(c *apitest.Chain, i int) {
	switch {
	case i%7 == 0:
		c.Append()
	case i%11 == 0:
		c.AppendGarbled(tx(42, fmt.Sprint("garbled ", i)))
	default:
		if i%5 == 0 {
			c.SkipView()
		}
		c.Append(tx(7, fmt.Sprint("seven ", i)), tx(42, fmt.Sprint("first of ", i)),
			tx(42, fmt.Sprint("second of ", i)))
	}
}

func tx(ns types.NamespaceID, text string) payload.Transaction {
	return payload.Transaction{Namespace: ns, Data: []byte(text)}
}

// serve serves an operator's API on a loopback port.
func serve(t testing.TB, n api.Node) string {
	t.Helper()
	l := api.DefaultLimits()
	l.Rate, l.Burst, l.Heartbeat = 1e6, 1<<20, 20*time.Millisecond
	return serveHandler(t, handler(t, n, l))
}

func handler(t testing.TB, n api.Node, l api.Limits) http.Handler {
	t.Helper()
	s, err := api.New(n, prometheus.NewRegistry(), zerolog.New(zerolog.NewTestWriter(t)), time.Now, l)
	if err != nil {
		t.Fatal(err)
	}
	s.Mount(espressoapi.Routes(n, l))
	return s.Handler()
}

func serveHandler(t testing.TB, h http.Handler) string {
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	t.Cleanup(server.CloseClientConnections)
	return server.URL
}

// start runs a node over an archive until the test ends or stop is called.
func start(t testing.TB, c *apitest.Chain, kept archive.Archive, keep node.Keep, urls ...string) (url string,
	stop func()) {
	t.Helper()
	cfg := node.DefaultConfig()
	cfg.Operators, cfg.Keep = urls, keep
	return startWith(t, cfg, node.Trust{Domain: c.Domain, Params: c.Epochs, Table: c.Table(0)}, kept)
}

func startWith(t testing.TB, cfg node.Config, trust node.Trust, kept archive.Archive) (url string, stop func()) {
	t.Helper()
	cfg.API.RatePerSec, cfg.API.Burst = 1e6, 1<<20
	n, err := node.New(cfg, node.Dependencies{Trust: trust, Archive: kept, Version: "test", Now: time.Now,
		Log: zerolog.New(zerolog.NewTestWriter(t)).Level(zerolog.InfoLevel)})
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- n.Run(ctx, listener) }()
	ended := false
	stop = func() {
		if ended {
			return
		}
		ended = true
		cancel()
		if err := <-done; err != nil {
			t.Errorf("the node ended: %v", err)
		}
	}
	t.Cleanup(stop)
	return "http://" + listener.Addr().String(), stop
}

func freeAddress(t testing.TB) string {
	t.Helper()
	address, err := p2p.Loopback()
	if err != nil {
		t.Fatal(err)
	}
	return address
}

// disk returns an archive that is closed when the test ends.
func disk(t testing.TB) archive.Archive {
	t.Helper()
	d := openDisk(t, t.TempDir())
	t.Cleanup(func() { _ = d.Close() })
	return d
}

func openDisk(t testing.TB, dir string) archive.Archive {
	t.Helper()
	d, err := archive.OpenDisk(dir, zerolog.Nop(), func(err error) { t.Error(err) })
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// withArchives runs a test with each kind of archive. Calling open again reopens the same archive.
func withArchives(t *testing.T, test func(t *testing.T, open func() archive.Archive)) {
	t.Run("disk", func(t *testing.T) {
		dir := t.TempDir()
		test(t, func() archive.Archive { return openDisk(t, dir) })
	})
	t.Run("PostgreSQL", func(t *testing.T) {
		testsize.Slow(t)
		url := pgtest.Start(t).New(t)
		test(t, func() archive.Archive {
			a, err := postgres.Open(t.Context(), url)
			if err != nil {
				t.Fatal(err)
			}
			return a
		})
	})
}

// stallLimit is how long a test waits for a node that makes no progress.
const stallLimit = 2 * time.Minute

// await waits until a node has a height. It fails the test if the node's height does not grow within stallLimit.
func await(t testing.TB, url string, h types.Height) *client.Client {
	t.Helper()
	c, err := client.New([]string{url}, client.WithPause(5*time.Millisecond))
	if err != nil {
		t.Fatal(err)
	}
	for before := types.Height(0); ; {
		ctx, cancel := context.WithTimeout(t.Context(), stallLimit)
		err := c.Headers(ctx, h, func(*schema.Header) error { return errReached })
		if cancel(); errors.Is(err, errReached) {
			return c
		}
		now, _ := c.Height(t.Context())
		if !errors.Is(ctx.Err(), context.DeadlineExceeded) || now <= before {
			t.Fatalf("the node has stopped at height %d, below %d: %v", now, h, err)
		}
		before = now
	}
}

var errReached = errors.New("reached")

// Every route that serves chain data returns the same response as an operator, and each namespace verifies against the
// genesis table. The node resumes after a restart.
func TestFullNodeRespondsLikeOperator(t *testing.T) {
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		c, op := operators(t, 30)
		from, kept := serve(t, op), open()
		url, stop := start(t, c, kept, node.Keep{}, from)
		await(t, url, c.Tip())
		stop()
		if err := kept.Close(); err != nil {
			t.Fatal(err)
		}
		op.Do(func(c *apitest.Chain) {
			for i := 31; i <= 65; i++ {
				grow(c, i)
			}
		})
		kept = open()
		t.Cleanup(func() { _ = kept.Close() })
		url, _ = start(t, c, kept, node.Keep{}, from)
		nodes := await(t, url, c.Tip())
		compareAnswers(t, c, from, url)
		verifyAll(t, c, nodes)
		op.Do(func(c *apitest.Chain) { c.Append(tx(42, "new")); c.Append() })
		await(t, url, c.Tip())
	})
}

// verifyAll verifies a namespace in every block.
func verifyAll(t *testing.T, c *apitest.Chain, nodes *client.Client) {
	t.Helper()
	v := client.NewFollower(client.NewChain(c.Domain, c.Epochs, c.Table(0)))
	for h := range c.Tip() + 1 {
		got, err := nodes.Verified(t.Context(), v, h, 42)
		if err != nil {
			t.Fatalf("height %d: %v", h, err)
		}
		if count := len(got.Transactions); h > 0 && h%7 != 0 && h%11 != 0 && count != 2 {
			t.Errorf("height %d has %d transactions", h, count)
		}
	}
}

func compareAnswers(t *testing.T, c *apitest.Chain, want, got string, except ...string) {
	t.Helper()
	paths := []string{"/v0/node/transactions/count", "/v0/node/stake-table/2", "/v0/checkpoint/3/below/40",
		"/v0/availability/header/hash/" +
			schema.BlockHash(c.Blocks[9].Hash()).String(),
		"/v0/availability/transaction/hash/" + schema.TxHash(tx(42, "second of 9").Hash()).String() + "/noproof",
		"/v1/availability/block/30/40/namespace/42", "/v0/availability/leaf/0/40"}
	for h := range c.Tip() - 2 {
		for _, form := range []string{"header/%d", "leaf/%d", "block/%d", "payload/%d"} {
			paths = append(paths, "/v0/availability/"+fmt.Sprintf(form, h))
		}
	}
	for _, path := range slices.DeleteFunc(paths, func(path string) bool { return slices.Contains(except, path) }) {
		if a, b := fetch(t, want+path), fetch(t, got+path); !reflect.DeepEqual(a, b) {
			t.Errorf("%s:\n got %.600v\nwant %.600v", path, b, a)
		}
	}
}

func fetch(t *testing.T, url string) (out any) {
	t.Helper()
	response, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if err := json.NewDecoder(response.Body).Decode(&out); err != nil || response.StatusCode != http.StatusOK {
		t.Errorf("%s: %s, %v", url, response.Status, err)
	}
	return out
}

// One source is offline, one has stalled, one modifies its responses, and one reports a much longer chain. The node
// must follow the honest source.
func TestFullNodeIgnoresFaultySources(t *testing.T) {
	c, op := operators(t, 45)
	honest := serve(t, op)
	_, early := operators(t, 3)
	gone := httptest.NewServer(http.NotFoundHandler())
	gone.Close()
	url, _ := start(t, c, disk(t), node.Keep{}, gone.URL, serve(t, early),
		liar(t, honest, `/v0/availability/block/`, "c2V2", "c2V3"),
		liar(t, honest, "/v0/status/block-height", "43", "999999"),
		honest)
	await(t, url, c.Tip())
	compareAnswers(t, c, honest, url)
}

// liar returns a proxy for the honest operator that replaces old with changed in the responses for path.
func liar(t *testing.T, honest, path, old, changed string) string {
	return serveHandler(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "/stream/") {
			http.Error(w, "no streams here", http.StatusNotFound)
			return
		}
		response, err := http.Get(honest + r.URL.Path)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		defer response.Body.Close()
		body, _ := io.ReadAll(response.Body)
		text := string(body)
		if strings.HasPrefix(r.URL.Path, path) {
			text = strings.ReplaceAll(text, old, changed)
		}
		w.WriteHeader(response.StatusCode)
		_, _ = w.Write([]byte(text))
	}))
}

func TestFullNodeRetainsConfiguredData(t *testing.T) {
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		c, op := operators(t, 45)
		kept := open()
		t.Cleanup(func() { _ = kept.Close() })
		url, _ := start(t, c, kept, node.Keep{Namespaces: []types.NamespaceID{42}, From: 9, Blocks: 20}, serve(t, op))
		nodes := await(t, url, c.Tip())
		v := client.NewFollower(client.NewChain(c.Domain, c.Epochs, c.Table(0)))
		for _, h := range []types.Height{1, 9, 23, 27, 38, 43} {
			for _, ns := range []types.NamespaceID{7, 42} {
				got, err := nodes.Verified(t.Context(), v, h, ns)
				if has := err == nil && len(got.Transactions) > 0; has != (ns == 42 && h > c.Tip()-20) {
					t.Errorf("height %d, namespace %d: %t, %v", h, ns, has, err)
				}
			}
		}
	})
}
