package pod

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/revert"
)

// Withdrawal is a withdrawal of native ETH in EigenLayer's queue.
type Withdrawal struct {
	Wei   *Wei   `json:"wei"`         // The current amount, which can be slashed until Ready.
	Ready uint64 `json:"ready_block"` // first block in which it can be completed

	call DelegationManager.IDelegationManagerTypesWithdrawal
}

// withdrawals returns the owner's queued withdrawals that contain only native ETH.
func (p *Pod) withdrawals(ctx context.Context) (out []Withdrawal, err error) {
	opts := &bind.CallOpts{Context: ctx}
	queued, err := p.delegation.GetQueuedWithdrawals(opts, p.cfg.Owner)
	if err != nil {
		return nil, fmt.Errorf("read the queued withdrawals: %w", revert.Explain(err))
	}
	delay, err := p.delegation.MinWithdrawalDelayBlocks(opts)
	if err != nil {
		return nil, fmt.Errorf("read the withdrawal delay: %w", revert.Explain(err))
	}
	for i, w := range queued.Withdrawals {
		if len(w.Strategies) == 1 && w.Strategies[0] == Strategy {
			out = append(out, Withdrawal{(*Wei)(queued.Shares[i][0]), uint64(w.StartBlock) + uint64(delay) + 1, w})
		}
	}
	return out, nil
}

// Withdraw completes the queued withdrawals whose delay has passed, and queues a withdrawal of amount. A nil amount
// queues nothing, and an amount above the restaked balance queues all of it. Queued ETH no longer counts as stake, but
// can be slashed until the delay has passed.
func (p *Pod) Withdraw(ctx context.Context, amount *big.Int, send bool) ([]Step, error) {
	sender, err := p.beginWithPod(ctx, send)
	if err != nil {
		return nil, err
	}
	steps, err := poster.Plan(ctx, sender, "withdraw", func() ([]Step, error) { return p.planWithdrawal(ctx, amount) })
	if err != nil {
		return steps, err
	}
	return p.sendAll(ctx, sender, steps, "withdraw")
}

func (p *Pod) planWithdrawal(ctx context.Context, amount *big.Int) ([]Step, error) {
	b := new(builder)
	short := p.planCompletion(ctx, b)
	if short != nil && !errors.Is(short, ErrRefused) {
		return nil, short
	}
	if amount != nil && amount.Sign() > 0 {
		if err := p.planQueue(ctx, b, amount); err != nil {
			return nil, err
		}
	}
	if short != nil && len(b.steps) == 0 && b.err == nil {
		return nil, short
	}
	if short != nil {
		p.cfg.Notify(short.Error())
	}
	return p.simulate(ctx, b)
}

func (p *Pod) planCompletion(ctx context.Context, b *builder) error {
	waiting, err := p.withdrawals(ctx)
	if err != nil {
		return err
	}
	head, err := p.chain.BlockNumber(ctx)
	if err != nil {
		return fmt.Errorf("read the newest block number: %w", err)
	}
	free, err := p.pod.WithdrawableRestakedExecutionLayerGwei(&bind.CallOpts{Context: ctx})
	if err != nil {
		return fmt.Errorf("read the pod's withdrawable balance: %w", revert.Explain(err))
	}
	inPod := new(big.Int).Mul(new(big.Int).SetUint64(free), big.NewInt(1e9))
	for _, w := range waiting {
		if w.Ready > head+1 {
			continue
		}
		if inPod.Cmp(w.Wei.Int()) < 0 {
			return refused("a withdrawal of %s ETH is due, but the pod can only pay %s ETH: exit a validator "+
				"(`espresso operator pod exit`), and make a checkpoint once its ETH has arrived",
				enroll.FormatUnits(w.Wei.Int(), 18),
				enroll.FormatUnits(inPod, 18))
		}
		inPod.Sub(inPod, w.Wei.Int())
		b.call(Complete, p.cfg.Deployment.DelegationManager, DelegationManager.DelegationManagerMetaData, nil,
			"completeQueuedWithdrawal", []any{w.call, []common.Address{{}}, true}, "pay %s ETH out to %s",
			enroll.FormatUnits(w.Wei.Int(), 18), p.cfg.Owner)
	}
	return nil
}

func (p *Pod) planQueue(ctx context.Context, b *builder, amount *big.Int) error {
	shares, err := p.delegation.GetWithdrawableShares(&bind.CallOpts{Context: ctx}, p.cfg.Owner,
		[]common.Address{Strategy})
	if err != nil {
		return fmt.Errorf("read the pod's shares: %w", revert.Explain(err))
	}
	have, deposited := shares.WithdrawableShares[0], shares.DepositShares[0]
	if have.Sign() == 0 {
		return refused("%s has no restaked ETH to withdraw", p.cfg.Owner)
	}
	// Scale the amount, because a slash makes the withdrawable ETH less than EigenLayer's deposit shares.
	if amount.Cmp(have) < 0 {
		deposited = new(big.Int).Div(new(big.Int).Mul(deposited, amount), have)
	} else {
		amount = have
	}
	b.call(Queue, p.cfg.Deployment.DelegationManager, DelegationManager.DelegationManagerMetaData, nil,
		"queueWithdrawals",
		[]any{[]DelegationManager.IDelegationManagerTypesQueuedWithdrawalParams{{Strategies: []common.Address{Strategy},
			DepositShares: []*big.Int{deposited}}}},
		"queue a withdrawal of %s ETH, which no longer counts as stake and can be paid after the withdrawal delay",
		enroll.FormatUnits(amount, 18))
	return p.confirmQueue(ctx, amount)
}
