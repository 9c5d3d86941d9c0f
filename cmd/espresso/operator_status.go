package main

import (
	"io"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/app/overview"
)

func status(c *cli.Context) error {
	e, err := openEnrolment(c)
	if err != nil {
		return err
	}
	defer e.client.Close()
	if err := e.openOperator(c); err != nil {
		return err
	}
	op, err := enroll.New(e.client, e.cfg)
	if err != nil {
		return err
	}
	s, err := op.Status(c.Context)
	if err != nil {
		return err
	}
	view := overview.Read(c.Context, s, e.cfg.Deployment, c.StringSlice("rpc"), operatorConfig(c))
	if c.Bool("json") {
		return printJSON(c.App.Writer, view)
	}
	_, err = io.WriteString(c.App.Writer, view.String())
	return err
}
