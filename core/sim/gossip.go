package sim

import (
	"slices"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// This file simulates gossip in an epoch with hubs (docs/internals/gossip.md). A member is connected to all gateways of
// its groups. A message travels hop by hop, and only as far as the machines forward it.

// gossipMessage is one published message. A replica receives it at most once.
type gossipMessage struct {
	wireMessage // Its event is a hotshot.Gossiped, or nil if machines ignore the message.
	topic       hotshot.Topic
	mesh        *mesh // Set if Config.Links is.
	arrivals    arrivals
}

func newGossipMessage(l *wireMessage, topic hotshot.Topic) *gossipMessage {
	g := &gossipMessage{wireMessage: *l, topic: topic}
	g.event = nil
	if received, ok := l.event.(hotshot.Received); ok {
		g.event = hotshot.Gossiped{Topic: topic, Received: received}
	}
	return g
}

// arrivals holds the time at which a message reaches each of its topic's subscribers, or zero if it does not. Most
// copies of a certificate only reach a few neighbors, so it starts as a list.
type arrivals struct {
	few [][2]uint32
	all []uint32
}

const fewArrivals = 32

// improve records an arrival at one of n subscribers, and reports whether it is the earliest.
func (a *arrivals) improve(subscriber, n int, at uint32) bool {
	if old := a.of(subscriber); old != 0 && old <= at {
		return false
	}
	if a.all == nil && len(a.few) < min(fewArrivals, n/fewArrivals) {
		a.few = append(a.few, [2]uint32{uint32(subscriber), at})
		return true
	}
	if a.all == nil {
		a.all = make([]uint32, n)
		for _, one := range a.few {
			a.all[one[0]] = one[1]
		}
	}
	a.all[subscriber] = at
	return true
}

func (a *arrivals) of(subscriber int) uint32 {
	if a.all != nil {
		return a.all[subscriber]
	}
	for _, one := range slices.Backward(a.few) {
		if one[0] == uint32(subscriber) {
			return one[1]
		}
	}
	return 0
}

// appendAll appends the arrivals at several subscribers. In such a short loop, the processor's cache misses overlap.
func (a *arrivals) appendAll(times []uint32, subscribers []int) []uint32 {
	for _, i := range subscribers {
		if a.all != nil {
			times = append(times, a.all[i])
		} else {
			times = append(times, a.of(i))
		}
	}
	return times
}

// groupsOf returns the groups whose topics an operator subscribes to. It returns nil outside the committee.
func (e *epoch) groupsOf(op types.OperatorIndex) []int {
	if e.groups == nil {
		e.groups, e.dialable = make([][]int, len(e.isMember)), e.table.Dialable().Bitmap()
	}
	if e.groups[op] == nil && e.isMember[op] && e.table.Hubs() != nil {
		e.groups[op] = e.table.Hubs().GossipGroups(e.indexOf[op])
	}
	return e.groups[op]
}

// areNeighbors reports whether two replicas can have a connection for gossip.
func (e *epoch) areNeighbors(a, b *replica) bool {
	return slices.ContainsFunc(e.groupsOf(a.op), func(g int) bool { return slices.Contains(e.groupsOf(b.op), g) }) &&
		(e.dialable.Has(e.indexOf[a.op]) || e.dialable.Has(e.indexOf[b.op]))
}

// publish handles hotshot.Gossip.
func (si *Simulation) publish(from *replica, e hotshot.Gossip) {
	if si.links != nil {
		si.links.publish(from, e)
	} else if l := si.decode(from, e.Message); l != nil {
		g := newGossipMessage(l, e.Topic)
		g.arrivals.improve(from.id, len(si.replicas), 1)
		si.forward(from, g)
	}
}

// forward sends a message to the neighbors that subscribe to its topic, unless another copy is on its way to them.
func (si *Simulation) forward(from *replica, g *gossipMessage) {
	if si.links != nil {
		si.links.forward()
		return
	}
	e := si.epochs[g.msg.Epoch()]
	for _, to := range si.replicas {
		if g.arrivals.of(to.id) != 0 || to.op == from.op || !e.areNeighbors(from, to) ||
			g.topic != hotshot.GlobalTopic && !slices.Contains(e.groupsOf(to.op), int(g.topic)) ||
			!si.carries(from, to, g.msg) {
			continue
		}
		g.arrivals.improve(to.id, len(si.replicas), 1)
		si.res.Bytes += g.size
		si.after(si.delay()+si.linkDelay(from, to), func() { to.receiveGossip(from, g) })
	}
}

func (r *replica) receiveGossip(from *replica, g *gossipMessage) {
	if g.event != nil {
		r.gossiped = g
		r.receive(from, &g.wireMessage)
	}
}
