package main

import (
	"errors"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

const cheatHelp = `A preconfer never breaks a promise on purpose, so these commands act as a dishonest buyer. They cost
the account a part of its bond, and only work if the deployment uses the test token, as a devnet does.
See docs/start/devnet-market.md.`

func cheatCommand() *cli.Command {
	return &cli.Command{
		Name: "cheat", Usage: "Break a preconfirmation on a test network", Description: cheatHelp,
		Subcommands: []*cli.Command{
			cheaterAction("announce", "Announce a preconfer that nodes cannot reach for two rounds", cheatAnnounce,
				&cli.StringFlag{Name: "seller", Required: true, Usage: "`ADDRESS` of the seller in a rollup's genesis"},
				&cli.Uint64Flag{Name: "period", Required: true,
					Usage: "`NUMBER` of a period that the account has won in an auction"}),
			cheaterAction("promise", "Print a preconfirmation for a transaction, and never submit it", cheatPromise,
				&cli.Uint64Flag{Name: "round", Required: true, Usage: "`NUMBER` of the round"},
				&cli.Uint64Flag{Name: "namespace", Required: true, Usage: "Namespace `ID` of the rollup"},
				&cli.StringFlag{Name: "transaction", Required: true, Usage: "The user's signed transaction in `HEX`"},
				&cli.BoolFlag{Name: "contradict", Usage: "Submit a different preconfirmation for the same position"}),
		},
	}
}

func cheaterAction(name, usage string, act func(*cli.Context, *devnet.Cheater) error, flags ...cli.Flag) *cli.Command {
	return &cli.Command{
		Name: name, Usage: usage, Description: cheatHelp,
		Flags: append(flags, deploymentFlag(true), sequencerFlag(), jsonFlag(),
			l1RPCFlag(true),
			&cli.PathFlag{Name: "ecdsa-keystore", Required: true, Usage: "Keystore `FILE` of the buyer's account"},
			&cli.PathFlag{Name: "ecdsa-password-file", Usage: "`FILE` with the keystore's password (default: prompt)"}),
		Action: withExitCode(func(c *cli.Context) error { return runAsCheater(c, act) }),
	}
}

func runAsCheater(c *cli.Context, act func(*cli.Context, *devnet.Cheater) error) error {
	d, err := deploy.Load(c.Path("deployment"))
	if err != nil {
		return err
	}
	if !d.PrivateCore() {
		return errors.New("this deployment does not use the test token, so a broken promise would cost a real bond")
	}
	s, err := openMarketplace(c)
	if err != nil {
		return err
	}
	defer s.Chain.Close()
	cheater := &devnet.Cheater{Contract: s.Contract}
	if cheater.Sequencer, err = client.New(c.StringSlice("url")); err != nil {
		return fmt.Errorf("--url: %w", err)
	}
	password, err := askPassword(c, "ecdsa-password-file", "Password for "+c.Path("ecdsa-keystore"), false)
	if err != nil {
		return err
	}
	if cheater.Key, err = keystore.LoadECDSA(c.Path("ecdsa-keystore"), password); err != nil {
		return err
	}
	return act(c, cheater)
}

func cheatAnnounce(c *cli.Context, cheater *devnet.Cheater) error {
	seller, err := address(c, "seller")
	if err != nil {
		return err
	}
	period, err := uint32Flag(c, "period", 0)
	if err != nil {
		return err
	}
	out, err := cheater.Announce(c.Context, seller, period)
	if err != nil {
		return err
	}
	return showClient(c, out, "announced the rounds %d and %d", out.Rounds[0], out.Rounds[1])
}

func cheatPromise(c *cli.Context, cheater *devnet.Cheater) error {
	tx, err := transactionFlag(c.String("transaction"))
	if err != nil {
		return err
	}
	promise, err := cheater.Promise(c.Context, c.Uint64("round"), types.NamespaceID(c.Uint64("namespace")), tx,
		c.Bool("contradict"))
	if err != nil {
		return err
	}
	return showClient(c, promise, "%s", promise.Data)
}
