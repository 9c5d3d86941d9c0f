package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"text/tabwriter"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

func slasherCommand() *cli.Command {
	config := &cli.PathFlag{Name: "config", Value: "config-files/slasher.yaml", Usage: "configuration `FILE`"}
	broadcast := &cli.BoolFlag{Name: "broadcast", Usage: "send transactions; without it everything is only simulated"}
	asJSON := &cli.BoolFlag{Name: "json", Usage: "write JSON"}
	return &cli.Command{
		Name:        "slasher",
		Usage:       "turn evidence of equivocation into a slash",
		Description: slashableHelp,
		Subcommands: []*cli.Command{
			{
				Name: "run", Usage: "collect evidence and slash until interrupted",
				Flags: []cli.Flag{config, broadcast}, Action: refusing(untilStopped(func(c *cli.Context) error {
					return daemon.Slasher(c.Context, c.Path("config"), c.Bool("broadcast"))
				})),
				Description: "Verifies and stores every case, simulates it, and with --broadcast (or broadcast: " +
					"true) submits it and follows it to its confirmations.",
			},
			{
				Name: "verify", Usage: "judge one piece of evidence",
				ArgsUsage: "FILE (0x-prefixed hex; - reads standard input)",
				Flags:     []cli.Flag{config, asJSON}, Action: refusing(verifyEvidence),
			},
			{
				Name: "submit", Usage: "simulate one piece of evidence, and with --broadcast slash",
				ArgsUsage: "FILE (0x-prefixed hex; - reads standard input)",
				Flags:     []cli.Flag{config, broadcast, asJSON}, Action: refusing(submitEvidence),
			},
			{Name: "list", Usage: "show stored cases", Flags: []cli.Flag{config, asJSON}, Action: refusing(listCases)},
			{
				Name: "watch", Usage: "warn when an operator is accused", Action: refusing(watchOperator),
				Description: "Asks the operators' nodes and L1 for cases against one operator and prints each of " +
					"them once, until interrupted. With --once it looks once and\nexits with 1 when there is a case.",
				Flags: []cli.Flag{config, asJSON, &cli.StringFlag{Name: "operator", Required: true,
					Usage: "Ethereum `ADDRESS` of the operator"}, &cli.BoolFlag{Name: "once", Usage: "look once"},
					&cli.StringFlag{Name: "listen", Usage: "serve /healthz and /metrics on `HOST:PORT`"}},
			},
			drillCommand(),
		},
	}
}

// openSlasher is for the commands that look once and do not wait.
func openSlasher(c *cli.Context) (*slasher.Config, *daemon.Ethereum, error) {
	cfg, err := slasher.LoadConfig(c.Path("config"))
	if err != nil {
		return nil, nil, err
	}
	eth, err := daemon.OpenEthereum(c.Context, &cfg.Config, false, daemon.NewLogger(os.Stderr, cfg.LogLevel))
	return cfg, eth, err
}

func listCases(c *cli.Context) error {
	cfg, err := slasher.LoadConfig(c.Path("config"))
	if err != nil {
		return err
	}
	stored, err := cases.Read(cfg.DocketFile())
	if errors.Is(err, os.ErrNotExist) {
		stored, err = nil, nil
	}
	if err != nil {
		return err
	}
	if c.Bool("json") {
		if stored == nil {
			stored = []cases.Case{}
		}
		return json.NewEncoder(c.App.Writer).Encode(stored)
	}
	w := tabwriter.NewWriter(c.App.Writer, 0, 4, 2, ' ', 0)
	rows := []string{"CASE\tOPERATOR\tSTATE\tTRANSACTION\tDETAIL"}
	for _, k := range stored {
		tx := "-"
		if k.Tx != (types.Hash{}) {
			tx = k.Tx.String()
		}
		rows = append(rows, fmt.Sprintf("%s\t%s\t%s\t%s\t%s", k.ID, k.Operator, k.State, tx, k.Detail))
	}
	if _, err := fmt.Fprintln(w, strings.Join(rows, "\n")); err != nil {
		return fmt.Errorf("write the list: %w", err)
	}
	return w.Flush()
}
