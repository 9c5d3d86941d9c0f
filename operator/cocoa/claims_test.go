package cocoa_test

import (
	"io"
	"net"
	"sync/atomic"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// countingProxy returns a proxy that counts the bytes that clients send. Call serve with the relay's address to start
// it.
func countingProxy(t *testing.T) (addr string, sent *atomic.Int64, serve func(target string)) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { _ = l.Close() })
	sent = new(atomic.Int64)
	return l.Addr().String(), sent, func(target string) {
		go func() {
			for {
				in, err := l.Accept()
				if err != nil {
					return
				}
				out, err := net.Dial("tcp", target)
				if err != nil {
					_ = in.Close()
					return
				}
				go func() { _, _ = io.Copy(in, out); _ = in.Close() }()
				go func() { _, _ = io.Copy(out, io.TeeReader(in, countingWriter{sent})); _ = out.Close() }()
			}
		}()
	}
}

type countingWriter struct{ n *atomic.Int64 }

func (c countingWriter) Write(b []byte) (int, error) {
	c.n.Add(int64(len(b)))
	return len(b), nil
}

// This checks claim 2 in docs/internals/tiramisu.md with a relay. The leader uploads the payload, its table, its login
// and a few headers, regardless of the number of operators. The relay sends the shares.
func TestUploadSizeIsIndependentOfN(t *testing.T) {
	for _, n := range []int{4, 16, 64} {
		weights := make([]types.Weight, n)
		for i := range weights {
			weights[i] = types.Weight(1 + i%5)
		}
		w := newFixture(t, weights...)
		addr, sent, serve := countingProxy(t)
		cfg := config(t.TempDir())
		cfg.URL = "http://" + addr
		s, _ := w.relay(cfg)
		serve(s.Addr())
		p := w.payload(0, 300_000)
		sinks := []*pushReceiver{w.subscribe(1, "http://"+addr)}
		sinks = append(sinks, w.subscribe(n-1, "http://"+addr))
		until(t, "two subscribers", func() bool { return gauge(t, s, "espresso_cocoa_subscribers") == "2" })
		before := sent.Load()
		must(t, w.client(0, s.URL()).Upload(t.Context(), 0, p.claim.Commitment, p.doc))
		took := sent.Load() - before
		if over := took - p.doc.Len(); over < 0 || over > 2_000 {
			t.Errorf("n = %d: the leader sent %d bytes for a document of %d", n, took, p.doc.Len())
		}
		for _, sink := range sinks {
			if got := wait(t, sink.shares); got.Claim != p.claim {
				t.Errorf("n = %d: another share", n)
			}
		}
		t.Logf("n = %d: %d bytes for a payload of %d", n, took, len(p.doc.Payload))
	}
}
