package main

import (
	"fmt"
	"math/big"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/restaking"
)

// shownRewards is the output of `rewards show --json`.
type shownRewards struct {
	Root     *restaking.Root      `json:"newest_root,omitempty"`
	Claimer  common.Address       `json:"claimer"`
	Operator *common.Address      `json:"delegated_to,omitempty"`
	Splits   []restaking.Split    `json:"splits,omitempty"` // The shares of rewards that Operator keeps.
	Earnings []restaking.Earnings `json:"earnings,omitempty"`
	Pending  []restaking.Pending  `json:"pending,omitempty"`
}

func showRewards(c *cli.Context) error {
	source, err := openProofSource(c)
	if err != nil {
		return err
	}
	return showAccount(c, func(a *restaking.Account, e *operatorSession) (any, string, error) {
		out, err := readRewardSettings(c, a)
		if err != nil {
			return nil, "", err
		}
		if source == nil {
			return out, out.settingsText() + "Add --sidecar URL to see the amounts.", nil
		}
		proof, err := source(a)
		if err != nil {
			return nil, "", err
		}
		out.Earnings, out.Pending = proof.Earnings(), proof.Pending()
		return out, out.settingsText() + out.amountsText(c, e.client), nil
	})
}

// readRewardSettings reads the reward data that does not need EigenLayer's sidecar, the service that serves earnings.
func readRewardSettings(c *cli.Context, a *restaking.Account) (out shownRewards, err error) {
	newest, err := a.NewestRoot()
	if err != nil {
		return out, err
	}
	if newest.Exists {
		out.Root = &newest
	}
	if out.Claimer, err = a.Claimer(); err != nil {
		return out, err
	}
	operator := *a
	if operator.Operator, err = a.DelegatedTo(); err != nil || operator.Operator == (common.Address{}) {
		return out, err
	}
	out.Operator = &operator.Operator
	if out.Splits, err = operator.Splits(); err != nil && out.Splits != nil {
		note(c, "warning: %v\n", err)
		return out, nil
	}
	return out, err
}

func (r shownRewards) settingsText() string {
	b := new(strings.Builder)
	fmt.Fprintf(b, "claimer   %s\n", r.Claimer)
	if r.Root != nil {
		fmt.Fprintf(b, "root      %s, index %d, covers rewards until %s\n", r.Root.Root, r.Root.Index,
			r.Root.Until.Format(time.DateOnly))
	} else {
		b.WriteString("root      none: EigenLayer has published no rewards on this chain yet\n")
	}
	if r.Operator != nil {
		fmt.Fprintf(b, "operator  %s\n", r.Operator)
	}
	for _, s := range r.Splits {
		fmt.Fprintf(b, "split     the operator keeps %s in operator set %d", restaking.FormatSplit(s.Bips), s.Set)
		if s.Pending != nil {
			fmt.Fprintf(b, ", and %s from %s UTC", restaking.FormatSplit(s.Pending.Bips),
				s.Pending.From.Format(time.DateTime))
		}
		b.WriteString("\n")
	}
	return b.String()
}

func (r shownRewards) amountsText(c *cli.Context, chain enroll.Chain) string {
	b := new(strings.Builder)
	for _, e := range r.Earnings {
		left := e.Left()
		if left.Sign() < 0 { // The earnings are for an older rewards root than the last claim.
			left.SetUint64(0)
		}
		fmt.Fprintf(b, "earned    %s, unclaimed %s (token %s)\n", formatTokens(c, chain, e.Token, e.Earned.Int),
			formatTokens(c, chain, e.Token, left), e.Token)
	}
	if len(r.Earnings) == 0 {
		b.WriteString("earned    nothing that can be claimed yet\n")
	}
	for _, p := range r.Pending {
		fmt.Fprintf(b, "pending   %s, not verified until its root is active (token %s)\n",
			formatTokens(c, chain, p.Token, p.Amount.Int), p.Token)
	}
	return b.String()
}

// formatTokens formats an amount with the token's symbol, or in its smallest unit if the token has no symbol.
func formatTokens(c *cli.Context, chain enroll.Chain, token common.Address, amount *big.Int) string {
	unit, err := enroll.TokenUnit(c.Context, chain, token)
	if err != nil {
		return amount.String() + " units"
	}
	return unit.Format(amount)
}
