package main

import (
	"fmt"
	"text/tabwriter"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/attendance"
)

func reportCommand() *cli.Command {
	return &cli.Command{
		Name:  "report",
		Usage: "say how many blocks an operator signed and led, epoch by epoch",
		Description: "A certificate closes at two thirds of the stake: an operator who misses nothing still stands " +
			"in fewer than all.\n" +
			"Of a long span with many blocks, some are looked at, evenly spread.",
		Flags: nodeFlags(
			&cli.StringFlag{Name: "operator", Usage: "its Ethereum `ADDRESS`; without it, the node's own"},
			&cli.DurationFlag{Name: "last", Value: 24 * time.Hour, Usage: "how far to look back"},
		),
		Action: report,
	}
}

func report(c *cli.Context) error {
	node, err := dialNodes(c)
	if err != nil {
		return err
	}
	operator, err := addressFlag(c, "operator", common.Address{})
	if err != nil {
		return clientRefused("%w", err)
	}
	if operator == (common.Address{}) {
		status, err := node.Status(c.Context)
		if err != nil {
			return clientExit(err)
		}
		operator = common.Address(status.Operator)
	}
	r, err := attendance.Read(c.Context, node, types.Address(operator), time.Now().Add(-c.Duration("last")))
	if err != nil {
		return clientExit(err)
	}
	if c.Bool("json") {
		return printJSON(c.App.Writer, r)
	}
	return printAttendance(c, r)
}

func printAttendance(c *cli.Context, r *attendance.Report) error {
	out := tabwriter.NewWriter(c.App.Writer, 0, 0, 2, ' ', tabwriter.AlignRight)
	_, _ = fmt.Fprintf(c.App.Writer, "operator %s, times in UTC\n", r.Operator) // Flush tells of a writer that fails
	_, _ = fmt.Fprintln(out, "epoch\tsince\tblocks\tsigned\t\tled\t")
	for _, e := range r.Epochs {
		since := time.UnixMilli(int64(e.Since)).UTC().Format(time.DateTime)
		if !e.Member {
			_, _ = fmt.Fprintf(out, "%d\t%s\t%d\tno member\t\t\t\n", e.Epoch, since, e.Blocks)
			continue
		}
		_, _ = fmt.Fprintf(out, "%d\t%s\t%d\t%d\t%.1f %%\t%d\t\n", e.Epoch, since, e.Blocks, e.Signed,
			100*float64(e.Signed)/float64(e.Blocks), e.Led)
	}
	return out.Flush()
}
