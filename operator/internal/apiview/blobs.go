package apiview

import (
	"context"
	"errors"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/blobs"
	"github.com/espresso-avs/espresso/operator/store"
)

// blobChain implements blobs.Chain.
type blobChain struct {
	*View
	promised  uint64
	isCurrent func(types.Height) bool
}

// BlobChain returns the chain as the service for blobs reads it. promised is the number of L1 blocks for which every
// operator retains data. isCurrent reports whether a final block is one of the newest in the whole network.
func (v *View) BlobChain(promised uint64, isCurrent func(types.Height) bool) blobs.Chain {
	return blobChain{v, promised, isCurrent}
}

// IsCurrent implements blobs.Chain. It allows more lag than isCurrent, because a receipt covers many heights.
func (c blobChain) IsCurrent(h types.Height) bool {
	tip := c.cfg.Disk.Tip().Height
	return h+blob.Window/4 >= tip && c.isCurrent(tip)
}

// Payload implements blobs.Chain. It skips a payload that is too small to contain a reference.
func (c blobChain) Payload(ctx context.Context, h types.Height) ([]byte, []types.Namespace, error) {
	b, err := c.Block(ctx, h)
	if err != nil || b.Header.PayloadSize < uint64(blob.ReferenceSize(1)) {
		return nil, nil, err
	}
	if err := c.checkRetention(b); err != nil {
		return nil, nil, err
	}
	data, err := c.cfg.ReadPayload(ctx, b)
	if err != nil || !data.Sound {
		return nil, nil, err
	}
	return data.Payload, data.Namespaces, nil
}

// Horizon implements blobs.Chain. It also applies to an archive, whose quotas would otherwise never be released.
func (c blobChain) Horizon() (types.Height, error) { return c.horizonOf(c.cfg.Retain.L1Blocks) }

// RepairHorizon implements blobs.Chain.
func (c blobChain) RepairHorizon() (types.Height, error) { return c.horizonOf(c.promised) }

func (c blobChain) horizonOf(l1Blocks uint64) (types.Height, error) {
	first, firstErr := c.cfg.Disk.First()
	horizon, err := c.cfg.Disk.Horizon(store.Retention{L1Blocks: l1Blocks})
	if horizon <= first {
		horizon = 0 // The node started at a checkpoint, and does not know the age of earlier blocks.
	}
	return horizon, errors.Join(firstErr, err)
}
