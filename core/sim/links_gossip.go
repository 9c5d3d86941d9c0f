package sim

import (
	"slices"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// This file models gossipsub on the links of links.go. Each topic has a fixed mesh, and a node sends a message to all
// of its mesh peers except the sender. Repairs through IHAVE are not modeled.
// docs/internals/hubs-performance.md compares the model with real hosts.

const (
	dialedGateways = 8 // The connections that a node dials for each of its groups.
	graftedPeers   = 4 // The mesh peers that a node chooses in each topic. As many others choose it, on average.
	// gossipOverhead is what gossipsub adds to each copy of a message, including its share of the control messages.
	gossipOverhead = 200
	// shortBacklogMs is the backlog of a processor up to which a message is handled when it arrives. What the node
	// sends in response still waits for that backlog.
	shortBacklogMs = 20
	// hopStepMs is the step to which the arrival of a message is rounded up. A replica then handles several messages
	// in a row, which makes a large run several times faster.
	hopStepMs = 20
	// tossNs is the time to verify one toss in a list, and also that to use it in the coin's value. It is half of the
	// measured time for both, with 4,667 tosses.
	tossNs = 566_000
)

// mesh holds the subscribers of a topic, and the mesh peers of each. It refers to subscribers by their positions.
type mesh struct {
	subscribers []*replica
	position    map[*replica]int
	peers       [][]int
}

// hop is a message that reaches a subscriber.
type hop struct {
	g        *gossipMessage
	from     *replica
	to       int32 // The position in the mesh.
	atMs     uint32
	id       int32 // The receiver's position in Simulation.replicas.
	verified bool
}

// gossipModel is the state of gossip in a run with Links.
type gossipModel struct {
	meshes []*mesh          // By topic plus one. They are built for the first message.
	hops   map[uint64][]hop // By time. One event handles them all, which is much faster than an event for each.
	sender *replica         // The neighbor that sent the message that is being handled.

	first   *gossipMessage // The first message in the global topic.
	firstMs uint64
}

// meshOf returns a topic's mesh.
func (l *linkModel) meshOf(topic hotshot.Topic) *mesh {
	if l.gossip.meshes == nil {
		l.buildMeshes()
	}
	return l.gossip.meshes[topic+1]
}

func (l *linkModel) buildMeshes() {
	w, e := l.w, l.w.epochs[0]
	hubs, connected := e.table.Hubs(), map[*replica][]*replica{}
	subscribers := make([][]*replica, 1+hubs.Groups())
	for _, r := range w.replicas {
		subscribers[0] = append(subscribers[0], r)
		for _, group := range e.groupsOf(r.op) {
			subscribers[1+group] = append(subscribers[1+group], r)
			gateways, dialed := hubs.Gateways(group), 0
			for _, k := range w.rng.Perm(len(gateways)) {
				if to := w.replicaOf(e.operatorOf[gateways[k]]); to != nil && to != r && dialed < dialedGateways {
					connected[r], connected[to], dialed = append(connected[r], to), append(connected[to], r), dialed+1
				}
			}
		}
	}
	l.gossip.hops = map[uint64][]hop{}
	for _, list := range subscribers {
		l.gossip.meshes = append(l.gossip.meshes, l.newMesh(list, connected))
	}
}

func (l *linkModel) newMesh(subscribers []*replica, connected map[*replica][]*replica) *mesh {
	m := &mesh{subscribers, make(map[*replica]int, len(subscribers)), make([][]int, len(subscribers))}
	for i, r := range subscribers {
		m.position[r] = i
	}
	for i, r := range subscribers {
		grafted := 0
		for _, k := range l.w.rng.Perm(len(connected[r])) {
			if j, ok := m.position[connected[r][k]]; ok && grafted < graftedPeers && !slices.Contains(m.peers[i], j) {
				m.peers[i], m.peers[j], grafted = append(m.peers[i], j), append(m.peers[j], i), grafted+1
			}
		}
	}
	return m
}

func (l *linkModel) publish(from *replica, e hotshot.Gossip) {
	if msg, shared := l.decode(from, e.Message); msg != nil {
		g, m := &gossipMessage{wireMessage: msg, topic: e.Topic, shared: shared}, l.meshOf(e.Topic)
		g.arrivals.improve(m.position[from], len(m.subscribers), 1)
		if l.gossip.first == nil && e.Topic == hotshot.GlobalTopic {
			l.gossip.first, l.gossip.firstMs = g, l.w.nowMs
		}
		l.sendToMesh(from, nil, g)
	}
}

func (l *linkModel) forward(from *replica, g *gossipMessage) { l.sendToMesh(from, l.gossip.sender, g) }

// sendToMesh uploads a message to each mesh peer in turn. Every copy uses the links and the processors, but only the
// first one to arrive is verified.
func (l *linkModel) sendToMesh(from, except *replica, g *gossipMessage) {
	w, m, size := l.w, l.meshOf(g.topic), g.size+gossipOverhead
	cost := w.costs.costs.frame(size)
	for _, j := range m.peers[m.position[from]] {
		to := m.subscribers[j]
		if to == except || to.away {
			continue
		}
		bytes := l.upload(from, to, size)
		busy := &l.receiving[to.op]
		*busy = max(*busy, w.nowMs*1000) + l.micros(to, bytes)
		to.addWork(Voting, cost)
		sent, received := &w.res.Links.Gossip[from.op], &w.res.Links.Gossip[to.op]
		sent.Up, sent.CPU = sent.Up+bytes, sent.CPU+cost
		received.Down, received.CPU = received.Down+bytes, received.CPU+cost
		atMs := max((from.sending+999)/1000+w.cfg.DelayMs+w.linkDelay(from, to), *busy/1000)
		if g.arrivals.improve(j, len(m.subscribers), uint32(atMs-startMs)) {
			l.schedule(atMs, hop{g: g, from: from, to: int32(j), atMs: uint32(atMs - startMs), id: int32(to.id)})
		}
	}
}

func (l *linkModel) schedule(atMs uint64, h hop) {
	atMs += hopStepMs - 1 - (atMs-1)%hopStepMs
	list, scheduled := l.gossip.hops[atMs]
	if l.gossip.hops[atMs] = append(list, h); scheduled {
		return
	}
	l.w.after(atMs-l.w.nowMs, func() {
		list := l.gossip.hops[atMs]
		delete(l.gossip.hops, atMs)
		order := make([]uint64, len(list))
		for k := range list {
			order[k] = uint64(list[k].id)<<32 | uint64(k)
		}
		slices.Sort(order)
		for _, k := range order {
			l.arrive(list[uint32(k)])
		}
	})
}

func (l *linkModel) arrive(h hop) {
	w, to := l.w, l.w.replicas[h.id]
	if !h.verified {
		if h.g.arrivals.of(int(h.to)) != h.atMs {
			return // Another copy has overtaken this one.
		}
		cost := l.checkCost(to, h.g.wireMessage, h.g.shared) + to.tossCost(h.g.msg)
		w.res.Links.Gossip[to.op].CPU += cost
		if backlogMs := to.addWork(Voting, cost); backlogMs > shortBacklogMs {
			h.verified = true
			l.schedule(w.nowMs+backlogMs, h)
			return
		}
	}
	if l.gossip.sender = h.from; h.g == l.gossip.first {
		w.res.Links.SpreadMs = append(w.res.Links.SpreadMs, w.nowMs-l.gossip.firstMs)
	}
	to.receiveGossip(h.from, h.g)
}

// tossCost returns the time to verify those tosses in a message that are new to the replica.
func (r *replica) tossCost(m types.Message) (ns uint64) {
	list, ok := m.(*types.TossesMsg)
	if !ok {
		return 0
	}
	for len(r.tosses) <= int(list.Body.Era/2) {
		r.tosses = append(r.tosses, nil)
	}
	known := &r.tosses[list.Body.Era/2]
	for i := range list.Signers.All() {
		if !known.Has(i) {
			*known, ns = known.With(i), ns+tossNs
		}
	}
	if ns > 0 {
		ns += r.w.costs.costs.Check - tossNs
	}
	return ns
}

// chargeElection charges for computing a dealt coin from the tosses of a third of the operators, before a replica signs
// the result.
func (l *linkModel) chargeElection(r *replica, s types.Statement) {
	if _, ok := s.(types.Election); ok && l != nil && l.w.epochs[0].com.Dealt() != nil {
		ns := tossNs * uint64(len(l.receiving)/3+1)
		l.w.res.Links.Gossip[r.op].CPU += ns
		r.addWork(Voting, ns)
	}
}

// fetchPayload downloads the payload of an overdue batch from a neighbor, unless the replica has it, and encodes it to
// verify it. It then passes an event to the machine.
func (l *linkModel) fetchPayload(r *replica, from hotshot.Peer, commitment types.Hash, done hotshot.Event) {
	w := l.w
	if slices.Contains(r.payloads, commitment) {
		r.answerAfter(0, done)
		return
	}
	operator, _ := from.Operator()
	server := w.replicaOf(w.cfg.Operators.index[operator])
	l.transmit(r, server, gossipOverhead, func() {
		l.transmit(server, r, overdueBytes, func() {
			if !slices.Contains(r.payloads, commitment) {
				r.payloads = append(r.payloads, commitment)
				r.addWork(Voting, l.EncodeNs)
				r.addWait(w.costs.costs.Record)
			}
			r.answerAfter(0, done)
		})
	})
}
