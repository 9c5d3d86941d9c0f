package main

import (
	"io"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/marketplace/trade"
)

func marketplaceStatusCommand() *cli.Command {
	return &cli.Command{
		Name: "status", Usage: "Show the schedule, an account's bond and balance, and a group's sales",
		Flags: marketplaceFlags(&cli.Uint64Flag{Name: "group", DefaultText: "the group in which the account sells",
			Usage: "`NUMBER` of the group whose terms, bids and holders to show"}),
		Action: withExitCode(showMarketplace),
	}
}

func showMarketplace(c *cli.Context) error {
	f := &flagReader{c: c}
	query := trade.Query{Group: optional(c, "group", f.uint32)}
	if slices.ContainsFunc([]string{"account", "ecdsa-keystore", "kms-key"}, c.IsSet) {
		wallet, err := openWallet(c, false)
		f.check(err)
		query.Account = &wallet.Address
	}
	if f.err != nil {
		return f.err
	}
	s, err := openMarketplace(c)
	if err != nil {
		return err
	}
	defer s.Chain.Close()
	status, err := s.Status(c.Context, query)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return printJSON(c.App.Writer, status)
	}
	_, err = io.WriteString(c.App.Writer, status.String())
	return err
}
