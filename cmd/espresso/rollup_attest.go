package main

import (
	"errors"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/app/bridge"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

func attestCommand() *cli.Command {
	return &cli.Command{
		Name:  "attest",
		Usage: "Attest to the rollup's state root, which enables withdrawals",
		Description: "Only use a rollup node that you run yourself. If enough operators attest to an incorrect root, " +
			"funds can be stolen from the bridge.\nWith --every and --broadcast, this is a service that agrees with " +
			"the other attesters on the blocks, retries after errors, and runs until it is stopped. Without --every, " +
			"it attests once. See docs/rollups/bridge.md.\n" + bridgeDryRun,
		Flags: append([]cli.Flag{
			attesterFlag(),
			&cli.DurationFlag{Name: "every", Usage: "Run as a service that attests at this interval, e.g. 1h"},
			&cli.Uint64Flag{Name: "retract", Usage: "Retract your attestation for this rollup `BLOCK`"},
			listenFlag(),
		}, bridgeFlags()...),
		Action: withExitCode(func(c *cli.Context) error {
			switch {
			case c.IsSet("every") && c.IsSet("retract"):
				return errors.New("--retract cannot be combined with --every")
			case c.IsSet("every") && broadcast(c):
				return untilStopped(runAttester)(c)
			default:
				return runBridgeCommand(c, attestOnce)
			}
		}),
	}
}

func attesterFlag() cli.Flag {
	return &cli.StringFlag{Name: "operator",
		Usage: "`ADDRESS` of the attester, if your account is its appointee (default: your account)"}
}

func attestOnce(c *cli.Context, s *bridge.Session) error {
	operator, err := addressFlag(c, "operator", s.Signer.Address)
	if err != nil {
		return err
	}
	var dir string
	if broadcast(c) || printsCalldata(c) {
		if dir, err = journalDir(c); err != nil {
			return err
		}
	}
	if c.IsSet("retract") {
		return s.Retract(c.Context, operator, c.Uint64("retract"), dir)
	}
	return s.Attest(c.Context, operator, dir)
}

func runAttester(c *cli.Context) (err error) {
	cfg := bridge.AttesterConfig{Every: c.Duration("every"), Log: serviceLog(c)}
	if cfg.Every < 0 {
		return errors.New("--every must not be negative")
	}
	if cfg.Operator, err = addressFlag(c, "operator", common.Address{}); err != nil {
		return err
	}
	if cfg.MaxFee, err = feeLimit(c); err != nil {
		return err
	}
	return runService(c, daemon.KindAttester, cfg.Log, func(r *daemon.Runner) error {
		wallet, err := awaitAccount(c, r, common.Address{})
		if err != nil {
			return err
		}
		if cfg.Dir, err = journalDir(c); err != nil {
			return err
		}
		r.WatchDisk(c.Context, cfg.Dir)
		cfg.Signer = poster.Signer{Address: wallet.Address, Sign: wallet.Sign}
		result := bridge.Result{Sent: true, From: wallet.Address, Value: new(hexutil.Big), Steps: []bridge.Step{}}
		result.To, err = daemon.Attester(c.Context, r, cfg, c.String("rpc"), c.StringSlice("l1-rpc"))
		if err != nil {
			return err
		}
		return reportPlan(c, txplan.Report{JSON: result})
	})
}
