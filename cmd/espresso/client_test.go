package main

import (
	"bytes"
	"context"
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// clientFixture holds a node's API on loopback, and files with a correct and an incorrect stake table.
type clientFixture struct {
	t                    *testing.T
	node                 *apitest.Node
	url, table, stranger string
	dir                  string
}

func newClientFixture(t *testing.T) *clientFixture {
	t.Helper()
	c := apitest.NewChain(t, 1, 5, 5, 5, 5)
	c.Append(payload.Transaction{Namespace: 42, Data: []byte("hello")}, payload.Transaction{Namespace: 7,
		Data: []byte("seven")})
	c.Append()
	c.Append()
	return serveChain(t, c)
}

func serveChain(t *testing.T, c *apitest.Chain) *clientFixture {
	t.Helper()
	w := &clientFixture{t: t, node: apitest.NewNode(c, mempool.DefaultLimits()), dir: t.TempDir()}
	server, err := api.New(w.node, prometheus.NewRegistry(), zerolog.Nop(), time.Now, api.DefaultLimits())
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- server.Serve(ctx, listener) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	w.url = "http://" + listener.Addr().String()
	w.table = w.write("table.json", schema.NewStakeTable(c.Domain, c.Epochs, c.Table(0)))
	w.stranger = w.write("stranger.json", schema.NewStakeTable(c.Domain, c.Epochs, apitest.NewChain(t, 2, 5, 5, 5,
		5).Committee))
	return w
}

func (c *clientFixture) write(name string, v any) string {
	c.t.Helper()
	b, err := json.Marshal(v)
	if err != nil {
		c.t.Fatal(err)
	}
	path := filepath.Join(c.dir, name)
	if err := os.WriteFile(path, b, 0o600); err != nil {
		c.t.Fatal(err)
	}
	return path
}

// run runs `espresso client` against the node, and returns its output and exit code.
func (c *clientFixture) run(args ...string) (string, int) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), 30*time.Second)
	defer cancel()
	var out, errs bytes.Buffer
	app := &cli.App{Name: "espresso", Commands: []*cli.Command{clientCommand()}, Writer: &out, ErrWriter: &errs,
		Reader:         strings.NewReader("from stdin"),
		ExitErrHandler: func(*cli.Context, error) {}}
	argv := append([]string{"espresso", "client", args[0]}, args[1:]...)
	if args[0] != "table" {
		argv = append([]string{"espresso", "client", args[0], "--url", c.url}, args[1:]...)
	}
	err := app.RunContext(ctx, argv)
	if err != nil {
		return out.String() + err.Error(), finish(err)
	}
	return out.String(), 0
}

// want runs a client command, and checks its exit code and that its output contains part.
func (c *clientFixture) want(code int, part string, args ...string) string {
	c.t.Helper()
	out, got := c.run(args...)
	if got != code || !strings.Contains(out, part) {
		c.t.Fatalf("client %v: exit %d, want %d and %q in\n%s", args, got, code, part, out)
	}
	return out
}

func TestClientSubmitsAndFindsATransaction(t *testing.T) {
	w := newClientFixture(t)
	hash := schema.TxHash(payload.Transaction{Namespace: 9, Data: []byte("hello")}.Hash()).String()
	w.want(0, hash+"\n", "submit", "--namespace", "9", "--payload", "0x68656c6c6f")
	w.want(0, hash+"\n", "submit", "--namespace", "9", "--text", "hello")
	w.want(0, "TX~", "submit", "--namespace", "9", "--file", "-")
	go func() {
		for range 3 {
			w.node.Propose()
		}
	}()
	w.want(0, `{"hash":"`+hash+`","height":4}`, "submit", "--namespace", "9", "--text", "hello", "--wait", "20s",
		"--json")
	w.want(0, `"payload": "aGVsbG8="`, "get", "tx", hash)
	w.want(0, "proven: namespace 9 has 2 transactions", "verify", "--tx", hash, "--table", w.table)
}

func TestClientWaitsForFinality(t *testing.T) {
	w := newClientFixture(t)
	hello := schema.TxHash(payload.Transaction{Namespace: 42, Data: []byte("hello")}.Hash()).String()
	by := func(ground string, more ...string) []string {
		return append([]string{"final", "--tx", hello, "--by", ground, "--wait", "300ms"}, more...)
	}
	w.want(0, "final at height 1", by("server")...)
	w.want(0, `"by":"proof","latency":"one consensus decision`, by("proof", "--table", w.table, "--json")...)
	w.want(0, "height 0  0 transactions\nheight 1  1 transactions\nfinal at height 1", by("execution", "--table",
		w.table, "--namespace", "42", "--from", "0")...)

	w.want(1, "not proven", by("proof", "--table", w.stranger)...)
	w.want(1, "no trusted stake table", by("proof")...)
	w.want(1, "--from", by("execution", "--table", w.table)...)
	w.want(1, "at height 1", by("execution", "--table", w.table, "--namespace", "42", "--from", "2")...)
	w.want(1, "--rpc", by("ethereum", "--table", w.table)...)
	w.want(1, "expected server", by("hearsay", "--table", w.table)...)
	w.want(1, "no decided transaction", "final", "--tx", schema.TxHash{1}.String(), "--by", "server", "--wait",
		"100ms")
}

