package main

import (
	"context"
	"errors"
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
so. The delays of all three run at the same time, and take 100,800 blocks on mainnet.

The operator is removed from the next stake table that is read from Ethereum. Keep the node running
until it logs that it can be turned off. The stake stays slashable during the delay, so keep the node's
slashing protection database too. "espresso operator status" lists the remaining steps with their dates.

If an allocation has a pending change, or if the operator has already left or was ejected, deallocating
would start a new delay. The command then leaves the allocation alone. Run it again after the delay, which
frees the stake immediately. It also leaves out a pod whose ETH Ethereum's Gloas fork would lock.`

func deregisterCommand() *cli.Command {
	return &cli.Command{
		Name: "deregister", Aliases: []string{"opt-out"},
		Usage:       "Leave both operator sets, or only set 1 with --set 1, and deallocate the stake",
		Description: deregisterHelp + "\n\n" + attesterWarning,
		Flags: append(append(chainFlags(),
			&cli.UintFlag{Name: "set", Usage: "Operator `SET` to leave: 0, which also leaves set 1, or 1"},
			&cli.BoolFlag{Name: "withdraw", Usage: "Also queue the withdrawal of the operator's own stake"},
			&cli.BoolFlag{Name: "keep-allocation", Usage: "Do not deallocate, for example to rejoin later"},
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
	}, "nothing to leave: the operator is not a member of the operator set", func(e *operatorSession) error {
		return e.chooseWithdrawals(c, &departure)
	})
}

// chooseWithdrawals decides which of the operator's own stake is withdrawn.
func (e *operatorSession) chooseWithdrawals(c *cli.Context, d *enroll.Departure) error {
	p, err := e.position(c.Context)
	if err != nil || e.cfg.Set > 1 { // Package enroll rejects the set.
		return err
	}
	own := p.Withdrawable([]uint32{0, 1}[e.cfg.Set:]...)
	d.WithdrawTokens = c.Bool("withdraw")
	offer := len(own) > 0 && !c.IsSet("withdraw") && d.Deallocate && p.Sets[e.cfg.Set].Member &&
		p.Operator == e.cfg.Wallet.Address
	if offer && broadcast(c) && onTerminal(c) {
		d.WithdrawTokens, err = askYesNo(c, "Also queue the withdrawal of "+p.DescribeOwn(own...)+
			"? If you queue it later, it takes longer.")
	} else if offer {
		note(c, "The operator's own %s stays in EigenLayer. Add --withdraw to queue its withdrawal at the same time.\n",
			p.DescribeOwn(own...))
	}
	if i := slices.IndexFunc(own, (*position.Strategy).Native); d.WithdrawTokens && i >= 0 {
		locked := e.checkPodCanPay(c, own[i].Own.Int)
		if d.WithdrawPod = locked == nil; locked != nil {
			note(c, "warning: the pod's ETH is not queued: %v\n", locked)
		}
	}
	return err
}

// checkPodCanPay returns an error if a withdrawal of this much native ETH could be locked in the pod.
func (e *operatorSession) checkPodCanPay(c *cli.Context, amount *big.Int) (err error) {
	var locked error
	cfg := pod.Config{Deployment: e.cfg.Deployment, Wallet: e.cfg.Wallet, ConfirmLock: func(warning string) error {
		locked = errors.New(warning)
		return locked
	}}
	if node := operatorConfig(c); node != nil && node.Account.Beacon != "" {
		if cfg.Node, err = beaconchain.NewNode(node.Account.Beacon, nil); err != nil {
			return err
		}
	}
	p, err := pod.Open(c.Context, e.client, cfg)
	if err == nil {
		_, err = p.Withdraw(c.Context, amount, false)
	}
	if errors.Is(err, pod.ErrRefused) { // The pod's other withdrawals do not matter here.
		return locked
	}
	return err
}

// printStepsAfterLeaving prints what remains to be done. The command has succeeded, so it ignores errors.
func printStepsAfterLeaving(c *cli.Context, op *enroll.Operator, sent []enroll.Step) {
	s, err := op.Status(c.Context)
	if err != nil {
		return
	}
	if s.InSetZero() || !broadcast(c) && len(sent) > 0 {
		note(c, "The stake can be slashed for %s. Keep the node running and its slashing protection database "+
			"unchanged.\nRun `espresso operator status` to see what remains.\n", s.Leaving())
		return
	}
	cfg := operatorConfig(c)
	for _, step := range nextsteps.List(s.Position, nextsteps.Options{
		Goal:      nextsteps.Withdraw,
		Now:       time.Now(),
		BlockTime: time.Duration(s.BlockSeconds * float64(time.Second)),
		Flags:     configFlag(c),
		HasBeacon: cfg != nil && cfg.Account.Beacon != "",
	}) {
		note(c, "%-16s %s\n", "next", step)
	}
}
