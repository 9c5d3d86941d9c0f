package store

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/espresso-avs/espresso/core/types"
)

func TestPruneKeepsReferencedData(t *testing.T) {
	s := testStore(t)
	c, fork := chain(20), chain(20, 7)
	again := types.Hash{0xEE}
	c[15].Block.Header.Payload = again // Block 15, which is not pruned, uses a payload stored much earlier.
	c = rechain(c, 15)
	if err := errors.Join(s.PutBlocks(fork[7].Block), s.PutShare(0, again, []byte("used again")),
		s.PutShare(0, types.Hash{0xDD}, []byte("never decided"))); err != nil {
		t.Fatal(err)
	}
	decideWithData(t, s, c)
	const keep = 11
	pruned, err := s.Prune(t.Context(), keep)
	if err != nil {
		t.Fatal(err)
	}
	// This prunes the data of heights 0 to 9, and the undecided block. A payload that is stored after its decision is
	// also referenced by the next height.
	if pruned.Orphans != 1 || pruned.Transactions != 11 || pruned.Payloads < 11 {
		t.Errorf("pruned %+v", pruned)
	}
	wantKept(t, s, c[:20], keep)
	if b, err := s.Share(0, again); err != nil || b == nil {
		t.Errorf("data that height 15 uses is gone: %v", err)
	}
	if b, err := s.Share(0, types.Hash{0xDD}); err != nil || b != nil {
		t.Errorf("data that was never decided stays: %q, %v", b, err)
	}
	if twice, err := s.Prune(t.Context(), keep); err != nil || twice != (Pruned{}) {
		t.Errorf("second prune: %+v, %v", twice, err)
	}
	stopped, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := s.Prune(stopped, 15); !errors.Is(err, context.Canceled) {
		t.Errorf("stopped prune: %v", err)
	}
}

// decideWithData decides all but the last block, each with a share, a payload and a transaction.
func decideWithData(t *testing.T, s *Store, c []Decided) {
	t.Helper()
	for _, d := range c[:len(c)-1] {
		if err := s.Decide([]Decided{d}, c[d.Block.Height+1].Block, types.QC{}); err != nil {
			t.Fatal(err)
		}
		e, p := d.Block.Slot.Epoch, d.Block.Header.Payload
		if err := errors.Join(s.PutShare(e, p, []byte("s")), s.PutPayload(e, p, []byte("p")),
			s.PutTransactions(d.Block.Height, []Tx{{types.Hash{1, byte(d.Block.Height)}, 1, 0}})); err != nil {
			t.Fatal(err)
		}
	}
}

// wantKept checks that all blocks remain, along with the transactions from the given height and the shares from one
// height earlier.
func wantKept(t *testing.T, s *Store, c []Decided, from types.Height) {
	t.Helper()
	for _, d := range c {
		share, err := s.Share(d.Block.Slot.Epoch, d.Block.Header.Payload)
		if err != nil || (share != nil) != (d.Block.Height >= from-1) {
			t.Errorf("height %d: share %q, %v", d.Block.Height, share, err)
		}
		if _, err := s.BlockAt(d.Block.Height); err != nil {
			t.Errorf("decided block %d is gone: %v", d.Block.Height, err)
		}
		_, err = s.Transaction(types.Hash{1, byte(d.Block.Height)})
		if (err == nil) != (d.Block.Height >= from) {
			t.Errorf("transaction of height %d: %v", d.Block.Height, err)
		}
	}
}

// A block's data must remain while the L1 block in its header is within the retention period, and an archive must keep
// everything.
func TestRetentionCountsL1Blocks(t *testing.T) {
	s := testStore(t)
	c := chain(20)
	for i := range c { // Each L1 block is referenced by two blocks.
		c[i].Block.Header.L1.Number = 1000 + uint64(i)/2
	}
	c[0].Hash = c[0].Block.Hash()
	c = rechain(c, 1)
	for _, d := range c[:20] {
		if err := s.Decide([]Decided{d}, c[d.Block.Height+1].Block, types.QC{}); err != nil {
			t.Fatal(err)
		}
		p := d.Block.Header.Payload
		if err := errors.Join(s.PutPayload(0, p, []byte("p")),
			s.PutSoundness(&types.AvailabilityCert{Payload: p})); err != nil {
			t.Fatal(err)
		}
	}
	for _, r := range []Retention{{Archive: true}, {L1Blocks: 100}} {
		if p, err := s.Retain(t.Context(), r); err != nil || p != (Pruned{}) {
			t.Errorf("retain %+v: %+v, %v", r, p, err)
		}
	}
	if _, err := s.Retain(t.Context(), Retention{}); err == nil {
		t.Error("a retention of nothing was carried out")
	}
	if _, err := s.Retain(t.Context(), Retention{L1Blocks: 3}); err != nil {
		t.Fatal(err)
	}
	// The tip references L1 block 1009, so 1007 to 1009 are retained, which means heights from 14. Data that was stored
	// after its decision is also referenced by the next height.
	for _, d := range c[1:20] {
		p, err := s.Payload(0, d.Block.Header.Payload)
		sound, serr := s.Soundness(0, d.Block.Header.Payload)
		if stays := d.Block.Height >= 13; (p != nil) != stays || (sound != nil) != stays || err != nil || serr != nil {
			t.Errorf("height %d: payload %q %v, soundness %v %v", d.Block.Height, p, err, sound, serr)
		}
	}
}

