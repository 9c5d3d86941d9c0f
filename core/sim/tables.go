package sim

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// epoch is one epoch's committee, with who of the cast sits where.
type epoch struct {
	com        verify.Committee
	table      *committee.Committee
	indexOf    []types.OperatorIndex // of each operator of the cast
	isMember   []bool
	operatorOf []types.OperatorIndex // of each member
}

func (w *Simulation) newEpoch(table *committee.Committee) *epoch {
	e := &epoch{com: table, table: table, indexOf: make([]types.OperatorIndex, len(w.cfg.Operators.members)),
		isMember: make([]bool, len(w.cfg.Operators.members))}
	if w.cfg.Committee != nil {
		e.com = w.cfg.Committee(table)
	}
	for i := range w.cfg.Operators.members {
		if index, ok := table.Index(w.cfg.Operators.members[i].Operator); ok {
			e.indexOf[i], e.isMember[i] = index, true
		}
	}
	for i := range table.N() {
		e.operatorOf = append(e.operatorOf, w.cfg.Operators.index[table.Member(types.OperatorIndex(i)).Operator])
	}
	return e
}

// openedCommittees knows every committee that anybody opened: verification happens once for all receivers, who then
// only need to know the epoch.
type openedCommittees struct{ w *Simulation }

// Committee implements verify.Committees.
func (a openedCommittees) Committee(e types.Epoch) (verify.Committee, bool) {
	known := a.w.epochs[e]
	if known == nil {
		return nil, false
	}
	return known.com, true
}

// replicaCommittees are the committees that one replica opened.
type replicaCommittees struct{ r *replica }

// Committee implements verify.Committees.
func (k replicaCommittees) Committee(e types.Epoch) (verify.Committee, bool) {
	if !k.r.knowsEpoch(e) {
		return nil, false
	}
	return openedCommittees{k.r.w}.Committee(e)
}

func (r *replica) knowsEpoch(e types.Epoch) bool { return r.disk.epochs[e] }

// answerReadTable answers ReadTable: the table of an epoch as it stands at an L1 block, or the one before when there is
// too little stake. If the provider does not serve that block's state, it retries until the root is decided.
func (r *replica) answerReadTable(e hotshot.ReadTable) {
	if p := &r.provider; !p.serves(r.w.nowMs, e.L1.Number, p.StateBlocks) {
		if r.w.oracle.top[r.id] < r.w.params.Root(e.Epoch-2) {
			r.afterMs(tableRetryMs, func() { r.answerReadTable(e) })
		}
		return
	}
	table, err := r.w.successor(e.Epoch, e.L1)
	if err != nil {
		r.w.violate("replica %s: read table: %v", r.name, err)
		return
	}
	r.answerAfter(1+r.w.rng.Uint64N(50), hotshot.TableRead{Epoch: e.Epoch, L1: e.L1, Table: r.w.tableFieldOf(e.Epoch,
		e.L1, table)})
}

// successor is the table of an epoch read at an L1 block. The epoch before has its table already: its root was decided
// an epoch ago.
func (w *Simulation) successor(e types.Epoch, at types.L1Ref) (*committee.Committee, error) {
	key := [2]uint64{uint64(e), at.Number}
	if t := w.read[key]; t != nil {
		return t, nil
	}
	before := w.planned[e-1]
	if before == nil {
		return nil, fmt.Errorf("epoch %d has no table yet", e-1)
	}
	read, err := w.cfg.Operators.tableOf(w.l1.weights(at.Number))
	if err != nil {
		return nil, err
	}
	next, kept := committee.Successor(before, read.Members(), w.params.MinWeight)
	w.tables[next.Commitment()], w.read[key], w.kept[key] = next, next, kept
	return next, nil
}

// tableFieldOf is what a root must say of a table that successor gave: zero when it is the one before.
func (w *Simulation) tableFieldOf(e types.Epoch, at types.L1Ref, table *committee.Committee) types.Hash {
	if w.kept[[2]uint64{uint64(e), at.Number}] {
		return types.Hash{}
	}
	return table.Commitment()
}

// decidedRoot checks the table that a decided root fixes and plans the epoch with it.
func (w *Simulation) decidedRoot(b *types.Block) {
	e := b.Slot.Epoch + 2
	if b.Slot.Lane != 0 && b.Header.NextTable.IsZero() { // Rule R13: a lane may keep the table
		w.planned[e] = w.planned[e-1].WithEpoch(e, types.Hash{})
		return
	}
	want, err := w.successor(e, b.Header.L1)
	switch {
	case err != nil:
		w.violate("root at height %d: %v", b.Height, err)
	case w.tableFieldOf(e, b.Header.L1, want) != b.Header.NextTable:
		w.violate("root at height %d fixes table %s, the L1 has %s", b.Height, b.Header.NextTable.Short(),
			want.Commitment().Short())
	}
	w.planned[e] = want
}

// answerOpenEpoch answers Open: the committee of an epoch becomes known to the replica.
func (r *replica) answerOpenEpoch(o hotshot.OpenEpoch) {
	w, e := r.w, o.Plan.Epoch
	table := w.tables[o.Plan.Table]
	if table == nil {
		w.violate("replica %s opens epoch %d with a table that nobody read", r.name, e)
		return
	}
	expires := ^uint64(0)
	if w.cfg.WindowL1 > 0 {
		expires = o.Plan.L1.Number + w.cfg.WindowL1
	}
	coin := w.coins[o.Plan.Coin]
	if coin == nil && !o.Plan.Coin.IsZero() {
		w.violate("replica %s opens epoch %d with a coin that nobody dealt", r.name, e)
		return
	}
	next := table.WithEpoch(e, o.Seed).WithTerms(committee.Terms{ReadAt: o.Plan.L1, Expires: expires,
		CoinSeed: o.Plan.CoinSeed, Coin: coin, Protocol: o.Plan.Protocol})
	first := w.epochs[e]
	switch {
	case first == nil:
		w.epochs[e] = w.newEpoch(next)
	case first.table.Commitment() != next.Commitment() || first.table.Seed() != next.Seed() ||
		first.table.ReadAt() != next.ReadAt():
		w.oracle.onFork(fmt.Sprintf("agreement: replica %s opens another epoch %d", r.name, e))
		return
	}
	life := r.boots
	w.after(1+w.rng.Uint64N(100), func() {
		if r.boots != life || r.machine == nil {
			return
		}
		r.disk.epochs[e] = true
		w.addLineOf(r, "opened", "epoch %d, %d operators", e, next.N())
		if !r.twin {
			w.res.Epoch = max(w.res.Epoch, e)
		}
		r.step("", hotshot.EpochOpened{Epoch: e})
	})
}
