package daemon

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/altda"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/node"
)

// AltDA runs an alt-DA server for an OP Stack chain until ctx ends.
func AltDA(ctx context.Context, config string) error {
	cfg, err := altda.LoadConfig(config)
	if err != nil {
		return err
	}
	log := NewLogger(os.Stderr, cfg.LogLevel)
	return Run(ctx, KindAltDA, cfg.Listen, log, func(ctx context.Context, r *Runner) error {
		r.limitBodies(bodyLimits{body: cfg.MaxInputBytes})
		return runAltDA(ctx, r, cfg)
	})
}

func runAltDA(ctx context.Context, r *Runner, cfg altda.Config) error {
	log, listener := r.Log, r.Listener()
	r.WatchDisk(ctx, cfg.DataDir)
	if cfg.Table == "" {
		if err := atomicfile.MkdirAll(cfg.DataDir, 0o700); err != nil {
			return fmt.Errorf("data_dir: %w", err)
		}
	}
	source := node.Config{Table: cfg.Table, Deployment: cfg.Deployment, L1RPC: cfg.L1RPC, DataDir: cfg.DataDir}
	trust, err := nodeTrust(ctx, &source, log)
	if err != nil {
		return err
	}
	if epoch := trust.Table.Epoch(); epoch != 0 {
		return fmt.Errorf("stake_table: the table is for epoch %d, but the server needs the genesis table", epoch)
	}
	verifier := client.Trust(trust.Domain, trust.Params, trust.Table)
	if trust.Checkpoint != nil {
		verifier = client.NewFollower(client.NewChainAt(trust.Domain, trust.Params, *trust.Checkpoint))
	}
	server, err := altda.New(cfg, verifier, log, time.Now)
	if err != nil {
		return err
	}
	if err := reserveForAltDA(ctx, r, &cfg, trust.Domain, server); err != nil {
		return err
	}
	log.Info().Str("url", "http://"+listener.Addr().String()).Msg("alt-DA server started")
	r.Started()
	return server.Run(ctx, listener)
}

// reserveForAltDA gives the server its reservation. With a stake table file, it knows no contract to pay with.
func reserveForAltDA(ctx context.Context, r *Runner, cfg *altda.Config, domain types.Domain,
	server *altda.Server) (err error) {
	d := &deploy.Deployment{ChainID: domain.ChainID}
	copy(d.EspressoAVS[:], domain.AVS[:])
	if cfg.Table == "" {
		if d, err = deploy.Load(cfg.Deployment); err != nil {
			return err
		}
	}
	b, err := r.openReservation(ctx, cfg.Reservation, cfg.DataDir, d)
	if err != nil {
		return err
	}
	return server.UseReservation(b)
}
