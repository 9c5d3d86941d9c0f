package pod

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyBase"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/revert"
)

// Withdrawal is a withdrawal of native ETH in EigenLayer's queue. One that another tool has queued may also contain
// tokens, which are paid together with the ETH.
type Withdrawal struct {
	Wei   *Wei   `json:"wei"`         // The current amount, which can be slashed until Ready.
	Ready uint64 `json:"ready_block"` // first block in which it can be completed

	call DelegationManager.IDelegationManagerTypesWithdrawal
}

// withdrawals returns the owner's queued withdrawals that contain native ETH.
func (p *Pod) withdrawals(opts *bind.CallOpts) (out []Withdrawal, err error) {
	queued, err := p.delegation.GetQueuedWithdrawals(opts, p.cfg.Owner)
	if err != nil {
		return nil, fmt.Errorf("read the queued withdrawals: %w", revert.Explain(err))
	}
	delay, err := p.delegation.MinWithdrawalDelayBlocks(opts)
	if err != nil {
		return nil, fmt.Errorf("read the withdrawal delay: %w", revert.Explain(err))
	}
	for i, w := range queued.Withdrawals {
		if !slices.Contains(w.Strategies, Strategy) {
			continue
		}
		wei := new(big.Int)
		for j, strategy := range w.Strategies {
			if strategy == Strategy {
				wei.Add(wei, queued.Shares[i][j])
			}
		}
		out = append(out, Withdrawal{(*Wei)(wei), uint64(w.StartBlock) + uint64(delay) + 1, w})
	}
	return out, nil
}

// Withdraw completes the queued withdrawals whose delay has passed, and queues a withdrawal of amount. A nil amount
// queues nothing, and an amount above the restaked balance queues all of it. Queued ETH no longer counts as stake, but
// can be slashed until the delay has passed.
//
// If amount is nil or zero and the pod cannot pay every withdrawal that is due, Withdraw pays those that it can, and
// returns their steps together with ErrRefused.
func (p *Pod) Withdraw(ctx context.Context, amount *big.Int, send bool) ([]Step, error) {
	sender, err := p.beginWithPod(ctx, send)
	if err != nil {
		return nil, err
	}
	head, err := p.chain.BlockNumber(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the newest block number: %w", err)
	}
	if amount != nil && amount.Sign() <= 0 {
		amount = nil
	}
	steps, err := poster.Plan(ctx, sender, "withdraw", func() ([]Step, error) {
		return p.planWithdrawal(ctx, head, amount)
	})
	if err != nil {
		return steps, err
	}
	if steps, err = p.sendAll(ctx, sender, steps, "withdraw"); err != nil || !send || amount != nil {
		return steps, err
	}
	left := new(builder)
	if err = p.planCompletion(ctx, left, head); err == nil && len(left.steps) > 0 {
		err = refused("the interrupted run is complete, but another withdrawal is due: run the command again")
	}
	if errors.Is(err, ErrRefused) { // The next run must make a new plan instead of resuming this one.
		err = errors.Join(err, sender.Finish(ctx))
	}
	return steps, err
}

func (p *Pod) planWithdrawal(ctx context.Context, head uint64, amount *big.Int) ([]Step, error) {
	b := new(builder)
	short := p.planCompletion(ctx, b, head)
	if short != nil && !errors.Is(short, ErrRefused) {
		return nil, short
	}
	if amount != nil {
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

// planCompletion adds a step for each withdrawal that is due in block head and that the pod can pay. It returns
// ErrRefused if that leaves one unpaid. The next block does not count, because nodes estimate gas at the newest one.
func (p *Pod) planCompletion(ctx context.Context, b *builder, head uint64) error {
	// A provider that lags must not show a withdrawal that this program has already completed.
	opts := &bind.CallOpts{Context: ctx, BlockNumber: new(big.Int).SetUint64(max(head, p.last))}
	waiting, err := p.withdrawals(opts)
	if err != nil {
		return err
	}
	free, err := p.pod.WithdrawableRestakedExecutionLayerGwei(opts)
	if err != nil {
		return fmt.Errorf("read the pod's withdrawable balance: %w", revert.Explain(err))
	}
	var unpaid *Wei
	for _, w := range waiting {
		gwei := new(big.Int).Div(w.Wei.Int(), big.NewInt(1e9)).Uint64() // The pod rounds down.
		switch {
		case w.Ready > head:
		case gwei > free:
			unpaid = cmp.Or(unpaid, w.Wei)
		default:
			free -= gwei
			if err := p.addCompletion(ctx, b, &w); err != nil {
				return err
			}
		}
	}
	if unpaid != nil {
		return refused("a withdrawal of %s ETH is due, but the pod can only pay %s ETH of it: exit a validator "+
			"(`espresso operator pod exit`), and make a checkpoint once its ETH has arrived",
			enroll.FormatUnits(unpaid.Int(), 18), ether(free))
	}
	return nil
}

func (p *Pod) addCompletion(ctx context.Context, b *builder, w *Withdrawal) error {
	tokens, also := make([]common.Address, len(w.call.Strategies)), ""
	for i, address := range w.call.Strategies {
		if address == Strategy {
			continue
		}
		strategy, err := StrategyBase.NewStrategyBaseCaller(address, p.chain)
		if err != nil {
			return err
		}
		if tokens[i], err = strategy.UnderlyingToken(&bind.CallOpts{Context: ctx}); err != nil {
			return fmt.Errorf("read the token of strategy %s: %w", address, revert.Explain(err))
		}
		also = ", together with the tokens in the same withdrawal"
	}
	b.call(Complete, p.cfg.Deployment.DelegationManager, DelegationManager.DelegationManagerMetaData, nil,
		"completeQueuedWithdrawal", []any{w.call, tokens, true}, "pay %s ETH out to %s%s",
		enroll.FormatUnits(w.Wei.Int(), 18), p.cfg.Owner, also)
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
