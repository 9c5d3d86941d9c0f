package slasher_test

import (
	"context"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// rootSource is an operator that serves only epoch roots and their children.
type rootSource struct {
	*branchSource
	blocks map[types.Height]*types.Block
}

func (r *rootSource) Block(_ context.Context, h types.Height) (*types.Block, error) {
	if r.blocks[h] == nil {
		return nil, operatorapi.ErrNothing
	}
	return r.blocks[h], nil
}

// roots returns an operator whose roots name the given tables, starting with the root of epoch 0. A nil table stands
// for a root that names none. All roots are blocks of fallback eras.
func (f *slasherFixture) roots(name string, signers group, tables ...*committee.Committee) *rootSource {
	r := &rootSource{&branchSource{name: name}, map[types.Height]*types.Block{}}
	for i, table := range tables {
		epoch := types.Epoch(i)
		root := &types.Block{Words: types.Words{Slot: types.Slot{Epoch: epoch, Era: 5, View: 2, Lane: 1},
			Height: f.Start.Params.Root(epoch), Justify: types.Slot{Epoch: epoch, Era: 5, View: 1, Lane: 1}}}
		if table != nil {
			root.Header.NextTable = table.Commitment()
		}
		vote := types.Vote{Slot: root.Slot, Block: root.Hash(), Justify: root.Justify.Rank()}
		r.blocks[root.Height], r.blocks[root.Height+1] = root, &types.Block{Cert: f.certificate(vote, signers...)}
	}
	return r
}

// reweighed returns a table of the registered operators with these weights.
func (f *slasherFixture) reweighed(weights ...types.Weight) *committee.Committee {
	members := slices.Clone(f.Start.Table)
	for i, w := range weights {
		members[i].Weight = w
	}
	table, err := committee.New(2, types.Hash{}, members)
	f.must(err)
	return table
}

// The light client has no checkpoint at all, and epoch 4 is forked. Its table is that of epoch 3, which the root of
// epoch 1 names, and the root of epoch 2 is certified in a third table.
func TestSlasherAdmitsTablesOfCertifiedRoots(t *testing.T) {
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, EpochBlocks: 16, Window: 120}))
	second, third := w.reweighed(10, 10, 10, 11), w.reweighed(10, 10, 10, 12)
	w.tables = []operatorapi.TableSource{fixedTable{second}, fixedTable{third}}
	qc := w.qcAt(4, 9, 0, 1, 2)

	w.open(withoutReward, w.roots("uncertified", group{1, 2}, second, third, nil))
	if _, err := w.s.OfferJoint(t.Context(), w.against(qc, 1, 2, 3)); err == nil {
		t.Error("the slasher accepts the table of a root without a quorum")
	}
	w.kill()

	honest := w.roots("honest", group{0, 1, 2}, second, third, nil)
	w.open(withoutReward, honest)
	defer w.kill()
	if _, err := w.s.OfferJoint(t.Context(), w.against(w.qcAt(1<<40, 9, 0, 1, 2), 1)); err == nil {
		t.Error("the slasher accepts an invented epoch")
	}
	full, id := w.magnitude(0), w.offerVotes(qc.Slot, group{0, 1, 2}, group{1, 2, 3})
	for i := 0; i < 12 && w.magnitude(1) > 0; i++ {
		w.steps(1)
		w.kill()
		w.open(withoutReward, honest)
	}
	w.finish(id)
	w.wantLeft(full, 100, 0, 0, 100)
	if sent := w.Nonce(t, w.payer); sent != 7 {
		t.Errorf("%d transactions, want three admissions, the audit, the proof, the escalation and the slash", sent)
	}
}

// The offenders serve the root of a lane that was not elected. The certificates are also valid in its table, in which
// the offenders have less than a third.
func TestSlasherWeighsOffendersInEveryCertifiedTable(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, EpochBlocks: 16, Window: 120}))
	used, decoy := w.reweighed(10, 10, 10, 10), w.reweighed(100, 10, 10, 10)
	w.tables = []operatorapi.TableSource{fixedTable{decoy}, fixedTable{used}}
	w.open(withoutReward, w.roots("offender", group{0, 1, 2}, decoy), w.roots("honest", group{0, 1, 2}, used))
	defer w.kill()
	full := w.magnitude(0)
	w.offerVotes(types.Slot{Epoch: 2, View: 9}, group{0, 1, 2}, group{1, 2, 3})
	w.until(12, func() bool { return w.magnitude(1)+w.magnitude(2) == 0 })
	w.wantLeft(full, 100, 0, 0, 100)
}

// A quorum has posted a table in which only operator 3 matters. The true table still convicts, at the ordinary share.
func TestSlasherUsesTrueTableDespiteFalseOneOnEthereum(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, EpochBlocks: 16, Window: 120}))
	wrong := w.reweighed(1, 1, 1, 100)
	w.tables = []operatorapi.TableSource{fixedTable{wrong}, fixedTable{w.laterTable()}}
	w.announce(wrong)
	w.open(withoutReward, w.roots("honest", group{0, 1, 2}, w.laterTable()))
	defer w.kill()
	full := w.magnitude(0)
	w.finish(w.offerVotes(types.Slot{Epoch: 2, View: 9}, group{0, 1, 2}, group{1, 2}))
	w.wantLeft(full, 100, 90, 90, 100)
}
