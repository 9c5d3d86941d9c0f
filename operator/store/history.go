package store

import (
	"context"
	"errors"
	"fmt"
	"math/bits"

	"github.com/cockroachdb/pebble/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// This file handles a chain that does not start at the genesis block, because the node started from a checkpoint or
// has pruned old blocks (docs/operators/syncing.md).

var metaFirst = metaKey("first")

// scheduleKey returns the key of the epoch schedule (Decided.Agenda) at the first block of an epoch.
func scheduleKey(e types.Epoch) []byte { return append(metaKey("schedule/"), epochKey(0, e)[1:]...) }

// keepSchedule retains the epoch schedule of an epoch's first block, from which new operators can start.
func keepSchedule(b *pebble.Batch, d Decided) error {
	if d.Block.Height == 0 || !d.Block.Justify.IsHandOver() || len(d.Agenda) == 0 {
		return nil
	}
	return b.Set(scheduleKey(d.Block.Slot.Epoch), d.Agenda, nil)
}

// Schedule returns the Decided.Agenda of an epoch's first block. It returns ErrNotFound if this node did not decide
// that block, or did so with a release that did not retain it.
func (s *Store) Schedule(e types.Epoch) ([]byte, error) { return s.get(scheduleKey(e)) }

// First returns the height from which all decided blocks are stored. It is 0 if the store has the whole chain.
func (s *Store) First() (types.Height, error) {
	raw, err := s.get(metaFirst)
	if errors.Is(err, ErrNotFound) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	r := types.NewReader(raw)
	first := types.Height(r.U64())
	if err := r.Finish(); err != nil {
		return 0, s.corrupt(metaFirst, err)
	}
	return first, nil
}

// setFirst adds the result of First to b, together with the schema version that it needs.
func (s *Store) setFirst(b *pebble.Batch, h types.Height) error {
	if h > 0 {
		if err := s.raiseSchema(b, partialSchema); err != nil {
			return err
		}
	}
	return b.Set(metaFirst, heightKey(0, h)[1:], nil)
}

// Begin durably starts the decided chain with the given blocks. The argument before is the frontier of the block tree
// before the first of them. The store must be empty, or have only the genesis block.
func (s *Store) Begin(before types.Tree, blocks []Decided) error {
	if tip := s.tip.Load(); tip != nil && tip.Height > 0 {
		return fmt.Errorf("start from a checkpoint: the store already has blocks up to height %d", tip.Height)
	}
	s.use.RLock()
	defer s.use.RUnlock()
	b := s.db.NewBatch()
	if err := s.putRange(b, before, blocks); err != nil {
		return fmt.Errorf("start from a checkpoint: %w", err)
	}
	last := blocks[len(blocks)-1]
	tip := &Tip{Height: last.Block.Height, Hash: last.Hash, Tree: last.Tree, Agenda: last.Agenda}
	if err := errors.Join(b.Set(metaTip, encodeTip(tip), nil), commit(b, pebble.Sync)); err != nil {
		return fmt.Errorf("start from a checkpoint: %w", err)
	}
	s.tip.Store(tip)
	return nil
}

// Prepend durably adds consecutive blocks that end with the parent of the first stored block. The argument before is
// the frontier of the block tree before them. Only one goroutine may call Prepend and PruneBlocks.
func (s *Store) Prepend(before types.Tree, blocks []*types.Block) error {
	first, err := s.First()
	if err != nil {
		return err
	}
	child, err := s.BlockAt(first)
	if err != nil {
		return err
	}
	decided, tree := make([]Decided, len(blocks)), before
	for i, block := range blocks {
		hash := block.Hash()
		tree = tree.Append(hash)
		decided[i] = Decided{Block: block, Hash: hash, Tree: tree}
	}
	if tree.Size() != uint64(first) || tree.Root() != child.Header.TreeRoot {
		return fmt.Errorf("store older blocks: they do not lead to the block at height %d", first)
	}
	s.use.RLock()
	defer s.use.RUnlock()
	b := s.db.NewBatch()
	if err := s.putRange(b, before, decided); err != nil {
		return fmt.Errorf("store older blocks: %w", err)
	}
	return commit(b, pebble.Sync)
}

// putRange adds the blocks with which the stored chain starts, and the nodes of the block tree that their Merkle paths
// need.
func (s *Store) putRange(b *pebble.Batch, before types.Tree, blocks []Decided) error {
	if len(blocks) == 0 {
		return errors.New("there are no blocks")
	}
	var errs []error
	for _, peak := range Peaks(before) {
		errs = append(errs, b.Set(nodeKey(peak.Level, peak.Place), peak.Hash[:], nil))
	}
	first := blocks[0].Block.Height
	if _, err := s.HashAt(0); first == 1 && err == nil {
		first = 0
	}
	for _, d := range blocks {
		if uint64(d.Block.Height) != before.Size() || d.Block.Header.TreeRoot != before.Root() {
			return fmt.Errorf("height %d commits to a different block tree", d.Block.Height)
		}
		errs, before = append(errs, s.decide(b, d, before)), d.Tree
	}
	return errors.Join(append(errs, s.setFirst(b, first))...)
}

// Peak is the root of one perfect subtree in the frontier of the block tree.
type Peak struct {
	Level int // 0 for a leaf
	Place uint64
	Hash  types.Hash
}

// Peaks returns the nodes of a frontier, highest first.
func Peaks(t types.Tree) []Peak {
	r := types.NewReader(types.EncodeTree(t))
	peaks := peakPositions(r.U64())
	for i := range peaks {
		peaks[i].Hash = r.Hash()
	}
	return peaks
}

func peakPositions(size uint64) (peaks []Peak) {
	for level := bits.Len64(size) - 1; level >= 0; level-- {
		if size>>level&1 == 1 {
			peaks = append(peaks, Peak{Level: level, Place: size>>level - 1})
		}
	}
	return peaks
}

// TreeBefore returns the frontier of the tree of all blocks before height h, or ErrNotFound.
func (s *Store) TreeBefore(h types.Height) (types.Tree, error) {
	w := types.Writer{}
	w.U64(uint64(h))
	for _, peak := range peakPositions(uint64(h)) {
		node, err := s.get(nodeKey(peak.Level, peak.Place))
		if err != nil {
			return types.Tree{}, err
		}
		w.Raw(node)
	}
	r := types.NewReader(w.Bytes())
	tree := r.Tree()
	return tree, r.Finish()
}

// PruneBlocks deletes everything that Prune deletes, and also the decided blocks below height keep, except the genesis
// block. It deletes the stake tables, schedules and handovers of their epochs too. If it is interrupted, the next call
// finishes the work.
func (s *Store) PruneBlocks(ctx context.Context, keep types.Height) error {
	if first, err := s.First(); err != nil || keep <= max(first, 1) {
		return err
	}
	oldest, err := s.BlockAt(keep)
	if err != nil {
		return fmt.Errorf("prune the blocks below height %d: %w", keep, err)
	}
	if _, err := s.Prune(ctx, keep); err != nil {
		return err
	}
	b := s.db.NewBatch()
	if err := s.setFirst(b, keep); err != nil {
		return fmt.Errorf("prune the blocks below height %d: %w", keep, err)
	}
	epoch := oldest.Slot.Epoch
	errs := []error{
		b.DeleteRange(epochKey(kindHandOver, 0), epochKey(kindHandOver, epoch), nil),
		b.DeleteRange(scheduleKey(0), scheduleKey(epoch), nil),
		// The previous epoch's table verifies the handover into this one.
		b.DeleteRange(epochKey(kindTable, 0), epochKey(kindTable, max(epoch, 1)-1), nil),
	}
	for level := range bits.Len64(uint64(keep)) {
		errs = append(errs, b.DeleteRange(nodeKey(level, 0), nodeKey(level, uint64(keep)>>level&^1), nil))
	}
	err = errors.Join(append(errs, commit(b, pebble.NoSync))...)
	for more := true; more && err == nil; {
		if err = ctx.Err(); err == nil {
			more, err = s.pruneSomeBlocks(keep)
		}
	}
	if err != nil {
		return fmt.Errorf("prune the blocks below height %d: %w", keep, err)
	}
	return nil
}

func (s *Store) pruneSomeBlocks(keep types.Height) (more bool, err error) {
	b, count := s.db.NewBatch(), 0
	if err := s.scan(heightKey(kindHeight, 1), heightKey(kindHeight, keep), func(key, hash []byte) (bool, error) {
		count++
		return count < pruneBatch, errors.Join(b.Delete(key, nil), b.Delete(append([]byte{kindBlock}, hash...), nil))
	}); err != nil {
		return false, err
	}
	return count > 0, commit(b, pebble.NoSync)
}
