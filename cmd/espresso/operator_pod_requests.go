package main

import (
	"errors"
	"fmt"
	"math/big"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/pod"
)

func podExitCommand() *cli.Command {
	return &cli.Command{
		Name:        "exit",
		Usage:       "Exit validators, or withdraw part of their balance to the pod",
		Description: podExitHelp,
		Flags: requestFlags(
			&cli.StringSliceFlag{Name: "validator",
				Usage: "Public `KEY` of a validator; can be repeated (required without --all)"},
			&cli.BoolFlag{Name: "all", Usage: "Exit all restaked validators that are not exiting yet; needs --beacon"},
			allowLockedFlag(),
			&cli.StringFlag{Name: "amount", Usage: "`ETH` to withdraw from each validator instead of exiting"}),
		Action: withJSONError(podExit),
	}
}

func podCompoundCommand() *cli.Command {
	return &cli.Command{
		Name:        "compound",
		Usage:       "Switch validators to compounding (0x02) credentials",
		Description: podCompoundHelp,
		Flags:       requestFlags(validatorsFlag("validator", "a validator")),
		Action:      withJSONError(podCompound),
	}
}

func podConsolidateCommand() *cli.Command {
	return &cli.Command{
		Name:        "consolidate",
		Usage:       "Move the balances of validators into one compounding validator",
		Description: podConsolidateHelp,
		Flags: requestFlags(validatorsFlag("source", "a validator that exits"), &cli.StringFlag{
			Name: "target", Required: true, Usage: "Public `KEY` of the validator that receives the balances"}),
		Action: withJSONError(podConsolidate),
	}
}

func validatorsFlag(name, what string) cli.Flag {
	return &cli.StringSliceFlag{Name: name, Required: true, Usage: "Public `KEY` of " + what + "; can be repeated"}
}

// requestFlags returns the flags of a command that sends validator requests, such as exits, to the beacon chain.
func requestFlags(more ...cli.Flag) []cli.Flag {
	return podFlags(append(more, beaconFlag("that checks the request and confirms its effect"), &cli.StringFlag{
		Name:  "max-request-fee",
		Value: enroll.FormatUnits(big.NewInt(pod.DefaultMaxRequestFee), 9),
		Usage: "Highest fee for one request to the beacon chain, in `GWEI`; this is paid in addition to gas",
	})...)
}

func allowLockedFlag() cli.Flag {
	return &cli.BoolFlag{Name: "allow-locked",
		Usage: "Continue even if Ethereum's Gloas fork can lock the ETH until EigenLayer upgrades its pods"}
}

// confirmLock returns a pod.Config.ConfirmLock that requires --allow-locked to send or export transactions.
func confirmLock(c *cli.Context) func(string) error {
	return func(warning string) error {
		if !c.Bool("allow-locked") && (broadcast(c) || printsCalldata(c)) {
			return fmt.Errorf("%w: %s. To accept that, add --allow-locked", pod.ErrRefused, warning)
		}
		note(c, "warning: %s\n", warning)
		return nil
	}
}

// requestFeeLimit returns --max-request-fee in wei, or nil if the command has no such flag.
func requestFeeLimit(c *cli.Context) (*big.Int, error) {
	text := c.String("max-request-fee")
	if text == "" {
		return nil, nil //nolint:nilnil // nil selects the default
	}
	limit, err := enroll.ParseUnits(text, 9)
	if err != nil || limit.Sign() == 0 {
		return nil, fmt.Errorf("--max-request-fee %q: expected a positive amount in gwei, such as 100000", text)
	}
	return limit, nil
}

func podExit(c *cli.Context) error {
	switch all := c.Bool("all"); {
	case all && (c.IsSet("validator") || c.IsSet("amount")):
		return errors.New("--all cannot be combined with --validator or --amount")
	case all:
		return podExitAll(c)
	case !c.IsSet("validator"):
		return errors.New("--validator is missing: name a validator's public key, or use --all")
	}
	keys, err := validatorKeys(c, "validator")
	if err != nil {
		return err
	}
	gwei := new(big.Int)
	// Use IsSet, so that an empty --amount, such as from an unset shell variable, is not taken as a request for a full
	// exit.
	if text := c.String("amount"); c.IsSet("amount") {
		if gwei, err = enroll.ParseUnits(text, 9); err != nil || gwei.Sign() == 0 || !gwei.IsUint64() {
			return fmt.Errorf("--amount %q: expected ETH, such as 1.5; leave the flag out for a full exit", text)
		}
	}
	s, err := openPod(c)
	if err != nil {
		return err
	}
	defer s.client.Close()
	result, err := s.pod.RequestExit(c.Context, s.node, keys, gwei.Uint64(), broadcast(c))
	if err != nil {
		return err
	}
	if s.node == nil {
		note(c, "warning: this request is not checked, because --beacon is missing. The beacon chain ignores it if "+
			"a validator has been active for fewer than 256 epochs or has a pending partial withdrawal. Keep the "+
			"validators running until the same command with --beacon prints their exit epoch.\n")
	}
	return s.reportResult(c, result, "nothing to send")
}

func podExitAll(c *cli.Context) error {
	s, err := openPod(c)
	if err != nil {
		return err
	}
	defer s.client.Close()
	result, err := s.pod.RequestExitAll(c.Context, s.node, broadcast(c))
	if err != nil {
		return err
	}
	return s.reportResult(c, result, "nothing to send: no restaked validator is left to exit")
}

func podCompound(c *cli.Context) error {
	keys, err := validatorKeys(c, "validator")
	if err != nil {
		return err
	}
	s, err := openPod(c)
	if err != nil {
		return err
	}
	defer s.client.Close()
	result, err := s.pod.SwitchToCompounding(c.Context, s.node, keys, broadcast(c))
	if err != nil {
		return err
	}
	return s.reportResult(c, result, "nothing to send")
}

func podConsolidate(c *cli.Context) error {
	sources, err := validatorKeys(c, "source")
	if err != nil {
		return err
	}
	target, err := parseValidatorKey("target", c.String("target"))
	if err != nil {
		return err
	}
	s, err := openPod(c)
	if err != nil {
		return err
	}
	defer s.client.Close()
	result, err := s.pod.Consolidate(c.Context, s.node, sources, target, broadcast(c))
	if err != nil {
		return err
	}
	return s.reportResult(c, result, "nothing to send")
}
