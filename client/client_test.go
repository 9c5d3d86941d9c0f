package client_test

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

var errEnough = errors.New("enough")

// follow collects a namespace's blocks, starting at height from, until the requested number has been delivered.
func follow(t *testing.T, c *client.Client, v *client.Verifier, from types.Height,
	blocks int) (heights []types.Height, data []string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	err := c.Follow(ctx, v, from, 42, func(n *client.Namespace) error {
		heights, data = append(heights, n.Height), append(data, textsOf(n)...)
		if len(heights) == blocks {
			return errEnough
		}
		return nil
	})
	if !errors.Is(err, errEnough) {
		t.Fatalf("after %v: %v", heights, err)
	}
	return heights, data
}

func upTo(from, to types.Height) (out []types.Height) {
	for h := from; h <= to; h++ {
		out = append(out, h)
	}
	return out
}

// A node or a proxy can close an idle connection just as the client reuses it. The client must then resend the request
// on a new connection.
func TestSubmitRetriesOnClosedIdleConnection(t *testing.T) {
	c := chain(t)
	n := serve(t, node(c))
	to, err := url.Parse(n.URL)
	if err != nil {
		t.Fatal(err)
	}
	proxy := httputil.NewSingleHostReverseProxy(to)
	var asked atomic.Int32
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if asked.Add(1) != 2 {
			proxy.ServeHTTP(w, r)
			return
		}
		conn, _, err := http.NewResponseController(w).Hijack()
		if err == nil {
			err = conn.Close()
		}
		if err != nil {
			t.Error(err)
		}
	}))
	defer front.Close()
	d := dial(t, front.URL)
	for range 2 {
		if _, err := d.Submit(t.Context(), 9, []byte("once")); err != nil {
			t.Fatal(err)
		}
	}
	if n := asked.Load(); n != 3 {
		t.Errorf("%d requests, want 3", n)
	}
}

func TestSubmitIsSafeToRepeat(t *testing.T) {
	c := chain(t)
	n := node(c)
	d := dial(t, serve(t, n).URL)
	want := tx(9, "once").Hash()
	for range 2 {
		if h, err := d.Submit(t.Context(), 9, []byte("once")); err != nil || h != want {
			t.Fatalf("%v", err)
		}
	}
	n.Propose()
	n.Propose()
	if h, err := d.Submit(t.Context(), 9, []byte("once")); err != nil || h != want {
		t.Fatalf("after the decision: %v", err)
	}
	found, err := d.Transaction(t.Context(), want)
	if err != nil || string(found.Transaction.Payload) != "once" {
		t.Fatalf("%v", err)
	}
	var apiErr *client.Error
	if _, err := d.Submit(t.Context(), 9, make([]byte, 300<<10)); !errors.As(err, &apiErr) || apiErr.Status != 413 ||
		!strings.Contains(err.Error(), "Split") {
		t.Fatalf("too large: %v", err)
	}
}

// The chain grows while the client follows it.
func TestFollowDeliversEveryHeightOnce(t *testing.T) {
	c := chain(t)
	n := node(c)
	d := dial(t, serve(t, n).URL)
	grown := make(chan struct{})
	go func() {
		defer close(grown)
		for i := range 12 {
			n.Do(func(c *apitest.Chain) {
				if i%4 == 3 {
					c.SkipView()
				}
				c.Append(tx(42, string(rune('a'+i))), tx(3, "other"))
			})
		}
	}()
	heights, data := follow(t, d, verifier(c), 0, 16)
	<-grown
	if !slices.Equal(heights, upTo(0, 15)) {
		t.Fatalf("heights %v", heights)
	}
	if got := strings.Join(append(data[:2:2], data[3:]...), ""); got != "helloworldabcdefghi" {
		t.Fatalf("transactions %q", got)
	}
}

// proxy starts a proxy for target that can modify or truncate responses, and returns its URL.
func proxy(t *testing.T, target string, change func(http.ResponseWriter, *http.Request, http.Handler)) string {
	t.Helper()
	to, err := url.Parse(target)
	if err != nil {
		t.Fatal(err)
	}
	through := httputil.NewSingleHostReverseProxy(to)
	through.FlushInterval = -1
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		change(w, r, through)
	}))
	t.Cleanup(server.CloseClientConnections)
	t.Cleanup(server.Close)
	return server.URL
}

// cuttingWriter aborts a streamed HTTP response after a set number of lines.
type cuttingWriter struct {
	http.ResponseWriter
	lines int
}

func (c *cuttingWriter) Write(b []byte) (int, error) {
	for line := range bytes.Lines(b) {
		if c.lines == 0 {
			panic(http.ErrAbortHandler)
		}
		if _, err := c.ResponseWriter.Write(line); err != nil {
			return 0, err
		}
		if err := http.NewResponseController(c.ResponseWriter).Flush(); err != nil {
			return 0, err
		}
		if bytes.HasSuffix(line, []byte("\n")) {
			c.lines--
		}
	}
	return len(b), nil
}

func (c *cuttingWriter) Unwrap() http.ResponseWriter { return c.ResponseWriter }

func TestFollowResumesAfterCuts(t *testing.T) {
	c := chain(t)
	for range 10 {
		c.Append(tx(42, "x"))
	}
	var asked atomic.Int64
	cut := proxy(t, serve(t, node(c)).URL, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		asked.Add(1)
		next.ServeHTTP(&cuttingWriter{w, 3}, r)
	})
	heights, _ := follow(t, dial(t, cut), verifier(c), 0, 12)
	if !slices.Equal(heights, upTo(0, 11)) || asked.Load() < 4 {
		t.Fatalf("heights %v in %d streams", heights, asked.Load())
	}
}

