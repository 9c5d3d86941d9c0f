package devnet

import (
	"context"
	"fmt"
	"slices"
	"time"

	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/rollup"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// leaveOutAccount makes an operator forget whatever the censored account signed for the rollup, and all that came with
// it.
func (d *Network) leaveOutAccount(o *operator.Dependencies) {
	hated := d.l1.Account(accountCensored).Address
	o.LeavesOut = func(tx payload.Transaction) bool {
		return tx.Namespace == rollupChain && slices.ContainsFunc(derive.Decode(tx.Data),
			func(tx *gethtypes.Transaction) bool {
				from, err := gethtypes.Sender(gethtypes.LatestSignerForChainID(tx.ChainId()), tx)
				return err == nil && from == hated
			})
	}
}

// accountCensored is the one whose transactions all operators leave out.
const accountCensored = accountSpare + 2

// playCensor shows that the sequencer does not execute the censored account's transaction, that Ethereum does by the
// deadline, and that others go on meanwhile.
func (d *Network) playCensor(ctx context.Context) error {
	b, err := d.openBridge(ctx, "rollup")
	if err != nil {
		return err
	}
	defer b.Node.Close()
	tx, err := d.signTransfer(ctx, b.Node, accountCensored, rollup.NewTransfer)
	if err == nil {
		err = b.Node.SendTransaction(ctx, tx)
	}
	if err != nil {
		return fmt.Errorf("a transfer of the censored account: %w", err)
	}
	if _, err := d.transferOnRollup(ctx, b.Node); err != nil {
		return fmt.Errorf("a transfer of somebody else, submitted with it: %w", err)
	}
	if _, err := b.Node.TransactionReceipt(ctx, tx.Hash()); err == nil {
		return fmt.Errorf("transaction %s was executed: the operators did not leave it out", tx.Hash())
	}
	began := time.Now()
	block, err := d.forceTransfer(ctx, b, accountCensored)
	if err != nil {
		return fmt.Errorf("a censored transaction through Ethereum: %w", err)
	}
	d.events.tell("uncensored", map[string]any{"transaction": tx.Hash(), "block": block,
		"took_ms": time.Since(began).Milliseconds()},
		"all operators left out a transaction of %s; through Ethereum it was executed in block %s, %.1f s later",
		d.l1.Account(accountCensored).Address, block, time.Since(began).Seconds())
	return nil
}
