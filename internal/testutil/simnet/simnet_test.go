package simnet

import (
	"bytes"
	"io"
	"net"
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
