package daemon

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/posting"
	"github.com/espresso-avs/espresso/internal/app/bridge"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/rollup"
)

// Attester runs the attester service until ctx ends, and serves /healthz and /metrics on listen unless that is empty.
// It obtains cfg.L1 from dialL1, once the rollup node has reported which chain that is. If either chain is unreachable
// at the start, it waits.
func Attester(ctx context.Context, listen string, cfg bridge.AttesterConfig,
	dialL1 func(*rollup.Status) (*ethclient.Client, error)) error {
	return withProbe(ctx, listen, func(ctx context.Context, ready func(http.Handler)) error {
		for retry := backoff.New(250*time.Millisecond, 30*time.Second); cfg.L1 == nil; {
			b, err := openRollupNode(ctx, cfg.Node)
			if err == nil && b.Status.Contract == (common.Address{}) {
				return errors.New("this rollup has no contract on Ethereum")
			}
			if err == nil {
				cfg.L1, err = dialL1(b.Status)
			}
			if err != nil {
				cfg.Log.Error().Err(err).Msg("attester cannot start; retrying")
				ready(posting.Probe(nil, nil, func() error { return err }))
				if err := retry.Wait(ctx); err != nil {
					return err
				}
			}
		}
		defer cfg.L1.Close()
		attester, account := bridge.NewAttester(cfg), poster.Watch(cfg.L1, cfg.Signer.Address)
		check := func() error { return errors.Join(account.Health(), attester.Health()) }
		ready(posting.Probe(attester.Metrics(), account, check))
		var group errgroup.Group
		group.Go(func() error { return account.Run(ctx) })
		attester.Run(ctx)
		return group.Wait()
	})
}

// openRollupNode reads a rollup node's status, with a timeout.
func openRollupNode(ctx context.Context, node *ethclient.Client) (*rollup.Bridge, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return rollup.OpenBridge(ctx, node, nil)
}
