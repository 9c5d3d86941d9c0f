package renewal

import (
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

const mainnetWindow = 100_800

func TestL1BlockSuitsTheLightClientAndTheNextRoot(t *testing.T) {
	const readAt, rootLag, finality = 20_000_000, 72, 96
	for _, window := range []uint64{600, 7200, mainnetWindow} {
		changes, last := 0, uint64(0)
		for finalized := readAt + window/2 + 1; finalized < readAt+window; finalized++ {
			named := L1Block(window, rootLag, finalized)
			if named+rootLag > finalized || named < last || finalized+finality-named > min(HistoryBlocks, window/2) ||
				!IsNeeded(window, readAt, finalized) || !CanRenew(window, rootLag, readAt, named) {
				t.Fatalf("window %d: block %d at the finalized block %d", window, named, finalized)
			}
			if named != last {
				changes, last = changes+1, named
			}
		}
		if changes > 51 || IsNeeded(window, readAt, readAt+window/16) || CanRenew(window, rootLag, last-1, last) {
			t.Errorf("window %d: the block changes %d times, or a recent table can be renewed", window, changes)
		}
	}
}

func TestUnbackedCountsEachOperatorSeparately(t *testing.T) {
	member := func(operator, key byte, weight types.Weight) committee.Member {
		secret, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{key}))
		if err != nil {
			t.Fatal(err)
		}
		return committee.Member{Operator: types.Address{operator}, Key: secret.Public(), Weight: weight}
	}
	table := func(members ...committee.Member) *committee.Committee {
		c, err := committee.New(0, types.Hash{}, members)
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	// Operator 1 has left, 2 has a new key, 3 has less stake, 4 has more, and 5 is new.
	old := table(member(1, 1, 1), member(2, 2, 20), member(3, 3, 400), member(4, 4, 5000))
	current := table(member(2, 9, 20), member(3, 3, 100), member(4, 4, 9000), member(5, 5, 9000))
	if got := Unbacked(old, current); got != 321 || Unbacked(old, old) != 0 {
		t.Errorf("%d is unbacked, want 321", got)
	}
}

func TestApprovalOnlyCoversItsTablesForAQuarterOfTheWindow(t *testing.T) {
	path, s := File(t.TempDir()), types.Resume{Table: types.Hash{1}, NextTable: types.Hash{2}}
	if a, err := Load(path); err != nil || a.Covers(s, 0) {
		t.Fatalf("without a file: %+v, %v", a, err)
	}
	if err := NewApproval(mainnetWindow, 1000, s.Table, s.NextTable).Save(path); err != nil {
		t.Fatal(err)
	}
	a, err := Load(path)
	if last := uint64(1000 + mainnetWindow/4); err != nil || !a.Covers(s, last) || a.Covers(s, last+1) ||
		a.Covers(types.Resume{Table: s.NextTable, NextTable: types.Hash{3}}, 1000) ||
		a.Covers(types.Resume{Table: types.Hash{3}, NextTable: s.Table}, 1000) {
		t.Errorf("%+v, %v", a, err)
	}
	for _, text := range []string{"", "{}", `{"version":2}`} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Load(path); err == nil || !strings.Contains(err.Error(), path) {
			t.Errorf("%q: %v", text, err)
		}
	}
}
