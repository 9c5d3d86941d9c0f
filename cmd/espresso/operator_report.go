package main

import (
	"cmp"
	"fmt"
	"text/tabwriter"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/attendance"
	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/internal/app/onboard"
)

func reportCommand() *cli.Command {
	return &cli.Command{
		Name:  "report",
		Usage: "Show how many blocks an operator signed and proposed in each epoch",
		Description: "A certificate is complete once two thirds of the stake has signed, so even an operator that " +
			"never misses a vote does not appear in every certificate. Rewards follow the full certificates, " +
			"which include late votes. If the period has many blocks, the command samples them evenly.",
		Flags: nodeFlags(
			&cli.StringFlag{Name: "operator", Usage: "Ethereum `ADDRESS` of the operator (default: the node's " +
				"operator)"},
			&cli.DurationFlag{Name: "last", Value: 24 * time.Hour, Usage: "Length of the period to report, ending now"},
			&cli.PathFlag{Name: "config", Usage: "Operator's configuration `FILE`, whose api.listen replaces the " +
				"default of --url (default: operator.yaml in this directory or in /etc/espresso)"},
		),
		Before: useConfiguredNode,
		Action: report,
	}
}

// useConfiguredNode sets an omitted --url to the operator's own node. It ignores an unreadable default configuration.
func useConfiguredNode(c *cli.Context) error {
	cfg, err := onboard.ReadConfig(cmp.Or(c.Path("config"), onboard.FindConfig()))
	switch {
	case err != nil && c.IsSet("config"):
		return clientRefused("%w", err)
	case err == nil && !c.IsSet("url"):
		return c.Set("url", doctor.APIURL(cfg.API.Listen))
	default:
		return nil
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
	_, _ = fmt.Fprintf(c.App.Writer, "operator %s, times in UTC\n", r.Operator) // Flush reports write errors.
	_, _ = fmt.Fprintln(out, "epoch\tsince\tblocks\tsigned\t\tled\tin full certificates\t")
	for _, e := range r.Epochs {
		since := time.UnixMilli(int64(e.Since)).UTC().Format(time.DateTime)
		if !e.Member {
			_, _ = fmt.Fprintf(out, "%d\t%s\t%d\tnot a member\t\t\t\t\n", e.Epoch, since, e.Blocks)
			continue
		}
		_, _ = fmt.Fprintf(out, "%d\t%s\t%d\t%d\t%.1f %%\t%d\t%d of %d\t\n", e.Epoch, since, e.Blocks, e.Signed,
			100*float64(e.Signed)/float64(e.Blocks), e.Led, e.InFull, e.Full)
	}
	return out.Flush()
}
