package cocoa_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/cocoa"
	"github.com/espresso-avs/espresso/operator/cocoa/client"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// lyingProxy returns a proxy for an honest relay that modifies every payload response.
func lyingProxy(t *testing.T, honest *cocoa.Server, change func(b []byte) []byte) string {
	t.Helper()
	target, err := url.Parse("http://" + honest.Addr())
	must(t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ModifyResponse = func(r *http.Response) error {
		if !strings.HasPrefix(r.Request.URL.Path, wire.PathPayloads) || r.StatusCode != http.StatusOK {
			return nil
		}
		b, err := io.ReadAll(r.Body)
		if err != nil {
			return err
		}
		b = change(b)
		r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(b)), int64(len(b))
		r.Header.Set("Content-Length", strconv.Itoa(len(b)))
		return nil
	}
	s := httptest.NewServer(proxy)
	t.Cleanup(s.Close)
	return s.URL
}

// This checks claim 3 in docs/internals/tiramisu.md for relays. The client never returns wrong data, and returns the
// right data if one relay is honest.
func TestClientNeverReturnsDataFromLyingRelay(t *testing.T) {
	w := newFixture(t, 10, 20, 30, 40)
	honest, _ := w.relay(config(t.TempDir()))
	p, other := w.payload(0, 9_000), w.payload(0, 9_000)
	for _, x := range []*testPayload{p, other} {
		must(t, w.client(0, honest.URL()).Upload(t.Context(), 0, x.claim.Commitment, x.doc))
	}
	_, proofOfOther := do(t, http.MethodGet, honest.URL()+other.path()+"/namespaces/5", nil, nil)
	lies := map[string]func(b []byte) []byte{
		"nothing":       func([]byte) []byte { return nil },
		"half":          func(b []byte) []byte { return b[:len(b)/2] },
		"one less":      func(b []byte) []byte { return b[:len(b)-1] },
		"one more":      func(b []byte) []byte { return append(b, 0) },
		"far too much":  func(b []byte) []byte { return make([]byte, 4<<20) },
		"other payload": func([]byte) []byte { return wire.EncodeDocument(other.doc) },
		"other proof":   func([]byte) []byte { return proofOfOther },
		"empty payload": func([]byte) []byte { return wire.EncodeDocument(&wire.Document{}) },
		"huge table":    func(b []byte) []byte { binary.BigEndian.PutUint32(b[1:], 1<<31); return b },
		// This changes the first namespace's transaction count, which the commitment covers through the namespace
		// table's hash.
		"another count": func(b []byte) []byte { b[20]++; return b },
	}
	size := len(wire.EncodeDocument(p.doc))
	for at := 0; at < size; at += 1 + size/61 { // flip a bit in the version, table, payload and proof
		lies["flip at "+strconv.Itoa(at)] = func(b []byte) []byte { b[min(at, len(b)-1)] ^= 1 << (at % 8); return b }
	}
	for name, lie := range lies {
		url := lyingProxy(t, honest, lie)
		alone, both := w.client(1, url), w.client(1, url, honest.URL())
		if d, err := alone.Document(t.Context(), 0, p.claim, nil); err == nil {
			t.Errorf("%s: the client took a document of %d bytes", name, len(d.Payload))
		} else if !errors.Is(err, client.ErrMismatch) {
			t.Errorf("%s: %v", name, err)
		}
		if up, _ := alone.Up(); up != 0 {
			t.Errorf("%s: the liar is asked again at once", name)
		}
		if d, err := both.Document(t.Context(), 0, p.claim, nil); err != nil || !bytes.Equal(d.Payload, p.doc.Payload) {
			t.Errorf("%s: with an honest relay beside it: %v", name, err)
		}
		alone, both = w.client(1, url), w.client(1, url, honest.URL())
		if ns, err := alone.Namespace(t.Context(), 0, p.claim, 5); err == nil {
			t.Errorf("%s: the client took a namespace of %d bytes", name, len(ns.Data))
		}
		if ns, err := both.Namespace(t.Context(), 0, p.claim, 5); err != nil || len(ns.Data) != 3004 {
			t.Errorf("%s: with an honest relay beside it: %v", name, err)
		}
	}
}

// Get returns exactly what Put uploaded, reports missing data as unavailable, and skips a dishonest relay.
func TestClientImplementsAvailabilityRelay(t *testing.T) {
	w := newFixture(t, 10, 20, 30, 40)
	honest, _ := w.relay(config(t.TempDir()))
	p := w.payload(1, 9_000)
	document := wire.EncodeDocument(p.doc)
	must(t, w.client(0, honest.URL()).Put(t.Context(), 1, p.claim.Commitment, document))
	lie := lyingProxy(t, honest, func(b []byte) []byte { b[len(b)-1] ^= 1; return b })
	for _, relays := range [][]string{{honest.URL()}, {lie, honest.URL()}} {
		c := w.client(1, relays...)
		if got, err := c.Get(t.Context(), p.claim.Commitment, len(document)); err != nil ||
			!bytes.Equal(got, document) {
			t.Errorf("%d relays: %v", len(relays), err)
		}
		if _, err := c.Get(t.Context(), types.Hash{1}, len(document)); !errors.Is(err, availability.ErrUnavailable) {
			t.Errorf("%d relays, a payload that is not there: %v", len(relays), err)
		}
	}
	if _, err := w.client(1, honest.URL()).Get(t.Context(), p.claim.Commitment, len(document)-1); !errors.Is(err,
		client.ErrMismatch) {
		t.Errorf("an answer above the limit: %v", err)
	}
}

