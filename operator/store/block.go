package store

import (
	"bytes"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// PutBlocks durably stores blocks, whether or not they are decided. It does nothing for an empty list.
func (s *Store) PutBlocks(blocks ...*types.Block) error {
	if len(blocks) == 0 {
		return nil
	}
	b := s.db.NewBatch()
	for _, block := range blocks {
		hash := block.Hash()
		defer s.forgetNewest(hash) // Drop any cached copy, which may differ in the unhashed fields.
		if err := putBlock(b, hash, block); err != nil {
			return fmt.Errorf("store block %s: %w", block.Slot, err)
		}
	}
	if err := commit(b, pebble.Sync); err != nil {
		return fmt.Errorf("store %d blocks: %w", len(blocks), err)
	}
	return nil
}

// blockRow is an encoded block with its hash.
type blockRow struct {
	hash    types.Hash
	encoded []byte
}

func (s *Store) forgetNewest(hash types.Hash) {
	if row := s.newest.Load(); row != nil && row.hash == hash {
		s.newest.CompareAndSwap(row, nil)
	}
}

func putBlock(b *pebble.Batch, hash types.Hash, block *types.Block) error {
	return putEncoded(b, hash, block.Height, types.EncodeBlock(block))
}

func putEncoded(b *pebble.Batch, hash types.Hash, height types.Height, block []byte) error {
	if err := b.Set(hashKey(kindBlock, hash), block, nil); err != nil {
		return err
	}
	return b.Set(atHeightKey(height, hash), nil, nil)
}

// putNewBlock adds a block to the batch, unless an identical copy is stored, which is usual if this node voted for it.
// It compares the bytes, because copies with the same hash can carry different certificates for the parent.
func (s *Store) putNewBlock(b *pebble.Batch, hash types.Hash, block *types.Block) error {
	encoded := types.EncodeBlock(block)
	s.newest.Store(&blockRow{hash, encoded})
	kept, closer, err := s.db.Get(hashKey(kindBlock, hash))
	if err != nil { // The block is missing or unreadable, so write it again.
		return putEncoded(b, hash, block.Height, encoded)
	}
	same := bytes.Equal(kept, encoded)
	if err := closer.Close(); err != nil || same {
		return err
	}
	return putEncoded(b, hash, block.Height, encoded)
}

// Block returns the block with the given hash, or ErrNotFound. It verifies the hash of the stored block.
func (s *Store) Block(hash types.Hash) (*types.Block, error) {
	key := hashKey(kindBlock, hash)
	b, err := s.get(key)
	if err != nil {
		return nil, err
	}
	block, err := types.DecodeBlock(b)
	if err != nil {
		return nil, s.corrupt(key, err)
	}
	if got := block.Hash(); got != hash {
		return nil, s.corrupt(key, fmt.Errorf("the block's hash is %s", got))
	}
	return block, nil
}

// Pending returns all blocks above the decided tip, ordered by height. The state machine needs them after a restart.
func (s *Store) Pending() ([]*types.Block, error) {
	from := types.Height(0)
	if t := s.tip.Load(); t != nil {
		from = t.Height + 1
	}
	blocks, err := s.listedBlocks(heightKey(kindAtHeight, from), after([]byte{kindAtHeight}))
	if err != nil {
		return nil, fmt.Errorf("read the blocks above the tip: %w", err)
	}
	return blocks, nil
}

// BlocksAt returns all blocks at a height that Prune has not passed, whether or not they are decided.
func (s *Store) BlocksAt(h types.Height) ([]*types.Block, error) {
	prefix := heightKey(kindAtHeight, h)
	blocks, err := s.listedBlocks(prefix, after(prefix))
	if err != nil {
		return nil, fmt.Errorf("read the blocks at height %d: %w", h, err)
	}
	return blocks, nil
}

// listedBlocks returns the blocks in a range of the list by height.
func (s *Store) listedBlocks(from, until []byte) ([]*types.Block, error) {
	var hashes []types.Hash
	err := s.scan(from, until, func(key, _ []byte) (bool, error) {
		var h types.Hash
		if copy(h[:], key[1+8:]) != len(h) {
			return false, s.corrupt(key, fmt.Errorf("key of %d bytes", len(key)))
		}
		hashes = append(hashes, h)
		return true, nil
	})
	if err != nil {
		return nil, err
	}
	var out []*types.Block
	for _, h := range hashes {
		block, err := s.Block(h)
		if err != nil {
			return nil, err
		}
		out = append(out, block)
	}
	return out, nil
}
