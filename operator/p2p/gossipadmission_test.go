package p2p_test

import (
	"context"
	"io"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/libp2p/go-libp2p/core/network"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// publishRPC returns the length-prefixed protobuf with which gossipsub publishes one byte in the global topic.
func publishRPC(body byte) []byte {
	field := func(number byte, b []byte) []byte { return append([]byte{number<<3 | 2, byte(len(b))}, b...) }
	rpc := field(2, slices.Concat(field(2, p2p.GossipFrame([]byte{body})), field(4, []byte(p2p.GlobalTopic))))
	return append([]byte{byte(len(rpc))}, rpc...)
}

func TestGossipExcludesAPeerUntilItIsAdmitted(t *testing.T) {
	w := newCluster(t, 2)
	var received, streams atomic.Int32
	node := w.start(t, 0, func(c *p2p.Config) {
		c.Public = true
		c.Gossip = func(_ context.Context, from types.Address, _ string, body []byte) error {
			if received.Add(1); from != operatorAddress(1) || body[0] != 'm' {
				t.Errorf("received %q from %s", body, from)
			}
			return nil
		}
	})
	node.SetGossipTopics([]string{p2p.GlobalTopic})
	peer, discard := w.newAttacker(t), func(s network.Stream) { _, _ = io.Copy(io.Discard, s) }
	peer.listen(discard)
	peer.SetStreamHandler(p2p.ProtocolID(domain, "gossipsub"), func(s network.Stream) { streams.Add(1); discard(s) })
	peer.connect(node)
	if s, err := peer.open(node, "gossipsub"); err == nil {
		_, _ = s.Write(publishRPC('s')) // The node may have reset the stream already.
		if _, err := io.ReadAll(s); err == nil || streams.Load() > 0 {
			t.Fatalf("the stream ended with %v, and the node has opened %d", err, streams.Load())
		}
	}
	peer.join(node, w, 1)
	if _, err := peer.stream(node, "gossipsub").Write(publishRPC('m')); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the member's message", func() bool { return received.Load() == 1 })
}

// The operator that carries the circuit has no topics.
func TestGossipCrossesACircuit(t *testing.T) {
	var received atomic.Bool
	nodes := apart(t, 3, func(c *p2p.Config) {
		c.Gossip = func(context.Context, types.Address, string, []byte) error { received.Store(true); return nil }
	})
	for _, n := range nodes[:2] {
		n.SetGossipTopics([]string{p2p.GlobalTopic})
	}
	eventually(t, "a message", func() bool {
		nodes[0].Gossip(p2p.GlobalTopic, []byte("relayed"))
		return received.Load()
	})
}
