package main

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/pod"
	"github.com/espresso-avs/espresso/internal/eth/position"
	"github.com/espresso-avs/espresso/internal/eth/position/nextsteps"
)

const deregisterHelp = `Leaves the operator sets and deallocates the stake. With --withdraw, it also queues the
withdrawal of the operator's own stake, including that of its EigenPod. On a terminal, it offers to do
so. The slashable window, the deallocation and the withdrawal then end together, after 100,800
blocks on mainnet.

The operator is removed from the next stake table that is read from Ethereum. Keep the node running
until it logs that it can be turned off. The stake stays slashable during the delay, so keep the node's
slashing protection database too. "espresso operator status" lists the remaining steps with their dates.

If an allocation has a pending change, or if the operator has already left or was ejected, deallocating
would start a new delay. The command then skips that allocation. Run it again after the delay, which
frees the stake immediately. It also skips a pod whose ETH Ethereum's Gloas fork would lock. It only
detects a fork that is scheduled but not active with --beacon.`

func deregisterCommand() *cli.Command {
	return &cli.Command{
		Name: "deregister", Aliases: []string{"opt-out"},
		Usage:       "Leave both operator sets, or only set 1 with --set 1, and deallocate the stake",
		Description: deregisterHelp + "\n\n" + attesterWarning,
		Flags: append(append(chainFlags(),
			&cli.UintFlag{Name: "set", Usage: "Operator `SET` to leave: 0, which also leaves set 1, or 1"},
			&cli.BoolFlag{Name: "withdraw", Usage: "Also queue the withdrawal of the operator's own stake"},
			&cli.BoolFlag{Name: "keep-allocation", Usage: "Do not deallocate, for example to rejoin later"},
			beaconFlag("to check that the pod can pay a withdrawal"),
		), sendFlags()...),
		Action: withJSONError(deregister),
	}
}

func deregister(c *cli.Context) error {
	departure := enroll.Departure{Deallocate: !c.Bool("keep-allocation")}
	return runOperatorAction(c, func(op *enroll.Operator, ctx context.Context, send bool) ([]enroll.Step, error) {
		steps, err := op.Depart(ctx, departure, send)
		if err == nil {
			printStepsAfterLeaving(c, op, steps)
		}
		return steps, err
	}, "nothing to leave: the operator is not a member of the operator set, and no stake can be released now",
		func(e *operatorSession) error { return e.chooseWithdrawals(c, &departure) })
}

// chooseWithdrawals decides which of the operator's own stake is withdrawn.
func (e *operatorSession) chooseWithdrawals(c *cli.Context, d *enroll.Departure) error {
	p, err := e.position(c.Context)
	if err != nil {
		return err
	}
	own := p.Withdrawable([]uint32{0, 1}[e.cfg.Set:]...)
	d.WithdrawTokens = c.Bool("withdraw")
	offer := len(own) > 0 && !c.IsSet("withdraw") && d.Deallocate && p.Sets[e.cfg.Set].Member &&
		p.Operator == e.cfg.Wallet.Address
	if offer && broadcast(c) && onTerminal(c) {
		d.WithdrawTokens, err = askYesNo(c, "Also queue the withdrawal of "+p.DescribeOwn(own...)+
			"? If you queue it later, its delay starts later.")
	} else if offer {
		note(c, "The operator's own %s stays in EigenLayer. Add --withdraw to queue its withdrawal at the same time.\n",
			p.DescribeOwn(own...))
	}
	if i := slices.IndexFunc(own, (*position.Strategy).Native); d.WithdrawTokens && i >= 0 {
		d.WithdrawPod, err = e.podCanPay(c, own[i].Own.Int)
	}
	return err
}

// podCanPay reports whether a withdrawal of this much native ETH is safe from being locked in the pod.
func (e *operatorSession) podCanPay(c *cli.Context, amount *big.Int) (safe bool, err error) {
	safe = true
	cfg := pod.Config{Deployment: e.cfg.Deployment, Wallet: enroll.Wallet{Address: e.account(nil).Operator}}
	cfg.ConfirmLock = func(why string) error {
		safe = false
		note(c, "warning: the pod's ETH is not queued. %s\n", why)
		return pod.ErrRefused
	}
	if url := c.String("beacon"); url != "" {
		if cfg.Node, err = beaconchain.NewNode(url, nil); err != nil {
			return false, err
		}
	}
	p, err := pod.Open(c.Context, e.client, cfg)
	if err == nil {
		_, err = p.Withdraw(c.Context, amount, false)
	}
	if err != nil && !errors.Is(err, pod.ErrRefused) { // The pod's other withdrawals do not matter here.
		return false, fmt.Errorf("check the pod before its withdrawal: %w", err)
	}
	return safe, nil
}

// printStepsAfterLeaving prints what remains to be done. The command has succeeded, so it ignores errors.
func printStepsAfterLeaving(c *cli.Context, op *enroll.Operator, sent []enroll.Step) {
	s, err := op.Status(c.Context)
	if err != nil || s.InSetZero() && len(sent) == 0 {
		return
	}
	if s.InSetZero() || c.Bool("keep-allocation") || !broadcast(c) && len(sent) > 0 {
		note(c, "The stake can be slashed for %s. Keep the node running and its slashing protection database "+
			"unchanged.\nRun `espresso operator status` to see what remains.\n", s.Leaving())
		return
	}
	cfg := operatorConfig(c)
	for _, step := range nextsteps.List(s.Position, nextsteps.Options{
		Goal:      nextsteps.Withdraw,
		Now:       time.Now(),
		BlockTime: time.Duration(s.BlockSeconds * float64(time.Second)),
		Flags:     suggestedFlags(c, s.Position.Operator),
		HasBeacon: cfg != nil && cfg.Account.Beacon != "",
	}) {
		note(c, "%-16s %s\n", "next", step)
	}
}
