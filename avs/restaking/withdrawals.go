package restaking

import (
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyBase"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/enroll"
)

// The kinds of steps of a withdrawal.
const (
	QueueWithdrawal    enroll.Kind = "queue_withdrawal"
	CompleteWithdrawal enroll.Kind = "complete_withdrawal"
)

// native is EigenLayer's placeholder strategy for ETH on the beacon chain. There is no contract at that address.
var native = common.HexToAddress("0xbeaC0eeEeeeeEEeEeEEEEeeEEeEeeeEeeEEBEaC0")

// Withdrawal is a queued withdrawal. It stays slashable until it is ready.
type Withdrawal struct {
	FromBlock uint64 `json:"ready_from_block"`
	Ready     bool   `json:"ready"`
	Parts     []Part `json:"parts"`

	raw DelegationManager.IDelegationManagerTypesWithdrawal
}

// Part is the amount that a withdrawal takes from one strategy.
type Part struct {
	Strategy common.Address `json:"strategy"`
	Token    common.Address `json:"token"`  // Zero for native ETH.
	Shares   Amount         `json:"shares"` // The shares that remain after slashes.
	Tokens   Amount         `json:"tokens"` // Their current value, in the token's smallest unit.
}

// Withdrawals returns the operator's queued withdrawals, oldest first.
func (a *Account) Withdrawals() ([]Withdrawal, error) {
	manager, delay, err := a.delegation()
	if err != nil {
		return nil, err
	}
	queue, err := manager.GetQueuedWithdrawals(a.At, a.Operator)
	if err != nil {
		return nil, readError("DelegationManager.getQueuedWithdrawals", err)
	}
	out := make([]Withdrawal, len(queue.Withdrawals))
	for i, raw := range queue.Withdrawals {
		from := uint64(raw.StartBlock) + uint64(delay) + 1
		// Readiness is checked at the latest block instead of the next one, because nodes estimate gas there.
		out[i] = Withdrawal{FromBlock: from, Ready: a.At.BlockNumber.Uint64() >= from, raw: raw}
		for j, strategy := range raw.Strategies {
			part, err := a.valueOf(strategy, queue.Shares[i][j])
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
		return nil, 0, readError("DelegationManager.minWithdrawalDelayBlocks", err)
	}
	return manager, delay, nil
}

func (a *Account) valueOf(strategy common.Address, shares *big.Int) (Part, error) {
	part := Part{Strategy: strategy, Shares: Amount{shares}, Tokens: Amount{shares}}
	if strategy == native {
		return part, nil
	}
	contract, err := StrategyBase.NewStrategyBaseCaller(strategy, a.Chain)
	if err != nil {
		return part, err
	}
	if part.Token, err = contract.UnderlyingToken(a.At); err != nil {
		return part, readError("the strategy's token", err)
	}
	if part.Tokens.Int, err = contract.SharesToUnderlyingView(a.At, shares); err != nil {
		return part, readError("Strategy.sharesToUnderlyingView", err)
	}
	return part, nil
}

// Complete plans to complete every withdrawal that is ready, either as tokens or as shares in the strategies. sender
// must be the operator. It skips native ETH, which avs/pod handles because it must first leave the beacon chain.
func (a *Account) Complete(sender common.Address, asShares bool) ([]enroll.Step, error) {
	if err := a.requireOperator(sender); err != nil {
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
		to = "as shares in the strategies"
	}
	return one(enroll.NewStep(CompleteWithdrawal, a.Deployment.DelegationManager,
		DelegationManager.DelegationManagerMetaData, "completeQueuedWithdrawals", []any{ready, tokens, asTokens},
		"complete %d withdrawals %s", len(ready), to))
}

// requireOperator rejects any sender other than the operator, because EigenLayer would withdraw the sender's own stake.
func (a *Account) requireOperator(sender common.Address) error {
	if sender != a.Operator {
		return refused("only %s itself can withdraw its stake; admins and appointees cannot", a.Operator)
	}
	return nil
}

// Withdraw plans to queue a withdrawal from one strategy. tokens is the amount in the token's smallest unit, or nil for
// everything. sender must be the operator.
func (a *Account) Withdraw(sender, strategy common.Address, tokens *big.Int, unit enroll.Unit) ([]enroll.Step, error) {
	if err := a.requireOperator(sender); err != nil {
		return nil, err
	}
	if strategy == native {
		return nil, refused("native ETH is withdrawn through its EigenPod: use `espresso operator pod withdraw`")
	}
	manager, delay, err := a.delegation()
	if err != nil {
		return nil, err
	}
	strategies := []common.Address{strategy}
	has, err := manager.GetWithdrawableShares(a.At, a.Operator, strategies)
	if err != nil {
		return nil, readError("DelegationManager.getWithdrawableShares", err)
	}
	all, err := a.valueOf(strategy, has.WithdrawableShares[0])
	if err != nil {
		return nil, err
	}
	deposit := has.DepositShares[0]
	switch {
	case deposit.Sign() == 0 || all.Shares.Sign() == 0:
		return nil, refused("%s has no stake of its own in strategy %s, and only delegators can withdraw delegated "+
			"stake", a.Operator, strategy)
	case tokens == nil:
		tokens = all.Tokens.Int
	case tokens.Cmp(all.Tokens.Int) > 0:
		return nil, refused("%s can withdraw %s at most, not %s", a.Operator, unit.Format(all.Tokens.Int),
			unit.Format(tokens))
	default: // Withdraw the same fraction of the deposit shares as tokens is of their current value.
		deposit = new(big.Int).Mul(deposit, tokens)
		deposit.Div(deposit, all.Tokens.Int)
	}
	return one(enroll.NewStep(QueueWithdrawal, a.Deployment.DelegationManager,
		DelegationManager.DelegationManagerMetaData, "queueWithdrawals",
		[]any{[]DelegationManager.IDelegationManagerTypesQueuedWithdrawalParams{{Strategies: strategies,
			DepositShares: []*big.Int{deposit}}}},
		"queue a withdrawal of %s: it no longer counts as stake, can be slashed for %d more blocks, and can be "+
			"completed after that", unit.Format(tokens), delay))
}

func one(s enroll.Step, err error) ([]enroll.Step, error) {
	if err != nil {
		return nil, err
	}
	return []enroll.Step{s}, nil
}
