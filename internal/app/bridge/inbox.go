package bridge

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/rollup"
)

// Deposit moves ETH from Ethereum to an account on the rollup, and waits until it has arrived.
func (s *Session) Deposit(ctx context.Context, to common.Address, wei *big.Int) error {
	receipt, err := s.send(ctx, s.OnL1, transaction{
		what:  "deposit on Ethereum",
		value: wei,
		encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
			// Without a quorum of attesters, the older Rollup contract would accept the deposit but could not pay it
			// out again.
			if err := s.Contract.checkQuorum(ctx); err != nil {
				return nil, err
			}
			return s.Contract.shared.Deposit(opts, to)
		},
	})
	if err != nil || receipt == nil {
		return err
	}
	return s.awaitEntry(ctx, receipt)
}

// ForceTransfer signs a rollup transfer from the session's account, and submits it through Ethereum like Force, so that
// the sequencer cannot censor it.
func (s *Session) ForceTransfer(ctx context.Context, to common.Address, wei *big.Int) error {
	// A second run must not sign a new transfer, which would have the next nonce once the first one is executed.
	tx, err := poster.Plan(ctx, s.OnL1.Sender, "forced transaction", func() (*gethtypes.Transaction, error) {
		tx, err := rollup.NewForcedTransfer(ctx, s.Bridge.Node, s.Signer.Address, to, wei)
		if err != nil || s.OnL1.Sender == nil {
			return tx, err
		}
		return s.Signer.Sign(ctx, tx.ChainId(), tx)
	})
	if err != nil {
		return err
	}
	return s.Force(ctx, tx)
}

// Force submits a signed rollup transaction through the inbox on Ethereum, and waits until it has been executed.
func (s *Session) Force(ctx context.Context, tx *gethtypes.Transaction) error {
	raw, err := tx.MarshalBinary()
	if err != nil {
		return err
	}
	receipt, err := s.send(ctx, s.OnL1, transaction{
		what: "into the inbox on Ethereum",
		encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
			return s.Contract.shared.Force(opts, raw)
		},
	})
	if err != nil || receipt == nil {
		return err
	}
	if err := s.awaitEntry(ctx, receipt); err != nil {
		return err
	}
	done, err := s.Bridge.Node.TransactionReceipt(ctx, tx.Hash())
	switch {
	case errors.Is(err, ethereum.NotFound):
		return s.OnL1.Fail(ctx, fmt.Errorf(
			"the rollup skipped transaction %s because it was invalid: check its nonce and the account's balance",
			tx.Hash()))
	case err == nil && done.Status != gethtypes.ReceiptStatusSuccessful:
		return s.OnL1.Fail(ctx,
			fmt.Errorf("transaction %s was executed in block %s and failed", tx.Hash(), done.BlockNumber))
	}
	return err
}

// awaitEntry waits until the rollup has processed the deposit or forced transaction that an L1 transaction submitted.
func (s *Session) awaitEntry(ctx context.Context, receipt *gethtypes.Receipt) error {
	return s.wait("arrives on the rollup", func() (uint64, error) { return s.Bridge.Entered(ctx, receipt) })
}
