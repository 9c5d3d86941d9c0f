package main

import (
	"errors"
	"fmt"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/app/watch"
	"github.com/espresso-avs/espresso/internal/atomicfile"
)

func podWatchCommand() *cli.Command {
	return &cli.Command{
		Name: "watch", Usage: "Prove beacon chain slashings to EigenLayer, for all operators",
		Description: podWatchHelp,
		Flags: podFlags(beaconFlag("to watch (required)"),
			&cli.StringFlag{Name: "min-loss", Value: "0.01",
				Usage: "Only report a drop in the validators' balance to EigenLayer if it is at least this much `ETH`"},
			&cli.DurationFlag{Name: "every", Value: 384 * time.Second, Usage: "Polling interval"},
			&cli.BoolFlag{Name: "once", Usage: "Check once, then exit"}, listenFlag()),
		Action: untilStopped(withJSONError(podWatch)),
	}
}

func podWatch(c *cli.Context) error {
	least, err := enroll.ParseUnits(c.String("min-loss"), 9)
	if err != nil || !least.IsUint64() {
		return fmt.Errorf("invalid --min-loss %q: expected an amount of ETH, such as 0.01", c.String("min-loss"))
	}
	if c.Duration("every") <= 0 {
		return fmt.Errorf("invalid --every %s: expected a positive duration, such as 6m", c.Duration("every"))
	}
	if c.String("beacon") == "" {
		return errNoBeacon
	}
	gwei := max(least.Uint64(), 1)
	if broadcast(c) && !c.Bool("once") {
		return runService(c, daemon.KindPodWatch, serviceLog(c), func(r *daemon.Runner) error {
			return runPodWatch(c, r, gwei)
		})
	}
	s, err := connectPod(c)
	if err != nil {
		return err
	}
	defer s.client.Close()
	return s.reportStale(c, gwei)
}

// proofTimeout is how long one check may take before the service is unhealthy. It allows for a download of the beacon
// state.
const proofTimeout = time.Hour

func runPodWatch(c *cli.Context, r *daemon.Runner, least uint64) error {
	s, err := newPodSession(c)
	if err != nil {
		return err
	}
	if s.cfg.Deployment, err = deploy.Load(c.Path("deployment")); err != nil {
		return err
	}
	notePrivateCore(c, s.cfg.Deployment)
	if s.cfg.MaxFee, err = feeLimit(c); err != nil {
		return err
	}
	if s.cfg.Wallet, err = awaitAccount(c, r, s.cfg.Owner); err != nil {
		return err
	}
	eth, err := r.AwaitDeployment(c.Context, c.StringSlice("rpc"), s.cfg.Deployment)
	if err != nil {
		return err
	}
	defer eth.Close()
	s.client = eth.Client
	if s.cfg.Sender, err = newSender(c, s.client, s.cfg.Wallet); err != nil {
		return err
	}
	journal, err := journalDir(c)
	if err == nil {
		err = atomicfile.MkdirAll(journal, 0o700) // Otherwise, a failing disk would only show at the first proof.
	}
	if err != nil {
		return err
	}
	r.WatchDisk(c.Context, journal)
	balance := r.MonitorBalance(c.Context, s.client, s.cfg.Wallet.Address)
	job := r.AddJob("chain", "check of the beacon node's validators", c.Duration("every")+proofTimeout)
	r.ServeHealth(balance)
	return watch.Repeat(c.Context, c.Duration("every"), job, noteLines(c), func() error {
		if err := eth.Check(c.Context); err != nil {
			return err
		}
		if err := s.reportStale(c, least); err != nil {
			return err
		}
		return s.cfg.Sender.Finish(c.Context)
	})
}

// reportStale checks once for validators that the beacon chain has slashed, and prints the proofs of their losses.
func (s *podSession) reportStale(c *cli.Context, least uint64) error {
	losses := watch.Losses{Chain: s.client, Config: s.cfg, Node: s.node, MinGwei: least, Send: broadcast(c)}
	steps, small, failed := losses.Prove(c.Context)
	if failed != nil && len(steps) == 0 {
		return failed
	}
	nothing := "no operator has an unproven loss from a beacon chain slashing"
	if len(small) > 0 {
		nothing = "nothing to send: every unproven loss is below --min-loss"
	}
	return errors.Join(s.report(c, steps, small, nothing), failed)
}