// rechain recomputes the parents and hashes after block i was modified.
func rechain(c []Decided, i int) []Decided {
	for ; i < len(c); i++ {
		b := c[i].Block
		b.Parent = c[i-1].Hash
		b.Cert.Block = b.Parent
		c[i].Hash = b.Hash()
		c[i].Tree = c[i-1].Tree.Append(c[i].Hash)
	}
	return c
}

// Data of any length must be read back exactly, whether it was given in parts or whole.
func TestDataReadsBack(t *testing.T) {
	s := testStore(t)
	rng := rand.New(rand.NewPCG(1, 2))
	sizes := []int{0, 1, inline - 1, inline, inline + 1, 3 * inline, 5*inline + 77}
	all := map[int][]byte{}
	for _, size := range sizes {
		b := make([]byte, size)
		for i := range b {
			b[i] = byte(rng.Uint32())
		}
		all[size] = b
		cut := size / 3
		if err := errors.Join(s.PutPayload(1, types.Hash{byte(size), byte(size >> 8), byte(size >> 16)}, b[:cut], nil,
			b[cut:]),
			s.PutShare(1, types.Hash{byte(size), byte(size >> 8), byte(size >> 16)}, b)); err != nil {
			t.Fatal(err)
		}
	}
	for _, size := range sizes {
		h := types.Hash{byte(size), byte(size >> 8), byte(size >> 16)}
		p, err := s.Payload(1, h)
		share, serr := s.Share(1, h)
		if err != nil || serr != nil || p == nil || !bytes.Equal(p, all[size]) || !bytes.Equal(share, all[size]) {
			t.Errorf("%d bytes: %d and %d, %v, %v", size, len(p), len(share), err, serr)
		}
	}
	if err := s.PutPayload(1, types.Hash{9}, make([]byte, maxData+1)); err == nil {
		t.Error("data above the limit was stored")
	}
}

// A power failure may only lose the latest writes. A surviving payload must have its share, synced data must survive,
// and a lost payload can be stored again.
func TestUnsyncedLosesOnlyLatestWrites(t *testing.T) {
	losePower(t, 20, 3000, 9000)
	losePower(t, 2, inline+1, inline+9)
	losePower(t, 1, inline+1, 9000)
	losePower(t, 1, 3000, inline+1)
}

func losePower(t *testing.T, rounds, shareBytes, payloadBytes int) {
	t.Helper()
	rng := rand.New(rand.NewPCG(7, 7))
	kept := 0
	for round := range rounds {
		fs := vfs.NewCrashableMem()
		s := openOn(t, fs)
		l := Unsynced{s}
		for i := range byte(10) {
			if err := errors.Join(l.PutShare(0, types.Hash{1, i}, bytes.Repeat([]byte{i}, shareBytes)),
				l.PutPayload(0, types.Hash{1, i}, bytes.Repeat([]byte{i}, payloadBytes)),
				l.PutShare(0, types.Hash{1, i / 2}, bytes.Repeat([]byte{i / 2}, shareBytes))); err != nil {
				t.Fatal(err)
			}
			if i == 4 {
				if err := s.Sync(); err != nil {
					t.Fatal(err)
				}
			}
		}
		after := openOn(t, fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 97, RNG: rng}))
		for i := range byte(10) {
			share, err := after.Share(0, types.Hash{1, i})
			p, perr := after.Payload(0, types.Hash{1, i})
			if err != nil || perr != nil || p != nil && share == nil || i <= 4 && p == nil || share != nil &&
				!bytes.Equal(share, bytes.Repeat([]byte{i}, shareBytes)) {
				t.Errorf("round %d, payload %d: %d bytes, share %d bytes, %v, %v", round, i, len(p), len(share), err,
					perr)
			}
			if i > 4 && p != nil {
				kept++
			}
		}
		closeStore(t, after)
		closeStore(t, s)
	}
	t.Logf("%d late payloads of %d bytes survived", kept, payloadBytes)
}

// The transaction stands for a block that is added and indexed after Retain has found the first stored height.
func TestRetainKeepsHistoryThatIsBeingFilledIn(t *testing.T) {
	chain, s := linkedBlocks(10), openDir(t, t.TempDir())
	defer closeStore(t, s)
	must(t, s.Begin(chain[6].Tree, chain[7:]))
	must(t, s.PutTransactions(6, []Tx{{Hash: types.Hash{1}}}))
	if p, err := s.Retain(t.Context(), Retention{L1Blocks: 100}); err != nil || p != (Pruned{}) {
		t.Errorf("pruned %+v (%v), although no block has expired", p, err)
	}
}
