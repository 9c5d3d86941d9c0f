package store

import (
	"errors"
	"path/filepath"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// linkedBlocks returns a chain whose headers commit to the block tree, with the tree after each block.
func linkedBlocks(count int) (chain []Decided) {
	tree, parent := types.EmptyTree(), types.Hash{}
	for h := range types.Height(count) {
		b := &types.Block{Words: types.Words{Slot: types.Slot{View: types.View(h)}, Height: h, Parent: parent}}
		b.Header.TreeRoot = tree.Root()
		parent = b.Hash()
		tree = tree.Append(parent)
		chain = append(chain, Decided{Block: b, Hash: parent, Tree: tree})
	}
	return chain
}

// checkStartsAt reopens the store in dir, and checks that it has and can prove exactly the blocks from height first on.
func checkStartsAt(t *testing.T, dir string, chain []Decided, first types.Height, then func(*Store) error) {
	t.Helper()
	s, err := Open(dir, SmallOptions())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }()
	if got, err := s.First(); err != nil || got != first {
		t.Fatalf("the first height is %d (%v), want %d", got, err, first)
	}
	top := chain[len(chain)-1].Block
	for h := types.Height(1); h < top.Height; h++ {
		_, err := s.BlockAt(h)
		if h < first {
			if !errors.Is(err, ErrNotFound) {
				t.Errorf("height %d before %d: %v", h, first, err)
			}
			continue
		}
		path, pathErr := s.Path(h, top.Height)
		tree, treeErr := s.TreeBefore(h)
		if err := errors.Join(err, pathErr, treeErr); err != nil || tree.Root() != chain[h-1].Tree.Root() ||
			!types.VerifyTree(top.Header.TreeRoot, uint64(top.Height), uint64(h), chain[h].Hash, path) {
			t.Errorf("height %d is not proven in a store that starts at %d: %v", h, first, err)
		}
	}
	if err := errors.Join(s.Verify(t.Context()), then(s)); err != nil {
		t.Fatal(err)
	}
}

func TestStoreBeginsAtAnyHeightAndGrowsAndShrinksBackward(t *testing.T) {
	chain, dir := linkedBlocks(60), t.TempDir()
	prepend := func(s *Store, from, until int) error {
		var blocks []*types.Block
		for _, d := range chain[from:until] {
			blocks = append(blocks, d.Block)
		}
		return s.Prepend(chain[from-1].Tree, blocks)
	}
	checkStartsAt(t, dir, chain[:1], 0, func(s *Store) error {
		if s.Begin(chain[41].Tree, chain[43:45]) == nil {
			t.Error("began with the block tree of another height")
		}
		return errors.Join(s.Decide(chain[:1], nil, types.QC{}), s.Begin(chain[42].Tree, chain[43:45]),
			s.Decide(slices.Clone(chain[45:]), nil, types.QC{}))
	})
	checkStartsAt(t, dir, chain, 43, func(s *Store) error {
		if s.Begin(chain[49].Tree, chain[50:]) == nil || prepend(s, 20, 42) == nil {
			t.Error("accepted blocks that do not continue the stored chain")
		}
		return prepend(s, 22, 43)
	})
	checkStartsAt(t, dir, chain, 22, func(s *Store) error { return prepend(s, 1, 22) })
	checkStartsAt(t, dir, chain, 0, func(s *Store) error { return s.PruneBlocks(t.Context(), 31) })
	checkStartsAt(t, dir, chain, 31, func(s *Store) error { return s.PruneBlocks(t.Context(), 48) })
	checkStartsAt(t, dir, chain, 48, func(*Store) error { return nil })
}

// openLikeVersion020 opens and closes the store like a release that only knows firstSchema.
func openLikeVersion020(dir string) error {
	o := SmallOptions()
	o.steps = []migration{}
	s, err := Open(dir, o)
	if err != nil {
		return err
	}
	return s.Close()
}

func TestOnlyAStoreWithoutOldBlocksPreventsADowngrade(t *testing.T) {
	chain, dir := linkedBlocks(10), t.TempDir()
	checkStartsAt(t, dir, chain[:1], 0, func(s *Store) error { return s.Decide(chain[:1], nil, types.QC{}) })
	must(t, openLikeVersion020(dir))
	checkStartsAt(t, dir, chain[:1], 0, func(s *Store) error { return s.Begin(chain[6].Tree, chain[7:]) })
	if err := openLikeVersion020(dir); !errors.Is(err, ErrSchema) {
		t.Errorf("got %v, want ErrSchema", err)
	}
	checkStartsAt(t, dir, chain, 7, func(*Store) error { return nil })
}

func TestPruneBlocksConvertsStoresOfEveryRelease(t *testing.T) {
	for _, r := range released.All {
		t.Run(r.Release, func(t *testing.T) {
			dir := filepath.Join(r.Unpack(t, "operator-3/data"), "store")
			s, err := Open(dir, SmallOptions())
			must(t, err)
			var chain []Decided
			for h, tree := types.Height(0), types.EmptyTree(); h <= s.Tip().Height; h++ {
				b, err := s.BlockAt(h)
				must(t, err)
				tree = tree.Append(b.Hash())
				chain = append(chain, Decided{Block: b, Hash: b.Hash(), Tree: tree})
			}
			must(t, s.Close(), openLikeVersion020(dir))
			keep := types.Height(r.Height - 16)
			checkStartsAt(t, dir, chain, 0, func(s *Store) error { return s.PruneBlocks(t.Context(), keep) })
			if err := openLikeVersion020(dir); !errors.Is(err, ErrSchema) {
				t.Errorf("got %v, want ErrSchema", err)
			}
			checkStartsAt(t, dir, chain, keep, func(*Store) error { return nil })
		})
	}
}

func TestMigrationContinuesPastASchemaThatConvertsNothing(t *testing.T) {
	disk := vfs.NewMem()
	oldStore(t, disk)
	for range 2 {
		s, err := openWith(disk, append(slices.Clone(migrations), testSteps[0]))
		must(t, err)
		if n := rows(t, s, metaKey("user/"), "!"); n != migrated {
			t.Errorf("%d rows were converted exactly once, want %d", n, migrated)
		}
		closeStore(t, s)
	}
}
