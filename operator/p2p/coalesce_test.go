package p2p

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/sec"
	libp2ptls "github.com/libp2p/go-libp2p/p2p/security/tls"
	"golang.org/x/sync/errgroup"
)

// countedConn counts the writes that reach a connection.
type countedConn struct {
	net.Conn
	writes atomic.Int64
}

func (c *countedConn) Write(b []byte) (int, error) {
	c.writes.Add(1)
	return c.Conn.Write(b)
}

// coalescingPair connects a coalescing sender to libp2p's plain TLS, which earlier releases use. The pipe is
// unbuffered, so a write blocks until it is read.
func coalescingPair(t *testing.T) (sender, receiver sec.SecureConn, socket *countedConn) {
	t.Helper()
	ourKey, _, err := crypto.GenerateEd25519Key(nil)
	theirKey, _, err2 := crypto.GenerateEd25519Key(nil)
	if err := errors.Join(err, err2); err != nil {
		t.Fatal(err)
	}
	ours, err := newCoalescingTLS(libp2ptls.ID, ourKey, nil)
	theirs, err2 := libp2ptls.New(libp2ptls.ID, theirKey, nil)
	id, err3 := peer.IDFromPrivateKey(theirKey)
	if err := errors.Join(err, err2, err3); err != nil {
		t.Fatal(err)
	}
	near, far := net.Pipe()
	t.Cleanup(func() { _, _ = near.Close(), far.Close() })
	socket = &countedConn{Conn: near}
	var handshake errgroup.Group
	handshake.Go(func() (err error) {
		receiver, err = theirs.SecureInbound(t.Context(), far, "")
		return err
	})
	sender, err = ours.SecureOutbound(t.Context(), socket, id)
	if err := errors.Join(err, handshake.Wait()); err != nil {
		t.Fatal(err)
	}
	return sender, receiver, socket
}

// No bytes may stay buffered after a write, even if the last record is tiny.
func TestCoalescingTLSFlushesEveryWriteInFewCalls(t *testing.T) {
	sender, receiver, socket := coalescingPair(t)
	random := rand.NewChaCha8([32]byte{1})
	for _, c := range []struct{ size, calls int }{
		{1 << 20, 16}, // TLS starts with small records.
		{1, 1}, {tlsRecord, 1}, {tlsRecord + 1, 2}, {tlsRecord + 100, 1}, {3*tlsRecord + 30, 2},
		{coalesced, 1}, {coalesced + 1, 2}, {1 << 20, 16},
	} {
		sent, got := make([]byte, c.size), make([]byte, c.size)
		_, _ = random.Read(sent)
		var reading errgroup.Group
		reading.Go(func() error {
			_, err := io.ReadFull(receiver, got)
			return err
		})
		socket.writes.Store(0)
		n, err := sender.Write(sent)
		if err != nil || n != c.size {
			t.Fatalf("wrote %d of %d bytes: %v", n, c.size, err)
		}
		if calls := socket.writes.Load(); calls != int64(c.calls) {
			t.Fatalf("%d bytes took %d calls, want %d", c.size, calls, c.calls)
		}
		if err := reading.Wait(); err != nil || !bytes.Equal(got, sent) {
			t.Fatalf("%d bytes did not arrive as they were sent: %v", c.size, err)
		}
	}
}

func TestCoalescingTLSInterruptsBlockedWrite(t *testing.T) {
	for name, c := range map[string]struct {
		end  func(sec.SecureConn) error
		want error
	}{
		"at its deadline": {func(c sec.SecureConn) error { return c.SetDeadline(time.Now()) }, os.ErrDeadlineExceeded},
		"with Close":      {sec.SecureConn.Close, io.ErrClosedPipe},
	} {
		t.Run(name, func(t *testing.T) {
			sender, receiver, _ := coalescingPair(t)
			var writing errgroup.Group
			writing.Go(func() error {
				_, err := sender.Write(make([]byte, 4*coalesced))
				return err
			})
			if _, err := receiver.Read(make([]byte, 1)); err != nil { // The write has started, and now blocks.
				t.Fatal(err)
			}
			if err := c.end(sender); err != nil {
				t.Fatal(err)
			}
			if err := writing.Wait(); !errors.Is(err, c.want) {
				t.Fatalf("the write ended with %v, want %v", err, c.want)
			}
		})
	}
}
