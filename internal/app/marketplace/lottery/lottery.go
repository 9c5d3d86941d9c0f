// Package lottery places bids with a limit in the marketplace's lotteries (docs/markets/market.md). The limit is the
// highest price of a whole period at which a bid stays in the lottery.
package lottery

import (
	"context"
	"fmt"
	"math/big"
	"strings"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// These are Marketplace.DEFAULT_DILUTION and Marketplace.MAX_DILUTION.
const (
	defaultDilution = 2
	maxDilution     = 50
)

// HasLimits reports whether a marketplace has limits. Those of version 0.4.0 and earlier do not.
func HasLimits(ctx context.Context, l1 bind.ContractCaller, c *marketplace.Contract) (bool, error) {
	caller, err := bindings.NewMarketplaceCaller(c.Address, l1)
	if err != nil {
		return false, fmt.Errorf("bind the Marketplace contract: %w", err)
	}
	_, err = caller.MAXDILUTION(&bind.CallOpts{Context: ctx})
	if err != nil && !strings.Contains(strings.ToLower(err.Error()), "revert") {
		return false, fmt.Errorf("check whether the marketplace has limits for lotteries: %w", err)
	}
	return err == nil, nil
}

// Limit returns the limit that the contract applies to a bid. If wanted is nil, it starts from the contract's default.
func Limit(wanted, amount, reserve *big.Int) *big.Int {
	if wanted == nil {
		wanted = new(big.Int).Set(amount)
		if reserve.Cmp(amount) > 0 {
			wanted.Set(reserve)
		}
		wanted.Mul(wanted, big.NewInt(defaultDilution))
	}
	if highest := new(big.Int).Mul(amount, big.NewInt(maxDilution)); highest.Cmp(wanted) < 0 {
		return highest
	}
	return wanted
}

// Bid encodes a bid with a positive limit for the group, period and bundle of t.
func Bid(c *marketplace.Contract, t marketplace.Ticket, amount, limit *big.Int) (poster.Call, error) {
	contract, err := bindings.MarketplaceMetaData.GetAbi()
	if err != nil {
		return poster.Call{}, fmt.Errorf("read the marketplace's ABI: %w", err)
	}
	data, err := contract.Pack("bidWithLimit", t.Group, t.Period, t.Bundle, limit)
	if err != nil {
		return poster.Call{}, fmt.Errorf("encode Marketplace.bidWithLimit: %w", err)
	}
	return poster.Call{To: &c.Address, Data: data, Value: amount}, nil
}
