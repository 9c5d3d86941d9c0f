package restaking

import (
	"math/big"
	"slices"
	"strings"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/eth/position"
)

// The kinds of steps of a withdrawal.
const (
	QueueWithdrawal    enroll.Kind = "queue_withdrawal"
	CompleteWithdrawal enroll.Kind = "complete_withdrawal"
)

// Withdrawal is a queued withdrawal. It stays slashable until it is ready.
type Withdrawal struct {
	FromBlock uint64 `json:"ready_from_block"`
	Ready     bool   `json:"ready"`
	Parts     []Part `json:"parts"`
}

// Part is the amount that a withdrawal takes from one strategy.
type Part struct {
	Strategy common.Address `json:"strategy"`
	Token    common.Address `json:"token"`  // Zero for native ETH.
	Shares   Amount         `json:"shares"` // The shares that remain after slashes.
	Tokens   Amount         `json:"tokens"` // Their current value, in the token's smallest unit.
}

// position reads the operator's position. If strategy is not zero, the position includes it.
func (a *Account) position(strategy common.Address) (*position.Position, error) {
	return position.NewReader(a.At, a.Chain, a.Deployment, a.Operator).Read(strategy)
}

// Withdrawals returns the operator's queued withdrawals, oldest first.
func (a *Account) Withdrawals() ([]Withdrawal, error) {
	p, err := a.position(common.Address{})
	if err != nil {
		return nil, err
	}
	out := make([]Withdrawal, len(p.Withdrawals))
	for i, w := range p.Withdrawals {
		// Readiness is checked at the latest block instead of the next one, because nodes estimate gas there.
		out[i] = Withdrawal{FromBlock: w.ReadyFrom, Ready: p.Block >= w.ReadyFrom}
		for _, part := range w.Parts {
			out[i].Parts = append(out[i].Parts, Part{Strategy: part.Strategy, Token: p.Strategy(part.Strategy).Token,
				Shares: Amount{part.Shares}, Tokens: Amount{part.Amount.Int}})
		}
	}
	return out, nil
}

// Complete plans to complete every withdrawal that is ready, either as tokens or as shares in the strategies. sender
// must be the operator. It skips native ETH, which avs/pod handles because it must first leave the beacon chain.
func (a *Account) Complete(sender common.Address, asShares bool) ([]enroll.Step, error) {
	return a.complete(sender, asShares, false)
}

// Restake is like Complete with shares, but also returns native ETH to the stake.
func (a *Account) Restake(sender common.Address) ([]enroll.Step, error) {
	return a.complete(sender, true, true)
}

func (a *Account) complete(sender common.Address, asShares, withNative bool) ([]enroll.Step, error) {
	if err := a.requireOperator(sender); err != nil {
		return nil, err
	}
	p, err := a.position(common.Address{})
	if err != nil {
		return nil, err
	}
	var ready []DelegationManager.IDelegationManagerTypesWithdrawal
	var tokens [][]common.Address
	var texts []string
	skipped := ""
	for _, w := range p.Withdrawals {
		switch {
		case p.Block < w.ReadyFrom:
		case w.NativeETH() != nil && !withNative:
			skipped = "a withdrawal of native ETH is ready, which only `espresso operator pod withdraw` pays out"
		default:
			var of []common.Address
			for _, part := range w.Parts {
				of = append(of, p.Strategy(part.Strategy).Token)
			}
			ready, tokens, texts = append(ready, w.Raw), append(tokens, of), append(texts, p.DescribeWithdrawal(w))
		}
	}
	if len(ready) == 0 {
		return nil, nil
	}
	to := "as tokens"
	if asShares {
		to = "as shares in the strategies"
	}
	text := strings.TrimSuffix(strings.Join(texts, " and ")+"; "+skipped, "; ")
	return one(enroll.NewStep(CompleteWithdrawal, a.Deployment.DelegationManager,
		DelegationManager.DelegationManagerMetaData, "completeQueuedWithdrawals",
		[]any{ready, tokens, slices.Repeat([]bool{!asShares}, len(ready))},
		"complete the withdrawals that are ready %s: %s", to, text))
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
	if strategy == deploy.NativeETH {
		return nil, refused("native ETH is withdrawn through its EigenPod: use `espresso operator pod withdraw`")
	}
	p, err := a.position(strategy)
	if err != nil {
		return nil, err
	}
	s := p.Strategy(strategy)
	if s == nil || s.Own.Sign() == 0 {
		return nil, refused("%s has no stake of its own in strategy %s, and only delegators can withdraw delegated "+
			"stake", a.Operator, strategy)
	}
	deposit := s.DepositShares
	switch {
	case tokens != nil && s.Missing(tokens).Sign() > 0:
		return nil, refused("%s can withdraw %s at most, not %s", a.Operator, unit.Format(s.Own.Int),
			unit.Format(tokens))
	case tokens == nil || tokens.Cmp(s.Own.Int) >= 0:
		tokens = s.Own.Int
	default: // Withdraw the same fraction of the deposit shares as tokens is of their current value.
		deposit = new(big.Int).Mul(deposit, tokens)
		deposit.Div(deposit, s.Own.Int)
	}
	weight := p.WithStake(strategy, new(big.Int).Neg(tokens)).WeightAfter(p.Sets[1].Member)
	return one(enroll.NewStep(QueueWithdrawal, a.Deployment.DelegationManager,
		DelegationManager.DelegationManagerMetaData, "queueWithdrawals",
		[]any{[]DelegationManager.IDelegationManagerTypesQueuedWithdrawalParams{{
			Strategies: []common.Address{strategy}, DepositShares: []*big.Int{deposit}}}},
		"queue a withdrawal of %s: it no longer counts as stake, can be slashed for %d more blocks, and can be "+
			"completed after that%s", unit.Format(tokens), p.WithdrawalDelay, p.EjectionWarning(weight)))
}

func one(s enroll.Step, err error) ([]enroll.Step, error) {
	if err != nil {
		return nil, err
	}
	return []enroll.Step{s}, nil
}