// Wrong heights, payloads, proofs or hashes may delay the client, but never change its results.
func TestClientFailsOverFromDishonestNode(t *testing.T) {
	c := chain(t)
	honest := serve(t, node(c)).URL
	other := apitest.NewChain(t, 99, 5, 5, 5, 5) // a chain with different operators
	for range 6 {
		other.Append(tx(42, "forged"))
	}
	forged := serve(t, node(other)).URL
	for name, liar := range map[string]string{
		"another chain": forged,
		"skips a height": proxy(t, honest, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
			r.URL.Path = strings.Replace(r.URL.Path, "/blocks/0/", "/blocks/1/", 1)
			r.URL.Path = strings.Replace(r.URL.Path, "/block/1/", "/block/3/", 1)
			next.ServeHTTP(w, r)
		}),
		"another namespace": proxy(t, honest, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
			r.URL.Path = strings.Replace(r.URL.Path, "/namespace/42", "/namespace/7", 1)
			next.ServeHTTP(w, r)
		}),
		"no proof": proxy(t, honest, func(w http.ResponseWriter, r *http.Request, _ http.Handler) {
			_, _ = w.Write([]byte(`{"height":0,"proof":null,"transactions":[]}` + "\n"))
		}),
		"garbage": proxy(t, honest, func(w http.ResponseWriter, r *http.Request, _ http.Handler) {
			_, _ = w.Write([]byte("<html>\x00\xff\n\n\n"))
		}),
		"an error line": proxy(t, honest, func(w http.ResponseWriter, r *http.Request, _ http.Handler) {
			_, _ = w.Write([]byte(`{"error":"x","reason":"internal","hint":"y"}` + "\n"))
		}),
		"nobody there": "http://127.0.0.1:1",
	} {
		t.Run(name, func(t *testing.T) {
			var notices atomic.Int64
			d, err := client.New([]string{liar, honest}, client.WithPause(time.Millisecond),
				client.WithNotice(func(error) { notices.Add(1) }))
			if err != nil {
				t.Fatal(err)
			}
			n, err := d.Verified(t.Context(), verifier(c), 1, 42)
			if err != nil || !reflect.DeepEqual(textsOf(n), []string{"hello", "world"}) {
				t.Fatalf("verified: %v", err)
			}
			d, err = client.New([]string{liar, honest}, client.WithPause(time.Millisecond),
				client.WithNotice(func(error) { notices.Add(1) }))
			if err != nil {
				t.Fatal(err)
			}
			heights, data := follow(t, d, verifier(c), 0, 3)
			if !slices.Equal(heights, upTo(0, 2)) || !slices.Equal(data, []string{"hello", "world"}) ||
				notices.Load() == 0 {
				t.Fatalf("followed %v %v with %d notices", heights, data, notices.Load())
			}
		})
	}
	if _, err := dial(t, forged).Verified(t.Context(), verifier(c), 1, 42); !errors.Is(err, client.ErrProof) {
		t.Fatalf("the strangers' chain alone: %v", err)
	}
}

func TestSubmitRejectsWrongHash(t *testing.T) {
	liar := proxy(t, "http://127.0.0.1:1", func(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
		_, _ = w.Write([]byte(`"` + schema.TxHash{1}.String() + `"`))
	})
	if _, err := dial(t, liar).Submit(t.Context(), 1, []byte("x")); err == nil {
		t.Fatal("believed")
	}
}

// A height whose payload is temporarily unavailable must be retried, not skipped.
func TestFollowWaitsForAPayload(t *testing.T) {
	c := chain(t)
	n := node(c)
	var tries atomic.Int64
	n.Fail = func(method string) error {
		if method == "Prove" && tries.Add(1) < 4 {
			return api.ErrUnavailable
		}
		return nil
	}
	heights, _ := follow(t, dial(t, serve(t, n).URL), verifier(c), 0, 3)
	if !slices.Equal(heights, upTo(0, 2)) || tries.Load() < 4 {
		t.Fatalf("heights %v after %d tries", heights, tries.Load())
	}
}

func TestHeadersStream(t *testing.T) {
	c := chain(t)
	var got []types.Hash
	err := dial(t, serve(t, node(c)).URL).Headers(t.Context(), 1, func(h *schema.Header) error {
		w := h.Words()
		if got = append(got, w.Hash()); len(got) == 3 {
			return errEnough
		}
		return nil
	})
	if !errors.Is(err, errEnough) || got[0] != c.Blocks[1].Hash() || got[2] != c.Blocks[3].Hash() {
		t.Fatalf("%v", err)
	}
}

func TestNewRejectsInvalidURLs(t *testing.T) {
	for _, urls := range [][]string{nil, {""}, {"localhost:1"}, {"ftp://x"}, {"http://"}, {"http://ok", "://"}} {
		if _, err := client.New(urls); err == nil {
			t.Errorf("%q was taken", urls)
		}
	}
}

func TestStreamReportsOutageAndRecoveryOnce(t *testing.T) {
	c := chain(t)
	var tries atomic.Int64
	unreachable := proxy(t, serve(t, node(c)).URL, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if tries.Add(1) <= 5 {
			panic(http.ErrAbortHandler)
		}
		next.ServeHTTP(w, r)
	})
	var reported []string
	d, err := client.New([]string{unreachable}, client.WithPause(time.Millisecond), client.WithNotice(func(err error) {
		reported = append(reported, err.Error())
	}))
	if err != nil {
		t.Fatal(err)
	}
	if heights, _ := follow(t, d, verifier(c), 0, 3); !slices.Equal(heights, upTo(0, 2)) {
		t.Fatal(heights)
	}
	if len(reported) != 2 || !strings.Contains(reported[1], "has resumed") {
		t.Errorf("told %q", reported)
	}
}