func TestClientVerifies(t *testing.T) {
	w := newClientFixture(t)
	proof := filepath.Join(w.dir, "proof.json")
	at := []string{"verify", "--namespace", "42", "--height", "1"}
	w.want(0, "proven: namespace 42 has 1 transactions", append(at, "--table", w.table, "--save", proof)...)
	w.want(0, `"payload":"aGVsbG8="`, append(at, "--table", w.table, "--whole", "--json")...)
	w.want(0, "proven: namespace 8 has 0 transactions", "verify", "--namespace", "8", "--height", "1", "--table",
		w.table)
	w.want(0, "proven", "verify", "--proof", proof, "--table", w.table)

	w.want(1, "not proven", append(at, "--table", w.stranger)...)
	w.want(1, "not proven", "verify", "--proof", proof, "--table", w.stranger)
	w.want(1, "not decided yet", "verify", "--namespace", "42", "--height", "99", "--table", w.table)
	w.want(1, "no decided transaction", "verify", "--tx", schema.TxHash{1}.String(), "--table", w.table)
	w.want(1, "no trusted stake table", at...)
	w.want(1, "not both", append(at, "--table", w.table, "--deployment", "x")...)
	w.want(1, "--deployment", append(at, "--deployment", filepath.Join(w.dir, "none"))...)
	w.want(1, "--table", append(at, "--table", proof)...)
	w.want(1, "pass --height and --namespace", "verify", "--table", w.table)

	// The namespace cannot be proven yet. Nothing certifies that the payload was erasure-coded correctly, and the
	// client cannot check that itself because the payload is unavailable.
	w.node.Do(func(*apitest.Chain) {
		w.node.Sound = func(types.Hash) bool { return false }
		w.node.Fail = func(method string) error {
			if method == "Payload" {
				return api.ErrUnavailable
			}
			return nil
		}
	})
	w.want(1, "not yet known", append(at, "--table", w.table)...)
}

// A saved proof is verified without a node, so it needs the table of its own epoch instead of the genesis table.
func TestClientVerifiesAProofOfALaterEpochOffline(t *testing.T) {
	c := apitest.NewChain(t, 1, 5, 5, 5, 5)
	c.Epochs.EpochBlocks = types.MinEpochBlocks
	heavier := c.Table(0).Members()
	heavier[0].Weight = 6
	later, err := committee.New(2, types.Hash{2}, heavier)
	if err != nil {
		t.Fatal(err)
	}
	c.Tables[2] = later
	at := c.Epochs.First(2)
	for range at + 2 {
		c.Append()
	}
	w := serveChain(t, c)
	proof, table := filepath.Join(w.dir, "proof.json"), filepath.Join(w.dir, "later.json")
	w.want(0, "proven", "verify", "--namespace", "42", "--height", strconv.FormatUint(uint64(at), 10), "--table",
		w.table, "--save", proof)
	w.want(1, "client table --epoch", "verify", "--proof", proof, "--table", w.table)
	text := w.want(0, later.Commitment().String(), "table", "--url", w.url, "--table", w.table, "--epoch", "2")
	if err := os.WriteFile(table, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	w.want(0, "proven", "verify", "--proof", proof, "--table", table)
	w.want(1, "genesis table", "table", "--url", w.url, "--table", table, "--epoch", "3")
	w.want(1, "not decided yet", "table", "--url", w.url, "--table", w.table, "--epoch", "9")
	w.want(1, "not proven", "table", "--url", w.url, "--table", w.stranger, "--epoch", "2")
}

func TestClientGetsAndWatches(t *testing.T) {
	w := newClientFixture(t)
	for _, args := range [][]string{{"height"}, {"status"}, {"limits"}, {"evidence"}, {"header", "1"}, {"block", "1"},
		{"leaf", "1"}, {"payload", "1"},
		{"checkpoint", "1"}, {"checkpoint", "latest"}, {"namespace", "1", "42"}, {"table"}, {"table", "1"}} {
		out, code := w.run(append([]string{"get"}, args...)...)
		if code != 0 || !json.Valid([]byte(out)) {
			t.Errorf("get %v: exit %d, %q", args, code, out)
		}
	}
	w.want(1, "unknown resource", "get", "everything")
	w.want(1, "missing argument", "get")
	w.want(1, "not decided yet", "get", "block", "77")
	w.want(1, "is not a number", "get", "block", "../../status")

	w.want(0, "height 1  BLOCK~", "watch", "--namespace", "42", "--from", "0", "--count", "3", "--table", w.table)
	w.want(0, "1 transactions (unverified)", "watch", "--namespace", "42", "--from", "0", "--count", "3")
	w.want(0, "height 2  BLOCK~", "watch", "--count", "1")
	w.want(0, `"commitment"`, "table", "--table", w.table)
}

func TestClientRejectsBadInput(t *testing.T) {
	w := newClientFixture(t)
	w.want(1, "exactly one", "submit", "--namespace", "1")
	w.want(1, "exactly one", "submit", "--namespace", "1", "--text", "a", "--payload", "0x00")
	w.want(1, "must be 0x", "submit", "--namespace", "1", "--payload", "hello")
	w.want(1, "must be 0x", "submit", "--namespace", "1", "--payload", "0x0")
	w.want(1, "--file", "submit", "--namespace", "1", "--file", filepath.Join(w.dir, "none"))
	w.want(1, "Split", "submit", "--namespace", "1", "--text", strings.Repeat("x", 300<<10))
	w.want(1, "--url", "get", "--url", "nowhere", "height")
	w.url = "http://127.0.0.1:1"
	w.want(2, "request to http://127.0.0.1:1 failed", "get", "height")
}
