package p2p

import (
	"io"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"
)

func TestClientWriterOnlyPacesDistantClients(t *testing.T) {
	for client, paced := range map[string]bool{"203.0.113.1": true, "127.0.0.1": false, "::ffff:192.168.1.2": false} {
		synctest.Test(t, func(t *testing.T) {
			n := &Network{pacer: pacer{rate: 1e6}, clientTurn: make(chan struct{}, 1)}
			n.uplink.Store(1e6)
			began := time.Now()
			size, err := n.ClientWriter(t.Context(), netip.MustParseAddr(client), io.Discard).Write(make([]byte, 1<<20))
			if took := time.Since(began); size != 1<<20 || err != nil || (took > time.Second) != paced {
				t.Errorf("%s: wrote %d bytes in %v: %v", client, size, took, err)
			}
		})
	}
}

func TestClientWritersShareOneTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &Network{pacer: pacer{rate: 1e6}, clientTurn: make(chan struct{}, 1)}
		n.uplink.Store(1e6)
		data := make([]byte, 1<<20)
		for range 100 {
			go n.ClientWriter(t.Context(), netip.MustParseAddr("203.0.113.1"), io.Discard).Write(data)
		}
		began := time.Now()
		_, err := n.requestWriter(t.Context(), nil, &Protocol{Turn: TurnBlobReads}, io.Discard, len(data)).Write(data)
		if took := time.Since(began); err != nil || took > 3*time.Second {
			t.Errorf("a peer's response took %v among 100 clients: %v", took, err)
		}
	})
}
