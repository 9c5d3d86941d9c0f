package daemon

import (
	"context"
	"os"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/cocoa"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// Relay runs a Cocoa relay, an untrusted service that speeds up the distribution of payloads. It uses the configuration
// file at path config, and runs until ctx ends or an error occurs.
func Relay(ctx context.Context, config string) error {
	cfg, err := cocoa.LoadConfig(config)
	if err != nil {
		return err
	}
	log := NewLogger(os.Stderr, cfg.LogLevel)
	return Run(ctx, KindRelay, cfg.Listen, log, func(ctx context.Context, r *Runner) error {
		r.limitBodies(bodyLimits{body: max(wire.MaxDocument(cfg.MaxPayload), types.MaxMessage)})
		return runRelay(ctx, r, cfg)
	})
}

func runRelay(ctx context.Context, r *Runner, cfg cocoa.Config) error {
	log := r.Log
	r.WatchDisk(ctx, cfg.DataDir)
	r.watchSavedTables(ctx, cfg.Deployment)
	tables, closeTables, err := openTables(ctx, tableSettings{cfg.Deployment, cfg.L1RPC, cfg.Operators,
		cfg.Time.Request}, log)
	if err != nil {
		return err
	}
	defer closeTables()
	// Operators disconnect from a relay that sends them erasure-coded shares of a payload above the chain's size limit.
	cfg.MaxPayload = min(cfg.MaxPayload, tables.params.MaxPayload)
	relay, err := cocoa.New(cfg, cocoa.Deps{Domain: tables.domain, Tables: tables, Now: time.Now, Log: log,
		Health: tables.problems, Listen: r.Listener})
	if err != nil {
		return err
	}
	log.Info().Str("url", httpx.Redact(relay.URL())).Str("listen", relay.Addr()).Msg("relay started")
	r.Started()
	return runAll(ctx, relay.Run, tables.follow)
}
