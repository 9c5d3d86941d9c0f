package main

import (
	"errors"
	"fmt"
	"math/big"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/restaking"
	"github.com/espresso-avs/espresso/internal/app/txplan"
	"github.com/espresso-avs/espresso/internal/eth/position"
)

const withdrawalHelp = `Withdrawing the operator's own stake takes two steps. First queue the withdrawal. Then complete
it after EigenLayer's withdrawal delay (100,800 blocks on mainnet). Queued stake has no voting power, but
can still be slashed. An operator that falls below the minimum stake can be ejected, so either deregister
first or leave at least the minimum. Amounts are tokens that remain after slashes. For native ETH, use
"espresso operator pod withdraw".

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
			{Name: "queue", Usage: "Queue a withdrawal", Description: strategyHelp, Action: withJSONError(withdraw),
				Flags: append(append(chainFlags(), setFlag(),
					&cli.StringFlag{Name: "amount", Usage: "Amount to withdraw, in whole `TOKENS`, such as 10 or 0.5"},
					&cli.BoolFlag{Name: "all", Usage: "Withdraw the operator's entire own stake in the strategy"}),
					sendFlags()...)},
			{Name: "complete", Usage: "Complete all withdrawals of tokens whose delay has passed",
				Action: withJSONError(completeWithdrawals), Flags: append(append(chainFlags(),
					&cli.BoolFlag{Name: "as-shares", Usage: "Return the stake to its strategies instead of receiving " +
						"tokens; native ETH is only included if --strategy names it"}),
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
		p, err := e.positionOf(a)
		if err != nil {
			return nil, "", err
		}
		pace, b := enroll.Pace(c.Context, e.client), new(strings.Builder)
		for _, w := range p.Withdrawals {
			when := "ready"
			if left := w.ReadyFrom - min(w.ReadyFrom, p.Block); left > 0 {
				when = fmt.Sprintf("in %d blocks (block %d%s)", left, w.ReadyFrom,
					txplan.About(uint64(float64(left)*pace.Seconds())))
			}
			for _, part := range w.Parts {
				s := p.Strategy(part.Strategy)
				fmt.Fprintf(b, "%-12s %s from %s\n", s.Unit.Format(part.Amount.Int), when, s.Place())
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
			s, err := e.strategyToWithdraw(a)
			if err != nil {
				return nil, err
			}
			unit := enroll.Unit(s.Unit)
			var tokens *big.Int
			if !c.Bool("all") {
				if tokens, err = enroll.ParseUnits(c.String("amount"), unit.Decimals); err != nil {
					return nil, fmt.Errorf("--amount: %w", err)
				}
				if tokens.Sign() == 0 {
					return nil, errors.New("--amount must be greater than 0")
				}
			}
			return a.Withdraw(e.cfg.Wallet.Address, s.Address, tokens, unit)
		})
}

// strategyToWithdraw returns the strategy that the flags select, and names the operator's other stake.
func (e *operatorSession) strategyToWithdraw(a *restaking.Account) (*position.Strategy, error) {
	p, err := e.positionOf(a)
	if err != nil {
		return nil, err
	}
	scope := position.Scope{Sets: []uint32{e.cfg.Set}, Strategy: e.cfg.Strategy}
	if e.cfg.AnySet {
		scope.Sets = []uint32{0, 1}
	}
	s := p.ForWithdrawal(scope)
	if s == nil {
		return nil, fmt.Errorf("operator set %d has no strategy: pass --strategy", e.cfg.Set)
	}
	for _, line := range p.NotWithdrawn(s) {
		e.cfg.Notify(line)
	}
	return s, nil
}

func completeWithdrawals(c *cli.Context) error {
	return withAccount(c, "no withdrawal of tokens is ready: `espresso operator withdrawal status` shows the "+
		"remaining delay, and `espresso operator pod withdraw` pays out native ETH",
		func(a *restaking.Account, e *operatorSession) ([]enroll.Step, error) {
			if c.Bool("as-shares") && e.cfg.Strategy == deploy.NativeETH {
				return a.Restake(e.cfg.Wallet.Address)
			}
			return a.Complete(e.cfg.Wallet.Address, c.Bool("as-shares"))
		})
}
