package main

import (
	"io"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/app/doctor"
)

func doctorCommand() *cli.Command {
	return &cli.Command{
		Name:  "doctor",
		Usage: "find what keeps this machine from its work, and say what helps",
		Description: "Looks at clock, disk, memory, Ethereum's endpoints, key and record, registration, release, and " +
			"how other operators\n" +
			"reach this machine. It changes nothing, and works before you are registered, while the node runs and " +
			"while it is stopped.\n\n" +
			"Each line has a grade: ok, warning (works today, or is your next step), fault, unknown (cannot be seen " +
			"now, and why).\n" +
			"Exit codes: 0 no fault, 1 a fault, 2 interrupted.",
		Flags: []cli.Flag{&cli.PathFlag{Name: "config", Value: "config-files/operator.yaml",
			Usage: "the node's configuration `FILE`"}, jsonFlag()},
		Action: examine,
	}
}

func examine(c *cli.Context) error {
	o := doctor.Options{Config: c.Path("config"), Version: daemon.Version(), Machine: doctor.ThisMachine()}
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
		return cli.Exit("", exitRefused)
	}
	return nil
}
