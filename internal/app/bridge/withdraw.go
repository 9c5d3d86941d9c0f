package bridge

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/rollup"
)

// Move sends ETH to an account on a partner rollup, which receives it directly instead of through Ethereum.
func (s *Session) Move(ctx context.Context, chain uint64, to common.Address, wei *big.Int) error {
	id, block, err := s.burn(ctx, chain, to, wei)
	// Partner rollups build their blocks together, so the ETH arrives in the block with the same number.
	if err == nil && id != nil {
		s.Result.Steps = append(s.Result.Steps, Step{What: fmt.Sprintf("arrives on chain %d", chain), Block: block})
	}
	return err
}

// Withdraw moves ETH from the rollup to an account on Ethereum. It burns nothing unless the contract can pay it.
func (s *Session) Withdraw(ctx context.Context, to common.Address, wei *big.Int) error {
	s.plan.Next = "This transaction is for the rollup. After it is mined, take the id from its Sent event, and run " +
		"`espresso rollup withdraw --id ID …` from any account."
	id, block, err := s.burn(ctx, s.Bridge.Status.L1Chain, to, wei)
	if err != nil || id == nil {
		return err
	}
	s.Note(fmt.Sprintf("if this is interrupted, run the same command again, or continue with --id %s", id))
	err = s.claim(ctx, id, block)
	// The claim can revert, for example if another run with --id has completed the withdrawal in the meantime.
	if poster.Reverts(err) || errors.Is(err, poster.ErrReverted) {
		return s.OnRollup.Fail(ctx, fmt.Errorf(
			"%w\nTo retry this withdrawal, use --id %s. The same command would now start a new one", err, id))
	}
	return err
}

// CompleteWithdrawal makes the bridge contract pay for ETH that has already left the rollup. If that ETH moved to
// another rollup, that rollup's bridge contract is paid.
func (s *Session) CompleteWithdrawal(ctx context.Context, id *big.Int) error {
	block, err := s.Bridge.LeftIn(ctx, id)
	if err != nil {
		return err
	}
	return s.claim(ctx, id, block)
}

// burn sends ETH out of the rollup through its Outbox contract, and returns the withdrawal's id and block. The id is
// nil in a dry run.
func (s *Session) burn(ctx context.Context, chain uint64, to common.Address, wei *big.Int) (*big.Int, uint64, error) {
	receipt, err := s.send(ctx, s.OnRollup, transaction{
		what:  "leaves the rollup",
		value: wei,
		encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
			// checkPayable is called inside encode, so that it is skipped when an interrupted run that has already
			// burned the ETH is resumed.
			if chain == s.Bridge.Status.L1Chain {
				if err := s.checkPayable(ctx, to, wei); err != nil {
					return nil, err
				}
			}
			return s.Bridge.Outbox.Send(opts, new(big.Int).SetUint64(chain), to)
		},
	})
	if err != nil || receipt == nil {
		return nil, 0, err
	}
	sent, err := s.Bridge.Left(receipt)
	if err != nil {
		return nil, 0, err
	}
	s.Result.ID = (*hexutil.Big)(sent.Id)
	return sent.Id, receipt.BlockNumber.Uint64(), nil
}

// claim waits until the contract has an irreversible state root at or after a withdrawal's block, and submits the proof
// of the withdrawal.
func (s *Session) claim(ctx context.Context, id *big.Int, block uint64) error {
	number, err := s.awaitSettledRoot(ctx, block)
	if err != nil {
		return err
	}
	if _, err := s.Bridge.Final(ctx, number); err != nil {
		return fmt.Errorf("wait for the rollup node to reach block %d: %w", number, err)
	}
	exit, err := rollup.ProveExit(ctx, s.Bridge.Node.Client(), id, number)
	if err != nil {
		return err
	}
	_, err = s.send(ctx, s.OnL1, transaction{
		what: "withdrawal on Ethereum",
		name: fmt.Sprint("withdrawal ", id),
		encode: func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
			return s.Contract.shared.Withdraw(opts, exit.ID, exit.To, exit.AmountGwei, exit.Block, exit.Account,
				exit.Slot)
		},
	})
	return err
}

// awaitSettledRoot returns a rollup block, not before the given one, whose root the contract accepted long enough ago
// for withdrawals to use it.
func (s *Session) awaitSettledRoot(ctx context.Context, block uint64) (number uint64, err error) {
	for {
		var exitsFrom uint64
		if err := s.wait("operators attest to the state", func() (uint64, error) {
			number, exitsFrom, err = s.Bridge.Accepted(ctx, block)
			return number, err
		}); err != nil {
			return 0, err
		}
		if err := s.wait("the exit delay ends", func() (uint64, error) {
			return exitsFrom, s.Bridge.Reached(ctx, exitsFrom)
		}); err != nil {
			return 0, err
		}
		root, err := s.Contract.shared.Roots(at(ctx), number)
		if err != nil {
			return 0, fmt.Errorf("read the state root of block %d: %w", number, err)
		}
		if root.StateRoot != (common.Hash{}) && root.ExitsFrom.Uint64() <= exitsFrom {
			return number, nil
		}
		s.Note(fmt.Sprintf("the attesters retracted the state root of block %d; waiting for another one", number))
	}
}
