package sim

import (
	"slices"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// hubOracle derives from the finalized headers and from L1 which epochs must have hubs, and checks the rules for such
// epochs.
type hubOracle struct {
	w        *Simulation
	from     uint16 // The committee size that was selected last.
	dialable map[types.Epoch]types.OperatorSet
	// complaints holds the members that have signed, or may have signed, a complaint about each era.
	complaints map[types.Complaint]types.Bitmap
	era        types.Rank // The epoch and era of the last final block.
	inEra      int        // The number of final blocks in that era.
}

func newHubOracle(w *Simulation) hubOracle {
	first := w.epochs[0].table.Dialable()
	return hubOracle{w: w, from: w.cfg.HubsFrom, dialable: map[types.Epoch]types.OperatorSet{0: first, 1: first},
		complaints: map[types.Complaint]types.Bitmap{}}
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
	o.checkAbsent(b)
	o.checkDealing(b)
	switch table := w.planned[e+2]; {
	case b.Height != w.params.Root(e) || table == nil:
	case b.Header.NextTable.IsZero():
		o.dialable[e+2] = o.dialable[e+1]
	case o.from != 0 && table.N() >= int(o.from):
		o.dialable[e+2] = w.dialable(table)
	}
}

// checkAbsent checks that only the second block of an era lists absent hubs.
func (o *hubOracle) checkAbsent(b *types.Block) {
	if at := (types.Rank{Epoch: b.Slot.Epoch, Era: b.Slot.Era}); at != o.era {
		o.era, o.inEra = at, 0
	}
	if o.inEra++; o.inEra != 2 && b.HubNote().Absent != "" {
		o.w.violate("height %d lists absent hubs, but is block %d of its era", b.Height, o.inEra)
	}
}

// checkDealing checks that only a gatherer offers a dealing, and that an honest leader only names one at 64 heights of
// an epoch, which are at least four blocks apart (docs/internals/gossip.md#the-coin).
func (o *hubOracle) checkDealing(b *types.Block) {
	w, h, e := o.w, &b.Header, o.w.epochs[b.Slot.Epoch]
	if !b.WithHubs() || b.NextDealing().IsZero() {
		return
	}
	next := b.Slot.Epoch + 1
	isOffer := w.dealt[next] != nil && slices.ContainsFunc(w.dealt[next].coins, func(coin types.Hash) bool {
		return hotshot.OfferID(next, coin) == b.NextDealing()
	})
	part := uint64(b.Height-w.params.First(b.Slot.Epoch)) / max(w.params.EpochBlocks/8, 64)
	isHonest := !slices.Contains(w.cfg.Twins, e.operatorOf[h.Proposer])
	switch {
	case isOffer && h.Proposer != e.table.Hubs().InEra(b.Slot.Era).Gatherer(part):
		w.violate("height %d offers a dealing, but its proposer is not the gatherer", b.Height)
	case !isOffer && isHonest && uint64(b.Height)%max(w.params.EpochBlocks/64, 4) != 0:
		w.violate("height %d names a dealing, which honest leaders may not do at that height", b.Height)
	}
}

// onSigned checks that an honest operator only proposes in a drawn lane, only signs the elected one, and only times out
// an era with hubs after more than half of the stake has complained.
func (o *hubOracle) onSigned(r *replica, s types.Statement) {
	at := eraOf(s)
	e, about := o.w.epochs[at.Epoch], types.Complaint{Epoch: at.Epoch, Era: at.Era}
	if e == nil || e.table.Hubs() == nil {
		return
	}
	switch s := s.(type) {
	case types.Complaint:
		o.complaints[about] = o.complaints[about].With(e.indexOf[r.op])
		o.w.res.Complaints++
	case types.Election:
		if want := o.w.elected(at.Epoch, at.Era); s.Lane != want {
			o.w.violate("replica %s signs that lane %d is elected, but the coin elects lane %d", r.name, s.Lane, want)
		}
	case types.Proposal:
		if s.Slot.Lane != 0 && !e.table.Hubs().Lanes(at.Era).Has(e.indexOf[r.op]) {
			o.w.violate("replica %s proposes in slot %s, but has no lane", r.name, s.Slot)
		}
	case types.Timeout:
		if s.View != types.ViewEra {
			return
		}
		for _, op := range o.w.cfg.Twins {
			if e.isMember[op] {
				o.complaints[about] = o.complaints[about].With(e.indexOf[op])
			}
		}
		if stake, _ := e.table.Weight(o.complaints[about]); 2*stake <= e.table.Total() {
			o.w.violate("replica %s times out era %d after complaints with a stake of only %d", r.name, at.Era, stake)
		}
	}
}
