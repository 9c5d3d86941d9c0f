package main

import (
	"errors"
	"fmt"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/clock"
)

// maxBeaconBackoff limits the time between two searches for the output of the randomness beacon.
const maxBeaconBackoff = 30 * time.Second

func clientRandomnessCommand() *cli.Command {
	return &cli.Command{
		Name:      "randomness",
		Usage:     "Print a verified random value that was unknown at a given height",
		UsageText: "espresso client randomness --after 17 (--deployment FILE --rpc URL | --table FILE) [--wait 10m]",
		Description: "The randomness beacon produces at most one value per epoch, which no leader can choose. On " +
			"mainnet, the value can take several hours.\n\nIn a lottery, for example, close the bets first, " +
			"and then pass the height of the last bet.",
		Flags: nodeFlags(append(trustFlags(),
			&cli.Uint64Flag{Name: "after", Usage: "Block `HEIGHT` at which the random value must still have been " +
				"unpredictable",
				Required: true},
			&cli.DurationFlag{Name: "wait", Usage: "Maximum time to wait for a random value that is not available yet"},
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
	for retry := backoff.New(time.Second, maxBeaconBackoff); ; {
		r, err := nodes.Randomness(c.Context, v, types.Height(c.Uint64("after")))
		if err == nil {
			return showClient(c, r, "%#x\nunknown up to height %d, proven by the block at %d", r.Value[:], r.After,
				r.Height)
		}
		if !errors.Is(err, client.ErrNoBeacon) || time.Now().After(deadline) {
			return clientExit(err)
		}
		_, _ = fmt.Fprintln(c.App.ErrWriter, err) // A failure to print progress is no reason to stop waiting.
		if err := clock.Sleep(c.Context, min(retry.Next(), time.Until(deadline))); err != nil {
			return clientExit(err)
		}
	}
}
