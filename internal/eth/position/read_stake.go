package position

import (
	"cmp"
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyBase"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// readStake reads the strategies and the queued withdrawals.
func (r *Reader) readStake(p *Position, named common.Address) {
	queue := get1(r, "DelegationManager.getQueuedWithdrawals", r.delegation.GetQueuedWithdrawals, r.operator)
	var others []common.Address
	for _, w := range queue.Withdrawals {
		others = append(others, w.Strategies...)
	}
	if named != (common.Address{}) {
		others = append(others, named)
	}
	addresses := r.listStrategies(p, others)
	own := get2(r, "DelegationManager.getWithdrawableShares", r.delegation.GetWithdrawableShares, r.operator, addresses)
	all := get2(r, "DelegationManager.getOperatorShares", r.delegation.GetOperatorShares, r.operator, addresses)
	maxima := get2(r, "AllocationManager.getMaxMagnitudes", r.allocation.GetMaxMagnitudes0, r.operator, addresses)
	for i, s := range p.Strategies {
		if r.readToken(s, s.Address == named); r.err != nil {
			return
		}
		ownShares := own.WithdrawableShares[i]
		s.Shares, s.DepositShares, s.MaxMagnitude = all[i], own.DepositShares[i], maxima[i]
		if !p.IsOperator { // The account's stake is delegated to itself when it becomes an operator.
			s.Shares = ownShares
		}
		s.Own, s.Delegated = Amount{s.Tokens(ownShares)}, Amount{new(big.Int)}
		if s.Shares.Cmp(ownShares) > 0 {
			s.Delegated = Amount{s.Tokens(new(big.Int).Sub(s.Shares, ownShares))}
		}
		r.readAllocations(p, s)
	}
	if r.err != nil {
		return
	}
	for i, raw := range queue.Withdrawals {
		w := Withdrawal{ReadyFrom: uint64(raw.StartBlock) + uint64(p.WithdrawalDelay) + 1, Raw: raw}
		for j, address := range raw.Strategies {
			shares := queue.Shares[i][j]
			w.Parts = append(w.Parts, Part{address, Amount{p.Strategy(address).Tokens(shares)}, shares})
		}
		p.Withdrawals = append(p.Withdrawals, w)
	}
	slices.SortStableFunc(p.Withdrawals, func(a, b Withdrawal) int { return cmp.Compare(a.ReadyFrom, b.ReadyFrom) })
}

// listStrategies adds the strategies to the position, and returns their addresses. The deployment file determines the
// order within a set, and therefore a command's default.
func (r *Reader) listStrategies(p *Position, others []common.Address) (addresses []common.Address) {
	add := func(address common.Address) *Strategy {
		if p.Strategy(address) == nil {
			addresses = append(addresses, address)
			p.Strategies = append(p.Strategies, &Strategy{Address: address, Sets: []uint32{}})
		}
		return p.Strategy(address)
	}
	for id, listed := range [][]common.Address{r.deployment.Strategies, r.deployment.Redistributing} {
		set := r.set(uint32(id))
		inSet := get1(r, "AllocationManager.getStrategiesInOperatorSet", r.allocation.GetStrategiesInOperatorSet, set)
		for _, address := range slices.Concat(listed, inSet) {
			if !slices.Contains(inSet, address) {
				continue
			}
			if s := add(address); !slices.Contains(s.Sets, set.Id) {
				s.Sets = append(s.Sets, set.Id)
				if r.isRetired(set.Id, address) {
					s.RetiredIn = append(s.RetiredIn, set.Id)
				}
			}
		}
		if p.IsOperator {
			others = append(others, get2(r, "AllocationManager.getAllocatedStrategies",
				r.allocation.GetAllocatedStrategies, r.operator, set)...)
		}
	}
	deposits := get(r, "DelegationManager.getDepositedShares", func(opts *bind.CallOpts) ([]common.Address, error) {
		strategies, _, err := r.delegation.GetDepositedShares(opts, r.operator)
		return strategies, err
	})
	for _, address := range slices.Concat(deposits, others) {
		add(address)
	}
	return addresses
}

func (r *Reader) isRetired(set uint32, strategy common.Address) bool {
	return get(r, "EspressoAVS.retired", func(opts *bind.CallOpts) (bool, error) {
		return IsRetired(opts, r.avs, set, strategy)
	})
}

// IsRetired reports whether a strategy is retired in an operator set. It returns false for an EspressoAVS of release
// 0.4.0 or earlier, which cannot retire strategies.
func IsRetired(opts *bind.CallOpts, avs *bindings.EspressoAVSCaller, set uint32,
	strategy common.Address) (bool, error) {
	retired, err := avs.Retired(opts, set, strategy)
	if _, hasData := revert.Data(err); hasData || Reverted(err) {
		return false, nil
	}
	return retired, err
}

// readToken reads a strategy's token, price and weight. If the token reverts and the user has not named the strategy,
// its amounts count in shares, because one broken token must not stop an operator from leaving.
func (r *Reader) readToken(s *Strategy, named bool) {
	s.Unit, s.Price, s.Wallet, s.Allowance = Ether, PriceShares, Amount{new(big.Int)}, new(big.Int)
	s.Multiplier = get1(r, "EspressoAVS.multiplier", r.avs.Multiplier, s.Address)
	if s.Native() || r.err != nil {
		return
	}
	strategy, err := StrategyBase.NewStrategyBaseCaller(s.Address, r.chain)
	if r.err = err; err != nil {
		return
	}
	s.Token = get(r, "the token of strategy "+s.Address.Hex()+" (is --strategy right?)", strategy.UnderlyingToken)
	// The DevToken binding works for any token, because only its ERC-20 methods are used.
	token, err := bindings.NewDevTokenCaller(s.Token, r.chain)
	if r.err = cmp.Or(r.err, err); r.err != nil {
		return
	}
	price := get1(r, "Strategy.sharesToUnderlyingView", strategy.SharesToUnderlyingView, PriceShares)
	wallet := get1(r, "the token balance", token.BalanceOf, r.operator)
	allowance := get2(r, "the token allowance", token.Allowance, r.operator, r.deployment.StrategyManager)
	if r.err == nil {
		s.Unit, s.Price, s.Wallet, s.Allowance = UnitOf(r.opts, token, s.Token), price, Amount{wallet}, allowance
	} else if Reverted(r.err) && !named {
		s.Unit, r.err = Unit{Symbol: "shares", Decimals: 18}, nil
	}
}

func (r *Reader) readAllocations(p *Position, s *Strategy) {
	s.Allocations, s.Free, s.QueuedShares = []Allocation{}, s.MaxMagnitude, new(big.Int)
	if p.IsOperator {
		s.Free = get2(r, "AllocationManager.getAllocatableMagnitude", r.allocation.GetAllocatableMagnitude,
			r.operator, s.Address)
		s.Allocations = get1(r, "AllocationManager.getStrategyAllocations", r.allocationsOf, s)
	}
	// EigenLayer cannot read its withdrawal queue on a chain that is younger than the withdrawal delay.
	if p.slashableMagnitude(s) > 0 && p.Block > uint64(p.WithdrawalDelay) {
		s.QueuedShares = orZero(get2(r, "DelegationManager.getSlashableSharesInQueue",
			r.delegation.GetSlashableSharesInQueue, r.operator, s.Address))
	}
	s.Slashable = Amount{s.Tokens(p.slashableShares(s))}
}

func (r *Reader) allocationsOf(opts *bind.CallOpts, s *Strategy) ([]Allocation, error) {
	all, err := r.allocation.GetStrategyAllocations(opts, r.operator, s.Address)
	out := []Allocation{}
	for i, a := range all.Allocations {
		if a.CurrentMagnitude > 0 || a.PendingDiff.Sign() != 0 {
			out = append(out, Allocation{
				AVS:         all.OperatorSets[i].Avs,
				Set:         all.OperatorSets[i].Id,
				Magnitude:   a.CurrentMagnitude,
				Pending:     a.PendingDiff.Int64(),
				EffectBlock: uint64(a.EffectBlock),
				Amount:      Amount{s.Tokens(s.Portion(s.Shares, a.CurrentMagnitude))},
			})
		}
	}
	return out, err
}
