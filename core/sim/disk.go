package sim

import (
	"slices"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// disk is a replica's simulated storage. A crash loses the pending writes and keeps everything else.
type disk struct {
	record    *hotshot.Record // The last persisted safety record, or nil if it is corrupt.
	blocks    map[types.Hash]*types.Block
	recent    []stored // The blocks at or above the last decided height.
	tip       *hotshot.Decided
	epochs    map[types.Epoch]bool // The epochs after the first whose stake tables are stored.
	handOvers map[types.Epoch]*types.HandOverMsg
	pending   []any // Unsynced writes, of type stored or *hotshot.Decided.
	full      bool
}

type stored struct {
	hash  types.Hash
	block *types.Block
}

func newDisk(genesis types.Hash) disk {
	return disk{
		record: hotshot.NewRecord(genesis), blocks: map[types.Hash]*types.Block{},
		epochs: map[types.Epoch]bool{}, handOvers: map[types.Epoch]*types.HandOverMsg{},
	}
}

// persist writes the safety record and syncs all earlier writes.
func (d *disk) persist(rec *hotshot.Record) {
	d.record = rec
	if rec.HandOver != nil {
		d.handOvers[rec.HandOver.Into] = rec.HandOver
	}
	d.sync()
}

func (d *disk) sync() {
	for _, p := range d.pending {
		switch p := p.(type) {
		case stored:
			if d.blocks[p.hash] == nil {
				d.blocks[p.hash] = p.block
				d.recent = append(d.recent, p)
			}
		case *hotshot.Decided:
			d.tip = p
			d.recent = slices.DeleteFunc(d.recent, func(s stored) bool { return s.block.Height < p.Block.Height })
		}
	}
	d.pending = d.pending[:0]
}

func (d *disk) block(hash types.Hash) *types.Block {
	if b := d.blocks[hash]; b != nil {
		return b
	}
	for _, p := range d.pending {
		if s, ok := p.(stored); ok && s.hash == hash {
			return s.block
		}
	}
	return nil
}

// recovered returns the state that a machine loads when it starts.
func (d *disk) recovered() (hotshot.DiskState, error) {
	found := hotshot.DiskState{Tip: d.tip}
	if d.record != nil {
		rec, err := hotshot.DecodeRecord(hotshot.EncodeRecord(d.record)) // Round trip through the encoding.
		if err != nil {
			return found, err
		}
		found.Record = rec
	}
	if d.tip != nil {
		found.HandOver = d.handOvers[d.tip.Block.Slot.Epoch]
	}
	slices.SortFunc(d.recent, func(a, b stored) int {
		if a.block.Height != b.block.Height {
			return int(int64(a.block.Height) - int64(b.block.Height))
		}
		return a.hash.Compare(b.hash)
	})
	for _, s := range d.recent {
		if d.tip == nil || s.hash != d.tip.Hash {
			found.Blocks = append(found.Blocks, s.block)
		}
	}
	return found, nil
}
