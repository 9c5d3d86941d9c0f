package daemon

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/internal/eth/tablecheck"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// Aggregator runs an aggregator with the configuration file at path config, until ctx ends or an error occurs.
func Aggregator(ctx context.Context, config string) error {
	cfg, err := aggregator.LoadConfig(config)
	if err != nil {
		return err
	}
	return postCheckpoints(ctx, cfg, NewLogger(os.Stderr, cfg.LogLevel))
}

func postCheckpoints(ctx context.Context, cfg *aggregator.Config, log zerolog.Logger) error {
	return Run(ctx, KindAggregator, cfg.Listen, log, func(ctx context.Context, r *Runner) error {
		return runAggregator(ctx, r, cfg)
	})
}

func runAggregator(ctx context.Context, r *Runner, cfg *aggregator.Config) error {
	log := r.Log
	r.WatchDisk(ctx, cfg.DataDir)
	signer, err := r.openAccount(ctx, &cfg.Account, true)
	if err != nil {
		return err
	}
	eth, err := OpenEthereum(ctx, &cfg.Config, true, log)
	if err != nil {
		return err
	}
	defer eth.Close()
	target, remote := eth.awaitLightClient, cfg.Remote.LightClient != ""
	if remote {
		target = eth.useSecondChain
	}
	light, err := target(ctx, cfg)
	if err != nil {
		return err
	}
	p, err := eth.OpenPoster(ctx, &cfg.Account, signer, cfg.Journal(), 0)
	if err != nil {
		return err
	}
	check := eth.tableCheckConfig(&cfg.Config)
	if remote {
		check.SecondChain = eth.Client
	}
	metrics := aggregator.NewMetrics()
	service := func(ctx context.Context, light common.Address) error {
		check.LightClient = light
		checker, err := tablecheck.New(check)
		if err != nil {
			return err
		}
		a, err := aggregator.New(cfg.Settings(), aggregator.Deps{
			Domain: eth.Start.Domain, Genesis: eth.Start.Committee, Tables: TableSources(cfg.Nodes()),
			Sources: cfg.Sources(), L1: eth.Client,
			LightClient: light, Remote: remote, Poster: monitoredPoster{p, r}, Log: log, Metrics: metrics,
			TableCheck: checker,
		})
		if err != nil {
			return err
		}
		log.Info().Stringer("account", p.Address()).Stringer("light_client", light).Strs("operators",
			httpx.RedactAll(cfg.Operators)).Msg("aggregator started")
		r.Serve(a.Handler())
		return a.Run(ctx)
	}
	if remote || cfg.LightClient != "" {
		return service(ctx, light)
	}
	follower := contractFollower[common.Address]{PollsPerAddressCheck * cfg.Poll, eth.readLightClient, service, log}
	return follower.run(ctx, light)
}

func (e *Ethereum) awaitLightClient(ctx context.Context, cfg *aggregator.Config) (light common.Address, err error) {
	err = e.awaitContract(ctx, ethereumDependency, func() (err error) {
		if err = e.UpdateContracts(ctx); err == nil {
			light, err = e.AggregatorLightClient(ctx, cfg)
		}
		return err
	})
	return light, err
}

// AggregatorLightClient returns the light client on Ethereum that an aggregator posts to. That is the network's current
// one, unless cfg names another, which must be one that the network has used.
func (e *Ethereum) AggregatorLightClient(ctx context.Context, cfg *aggregator.Config) (common.Address, error) {
	current, named := e.contracts.LightClient, common.HexToAddress(cfg.LightClient)
	if cfg.LightClient == "" || named == current {
		return current, nil
	}
	takeovers, err := e.Deployment.Takeovers(&bind.CallOpts{Context: ctx}, e.Client, current, 0)
	if err != nil {
		return named, err
	}
	if !slices.ContainsFunc(takeovers, func(t deploy.Takeover) bool { return t.Predecessor == named }) {
		return named, InputError{fmt.Errorf("light_client: this network has never used the light client %s; remove "+
			"the key to use the current one", named)}
	}
	return named, nil
}
