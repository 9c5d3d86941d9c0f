package cases_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

func joint(view types.View) []byte {
	t := func(block byte) evidence.SignedStatement {
		return evidence.SignedStatement{Statement: types.Vote{Slot: types.Slot{View: view}, Block: types.Hash{block}},
			Signers: types.NewBitmap(0, 1, 2)}
	}
	return (&evidence.Joint{A: t(1), B: t(2)}).Encode()
}

func TestOpenLocksTheStore(t *testing.T) {
	path := filepath.Join(t.TempDir(), "docket")
	d := openStore(t, path)
	if _, err := cases.Open(path); err == nil {
		t.Fatal("two own one evidence store")
	}
	if _, err := cases.Read(path); err != nil {
		t.Fatalf("a look is always allowed: %v", err)
	}
	closeStore(t, d)
	closeStore(t, openStore(t, path))
}

func TestPledgeKeepsTheFirstSalt(t *testing.T) {
	path := filepath.Join(t.TempDir(), "docket")
	d := openStore(t, path)
	add(t, d, 1)
	if salt, err := d.Pledge(types.Hash{1}, types.Hash{7}); err != nil || salt != (types.Hash{7}) {
		t.Fatalf("%s, %v", salt, err)
	}
	mark(t, d, 1, cases.Mark{State: cases.Committed, Tx: types.Hash{9}})
	closeStore(t, d)
	d = openStore(t, path)
	defer closeStore(t, d)
	if salt, err := d.Pledge(types.Hash{1}, types.Hash{8}); err != nil || salt != (types.Hash{7}) {
		t.Fatalf("after a restart the salt is %s (%v): the commitment on L1 would be lost", salt, err)
	}
	if c, _ := d.Case(types.Hash{1}); c.State != cases.Committed || c.State.String() != "committed" ||
		c.Salt != (types.Hash{7}) {
		t.Errorf("case %+v", c)
	}
	if _, err := d.Pledge(types.Hash{2}, types.Hash{8}); !errors.Is(err, cases.ErrUnknown) {
		t.Errorf("unknown case: %v", err)
	}
	mark(t, d, 1, cases.Mark{State: cases.Revealed, Tx: types.Hash{10}})
	mark(t, d, 1, cases.Mark{State: cases.Final})
}

func TestStoreLimitsMultiOperatorCases(t *testing.T) {
	path := filepath.Join(t.TempDir(), "docket")
	d := openStore(t, path)
	for view := range types.View(cases.MaxJoint + 1) {
		fresh, err := d.Add(types.Hash{2, byte(view)}, types.Address{}, joint(view))
		if err != nil || fresh != (view < cases.MaxJoint) {
			t.Fatalf("case %d: fresh %v, %v", view, fresh, err)
		}
	}
	add(t, d, 1) // Evidence against a single operator counts toward a separate limit.
	if _, err := d.Add(types.Hash{3}, types.Address{}, joint(1)[:20]); err == nil {
		t.Error("half a case was taken")
	}
	closeStore(t, d)
	if stored, err := cases.Read(path); err != nil || len(stored) != cases.MaxJoint+1 {
		t.Fatalf("%d cases, %v", len(stored), err)
	}
}

func TestStoreReportsWriteFailure(t *testing.T) {
	d := openStore(t, filepath.Join(t.TempDir(), "docket"))
	add(t, d, 1)
	closeStore(t, d) // Closing the file simulates a failed disk.
	for range 2 {
		if _, err := d.Add(types.Hash{2}, types.Address{2}, proof(2, 0)); !errors.Is(err, cases.ErrWrite) {
			t.Fatalf("a case is lost without a word: %v", err)
		}
	}
	if err := d.Mark(types.Hash{1}, cases.Mark{State: cases.Revealed}); !errors.Is(err, cases.ErrWrite) {
		t.Fatalf("a mark is lost without a word: %v", err)
	}
	if _, known := d.Case(types.Hash{2}); known {
		t.Error("a case that is not on disk counts as known")
	}
}

// Released contracts reject false timeouts that involve a fallback era. Such evidence must therefore not use up the
// capacity for evidence that they accept.
func TestStoreCountsFallbackEvidenceSeparately(t *testing.T) {
	d := openStore(t, filepath.Join(t.TempDir(), "docket"))
	defer closeStore(t, d)
	offer := func(view types.View, justify types.Era) bool {
		vote := types.Vote{Slot: types.Slot{Era: 2, View: view}, Justify: types.Rank{Era: justify, View: 1}}
		j := evidence.Joint{A: evidence.SignedStatement{Statement: vote, Signers: types.NewBitmap(0, 1, 2)},
			B: evidence.SignedStatement{Statement: types.Timeout{Era: 2, View: view}, Signers: types.NewBitmap(0)}}
		fresh, err := d.Add(types.Hash{byte(justify), byte(view)}, types.Address{}, j.Encode())
		if err != nil {
			t.Fatal(err)
		}
		return fresh
	}
	for view := range types.View(cases.MaxJoint + 1) {
		if fresh := offer(view+2, 1); fresh != (view < cases.MaxJoint) {
			t.Fatalf("case %d: fresh %v", view, fresh)
		}
	}
	if !offer(2, 2) {
		t.Error("evidence from a steady era was not stored")
	}
}

// A timeout certificate can have more groups than MaxJoint, and each group is a separate case.
func TestStoreAcceptsEveryCaseThatAccusesAFurtherOperator(t *testing.T) {
	d := openStore(t, filepath.Join(t.TempDir(), "docket"))
	defer closeStore(t, d)
	for i := range types.OperatorIndex(cases.MaxJoint + 2) {
		j := evidence.Joint{A: evidence.SignedStatement{Statement: types.Vote{}, Signers: types.NewBitmap(i)},
			B: evidence.SignedStatement{Statement: types.Timeout{}, Signers: types.NewBitmap(i)}}
		if fresh, err := d.Add(types.Hash{byte(i)}, types.Address{}, j.Encode()); err != nil || !fresh {
			t.Fatalf("the case of operator %d: fresh %v, %v", i, fresh, err)
		}
	}
}

func TestStoreTellsLongRecordFromDamagedLength(t *testing.T) {
	group := evidence.SignedStatement{Statement: types.Timeout{}, Signers: types.NewBitmap(types.MaxOperators - 1)}
	groups := slices.Repeat([]evidence.SignedStatement{group}, 20)
	long := evidence.Joint{A: evidence.SignedStatement{Statement: types.Vote{}}, B: group,
		Branches: &[2]evidence.Branch{{Endorsement: &evidence.Endorsement{Groups: groups}}}}
	path := filepath.Join(t.TempDir(), "docket")
	d := openStore(t, path)
	_, addErr := d.Add(types.Hash{1}, types.Address{}, long.Encode())
	closeStore(t, d)
	stored, readErr := cases.Read(path)
	content, err := os.ReadFile(path)
	if err := errors.Join(addErr, readErr, err); err != nil || len(stored) != 1 {
		t.Fatalf("%d cases: %v", len(stored), err)
	}
	content[1] ^= 1 // The record now seems to end after the file.
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := cases.Read(path); !errors.Is(err, cases.ErrDamaged) {
		t.Errorf("got %v, want %v", err, cases.ErrDamaged)
	}
}
