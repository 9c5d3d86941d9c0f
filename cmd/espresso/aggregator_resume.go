package main

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/urfave/cli/v2"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
)

// resumeInFlight is the maximum number of pending transactions. A large snapshot takes many, and expires after 256 L1
// blocks.
const resumeInFlight = 16

func resumeCommand() *cli.Command {
	return &cli.Command{
		Name:  "resume",
		Usage: "Recover a light client whose stake tables have all expired",
		Description: "Checks whether the light client needs recovery, and whether a quorum of the current stake " +
			"signs the chain's current state. With --broadcast, it makes the light client read the current " +
			"operators, and posts their signed statement.\n\nStop any aggregator that uses the same account first.",
		Flags: []cli.Flag{
			&cli.PathFlag{Name: "config", Value: "config-files/aggregator.yaml",
				Usage: "Configuration `FILE` of the aggregator"},
			&cli.BoolFlag{Name: "broadcast", Usage: "Send the transactions; without this flag, the command is a dry " +
				"run"},
		},
		Action: withExitCode(resumeLightClient),
	}
}

func resumeLightClient(c *cli.Context) error {
	ctx := c.Context
	cfg, err := aggregator.LoadConfig(c.Path("config"))
	if err != nil {
		return err
	}
	if cfg.Remote.LightClient != "" {
		return errors.New("this aggregator posts to a second chain, whose light client cannot be resumed; its owner " +
			"can restart it with `espresso remote anchor`")
	}
	signer, err := daemon.OpenAccount(c.Context, &cfg.Account)
	if err != nil {
		return err
	}
	log := daemon.NewLogger(os.Stderr, cfg.LogLevel)
	eth, err := daemon.OpenEthereum(ctx, &cfg.Config, false, log)
	if err != nil {
		return err
	}
	defer eth.Close()
	l1, err := chain.New(chain.Config{URLs: cfg.L1RPC, ChainID: eth.Deployment.ChainID, Log: log})
	if err != nil {
		return err
	}
	defer l1.Close()
	target := *eth.Deployment
	if target.LightClient, err = eth.AggregatorLightClient(ctx, cfg); err != nil {
		return err
	}
	r := &aggregator.Recovery{Deployment: &target, L1: eth.Client, Sources: cfg.Endorsers(), Log: log,
		Now: func(ctx context.Context) (*committee.Committee, error) { return currentTable(ctx, l1, eth.Deployment) }}
	if r.TableCheck, err = eth.OpenTableChecker(&cfg.Config); err != nil {
		return err
	}
	if !c.Bool("broadcast") {
		e, err := r.Look(ctx)
		if err != nil {
			return err
		}
		return printEndorsed(c, e, "would resume the light client. Nothing was sent. Add --broadcast to do it.")
	}
	eth.OneShot = true
	p, err := eth.OpenPoster(ctx, &cfg.Account, signer, cfg.Journal(), resumeInFlight)
	if err != nil {
		return err
	}
	r.Poster = p
	group, ctx := errgroup.WithContext(ctx)
	posting, stop := context.WithCancel(ctx)
	group.Go(func() error { return p.Run(posting) })
	group.Go(func() error {
		defer stop()
		return runRecovery(ctx, c, r, p)
	})
	return group.Wait()
}

// runRecovery sends the transactions that restart the L1 light client after its stake tables have expired. It first
// completes those of an interrupted run.
func runRecovery(ctx context.Context, c *cli.Context, r *aggregator.Recovery, p *poster.Poster) error {
	completed, err := p.Drain(ctx)
	if err != nil {
		return err
	}
	e, err := r.Run(ctx)
	if completed > 0 && errors.Is(err, aggregator.ErrNotExpired) {
		_, err = fmt.Fprintln(c.App.Writer, "completed an interrupted run: the light client accepts checkpoints")
		return err
	}
	if err != nil {
		return err
	}
	return printEndorsed(c, e, "resumed the light client, which now accepts checkpoints after this block")
}

// currentTable returns the stake table at the latest finalized L1 block, which is the table that consensus would now
// choose for a future epoch.
func currentTable(ctx context.Context, l1 *chain.Chain, d *deploy.Deployment) (*committee.Committee, error) {
	at, err := l1.Finalized(ctx)
	if err != nil {
		return nil, err
	}
	t, err := registry.ReadTable(ctx, l1, d, at)
	if err != nil {
		return nil, err
	}
	if len(t.Members) == 0 {
		return nil, errors.New("no operator has stake in the operator set")
	}
	return committee.New(0, types.Hash{}, t.Members)
}

func printEndorsed(c *cli.Context, e *aggregator.Endorsed, what string) error {
	s := &e.Statement
	_, err := fmt.Fprintf(c.App.Writer,
		"block %d (%s), the first of epoch %d, signed by %d operators with %d of %d gwei, %s\n",
		s.Height, s.Block, s.Epoch, e.Signers.Count(), e.Weight, e.Total, what)
	return err
}
