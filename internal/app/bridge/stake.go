package bridge

import (
	"context"
	"errors"
	"math"
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/eth/position"
)

var errWrongLength = errors.New("a contract returned the wrong number of values")

// Stake is an operator's current weight in the AVS, in gwei.
type Stake struct {
	Total uint64 `json:"total"`
	Own   uint64 `json:"own"` // the part that remains if all delegators leave
}

// addStakes adds the stake of the current and the proposed attesters to a status.
func (c *Contract) addStakes(ctx context.Context, s *Status) error {
	var operators []common.Address
	for _, a := range s.Attesters {
		operators = append(operators, a.Address)
	}
	if s.Proposal != nil {
		operators = append(operators, s.Proposal.Attesters...)
	}
	r, err := c.newStakeReader(ctx)
	if err != nil {
		return err
	}
	stakes, err := r.read(operators)
	if err != nil {
		return err
	}
	for i := range s.Attesters {
		s.Attesters[i].Stake = &stakes[i]
	}
	if s.Proposal != nil {
		s.Proposal.Stakes = stakes[len(s.Attesters):]
	}
	return nil
}

// stakeReader reads the stake of operators. It finds EigenLayer through the AVS, so it needs no deployment file.
type stakeReader struct {
	opts       *bind.CallOpts
	address    common.Address // of the AVS
	avs        *bindings.EspressoAVSCaller
	allocation *AllocationManager.AllocationManagerCaller
	delegation *DelegationManager.DelegationManagerCaller
}

func (c *Contract) newStakeReader(ctx context.Context) (_ *stakeReader, err error) {
	r := &stakeReader{opts: at(ctx)}
	if r.address, r.avs, err = c.avs(ctx); err != nil {
		return nil, err
	}
	address, err := r.avs.ALLOCATIONMANAGER(r.opts)
	if err != nil {
		return nil, err
	}
	if r.allocation, err = AllocationManager.NewAllocationManagerCaller(address, c.l1); err != nil {
		return nil, err
	}
	if address, err = r.allocation.Delegation(r.opts); err != nil {
		return nil, err
	}
	r.delegation, err = DelegationManager.NewDelegationManagerCaller(address, c.l1)
	return r, err
}

// stakeValue is an operator's allocated shares times their multipliers, and the part of that which is delegated.
type stakeValue struct{ all, delegated big.Int }

// read returns the stake of each operator. The own stake is computed as a fraction of the weight that the AVS reports,
// so the two are equal for an operator without delegators, under every version of the AVS.
func (r *stakeReader) read(operators []common.Address) ([]Stake, error) {
	weights, err := r.avs.Weights(r.opts, operators)
	if err != nil {
		return nil, err
	}
	if len(weights) != len(operators) {
		return nil, errWrongLength
	}
	values := make([]stakeValue, len(operators))
	for id := range uint32(2) {
		if err := r.addSet(AllocationManager.OperatorSet{Avs: r.address, Id: id}, operators, values); err != nil {
			return nil, err
		}
	}
	stakes := make([]Stake, len(operators))
	for i, weight := range weights {
		stakes[i].Total = weight
		if v := &values[i]; v.all.Sign() > 0 {
			delegated := new(big.Int).Mul(new(big.Int).SetUint64(weight), &v.delegated)
			stakes[i].Own = weight - delegated.Div(delegated, &v.all).Uint64()
		}
	}
	return stakes, nil
}

// addSet adds the value of each operator's stake in one operator set.
func (r *stakeReader) addSet(set AllocationManager.OperatorSet, operators []common.Address, values []stakeValue) error {
	strategies, multipliers, err := r.strategies(set)
	if err != nil || len(strategies) == 0 {
		return err
	}
	allocated, err := r.allocation.GetMinimumSlashableStake(r.opts, set, operators, strategies, math.MaxUint32)
	if err != nil {
		return err
	}
	shares, err := r.delegation.GetOperatorsShares(r.opts, operators, strategies)
	if err != nil {
		return err
	}
	if len(allocated) != len(operators) || len(shares) != len(operators) {
		return errWrongLength
	}
	for i, operator := range operators {
		if !slices.ContainsFunc(allocated[i], func(n *big.Int) bool { return n.Sign() > 0 }) {
			continue
		}
		own, err := r.ownShares(set, operator, strategies)
		switch n := len(strategies); {
		case err != nil:
			return err
		case own == nil:
			continue
		case len(own) != n || len(allocated[i]) != n || len(shares[i]) != n:
			return errWrongLength
		}
		for j, multiplier := range multipliers {
			values[i].add(new(big.Int).Mul(allocated[i][j], multiplier), own[j], shares[i][j])
		}
	}
	return nil
}

// add adds the value of the stake in one strategy, in which the operator owns some of all shares.
func (v *stakeValue) add(value, own, all *big.Int) {
	v.all.Add(&v.all, value)
	if delegated := new(big.Int).Sub(all, own); delegated.Sign() > 0 {
		v.delegated.Add(&v.delegated, delegated.Mul(delegated, value).Div(delegated, all))
	}
}

// ownShares returns the shares that an operator has staked itself, or nil if it has no weight in the set. The weight
// that the AVS reports already accounts for membership in set 0.
func (r *stakeReader) ownShares(set AllocationManager.OperatorSet, operator common.Address,
	strategies []common.Address) ([]*big.Int, error) {
	if set.Id != 0 {
		if member, err := r.allocation.IsMemberOfOperatorSet(r.opts, operator, set); err != nil || !member {
			return nil, err
		}
	}
	own, err := r.delegation.GetWithdrawableShares(r.opts, operator, strategies)
	return own.WithdrawableShares, err
}

// strategies returns the strategies that have weight in a set, with their multipliers.
func (r *stakeReader) strategies(set AllocationManager.OperatorSet) (strategies []common.Address,
	multipliers []*big.Int, err error) {
	all, err := r.allocation.GetStrategiesInOperatorSet(r.opts, set)
	if err != nil {
		return nil, nil, err
	}
	for _, strategy := range all {
		if retired, err := position.IsRetired(r.opts, r.avs, set.Id, strategy); err != nil {
			return nil, nil, err
		} else if retired {
			continue
		}
		multiplier, err := r.avs.Multiplier(r.opts, strategy)
		if err != nil {
			return nil, nil, err
		}
		strategies, multipliers = append(strategies, strategy), append(multipliers, multiplier)
	}
	return strategies, multipliers, nil
}
