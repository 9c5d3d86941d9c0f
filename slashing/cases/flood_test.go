package cases

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

func offence(epoch types.Epoch, view types.View) []byte {
	vote := func(block byte) evidence.SignedStatement {
		return evidence.SignedStatement{Statement: types.Vote{Slot: types.Slot{Epoch: epoch, View: view},
			Block: types.Hash{block}}, Signers: types.NewBitmap(0)}
	}
	return (&evidence.Evidence{Kind: evidence.TwoVotes, A: vote(1), B: vote(2)}).Encode()
}

// An operator that left long ago can create offenses for all of its past epochs without being slashed. Those must not
// fill the store and displace evidence of new offenses.
func TestStoreEvictsOldestEpoch(t *testing.T) {
	path := filepath.Join(t.TempDir(), "docket")
	d, err := openWith(path, 8)
	if err != nil {
		t.Fatal(err)
	}
	put := func(id byte, epoch types.Epoch) error {
		fresh, err := d.Add(types.Hash{id}, types.Address{1}, offence(epoch, types.View(id)))
		if err == nil && !fresh {
			t.Fatalf("case %d is not new", id)
		}
		return err
	}
	for id := range byte(8) {
		if err := put(id, 10+types.Epoch(id)); err != nil {
			t.Fatal(err)
		}
	}
	if err := put(100, 5); !errors.Is(err, ErrFull) {
		t.Errorf("one older than all: %v", err)
	}
	if err := put(101, 900); err != nil {
		t.Fatalf("an offence of today: %v", err)
	}
	if err := d.Mark(types.Hash{101}, Mark{State: Revealed}); err != nil {
		t.Fatal(err)
	}
	look := func() {
		t.Helper()
		_, old := d.Case(types.Hash{0})
		_, kept := d.Case(types.Hash{1})
		if c, today := d.Case(types.Hash{101}); !today || c.State != Revealed || old || !kept || len(d.Cases()) != 8 {
			t.Errorf("today's %t, the oldest %t, the next %t, %d cases", today, old, kept, len(d.Cases()))
		}
		if updates, _ := d.News(0); len(updates) != 8 {
			t.Errorf("%d cases are news", len(updates))
		}
	}
	look()
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
	if d, err = openWith(path, 8); err != nil {
		t.Fatal(err)
	}
	look()
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
}

// A fork only counts if all of its evidence is submitted, including the part whose offenders are already accused.
func TestStoreKeepsAllEvidenceOfAFork(t *testing.T) {
	s := InMemory(MaxCases)
	for view := range types.View(2 * MaxJoint) {
		e, err := evidence.Decode(offence(1, view))
		if err != nil {
			t.Fatal(err)
		}
		fork := e.Joint()
		fork.ForkTable = types.Hash{1}
		if fresh, err := s.Add(types.Hash{byte(view)}, types.Address{}, fork.Encode()); err != nil || !fresh {
			t.Fatalf("the fork in view %d: fresh %v, %v", view, fresh, err)
		}
	}
}
