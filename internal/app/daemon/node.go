package daemon

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/node/postgres"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/api"
)

// Node runs a full node with the configuration file at path config, until ctx ends or an error occurs. It calls fatal
// if a disk write fails, and fatal must terminate the process.
func Node(ctx context.Context, config string, fatal func(error)) error {
	cfg, err := node.LoadConfig(config)
	if err != nil {
		return err
	}
	log := NewLogger(os.Stderr, cfg.LogLevel).With().Str("node", cfg.Name).Logger()
	return Run(ctx, KindNode, cfg.API.Listen, log, func(ctx context.Context, r *Runner) error {
		r.limitBodies(bodyLimits{body: api.DefaultLimits().BodyBytes, blob: blob.MaxSize})
		return runNode(ctx, r, cfg, fatal)
	})
}

func runNode(ctx context.Context, r *Runner, cfg node.Config, fatal func(error)) (err error) {
	log, listener := r.Log, r.Listener()
	r.WatchDisk(ctx, cfg.DataDir)
	if err := atomicfile.MkdirAll(cfg.DataDir, 0o700); err != nil {
		return fmt.Errorf("data_dir: %w", err)
	}
	defer keepReserve(ctx, cfg.DataDir, fmt.Sprint(cfg.Keep), log)()
	trust, err := nodeTrust(ctx, &cfg, log)
	if err != nil {
		return err
	}
	kept, err := openArchive(ctx, &cfg, log, fatal)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, kept.Close()) }()
	deps := node.Dependencies{Trust: trust, Archive: kept, Version: Version(), Now: time.Now, Log: log}
	if cfg.Table == "" {
		stop, err := startEventFeed(ctx, &cfg, &deps, log)
		if err != nil {
			return err
		}
		defer stop()
	}
	n, err := node.New(cfg, deps)
	if err != nil {
		return err
	}
	log.Info().Str("api", "http://"+listener.Addr().String()).Msg("full node started")
	r.Started()
	return n.Run(ctx, listener)
}

// startEventFeed adds the readers of checkpoints and of the marketplace, for the web page, to deps. The caller must
// call stop.
func startEventFeed(ctx context.Context, cfg *node.Config, deps *node.Dependencies,
	log zerolog.Logger) (stop func(), err error) {
	deployment, err := deploy.Load(cfg.Deployment)
	if err != nil {
		return nil, err
	}
	l1, err := chain.New(chain.Config{URLs: cfg.L1RPC, ChainID: deployment.ChainID, Log: log})
	if err != nil {
		return nil, err
	}
	feed := operator.NewEventFeed(operator.NewEthereum(l1, deployment), log)
	deps.Events, deps.Routes = feed.Latest, marketRoutes(l1, deployment, operator.Builders{}, log)
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { feed.Run(ctx) })
	return func() {
		cancel()
		running.Wait()
		l1.Close()
	}, nil
}

func openArchive(ctx context.Context, cfg *node.Config, log zerolog.Logger, fatal func(error)) (archive.Archive,
	error) {
	dir := filepath.Join(cfg.DataDir, "chain")
	if !cfg.Postgres.Enabled {
		return archive.OpenDisk(dir, log, fatal)
	}
	if _, err := os.Stat(dir); err == nil {
		log.Info().Str("dir", dir).Msg(
			"PostgreSQL is enabled, so the chain is downloaded into it; this directory is no longer used")
	}
	url, err := postgres.ReadURL(cfg.Postgres.URLFile)
	if err != nil {
		return nil, err
	}
	return postgres.New(ctx, url) // The node serves its health check while it waits for the database.
}

// nodeTrust reads what the node verifies the chain against: the genesis stake table from a file, or that table and the
// latest checkpoint from L1.
func nodeTrust(ctx context.Context, cfg *node.Config, log zerolog.Logger) (out node.Trust, err error) {
	if cfg.Table != "" {
		raw, err := os.ReadFile(cfg.Table)
		if err != nil {
			return out, fmt.Errorf("stake_table: %w", err)
		}
		table, com, err := schema.ParseStakeTable(raw)
		if err != nil {
			return out, fmt.Errorf("stake_table: %s: %w", cfg.Table, err)
		}
		return node.Trust{Domain: table.Domain(), Params: types.Params{EpochBlocks: table.Blocks}, Table: com}, nil
	}
	deployment, err := deploy.Load(cfg.Deployment)
	if err != nil {
		return out, err
	}
	l1, err := chain.New(chain.Config{URLs: cfg.L1RPC, ChainID: deployment.ChainID, Log: log})
	if err != nil {
		return out, err
	}
	defer l1.Close()
	start, err := AwaitStart(ctx, l1, deployment, log, genesisFiles(cfg.DataDir, cfg.Deployment)...)
	if err != nil {
		return out, err
	}
	table, err := start.Committee(0)
	if err != nil {
		return out, err
	}
	checkpoint, err := awaitCheckpoint(ctx, log, cfg.DataDir, cfg.Deployment, cfg.L1RPC)
	if err != nil {
		return out, err
	}
	return node.Trust{Domain: start.Domain, Params: start.Params, Table: table, Checkpoint: &checkpoint.Anchor}, nil
}
