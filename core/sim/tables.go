package sim

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// epoch holds an epoch's committee, and maps between committee indexes and indexes in Config.Operators.
type epoch struct {
	com        verify.Committee
	table      *committee.Committee
	indexOf    []types.OperatorIndex // Committee index of each operator.
	isMember   []bool
	operatorOf []types.OperatorIndex // Operator index of each committee member.
	missed     types.OperatorSet     // The value in the first hotshot.OpenEpoch.

	era      types.Era                // The latest era that a replica has entered.
	draws    []*committee.Hubs        // The hubs up to that era.
	groups   [][]int                  // The results of groupsOf.
	dialable types.Bitmap             // Set by groupsOf.
	meshes   []*mesh                  // The results of linkModel.meshOf, by topic plus one.
	elected  map[types.Era]types.Lane // The results of Simulation.elected.
}

func (si *Simulation) newEpoch(table *committee.Committee) *epoch {
	shared := &sharedCommittee{table, table.Weights(), map[types.Slot]types.OperatorIndex{}}
	e := &epoch{com: shared, table: table, indexOf: make([]types.OperatorIndex, len(si.cfg.Operators.members)),
		isMember: make([]bool, len(si.cfg.Operators.members)), elected: map[types.Era]types.Lane{}}
	if si.cfg.Committee != nil {
		e.com = si.cfg.Committee(table)
	}
	for i := range si.cfg.Operators.members {
		if index, ok := table.Index(si.cfg.Operators.members[i].Operator); ok {
			e.indexOf[i], e.isMember[i] = index, true
		}
	}
	for i := range table.N() {
		e.operatorOf = append(e.operatorOf, si.cfg.Operators.index[table.Member(types.OperatorIndex(i)).Operator])
	}
	return e
}

// sharedCommittee lets all machines share what each would otherwise compute. Sharing the weights saves 1.5 GB with
// 14,000 machines.
type sharedCommittee struct {
	*committee.Committee
	weights []types.Weight
	leaders map[types.Slot]types.OperatorIndex
}

// Weights implements verify.Committee.
func (s *sharedCommittee) Weights() []types.Weight { return s.weights }

// Leader implements verify.Committee.
func (s *sharedCommittee) Leader(at types.Slot) types.OperatorIndex {
	leader, known := s.leaders[at]
	if !known {
		leader = s.Committee.Leader(at)
		s.leaders[at] = leader
	}
	return leader
}

// openedCommittees provides every committee that any replica has started an epoch with. Messages are verified once
// against these, and each receiver then only checks that it knows the epoch.
type openedCommittees struct{ w *Simulation }

// Committee implements verify.Committees.
func (o openedCommittees) Committee(e types.Epoch) (verify.Committee, bool) {
	known := o.w.epochs[e]
	if known == nil {
		return nil, false
	}
	return known.com, true
}

// replicaCommittees provides the committees of the epochs that one replica has started.
type replicaCommittees struct{ r *replica }

// Committee implements verify.Committees.
func (r replicaCommittees) Committee(e types.Epoch) (verify.Committee, bool) {
	if !r.r.knowsEpoch(e) {
		return nil, false
	}
	return openedCommittees{r.r.w}.Committee(e)
}

func (r *replica) knowsEpoch(e types.Epoch) bool { return e == 0 || r.disk.epochs[e] }

// answerReadTable handles hotshot.ReadTable. It returns the stake table at an L1 block, or keeps the previous table if
// there is too little stake. If the Ethereum endpoint does not serve that block's state, it retries until the block
// that fixes the table is finalized.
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
	r.answerAfter(1+r.w.rng.Uint64N(50), hotshot.TableRead{Epoch: e.Epoch, L1: e.L1,
		Table: r.w.tableFieldOf(e.Epoch, e.L1, table), Size: table.N(), Dialable: r.w.dialable(table)})
}

