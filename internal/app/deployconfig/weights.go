package deployconfig

import (
	"context"
	"fmt"
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyBase"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// oneShare is a whole share of a strategy, and also the multiplier at which that share weighs 1 ETH.
var oneShare = big.NewInt(1e18)

// WeightWarnings returns the result of WeightWarning for each strategy that has one.
func WeightWarnings(ctx context.Context, chain bind.ContractCaller, c deploy.AVSConfig) (warnings []string) {
	multipliers := [][]*big.Int{c.Multipliers, c.RedistributingMultipliers}
	for set, strategies := range [][]common.Address{c.Strategies, c.Redistributing} {
		for i, strategy := range strategies {
			weight := oneShare
			if len(multipliers[set]) > 0 {
				weight = multipliers[set][i]
			}
			if w := WeightWarning(ctx, chain, strategy, weight); w != "" && !slices.Contains(warnings, w) {
				warnings = append(warnings, w)
			}
		}
	}
	return warnings
}

// WeightWarning returns a warning if the weight of a share, in wei, differs by more than 0.1% from the number of tokens
// that the share is worth. That is not an error, because a token does not have to be worth 1 ETH.
func WeightWarning(ctx context.Context, chain bind.ContractCaller, strategy common.Address, weight *big.Int) string {
	worth, symbol, err := shareValue(&bind.CallOpts{Context: ctx}, chain, strategy)
	if err != nil {
		return fmt.Sprintf("failed to compare the weight of strategy %s with its share price: %v", strategy, err)
	}
	ether := new(big.Rat).SetFrac(weight, oneShare)
	gap := new(big.Rat).Sub(worth, ether)
	if gap.Abs(gap).Mul(gap, big.NewRat(1000, 1)).Cmp(worth) <= 0 {
		return ""
	}
	return fmt.Sprintf("one share of strategy %s is worth %s %s, but has a weight of %s ETH. A deposit of 1 %[3]s "+
		"therefore weighs %[5]s ETH. If 1 %[3]s should weigh 1 ETH, use the weight %[2]s, and update it as the share "+
		"price moves (see docs/admin/deploying.md)", strategy, worth.FloatString(4), symbol, ether.FloatString(4),
		new(big.Rat).Quo(ether, worth).FloatString(4))
}

// shareValue returns the positive number of whole tokens that one share is worth, and the token's symbol.
func shareValue(opts *bind.CallOpts, chain bind.ContractCaller, strategy common.Address) (*big.Rat, string, error) {
	if strategy == deploy.NativeETH {
		return big.NewRat(1, 1), "native ETH", nil
	}
	contract, err := StrategyBase.NewStrategyBaseCaller(strategy, chain)
	if err != nil {
		return nil, "", err
	}
	amount, err := contract.SharesToUnderlyingView(opts, oneShare)
	if err != nil {
		return nil, "", err
	}
	address, err := contract.UnderlyingToken(opts)
	if err != nil {
		return nil, "", err
	}
	if amount.Sign() == 0 {
		return nil, "", fmt.Errorf("a share is worth none of the token %s", address)
	}
	token, err := bindings.NewDevTokenCaller(address, chain) // Only the ERC-20 methods are used.
	if err != nil {
		return nil, "", err
	}
	decimals, err := token.Decimals(opts)
	if err != nil {
		return nil, "", err
	}
	symbol, err := token.Symbol(opts)
	return new(big.Rat).SetFrac(amount, new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(decimals)), nil)), symbol, err
}
