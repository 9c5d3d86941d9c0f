package main

import (
	"io"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/internal/app/onboard"
)

func doctorCommand() *cli.Command {
	return &cli.Command{
		Name:  "doctor",
		Usage: "Diagnose setup problems",
		Description: "Checks the clock, disk, memory, Ethereum endpoints, BLS key, safety record, registration and " +
			"release, the speed and TCP congestion control of the line, and whether other operators can reach this " +
			"machine. It changes nothing. You can run it before " +
			"registering, and whether or not the node is running.\n\nEach check has one of these results:\n\n  ok    " +
			"   The check passed.\n  warning  The node works for now, or this is your next setup step.\n  fault    " +
			"The problem must be fixed.\n  unknown  The check could not run, for the reason shown.\n\nExit codes: 0 " +
			"no fault, 1 at least one fault, 2 interrupted.",
		Flags: []cli.Flag{&cli.PathFlag{Name: "config", Value: "config-files/operator.yaml",
			Usage: "Configuration `FILE` of the node; if the default is missing, operator.yaml in this directory or " +
				"in /etc/espresso is used"}, jsonFlag()},
		Action: runDoctor,
	}
}

func runDoctor(c *cli.Context) error {
	config := nodeConfigPath(c, onboard.FindConfig())
	o := doctor.Options{Config: config, Version: daemon.Version(), Machine: doctor.ThisMachine()}
	if !c.Bool("json") {
		o.Observe = func(f doctor.Finding) { _, _ = io.WriteString(c.App.Writer, f.String()) }
	}
	report := doctor.Run(c.Context, o)
	var err error
	if c.Bool("json") {
		err = printJSON(c.App.Writer, report)
	} else {
		_, err = io.WriteString(c.App.Writer, "\n"+report.Summary())
	}
	switch {
	case err != nil:
		return err
	case c.Context.Err() != nil:
		return c.Context.Err()
	case report.Grade == doctor.Fault:
		return cli.Exit("", exitRejected)
	}
	return nil
}
