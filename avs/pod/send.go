package pod

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/simulate"
	"github.com/espresso-avs/espresso/internal/backoff"
)

// The polling interval grows from the first value, which suits a devnet, to the last, which suits a public chain.
const (
	pollFirst = time.Millisecond
	pollLast  = 2 * time.Second
)

// poll calls check until it returns true or an error, or until ctx ends.
func poll(ctx context.Context, check func() (bool, error)) error {
	for interval := backoff.New(pollFirst, pollLast); ; {
		if done, err := check(); done || err != nil {
			return err
		}
		if err := interval.Wait(ctx); err != nil {
			return err
		}
	}
}

// begin starts an operation. It returns the transaction manager for that operation, or nil for a dry run. It first
// completes the account's pending transactions, because a plan that ignores them could repeat their work.
func (p *Pod) begin(ctx context.Context, send bool) (*poster.Sender, error) {
	if !send {
		return nil, nil //nolint:nilnil // a nil Sender means a dry run
	}
	sender := p.cfg.Sender
	if sender == nil {
		if p.cfg.Wallet.Sign == nil {
			return nil, errors.New("this account cannot sign: provide its keystore")
		}
		sender = poster.NewSender(p.chain, poster.Signer{Address: p.cfg.Wallet.Address, Sign: p.cfg.Wallet.Sign},
			poster.SenderConfig{MaxFee: p.cfg.MaxFee, Note: p.cfg.Notify})
	}
	if err := sender.Settle(ctx); err != nil {
		return nil, err
	}
	return sender, p.refresh(ctx)
}

// beginWithPod is like begin, for an operation that needs an existing pod.
func (p *Pod) beginWithPod(ctx context.Context, send bool) (*poster.Sender, error) {
	sender, err := p.begin(ctx, send)
	if err != nil {
		return nil, err
	}
	return sender, p.needPod()
}

// execute simulates the steps, and sends them unless sender is nil. If id is not empty, it skips steps that an
// interrupted run executed under that id.
func (p *Pod) execute(ctx context.Context, sender *poster.Sender, b *builder, id string) ([]Step, error) {
	steps, err := p.simulate(ctx, b)
	if err != nil {
		return steps, err
	}
	return p.sendAll(ctx, sender, steps, id)
}

// simulate returns the steps collected in b, with their gas. It returns an error if one would revert, or if the account
// cannot pay the ETH that they transfer.
func (p *Pod) simulate(ctx context.Context, b *builder) ([]Step, error) {
	if b.err != nil || len(b.steps) == 0 {
		return nil, b.err
	}
	steps := b.steps
	calls := make([]ethereum.CallMsg, len(steps))
	for i, s := range steps {
		calls[i] = ethereum.CallMsg{From: p.cfg.Wallet.Address, To: &s.To, Data: s.Data, Value: s.Value.Int()}
	}
	gas, err := simulate.Run(ctx, p.chain, calls)
	for i := range gas {
		steps[i].Gas, steps[i].Simulated = gas[i], true
	}
	if err := p.checkFunds(ctx, steps); err != nil { // missing funds also make a simulation fail, with a worse message
		return steps, err
	}
	var revert *simulate.Refusal
	if errors.As(err, &revert) {
		return steps, refused("%s would revert: %v", steps[revert.Call].Text, revert.Reason)
	}
	return steps, err
}

// checkFunds returns an error if the steps transfer ETH and the account cannot pay for all of them.
func (p *Pod) checkFunds(ctx context.Context, steps []Step) error {
	calls, transfers := make([]poster.Call, len(steps)), false
	for i := range steps {
		calls[i] = steps[i].call()
		transfers = transfers || calls[i].Value.Sign() > 0
	}
	if !transfers {
		return nil
	}
	code, err := p.chain.CodeAt(ctx, p.cfg.Wallet.Address, nil)
	if err != nil {
		return fmt.Errorf("read the code of %s: %w", p.cfg.Wallet.Address, err)
	}
	if _, delegated := types.ParseDelegation(code); len(code) == 0 || delegated { // a multisig does not pay for gas
		for i := range calls {
			calls[i].Gas = steps[i].Gas + p.spareGas(&steps[i])
		}
	}
	return poster.CheckFunds(ctx, p.chain, p.cfg.Wallet.Address, calls)
}

// sendAll sends the steps in order unless sender is nil, and returns those that succeeded. If id is not empty, a step
// that an interrupted run already executed under that id is not sent again.
func (p *Pod) sendAll(ctx context.Context, sender *poster.Sender, steps []Step, id string) ([]Step, error) {
	if sender == nil {
		return steps, nil
	}
	for i := range steps {
		call := steps[i].call()
		if id != "" {
			call.ID = fmt.Sprint(id, " ", i)
		}
		if err := p.send(ctx, sender, &steps[i], call); err != nil {
			return steps[:i], err
		}
	}
	return steps, nil
}

// send sends the call of one step, and records the receipt in the step.
func (p *Pod) send(ctx context.Context, sender *poster.Sender, s *Step, call poster.Call) error {
	p.cfg.Observe(Event{*s})
	call.Gas = p.gasLimit(ctx, s)
	receipts, err := sender.Send(ctx, call)
	if err != nil {
		return fmt.Errorf("%s: %w", s.Text, err)
	}
	r := receipts[0]
	s.Tx, s.Block, s.GasUsed = &r.TxHash, r.BlockNumber.Uint64(), r.GasUsed
	p.last = max(p.last, s.Block)
	p.cfg.Observe(Event{*s})
	return nil
}

func (s *Step) call() poster.Call {
	return poster.Call{To: &s.To, Data: s.Data, Value: s.Value.Int()}
}

// AwaitNext waits for the block after the one with the pod's last transaction. Only that block's beacon root can prove
// the transaction's effect on the beacon chain.
func (p *Pod) AwaitNext(ctx context.Context) error {
	return poll(ctx, func() (bool, error) {
		head, err := p.chain.BlockNumber(ctx)
		// An RPC error is ignored and the poll repeats, because the pod's transaction has already succeeded.
		return err == nil && head > p.last, nil
	})
}
