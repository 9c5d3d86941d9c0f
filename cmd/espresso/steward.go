package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/avs/steward"
	"github.com/espresso-avs/espresso/core/types"
)

const stewardHelp = `The steward does the daily work of the AVS: it pays operators by what they signed, announces
releases, and starts the ejection of operators that are gone, who may contest it. It can neither
slash nor change a rule. Everything is a dry run unless --broadcast is given.`

func stewardCommand() *cli.Command {
	account := append([]cli.Flag{
		&cli.StringSliceFlag{Name: "rpc", Required: true,
			Usage: "Ethereum JSON-RPC; give two of different providers, they are compared"},
		deploymentFlag(true),
		&cli.PathFlag{Name: "ecdsa-keystore", Usage: "the steward's Ethereum account"},
		&cli.PathFlag{Name: "ecdsa-password-file", Usage: "its password (default: ask)"},
		jsonFlag(), dryRunFlag(), broadcastFlag(),
	}, signerFlags()...)
	flags := func(more ...cli.Flag) []cli.Flag { return append(more, account...) }
	return &cli.Command{
		Name: "steward", Usage: "pay operators, announce releases, eject who is gone", Description: stewardHelp,
		Subcommands: []*cli.Command{
			stewardRewardsCommand(account), stewardRefundCommand(account),
			{
				Name: "release", Usage: "tell operators which release to run, and from when on",
				Flags: flags(
					&cli.StringFlag{Name: "release", Required: true, Usage: "its version, e.g. v1.2.3"},
					&cli.UintFlag{Name: "protocol",
						Usage: "consensus protocol that the network may change to after the deadline, once nine " +
							"tenths of the stake can follow it"},
					&cli.PathFlag{Name: "file", Required: true, Usage: "the released file; its SHA-256 is announced"},
					&cli.StringFlag{Name: "deadline", Required: true, Usage: "day in UTC, e.g. 2027-01-15"},
					&cli.StringFlag{Name: "uri", Usage: "where to read about it"}),
				Action: refusing(release),
			},
			{
				Name:  "eject",
				Usage: "start the ejection of an operator, or complete one that was not contested in time",
				Flags: flags(
					&cli.StringFlag{Name: "operator", Required: true, Usage: "its address"},
					&cli.StringFlag{Name: "reason", Required: true, Usage: "a sentence for everybody"}),
				Action: refusing(eject),
			},
			{
				Name: "collect", Usage: "bring what offences have cost in operator set 1 to the treasury; anybody may",
				Flags:  flags(),
				Action: refusing(collect),
			},
		},
	}
}

// stewardship is what these commands share.
type stewardship struct {
	d      *deploy.Deployment
	client *ethclient.Client
	wallet enroll.Wallet
}

// asSteward connects, lets a command plan, and shows or sends its steps.
func asSteward(c *cli.Context, nothing string, plan func(*stewardship) ([]deploy.Step, error)) error {
	d, client, wallet, err := openDeployer(c)
	if err != nil {
		return err
	}
	defer client.Close()
	if err := errors.Join(d.Validate(), d.Verify(c.Context, client)); err != nil {
		return err
	}
	steps, err := executePlan(c, client, wallet, func() ([]deploy.Step, error) {
		return plan(&stewardship{d, client, wallet})
	})
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return printSteps(c, steps)
	}
	b := new(strings.Builder)
	for i, s := range steps {
		fmt.Fprintf(b, "%d. %s (gas up to %d)\n", i+1, s.Name, s.Gas)
	}
	switch {
	case len(steps) == 0:
		fmt.Fprintln(b, nothing)
	case broadcast(c):
		fmt.Fprintln(b, "done")
	default:
		fmt.Fprintln(b, "Nothing was sent. Add --broadcast to do it.")
	}
	_, err = io.WriteString(c.App.Writer, b.String())
	return err
}

func address(c *cli.Context, flag string) (common.Address, error) {
	if !common.IsHexAddress(c.String(flag)) {
		return common.Address{}, fmt.Errorf("--%s %q is no address", flag, c.String(flag))
	}
	return common.HexToAddress(c.String(flag)), nil
}

func day(c *cli.Context, flag string) (time.Time, error) {
	t, err := time.Parse(time.DateOnly, c.String(flag))
	if err != nil || t.Unix() < 0 {
		return t, fmt.Errorf("--%s %q: write a day as 2026-11-30", flag, c.String(flag))
	}
	return t, nil
}

func release(c *cli.Context) error {
	deadline, err := day(c, "deadline")
	if err != nil {
		return err
	}
	if p := c.Uint("protocol"); p > uint(types.ProtocolLatest) {
		return fmt.Errorf(
			"protocol %d: this program speaks up to %d; announce a release with that release's own program", p,
			types.ProtocolLatest)
	}
	digest, err := fileDigest(c.Path("file"))
	if err != nil {
		return err
	}
	return asSteward(c, "", func(s *stewardship) ([]deploy.Step, error) {
		version := registry.VersionWith(c.String("release"), types.Protocol(c.Uint("protocol")))
		return steward.Release(s.d, version, digest, uint64(deadline.Unix()), c.String("uri"))
	})
}

func fileDigest(path string) (digest types.Hash, err error) {
	f, err := os.Open(path)
	if err != nil {
		return digest, fmt.Errorf("open the released file: %w", err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return digest, fmt.Errorf("read the released file: %w", err)
	}
	return types.Hash(h.Sum(nil)), nil
}

func eject(c *cli.Context) error {
	operator, err := address(c, "operator")
	if err != nil {
		return err
	}
	return asSteward(c, "the ejection is under way: the operator may still contest it",
		func(s *stewardship) ([]deploy.Step, error) {
			return steward.Eject(c.Context, s.client, s.d, operator, c.String("reason"))
		})
}

func collect(c *cli.Context) error {
	return asSteward(c, "nothing to bring to the treasury now", func(s *stewardship) ([]deploy.Step, error) {
		steps, waiting, until, err := steward.Collect(c.Context, s.client, s.d)
		if waiting > 0 {
			note(c, "EigenLayer still holds %d slashes back, the next one until block %d\n", waiting, until)
		}
		return steps, err
	})
}
