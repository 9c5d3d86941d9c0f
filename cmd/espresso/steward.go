package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/steward"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

const stewardHelp = `The AVS admin (the steward) pays operators according to their signatures, announces releases,
and starts the ejection of unresponsive operators, which can contest it. The admin cannot slash or change
the rules. Every command is a dry run unless --broadcast is given.`

func stewardCommand() *cli.Command {
	account := slices.Concat([]cli.Flag{
		l1RPCFlag(true),
		deploymentFlag(true),
		&cli.PathFlag{Name: "ecdsa-keystore", Usage: "Keystore `FILE` of the AVS admin's Ethereum account"},
		&cli.PathFlag{Name: "ecdsa-password-file", Usage: "`FILE` with the keystore's password (default: prompt)"},
		jsonFlag(),
	}, planFlags(), signerFlags())
	flags := func(more ...cli.Flag) []cli.Flag { return append(more, account...) }
	return &cli.Command{
		Name: "admin", Aliases: []string{deprecatedAdminName},
		Usage: "Administer rewards, releases and ejections", Description: stewardHelp,
		Subcommands: []*cli.Command{
			stewardRewardsCommand(account), stewardRefundCommand(account),
			{
				Name: "release", Usage: "Announce a release and the deadline for upgrading",
				Flags: flags(
					&cli.StringFlag{Name: "release", Required: true, Usage: "`VERSION` of the release, such as v1.2.3"},
					&cli.UintFlag{Name: "protocol",
						Usage: "Consensus protocol `VERSION` that the network can activate after the deadline, once " +
							"90% of the stake supports it"},
					&cli.StringFlag{Name: "hubs-from",
						Usage: "Use hubs in committees of at least `N` operators, or \"off\" to stop using them " +
							"(implies --protocol 5)"},
					&cli.PathFlag{Name: "file", Required: true, Usage: "Released `FILE`, whose SHA-256 hash is " +
						"announced"},
					&cli.StringFlag{Name: "deadline", Required: true, Usage: "Upgrade deadline as a `DATE` in UTC, " +
						"such as 2027-01-15"},
					&cli.StringFlag{Name: "uri", Usage: "`URL` of the release notes"}),
				Action: withExitCode(release),
			},
			{
				Name:  "eject",
				Usage: "Start an operator's ejection, or complete one that was not contested in time",
				Flags: flags(
					&cli.StringFlag{Name: "operator", Required: true, Usage: "`ADDRESS` of the operator"},
					&cli.StringFlag{Name: "reason", Required: true, Usage: "Public `TEXT` that explains the ejection"}),
				Action: withExitCode(eject),
			},
			{
				Name: "collect", Usage: "Transfer the stake slashed in operator set 1 to the treasury; anyone can " +
					"run this",
				Flags:  flags(),
				Action: withExitCode(collect),
			},
		},
	}
}

// adminSession holds the deployment, connection and account of an AVS admin command.
type adminSession struct {
	d *deploy.Deployment
	txplan.Account
}

// runAdminCommand connects, calls plan, and simulates or sends the resulting transactions. If there are none, it prints
// the text in the parameter nothing.
func runAdminCommand(c *cli.Context, nothing string, plan func(*adminSession) ([]deploy.Step, error)) error {
	d, client, wallet, err := openDeployer(c)
	if err != nil {
		return err
	}
	defer client.Close()
	if err := errors.Join(d.Validate(), d.Verify(c.Context, client)); err != nil {
		return err
	}
	on, err := newAccount(c, client, wallet, deployedContracts(c))
	if err != nil {
		return err
	}
	steps, err := on.RunSteps(c.Context, func() ([]deploy.Step, error) { return plan(&adminSession{d, on}) })
	if err != nil {
		return err
	}
	done := new(strings.Builder)
	for i, s := range steps {
		fmt.Fprintf(done, "%d. %s\n", i+1, s.Name)
	}
	return reportSteps(c, steps,
		txplan.Report{Chain: client, From: wallet.Address, Done: done.String() + "done", Nothing: nothing})
}

func day(c *cli.Context, flag string) (time.Time, error) {
	t, err := time.Parse(time.DateOnly, c.String(flag))
	if err != nil || t.Unix() < 0 {
		return t, fmt.Errorf("invalid --%s %q: expected a date such as 2026-11-30", flag, c.String(flag))
	}
	return t, nil
}

func eject(c *cli.Context) error {
	operator, err := address(c, "operator")
	if err != nil {
		return err
	}
	return runAdminCommand(c, "the ejection is pending, and the operator may still contest it",
		func(s *adminSession) ([]deploy.Step, error) {
			return steward.Eject(c.Context, s.Chain, s.d, operator, c.String("reason"))
		})
}

func collect(c *cli.Context) error {
	return runAdminCommand(c, "nothing to transfer to the treasury", func(s *adminSession) ([]deploy.Step, error) {
		steps, waiting, until, err := steward.Collect(c.Context, s.Chain, s.d)
		if waiting > 0 {
			note(c, "EigenLayer is still holding the funds of %d slashings; the next is released at block %d\n",
				waiting, until)
		}
		return steps, err
	})
}
