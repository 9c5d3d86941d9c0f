package archive

import (
	"context"
	"errors"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// inventoryKey names the record of the archive's gaps. Earlier releases ignore it.
const inventoryKey = "inventory"

// Inventory returns the record that was last passed to PutInventory, or nil.
func (d *Disk) Inventory(context.Context) ([]byte, error) {
	record, err := d.store.Meta(inventoryKey)
	if errors.Is(err, store.ErrNotFound) {
		return nil, nil
	}
	return record, err
}

// PutInventory durably stores the node's record of which data the archive lacks.
func (d *Disk) PutInventory(_ context.Context, record []byte) error {
	return d.store.PutMeta(inventoryKey, record)
}

// HasIndexed reports whether transactions of the block at height h are indexed. It is false if version 0.1.0 indexed
// them.
func (d *Disk) HasIndexed(h types.Height) (bool, error) { return d.store.HasIndexed(h) }

// Fill durably replaces the data and the namespace tables of stored blocks. The totals of the tip do not change.
func (d *Disk) Fill(_ context.Context, entries []Entry) error {
	var blocks []*types.Block
	for i := range entries {
		blocks = append(blocks, entries[i].Block)
	}
	if err := d.store.PutBlocks(blocks...); err != nil { // The data cannot be served without the verified table.
		return err
	}
	for i := range entries {
		if err := d.put(&entries[i]); err != nil {
			return err
		}
	}
	return d.store.Sync()
}
