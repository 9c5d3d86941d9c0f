package daemon

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/operator/httplimit"
)

// Aggregator posts checkpoints.
func Aggregator(ctx context.Context, config string) error {
	cfg, err := aggregator.LoadConfig(config)
	if err != nil {
		return err
	}
	return postCheckpoints(ctx, cfg, NewLogger(os.Stderr, cfg.LogLevel))
}

func postCheckpoints(ctx context.Context, cfg *aggregator.Config, log zerolog.Logger) error {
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
		cfg.Operators).Msg("aggregator starts")
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return a.Run(ctx) })
	if cfg.Listen != "" {
		group.Go(func() error { return serveProbe(ctx, cfg.Listen, a.Handler()) })
	}
	return group.Wait()
}

// serveProbe serves health and metrics until the context ends.
func serveProbe(ctx context.Context, listen string, h http.Handler) error {
	ln, err := new(net.ListenConfig).Listen(ctx, "tcp", listen)
	if err != nil {
		return fmt.Errorf("listen on %s: %w; change listen or stop what uses the port", listen, err)
	}
	const silence = 10 * time.Second
	server := &http.Server{Handler: httplimit.BoundSilence(h, silence), ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout: silence, WriteTimeout: silence, MaxHeaderBytes: 16 << 10}
	if err := httplimit.Serve(ctx, server, ln, time.Second); err != nil {
		return fmt.Errorf("serve %s: %w", listen, err)
	}
	return nil
}
