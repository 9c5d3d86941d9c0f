package daemon

import (
	"context"
	"net/http"
	"os"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/aggregator"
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
	return withProbe(ctx, cfg.Listen, func(ctx context.Context, ready func(http.Handler)) error {
		return runAggregator(ctx, cfg, log, ready)
	})
}

func runAggregator(ctx context.Context, cfg *aggregator.Config, log zerolog.Logger, ready func(http.Handler)) error {
	signer, err := OpenAccount(ctx, &cfg.Account)
	if err != nil {
		return err
	}
	eth, err := OpenEthereum(ctx, &cfg.Config, true, log)
	if err != nil {
		return err
	}
	defer eth.Close()
	p, err := eth.OpenPoster(ctx, &cfg.Account, signer, cfg.Journal(), 0)
	if err != nil {
		return err
	}
	a, err := aggregator.New(cfg.Settings(), aggregator.Deps{
		Domain: eth.Start.Domain, Genesis: eth.Start.Committee, Tables: TableSources(cfg.Nodes()),
		Sources: cfg.Sources(), L1: eth.Client,
		LightClient: eth.Deployment.LightClient, Poster: p, Log: log, Metrics: aggregator.NewMetrics(),
	})
	if err != nil {
		return err
	}
	log.Info().Stringer("account", p.Address()).Stringer("light_client", eth.Deployment.LightClient).Strs("operators",
		cfg.Operators).Msg("aggregator started")
	ready(a.Handler())
	return a.Run(ctx)
}
