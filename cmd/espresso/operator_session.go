package main

import (
	"context"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/restaking"
	"github.com/espresso-avs/espresso/internal/app/txplan"
	"github.com/espresso-avs/espresso/internal/eth/position"
)

func chainFlags() []cli.Flag {
	return append([]cli.Flag{
		l1RPCFlag(true),
		deploymentFlag(true),
		&cli.PathFlag{Name: "ecdsa-keystore", Usage: "Keystore `FILE` of the Ethereum account that sends"},
		&cli.PathFlag{Name: "ecdsa-password-file", Usage: "`FILE` with the keystore's password (default: prompt)"},
		&cli.StringFlag{Name: "strategy", Usage: "`ADDRESS` of the EigenLayer strategy (default: the first that " +
			"holds the stake)"},
		jsonFlag(),
	}, signerFlags()...)
}

// sendFlags returns the flags of every command that sends an operator's transactions.
func sendFlags() []cli.Flag {
	return append([]cli.Flag{
		&cli.StringFlag{Name: "operator",
			Usage: "`ADDRESS` of the operator, for --calldata or if an admin or appointee sends (default: the " +
				"sending account)"},
		maxFeeFlag(),
	}, planFlags()...)
}

func setFlag() cli.Flag {
	return &cli.UintFlag{Name: "set",
		Usage: "Operator `SET`: 0, which every operator joins, or the optional set 1, whose slashed stake funds " +
			"bounties", DefaultText: "the set that holds the stake"}
}

// operatorSession holds what the operator commands share: a connection to the verified deployment, and the
// configuration that has been read from the flags so far.
type operatorSession struct {
	client *ethclient.Client
	cfg    enroll.Config
}

func openEnrolment(c *cli.Context) (*operatorSession, error) {
	d, err := deploy.Load(c.Path("deployment"))
	if err != nil {
		return nil, err
	}
	notePrivateCore(c, d)
	if c.Uint("set") > 1 {
		return nil, fmt.Errorf("invalid operator set %d: use 0 or 1", c.Uint("set"))
	}
	e := &operatorSession{cfg: enroll.Config{Deployment: d, Set: uint32(c.Uint("set"))}}
	e.cfg.AnySet, e.cfg.Notify, e.cfg.ConfirmDefault = !c.IsSet("set"), noteLines(c), confirmDefault(c)
	if e.cfg.MaxFee, err = feeLimit(c); err != nil {
		return nil, err
	}
	if text := c.String("strategy"); text != "" {
		if !common.IsHexAddress(text) {
			return nil, fmt.Errorf("--strategy %q is not a valid address", text)
		}
		e.cfg.Strategy = common.HexToAddress(text)
	}
	client, warnings, err := enroll.Dial(c.Context, c.StringSlice("rpc"), d.ChainID)
	if err != nil {
		return nil, err
	}
	for _, w := range warnings {
		note(c, "skipping an endpoint: %v\n", w)
	}
	if err := d.Verify(c.Context, client); err != nil {
		client.Close()
		return nil, err
	}
	e.client = client
	return e, nil
}

// runOperatorAction runs an action that is sent from the operator's Ethereum account, and prints its transactions. If
// there are none, it prints the text in the parameter nothing. The prepare functions complete the configuration first.
func runOperatorAction(c *cli.Context,
	action func(*enroll.Operator, context.Context, bool) ([]enroll.Step, error), nothing string,
	prepare ...func(*operatorSession) error) error {
	e, err := openEnrolment(c)
	if err != nil {
		return err
	}
	defer e.client.Close()
	if err := e.openOperator(c); err != nil {
		return err
	}
	for _, p := range prepare {
		if err := p(e); err != nil {
			return err
		}
	}
	op, err := enroll.New(e.client, e.cfg)
	if err != nil {
		return err
	}
	steps, err := action(op, c.Context, broadcast(c))
	if err != nil {
		return err
	}
	warnAttesters(c, steps)
	return e.report(c, steps, nothing)
}

// note prints progress or a warning to standard error. It ignores write errors.
func note(c *cli.Context, text string, a ...any) { _, _ = fmt.Fprintf(c.App.ErrWriter, text, a...) }

// blocksPerReport is the most L1 blocks between two progress reports, which is one day.
const blocksPerReport = 7_200

// isReportDue reports whether a wait has halved, or advanced by blocksPerReport, since the last report. Both arguments
// count remaining blocks, and reported is 0 before the first report.
func isReportDue(reported, remaining uint64) bool {
	return reported == 0 || remaining <= reported/2 || remaining+blocksPerReport <= reported
}

// observer returns a function that prints the progress of each transaction to standard error.
func observer(c *cli.Context) func(enroll.Event) {
	var reported uint64
	return func(e enroll.Event) {
		switch e.State {
		case enroll.Sending:
			note(c, "%-16s %s …\n", e.Step.Kind, e.Step.Text)
		case enroll.Waiting:
			if !isReportDue(reported, e.Remaining) {
				return
			}
			if reported = e.Remaining; e.Remaining > 0 {
				note(c, "%-16s %d blocks remain%s, %s\n", e.Step.Kind, e.Remaining,
					txplan.About(uint64(e.Left/time.Second)), e.Step.Text)
			} else {
				note(c, "%-16s %s\n", e.Step.Kind, e.Step.Text)
			}
		case enroll.Done:
			reported = 0
			if e.Step.Tx != nil {
				note(c, "%-16s done in block %d with %d gas, %s\n", e.Step.Kind, e.Step.Block, e.Step.GasUsed,
					e.Step.Tx)
			}
		}
	}
}

// operatorReport is the JSON output of the operator commands that send transactions.
type operatorReport struct {
	Sent  bool          `json:"sent"`
	Steps []enroll.Step `json:"steps"`
}

func (e *operatorSession) report(c *cli.Context, steps []enroll.Step, nothing string) error {
	return reportPlan(c, txplan.Report{
		Chain:   e.client,
		From:    e.cfg.Wallet.Address,
		Steps:   txplan.OperatorSteps(steps),
		JSON:    operatorReport{Sent: broadcast(c), Steps: append([]enroll.Step{}, steps...)},
		Done:    fmt.Sprintf("done: %d steps", len(steps)),
		Nothing: nothing,
	})
}

// position reads the operator's position at the latest block.
func (e *operatorSession) position(ctx context.Context) (*position.Position, error) {
	at, err := e.latest(ctx)
	if err != nil {
		return nil, err
	}
	return e.positionOf(e.account(at))
}

// positionOf reads the position of an account, including the strategy that --strategy names.
func (e *operatorSession) positionOf(a *restaking.Account) (*position.Position, error) {
	return position.NewReader(a.At, a.Chain, a.Deployment, a.Operator).Read(e.cfg.Strategy)
}

// latest returns the options for calls at the latest block.
func (e *operatorSession) latest(ctx context.Context) (*bind.CallOpts, error) {
	head, err := e.client.BlockNumber(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the latest block number: %w", err)
	}
	return &bind.CallOpts{Context: ctx, BlockNumber: new(big.Int).SetUint64(head)}, nil
}
