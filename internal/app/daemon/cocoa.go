package daemon

import (
	"context"
	"os"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/operator/cocoa"
)

// Relay runs a Cocoa relay, an untrusted service that speeds up the distribution of payloads. It uses the configuration
// file at path config, and runs until ctx ends or an error occurs.
func Relay(ctx context.Context, config string) error {
	cfg, err := cocoa.LoadConfig(config)
	if err != nil {
		return err
	}
	log := NewLogger(os.Stderr, cfg.LogLevel)
	tables, closeTables, err := openTables(ctx, tableSettings{cfg.Deployment, cfg.L1RPC, cfg.Operators,
		cfg.Time.Request}, log)
	if err != nil {
		return err
	}
	defer closeTables()
	// Operators disconnect from a relay that sends them erasure-coded shares of a payload above the chain's size limit.
	cfg.MaxPayload = min(cfg.MaxPayload, tables.params.MaxPayload)
	relay, err := cocoa.New(cfg, cocoa.Deps{Domain: tables.domain, Tables: tables, Now: time.Now, Log: log,
		Health: tables.problems})
	if err != nil {
		return err
	}
	log.Info().Str("url", relay.URL()).Str("listen", relay.Addr()).Msg("relay started")
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return relay.Run(ctx) })
	group.Go(func() error { return tables.follow(ctx) })
	if err := group.Wait(); ctx.Err() == nil {
		return err
	}
	return nil
}
