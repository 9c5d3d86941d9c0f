package main

import (
	"errors"
	"fmt"
	"math/big"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/restaking"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

const withdrawalHelp = `Withdrawing the operator's own stake takes two steps. First queue the withdrawal. Then complete
it after EigenLayer's withdrawal delay (100,800 blocks on mainnet). Queued stake has no voting power, but
can still be slashed. An operator that falls below the minimum stake can be ejected, so either deregister
first or leave at least the minimum.

  espresso operator withdrawal queue --amount 10 …
  espresso operator withdrawal status …
  espresso operator withdrawal complete …`

func withdrawalCommand() *cli.Command {
	return &cli.Command{
		Name: "withdrawal", Usage: "Withdraw the operator's own stake from EigenLayer", Description: withdrawalHelp,
		Subcommands: []*cli.Command{
			{Name: "status", Usage: "List the queued withdrawals and their remaining delay",
				Action: withJSONError(withdrawals),
				Flags:  append(chainFlags(), operatorFlag())},
			{Name: "queue", Usage: "Queue a withdrawal", Action: withJSONError(withdraw),
				Flags: append(append(chainFlags(),
					&cli.StringFlag{Name: "amount", Usage: "Amount to withdraw, in whole `TOKENS`, such as 10 or 0.5"},
					&cli.BoolFlag{Name: "all", Usage: "Withdraw the operator's entire deposit in the strategy"}),
					sendFlags()...)},
			{Name: "complete", Usage: "Complete all withdrawals whose delay has passed",
				Action: withJSONError(completeWithdrawals), Flags: append(append(chainFlags(),
					&cli.BoolFlag{Name: "as-shares", Usage: "Return the stake to its strategies instead of receiving " +
						"tokens"}),
					sendFlags()...)},
		},
	}
}

func withdrawals(c *cli.Context) error {
	return showAccount(c, func(a *restaking.Account, e *operatorSession) (any, string, error) {
		all, err := a.Withdrawals()
		if err != nil {
			return nil, "", err
		}
		pace := enroll.Pace(c.Context, e.client)
		b, head := new(strings.Builder), a.At.BlockNumber.Uint64()
		for _, w := range all {
			when := "ready"
			if !w.Ready {
				left := w.FromBlock - head
				when = fmt.Sprintf("in %d blocks (block %d%s)", left, w.FromBlock,
					txplan.About(uint64(float64(left)*pace.Seconds())))
			}
			for _, p := range w.Parts {
				unit, err := e.unitOf(c, p.Strategy)
				if err != nil {
					return nil, "", err
				}
				fmt.Fprintf(b, "%-12s %s from strategy %s\n", unit.Format(p.Tokens.Int), when, p.Strategy)
			}
		}
		if len(all) == 0 {
			b.WriteString("no withdrawals are queued")
		}
		return all, b.String(), nil
	})
}

func withdraw(c *cli.Context) error {
	if c.Bool("all") == c.IsSet("amount") {
		return errors.New("pass exactly one of --amount (in whole tokens) and --all")
	}
	return withAccount(c, "nothing to withdraw",
		func(a *restaking.Account, e *operatorSession) ([]enroll.Step, error) {
			strategy := e.cfg.Strategy
			if strategy == ([20]byte{}) {
				strategy = e.cfg.Deployment.Strategies[0]
			}
			unit, err := e.unitOf(c, strategy)
			if err != nil {
				return nil, err
			}
			var tokens *big.Int
			if !c.Bool("all") {
				if tokens, err = enroll.ParseUnits(c.String("amount"), unit.Decimals); err != nil {
					return nil, fmt.Errorf("--amount: %w", err)
				}
				if tokens.Sign() == 0 {
					return nil, errors.New("--amount must be greater than 0")
				}
			}
			return a.Withdraw(e.cfg.Wallet.Address, strategy, tokens, unit)
		})
}

func completeWithdrawals(c *cli.Context) error {
	return withAccount(c, "no withdrawal is ready: `espresso operator withdrawal status` shows the remaining delay",
		func(a *restaking.Account, e *operatorSession) ([]enroll.Step, error) {
			return a.Complete(e.cfg.Wallet.Address, c.Bool("as-shares"))
		})
}
