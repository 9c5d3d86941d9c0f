package enroll

import (
	"math/big"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
)

// ownShares returns the shares that an account will have as an operator, including those that it has already restaked.
// This matters to validator owners, which verify their EigenPod before they register.
func ownShares(r *reader, c contracts, v *chainState) *big.Int {
	own := read(r, "DelegationManager.getWithdrawableShares", func(opts *bind.CallOpts) (*big.Int, error) {
		s, err := c.delegation.GetWithdrawableShares(opts, v.operator, []common.Address{v.strategy})
		if err != nil {
			return nil, err
		}
		return s.WithdrawableShares[0], nil
	})
	if own == nil {
		return v.shares
	}
	return new(big.Int).Add(v.shares, own)
}
