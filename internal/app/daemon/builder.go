package daemon

import (
	"context"
	"os"
	"time"

	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// Builder runs a payload builder with the configuration file at path config, until ctx ends or an error occurs. In
// addition to serving offers, it follows the stake tables and the decided blocks.
func Builder(ctx context.Context, config string) error {
	cfg, err := builders.LoadConfig(config)
	if err != nil {
		return err
	}
	password, err := keystore.ReadPasswordFile(cfg.Account.PasswordFile)
	if err != nil {
		return err
	}
	key, err := keystore.LoadECDSA(cfg.Account.Keystore, password)
	if err != nil {
		return err
	}
	log := NewLogger(os.Stderr, cfg.LogLevel)
	pay, err := openPayments(&cfg, vouchers.Key(key), log)
	if err != nil {
		return err
	}
	defer pay.close()
	return Run(ctx, KindBuilder, cfg.Listen, log, func(ctx context.Context, r *Runner) error {
		r.limitBodies(bodyLimits{body: 2*int64(cfg.Payload.MaxBytes) + 8<<20, transaction: cfg.Payload.MaxBytes})
		return runBuilder(ctx, r, &cfg, vouchers.Key(key), pay)
	})
}

func runBuilder(ctx context.Context, r *Runner, cfg *builders.Config, account builders.Account, pay *payments) error {
	log, listener := r.Log, r.Listener()
	r.WatchDisk(ctx, cfg.Bids.VoucherDir)
	r.watchSavedTables(ctx, cfg.Deployment)
	tables, closeTables, err := openTables(ctx, tableSettings{cfg.Deployment, cfg.L1RPC, cfg.Operators,
		10 * time.Second}, log)
	if err != nil {
		return err
	}
	defer closeTables()
	if cfg.URL == "" {
		cfg.URL = "http://" + listener.Addr().String()
	}
	url, err := wire.Canonical(cfg.URL)
	if err != nil {
		return err
	}
	b := builders.NewBuilder(builders.BuilderConfig{URL: url, Domain: tables.domain, Tables: tables,
		Account: account, Price: cfg.Price, Payments: pay.Payments,
		MaxBytes: cfg.Payload.MaxBytes, Pool: cfg.Payload.Limits(), Bundles: cfg.Payload.MaxBundles, Now: time.Now})
	for _, table := range tables.known { // No other goroutine uses tables yet.
		b.NoteTable(table)
	}
	decided, err := newDecidedBlocks(cfg.Operators, tables.domain, b, log)
	if err != nil {
		return err
	}
	server := builders.NewServer(b, listener, log)
	server.SetHealthCheck(pay.check(health.All(tables.problems, decided.problems)))
	log.Info().Str("url", httpx.Redact(url)).Stringer("account", account.Address()).Msg("builder started")
	r.Started()
	return runAll(ctx, server.Run, pay.watchDeposit, pay.watchRedemptions, tables.follow, decided.follow,
		decided.reviewUnsold)
}
