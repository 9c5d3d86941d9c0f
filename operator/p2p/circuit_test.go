package p2p_test

import (
	"context"
	"crypto/rand"
	"io"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/proto"
)

// deadSocket returns a socket that no process listens on.
func deadSocket(t *testing.T) string {
	t.Helper()
	socket, err := p2p.Loopback()
	if err != nil {
		t.Fatal(err)
	}
	return socket
}

// apart starts operators, of which the first two cannot dial each other.
func apart(t *testing.T, count int, change func(*p2p.Config), prepare ...func(*p2p.Network)) []*replica {
	t.Helper()
	w := newCluster(t, count)
	var nodes []*replica
	for i := range count {
		cfg, n := w.config(t, i, change)
		network, err := p2p.New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		n.Network = network
		for _, f := range prepare {
			f(network)
		}
		n.Handle(echo, func(_ context.Context, _ p2p.Caller, b []byte) ([]byte, error) { return b, nil })
		n.run(t)
		nodes = append(nodes, n)
	}
	for i, n := range nodes {
		var peers []p2p.Peer
		for j, other := range nodes {
			socket := other.Socket()
			if i+j == 1 {
				socket = deadSocket(t)
			}
			peers = append(peers, p2p.Peer{Operator: operatorAddress(j), Socket: socket})
		}
		if err := n.SetPeers(peers); err != nil {
			t.Fatal(err)
		}
	}
	return nodes
}

var echo = p2p.Protocol{Name: "echo", MaxRequest: 10, MaxResponse: 10, Timeout: 5 * time.Second, Concurrent: 4,
	PerPeer: 4, Rate: 100}

func TestCircuitConnectsUnreachableOperators(t *testing.T) {
	nodes := apart(t, 7, nil)
	for _, n := range nodes {
		eventually(t, "all connected", func() bool { return n.Connected() == len(nodes)-1 })
	}
	a, b := nodes[0], nodes[1]
	eventually(t, "only one operator is relayed", func() bool {
		return a.IsRelayed(operatorAddress(1)) && !a.IsRelayed(operatorAddress(2))
	})
	body := make([]byte, 3<<20)
	if _, err := rand.Read(body); err != nil {
		t.Fatal(err)
	}
	for _, way := range []struct {
		from, to *replica
		self, at int
	}{{a, b, 0, 1}, {b, a, 1, 0}} {
		for _, class := range []p2p.Class{p2p.ClassConsensus, p2p.ClassBulk} {
			if !way.from.Send(operatorAddress(way.at), class, body) {
				t.Fatal("not sent")
			}
			f := way.to.next(t)
			if f.from != operatorAddress(way.self) || f.class != class || string(f.body) != string(body) {
				t.Fatalf("%d bytes of %s from %s", len(f.body), f.class, f.from)
			}
		}
		if got, err := way.from.Request(t.Context(), operatorAddress(way.at), echo, []byte("hello")); err != nil ||
			string(got) != "hello" {
			t.Fatalf("request answered with %q, %v", got, err)
		}
	}
	for _, p := range a.Peers() {
		if p.Circuit != (p.Operator == operatorAddress(1)) {
			t.Errorf("operator %s: circuit %v", p.Operator, p.Circuit)
		}
	}
}

func TestCircuitReservationIsRetried(t *testing.T) {
	nodes := apart(t, 3, nil, func(n *p2p.Network) {
		if err := n.RejectFirstReservations(); err != nil {
			t.Fatal(err)
		}
	})
	eventually(t, "connected through the third operator", func() bool { return nodes[0].Connected() == 2 })
}

func TestCircuitsAreForOperatorsOnly(t *testing.T) {
	w := newCluster(t, 2)
	carrier, other := w.start(t, 0, nil), w.start(t, 1, nil)
	introduce(t, carrier, other)
	eventually(t, "connected", func() bool { return carrier.Connected() == 1 })
	a := w.newAttacker(t)
	a.connect(carrier)
	id, err := peer.Decode(carrier.ID())
	if err != nil {
		t.Fatal(err)
	}
	s, err := a.NewStream(t.Context(), id, proto.ProtoIDv2Hop)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Write([]byte{2, 8, 0}); err != nil { // A RESERVE message.
		t.Fatal(err)
	}
	if answer, err := io.ReadAll(s); err == nil || len(answer) > 0 {
		t.Fatalf("a stranger's reservation was answered with %x", answer)
	}
}
