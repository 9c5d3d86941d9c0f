package p2p

import (
	"bytes"
	"errors"
	"io"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

func TestQueueDropsOldestWhenFull(t *testing.T) {
	q := newQueue(3, 100)
	dropped := 0
	for i := range 5 {
		dropped += q.push([]byte{byte(i)})
	}
	if got := q.take(nil, 1000); dropped != 2 || len(got) != 3 || got[0][0] != 2 || got[2][0] != 4 {
		t.Errorf("dropped %d, kept %v", dropped, got)
	}
	q.push(make([]byte, 60))
	if n := q.push(make([]byte, 60)); n != 1 || q.len() != 1 {
		t.Errorf("by bytes: dropped %d, kept %d", n, q.len())
	}
	if n := q.push(make([]byte, 200)); n != 1 || q.len() != 1 {
		t.Errorf("a frame above the bound stands alone: dropped %d, kept %d", n, q.len())
	}
	if got := q.take(nil, 10); len(got) != 1 || q.len() != 0 || q.bytes != 0 {
		t.Errorf("take gave %d and left %d, %d bytes", len(got), q.len(), q.bytes)
	}
	if got := q.take(nil, 10); len(got) != 0 {
		t.Errorf("an empty queue gave %d", len(got))
	}
}

type memory struct{ io.Reader }

func (memory) SetReadDeadline(time.Time) error { return nil }

func FuzzFrame(f *testing.F) {
	f.Add(appendFrame(appendFrame(nil, []byte("one")), []byte("two")))
	f.Add([]byte{0, 0, 0, 0})
	f.Add([]byte{0xFF, 0xFF, 0xFF, 0xFF, 1})
	f.Fuzz(func(t *testing.T, b []byte) {
		const limit = 1 << 10
		l := DefaultLimits()
		r := newFrameReader(memory{bytes.NewReader(b)}, &l)
		var back []byte
		for {
			body, err := r.next(limit)
			if err != nil {
				if errors.Is(err, io.EOF) && !bytes.Equal(back, b) {
					t.Errorf("frames %x of %x", back, b)
				}
				return
			}
			if len(body) == 0 || len(body) > limit {
				t.Fatalf("frame of %d bytes", len(body))
			}
			back = appendFrame(back, body)
		}
	})
}

func FuzzProof(f *testing.F) {
	p := proof{1, types.Address{2}, 3, types.Signature{4}}
	f.Add(p.encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		if p, err := decodeProof(b); err == nil && !bytes.Equal(p.encode(), b) {
			t.Error("proof does not round-trip")
		}
	})
}

func FuzzAnswer(f *testing.F) {
	f.Add([]byte{statusOK, 0, 0, 0, 1, 7})
	f.Add([]byte{statusRefused, 0, 0, 0, 0})
	f.Fuzz(func(t *testing.T, b []byte) {
		body, err := readResponse(bytes.NewReader(b), 1<<10)
		if err == nil && (len(body) > 1<<10 || !bytes.HasPrefix(b[5:], body)) {
			t.Errorf("answer %x of %x", body, b)
		}
	})
}

func FuzzSocket(f *testing.F) {
	for _, s := range []string{"127.0.0.1:9100", "[::1]:1", "example.org:80", "/ip4/192.0.2.1/tcp/9100",
		"/dns4/a.example/tcp/1",
		"/ip6/::1/tcp/1/p2p/12D3KooWBhvxsyDP2Bp1yXqCgTLTZY8iWKj6q5h5VWK6sWzS9Vza"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		parsed, err := ParseSocket(s)
		if err != nil {
			return
		}
		again, err := ParseSocket(parsed.String())
		if err != nil || again.String() != parsed.String() {
			t.Errorf("%q is %s, which is %s, %v", s, parsed, again, err)
		}
	})
}

// A node that reads slowly lets a flooding peer regain a few rate limit tokens, which must not end the throttling.
func TestBudgetDetectsFloodOnBusyNode(t *testing.T) {
	b := newBudget(100, 1<<20, 1<<10, time.Second)
	start := time.Now()
	if since := b.throttled(start, true); since != start {
		t.Fatalf("throttled since %v", since)
	}
	b.frames.ReserveN(start, 100)
	if since := b.throttled(start.Add(20*time.Millisecond), false); since != start {
		t.Errorf("two tokens cleared it: %v", since)
	}
	if since := b.throttled(start.Add(600*time.Millisecond), false); !since.IsZero() {
		t.Errorf("half a burst did not clear it: %v", since)
	}
}

func FuzzGossip(f *testing.F) {
	f.Add(encodeGossip("evidence", []byte("body")))
	f.Fuzz(func(t *testing.T, b []byte) {
		if topic, body, err := decodeGossip(b); err == nil && !bytes.Equal(encodeGossip(topic, body), b) {
			t.Error("announcement does not round-trip")
		}
	})
}

func FuzzGossipFrame(f *testing.F) {
	f.Add(encodeGossipFrame([nonceBytes]byte{1}, []byte("body")))
	f.Add(encodeGossipFrame([nonceBytes]byte{}, nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		const limit = 32
		nonce, body, err := decodeGossipFrame(b, limit)
		if err == nil && (len(body) == 0 || len(body) > limit || !bytes.Equal(encodeGossipFrame(nonce, body), b)) {
			t.Error("the frame exceeds its limits, or does not round-trip")
		}
	})
}

func TestSendOnceSkipsAQueuedFrame(t *testing.T) {
	to, q, l := types.Address{1}, newQueue(8, 100), &link{}
	l.queues[ClassBulk] = q
	n := &Network{cfg: Config{Limits: DefaultLimits()}, operators: map[types.Address]*link{to: l}}
	for range 2 {
		for _, body := range []string{"a", "b", "a"} {
			if !n.SendOnce(to, ClassBulk, []byte(body)) {
				t.Fatalf("frame %q is not queued", body)
			}
		}
		if got := q.take(nil, 100); len(got) != 2 {
			t.Errorf("queued %q, want each frame once", got)
		}
	}
}
