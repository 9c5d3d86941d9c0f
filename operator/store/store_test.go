package store

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/espresso-avs/espresso/core/types"
)

// testStore returns an in-memory store that is closed when the test ends.
func testStore(t testing.TB) *Store {
	t.Helper()
	s := openOn(t, vfs.NewMem())
	t.Cleanup(func() { closeStore(t, s) })
	return s
}

func openOn(t testing.TB, fs vfs.FS) *Store {
	t.Helper()
	o := SmallOptions()
	o.fs = fs
	s, err := Open("store", o)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func closeStore(t testing.TB, s *Store) {
	t.Helper()
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}

// chain returns genesis and n further blocks with one namespace each. Their views are consecutive, except at the
// heights in gaps.
func chain(n int, gaps ...int) []Decided {
	return chainOf(n, func(*types.Block) {}, gaps...)
}

// chainOf is like chain, but applies change to each block.
func chainOf(n int, change func(*types.Block), gaps ...int) []Decided {
	g := types.Genesis(types.GenesisParams{TimestampMs: 1000})
	out := []Decided{{Block: g, Hash: g.Hash(), Tree: types.EmptyTree().Append(g.Hash())}}
	for i := 1; i <= n; i++ {
		parent := out[i-1]
		slot := parent.Block.Slot
		slot.View++
		if slices.Contains(gaps, i) {
			slot.View++
		}
		b := &types.Block{Words: types.Words{Slot: slot, Height: types.Height(i), Parent: parent.Hash,
			Justify: parent.Block.Slot}}
		b.Header.TimestampMs = 1000 + uint64(i)*100
		b.Header.Payload, b.Header.PayloadSize = types.Hash{0xDA, byte(i), byte(i >> 8)}, 10
		b.Cert = types.QC{Slot: parent.Block.Slot, Block: parent.Hash, Justify: parent.Block.Words.Justify.Rank(),
			Signers: types.NewBitmap(0, 1, 2)}
		b.Namespaces = []types.Namespace{{ID: types.NamespaceID(i % 3), End: 10, Count: uint32(i)}}
		change(b)
		out = append(out, Decided{Block: b, Hash: b.Hash(), Tree: parent.Tree.Append(b.Hash())})
	}
	return out
}

// decideAll decides all blocks except the last, which serves as the child that proves the tip.
func decideAll(t testing.TB, s *Store, c []Decided) {
	t.Helper()
	last := c[len(c)-1]
	cert := types.QC{Slot: last.Block.Slot, Block: last.Hash, Justify: last.Block.Words.Justify.Rank(),
		Signers: types.NewBitmap(1, 2, 3)}
	if err := s.Decide(c[:len(c)-1], last.Block, cert); err != nil {
		t.Fatal(err)
	}
}

func TestDecidedChainReadsBack(t *testing.T) {
	s := testStore(t)
	if s.Tip() != nil {
		t.Fatal("a new store has a tip")
	}
	c := chain(10)
	decideAll(t, s, c)
	if tip := s.Tip(); tip.Height != 9 || tip.Hash != c[9].Hash || tip.Tree.Root() != c[9].Tree.Root() ||
		tip.Child.Hash() != c[10].Hash {
		t.Errorf("tip is %+v", tip)
	}
	for _, d := range c[:10] {
		b, err := s.BlockAt(d.Block.Height)
		if err != nil || !bytes.Equal(types.EncodeBlock(b), types.EncodeBlock(d.Block)) {
			t.Errorf("height %d: %v", d.Block.Height, err)
		}
		if h, err := s.HeightOf(d.Hash); err != nil || h != d.Block.Height {
			t.Errorf("height of %s: %d, %v", d.Hash, h, err)
		}
	}
	if _, err := s.BlockAt(10); !errors.Is(err, ErrNotFound) {
		t.Errorf("above the tip: %v", err)
	}
}

func TestDecidedChainOnlyGrows(t *testing.T) {
	s := testStore(t)
	c := chain(6)
	decideAll(t, s, c[:4])
	other := chain(6, 2)
	for name, blocks := range map[string][]Decided{
		"again": c[2:3], "lower": c[1:2], "gap": c[4:5], "another parent": other[3:4], "good, then gap": {c[3], c[5]},
	} {
		if err := s.Decide(blocks, nil, types.QC{}); err == nil {
			t.Errorf("%s: decided", name)
		}
	}
	if tip := s.Tip(); tip.Height != 2 {
		t.Errorf("tip is at %d", tip.Height)
	}
	if _, err := s.BlockAt(3); !errors.Is(err, ErrNotFound) {
		t.Errorf("a refused decision left height 3: %v", err)
	}
	if err := s.Decide(c[3:4], c[4].Block, types.QC{}); err != nil {
		t.Error(err)
	}
}

func TestCheckpointsAreForConsecutiveViews(t *testing.T) {
	s := testStore(t)
	c := chain(8, 5) // The block at height 5 is two views after its parent.
	decideAll(t, s, c)
	for h := types.Height(0); h <= 8; h++ {
		cp, err := s.Checkpoint(h)
		if h == 4 || h == 8 {
			if !errors.Is(err, ErrNotFound) {
				t.Errorf("height %d: %v", h, err)
			}
			continue
		}
		if err != nil {
			t.Errorf("height %d: %v", h, err)
			continue
		}
		child := c[h+1]
		if cp.Parent.Hash() != c[h].Hash || cp.Child.Hash() != child.Hash || cp.Cert.Block != child.Hash ||
			cp.Cert.Slot != child.Block.Slot {
			t.Errorf("height %d: %+v", h, cp)
		}
	}
}

func TestRestartFindsTipAndPendingBlocks(t *testing.T) {
	fs := vfs.NewMem()
	s := openOn(t, fs)
	c := chain(8)
	fork := chain(8, 6)
	if err := s.PutBlocks(c[6].Block, fork[6].Block, c[2].Block); err != nil {
		t.Fatal(err)
	}
	decideAll(t, s, c[:6])
	if err := s.PutMeta("name", []byte("value")); err != nil {
		t.Fatal(err)
	}
	closeStore(t, s)
	again := openOn(t, fs)
	defer closeStore(t, again)
	if tip := again.Tip(); tip == nil || tip.Height != 4 || tip.Tree.Root() != c[4].Tree.Root() ||
		tip.Cert.Block != c[5].Hash {
		t.Fatalf("tip is %+v", tip)
	}
	pending, err := again.Pending()
	if err != nil {
		t.Fatal(err)
	}
	var got []types.Hash
	for _, b := range pending {
		got = append(got, b.Hash())
	}
	want := []types.Hash{c[6].Hash, fork[6].Hash}
	slices.SortFunc(want, types.Hash.Compare)
	if !slices.Equal(got, want) {
		t.Errorf("pending %v, want %v", got, want)
	}
	if v, err := again.Meta("name"); err != nil || string(v) != "value" {
		t.Errorf("meta: %q, %v", v, err)
	}
}

func TestDurableWritesSurvivePowerLoss(t *testing.T) {
	fs := vfs.NewCrashableMem()
	s := openOn(t, fs)
	c := chain(30)
	decideAll(t, s, c[:20])
	for i, put := range []func() error{
		func() error { return s.PutBlocks(c[25].Block) },
		func() error { return s.PutShare(1, types.Hash{1}, []byte("share")) },
		func() error { return s.PutPayload(1, types.Hash{1}, []byte("payload")) },
		func() error { return s.PutTable(3, []byte("table")) },
		func() error { return s.PutHandOver(&types.HandOverMsg{Into: 4}) },
		func() error {
			return errors.Join(s.WantSoundness(types.Availability{Epoch: 2, Payload: types.Hash{8}}),
				s.PutMetaUnsynced("a", []byte("b")), s.flush())
		},
	} {
		if err := put(); err != nil {
			t.Fatal(err)
		}
		after := openOn(t, fs.CrashClone(vfs.CrashCloneCfg{}))
		checks := []func() (any, error){
			func() (any, error) { return after.Block(c[25].Hash) },
			func() (any, error) { b, err := after.Share(1, types.Hash{1}); return string(b), err },
			func() (any, error) { b, err := after.Payload(1, types.Hash{1}); return string(b), err },
			func() (any, error) { return after.Table(3) },
			func() (any, error) { return after.HandOver(4) },
			func() (any, error) {
				wanted, err := after.WantedSoundness(types.Availability{}, 9)
				if len(wanted) != 1 {
					return "", err
				}
				return after.Meta("a")
			},
		}
		for j, check := range checks[:i+1] {
			if v, err := check(); err != nil || v == "" {
				t.Errorf("after power loss behind write %d, record %d: %v, %v", i, j, v, err)
			}
		}
		if tip := after.Tip(); tip == nil || tip.Height != 18 {
			t.Errorf("what was decided before a durable write is lost: %+v", tip)
		}
		closeStore(t, after)
	}
	closeStore(t, s)
}

func TestSharesAndPayloadsAreByEpoch(t *testing.T) {
	s := testStore(t)
	if b, err := s.Share(1, types.Hash{1}); b != nil || err != nil {
		t.Errorf("absent share: %v, %v", b, err)
	}
	for e := range types.Epoch(3) {
		if err := errors.Join(s.PutShare(e, types.Hash{1}, fmt.Appendf(nil, "share %d", e)),
			s.PutPayload(e, types.Hash{1}, nil)); err != nil {
			t.Fatal(err)
		}
	}
	for e := range types.Epoch(3) {
		b, err := s.Share(e, types.Hash{1})
		p, perr := s.Payload(e, types.Hash{1})
		if string(b) != fmt.Sprintf("share %d", e) || err != nil || p == nil || len(p) != 0 || perr != nil {
			t.Errorf("epoch %d: %q %v, %v %v", e, b, err, p, perr)
		}
	}
}

func TestPutShareIsSafeForConcurrentUse(t *testing.T) {
	s := testStore(t)
	var wg sync.WaitGroup
	for i := range 16 {
		wg.Go(func() {
			for j := range 10 {
				if err := s.PutShare(0, types.Hash{byte(i), byte(j)}, []byte{byte(i), byte(j)}); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
	for i := range 16 {
		for j := range 10 {
			if b, err := s.Share(0, types.Hash{byte(i), byte(j)}); err != nil ||
				!bytes.Equal(b, []byte{byte(i), byte(j)}) {
				t.Errorf("share %d/%d: %v, %v", i, j, b, err)
			}
		}
	}
}

func second[T any](_ T, err error) error { return err }

func TestTransactionReturnsFirstLocation(t *testing.T) {
	s := testStore(t)
	tx := types.Hash{0x7}
	for _, h := range []types.Height{9, 300, 4} {
		if err := s.PutTransactions(h, []Tx{{types.Hash{byte(h)}, 1, 0}, {tx, 5, uint32(h)}}); err != nil {
			t.Fatal(err)
		}
	}
	if p, err := s.Transaction(tx); err != nil || p != (Location{4, 5, 4}) {
		t.Errorf("found at %+v, %v", p, err)
	}
}

func TestCorruptRecordsReturnErrCorrupt(t *testing.T) {
	s := testStore(t)
	c := chain(3)
	decideAll(t, s, c)
	if err := errors.Join(s.PutShare(0, types.Hash{1}, []byte("x")),
		s.PutTransactions(1, []Tx{{types.Hash{1}, 1, 1}})); err != nil {
		t.Fatal(err)
	}
	cases := map[string]struct {
		key  []byte
		read func() error
	}{
		"block":    {hashKey(kindBlock, c[1].Hash), func() error { return second(s.Block(c[1].Hash)) }},
		"height":   {heightKey(kindHeight, 1), func() error { return second(s.BlockAt(1)) }},
		"table":    {epochKey(kindTable, 5), func() error { return second(s.Table(5)) }},
		"handover": {epochKey(kindHandOver, 5), func() error { return second(s.HandOver(5)) }},
		"share":    {dataKey(kindShare, 0, types.Hash{1}), func() error { return second(s.Share(0, types.Hash{1})) }},
		"sound": {dataKey(kindSoundness, 0, types.Hash{1}), func() error {
			return second(s.Soundness(0, types.Hash{1}))
		}},
		"run": {heightKey(kindRun, 1), func() error { return second(s.Transaction(types.Hash{1})) }},
		"tip": {metaTip, s.loadTip},
	}
	for name, k := range cases {
		for _, bad := range [][]byte{{}, {9}, bytes.Repeat([]byte{0xFF}, 40)} {
			before, err := s.get(k.key)
			if err != nil && !errors.Is(err, ErrNotFound) {
				t.Fatal(err)
			}
			if err := s.db.Set(k.key, bad, pebble.NoSync); err != nil {
				t.Fatal(err)
			}
			if err := k.read(); !errors.Is(err, ErrCorrupt) {
				t.Errorf("%s = %x: %v", name, bad, err)
			}
			if err := s.db.Set(k.key, before, pebble.NoSync); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := s.db.Set(hashKey(kindBlock, c[1].Hash), types.EncodeBlock(c[2].Block), pebble.NoSync); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Block(c[1].Hash); !errors.Is(err, ErrCorrupt) {
		t.Errorf("another block under this hash: %v", err)
	}
}

func TestOpenRejectsSecondProcessAndNewerSchema(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "store")
	s, err := Open(dir, SmallOptions())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Open(dir, SmallOptions()); !errors.Is(err, ErrInUse) {
		t.Errorf("second open: %v", err)
	}
	if err := s.db.Set(metaSchema, []byte{0, 0, 0, 99}, pebble.Sync); err != nil {
		t.Fatal(err)
	}
	closeStore(t, s)
	if _, err := Open(dir, SmallOptions()); !errors.Is(err, ErrSchema) {
		t.Errorf("later schema: %v", err)
	}
}

// Indexed must find index entries both in memory and on disk. A transaction with several locations must be returned
// once.
func TestIndexedReturnsOnlyIndexedTransactions(t *testing.T) {
	s := testStore(t)
	var asked, want []types.Hash
	for h := range types.Height(40) {
		in, out := types.Hash{byte(7 * h), 1}, types.Hash{byte(7 * h), 2}
		if err := s.PutTransactions(h, []Tx{{in, 1, 0}, {in, 1, 1}}); err != nil {
			t.Fatal(err)
		}
		if h == 20 {
			if err := s.db.Flush(); err != nil {
				t.Fatal(err)
			}
		}
		asked, want = append(asked, out, in), append(want, in)
	}
	got, err := s.Indexed(asked)
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("%d found, %v", len(got), err)
	}
}

// One byte is flipped in every table file. Reads must fail instead of returning wrong data.
func TestDamagedFileIsAnError(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "store")
	s, err := Open(dir, SmallOptions())
	if err != nil {
		t.Fatal(err)
	}
	want := bytes.Repeat([]byte("share"), 10_000)
	if err := errors.Join(s.PutShare(0, types.Hash{1}, want), s.db.Flush()); err != nil {
		t.Fatal(err)
	}
	closeStore(t, s)
	tables, err := filepath.Glob(filepath.Join(dir, "*.sst"))
	if err != nil || len(tables) == 0 {
		t.Fatalf("no tables: %v", err)
	}
	for _, path := range tables {
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		b[16] ^= 1
		if err := os.WriteFile(path, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s, err = Open(dir, SmallOptions())
	if err != nil {
		if !strings.Contains(err.Error(), "open store") {
			t.Errorf("damaged store: %v", err)
		}
		return
	}
	if b, err := s.Share(0, types.Hash{1}); !errors.Is(err, ErrCorrupt) {
		t.Errorf("damaged share: %d bytes, %v", len(b), err)
	}
	closeStore(t, s)
}

// Path must return valid Merkle proofs, because LightClient.verifyBlock checks them on L1.
func TestPathProvesEveryBlockAtEveryLaterHeight(t *testing.T) {
	s := testStore(t)
	c := chain(40)
	decideAll(t, s, c)
	for anchor := 1; anchor < 40; anchor++ {
		tree := c[anchor-1].Tree
		for h := range anchor {
			path, err := s.Path(types.Height(h), types.Height(anchor))
			if err != nil || !types.VerifyTree(tree.Root(), tree.Size(), uint64(h), c[h].Hash, path) {
				t.Fatalf("block %d below %d: %v", h, anchor, err)
			}
		}
	}
	for _, bad := range [][2]types.Height{{5, 5}, {6, 5}, {0, 40}} {
		if _, err := s.Path(bad[0], bad[1]); !errors.Is(err, ErrNotFound) {
			t.Errorf("path from %d to %d: %v", bad[0], bad[1], err)
		}
	}
}

// The tip is cached in memory, but its namespace table can be repaired like that of any other block.
func TestBlockAtReturnsRewrittenTip(t *testing.T) {
	s, c := testStore(t), chain(3)
	decideAll(t, s, c)
	mended := *c[s.Tip().Height].Block
	mended.Namespaces = []types.Namespace{{ID: 77, End: 8, Count: 1}}
	if err := s.PutBlocks(&mended); err != nil {
		t.Fatal(err)
	}
	if got, err := s.BlockAt(mended.Height); err != nil || len(got.Namespaces) != 1 || got.Namespaces[0].ID != 77 {
		t.Errorf("%+v, %v", got, err)
	}
}
