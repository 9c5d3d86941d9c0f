package main

// This file reads the contracts through their bindings only. It must not share code with the commands.

import (
	"fmt"
	"math"
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPod"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/IStrategy"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

// lifeDust is the amount of tokens, and the fraction of a stake, by which values may differ. EigenLayer rounds shares,
// and a pod only pays whole gwei.
const lifeDust = 2e-9

func nearly(a, b float64) bool { return math.Abs(a-b) <= lifeDust }

// lifeState is what the contracts hold for the operator. Amounts are whole tokens, at the current share price.
type lifeState struct {
	block, nonce         uint64
	operator             bool // Whether the account is an operator in EigenLayer.
	joined               bool // Whether it has ever joined the AVS.
	key                  common.Hash
	delay                uint64 // The allocation delay.
	weight               uint64 // In gwei.
	ejection, quietUntil uint64
	sets                 [2]lifeSet
	holdings             []lifeHolding // In the order of lifeWorld.strategies.
	withdrawals          []lifeWithdrawal
	pod                  lifePod
}

type lifeSet struct {
	member, slashable bool
	slashableUntil    uint64 // It is only set while the operator is slashable after leaving.
}

// lifeHolding is the operator's stake in one strategy.
type lifeHolding struct {
	strategy               lifeStrategy
	wallet, own, delegated float64
	queued                 float64 // The operator's own queued withdrawals.
	slashable              float64 // What this AVS can slash, including the queued withdrawals of all stakers.
	weightPerToken         float64
	maximum, free          uint64 // The maximum magnitude, and the part of it that can be allocated.
	here, elsewhere        lifeAllocation
}

// lifeAllocation is an allocation to this AVS or to the other one.
type lifeAllocation struct {
	current     uint64
	pending     int64
	effectBlock uint64
}

// planned returns the magnitude after the pending change.
func (a lifeAllocation) planned() uint64 { return uint64(int64(a.current) + a.pending) }

func (a lifeAllocation) exists() bool { return a.current > 0 || a.pending != 0 }

type lifeWithdrawal struct {
	ready uint64 // The first block in which it can be completed.
	parts map[common.Address]float64
}

type lifePod struct {
	address          common.Address
	validators       uint64
	balance, payable float64
	openCheckpoint   bool
}

func (w *lifeWorld) operatorSet(id int) AllocationManager.OperatorSet {
	return AllocationManager.OperatorSet{Avs: w.d.EspressoAVS, Id: uint32(id)}
}

func (w *lifeWorld) otherSet() AllocationManager.OperatorSet {
	return AllocationManager.OperatorSet{Avs: w.l1.Account(lifeOtherAVS).Address}
}

// refresh reads the contracts again if there is a new block, and returns their state.
func (w *lifeWorld) refresh() *lifeState {
	if w.now == nil || w.now.block != w.head() {
		w.now, w.statuses = w.readContracts(), map[string]lifeStatus{}
	}
	return w.now
}

// readContracts returns the state at the newest block. No block is mined meanwhile.
func (w *lifeWorld) readContracts() *lifeState {
	ejection := orPanic(w.avs.EjectionOf(nil, w.self))
	_, delay, err := w.allocation.GetAllocationDelay(nil, w.self)
	w.check(err)
	s := &lifeState{
		block:      w.head(),
		nonce:      orPanic(w.l1.Client().NonceAt(w.t.Context(), w.self, nil)),
		operator:   orPanic(w.delegation.IsOperator(nil, w.self)),
		key:        orPanic(w.avs.CurrentKey(nil, w.self)),
		delay:      uint64(delay),
		weight:     orPanic(w.avs.Weights(nil, []common.Address{w.self}))[0],
		ejection:   ejection.ExecutableAt,
		quietUntil: ejection.QuietUntil,
		sets:       [2]lifeSet{w.readSet(0), w.readSet(1)},
		pod:        w.readPod(),
	}
	s.joined = s.key != common.Hash{}
	queued := orPanic(w.delegation.GetQueuedWithdrawals(nil, w.self))
	for _, withdrawal := range queued.Withdrawals {
		s.withdrawals = append(s.withdrawals,
			lifeWithdrawal{uint64(withdrawal.StartBlock) + lifeWindow + 1, map[common.Address]float64{}})
	}
	for _, strategy := range w.strategies {
		price := w.readPrice(strategy)
		h := w.readHolding(strategy, price, strategy.set != noSet && s.sets[strategy.set].slashable)
		for i, withdrawal := range queued.Withdrawals {
			if part := slices.Index(withdrawal.Strategies, strategy.address); part >= 0 {
				amount := wholeTokens(queued.Shares[i][part]) * price
				s.withdrawals[i].parts[strategy.address], h.queued = amount, h.queued+amount
			}
		}
		s.holdings = append(s.holdings, h)
	}
	slices.SortFunc(s.withdrawals, func(a, b lifeWithdrawal) int { return int(a.ready) - int(b.ready) })
	return s
}

func (w *lifeWorld) readSet(id int) lifeSet {
	set := lifeSet{
		member:    orPanic(w.allocation.IsMemberOfOperatorSet(nil, w.self, w.operatorSet(id))),
		slashable: orPanic(w.allocation.IsOperatorSlashable(nil, w.self, w.operatorSet(id))),
	}
	if set.slashable && !set.member { // EigenLayer has no getter for the end of the window.
		window := &bind.FilterOpts{Start: w.head() - lifeWindow}
		left := orPanic(w.allocation.FilterOperatorRemovedFromOperatorSet(window, []common.Address{w.self}))
		defer left.Close()
		for left.Next() {
			if left.Event.OperatorSet == w.operatorSet(id) {
				set.slashableUntil = left.Event.Raw.BlockNumber + lifeWindow
			}
		}
	}
	return set
}

// readPrice returns the number of tokens that one share is worth.
func (w *lifeWorld) readPrice(s lifeStrategy) float64 {
	if s.isNative() {
		return 1
	}
	strategy := orPanic(IStrategy.NewIStrategyCaller(s.address, w.l1.Client()))
	return wholeTokens(orPanic(strategy.SharesToUnderlyingView(nil, big.NewInt(1e18))))
}

func (w *lifeWorld) readHolding(s lifeStrategy, price float64, slashable bool) lifeHolding {
	own := orPanic(w.delegation.GetWithdrawableShares(nil, w.self, []common.Address{s.address}))
	h := lifeHolding{
		strategy:  s,
		own:       wholeTokens(own.WithdrawableShares[0]) * price,
		maximum:   orPanic(w.allocation.GetMaxMagnitude(nil, w.self, s.address)),
		free:      orPanic(w.allocation.GetAllocatableMagnitude(nil, w.self, s.address)),
		elsewhere: w.readAllocation(w.otherSet(), s),
	}
	// The shares of an account that is not an operator yet are not delegated to anyone.
	h.delegated = max(wholeTokens(orPanic(w.delegation.OperatorShares(nil, w.self, s.address)))*price-h.own, 0)
	if s.isNative() {
		h.wallet = wholeTokens(orPanic(w.l1.Client().BalanceAt(w.t.Context(), w.self, nil)))
	} else {
		token := orPanic(bindings.NewDevTokenCaller(s.token, w.l1.Client()))
		h.wallet = wholeTokens(orPanic(token.BalanceOf(nil, w.self)))
	}
	if s.set != noSet {
		h.here = w.readAllocation(w.operatorSet(s.set), s)
		h.weightPerToken = wholeTokens(orPanic(w.avs.Multiplier(nil, s.address))) / price
	}
	if slashable && h.here.current > 0 {
		leaving := wholeTokens(orPanic(w.delegation.GetSlashableSharesInQueue(nil, w.self, s.address))) * price
		h.slashable = (h.stake() + leaving) * h.fraction(h.here.current)
	}
	return h
}

func (w *lifeWorld) readAllocation(set AllocationManager.OperatorSet, s lifeStrategy) lifeAllocation {
	a := orPanic(w.allocation.GetAllocation(nil, w.self, set, s.address))
	return lifeAllocation{a.CurrentMagnitude, a.PendingDiff.Int64(), uint64(a.EffectBlock)}
}

func (w *lifeWorld) readPod() lifePod {
	address := orPanic(w.pods.OwnerToPod(nil, w.self))
	if address == (common.Address{}) {
		return lifePod{}
	}
	pod := orPanic(EigenPod.NewEigenPodCaller(address, w.l1.Client()))
	return lifePod{
		address:        address,
		validators:     orPanic(pod.ActiveValidatorCount(nil)).Uint64(),
		balance:        wholeTokens(orPanic(w.l1.Client().BalanceAt(w.t.Context(), address, nil))),
		payable:        float64(orPanic(pod.WithdrawableRestakedExecutionLayerGwei(nil))) / 1e9,
		openCheckpoint: orPanic(pod.CurrentCheckpointTimestamp(nil)) != 0,
	}
}

func (h lifeHolding) stake() float64 { return h.own + h.delegated }

// fraction returns the part of the remaining stake that a magnitude stands for.
func (h lifeHolding) fraction(magnitude uint64) float64 {
	return float64(magnitude) / float64(max(h.maximum, 1))
}

// weightAt returns the weight, in ETH, that the strategy has if this magnitude is allocated.
func (h lifeHolding) weightAt(magnitude uint64) float64 {
	return h.stake() * h.fraction(magnitude) * h.weightPerToken
}

func (h lifeHolding) hasStake() bool             { return h.stake() > lifeDust }
func (h lifeHolding) hasOwnStake() bool          { return h.own > lifeDust }
func (h lifeHolding) isAllocatedElsewhere() bool { return h.elsewhere.current > 0 }

// holding returns the holdings that meet a condition.
func (s *lifeState) holding(condition func(lifeHolding) bool) []lifeHolding {
	return slices.DeleteFunc(slices.Clone(s.holdings), func(h lifeHolding) bool { return !condition(h) })
}

func (s *lifeState) in(strategy lifeStrategy) lifeHolding {
	return s.holding(func(h lifeHolding) bool { return h.strategy == strategy })[0]
}

func (s *lifeState) slashable() (sum float64) {
	for _, h := range s.holdings {
		sum += h.slashable
	}
	return sum
}

func (s *lifeState) String() string {
	if s == nil {
		return "nothing that was read"
	}
	text := fmt.Sprintf("block %d, weight %d gwei, ejection after %d, allocation delay %d\nsets %+v\n",
		s.block, s.weight, s.ejection, s.delay, s.sets)
	text += fmt.Sprintf("pod: %d validators, balance %v, payable %v\n", s.pod.validators, s.pod.balance, s.pod.payable)
	for _, h := range s.holdings {
		text += fmt.Sprintf("%s: wallet %v, own %v, delegated %v, queued %v, maximum %d\n  here %+v\n  elsewhere %+v\n",
			h.strategy.symbol, h.wallet, h.own, h.delegated, h.queued, h.maximum, h.here, h.elsewhere)
	}
	return text + fmt.Sprint("withdrawals ", s.withdrawals)
}

func (w lifeWithdrawal) String() string { return fmt.Sprint(w.parts, " from block ", w.ready) }
