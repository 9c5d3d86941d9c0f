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

const evidenceFileHelp = "FILE contains the evidence as 0x-prefixed hex, or a proof of finality that conflicts " +
	"with the operators' chain, as the JSON of GET /v0/checkpoint/HEIGHT. Pass - to read standard input."

func slasherCommand() *cli.Command {
	config := &cli.PathFlag{Name: "config", Value: "config-files/slasher.yaml",
		Usage: "Configuration `FILE` of the slasher"}
	broadcast := broadcastFlag()
	asJSON := jsonFlag()
	return &cli.Command{
		Name:        "slasher",
		Usage:       "Collect evidence of slashable offenses and submit it to Ethereum",
		Description: slashableHelp,
		Subcommands: []*cli.Command{
			{
				Name: "run", Usage: "Collect and submit evidence until interrupted",
				Flags: []cli.Flag{config, broadcast}, Action: withExitCode(untilStopped(func(c *cli.Context) error {
					return daemon.Slasher(c.Context, serviceConfig(c), c.Bool("broadcast"))
				})),
				Description: "Verifies, stores and simulates all evidence that the operators report. With " +
					"--broadcast, or broadcast: true in the configuration, it also submits the evidence and waits " +
					"for its confirmations.\n\n  espresso slasher run --config config-files/slasher.yaml --broadcast",
			},
			{
				Name: "verify", Usage: "Verify an evidence file",
				ArgsUsage: "FILE", Description: evidenceFileHelp,
				Flags: []cli.Flag{config, asJSON}, Action: withExitCode(verifyEvidence),
			},
			{
				Name: "submit", Usage: "Submit an evidence file to slash the offender",
				ArgsUsage: "FILE", Description: evidenceFileHelp,
				Flags: []cli.Flag{config, dryRunFlag(), broadcast, asJSON}, Action: withExitCode(submitEvidence),
			},
			{Name: "list", Usage: "List the stored cases", Flags: []cli.Flag{config, asJSON},
				Action: withExitCode(listCases)},
			{
				Name: "watch", Usage: "Warn if there is evidence against an operator",
				Action: withExitCode(watchOperator),
				Description: "Polls the operators' nodes and Ethereum for evidence against one operator, and prints " +
					"each case once. It runs until it is interrupted. With --once, it checks once and exits with " +
					"code 1 if it finds a case.",
				Flags: []cli.Flag{config, asJSON, &cli.StringFlag{Name: "operator", Required: true,
					Usage: "Ethereum `ADDRESS` of the operator"},
					&cli.BoolFlag{Name: "once", Usage: "Check once, then exit"},
					&cli.StringFlag{Name: "listen", Usage: "Serve /healthz and /metrics on `HOST:PORT`"}},
			},
			drillCommand(),
		},
	}
}

// openSlasher loads the slasher's configuration and connects to Ethereum. It fails instead of waiting if the chain has
// not started.
func openSlasher(c *cli.Context) (*slasher.Config, *daemon.Ethereum, error) {
	cfg, err := slasher.LoadConfig(serviceConfig(c))
	if err != nil {
		return nil, nil, err
	}
	eth, err := daemon.OpenEthereum(c.Context, &cfg.Config, false, daemon.NewLogger(os.Stderr, cfg.LogLevel))
	return cfg, eth, err
}

func listCases(c *cli.Context) error {
	cfg, err := slasher.LoadConfig(serviceConfig(c))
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
