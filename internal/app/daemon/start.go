package daemon

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator"
)

// How long a program waits before it asks again: for what an RPC may say in a moment, and for what Ethereum finalizes.
const (
	startRetry    = 2 * time.Second
	finalityRetry = 12 * time.Second
)

// genesisFiles are where a program keeps what the chain began with: in its own directory, and for everybody beside the
// deployment file.
func genesisFiles(dataDir, deployment string) []string {
	return []string{filepath.Join(dataDir, "genesis.json"), registry.RecordFile(deployment)}
}

// AwaitStart reads the start of the chain from L1 or the files, and waits for everything that may still come. What is
// left is a wrong configuration.
func AwaitStart(
	ctx context.Context, l1 *chain.Chain, d *deploy.Deployment, log zerolog.Logger, files ...string,
) (*registry.Start, error) {
	for {
		start, err := registry.LoadStart(ctx, l1, d, files...)
		pause := startRetry
		switch {
		case err == nil:
			return start, nil
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case errors.Is(err, chain.ErrUnavailable):
			log.Warn().Err(err).Msg("L1 cannot be read; check l1_rpc")
		case errors.Is(err, registry.ErrNotStarted):
			log.Info().Msg("the light client has not started; waiting for the genesis table on L1")
		case errors.Is(err, chain.ErrNoContract) && deployed(ctx, l1, d):
			log.Info().Msg("the contracts are deployed, and Ethereum has not finalized that yet; waiting")
			pause = finalityRetry
		default:
			return nil, InputError{fmt.Errorf("read the start of the chain: %w", err)}
		}
		if err := clock.Sleep(ctx, pause); err != nil {
			return nil, err
		}
	}
}

// deployed reports that the newest block has the contracts.
func deployed(ctx context.Context, l1 *chain.Chain, d *deploy.Deployment) bool {
	head, err := l1.Head(ctx)
	return err == nil && l1.At(head).Require(ctx, "light_client", d.LightClient) == nil
}

// awaitMembers reads who is registered on L1 now.
func awaitMembers(ctx context.Context, l1 operator.Ethereum, log zerolog.Logger) ([]committee.Member, error) {
	for {
		at, err := l1.Finalized(ctx)
		if err == nil {
			var members []committee.Member
			if members, _, err = l1.Table(ctx, at); err == nil {
				return members, nil
			}
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		log.Warn().Err(err).Msg("the operator set on L1 cannot be read; check l1_rpc")
		if err := clock.Sleep(ctx, startRetry); err != nil {
			return nil, err
		}
	}
}

// AwaitNode makes the node. An operator that has joined in a block that is not final yet waits for that.
func AwaitNode(
	ctx context.Context, cfg operator.Config, out operator.Dependencies, l1 operator.Ethereum,
) (*operator.Node, error) {
	watching, stop := context.WithCancel(ctx)
	defer stop()
	for range l1.Watch(watching) {
		var err error
		if out.Members, err = awaitMembers(ctx, l1, out.Log); err != nil {
			return nil, err
		}
		node, err := operator.New(cfg, out)
		if !errors.Is(err, operator.ErrNotMember) {
			return node, err
		}
		joined, wait, fault := registration(ctx, l1, out.Keeper.Public().Hash())
		for ; fault != nil; joined, wait, fault = registration(ctx, l1, out.Keeper.Public().Hash()) {
			out.Log.Warn().Err(fault).Msg("the operator set on L1 cannot be read; check l1_rpc")
			if err := clock.Sleep(ctx, startRetry); err != nil {
				return nil, err
			}
		}
		if !joined {
			return nil, InputError{err}
		}
		out.Log.Info().Stringer("at_most", wait).
			Msg("this operator is registered in a block that Ethereum has not finalized yet; waiting for that")
	}
	return nil, ctx.Err()
}

// registration looks whether a key stands in the operator set after the newest block, and how long that takes to be
// final at most: as long as the newest block is younger than the finalized one.
func registration(
	ctx context.Context, l1 operator.Ethereum, key types.Hash,
) (joined bool, wait time.Duration, err error) {
	final, err := l1.Finalized(ctx)
	if err != nil {
		return false, 0, err
	}
	head, err := l1.Head(ctx)
	if err != nil {
		return false, 0, err
	}
	members, _, err := l1.Table(ctx, head)
	if err != nil {
		return false, 0, err
	}
	for _, m := range members {
		joined = joined || m.Key.Hash() == key
	}
	newest, err := l1.Header(ctx, head.Hash)
	if err != nil {
		return joined, 0, err
	}
	oldest, err := l1.Header(ctx, final.Hash)
	if err != nil {
		return joined, 0, err
	}
	return joined, time.Duration(newest.Time-oldest.Time) * time.Second, nil
}
