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
	chunkHops = 256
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
	from, to int32  // Positions in Simulation.replicas.
	position int32  // The receiver's position in the mesh.
	atMs     uint32 // The time of arrival since the start, or zero once the receiver has verified the message.
}

// gossipModel is the state of gossip in a run with Links.
type gossipModel struct {
	// hops holds the hops of each step since the start, in chunks. One event handles a whole step, which is much faster
	// than an event for each hop.
	hops    [][][]hop
	spare   [][]hop // The chunks of earlier steps.
	sorted  []hop   // The buffer of byReceiver.
	current hop     // The hop that is being handled.

	first   *gossipMessage // The first message in the global topic.
	firstMs uint64
}

// meshOf returns the mesh in which a message travels.
func (l *linkModel) meshOf(m types.Message, topic hotshot.Topic) *mesh {
	e := l.w.epochs[m.Epoch()]
	if e.meshes == nil {
		l.buildMeshes(e)
	}
	return e.meshes[topic+1]
}

func (l *linkModel) buildMeshes(e *epoch) {
	w, hubs, connected := l.w, e.table.Hubs(), map[*replica][]*replica{}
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
	for _, list := range subscribers {
		e.meshes = append(e.meshes, l.newMesh(list, connected))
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
	msg := l.decode(from, e.Message)
	if msg == nil {
		return
	}
	g := newGossipMessage(msg, e.Topic)
	g.mesh = l.meshOf(e.Message, e.Topic)
	position := g.mesh.position[from]
	g.arrivals.improve(position, len(g.mesh.subscribers), 1)
	if l.gossip.first == nil && e.Topic == hotshot.GlobalTopic {
		l.gossip.first, l.gossip.firstMs = g, l.w.nowMs
	}
	l.sendToMesh(g, position, nil)
}

// forward passes on the message that is being handled.
func (l *linkModel) forward() {
	h := &l.gossip.current
	l.sendToMesh(h.g, int(h.position), l.w.replicas[h.from])
}

// sendToMesh uploads a message to each mesh peer of a subscriber in turn. Every copy uses the links and the processors,
// but only the first one to arrive is verified.
func (l *linkModel) sendToMesh(g *gossipMessage, position int, except *replica) {
	w, m, size := l.w, g.mesh, g.size+gossipOverhead
	from, cost, bytes := m.subscribers[position], w.costs.costs.frame(size), wireBytes(size)
	upMicros, copies := l.micros(from, bytes), uint64(0)
	earliest := g.arrivals.appendAll(make([]uint32, 0, 32), m.peers[position])
	for k, j := range m.peers[position] {
		to := m.subscribers[j]
		if to == except || to.away {
			continue
		}
		downMicros := upMicros
		if to.isHub != from.isHub {
			downMicros = l.micros(to, bytes)
		}
		from.addWait(cost)
		from.sending, copies = max(from.sending, from.busy/1000)+upMicros, copies+1
		to.addWait(cost)
		to.receiving = max(to.receiving, w.nowMs*1000) + downMicros
		to.gossip.Down, to.gossip.CPU = to.gossip.Down+bytes, to.gossip.CPU+cost
		if earliest[k] != 0 && uint64(earliest[k]) <= from.sending/1000-startMs {
			continue
		}
		atMs := max((from.sending+999)/1000+w.cfg.DelayMs+w.linkDelay(from, to), to.receiving/1000)
		if g.arrivals.improve(j, len(m.subscribers), uint32(atMs-startMs)) {
			l.schedule(atMs, hop{g, int32(from.id), int32(to.id), int32(j), uint32(atMs - startMs)})
		}
	}
	from.gossip.Up, from.gossip.CPU = from.gossip.Up+copies*bytes, from.gossip.CPU+copies*cost
	w.res.Messages, l.sent = w.res.Messages+int(copies), l.sent+copies*bytes
}

// reportGossip adds the replicas' work for gossip to the result.
func (l *linkModel) reportGossip() {
	if l == nil {
		return
	}
	res := &l.w.res
	for _, r := range l.w.replicas {
		total, g := &res.Links.Nodes[r.op], r.gossip
		total.Up, total.Down, total.CPU = total.Up+g.Up, total.Down+g.Down, total.CPU+g.CPU
		res.Links.Gossip[r.op] = g
		res.Work[Voting].CPU += g.CPU
	}
}

// schedule adds a hop to the first step that is not before the given time.
func (l *linkModel) schedule(atMs uint64, h hop) {
	step := (atMs - startMs + hopStepMs - 1) / hopStepMs
	for uint64(len(l.gossip.hops)) <= step {
		l.gossip.hops = append(l.gossip.hops, nil)
	}
	chunks := l.gossip.hops[step]
	if chunks == nil {
		l.w.after(startMs+step*hopStepMs-l.w.nowMs, func() { l.runStep(step) })
	}
	if chunks == nil || len(chunks[len(chunks)-1]) == chunkHops {
		chunks = append(chunks, l.gossip.emptyChunk())
		l.gossip.hops[step] = chunks
	}
	last := &chunks[len(chunks)-1]
	*last = append(*last, h)
}

func (m *gossipModel) emptyChunk() (chunk []hop) {
	last := len(m.spare) - 1
	if last < 0 {
		return make([]hop, 0, chunkHops)
	}
	chunk, m.spare = m.spare[last], m.spare[:last]
	return chunk[:0]
}

func (l *linkModel) runStep(step uint64) {
	chunks := l.gossip.hops[step]
	l.gossip.hops[step] = nil
	for _, h := range l.byReceiver(chunks) {
		l.arrive(h)
	}
}

// byReceiver returns the hops that no other copy has overtaken, with a stable sort by receiver. The result is valid
// until the next call.
func (l *linkModel) byReceiver(chunks [][]hop) []hop {
	next, total := make([]int, len(l.w.replicas)), 0
	for k := range chunks {
		chunks[k] = slices.DeleteFunc(chunks[k], func(h hop) bool {
			return h.atMs != 0 && h.g.arrivals.of(int(h.position)) != h.atMs
		})
		for _, h := range chunks[k] {
			next[h.to]++
		}
	}
	for i, count := range next {
		next[i], total = total, total+count
	}
	sorted := slices.Grow(l.gossip.sorted[:0], total)[:total]
	for _, chunk := range chunks {
		for _, h := range chunk {
			sorted[next[h.to]] = h
			next[h.to]++
		}
	}
	l.gossip.sorted, l.gossip.spare = sorted, append(l.gossip.spare, chunks...)
	return sorted
}

func (l *linkModel) arrive(h hop) {
	w, to := l.w, l.w.replicas[h.to]
	if h.atMs != 0 {
		cost := l.checkCost(to, &h.g.wireMessage) + to.tossCost(h.g.msg)
		to.gossip.CPU += cost
		if backlogMs := to.addWait(cost); backlogMs > shortBacklogMs {
			h.atMs = 0
			l.schedule(w.nowMs+backlogMs, h)
			return
		}
	}
	if l.gossip.current = h; h.g == l.gossip.first {
		w.res.Links.SpreadMs = append(w.res.Links.SpreadMs, w.nowMs-l.gossip.firstMs)
	}
	to.receiveGossip(w.replicas[h.from], h.g)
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