// successor returns the stake table of epoch e as read at an L1 block. The previous epoch's table must be known,
// because the block that fixed it was finalized an epoch earlier.
func (si *Simulation) successor(e types.Epoch, at types.L1Ref) (*committee.Committee, error) {
	key := [2]uint64{uint64(e), at.Number}
	if t := si.read[key]; t != nil {
		return t, nil
	}
	before := si.planned[e-1]
	if before == nil {
		return nil, fmt.Errorf("epoch %d has no table yet", e-1)
	}
	read, err := si.cfg.Operators.tableOf(si.l1.weights(at.Number))
	if err != nil {
		return nil, err
	}
	next, kept := committee.Successor(before, read.Members(), si.params.MinWeight)
	si.tables[next.Commitment()], si.read[key], si.kept[key] = next, next, kept
	return next, nil
}

// tableFieldOf returns the expected Header.NextTable for a result of successor. It is zero if the previous table is
// kept.
func (si *Simulation) tableFieldOf(e types.Epoch, at types.L1Ref, table *committee.Committee) types.Hash {
	if si.kept[[2]uint64{uint64(e), at.Number}] {
		return types.Hash{}
	}
	return table.Commitment()
}

// decidedRoot checks the stake table in a finalized epoch root, the block of epoch e that fixes a future table, and
// records the table for epoch e+2.
func (si *Simulation) decidedRoot(b *types.Block) {
	e := b.Slot.Epoch + 2
	if b.Slot.Lane != 0 && b.Header.NextTable.IsZero() { // A fallback block may keep the current table (Rule R13).
		si.timed.checkKeptTable(b)
		si.planned[e] = si.planned[e-1].WithEpoch(e, types.Hash{})
		return
	}
	want, err := si.successor(e, b.Header.L1)
	switch {
	case err != nil:
		si.violate("root at height %d: %v", b.Height, err)
	case si.tableFieldOf(e, b.Header.L1, want) != b.Header.NextTable:
		si.violate("the epoch root at height %d commits to stake table %s, but L1 has %s", b.Height,
			b.Header.NextTable.Short(),
			want.Commitment().Short())
	}
	si.planned[e] = want
}

// answerOpenEpoch handles hotshot.OpenEpoch by making the epoch's committee known to the replica.
func (r *replica) answerOpenEpoch(o hotshot.OpenEpoch) {
	w, e := r.w, o.Plan.Epoch
	table := w.tables[o.Plan.Table]
	if table == nil {
		w.violate("replica %s opens epoch %d with a stake table that was never read from L1", r.name, e)
		return
	}
	expires := ^uint64(0)
	if w.cfg.WindowL1 > 0 {
		expires = o.Plan.L1.Number + w.cfg.WindowL1
	}
	coin := w.coins[o.Plan.Coin]
	if coin == nil && !o.Plan.Coin.IsZero() {
		w.violate("replica %s opens epoch %d with a coin that was never dealt", r.name, e)
		return
	}
	next := table.WithEpoch(e, o.Seed).WithTerms(committee.Terms{ReadAt: o.Plan.L1, Expires: expires,
		CoinSeed: o.Plan.CoinSeed, Coin: coin, Protocol: o.Plan.Protocol, Dialable: o.Plan.Dialable,
		Offline: committee.Offline(table.Members(), o.Plan.Dialable, w.epochs[e-1].table, o.Missed)})
	first := w.epochs[e]
	switch {
	case first == nil:
		w.epochs[e] = w.newEpoch(next)
		w.epochs[e].missed = o.Missed
	case first.table.Commitment() != next.Commitment() || first.table.Seed() != next.Seed() ||
		first.table.ReadAt() != next.ReadAt() || first.missed != o.Missed:
		w.oracle.onFork(fmt.Sprintf("agreement: replica %s opens epoch %d with different parameters", r.name, e))
		return
	}
	incarnation := r.boots
	w.after(1+w.rng.Uint64N(100), func() {
		if r.boots != incarnation || r.machine == nil {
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
