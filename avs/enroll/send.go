package enroll

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/backoff"
)

// The polling interval grows from pollFirst, which suits a devnet that mines instantly, to pollLast.
const (
	pollFirst = 500 * time.Microsecond
	pollLast  = 2 * time.Second
)

// DefaultMaxFee is the highest fee per gas unless Config.MaxFee is set, in wei: 500 gwei.
var DefaultMaxFee = big.NewInt(500 * params.GWei)

// sender returns the transaction manager for one operation, or nil for a dry run.
func (o *Operator) sender(broadcast bool) *poster.Sender {
	switch {
	case !broadcast:
		return nil
	case o.cfg.Sender != nil:
		return o.cfg.Sender
	}
	signer := poster.Signer{Address: o.cfg.Wallet.Address, Sign: o.cfg.Wallet.Sign}
	return poster.NewSender(o.chain, signer, poster.SenderConfig{MaxFee: o.cfg.MaxFee, Note: func(message string) {
		o.cfg.Observe(Event{State: Waiting, Step: Step{Kind: Wait, Text: message}})
	}})
}

// planned returns a call that can only be sent with the account's nonce at the block on which the plan was made. It can
// therefore never follow a transaction that the plan did not see, and repeat that transaction's work.
func (o *Operator) planned() poster.Call {
	nonce := o.nonce
	return poster.Call{Nonce: &nonce}
}

// doStep executes a step of the plan and stores the result in it. call supplies the ID and the nonce of the
// transaction.
func (o *Operator) doStep(ctx context.Context, sender *poster.Sender, s *Step, call poster.Call) error {
	if s.Kind == Wait {
		return o.waitUntil(ctx, s)
	}
	if err := o.signRegistration(ctx, s); err != nil {
		return err
	}
	o.cfg.Observe(Event{State: Sending, Step: *s})
	call.To, call.Data = &s.To, s.Data
	call.OnSend = func(tx *types.Transaction) { s.Gas, s.Simulated = tx.Gas(), true }
	receipts, err := sender.Send(ctx, call)
	if err != nil {
		return err
	}
	receipt := receipts[0]
	s.Tx, s.Block, s.GasUsed = &receipt.TxHash, receipt.BlockNumber.Uint64(), receipt.GasUsed
	o.lastReceiptBlock = s.Block
	if s.Kind == BecomeOperator || s.Kind == UpdateMetadata {
		o.metadataURI = o.cfg.MetadataURI
	}
	o.cfg.Observe(Event{State: Done, Step: *s})
	return nil
}

// signRegistration adds the proof of possession to a RegisterKey step. It is the only part of a plan that needs the BLS
// key.
func (o *Operator) signRegistration(ctx context.Context, s *Step) error {
	if s.Kind != RegisterKey || len(s.Data) > 0 {
		return nil
	}
	signature, err := o.signPossession(ctx)
	if err != nil {
		return err
	}
	b := new(stepBuilder)
	b.call(s.Kind, s.To, KeyRegistrar.KeyRegistrarMetaData, "registerKey",
		[]any{o.cfg.operator(), KeyRegistrar.OperatorSet(o.setOf(0)), keyData(o.cfg.BLS.Public()), signature[:]},
		"%s", s.Text)
	if b.err != nil {
		return b.err
	}
	s.Data = b.steps[0].Data
	return nil
}

// waitUntil waits for the block that a Wait step specifies, and reports progress.
func (o *Operator) waitUntil(ctx context.Context, s *Step) error {
	if s.Until == 0 {
		return errors.New("the end of this wait is unknown until the previous step has been sent")
	}
	each := o.blockTime(ctx)
	for last, poll := uint64(0), backoff.New(pollFirst, pollLast); ; {
		head, err := o.chain.BlockNumber(ctx)
		if err != nil {
			return fmt.Errorf("read the latest block number: %w", err)
		}
		if head >= s.Until {
			s.Block, s.Blocks = head, 0
			o.cfg.Observe(Event{State: Done, Step: *s})
			return nil
		}
		if head != last {
			last = head
			o.cfg.Observe(Event{State: Waiting, Step: *s, Remaining: s.Until - head,
				Left: durationOf(s.Until-head, each)})
		}
		if err := poll.Wait(ctx); err != nil {
			return fmt.Errorf("%d blocks remain; run the command again to continue: %w", s.Until-head, err)
		}
	}
}
