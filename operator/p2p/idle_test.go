package p2p_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/network"

	"github.com/espresso-avs/espresso/operator/p2p"
)

var echoProtocol = p2p.Protocol{Name: "echo", MaxRequest: 1 << 20, MaxResponse: 1 << 20, Timeout: 20 * time.Second,
	Concurrent: 8, PerPeer: 8, Rate: 10_000}

// serving starts operator 1 with a handler for one request protocol.
func (cl *cluster) serving(t *testing.T, p p2p.Protocol, serve p2p.Serve) *replica {
	t.Helper()
	cfg, b := cl.config(t, 1, nil)
	var err error
	if b.Network, err = p2p.New(cfg); err != nil {
		t.Fatal(err)
	}
	b.Handle(p, serve)
	b.run(t)
	return b
}

// asking starts operator 0, and connects it to b.
func (cl *cluster) asking(t *testing.T, b *replica) *replica {
	t.Helper()
	a := cl.start(t, 0, nil)
	introduce(t, a, b)
	eventually(t, "connected", func() bool { return a.Connected() == 1 })
	return a
}

func serveEcho(_ context.Context, _ p2p.Caller, request []byte) ([]byte, error) { return request, nil }

// A client may only reuse a stream if the server sent the extra byte that offers it. Version 0.1.0 does not send that
// byte, and closes the stream after its response.
func TestRequestReusesStreamOnlyIfOffered(t *testing.T) {
	for offer, want := range map[string]int32{"": 3, "\x01": 1} {
		w := newCluster(t, 2)
		a, peer := w.start(t, 0, nil), w.newAttacker(t)
		var streams atomic.Int32
		peer.SetStreamHandler(p2p.ProtocolID(domain, "request/echo"), func(s network.Stream) {
			defer s.Close()
			streams.Add(1)
			for request := make([]byte, 5); ; {
				if _, err := io.ReadFull(s, request); err != nil {
					return
				}
				if _, err := io.WriteString(s, "\x00"+string(request)+offer); err != nil || offer == "" {
					return
				}
			}
		})
		peer.listen(func(network.Stream) {})
		peer.join(a, w, 1)
		eventually(t, "connected", func() bool { return a.Connected() == 1 })
		for i := range byte(3) {
			if got, err := a.Request(t.Context(), operatorAddress(1), echoProtocol, []byte{i}); err != nil ||
				!bytes.Equal(got, []byte{i}) {
				t.Fatalf("request %d: %v, %v", i, got, err)
			}
		}
		if streams.Load() != want {
			t.Errorf("offer %q: %d streams, want %d", offer, streams.Load(), want)
		}
	}
}

func TestIdleStreamsAreBounded(t *testing.T) {
	w := newCluster(t, 3)
	b, peer := w.serving(t, echoProtocol, serveEcho), w.newAttacker(t)
	peer.listen(func(network.Stream) {})
	peer.join(b, w, 2)
	offers := func(s network.Stream) bool {
		if _, err := s.Write([]byte{0, 0, 0, 1, 'x'}); err != nil {
			t.Fatal(err)
		}
		got, err := io.ReadAll(io.LimitReader(s, 7))
		if err != nil || !bytes.HasPrefix(got, []byte{0, 0, 0, 0, 1, 'x'}) {
			t.Fatalf("%v, %v", got, err)
		}
		return len(got) == 7
	}
	var last network.Stream
	for i := range p2p.MaxIdle {
		if last = peer.stream(b, "request/echo"); !offers(last) {
			t.Fatalf("stream %d is not offered", i)
		}
	}
	if offers(peer.stream(b, "request/echo")) {
		t.Error("one stream too many is offered")
	}
	if !offers(last) {
		t.Error("a stream loses its place with its second request")
	}
	_ = last.Reset()
	eventually(t, "its place is free", func() bool { return offers(peer.stream(b, "request/echo")) })
}

func TestRequestDiscardsLateResponseAfterCancel(t *testing.T) {
	w := newCluster(t, 2)
	ctx, cancel := context.WithCancel(t.Context())
	gone := make(chan struct{})
	a := w.asking(t, w.serving(t, echoProtocol, func(_ context.Context, _ p2p.Caller, b []byte) ([]byte, error) {
		if string(b) == "late" {
			cancel()
			<-gone
		}
		return b, nil
	}))
	echo := func(text string) {
		if got, err := a.Request(t.Context(), operatorAddress(1), echoProtocol, []byte(text)); string(got) != text {
			t.Errorf("%q for %q, %v", got, text, err)
		}
	}
	echo("before")
	if _, err := a.Request(ctx, operatorAddress(1), echoProtocol, []byte("late")); err == nil {
		t.Error("a cancelled request was answered")
	}
	close(gone)
	echo("after")
}

func TestRequestLargerThanWindowReturnsErrBusy(t *testing.T) {
	w, p := newCluster(t, 2), echoProtocol
	p.Rate, p.MaxRequest = 1, 4<<20
	a := w.asking(t, w.serving(t, p, func(context.Context, p2p.Caller, []byte) ([]byte, error) { return nil, nil }))
	// Wait for two ErrBusy rejections in a row. The first closes the reused stream, so the second happens on a new one.
	for size, rejected := 1, 0; rejected < 2; size = p.MaxRequest {
		switch _, err := a.Request(t.Context(), operatorAddress(1), p, make([]byte, size)); {
		case errors.Is(err, p2p.ErrBusy):
			rejected++
		case err != nil:
			t.Fatal(err)
		default:
			rejected = 0
		}
	}
}
