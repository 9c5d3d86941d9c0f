package vault

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// In this test, a quorum of peers has reached view 40 of era 2 in epoch 3.
func TestReturnTreatsOutdatedCopyAsLostRecord(t *testing.T) {
	key, dir := newKey(t, 1), t.TempDir()
	if err := Init(dir, key, domain); err != nil {
		t.Fatal(err)
	}
	v, err := Open(dir, key, domain)
	if err != nil {
		t.Fatal(err)
	}
	if err := v.Persist([]byte("machine"), vote(5, 1)); err != nil {
		t.Fatal(err)
	}
	m := types.Rank{Epoch: 3, Era: 2, View: 40}
	if p := v.Protection(); !p.Reaches(types.Rank{View: 5}) || p.Reaches(types.Rank{View: 6}) || p.Reaches(m) {
		t.Error("the record does not know how far it reaches")
	}
	if err := v.Return(m); err != nil {
		t.Fatal(err)
	}
	if err := v.Return(m); !errors.Is(err, ErrExists) {
		t.Errorf("asked again: %v", err)
	}
	if err := v.Close(); err != nil {
		t.Fatal(err)
	}
	if v, err = Open(dir, key, domain); err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	p := v.Protection()
	if got, back := p.Comeback(); !back || got != m || len(v.Record()) > 0 {
		t.Errorf("comeback %v from %s with a record of %d bytes", back, got, len(v.Record()))
	}
	at := func(era types.Era, view types.View) types.Vote {
		return types.Vote{Slot: types.Slot{Epoch: 3, Era: era, View: view}, Justify: types.Rank{Epoch: 3}}
	}
	for _, c := range []struct {
		vote         types.Vote
		signs, alien bool
	}{{at(2, 41), false, false}, {at(2, 42), false, true}, {at(4, 1), true, true}} {
		if p.Foreign(c.vote) != c.alien {
			t.Errorf("%s: somebody else's: %v", c.vote.Slot, !c.alien)
		}
		if _, _, err := v.journal.reserve(c.vote, types.Hash{1}); (err == nil) != c.signs {
			t.Errorf("%s: %v", c.vote.Slot, err)
		}
	}
}
