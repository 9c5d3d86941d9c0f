package remote

import (
	"crypto/tls"
	"errors"
	"strings"
	"testing"
	"time"
)

// Retrying cannot fix a version mismatch, so the node must not wait.
func TestDialFailsImmediatelyOnVersionMismatch(t *testing.T) {
	w := newFixture(t)
	l, err := Listen(t.Context(), "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() {
		raw, err := l.Accept()
		if err == nil {
			conn := tls.Server(raw, pinned(w.signer, w.nodeDER))
			if _, err = readFrame(conn); err == nil {
				err = errors.Join(writeFrame(conn, []byte{wireVersion + 1, replyOK}), conn.Close())
			}
		}
		done <- errors.Join(err, l.Close())
	}()
	cfg := w.config(l.Addr().String())
	cfg.Patience = time.Hour
	if _, err := Dial(t.Context(), cfg); !errors.Is(err, ErrProtocol) {
		t.Errorf("dialled a signer of another version: %v", err)
	}
	if err := <-done; err != nil {
		t.Error(err)
	}
}

// The signer rejects an unknown version with a reply in its own protocol version, which every later release can read.
func TestSignerReportsVersionMismatch(t *testing.T) {
	w := newFixture(t)
	r := w.start("127.0.0.1:0")
	conn, err := tls.Dial("tcp", r.address, pinned(w.node, w.signerDER))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if err := writeFrame(conn, []byte{wireVersion + 1, requestHello}); err != nil {
		t.Fatal(err)
	}
	b, err := readFrame(conn)
	if err != nil {
		t.Fatal(err)
	}
	if p, err := decodeReply(b); err != nil || p.status != replyBad ||
		!strings.Contains(p.detail, "run the same release on both") {
		t.Errorf("answered %+v, %v", p, err)
	}
}
