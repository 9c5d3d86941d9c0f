package indexer

import (
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// These keys store the indexer's position: the height, and the totals of transactions and bytes. A release does not
// know the keys of later ones. After a downgrade, it therefore indexes everything again that it would misread.
const (
	// gappedPositionKey is written while there are gaps, which follow the position in its value.
	gappedPositionKey = "indexed/3"
	// indexPositionKey is written while there are no gaps.
	indexPositionKey = "indexed/2"
	// earlierIndexPositionKey was written by version 0.1.0.
	earlierIndexPositionKey = "indexed"
)

// indexPosition is the last indexed height, with the totals of the indexed blocks.
type indexPosition struct {
	height              types.Height
	transactions, bytes uint64
}

// Position returns the stored height, and the total transactions and bytes of the indexed blocks.
func (i *Indexer) Position() (h types.Height, transactions, bytes uint64) {
	i.positionMu.Lock()
	defer i.positionMu.Unlock()
	return i.position.height, i.position.transactions, i.position.bytes
}

// loadPosition reads the position and the gaps from the store.
func (i *Indexer) loadPosition() (err error) {
	i.position, _, err = readPosition(i.disk, indexPositionKey)
	if err == nil && i.position.height == 0 {
		i.position, _, err = readPosition(i.disk, earlierIndexPositionKey)
	}
	if err != nil {
		return err
	}
	gapped, gaps, err := readPosition(i.disk, gappedPositionKey)
	if err == nil && gapped.height > i.position.height {
		i.position, i.gaps = gapped, gaps
	}
	return err
}

// readPosition returns the position under one key, which is zero if the key is missing.
func readPosition(disk *store.Store, key string) (at indexPosition, gaps *GapSet, err error) {
	raw, err := disk.Meta(key)
	if errors.Is(err, store.ErrNotFound) {
		return at, nil, nil
	}
	if err != nil {
		return at, nil, fmt.Errorf("read the index position: %w", err)
	}
	r := types.NewReader(raw)
	at, gaps = indexPosition{types.Height(r.U64()), r.U64(), r.U64()}, &GapSet{}
	gaps.Decode(r)
	if err := r.Finish(); err != nil {
		return at, nil, fmt.Errorf("decode the index position: %w", err)
	}
	return at, gaps, nil
}

// savePosition applies a change to the position or the gaps, and writes both together. The write does not need to be
// synced, because the heights that it covers are indexed again if it is lost.
func (i *Indexer) savePosition(change func(*indexPosition)) error {
	i.positionMu.Lock()
	defer i.positionMu.Unlock()
	change(&i.position)
	w, key := types.Writer{}, indexPositionKey
	w.U64(uint64(i.position.height))
	w.U64(i.position.transactions)
	w.U64(i.position.bytes)
	if i.gaps.Encode(&w) {
		key = gappedPositionKey
	}
	return i.disk.PutMetaUnsynced(key, w.Bytes())
}
