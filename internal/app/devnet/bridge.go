package devnet

import (
	"context"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/rollup"
)

// openBridge connects to a rollup node, and waits until the node has a block.
func (d *Network) openBridge(ctx context.Context, name string) (*rollup.Bridge, error) {
	node, err := d.rollupClient(ctx, name)
	if err != nil {
		return nil, err
	}
	b, err := rollup.OpenBridge(ctx, node, d.l1.Client())
	if err != nil {
		node.Close()
	}
	return b, err
}

// runBridge deposits 1 ETH into the rollup and withdraws 1 ETH from it.
func (d *Network) runBridge(ctx context.Context, b *rollup.Bridge) error {
	ctx, cancel := context.WithTimeout(ctx, 2*d.waitTimeout())
	defer cancel()
	signer, err := d.l1.Signer(accountDeployer)
	if err != nil {
		return err
	}
	began, recipient := time.Now(), common.BigToAddress(big.NewInt(time.Now().UnixNano()))
	signer.Context, signer.Value = ctx, big.NewInt(params.Ether)
	tx, err := b.Rollup.Deposit(signer, recipient)
	if err != nil {
		return fmt.Errorf("deposit into the rollup: %w", revert.Explain(err))
	}
	receipt, err := rollup.Mined(ctx, d.l1.Client(), tx)
	if err != nil {
		return err
	}
	if _, err := b.Entered(ctx, receipt); err != nil {
		return err
	}
	there := time.Since(began)
	if balance, err := b.Node.BalanceAt(ctx, recipient, nil); err != nil || balance.Cmp(signer.Value) != 0 {
		return fmt.Errorf("a deposit of 1 ETH credited %s wei on the rollup: %w", balance, err)
	}
	if err := d.withdrawFromRollup(ctx, b, recipient); err != nil {
		return fmt.Errorf("withdraw from the rollup: %w", err)
	}
	d.events.emit("bridge", map[string]any{"deposit_ms": there.Milliseconds(),
		"exit_ms": (time.Since(began) - there).Milliseconds()},
		"bridge: a deposit of 1 ETH took %.1f s, and a withdrawal of 1 ETH took %.1f s",
		there.Seconds(), (time.Since(began) - there).Seconds())
	return nil
}

// sendToOutbox sends 1 ETH from the devnet's spare account to another chain, through the rollup's Outbox contract.
func (d *Network) sendToOutbox(ctx context.Context, b *rollup.Bridge, chain uint64,
	to common.Address) (*gethtypes.Receipt, error) {
	sender, err := bind.NewKeyedTransactorWithChainID(d.account(accountSpare),
		new(big.Int).SetUint64(b.Status.ChainID))
	if err != nil {
		return nil, err
	}
	sender.Context, sender.Value = ctx, big.NewInt(params.Ether)
	tx, err := b.Outbox.Send(sender, new(big.Int).SetUint64(chain), to)
	if err != nil {
		return nil, err
	}
	return rollup.Mined(ctx, b.Node, tx)
}

// withdrawFromRollup sends 1 ETH from the rollup to L1, and claims it there once a state root covers it.
func (d *Network) withdrawFromRollup(ctx context.Context, b *rollup.Bridge, to common.Address) error {
	receipt, err := d.sendToOutbox(ctx, b, d.l1.ChainID(), to)
	if err != nil {
		return err
	}
	sent, err := b.Left(receipt)
	if err != nil {
		return err
	}
	block, exitsFrom, err := b.Accepted(ctx, receipt.BlockNumber.Uint64())
	if err == nil {
		err = b.Reached(ctx, exitsFrom)
	}
	if err != nil {
		return err
	}
	exit, err := rollup.ProveExit(ctx, b.Node.Client(), sent.Id, block)
	if err != nil {
		return err
	}
	signer, err := d.l1.Signer(accountDeployer)
	if err != nil {
		return err
	}
	signer.Context = ctx
	if err := d.sendAndWait(ctx, "withdraw from the rollup", func() (*gethtypes.Transaction, error) {
		return b.Rollup.Withdraw(signer, exit.ID, exit.To, exit.AmountGwei, exit.Block, exit.Account, exit.Slot)
	}); err != nil {
		return err
	}
	if balance, err := d.l1.Client().BalanceAt(ctx, to, nil); err != nil ||
		balance.Cmp(big.NewInt(params.Ether)) != 0 {
		return fmt.Errorf("%s received %s wei on Ethereum instead of 1 ETH: %w", to, balance, err)
	}
	return nil
}

// outageTime returns the time without a sequencer checkpoint after which the rollup builds blocks from L1 deposits and
// forced transactions alone.
func (d *Network) outageTime() time.Duration { return time.Duration(d.outageBlocks) * d.cfg.BlockTime }

// forceTransfer sends a rollup transfer of 1 ETH to the inbox on Ethereum only. It returns the number of the rollup
// block that executed it.
func (d *Network) forceTransfer(ctx context.Context, b *rollup.Bridge, account int) (*big.Int, error) {
	ctx, cancel := context.WithTimeout(ctx, d.waitTimeout()+2*d.outageTime())
	defer cancel()
	tx, err := d.signTransfer(ctx, b.Node, account, rollup.NewForcedTransfer)
	if err != nil {
		return nil, err
	}
	raw, err := tx.MarshalBinary()
	if err != nil {
		return nil, err
	}
	signer, err := d.l1.Signer(accountDeployer)
	if err != nil {
		return nil, err
	}
	signer.Context = ctx
	if err := d.sendAndWait(ctx, "force a transaction", func() (*gethtypes.Transaction, error) {
		return b.Rollup.Force(signer, raw)
	}); err != nil {
		return nil, err
	}
	receipt, err := rollup.Mined(ctx, b.Node, tx)
	if err != nil {
		return nil, err
	}
	return receipt.BlockNumber, nil
}

// signTransfer signs the account's next rollup transaction, which sends 1 ETH to a test account.
func (d *Network) signTransfer(ctx context.Context, node *ethclient.Client, account int,
	prepare func(context.Context, *ethclient.Client, common.Address, common.Address, *big.Int) (*gethtypes.Transaction,
		error)) (*gethtypes.Transaction, error) {
	from := d.l1.Account(account)
	tx, err := prepare(ctx, node, from.Address, testAccounts[1].Address, big.NewInt(params.Ether))
	if err != nil {
		return nil, err
	}
	return gethtypes.SignTx(tx, gethtypes.LatestSignerForChainID(tx.ChainId()), from.Key)
}
