package history

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/store"
)

const (
	// StartKey stores the height and the hash of the checkpoint that was the latest when the store was empty.
	StartKey = "start-checkpoint"
	// L1Retry is the time between two attempts to read a checkpoint from L1.
	L1Retry = 2 * time.Second
)

// CheckpointSource is an L1 that can report the light client's latest checkpoint.
type CheckpointSource interface {
	LatestAnchor(ctx context.Context) (*registry.Anchor, error)
}

// retryL1 calls read until it succeeds or ctx ends.
func (k *Keeper) retryL1(ctx context.Context, read func() error) error {
	for err := read(); err != nil; err = read() {
		if ctx.Err() == nil {
			k.cfg.Log.Warn().Err(err).Msg("failed to read the latest checkpoint from L1; check l1_rpc")
		}
		if err := clock.Sleep(ctx, L1Retry); err != nil {
			return err
		}
	}
	return nil
}

// SaveStart reads the latest checkpoint, and stores it for CheckStart.
func (k *Keeper) SaveStart(ctx context.Context, source CheckpointSource) (a *registry.Anchor, err error) {
	if err := k.retryL1(ctx, func() (err error) { a, err = source.LatestAnchor(ctx); return err }); err != nil {
		return nil, err
	}
	if a.Expired {
		k.cfg.Log.Warn().Uint64("height", uint64(a.Height)).Msg("the latest checkpoint on Ethereum is so old that " +
			"its signers may have withdrawn their stake; compare this node's chain with a node that you trust")
	}
	w := types.Writer{}
	w.U64(uint64(a.Height))
	w.Raw(a.Block[:])
	return a, k.cfg.Disk.PutMeta(StartKey, w.Bytes())
}

// CheckStart waits until the chain reaches the checkpoint that was the latest when the store was empty. It
// returns an error if the chain has a different block there, as after syncing a false history from genesis.
func (k *Keeper) CheckStart(ctx context.Context, dataDir string) error {
	raw, err := k.cfg.Disk.Meta(StartKey)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	r := types.NewReader(raw)
	height, want := types.Height(r.U64()), r.Hash()
	if err := errors.Join(err, r.Finish()); err != nil {
		return fmt.Errorf("read the checkpoint at which this node started: %w", err)
	}
	for k.cfg.Disk.Tip().Height < height {
		if err := clock.Sleep(ctx, historyPoll); err != nil {
			return err
		}
	}
	got, err := k.cfg.Disk.HashAt(height)
	if err == nil && got != want {
		return fmt.Errorf("peers served a false history: the block at height %d is %s in the store, but %s on "+
			"Ethereum; remove the directory store in %s, and start again with start_from: checkpoint", height, got,
			want, dataDir)
	}
	if errors.Is(err, store.ErrNotFound) {
		return nil // The block has been pruned.
	}
	return err
}
