package registry

import (
	"context"
	"fmt"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/core/types"
)

// Finality is the latest sequencer block that the light client has finalized.
type Finality struct {
	Height  types.Height
	Block   types.Hash
	Epoch   types.Epoch
	L1Block uint64 // The L1 block of its checkpoint, or of the light client's start for block 0.
}

// Checkpoint is a checkpoint that the light client has accepted.
type Checkpoint struct {
	Height types.Height
	Block  types.Hash
	Entry  uint64 // Position in the light client's history, which holds the last 64 entries.
	L1     types.L1Ref
	Tx     types.Hash
}

// LightClient reads the latest finalized block of the light client that the network uses at an L1 block. It returns
// ErrNotStarted if the light client had not started by then.
func LightClient(ctx context.Context, c *chain.Chain, d *deployment.Deployment, at types.L1Ref) (Finality, error) {
	f, err := lightClient(ctx, c, d, at)
	if err != nil {
		return Finality{}, fmt.Errorf("read the light client at L1 block %d: %w", at.Number, err)
	}
	return f, nil
}

func lightClient(ctx context.Context, c *chain.Chain, d *deployment.Deployment, at types.L1Ref) (Finality, error) {
	r, err := openCurrent(ctx, c, d, at)
	if err != nil {
		return Finality{}, err
	}
	age, err := r.light.EpochAge(options(ctx), 0)
	if err != nil {
		return Finality{}, err
	}
	if !age.Known && r.lightAddress == d.LightClient { // A successor need not know the first epoch.
		return Finality{}, ErrNotStarted
	}
	f, err := r.light.Finalized(options(ctx))
	if err != nil {
		return Finality{}, err
	}
	return Finality{Height: types.Height(f.Height), Block: f.BlockHash, Epoch: types.Epoch(f.Epoch),
		L1Block: f.L1Block}, nil
}
