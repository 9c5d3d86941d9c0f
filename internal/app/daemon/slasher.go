package daemon

import (
	"context"
	"errors"
	"os"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/posting"
	"github.com/espresso-avs/espresso/internal/build"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// Slasher runs a slasher with the configuration file at path config, until ctx ends or an error occurs. It only sends
// transactions if broadcast is set here or in the configuration.
func Slasher(ctx context.Context, config string, broadcast bool) error {
	cfg, err := slasher.LoadConfig(config)
	if err != nil {
		return err
	}
	cfg.Broadcast = cfg.Broadcast || broadcast
	log := NewLogger(os.Stderr, cfg.LogLevel)
	return Run(ctx, KindSlasher, cfg.Listen, log, func(ctx context.Context, r *Runner) error {
		return runSlasher(ctx, r, cfg)
	})
}

func runSlasher(ctx context.Context, r *Runner, cfg *slasher.Config) error {
	r.WatchDisk(ctx, cfg.DataDir)
	signer, err := r.openAccount(ctx, &cfg.Account, cfg.Broadcast)
	if err != nil {
		return err
	}
	eth, err := OpenEthereum(ctx, &cfg.Config, true, r.Log)
	if err != nil {
		return err
	}
	defer eth.Close()
	deps, err := openSlasherDeps(ctx, cfg, eth, signer)
	if err != nil {
		return err
	}
	deps.Sources = cfg.Sources()
	checker, err := eth.OpenTableChecker(&cfg.Config)
	if err != nil {
		return err
	}
	var checking errgroup.Group
	ctx, stop := context.WithCancel(ctx)
	checking.Go(func() error {
		checker.Run(ctx)
		return nil
	})
	service := func(ctx context.Context, contracts slasher.Contracts) error {
		deps.Contracts = contracts
		s, err := slasher.New(cfg.Settings(), deps)
		if err != nil {
			return err
		}
		eth.Log.Info().Bool("broadcast", cfg.Broadcast).Stringer("slasher", contracts.Slasher).
			Strs("operators", httpx.RedactAll(cfg.Operators)).Msg("slasher started")
		return runWithDisputes(ctx, cfg, eth, s, deps.Poster, func(check func() error, more ...prometheus.Collector) {
			metrics := prometheus.NewRegistry()
			metrics.MustRegister(append(more, checker, build.Metric())...)
			r.Serve(posting.Probe(metrics, deps.Poster, func() error {
				return errors.Join(checker.Health(), check(), r.Health().Err())
			}))
		})
	}
	interval := PollsPerAddressCheck * cfg.Poll
	follower := contractFollower[slasher.Contracts]{interval, eth.readContracts, service, eth.Log}
	err = follower.run(ctx, eth.Contracts())
	stop()
	return errors.Join(err, checking.Wait())
}

// NewSlasher returns a slasher that collects no evidence by itself, and calls done for each case that ends or that the
// contracts cannot slash. It fetches stake tables from the configured operators. Closing eth also closes its stores.
func NewSlasher(ctx context.Context, cfg *slasher.Config, eth *Ethereum, signer poster.Signer,
	done func(cases.Case)) (*slasher.Slasher, error) {
	deps, err := openSlasherDeps(ctx, cfg, eth, signer)
	if err != nil {
		return nil, err
	}
	deps.Blocked = done
	deps.Notify = func(c cases.Case, _ *slasher.Slash) {
		if c.State.Ended() {
			done(c)
		}
	}
	return slasher.New(cfg.Settings(), deps)
}

// openSlasherDeps opens the evidence store and the transaction manager, which closing eth closes again.
func openSlasherDeps(ctx context.Context, cfg *slasher.Config, eth *Ethereum, signer poster.Signer) (slasher.Deps,
	error) {
	// A dry run does not open the transaction journal, because it must not send the pending transactions that an
	// earlier run left there.
	p := poster.Watch(eth.posting, signer.Address)
	if cfg.Broadcast {
		var err error
		if p, err = eth.OpenPoster(ctx, &cfg.Account, signer, cfg.Journal(), slasher.MaxInFlight); err != nil {
			return slasher.Deps{}, err
		}
	}
	d, err := cases.Open(cfg.DocketFile())
	if err != nil {
		return slasher.Deps{}, err
	}
	eth.closers = append(eth.closers, func() {
		if err := d.Close(); err != nil {
			eth.Log.Error().Err(err).Msg("failed to close the evidence store")
		}
	})
	return slasher.Deps{
		Domain: eth.Start.Domain, Genesis: eth.Start.Committee, Tables: TableSources(cfg.Nodes()),
		Contracts: eth.Contracts(), L1: eth.Client, Docket: d, Poster: p, Log: eth.Log,
	}, nil
}
