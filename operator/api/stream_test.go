package api_test

import (
	"bufio"
	"context"
	"encoding/json"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// open starts a stream and returns a channel of its lines.
func (f *fixture) open(path string) <-chan string {
	f.t.Helper()
	ctx, cancel := context.WithTimeout(f.t.Context(), 2*time.Minute)
	f.t.Cleanup(cancel)
	r, err := http.NewRequestWithContext(ctx, "GET", f.base+path, nil)
	if err != nil {
		f.t.Fatal(err)
	}
	response, err := f.client.Do(r)
	if err != nil {
		f.t.Fatal(err)
	}
	if response.StatusCode != 200 || response.Header.Get("Content-Type") != "application/x-ndjson" {
		f.t.Fatalf("%s: %s", path, response.Status)
	}
	out := make(chan string)
	go func() {
		defer close(out)
		defer response.Body.Close()
		lines := bufio.NewScanner(response.Body)
		lines.Buffer(nil, 1<<20)
		for lines.Scan() {
			select {
			case out <- lines.Text():
			case <-ctx.Done():
				return
			}
		}
	}()
	return out
}

// next decodes the next line that is not a heartbeat.
func next(t *testing.T, lines <-chan string, into any) {
	t.Helper()
	for text := range lines {
		if text == "" {
			continue
		}
		if err := json.Unmarshal([]byte(text), into); err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		return
	}
	t.Fatal("the stream ended")
}

func TestStreamsGiveEveryHeightInOrder(t *testing.T) {
	w := start(t, limits())
	headers, blocks := w.open("/v0/availability/stream/headers/0"), w.open("/v0/availability/stream/blocks/2")
	spaces, txs := w.open("/v0/availability/stream/blocks/0/namespace/42"),
		w.open("/v0/availability/stream/transactions/0/namespace/42")
	var h schema.Header
	for want := range uint64(4) {
		if next(t, headers, &h); h.Fields.Height != want {
			t.Fatalf("height %d, want %d", h.Fields.Height, want)
		}
	}
	w.node.Do(func(c *apitest.Chain) { c.Append(tx(42, "new")) })
	w.node.Do(func(c *apitest.Chain) { c.Append() })
	if next(t, headers, &h); h.Fields.Height != 4 {
		t.Fatalf("height %d after the chain grew", h.Fields.Height)
	}
	var b schema.Block
	for want := uint64(2); want < 6; want++ {
		if next(t, blocks, &b); b.Header.Fields.Height != want {
			t.Fatalf("block %d, want %d", b.Header.Fields.Height, want)
		}
	}
	var n schema.StreamedNamespace
	for want, count := range []int{0, 2, 0, 1, 0, 1} {
		if next(t, spaces, &n); n.Height != uint64(want) || len(n.Transactions) != count || n.Proof == nil ||
			n.Proof.Height != n.Height {
			t.Fatalf("height %d with %d transactions, want %d with %d", n.Height, len(n.Transactions), want, count)
		}
		n = schema.StreamedNamespace{}
	}
	for _, want := range []string{"hello", "world", "", "new"} {
		var d schema.TransactionData
		if next(t, txs, &d); want != "" && string(d.Transaction.Payload) != want {
			t.Fatalf("%q, want %q", d.Transaction.Payload, want)
		}
	}
}

func TestEvidenceIsStreamedAtOnce(t *testing.T) {
	w := start(t, limits())
	found := func(id byte) {
		w.node.Do(func(*apitest.Chain) {
			w.node.Cases = append(w.node.Cases, api.Evidence{ID: types.Hash{id}, Bytes: []byte{id}})
		})
	}
	found(1)
	lines := w.open("/v0/evidence/stream")
	for id := byte(1); id <= 3; id++ {
		var e schema.Evidence
		if next(t, lines, &e); e.ID != (types.Hash{id}) || len(e.Bytes) != 1 {
			t.Fatalf("case %d is %+v", id, e)
		}
		found(id + 1)
	}
}

// The request timeout must not end a stream that only sends heartbeats.
func TestStreamOutlivesRequestTimeout(t *testing.T) {
	l := limits()
	l.Request, l.Header = 300*time.Millisecond, 300*time.Millisecond
	inVirtualTime(t, l, func(t *testing.T, w *fixture) {
		lines := w.open("/v0/availability/stream/headers/4")
		for range 40 { // 40 heartbeats, 20 ms apart, take longer than the request timeout
			if text, ok := <-lines; !ok || text != "" {
				t.Fatalf("%q, open %t", text, ok)
			}
		}
		w.node.Do(func(c *apitest.Chain) { c.Append() })
		var h schema.Header
		if next(t, lines, &h); h.Fields.Height != 4 {
			t.Fatalf("height %d", h.Fields.Height)
		}
	})
}

func TestStreamsAreCounted(t *testing.T) {
	l := limits()
	l.Streams = 2
	w := start(t, l)
	w.open("/v0/availability/stream/headers/4")
	w.open("/v0/availability/stream/headers/4")
	w.refused("GET", "/v0/availability/stream/headers/4", "", "", 429, schema.ReasonStreams)
}

// Connections above the limit are closed immediately, and closed ones free up capacity.
func TestConnectionsAreCounted(t *testing.T) {
	l := limits()
	l.ClientConns = 2
	w := start(t, l)
	dial := func() net.Conn {
		t.Helper()
		c, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", strings.TrimPrefix(w.base, "http://"))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close() })
		return c
	}
	served := func(c net.Conn) bool {
		_ = c.SetDeadline(time.Now().Add(time.Minute))
		if _, err := c.Write([]byte("GET /healthcheck HTTP/1.1\r\nHost: x\r\n\r\n")); err != nil {
			return false
		}
		_, err := bufio.NewReader(c).ReadString('\n')
		return err == nil
	}
	first, second := dial(), dial()
	if !served(first) || !served(second) {
		t.Fatal("not served below the limit")
	}
	if served(dial()) {
		t.Fatal("served above the limit")
	}
	_ = first.Close()
	for ctx := t.Context(); !served(dial()); {
		if ctx.Err() != nil {
			t.Fatal("no room was made")
		}
	}
}

// Blocks without matching transactions arrive faster than heartbeats are due. They must not delay the heartbeats.
func TestStreamSendsHeartbeatsForIdleNamespace(t *testing.T) {
	l := limits()
	l.Heartbeat = 50 * time.Millisecond
	inVirtualTime(t, l, func(t *testing.T, w *fixture) {
		lines := w.open("/v0/availability/stream/transactions/4/namespace/4711")
		ctx, cancel := context.WithCancel(t.Context())
		var blocks sync.WaitGroup
		defer blocks.Wait()
		defer cancel()
		blocks.Go(func() {
			for tick := time.NewTicker(10 * time.Millisecond); ctx.Err() == nil; <-tick.C {
				w.node.Do(func(c *apitest.Chain) { c.Append() })
			}
		})
		for range 5 {
			if text, ok := <-lines; !ok || text != "" {
				t.Fatalf("%q, open %t", text, ok)
			}
		}
	})
}
