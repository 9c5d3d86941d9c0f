package daemon

import (
	"context"
	"path/filepath"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client/l1"
	"github.com/espresso-avs/espresso/internal/clock"
)

// checkpointRefresh is the interval at which a running service saves the latest checkpoint for its next start.
const checkpointRefresh = time.Hour

// savedCheckpoint is a finalized checkpoint, with the time at which it was the latest one.
type savedCheckpoint struct {
	Anchor registry.Anchor
	Time   time.Time
}

// awaitCheckpoint reads the latest finalized checkpoint of a deployment file, and keeps a recent one in dataDir until
// ctx ends. If L1 is unreachable or behind, it returns the saved one, or waits if that is missing or too old.
func awaitCheckpoint(ctx context.Context, log zerolog.Logger, dataDir, deployment string,
	urls []string) (*l1.Checkpoint, error) {
	d, err := deploy.Load(deployment)
	if err != nil {
		return nil, err
	}
	file := verifiedFile[savedCheckpoint]{filepath.Join(dataDir, "checkpoint.verified.json"), d, log}
	saved := file.load()
	anchor, err := Await(ctx, log, ethereumDependency, func() (*registry.Anchor, error) {
		anchor, err := saveCheckpoint(ctx, file, urls)
		if err == nil || !saved.isUsable() || !isTemporary(ctx, err) {
			return anchor, err
		}
		log.Warn().Err(err).Time("saved", saved.Time).Uint64("height", uint64(saved.Anchor.Height)).
			Msg("failed to read from L1; starting from the checkpoint that was verified earlier")
		return &saved.Anchor, nil
	})
	if err != nil {
		return nil, err
	}
	if anchor.Expired {
		log.Warn().Uint64("height", uint64(anchor.Height)).Msg("the latest checkpoint on Ethereum " +
			"is so old that its signers may have withdrawn their stake; use only operators that you trust")
	}
	go func() {
		for clock.Sleep(ctx, checkpointRefresh) == nil {
			if _, err := saveCheckpoint(ctx, file, urls); err != nil {
				log.Debug().Err(err).Msg("failed to update the saved checkpoint")
			}
		}
	}()
	return l1.FromAnchor(anchor, d, urls...), nil
}

// saveCheckpoint reads the latest finalized checkpoint, and stores it in file.
func saveCheckpoint(ctx context.Context, file verifiedFile[savedCheckpoint], urls []string) (*registry.Anchor, error) {
	ethereum, err := chain.New(chain.Config{URLs: urls, ChainID: file.deployment.ChainID})
	if err != nil {
		return nil, InputError{err}
	}
	defer ethereum.Close()
	anchor, err := registry.LatestAnchor(ctx, ethereum, file.deployment)
	if err != nil {
		return nil, classifyStartError(ctx, ethereum, file.deployment, err)
	}
	// This machine's clock would make the checkpoint of a stalled endpoint look new.
	at, err := blockTime(ctx, ethereum, anchor.At)
	if err != nil {
		return nil, err
	}
	// An endpoint that is current but has fewer blocks serves a development chain that was recreated.
	read, saved := &savedCheckpoint{*anchor, at}, file.load()
	if !read.isUsable() || saved != nil && saved.Anchor.At.Number > anchor.At.Number {
		if _, err := currentHead(ctx, ethereum); err != nil {
			return nil, err
		}
	}
	file.save(read)
	return anchor, nil
}
