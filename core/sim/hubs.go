package sim

import (
	"cmp"
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// This file restricts the network to the topology of an epoch with hubs, and checks the rules for such epochs
// (docs/internals/hubs.md).

const (
	// keptTableViews is the number of failed views after which an epoch root with hubs may keep the stake table.
	keptTableViews = 8
	// sampledViews is the number of views whose leaders stand for those of a whole epoch.
	sampledViews = 256
)

// dialable returns the members of a stake table that have a socket.
func (si *Simulation) dialable(table *committee.Committee) types.OperatorSet {
	sockets, closed := make([]string, table.N()), types.NewBitmap(si.cfg.NoSocket...)
	for i := range sockets {
		if !closed.Has(si.cfg.Operators.index[table.Operator(types.OperatorIndex(i))]) {
			sockets[i] = "socket"
		}
	}
	return committee.Dialable(sockets)
}

// isHub reports whether an operator is a hub in this epoch.
func (e *epoch) isHub(op types.OperatorIndex) bool {
	return e.isMember[op] && e.table.Hubs().Has(e.indexOf[op])
}

// connects reports whether two replicas have a connection in this epoch.
func (e *epoch) connects(a, b *replica) bool {
	return e.table.Hubs() == nil || e.isHub(a.op) && e.isHub(b.op) || e.dials(a, b) || e.dials(b, a)
}

// dials reports whether hub is one of the hubs of r's group, or one of those that r uses as an outsider.
func (e *epoch) dials(r, hub *replica) bool {
	h := e.table.Hubs()
	switch {
	case !e.isHub(hub.op):
		return false
	case e.isMember[r.op]:
		return slices.Contains(h.Of(h.GroupOf(e.indexOf[r.op])), e.indexOf[hub.op])
	}
	return slices.Contains(h.OfOutsider(r.w.cfg.Operators.members[r.op].Operator), e.indexOf[hub.op])
}

// mayReach reports whether the topology of a message's epoch connects two replicas. It is a violation if an honest
// replica sends a message that cannot arrive.
func (si *Simulation) mayReach(from, to *replica, m types.Message) bool {
	connected := si.epochs[m.Epoch()].connects(from, to)
	if !connected && !from.twin {
		si.violate("topology: replica %s sent %T to replica %s, but they are not connected in epoch %d", from.name, m,
			to.name, m.Epoch())
	}
	return connected
}

// mayRequest reports whether r can request blocks and handovers from a server. They must be connected in r's epoch or
// in a later one, because the simulator assumes that a lagging node finds its new hubs.
func (r *replica) mayRequest(server *replica) bool {
	e := r.machine.Rank().Epoch
	if !r.knowsEpoch(e) {
		e--
	}
	for ; r.w.epochs[e] != nil; e++ {
		if r.w.epochs[e].connects(r, server) {
			return true
		}
	}
	return false
}

// withCutOff adds the members whose group has no working hub to the faulty members. It adds all members if no working
// hub leads.
func (e *epoch) withCutOff(faulty types.Bitmap) types.Bitmap {
	h := e.table.Hubs()
	if h == nil {
		return faulty
	}
	works, leads, lost := func(i types.OperatorIndex) bool { return !faulty.Has(i) }, false, faulty.Clone()
	for v := types.View(1); v <= sampledViews && !leads; v++ {
		leads = works(e.table.Leader(types.Slot{Epoch: e.table.Epoch(), View: v}))
	}
	for i := range types.OperatorIndex(e.table.N()) {
		if !leads || !slices.ContainsFunc(h.Of(h.GroupOf(i)), works) {
			lost = lost.With(i)
		}
	}
	return lost
}

// isCutOff reports whether a member of an epoch is a leaf whose hubs are all Byzantine or offline.
func (si *Simulation) isCutOff(e *epoch, r *replica) bool {
	if e.table.Hubs() == nil || e.isHub(r.op) {
		return false
	}
	h := e.table.Hubs()
	return !slices.ContainsFunc(h.Of(h.GroupOf(e.indexOf[r.op])), func(i types.OperatorIndex) bool {
		hub := si.replicaOf(e.operatorOf[i])
		return hub != nil && !hub.twin && !hub.away
	})
}

// replicaOf returns an operator's first replica, or nil if the operator is in Config.Down.
func (si *Simulation) replicaOf(op types.OperatorIndex) *replica {
	i, found := slices.BinarySearchFunc(si.replicas, op, func(r *replica, op types.OperatorIndex) int {
		return cmp.Compare(r.op, op)
	})
	if !found {
		return nil
	}
	return si.replicas[i]
}

// hubOracle derives from the finalized headers and from L1 which epochs must have hubs.
type hubOracle struct {
	w        *Simulation
	from     uint16 // The committee size that was selected last.
	dialable map[types.Epoch]types.OperatorSet
}

func newHubOracle(w *Simulation) hubOracle {
	first := w.epochs[0].table.Dialable()
	return hubOracle{w, w.cfg.HubsFrom, map[types.Epoch]types.OperatorSet{0: first, 1: first}}
}

// check validates the next finalized block. If that is an epoch root, decidedRoot must have recorded its table.
func (o *hubOracle) check(b *types.Block) {
	w, e := o.w, b.Slot.Epoch
	if want := o.dialable[e]; w.epochs[e].table.Dialable() != want || b.WithHubs() != (want != "") {
		w.violate("height %d does not use the hubs that were fixed for epoch %d", b.Height, e)
	}
	if size := b.Header.HubsFrom(); size != 0 {
		if o.from = size; size != w.cfg.SelectHubs[e] {
			w.violate("height %d selects hubs from %d operators without their consent", b.Height, size)
		}
	}
	switch table := w.planned[e+2]; {
	case b.Height != w.params.Root(e) || table == nil:
	case b.Header.NextTable.IsZero():
		o.dialable[e+2] = o.dialable[e+1]
	case o.from != 0 && table.N() >= int(o.from):
		o.dialable[e+2] = w.dialable(table)
	}
}
