package main

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
)

const stakeHelp = `Changes an operator's stake. Amounts are targets, so the command is safe to run again. They refer
to the stake that remains after slashes, at the current share price.

  --deposit 64     Raises the operator's own stake to 64 tokens.
  --magnitude 0.5  Raises or lowers a member's slashable allocation to half of the stake. If other
                   operator sets leave less free, it allocates what is free.

To lower the deposit, use "espresso operator withdrawal".

An increased allocation takes effect after the operator's allocation delay. A decrease reduces the
weight immediately, but the stake stays slashable for EigenLayer's deallocation delay. Voting power changes with
the next stake table that is read from Ethereum. This is a dry run unless --broadcast is given.

  espresso operator stake --rpc https://… --rpc https://… --deployment deployment.json \
      --ecdsa-keystore keys/ethereum.json --deposit 64 --magnitude 0.5`

func stakeCommand() *cli.Command {
	return &cli.Command{
		Name: "stake", Usage: "Change an operator's deposit and allocation",
		Description: stakeHelp + "\n\n" + strategyHelp,
		Flags: append(append(chainFlags(), setFlag(),
			&cli.StringFlag{Name: "deposit",
				Usage: "Target for the operator's own stake in the strategy, in whole `TOKENS` (default: unchanged)"},
			&cli.StringFlag{Name: "magnitude",
				Usage: "`FRACTION` of the stake to allocate to this AVS, above 0 and at most 1 (default: unchanged)"},
		), sendFlags()...),
		Action: withJSONError(restake),
	}
}

func maxFeeFlag() cli.Flag {
	return &cli.StringFlag{Name: "max-fee", Value: enroll.FormatUnits(enroll.DefaultMaxFee, 9),
		Usage: "Maximum fee per unit of gas, in `GWEI`; a stuck transaction is replaced with higher fees up to this " +
			"limit"}
}

func restake(c *cli.Context) error {
	return runOperatorAction(c, func(op *enroll.Operator, ctx context.Context, send bool) ([]enroll.Step, error) {
		target, err := stakeTarget(c, op)
		if err != nil {
			return nil, err
		}
		return op.Stake(ctx, target, send)
	}, "nothing to do: the allocation is as requested, and this command never lowers a deposit")
}

func stakeTarget(c *cli.Context, op *enroll.Operator) (enroll.Target, error) {
	var t enroll.Target
	if !c.IsSet("deposit") && !c.IsSet("magnitude") {
		return t, errors.New("nothing to change: pass --deposit, --magnitude or both")
	}
	if c.IsSet("deposit") {
		unit, err := op.Unit(c.Context)
		if err != nil {
			return t, err
		}
		if t.Deposit, err = enroll.ParseUnits(c.String("deposit"), unit.Decimals); err != nil {
			return t, fmt.Errorf("--deposit: %w", err)
		}
	}
	if c.IsSet("magnitude") {
		share, err := enroll.ParseUnits(c.String("magnitude"), 18)
		if err != nil || share.Sign() == 0 || share.Cmp(new(big.Int).SetUint64(enroll.FullMagnitude)) > 0 {
			return t, fmt.Errorf("invalid --magnitude %q: expected a fraction above 0 and up to 1; to leave, run "+
				"`espresso operator deregister`", c.String("magnitude"))
		}
		t.Magnitude = share.Uint64()
	}
	return t, nil
}
