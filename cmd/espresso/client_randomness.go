package main

import (
	"errors"
	"fmt"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// maxBeaconPause bounds the time between two searches for the beacon's output, each of which reads up to an epoch.
const maxBeaconPause = 30 * time.Second

func clientRandomnessCommand() *cli.Command {
	return &cli.Command{
		Name:      "randomness",
		Usage:     "print a proven random value that nobody knew at a height, and that no leader could choose",
		UsageText: "espresso client randomness --after 17 (--deployment file --rpc url | --table file) [--wait 10m]",
		Description: "The beacon gives one value an epoch, up to two epochs after that height. Close the bets\n" +
			"first, then name the height of the last one.",
		Flags: nodeFlags(append(trustFlags(),
			&cli.Uint64Flag{Name: "after", Usage: "height at which the value was unknown", Required: true},
			&cli.DurationFlag{Name: "wait", Usage: "so long for a value that is not there yet"},
		)...),
		Action: clientRandomness,
	}
}

func clientRandomness(c *cli.Context) error {
	nodes, err := dialNodes(c)
	if err != nil {
		return err
	}
	v, err := clientVerifier(c)
	if err != nil {
		return err
	}
	deadline := time.Now().Add(c.Duration("wait"))
	for pause := time.Second; ; pause = min(2*pause, maxBeaconPause) {
		r, err := nodes.Randomness(c.Context, v, types.Height(c.Uint64("after")))
		if err == nil {
			return showClient(c, r, "%#x\nunknown up to height %d, proven by the block at %d", r.Value[:], r.After,
				r.Height)
		}
		if !errors.Is(err, client.ErrNoBeacon) || time.Now().After(deadline) {
			return clientExit(err)
		}
		_, _ = fmt.Fprintln(c.App.ErrWriter, err) // a closed terminal is no reason to stop
		if err := clock.Sleep(c.Context, min(pause, time.Until(deadline))); err != nil {
			return clientExit(err)
		}
	}
}
