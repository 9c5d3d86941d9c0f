package main

import (
	"errors"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/devnet"
)

const floodHelp = `Submits 1 MB of junk per second to a running devnet, and prints how much was accepted. That
overloads a devnet that was started with --flood. The command only works for a devnet on this machine.`

func devnetFloodCommand() *cli.Command {
	return &cli.Command{
		Name: "flood", Usage: "Overload a local devnet with free submissions", Description: floodHelp,
		Flags: []cli.Flag{
			&cli.PathFlag{Name: "data-dir", Required: true, Usage: "Data `DIR` of the running devnet"},
			&cli.DurationFlag{Name: "for", Value: time.Minute, Usage: "Stop after this time"},
			jsonFlag(),
		},
		Action: withExitCode(func(c *cli.Context) error {
			if c.Duration("for") <= 0 {
				return errors.New("--for must be positive")
			}
			result, err := devnet.Flood(c.Context, c.Path("data-dir"), c.Duration("for"))
			if err != nil {
				return err
			}
			return showClient(c, result, "%s", result)
		}),
	}
}
