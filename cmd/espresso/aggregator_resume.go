package main

import (
	"os"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/app/resume"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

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
			jsonFlag(), dryRunFlag(), broadcastFlag(),
		},
		Action: withExitCode(resumeLightClient),
	}
}

// resumeReport is the JSON output of `aggregator resume`.
type resumeReport struct {
	Sent bool `json:"sent"`
	// Block is null if the command only completed the transactions of an interrupted run.
	Block *resume.Block `json:"block"`
}

func resumeLightClient(c *cli.Context) error {
	cfg, err := aggregator.LoadConfig(serviceConfig(c))
	if err != nil {
		return err
	}
	block, err := resume.Run(c.Context, cfg, broadcast(c), daemon.NewLogger(os.Stderr, cfg.LogLevel))
	if err != nil {
		return err
	}
	r := txplan.Report{JSON: resumeReport{Sent: broadcast(c), Block: block}}
	switch {
	case block == nil:
		r.Summary = "completed an interrupted run: the light client accepts checkpoints"
	case broadcast(c):
		r.Summary = block.String() + ", resumed the light client, which now accepts checkpoints after this block"
	default:
		r.Summary = block.String() + ", would resume the light client. " + txplan.NothingSent
	}
	return reportPlan(c, r)
}
