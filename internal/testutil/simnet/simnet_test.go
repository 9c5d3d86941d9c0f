package simnet

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

const testDelay = 40 * time.Millisecond

// connect returns both ends of a connection from a host to a new one.
func connect(t *testing.T, n *Network, from *Host) (here, there net.Conn) {
	t.Helper()
	to := n.AddHost(1000)
	l, err := to.Listen(to.Addr().String() + ":1")
	if err == nil {
		here, err = from.Dial(t.Context(), l.Addr().String())
	}
	if err == nil {
		there, err = l.Accept()
	}
	if err != nil {
		t.Fatal(err)
	}
	return here, there
}

func TestConnectionsShareTheUplink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := New(func(int, int) time.Duration { return testDelay })
		go n.Run(t.Context())
		sender, data := n.AddHost(8), bytes.Repeat([]byte("0123456789"), 50_000)
		a, fromA := connect(t, n, sender)
		b, fromB := connect(t, n, sender)
		began := time.Now()
		for _, c := range []net.Conn{a, b} {
			if _, err := c.Write(data); err != nil || c.Close() != nil {
				t.Fatal(err)
			}
		}
		// The two transfers and their packet headers take 1.05 s at 1 MB/s.
		for _, c := range []net.Conn{fromA, fromB} {
			got, err := io.ReadAll(c)
			took := time.Since(began) - testDelay
			if err != nil || !bytes.Equal(got, data) || took < 1030*time.Millisecond || took > 1060*time.Millisecond {
				t.Errorf("read %d bytes in %v: %v", len(got), took, err)
			}
		}
		if sent := sender.Traffic().Sent; sent < 1_045_000 || sent > 1_055_000 {
			t.Errorf("%d bytes were counted", sent)
		}
	})
}

func TestSendersShareTheDownlink(t *testing.T) {
	// The two transfers and their packet headers take 1.05 s at 1 MB/s, and 0.05 s on the uplinks.
	for mbit, want := range map[float64]time.Duration{8: 1050 * time.Millisecond, 0: 53 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			n := New(func(int, int) time.Duration { return testDelay })
			go n.Run(t.Context())
			receiver, data := n.AddHost(8), bytes.Repeat([]byte("0123456789"), 50_000)
			receiver.SetDownlink(mbit)
			fromA, a := connect(t, n, receiver)
			fromB, b := connect(t, n, receiver)
			began := time.Now()
			for _, c := range []net.Conn{a, b} {
				c.(*conn).host.SetUplink(80)
				if _, err := c.Write(data); err != nil || c.Close() != nil {
					t.Fatal(err)
				}
			}
			for _, c := range []net.Conn{fromA, fromB} {
				got, err := io.ReadAll(c)
				took := time.Since(began) - testDelay
				if err != nil || !bytes.Equal(got, data) || (took-want).Abs() > 15*time.Millisecond {
					t.Errorf("%v Mbit/s: read %d bytes in %v, want %v: %v", mbit, len(got), took, want, err)
				}
			}
		})
	}
}

func TestReadEndsAtItsDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := New(func(int, int) time.Duration { return testDelay })
		go n.Run(t.Context())
		here, there := connect(t, n, n.AddHost(8))
		if _, err := here.Write([]byte{1}); err != nil || there.SetReadDeadline(time.Now().Add(testDelay/2)) != nil {
			t.Fatal(err)
		}
		if _, err := there.Read(make([]byte, 1)); err == nil {
			t.Error("the data arrived before its delay had passed")
		}
	})
}

// arrives reports whether a byte that one end writes reaches the other within a minute. Neither end may get an error.
func arrives(t *testing.T, from, to net.Conn) bool {
	t.Helper()
	if _, err := from.Write([]byte{1}); err != nil || to.SetReadDeadline(time.Now().Add(time.Minute)) != nil {
		t.Fatal(err)
	}
	_, err := to.Read(make([]byte, 1))
	if err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatal(err)
	}
	return err == nil
}

func TestDroppedConnectionsDieSilently(t *testing.T) {
	for _, d := range []Direction{Outgoing, Incoming, BothWays} {
		synctest.Test(t, func(t *testing.T) {
			n := New(func(int, int) time.Duration { return testDelay })
			go n.Run(t.Context())
			host := n.AddHost(8)
			here, there := connect(t, n, host)
			host.DropConnections(d)
			if out, in := arrives(t, here, there), arrives(t, there, here); out != (d == Incoming) ||
				in != (d == Outgoing) {
				t.Errorf("direction %d: outgoing data arrives: %t, incoming data arrives: %t", d, out, in)
			}
			if bytes, pending := here.(*conn).Acknowledged(); bytes != 0 || !pending {
				t.Errorf("direction %d: %d bytes are acknowledged, and others are pending: %t", d, bytes, pending)
			}
			if here, there := connect(t, n, host); !arrives(t, here, there) || !arrives(t, there, here) {
				t.Errorf("direction %d: a new connection does not work", d)
			}
		})
	}
}

func TestDroppedConnectionBlocksWritesAndHidesItsEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := New(func(int, int) time.Duration { return testDelay })
		go n.Run(t.Context())
		host := n.AddHost(8)
		here, there := connect(t, n, host)
		host.DropConnections(BothWays)
		_ = here.SetWriteDeadline(time.Now().Add(time.Second))
		_, first := here.Write(make([]byte, sendBuffer))
		if _, second := here.Write([]byte{1}); first != nil || !errors.Is(second, os.ErrDeadlineExceeded) {
			t.Errorf("the writes returned %v and %v, want success and a timeout", first, second)
		}
		_, _ = here.Close(), there.SetReadDeadline(time.Now().Add(time.Second))
		if _, err := there.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("the peer's read returned %v, want a timeout", err)
		}
	})
}

func TestConnectionResumesWithARetransmissionAfterAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := New(func(int, int) time.Duration { return testDelay })
		go n.Run(t.Context())
		host := n.AddHost(8)
		here, there := connect(t, n, host)
		began := time.Now()
		host.SetOffline(true)
		time.AfterFunc(15*time.Second, func() { host.SetOffline(false) })
		// The retransmissions are 12.6 and 25.4 seconds after the first attempt.
		if !arrives(t, here, there) || time.Since(began).Truncate(time.Second) != 25*time.Second {
			t.Errorf("the read ended after %v, want data after 25 seconds", time.Since(began))
		}
		if bytes, pending := here.(*conn).Acknowledged(); bytes != 1 || pending {
			t.Errorf("%d bytes are acknowledged, and others are pending: %t", bytes, pending)
		}
	})
}

func TestKeepAliveEndsOnlyAnIdleConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := New(func(int, int) time.Duration { return testDelay })
		go n.Run(t.Context())
		host := n.AddHost(8)
		idle, _ := connect(t, n, host)
		busy, _ := connect(t, n, host)
		KeepAlive(idle, time.Second)
		KeepAlive(busy, time.Second)
		host.DropConnections(BothWays)
		_, _ = busy.Write([]byte{1})
		for c, want := range map[net.Conn]error{idle: net.ErrClosed, busy: os.ErrDeadlineExceeded} {
			_ = c.SetReadDeadline(time.Now().Add(time.Minute))
			if _, err := c.Read(make([]byte, 1)); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		}
	})
}
