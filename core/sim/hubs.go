package sim

import (
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// This file restricts the network to the topology of an epoch with hubs (docs/internals/hubs.md).

// dialable returns the members of a stake table that have a socket.
func (si *Simulation) dialable(table *committee.Committee) types.OperatorSet {
	if known, ok := si.dialables[table]; ok {
		return known
	}
	sockets, closed := make([]string, table.N()), types.NewBitmap(si.cfg.NoSocket...)
	for i := range sockets {
		if !closed.Has(si.cfg.Operators.index[table.Operator(types.OperatorIndex(i))]) {
			sockets[i] = "socket"
		}
	}
	si.dialables[table] = committee.Dialable(sockets)
	return si.dialables[table]
}

// hubs returns the hubs of the latest era that a replica has entered in this epoch, or nil.
func (e *epoch) hubs() *committee.Hubs { return e.table.Hubs().InEra(e.era) }

// connects reports whether two replicas have a connection in this epoch, under any draw of hubs so far.
func (e *epoch) connects(a, b *replica) bool {
	if e.table.Hubs() == nil {
		return true
	}
	for era := types.Era(0); era <= e.era+1; era += 2 {
		if era/2 == types.Era(len(e.draws)) {
			e.draws = append(e.draws, e.table.Hubs().InEra(era))
		}
		if h := e.draws[era/2]; e.dials(h, a, b) || e.dials(h, b, a) {
			return true
		}
	}
	return false
}

// dials reports whether r connects to hub, as another hub, as one of its leaves, or as an outsider.
func (e *epoch) dials(h *committee.Hubs, r, hub *replica) bool {
	switch i := e.indexOf[hub.op]; {
	case !e.isMember[hub.op] || !h.Has(i):
		return false
	case e.isMember[r.op]:
		return h.Has(e.indexOf[r.op]) || slices.Contains(h.Of(h.GroupOf(e.indexOf[r.op])), i)
	default:
		return slices.Contains(h.OfOutsider(r.w.cfg.Operators.members[r.op].Operator), i)
	}
}

// mayReach reports whether the topology of a message's epoch connects two replicas. It is a violation if an honest
// replica sends a message that cannot arrive. Neighbors in gossip only send each other what ends an era or an epoch.
func (si *Simulation) mayReach(from, to *replica, m types.Message) bool {
	e, kind := si.epochs[m.Epoch()], m.Kind()
	connected := e.connects(from, to) ||
		(kind == types.KindCoin || kind == types.KindTC || kind == types.KindHandOver) && e.areNeighbors(from, to)
	if !connected && !from.twin {
		si.violate("topology: replica %s sent %T to replica %s, but they are not connected in epoch %d", from.name, m,
			to.name, m.Epoch())
	}
	return connected
}

// noteEra records the era that a replica's machine is in, before the effects of its step are executed.
func (r *replica) noteEra() {
	at := r.machine.Rank()
	at.View = 0
	if e := r.w.epochs[at.Epoch]; e != nil && r.era != at {
		r.era, e.era = at, max(e.era, at.Era)
		r.isHub = e.isMember[r.op] && e.table.Hubs().InEra(at.Era).Has(e.indexOf[r.op])
	}
}

// mayRequest reports whether r can request blocks and handovers from a server. They must be connected in r's epoch or
// in a later one, because the simulator assumes that a lagging node finds its new hubs.
func (r *replica) mayRequest(server *replica) bool {
	e := r.machine.Rank().Epoch
	if !r.knowsEpoch(e) {
		e--
	}
	for ; r.w.epochs[e] != nil; e++ {
		if at := r.w.epochs[e]; at.connects(r, server) || at.areNeighbors(r, server) {
			return true
		}
	}
	return false
}

// withCutOff adds the members whose group has no working gateway to the faulty members.
func (e *epoch) withCutOff(faulty types.Bitmap) types.Bitmap {
	h, lost := e.table.Hubs(), faulty.Clone()
	for g := 0; h != nil && g < h.Groups(); g++ {
		if !slices.ContainsFunc(h.Gateways(g), func(i types.OperatorIndex) bool { return !faulty.Has(i) }) {
			for i, end := h.Members(g); i < end; i++ {
				lost = lost.With(i)
			}
		}
	}
	return lost
}

// isCutOff reports whether a member of an epoch is a leaf whose current hubs are all Byzantine or offline.
func (si *Simulation) isCutOff(e *epoch, r *replica) bool {
	h := e.hubs()
	return h != nil && !h.Has(e.indexOf[r.op]) &&
		!slices.ContainsFunc(h.Of(h.GroupOf(e.indexOf[r.op])), func(i types.OperatorIndex) bool {
			hub := si.replicaOf(e.operatorOf[i])
			return hub != nil && !hub.twin && !hub.away
		})
}

// Leaf returns an operator that is online, and is not a hub.
func (c *Control) Leaf() types.OperatorIndex {
	return c.w.replicas[slices.IndexFunc(c.w.replicas, func(r *replica) bool { return !r.isHub && !r.away })].op
}

// StopHubs takes the current hubs offline for the rest of the run, and returns their number.
func (c *Control) StopHubs() int {
	e := c.w.epochs[c.w.res.Epoch]
	for _, r := range c.w.replicas {
		if e.isMember[r.op] && e.hubs().Has(e.indexOf[r.op]) {
			r.away = true
			r.crash()
		}
	}
	return len(e.hubs().All())
}

// replicaOf returns an operator's first replica, or nil if the operator is in Config.Down.
func (si *Simulation) replicaOf(op types.OperatorIndex) *replica {
	return si.byOperator[op]
}
