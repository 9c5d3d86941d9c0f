package main

import (
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// slashableHelp lists the offenses of contracts/src/slashing/Offences.sol for the help of several commands.
const slashableHelp = `An operator is slashed if its BLS key signs any of the following:

  - two different votes for the same slot;
  - two different proposals for the same slot;
  - a timeout that reports an older certificate than the one in a block it has already voted for.

Each offense costs a share of the allocation that is fixed at deployment, 10% by default. If more
than a third of the stake contradicts the same quorum certificate, as in a fork, it costs the entire allocation.`

const signTwiceHelp = `Commits the first offense below on a test network. An operator's node never signs twice, so this
command acts as a stolen key. It sends two votes for one slot to another operator, which records the
evidence, and then waits until a running slasher has slashed the stake on Ethereum. It only works if
the deployment uses the test token, as a devnet or a private EigenLayer core does.

` + slashableHelp

func signTwiceCommand() *cli.Command {
	return &cli.Command{
		Name: "sign-twice", Usage: "Sign two votes for one slot on a test network, and wait for the slash",
		Description: signTwiceHelp,
		Flags: []cli.Flag{
			&cli.StringSliceFlag{Name: "rpc", Aliases: []string{"l1-rpc"}, Usage: l1RPCUsage,
				Value: cli.NewStringSlice("http://127.0.0.1:8545")},
			&cli.StringFlag{Name: "url", Value: "http://127.0.0.1:8770",
				Usage: "API `URL` of another operator, which receives the votes"},
			deploymentFlag(true),
			&cli.PathFlag{Name: "bls-keystore", Required: true, Usage: "Keystore `FILE` of the BLS key that signs " +
				"twice"},
			&cli.PathFlag{Name: "bls-password-file", Usage: "`FILE` with the keystore's password (default: prompt)"},
			jsonFlag(),
		},
		Action: withExitCode(signTwice),
	}
}

// drillCommand offers the sign-twice command, which commits a slashable offense on purpose, to the operators of a test
// network that is not a devnet.
func drillCommand() *cli.Command {
	drill := signTwiceCommand()
	drill.Name = "drill"
	return drill
}

func signTwice(c *cli.Context) error {
	d, err := deploy.Load(c.Path("deployment"))
	if err != nil {
		return err
	}
	password, err := askPassword(c, "bls-password-file", "Password of "+c.Path("bls-keystore"), false)
	if err != nil {
		return err
	}
	key, err := keystore.LoadBLS(c.Path("bls-keystore"), password)
	if err != nil {
		return err
	}
	return devnet.SignTwice(c.Context, devnet.DoubleSignConfig{Deployment: d, RPC: c.StringSlice("rpc"),
		API: c.String("url"), Key: key, Out: c.App.Writer, JSON: c.Bool("json")})
}
