package apiview

import (
	"context"
	"errors"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/store"
)

// findOmitted looks up a transaction that is not in the index. It only returns store.ErrNotFound if the transaction is
// pending here, or if the index covers all retained payloads. That is not the case if the node has been a leaf.
func (v *View) findOmitted(ctx context.Context, tx types.Hash) (store.Location, error) {
	omitted := v.cfg.LastOmitted()
	if omitted == 0 || v.cfg.Pool.Waits(tx) {
		return store.Location{}, store.ErrNotFound
	}
	if at, err := v.cfg.FindAtHubs(ctx, tx); !errors.Is(err, store.ErrNotFound) {
		return at, err
	}
	horizon, err := v.cfg.Disk.Horizon(v.cfg.Retain)
	if err != nil {
		return store.Location{}, err
	}
	if omitted < horizon {
		return store.Location{}, store.ErrNotFound
	}
	return store.Location{}, errors.Join(api.ErrUnavailable, api.Overloaded(
		"Retry if the transaction is new. Otherwise use a full node, or an operator with storage.archive.",
		"transaction not found in recent blocks, and older ones are not indexed: this node was a leaf at height %d",
		omitted))
}
