package main

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/resume"
)

const approveResumeHelp = `A halted chain gets no new stake table, so a resume of the light client must make two old
tables valid again. Operators whose stake has left since then cannot be slashed for what they sign with
those tables. A node therefore only signs such a resume after this command.

Run it on the node's machine while the node is running. It compares the tables with the current stake,
and writes the approval to the data directory. The approval lasts for a quarter of the slashable window.
It sends no transaction. See docs/services/checkpoints.md.`

func approveResumeCommand() *cli.Command {
	return &cli.Command{
		Name:        "approve-resume",
		Usage:       "Let the node sign a resume that renews a halted chain's stake tables",
		Description: approveResumeHelp,
		Flags: []cli.Flag{
			nodeConfigFlag(),
			&cli.Uint64Flag{Name: "max-unbacked",
				Usage: "Highest `PERCENT` of a table's weight that may have no slashable stake behind it"},
			jsonFlag(),
		},
		Action: withJSONError(approveResume),
	}
}

func approveResume(c *cli.Context) error {
	if c.Uint64("max-unbacked") > 100 {
		return errors.New("--max-unbacked must be a percentage from 0 to 100")
	}
	cfg, err := loadNodeConfig(c)
	if err != nil {
		return err
	}
	if cfg == nil {
		return errors.New("operator.yaml was not found: run this command on the node's machine, and pass --config")
	}
	a, err := resume.Approve(c.Context, cfg, c.Uint64("max-unbacked"))
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return printJSON(c.App.Writer, a)
	}
	b := new(strings.Builder)
	for _, t := range a.Tables {
		fmt.Fprintf(b, "table     epoch %d, %d%% without slashable stake\n", t.Epoch, t.Percent)
	}
	fmt.Fprintf(b, "approved  until L1 block %d; remove %s to withdraw the approval\n", a.Until, a.File)
	_, err = io.WriteString(c.App.Writer, b.String())
	return err
}