// frameServer is a relay that pushes the given frames, one per connection.
type frameServer struct {
	*httptest.Server
	frames  chan []byte
	streams atomic.Int64 // connections that waited for a frame
}

func newFrameServer(t *testing.T) *frameServer {
	t.Helper()
	s := &frameServer{frames: make(chan []byte, 1)}
	s.Server = httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case wire.PathChallenge:
			_, _ = io.WriteString(rw, `{"relay":"`+s.URL+`","challenge":"`+types.Hash{1}.String()+`"}`)
		case wire.PathSessions:
			_, _ = io.WriteString(rw, `{"token":"x","expires":9999999999}`)
		case wire.PathStream:
			s.streams.Add(1)
			select {
			case b := <-s.frames:
				_, _ = rw.Write(append([]byte{wire.Version}, b...))
				_ = http.NewResponseController(rw).Flush()
				<-r.Context().Done() // wait for the client to disconnect, which it must do after an invalid frame
			case <-r.Context().Done():
			}
		}
	}))
	t.Cleanup(s.Close)
	return s
}

// spoiledFrames returns variants of a share frame with wrong lengths, kinds and sizes. Others have a bit flipped in the
// commitment, size, table hash, share header, shards or proof.
func spoiledFrames(frame []byte, shareSize int) [][]byte {
	spoil := func(f func(b []byte)) []byte {
		b := bytes.Clone(frame)
		f(b)
		return b
	}
	huge, large := savoiardi.Claim{Commitment: types.Hash{1}, Size: 1 << 40}, savoiardi.Claim{Commitment: types.Hash{1},
		Size: 1<<20 + 1}
	lies := [][]byte{
		spoil(func(b []byte) { binary.BigEndian.PutUint32(b[1:], 1<<31) }),
		spoil(func(b []byte) { b[0] = 9 }),
		append(wire.ShareFrame(0, huge, 4), 1, 2, 3, 4),
		append(wire.ShareFrame(0, large, shareSize), frame[len(frame)-shareSize:]...),
		wire.AppendFrame(nil, wire.KindShare, frame[wire.FrameHead:len(frame)-1]),
	}
	for at := wire.FrameHead + 8; at < len(frame); at += 1 + len(frame)/23 {
		lies = append(lies, spoil(func(b []byte) { b[at] ^= 0x40 }))
	}
	return lies
}

// If a relay modifies a pushed share, the share is not accepted and the stream is closed.
func TestSubscribeRejectsCorruptedShares(t *testing.T) {
	w := newFixture(t, 10, 20, 30, 40)
	honest, _ := w.relay(config(t.TempDir()))
	p := w.payload(0, 9_000)
	probe := w.subscribe(1, honest.URL())
	until(t, "a subscriber", func() bool { return gauge(t, honest, "espresso_cocoa_subscribers") == "1" })
	must(t, w.client(0, honest.URL()).Upload(t.Context(), 0, p.claim.Commitment, p.doc))
	good := wait(t, probe.shares)
	frame := append(wire.ShareFrame(0, good.Claim, len(good.Bytes)), good.Bytes...)

	liar := newFrameServer(t)
	sink := w.subscribe(1, liar.URL)
	for i, lie := range spoiledFrames(frame, len(good.Bytes)) {
		before := liar.streams.Load()
		liar.frames <- lie
		until(t, "the client cuts lie "+strconv.Itoa(i), func() bool {
			w.clock.add(60e9)
			return liar.streams.Load() > before
		})
		if len(sink.shares) != 0 {
			t.Fatalf("lie %d was taken: %x", i, lie[:64])
		}
	}
	liar.frames <- frame
	if got := wait(t, sink.shares); got.Claim != p.claim {
		t.Error("the honest frame after them did not arrive")
	}
}

// A relay that accepts connections and never responds only delays a read by the hedge delay, not by the one-minute
// timeout.
func TestClientHedgesAroundHangingRelay(t *testing.T) {
	w := newFixture(t, 10, 20, 30, 40)
	honest, _ := w.relay(config(t.TempDir()))
	dead, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { _ = dead.Close() })
	gone, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	must(t, gone.Close())

	p := w.payload(0, 9_000)
	c := w.client(1, "http://"+gone.Addr().String(), "http://"+dead.Addr().String(), honest.URL())
	must(t, w.client(0, honest.URL()).Upload(t.Context(), 0, p.claim.Commitment, p.doc))
	ctx, cancel := context.WithTimeout(t.Context(), timeout/2)
	defer cancel()
	if _, err := c.Document(ctx, 0, p.claim, nil); err != nil {
		t.Fatal(err)
	}
	if up, _ := c.Up(); up != 1 {
		t.Errorf("%d relays are asked next, want the one that answered", up)
	}
	w.clock.add(timeout)
	if up, _ := c.Up(); up != 3 {
		t.Errorf("%d relays after their rest: they must come back on their own", up)
	}

	none := w.client(1, "http://"+gone.Addr().String())
	if _, err := none.Document(ctx, 0, p.claim, nil); err == nil || errors.Is(err, client.ErrNoRelay) {
		t.Errorf("a relay that is gone: %v", err)
	}
	if _, err := none.Document(ctx, 0, p.claim, nil); !errors.Is(err, client.ErrNoRelay) {
		t.Errorf("while it rests: %v, want ErrNoRelay at once", err)
	}
	// The second relay accepts the upload.
	must(t, w.client(0, "http://"+gone.Addr().String(), honest.URL()).Upload(ctx, 0, p.claim.Commitment, p.doc))
}
