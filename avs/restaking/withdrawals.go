package restaking

import (
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyBase"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/enroll"
)

// Steps of a withdrawal.
const (
	QueueWithdrawal    enroll.Kind = "queue_withdrawal"
	CompleteWithdrawal enroll.Kind = "complete_withdrawal"
)

// native is EigenLayer's name for ether on the beacon chain: no contract is behind it.
var native = common.HexToAddress("0xbeaC0eeEeeeeEEeEeEEEEeeEEeEeeeEeeEEBEaC0")

// Withdrawal waits in EigenLayer's queue, and can be slashed until it is ready.
type Withdrawal struct {
	FromBlock uint64 `json:"ready_from_block"`
	Ready     bool   `json:"ready"`
	Parts     []Part `json:"parts"`

	raw DelegationManager.IDelegationManagerTypesWithdrawal
}

// Part is what a withdrawal takes out of one strategy.
type Part struct {
	Strategy common.Address `json:"strategy"`
	Token    common.Address `json:"token"`  // zero for native ether
	Shares   Amount         `json:"shares"` // after slashes
	Tokens   Amount         `json:"tokens"` // worth of the shares now, in the token's smallest unit
}

// Withdrawals lists what waits, the oldest first.
func (a *Account) Withdrawals() ([]Withdrawal, error) {
	manager, delay, err := a.delegation()
	if err != nil {
		return nil, err
	}
	queue, err := manager.GetQueuedWithdrawals(a.At, a.Operator)
	if err != nil {
		return nil, unread("DelegationManager.getQueuedWithdrawals", err)
	}
	out := make([]Withdrawal, len(queue.Withdrawals))
	for i, raw := range queue.Withdrawals {
		from := uint64(raw.StartBlock) + uint64(delay) + 1
		// Nodes estimate gas on the newest block, so that one counts, and not the next.
		out[i] = Withdrawal{FromBlock: from, Ready: a.At.BlockNumber.Uint64() >= from, raw: raw}
		for j, strategy := range raw.Strategies {
			part, err := a.worth(strategy, queue.Shares[i][j])
			if err != nil {
				return nil, err
			}
			out[i].Parts = append(out[i].Parts, part)
		}
	}
	slices.SortStableFunc(out, func(a, b Withdrawal) int { return int(int64(a.FromBlock) - int64(b.FromBlock)) })
	return out, nil
}

func (a *Account) delegation() (*DelegationManager.DelegationManagerCaller, uint32, error) {
	manager, err := DelegationManager.NewDelegationManagerCaller(a.Deployment.DelegationManager, a.Chain)
	if err != nil {
		return nil, 0, err
	}
	delay, err := manager.MinWithdrawalDelayBlocks(a.At)
	if err != nil {
		return nil, 0, unread("DelegationManager.minWithdrawalDelayBlocks", err)
	}
	return manager, delay, nil
}

func (a *Account) worth(strategy common.Address, shares *big.Int) (Part, error) {
	part := Part{Strategy: strategy, Shares: Amount{shares}, Tokens: Amount{shares}}
	if strategy == native {
		return part, nil
	}
	contract, err := StrategyBase.NewStrategyBaseCaller(strategy, a.Chain)
	if err != nil {
		return part, err
	}
	if part.Token, err = contract.UnderlyingToken(a.At); err != nil {
		return part, unread("the strategy's token", err)
	}
	if part.Tokens.Int, err = contract.SharesToUnderlyingView(a.At, shares); err != nil {
		return part, unread("Strategy.sharesToUnderlyingView", err)
	}
	return part, nil
}

// Complete takes every withdrawal that is ready out of the queue, as tokens, or back into the strategies as shares.
// Only the operator itself can send that. Native ether is left to avs/pod: it must have come out of the beacon chain.
func (a *Account) Complete(sender common.Address, asShares bool) ([]enroll.Step, error) {
	if err := a.own(sender); err != nil {
		return nil, err
	}
	queue, err := a.Withdrawals()
	if err != nil {
		return nil, err
	}
	var ready []DelegationManager.IDelegationManagerTypesWithdrawal
	var tokens [][]common.Address
	var asTokens []bool
	for _, w := range queue {
		if !w.Ready || slices.Contains(w.raw.Strategies, native) {
			continue
		}
		var of []common.Address
		for _, p := range w.Parts {
			of = append(of, p.Token)
		}
		ready, tokens, asTokens = append(ready, w.raw), append(tokens, of), append(asTokens, !asShares)
	}
	if len(ready) == 0 {
		return nil, nil
	}
	to := "as tokens"
	if asShares {
		to = "back into the strategies"
	}
	return one(enroll.NewStep(CompleteWithdrawal, a.Deployment.DelegationManager,
		DelegationManager.DelegationManagerMetaData, "completeQueuedWithdrawals", []any{ready, tokens, asTokens},
		"take %d withdrawals out of the queue, %s", len(ready), to))
}

// own refuses another sender than the operator: EigenLayer would withdraw the sender's own stake.
func (a *Account) own(sender common.Address) error {
	if sender != a.Operator {
		return refused("only %s itself can withdraw its stake, no admin and no appointee", a.Operator)
	}
	return nil
}

// Withdraw puts stake of one strategy into the queue: an amount in the token's smallest unit, or all of it for nil.
// Only the operator itself can send that.
func (a *Account) Withdraw(sender, strategy common.Address, tokens *big.Int, unit enroll.Unit) ([]enroll.Step, error) {
	if err := a.own(sender); err != nil {
		return nil, err
	}
	if strategy == native {
		return nil, refused("native ether leaves by way of its EigenPod: use `espresso operator pod withdraw`")
	}
	manager, delay, err := a.delegation()
	if err != nil {
		return nil, err
	}
	strategies := []common.Address{strategy}
	has, err := manager.GetWithdrawableShares(a.At, a.Operator, strategies)
	if err != nil {
		return nil, unread("DelegationManager.getWithdrawableShares", err)
	}
	all, err := a.worth(strategy, has.WithdrawableShares[0])
	if err != nil {
		return nil, err
	}
	deposit := has.DepositShares[0]
	switch {
	case deposit.Sign() == 0 || all.Shares.Sign() == 0:
		return nil, refused("%s has nothing of its own in strategy %s: stake that others delegate is theirs to "+
			"withdraw", a.Operator, strategy)
	case tokens == nil:
		tokens = all.Tokens.Int
	case tokens.Cmp(all.Tokens.Int) > 0:
		return nil, refused("%s can withdraw %s at most, not %s", a.Operator, unit.Format(all.Tokens.Int),
			unit.Format(tokens))
	default: // the part of the deposit that the tokens are of what it is worth now
		deposit = new(big.Int).Mul(deposit, tokens)
		deposit.Div(deposit, all.Tokens.Int)
	}
	return one(enroll.NewStep(QueueWithdrawal, a.Deployment.DelegationManager,
		DelegationManager.DelegationManagerMetaData, "queueWithdrawals",
		[]any{[]DelegationManager.IDelegationManagerTypesQueuedWithdrawalParams{{Strategies: strategies,
			DepositShares: []*big.Int{deposit}}}},
		"put %s into the withdrawal queue: it no longer counts as stake, can be slashed for %d more blocks, and is "+
			"taken out after them", unit.Format(tokens), delay))
}

func one(s enroll.Step, err error) ([]enroll.Step, error) {
	if err != nil {
		return nil, err
	}
	return []enroll.Step{s}, nil
}
