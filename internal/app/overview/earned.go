package overview

import (
	"context"
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
)

// earnedTimeout limits the search for rewards, because some providers only serve the logs of a few blocks per request.
const earnedTimeout = 10 * time.Second

// Earned sums the rewards that the AVS has recently submitted to EigenLayer for an operator and its stakers.
type Earned struct {
	FromBlock uint64   `json:"from_block"` // The first L1 block that is included, or 0 if no logs could be read.
	Amounts   []Amount `json:"amounts"`
}

// Amount is the sum of the rewards in one token.
type Amount struct {
	Token  types.Address `json:"token"`
	Symbol string        `json:"symbol"`
	Amount string        `json:"amount"` // In whole tokens, as a decimal number.
}

// readEarned reads the rewards of the last 30 days, or of as many finalized blocks as the endpoints serve in time.
func readEarned(ctx context.Context, urls []string, d *deploy.Deployment, self types.Address) *Earned {
	ctx, cancel := context.WithTimeout(ctx, earnedTimeout)
	defer cancel()
	l1, err := chain.New(chain.Config{URLs: urls, ChainID: d.ChainID, Log: zerolog.Nop()})
	if err != nil {
		return sumRewards(0, nil)
	}
	defer l1.Close()
	history := registry.NewHistory(l1, d, self)
	final, err := l1.Finalized(ctx)
	if err == nil {
		err = history.Advance(ctx, final)
	}
	for err == nil && !history.Complete() {
		err = history.Extend(ctx)
	}
	if err != nil && history.From == final.Number { // A single block is no evidence that nothing was earned.
		return sumRewards(0, nil)
	}
	if len(history.Rewards) < registry.KeptRewards {
		return sumRewards(history.From, history.Rewards)
	}
	return sumRewards(history.Rewards[registry.KeptRewards-1].L1Block+1, history.Rewards)
}

// sumRewards adds up the rewards that were submitted in block from or later.
func sumRewards(from uint64, rewards []registry.Reward) *Earned {
	e := &Earned{FromBlock: from, Amounts: []Amount{}}
	var sums []*big.Int
	for _, r := range rewards {
		if r.L1Block < from {
			continue
		}
		i := slices.IndexFunc(e.Amounts, func(a Amount) bool { return a.Token == r.Token })
		if i < 0 {
			i, sums = len(sums), append(sums, new(big.Int))
			e.Amounts = append(e.Amounts, Amount{Token: r.Token, Symbol: r.Symbol})
		}
		e.Amounts[i].Amount = enroll.FormatUnits(sums[i].Add(sums[i], r.Amount), r.Decimals)
	}
	return e
}

// String describes the amounts and the period that they cover.
func (e *Earned) String() string {
	if e.FromBlock == 0 {
		return "unknown, because the logs could not be read; try `espresso operator rewards show`"
	}
	if len(e.Amounts) == 0 {
		return fmt.Sprintf("no rewards since block %d", e.FromBlock)
	}
	var amounts []string
	for _, a := range e.Amounts {
		unit := a.Symbol
		if unit == "" || !strconv.CanBackquote(unit) { // The token's contract chooses its symbol.
			unit = "of token " + a.Token.String()
		}
		amounts = append(amounts, a.Amount+" "+unit)
	}
	return fmt.Sprintf("%s since block %d, including your stakers' part; see `espresso operator rewards`",
		strings.Join(amounts, " and "), e.FromBlock)
}
