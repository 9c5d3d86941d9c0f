package store

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// Decided is a final block, with the frontier of the Merkle tree of all blocks up to and including it.
type Decided struct {
	Block *types.Block
	Hash  types.Hash
	Tree  types.Tree
	// Agenda holds the encoded parameters that the chain up to this block has fixed for its epoch and the next two. It
	// is defined by core/hotshot, and opaque to this package.
	Agenda []byte
}

// Tip returns the end of the decided chain, or nil before the first Decide. The caller must not modify it.
func (s *Store) Tip() *Tip { return s.tip.Load() }

func (s *Store) loadTip() error {
	b, err := s.get(metaTip)
	if errors.Is(err, ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	t, err := decodeTip(b)
	if err != nil {
		return s.corrupt(metaTip, err)
	}
	s.tip.Store(t)
	return nil
}

// Decide atomically appends final blocks to the chain. The child is the block one view after the last of them, and cert
// certifies the child. If the blocks do not extend the tip, Decide writes nothing and returns an error. It does not
// sync, because blocks that a crash loses are decided again.
func (s *Store) Decide(blocks []Decided, child *types.Block, cert types.QC) error {
	if len(blocks) == 0 {
		return nil
	}
	s.use.RLock()
	defer s.use.RUnlock()
	b := s.db.NewBatch()
	tip := s.tip.Load()
	for _, d := range blocks {
		if err := follows(tip, d.Block); err != nil {
			return fmt.Errorf("decide %s: %w", d.Block.Slot, err)
		}
		before := types.EmptyTree()
		if tip != nil {
			before = tip.Tree
		}
		if err := s.decide(b, d, before); err != nil {
			return fmt.Errorf("decide %s: %w", d.Block.Slot, err)
		}
		tip = &Tip{Height: d.Block.Height, Hash: d.Hash, Tree: d.Tree, Agenda: d.Agenda}
	}
	tip.Child, tip.Cert = child, cert
	if err := b.Set(metaTip, encodeTip(tip), nil); err != nil {
		return fmt.Errorf("decide height %d: %w", tip.Height, err)
	}
	if err := commit(b, pebble.NoSync); err != nil {
		return fmt.Errorf("decide height %d: %w", tip.Height, err)
	}
	s.tip.Store(tip)
	return nil
}

func follows(tip *Tip, b *types.Block) error {
	switch {
	case tip == nil:
		return nil
	case b.Height != tip.Height+1:
		return fmt.Errorf("height %d after %d", b.Height, tip.Height)
	case b.Parent != tip.Hash:
		return fmt.Errorf("parent %s, the tip is %s", b.Parent, tip.Hash)
	}
	return nil
}

func (s *Store) decide(b *pebble.Batch, d Decided, before types.Tree) error {
	h := d.Block.Height
	for level, node := range before.Completes(d.Hash) {
		if err := b.Set(nodeKey(level, uint64(h)>>level), node[:], nil); err != nil {
			return err
		}
	}
	err := errors.Join(s.putNewBlock(b, d.Hash, d.Block), b.Set(heightKey(kindHeight, h), d.Hash[:], nil),
		keepSchedule(b, d))
	if err != nil || d.Block.Header.PayloadSize == 0 {
		return err // An empty payload has no data to retain or prune.
	}
	return setUser(b, h, d.Block.Slot.Epoch, d.Block.Header.Payload)
}

// HashAt returns the hash of the decided block at a height, or ErrNotFound.
func (s *Store) HashAt(h types.Height) (types.Hash, error) {
	key := heightKey(kindHeight, h)
	b, err := s.get(key)
	if err != nil {
		return types.Hash{}, err
	}
	var out types.Hash
	if len(b) != len(out) {
		return out, s.corrupt(key, fmt.Errorf("%d bytes", len(b)))
	}
	copy(out[:], b)
	return out, nil
}

// Path returns the Merkle proof of the block at height h in the tree that the header at height anchor commits to (see
// types.VerifyTree). It returns ErrNotFound if anchor is not above h, or is not decided.
func (s *Store) Path(h, anchor types.Height) ([]types.Hash, error) {
	if tip := s.tip.Load(); tip == nil || anchor > tip.Height || h >= anchor {
		return nil, fmt.Errorf("path from height %d to %d: %w", h, anchor, ErrNotFound)
	}
	return types.TreePath(uint64(anchor), uint64(h), func(level int, place uint64) (out types.Hash, err error) {
		key := nodeKey(level, place)
		b, err := s.get(key)
		if err == nil && len(b) != len(out) {
			err = s.corrupt(key, fmt.Errorf("%d bytes", len(b)))
		}
		copy(out[:], b)
		return out, err
	})
}

// BlockAt returns the decided block at a height, or ErrNotFound.
func (s *Store) BlockAt(h types.Height) (*types.Block, error) {
	if tip, row := s.tip.Load(), s.newest.Load(); tip != nil && row != nil && tip.Height == h && tip.Hash == row.hash {
		return types.DecodeBlock(row.encoded)
	}
	hash, err := s.HashAt(h)
	if err != nil {
		return nil, err
	}
	b, err := s.Block(hash)
	if errors.Is(err, ErrNotFound) {
		if _, err := s.HashAt(h); err != nil {
			return nil, err // PruneBlocks has deleted the block in the meantime.
		}
		return nil, s.corrupt(heightKey(kindHeight, h), fmt.Errorf("the decided block is missing: %s", hash))
	}
	return b, err
}

// HeightOf returns the height of a decided block, or ErrNotFound if the block is unknown or undecided.
func (s *Store) HeightOf(hash types.Hash) (types.Height, error) {
	b, err := s.Block(hash)
	if err != nil {
		return 0, err
	}
	decided, err := s.HashAt(b.Height)
	if err != nil {
		return 0, err
	}
	if decided != hash {
		return 0, fmt.Errorf("block %s is not decided: %w", hash, ErrNotFound)
	}
	return b.Height, nil
}

// Checkpoint returns a proof, with a single certificate, that the block at height h is final (rule R6 in
// docs/internals/protocol.md). It returns ErrNotFound unless the block's child is from the next view of the same
// leader-based period (steady era). A later checkpoint then proves the block as an ancestor. For the last block of an
// epoch, the child and its certificate come from the proof that ended the epoch (the handover, rule R12).
func (s *Store) Checkpoint(h types.Height) (*types.Checkpoint, error) {
	tip := s.tip.Load()
	if tip == nil || h > tip.Height {
		return nil, fmt.Errorf("checkpoint of height %d: %w", h, ErrNotFound)
	}
	parent, err := s.BlockAt(h)
	if err != nil {
		return nil, err
	}
	child, cert, err := s.blockAfter(tip, parent)
	if err != nil {
		return nil, err
	}
	want := parent.Slot
	want.View++
	hash := child.Hash()
	if child.Slot != want || child.Justify != parent.Slot || child.Parent != parent.Hash() || want.Lane != 0 ||
		!want.Era.Steady() || cert.Slot != want || cert.Block != hash {
		return nil, fmt.Errorf("checkpoint of height %d: its child is in slot %s: %w", h, child.Slot, ErrNotFound)
	}
	return &types.Checkpoint{Child: *child, Parent: parent.Words, Cert: cert}, nil
}

// blockAfter returns the child of parent, and the child's certificate, which is carried by the grandchild.
func (s *Store) blockAfter(tip *Tip, parent *types.Block) (*types.Words, types.QC, error) {
	h := parent.Height
	if h == tip.Height {
		if tip.Child == nil {
			return nil, types.QC{}, fmt.Errorf("child of the tip: %w", ErrNotFound)
		}
		return &tip.Child.Words, tip.Cert, nil
	}
	child, err := s.BlockAt(h + 1)
	if err != nil {
		return nil, types.QC{}, err
	}
	if child.Slot.Epoch != parent.Slot.Epoch {
		return s.closingBlock(child.Slot.Epoch)
	}
	var cert types.QC
	if h+1 == tip.Height {
		if tip.Child == nil {
			return nil, types.QC{}, fmt.Errorf("certificate of the tip: %w", ErrNotFound)
		}
		cert = tip.Child.Cert
	} else {
		grandchild, err := s.BlockAt(h + 2)
		if err != nil {
			return nil, types.QC{}, err
		}
		cert = grandchild.Cert
	}
	if cert.Slot.IsHandOver() {
		m, err := s.HandOver(cert.Slot.Epoch)
		if err != nil {
			return nil, types.QC{}, err
		}
		// This certifies the epoch's last block, unless two empty blocks followed to finalize it.
		cert = m.HandOver.First
	}
	return &child.Words, cert, nil
}

// closingBlock returns the empty block that follows the last block of the previous epoch only to make it final, with
// its certificate.
func (s *Store) closingBlock(into types.Epoch) (*types.Words, types.QC, error) {
	m, err := s.HandOver(into)
	if err != nil {
		return nil, types.QC{}, err
	}
	if len(m.HandOver.Closing) == 0 {
		return nil, types.QC{}, fmt.Errorf("closing block of epoch %d: %w", into, ErrNotFound)
	}
	return &m.HandOver.Closing[0], m.HandOver.Second, nil
}
