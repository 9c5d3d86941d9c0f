package main

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/rollup"
)

// receiver is --to or the own account.
func (x *crossing) receiver() (common.Address, error) {
	return addressFlag(x.Context, "to", x.wallet.Address)
}

// enter waits for the rollup to do what stands in the inbox.
func (x *crossing) enter(receipt *gethtypes.Receipt) error {
	return x.wait("arrives on the rollup", func() (uint64, error) { return x.Entered(x.Context.Context, receipt) })
}

func (x *crossing) deposit() error {
	wei, err := ethers(x.Context, "amount")
	if err != nil {
		return err
	}
	to, err := x.receiver()
	if err != nil {
		return err
	}
	deposit := func(o *bind.TransactOpts) (*gethtypes.Transaction, error) { return x.Rollup.Deposit(o, to) }
	receipt, err := x.send("deposit on Ethereum", x.onL1, wei, deposit)
	if err != nil || receipt == nil {
		return err
	}
	return x.enter(receipt)
}

func (x *crossing) force() error {
	// A second run must not sign a new transfer, which would have the next nonce once the first one is executed.
	tx, err := poster.Plan(x.Context.Context, x.onL1.sender, "forced transaction", x.forcedTransaction)
	if err != nil {
		return err
	}
	raw, err := tx.MarshalBinary()
	if err != nil {
		return err
	}
	receipt, err := x.send("into the inbox on Ethereum", x.onL1, nil,
		func(o *bind.TransactOpts) (*gethtypes.Transaction, error) { return x.Rollup.Force(o, raw) })
	if err != nil || receipt == nil {
		return err
	}
	if err := x.enter(receipt); err != nil {
		return err
	}
	done, err := x.Node.TransactionReceipt(x.Context.Context, tx.Hash())
	switch {
	case errors.Is(err, ethereum.NotFound):
		return x.onL1.fail(x.Context.Context, fmt.Errorf(
			"transaction %s had its turn and was invalid: look at its nonce and at the account's ether", tx.Hash()))
	case err == nil && done.Status != gethtypes.ReceiptStatusSuccessful:
		return x.onL1.fail(x.Context.Context,
			fmt.Errorf("transaction %s was executed in block %s and failed", tx.Hash(), done.BlockNumber))
	}
	return err
}

// forcedTransaction is --transaction, or a transfer.
func (x *crossing) forcedTransaction() (*gethtypes.Transaction, error) {
	if text := x.String("transaction"); text != "" {
		tx, raw := new(gethtypes.Transaction), common.FromHex(text)
		if err := tx.UnmarshalBinary(raw); err != nil {
			return nil, fmt.Errorf("--transaction: %w", err)
		}
		return tx, nil
	}
	if x.String("amount") == "" {
		return nil, errors.New("--amount is missing, or --transaction: what to execute")
	}
	wei, err := ethers(x.Context, "amount")
	if err != nil {
		return nil, err
	}
	to, err := x.receiver()
	if err != nil {
		return nil, err
	}
	tx, err := rollup.NewForcedTransfer(x.Context.Context, x.Node, x.wallet.Address, to, wei)
	if err != nil || !broadcast(x.Context) {
		return tx, err
	}
	return x.wallet.Sign(x.Context.Context, tx.ChainId(), tx)
}

// leave sends ether through the Outbox. The number is nil in a dry run.
func (x *crossing) leave(chain uint64) (id *big.Int, block uint64, err error) {
	wei, err := ethers(x.Context, "amount")
	if err != nil {
		return nil, 0, err
	}
	to, err := x.receiver()
	if err != nil {
		return nil, 0, err
	}
	leave := func(o *bind.TransactOpts) (*gethtypes.Transaction, error) {
		return x.Outbox.Send(o, new(big.Int).SetUint64(chain), to)
	}
	receipt, err := x.send("leaves the rollup", x.onRollup, wei, leave)
	if err != nil || receipt == nil {
		return nil, 0, err
	}
	sent, err := x.Left(receipt)
	if err != nil {
		return nil, 0, err
	}
	x.out.ID = (*hexutil.Big)(sent.Id)
	return sent.Id, receipt.BlockNumber.Uint64(), nil
}

