package daemon

import (
	"context"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/common"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/client/l1"
	"github.com/espresso-avs/espresso/internal/app/marketplace/dispute"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// runWithDisputes runs a slasher, and also a watcher of the marketplace if the network has one. They share an account.
// The slasher does not wait for the watcher, which needs a finalized checkpoint to start.
func runWithDisputes(ctx context.Context, cfg *slasher.Config, eth *Ethereum, s *slasher.Slasher, p slasher.Poster,
	ready func(check func() error, metrics ...prometheus.Collector)) error {
	ready(s.Health)
	if eth.Deployment.Marketplace == (common.Address{}) || len(cfg.Operators) == 0 {
		return s.Run(ctx)
	}
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return s.Run(ctx) })
	group.Go(func() error {
		prover, err := openProver(ctx, cfg, eth)
		for ; err != nil; prover, err = openProver(ctx, cfg, eth) {
			cause := fmt.Errorf("cannot start to watch the marketplace: %w", err)
			ready(func() error { return errors.Join(s.Health(), cause) })
			eth.Log.Warn().Err(err).Msg("cannot start to watch the marketplace")
			if clock.Sleep(ctx, startRetry) != nil {
				return nil
			}
		}
		w, err := dispute.NewWatcher(dispute.Settings{
			File:         cfg.DisputesFile(),
			Broadcast:    cfg.Broadcast,
			Poll:         cfg.Poll,
			MinCoverGwei: cfg.Marketplace.MinCoverGwei,
			MaxStakeGwei: cfg.Marketplace.MaxStakeGwei,
		}, prover, p, eth.Log)
		if err != nil {
			return err
		}
		ready(func() error { return errors.Join(s.Health(), w.Health()) }, w.Metrics()...)
		eth.Log.Info().Stringer("marketplace", prover.Contract.Address).Msg("watching the marketplace")
		return w.Run(ctx)
	})
	return group.Wait()
}

func openProver(ctx context.Context, cfg *slasher.Config, eth *Ethereum) (*dispute.Prover, error) {
	d := eth.Deployment
	contract, err := marketplace.Open(ctx, eth.Client, d.ChainID, d.Marketplace)
	if err != nil {
		return nil, err
	}
	if contract.AVS != d.EspressoAVS {
		return nil, fmt.Errorf("the marketplace %s belongs to a different AVS, %s", d.Marketplace, contract.AVS)
	}
	checkpoint, err := l1.Dial(ctx, cfg.Deployment, cfg.L1RPC...)
	if err != nil {
		return nil, err
	}
	nodes, err := dispute.NewNodes(cfg.Operators, checkpoint.Verifier(), contract.Namespace)
	if err != nil {
		return nil, err
	}
	return &dispute.Prover{Contract: contract, L1: eth.Client, Sequencer: nodes}, nil
}
