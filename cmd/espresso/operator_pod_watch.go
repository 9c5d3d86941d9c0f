package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/pod"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/clock"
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
	s, err := connectPod(c)
	if err != nil {
		return err
	}
	defer s.client.Close()
	return daemon.WithAccountHealth(c.Context, c.String("listen"), s.client, s.cfg.Wallet.Address,
		func(ctx context.Context, report func(error)) error {
			c.Context = ctx
			return s.watchRounds(c, max(least.Uint64(), 1), report)
		})
}

// watchRounds checks for slashed validators at every interval, and passes the result of each check to report.
func (s *podSession) watchRounds(c *cli.Context, least uint64, report func(error)) error {
	for {
		err := s.reportStale(c, least)
		if c.Bool("once") || !broadcast(c) {
			return err
		}
		if err == nil {
			err = s.cfg.Sender.Finish(c.Context)
		}
		report(err)
		if err != nil && c.Context.Err() == nil { // The error may be temporary, such as a node restart.
			note(c, "check failed, retrying in %s: %v\n", c.Duration("every"), err)
		}
		if err := clock.Sleep(c.Context, c.Duration("every")); err != nil {
			return err
		}
	}
}

// reportStale checks once for validators that the beacon chain has slashed, and proves their losses to EigenLayer.
func (s *podSession) reportStale(c *cli.Context, least uint64) error {
	// An error for one validator must not stop the proofs for the others.
	found, failed := pod.FindStale(c.Context, s.client, s.cfg, s.node, least)
	var steps []pod.Step
	for i := range found {
		done, err := pod.Report(c.Context, s.client, s.cfg, s.node, &found[i], broadcast(c))
		if err != nil {
			failed = errors.Join(failed, fmt.Errorf("validator %d of operator %s: %w", found[i].Index,
				found[i].Operator, err))
		}
		steps = append(steps, done...)
	}
	if failed != nil && len(steps) == 0 {
		return failed
	}
	return errors.Join(s.report(c, steps, nil, "no operator has an unproven loss from a beacon chain slashing"), failed)
}
