package slasher_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// laterTable returns a table of the registered operators that differs from the light client's snapshot.
func (f *slasherFixture) laterTable() *committee.Committee {
	members := slices.Clone(f.Start.Table)
	members[0].Weight--
	table, err := committee.New(2, types.Hash{}, members)
	f.must(err)
	return table
}

// offerVotes offers the evidence that a node would report for two groups that voted for different blocks in one slot.
// It returns the ID of the multi-operator case.
func (f *slasherFixture) offerVotes(slot types.Slot, a, b []types.OperatorIndex) types.Hash {
	f.t.Helper()
	e := f.cases(&types.QCMsg{QC: f.certificate(types.Vote{Slot: slot, Block: types.Hash{1}}, a...)},
		&types.QCMsg{QC: f.certificate(types.Vote{Slot: slot, Block: types.Hash{2}}, b...)})[0]
	f.offer(e)
	return e.Joint().ID(f.Start.Domain)
}

// finish steps until the cases are final.
func (f *slasherFixture) finish(ids ...types.Hash) {
	f.t.Helper()
	f.until(16, func() bool {
		return !slices.ContainsFunc(ids, func(id types.Hash) bool { return f.state(id) != cases.Final })
	})
}

// wantBlocked checks that a case is open, and reports the reason.
func (f *slasherFixture) wantBlocked(id types.Hash, reason string) {
	f.t.Helper()
	if c := f.want(id, cases.Found); !strings.Contains(c.Detail, reason) {
		f.t.Fatalf("the case's detail is %q, want %q in it", c.Detail, reason)
	}
	if err := f.s.Health(); err == nil || !strings.Contains(err.Error(), reason) {
		f.t.Fatalf("health: %v, want %q in it", err, reason)
	}
}

// wantLeft checks which percentage of the allocation full each operator has left.
func (f *slasherFixture) wantLeft(full uint64, percent ...uint64) {
	f.t.Helper()
	for i, want := range percent {
		if got := f.magnitude(types.OperatorIndex(i)); got != full/100*want {
			f.t.Errorf("operator %d has %d of %d left, want %d%%", i, got, full, want)
		}
	}
}

type group = []types.OperatorIndex

// The two cases have a quorum certificate and a single vote, in both orders of their digests.
func TestSlasherAuditsTableOnceForAllCases(t *testing.T) {
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, EpochBlocks: 16, Window: 120}))
	w.tables = []operatorapi.TableSource{fixedTable{w.laterTable()}}
	w.announce(w.laterTable())
	w.open(withoutReward)
	defer w.kill()
	full, slot := w.magnitude(0), types.Slot{Epoch: 2, View: 5}

	w.finish(w.offer(w.votesIn(2, 0, 4)))
	known := w.offerVotes(slot, group{0, 1, 2}, group{0})
	w.until(6, func() bool { return w.state(known) == cases.Refused })
	if sent := w.Nonce(t, w.payer); sent != 1 {
		t.Fatalf("%d transactions, want no audit for an offender that is already slashed", sent)
	}

	w.finish(w.offerVotes(types.Slot{Epoch: 2, View: 6}, group{0, 1, 2}, group{1}),
		w.offerVotes(types.Slot{Epoch: 2, View: 7}, group{2}, group{0, 1, 2}))
	w.wantLeft(full, 90, 90, 90, 100)
	if sent := w.Nonce(t, w.payer) - 1; sent != 5 {
		t.Errorf("%d transactions, want one audit, and a proof and a slash for each case", sent)
	}
}

// The table on Ethereum gives operator 3 a key that it has not registered.
func TestSlasherSlashesOwnSignaturesDespiteFalseTable(t *testing.T) {
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, EpochBlocks: 16, Window: 120}))
	invented, err := bls.SecretKeyFromBytes(append(make([]byte, 31), 7))
	w.must(err)
	members := slices.Clone(w.Start.Table)
	members[3].Key = invented.Public()
	wrong, err := committee.New(2, types.Hash{}, members)
	w.must(err)
	w.tables = []operatorapi.TableSource{fixedTable{wrong}, fixedTable{w.laterTable()}}
	w.announce(wrong)
	w.open(withReward)
	defer w.kill()
	full := w.magnitude(0)

	joint := w.offerVotes(types.Slot{Epoch: 2, View: 5}, group{0, 1, 2}, group{1})
	w.steps(4)
	w.wantBlocked(joint, "KeyNotProven(3)")
	if sent := w.Nonce(t, w.payer); sent != 0 {
		t.Fatalf("%d transactions for a table that fails its audit", sent)
	}

	decoy := w.votesIn(2, 3, 5)
	for _, s := range []*evidence.SignedStatement{&decoy.A, &decoy.B} {
		s.Sig = invented.Sign(w.Start.Domain.Digest(s.Statement))
	}
	if _, err := w.s.Offer(t.Context(), decoy); err == nil {
		t.Fatal("signatures of the invented key took the case ID of the real offense")
	}
	// The light client cannot follow the true chain, so it never learns the table of epoch 4.
	ids := []types.Hash{w.offer(w.votesIn(2, 1, 5)), w.offer(w.votesIn(2, 3, 5)), w.offer(w.votesIn(4, 2, 5))}
	w.kill()
	w.open(withReward)
	w.finish(ids...)
	w.wantLeft(full, 100, 90, 90, 90)

	w.kill()
	w.tables = []operatorapi.TableSource{fixedTable{}, fixedTable{}, fixedTable{w.laterTable()}}
	w.open(withReward)
	if _, err := w.s.Offer(t.Context(), w.votesIn(99, 2, 5)); err == nil {
		t.Error("the slasher accepts an epoch that only one of three operators knows")
	}
}
