package steward

import (
	"bytes"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// Divide splits a reward between operators in proportion to the stake weight with which they signed during the reward
// period, rounding down. The result is sorted by address, as EigenLayer requires, and omits operators whose amount is
// zero.
func Divide(amount *big.Int, signed map[types.Address]uint64) (out []bindings.IRewardsCoordinatorOperatorReward) {
	total := new(big.Int)
	for _, weight := range signed {
		total.Add(total, new(big.Int).SetUint64(weight))
	}
	for operator, weight := range signed {
		if weight == 0 {
			continue
		}
		part := new(big.Int).Mul(amount, new(big.Int).SetUint64(weight))
		if part.Div(part, total).Sign() > 0 {
			out = append(out, bindings.IRewardsCoordinatorOperatorReward{Operator: common.Address(operator),
				Amount: part})
		}
	}
	slices.SortFunc(out, func(a, b bindings.IRewardsCoordinatorOperatorReward) int {
		return bytes.Compare(a.Operator[:], b.Operator[:])
	})
	return out
}