func (x *crossing) move() error {
	_, block, err := x.leave(x.Uint64("to-chain"))
	if err == nil && block > 0 {
		x.out.Steps = append(x.out.Steps, crossingStep{What: fmt.Sprintf("arrives on chain %d", x.Uint64("to-chain")),
			Block: block}) // partners have their blocks together
	}
	return err
}

func (x *crossing) withdraw() error {
	var (
		id    *big.Int
		block uint64
		err   error
	)
	switch text := x.String("id"); {
	case text != "" && x.String("amount") != "":
		return errors.New("--id goes on with what left before, --amount begins: choose one")
	case text != "":
		var ok bool
		if id, ok = new(big.Int).SetString(text, 0); !ok {
			return fmt.Errorf("--id: %q is no number", text)
		}
	case x.String("amount") == "":
		return errors.New("--amount is missing, or --id")
	default:
		if id, block, err = x.leave(x.Status.L1Chain); err != nil || id == nil {
			return err
		}
		note(x.Context, "if this is interrupted, run the same command again, or go on with --id %s\n", id)
	}
	exit, err := x.provableExit(id, block)
	if err != nil {
		return err
	}
	_, err = x.sendNamed(fmt.Sprint("withdrawal ", id), "withdrawal on Ethereum", x.onL1, nil,
		func(o *bind.TransactOpts) (*gethtypes.Transaction, error) {
			return x.Rollup.Withdraw(o, exit.ID, exit.To, exit.AmountGwei, exit.Block, exit.Account, exit.Slot)
		})
	// This happens, for example, if a run with --id has completed the withdrawal in the meantime.
	if (poster.Reverts(err) || errors.Is(err, poster.ErrReverted)) && x.String("id") == "" {
		return x.onRollup.fail(x.Context.Context, fmt.Errorf(
			"%w\nTo retry this withdrawal, use --id %s. The same command would now start a new one", err, id))
	}
	return err
}

// provableExit waits until Ethereum pays ether that left the rollup in a block; zero: look for it.
func (x *crossing) provableExit(id *big.Int, block uint64) (exit *rollup.Exit, err error) {
	ctx := x.Context.Context
	if block == 0 {
		if block, err = x.LeftIn(ctx, id); err != nil {
			return nil, err
		}
	}
	number, exitsFrom := uint64(0), uint64(0)
	if err := x.wait("operators attest to the state", func() (uint64, error) {
		number, exitsFrom, err = x.Accepted(ctx, block)
		return number, err
	}); err != nil {
		return nil, err
	}
	if err := x.wait("the exit delay ends", func() (uint64, error) {
		return exitsFrom, x.Reached(ctx, exitsFrom)
	}); err != nil {
		return nil, err
	}
	return rollup.ProveExit(ctx, x.Node.Client(), id, number)
}

func (x *crossing) attest() error {
	return daemon.WithAccountHealth(x.Context.Context, x.String("listen"), x.L1, x.wallet.Address,
		func(ctx context.Context, report func(error)) error { // a failed round ends the command
			x.Context.Context = ctx
			return x.attestRounds(ctx, report)
		})
}

func (x *crossing) attestRounds(ctx context.Context, report func(error)) error {
	operator, err := addressFlag(x.Context, "operator", x.wallet.Address)
	if err != nil {
		return err
	}
	for last := uint64(0); ; {
		state, err := poster.Plan(ctx, x.onL1.sender, "state", func() (*gethtypes.Header, error) {
			defer reportStalledRollup(report)()
			return x.Final(ctx, last+1)
		})
		if err != nil {
			return err
		}
		last = state.Number.Uint64()
		if _, err := x.send(fmt.Sprintf("attest to block %d", last), x.onL1, nil,
			func(o *bind.TransactOpts) (*gethtypes.Transaction, error) {
				return x.Rollup.Attest(o, operator, last, state.Root)
			}); err != nil {
			return err
		}
		if !x.IsSet("every") || !broadcast(x.Context) {
			return nil
		}
		if err := x.onL1.sender.Finish(ctx); err != nil {
			return err
		}
		x.out.Steps = nil
		if clock.Sleep(ctx, x.Duration("every")) != nil {
			return nil
		}
	}
}
