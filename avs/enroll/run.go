package enroll

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/eth/position"
)

// planner adds the steps that lead from a state to an operation's goal. It is called again after each step.
type planner func(b *stepBuilder, v *chainState)

// run performs the first missing step until none remains, and returns the steps that it has performed. If broadcast is
// false, it only returns the simulated plan.
func (o *Operator) run(ctx context.Context, broadcast bool, plan planner) ([]Step, error) {
	var done []Step
	sender := o.sender(broadcast)
	for retry, first := backoff.New(pollFirst, pollLast), true; ; first = false {
		if err := sender.Settle(ctx); err != nil {
			return done, err
		}
		v, err := o.readState(ctx)
		if err != nil {
			return done, err
		}
		b := new(stepBuilder)
		if plan(b, v); b.err == nil && first {
			b.err = o.present(ctx, b, broadcast)
		}
		switch n := len(done); {
		case !broadcast:
			return b.steps, b.err
		case b.err != nil || len(b.steps) == 0:
			return done, b.err
		case n > 0 && repeats(b.steps[0], done[n-1]):
			return done, fmt.Errorf("%q was mined, but the chain does not show its effect: check that no other "+
				"program uses the account, and that the RPC's nodes are in sync", b.steps[0].Kind)
		}
		next := b.steps[0]
		err = o.doStep(ctx, sender, &next, o.planned())
		if errors.Is(err, poster.ErrNonceUsed) {
			if err := retry.Wait(ctx); err != nil {
				return done, err
			}
			continue
		}
		if err != nil {
			return done, fmt.Errorf("%s: %w", next.Text, err)
		}
		done = append(done, next)
		retry.Reset()
	}
}

// repeats reports whether the next step would do the work of the previous one again. Two deallocations can follow each
// other, because a delay may end between them.
func repeats(next, previous Step) bool {
	return next.Kind == previous.Kind && next.Kind != Wait &&
		(next.Kind != Deallocate || bytes.Equal(next.Data, previous.Data))
}

// present reports the notes of an operation's first plan. It simulates a dry run. Otherwise, it returns an error if the
// plan should not be started.
func (o *Operator) present(ctx context.Context, b *stepBuilder, broadcast bool) error {
	for _, note := range b.notes {
		o.cfg.Notify(note)
	}
	if !broadcast {
		if b.warning != "" {
			o.cfg.Notify("warning: " + b.warning)
		}
		return o.finishPlan(ctx, b.steps)
	}
	if err := o.checkWholePlan(ctx, slices.Clone(b.steps)); err != nil || b.warning == "" {
		return err
	}
	return o.cfg.ConfirmDefault(b.warning)
}

// finishPlan adds the proof of possession, so that the steps can be sent by another tool, and then simulates them.
func (o *Operator) finishPlan(ctx context.Context, steps []Step) error {
	for i := range steps {
		if err := o.signRegistration(ctx, &steps[i]); err != nil {
			return fmt.Errorf("%s: %w", steps[i].Text, err)
		}
	}
	return o.simulate(ctx, steps)
}

// checkWholePlan returns an error if a plan would stop halfway, because a step reverts or the account runs out of ETH.
// It accepts what it cannot check, because each transaction is checked again when it is sent.
func (o *Operator) checkWholePlan(ctx context.Context, steps []Step) error {
	if len(steps) < 2 {
		return nil
	}
	if err := o.finishPlan(ctx, steps); err != nil {
		// The simulation uses the latest block. If the plan is based on an older one, it is about to be replaced.
		if nonce, nonceErr := o.chain.NonceAt(ctx, o.cfg.Wallet.Address, nil); nonceErr == nil && nonce != o.nonce {
			return nil
		}
		return err
	}
	cost := new(big.Int)
	for _, s := range steps {
		if s.Simulated {
			cost.Add(cost, new(big.Int).SetUint64(s.Gas))
		}
	}
	price, priceErr := o.chain.SuggestGasPrice(ctx)
	balance, balanceErr := o.chain.BalanceAt(ctx, o.cfg.Wallet.Address, nil)
	if errors.Join(priceErr, balanceErr) != nil || balance.Cmp(cost.Mul(cost, price)) >= 0 {
		return nil
	}
	return fmt.Errorf("%w: account %s has %s and needs about %s for all steps; send it more ETH",
		poster.ErrInsufficientFunds, o.cfg.Wallet.Address, position.Ether.Format(balance), position.Ether.Format(cost))
}
