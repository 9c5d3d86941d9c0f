package sim

import (
	"slices"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// send sends a message to the given members of its epoch's committee.
func (si *Simulation) send(from *replica, m types.Message, members []types.OperatorIndex) {
	if si.links != nil {
		si.links.send(from, m, members)
		return
	}
	e := si.epochs[m.Epoch()]
	si.enqueue(from, m, func(op types.OperatorIndex) bool {
		return e.isMember[op] &&
			slices.Contains(members, e.indexOf[op])
	})
}

// broadcast sends a message to its epoch's whole committee. A handover, which proves that the epoch has ended, also
// goes to the next committee (Rule R12).
func (si *Simulation) broadcast(from *replica, m types.Message) {
	e := si.epochs[m.Epoch()]
	var next []types.OperatorIndex
	if h, ok := m.(*types.HandOverMsg); ok {
		if table := si.planned[h.Into]; table != nil {
			for i := range table.N() {
				next = append(next, si.cfg.Operators.index[table.Member(types.OperatorIndex(i)).Operator])
			}
		}
	}
	si.enqueue(from, m, func(op types.OperatorIndex) bool { return e.isMember[op] || slices.Contains(next, op) })
}

func (si *Simulation) enqueue(from *replica, m types.Message, to func(types.OperatorIndex) bool) {
	// The message is verified once for all receivers. The result is the same for every receiver that knows the epoch.
	var l *wireMessage
	for _, r := range si.replicas {
		if r == from || r.op == from.op || !to(r.op) || !si.mayReach(from, r, m) || !si.carries(from, r, m) {
			continue
		}
		if l == nil {
			if l = si.decode(from, m); l == nil {
				return
			}
		}
		si.res.Bytes += l.size
		si.deliver(from, r, l)
		if si.double > 0 && si.rng.Float64() < si.double {
			si.deliver(from, r, l)
		}
	}
}

// carries counts a message, and reports whether the network delivers it.
func (si *Simulation) carries(from, to *replica, m types.Message) bool {
	si.res.Messages++
	if to.part != from.part || si.loss > 0 && si.rng.Float64() < si.loss || si.timed.drops(from, to, m) {
		return false
	}
	return si.cfg.Drop == nil || !si.cfg.Drop(Delivery{from.op, to.op, m, si.nowMs - startMs})
}

// wireMessage is a message in transit, together with the event that it decodes to.
type wireMessage struct {
	msg   types.Message
	event hotshot.Event
	size  int
	check uint64 // Verification cost per receiver, if Config.Costs is set.
	// checks replaces check if Config.Links is set.
	checks []signatureCheck
}

// decode encodes a message, and then decodes and verifies it as a receiver would. It returns nil if it is rejected.
func (si *Simulation) decode(from *replica, m types.Message) *wireMessage {
	frame := []byte(nil)
	if from.twin && si.cfg.Forge != nil {
		frame = si.cfg.Forge(si.rng, m)
	}
	if frame == nil {
		si.frame = types.AppendMessage(si.frame[:0], m) // The buffer can be reused, because decoding copies.
		frame = si.frame
	}
	l := &wireMessage{msg: m, size: len(frame)}
	var err error
	l.check = si.measure(func() { l.event, err = hotshot.Decode(si.receiver(), frame) })
	if err != nil {
		if !from.twin {
			si.violate("honest replica %s sent an invalid message: %v", from.name, err)
		}
		return nil
	}
	if tc, ok := m.(*types.TCMsg); ok && !from.twin {
		si.oracle.onRelayed(from, &tc.TC)
	}
	return l
}

func (si *Simulation) deliver(from, to *replica, l *wireMessage) {
	si.after(si.delay()+si.linkDelay(from, to)+max(from.chargeSend(l), from.upload(l)), func() {
		if busy := to.chargeReceive(l); busy > 0 {
			si.after(busy, func() { to.receive(from, l) })
			return
		}
		to.receive(from, l)
	})
}

// upload counts a message's bytes, and returns the delay until it has left the replica's uplink.
func (r *replica) upload(l *wireMessage) uint64 {
	r.w.res.Upload[r.op] += l.size
	if r.w.cfg.UplinkKB == 0 {
		return 0
	}
	now := r.w.nowMs * 1000
	r.sending = max(r.sending, now) + uint64(l.size)*1000/r.w.cfg.UplinkKB
	return (r.sending - now) / 1000
}

// linkDelay returns the latency that the two operators' links add to a message.
func (si *Simulation) linkDelay(from, to *replica) uint64 {
	if si.cfg.SlowOf == nil {
		return 0
	}
	return si.cfg.SlowOf(from.op) + si.cfg.SlowOf(to.op)
}

func (r *replica) receive(from *replica, l *wireMessage) {
	if r.machine == nil {
		return
	}
	if e := l.msg.Epoch(); !r.knowsEpoch(e) {
		r.step(from.peer, hotshot.Behind{Epoch: e})
		return
	}
	if r.twin {
		r.misbehave(l.msg)
	} else {
		r.w.addToTranscript(l.msg)
	}
	r.step(from.peer, l.event)
}

// addToTranscript records a message that an honest replica could present as evidence after a fork.
func (si *Simulation) addToTranscript(m types.Message) {
	if si.oracle.tooManyTwins {
		si.oracle.received.addMessage(m)
	}
	if si.cfg.Heard != nil {
		si.cfg.Heard(m)
	}
}

func (si *Simulation) delay() uint64 {
	if si.cfg.DelayMs > 0 {
		return si.cfg.DelayMs
	}
	if si.slowMs == 0 {
		return 1 + si.rng.Uint64N(10)
	}
	return 1 + si.rng.Uint64N(si.slowMs)
}

// pickPeer returns a random reachable replica for which has returns true. It returns nil if there is none, or if the
// request is lost.
func (si *Simulation) pickPeer(asker *replica, from hotshot.Peer, has func(*replica) bool) *replica {
	var out []*replica
	for _, r := range si.replicas {
		if r != asker && r.machine != nil && r.part == asker.part && (from == "" || from == r.peer) &&
			asker.mayRequest(r) && has(r) {
			out = append(out, r)
		}
	}
	if len(out) == 0 || si.loss > 0 && si.rng.Float64() < si.loss {
		return nil
	}
	return out[si.rng.IntN(len(out))]
}

// fetch requests a block from the given peer, or from any reachable peer that has it.
func (si *Simulation) fetch(asker *replica, f hotshot.FetchBlock) {
	server := si.pickPeer(asker, f.From, func(r *replica) bool { return r.disk.block(f.Block) != nil })
	if server == nil {
		return
	}
	var chain []verify.Verified[*types.Block]
	asked := f.Block
	if server.twin && si.cfg.FalseAnswers {
		asked = si.anyBlock(server)
	}
	for hash := asked; len(chain) <= f.Ancestors; {
		b := server.disk.block(hash)
		if b == nil || !asker.knowsEpoch(b.Slot.Epoch) {
			break
		}
		v, known := si.verified[hash]
		if !known {
			var err error
			if v, err = si.verifier.Block(b); err != nil {
				break
			}
			si.verified[hash] = v
		}
		chain = append(chain, v)
		hash = b.Parent
	}
	si.after(2*si.delay()+si.links.roundTrip(asker, server), func() {
		if asker.machine != nil {
			asker.step(server.peer, hotshot.BlocksFetched{Blocks: chain})
		}
	})
}

// anyBlock returns a random block from the server's disk, for use as a wrong response.
func (si *Simulation) anyBlock(server *replica) types.Hash {
	if n := len(server.disk.recent); n > 0 {
		return server.disk.recent[si.rng.IntN(n)].hash
	}
	return types.Hash{}
}

// fetchHandOver requests the proof that starts an epoch (its handover) from a peer. Nodes store all handovers.
func (si *Simulation) fetchHandOver(asker *replica, f hotshot.FetchHandOver) {
	server := si.pickPeer(asker, f.From, func(r *replica) bool { return r.disk.handOvers[f.Into] != nil })
	if server == nil {
		return
	}
	m := server.disk.handOvers[f.Into]
	if server.twin && si.cfg.FalseAnswers {
		forged := *m
		forged.HandOver.Last.Header.TimestampMs++
		m = &forged
		if other := server.disk.handOvers[f.Into-1]; other != nil && si.rng.IntN(2) == 0 {
			m = other
		}
	}
	in := si.decode(server, m)
	if in == nil || !asker.knowsEpoch(m.Epoch()) {
		return
	}
	si.after(2*si.delay(), func() {
		if asker.machine != nil {
			asker.step(server.peer, in.event)
		}
	})
}
