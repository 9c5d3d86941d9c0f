package p2p

import (
	"slices"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
)

// gossipTracer turns the router's events into metrics.
type gossipTracer struct {
	metrics *metrics
	mesh    map[peer.ID][]string // The topics in whose mesh each neighbor is. Only the router's loop uses it.
}

var _ pubsub.RawTracer = (*gossipTracer)(nil)

// Graft implements pubsub.RawTracer.
func (t *gossipTracer) Graft(id peer.ID, topic string) {
	if !slices.Contains(t.mesh[id], topic) {
		t.mesh[id] = append(t.mesh[id], topic)
		t.metrics.meshLinks.Inc()
	}
}

// Prune implements pubsub.RawTracer.
func (t *gossipTracer) Prune(id peer.ID, topic string) {
	if i := slices.Index(t.mesh[id], topic); i >= 0 {
		t.mesh[id] = slices.Delete(t.mesh[id], i, i+1)
		t.metrics.meshLinks.Dec()
	}
}

// OnClosedOutboundStream implements pubsub.RawTracer.
func (t *gossipTracer) OnClosedOutboundStream(id peer.ID) {
	t.metrics.meshLinks.Sub(float64(len(t.mesh[id])))
	delete(t.mesh, id)
}

// SendRPC implements pubsub.RawTracer.
func (t *gossipTracer) SendRPC(rpc *pubsub.RPC, _ peer.ID) {
	t.metrics.gossipOut.add(len(rpc.Publish), 0)
}

// DropRPC implements pubsub.RawTracer.
func (t *gossipTracer) DropRPC(rpc *pubsub.RPC, _ peer.ID) {
	t.metrics.gossipDropped(ReasonQueueFull, len(rpc.Publish))
}

// RejectMessage implements pubsub.RawTracer.
func (t *gossipTracer) RejectMessage(_ *pubsub.Message, reason string) {
	if reason == pubsub.RejectValidationQueueFull || reason == pubsub.RejectValidationThrottled {
		t.metrics.gossipDropped(ReasonBusy, 1)
	}
}

// OnNewOutboundStream implements pubsub.RawTracer.
func (*gossipTracer) OnNewOutboundStream(peer.ID, protocol.ID) {}

// Join implements pubsub.RawTracer.
func (*gossipTracer) Join(string) {}

// Leave implements pubsub.RawTracer.
func (*gossipTracer) Leave(string) {}

// ValidateMessage implements pubsub.RawTracer.
func (*gossipTracer) ValidateMessage(*pubsub.Message) {}

// DeliverMessage implements pubsub.RawTracer.
func (*gossipTracer) DeliverMessage(*pubsub.Message) {}

// DuplicateMessage implements pubsub.RawTracer.
func (*gossipTracer) DuplicateMessage(*pubsub.Message) {}

// UndeliverableMessage implements pubsub.RawTracer.
func (*gossipTracer) UndeliverableMessage(*pubsub.Message) {}

// ThrottlePeer implements pubsub.RawTracer.
func (*gossipTracer) ThrottlePeer(peer.ID) {}

// RecvRPC implements pubsub.RawTracer.
func (*gossipTracer) RecvRPC(*pubsub.RPC) {}

// SendRPCCompleted implements pubsub.RawTracer.
func (*gossipTracer) SendRPCCompleted(*pubsub.RPC, peer.ID, time.Duration) {}
