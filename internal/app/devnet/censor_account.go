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

// censorScenario makes all operators censor one account of the rollup.
var censorScenario = scenario{
	enabled: func(c *Config) bool { return c.Censor },
	validate: func(c *Config, check func(bool, string)) {
		check(c.Rollup && !c.Processes,
			"censor: requires --rollup, and cannot be combined with --processes, "+
				"because the operator binary cannot censor")
	},
	override: func(d *Network, _ *Operator, node *operator.Dependencies) { d.censorAccount(node) },
	run:      (*session).runCensor,
}

// censorAccount makes an operator drop every sequencer transaction that contains a rollup transaction from the censored
// account.
func (d *Network) censorAccount(o *operator.Dependencies) {
	censored := d.l1.Account(accountCensored).Address
	o.LeavesOut = func(tx payload.Transaction) bool {
		return tx.Namespace == rollupChain && slices.ContainsFunc(derive.Decode(tx.Data),
			func(tx *gethtypes.Transaction) bool {
				from, err := gethtypes.Sender(gethtypes.LatestSignerForChainID(tx.ChainId()), tx)
				return err == nil && from == censored
			})
	}
}

// accountCensored is the account that all operators censor with --censor.
const accountCensored = accountSpare + 2

// runCensor checks that the censored account's transaction is not sequenced while other transactions are, and that it
// is executed when it is forced through Ethereum.
func (d *Network) runCensor(ctx context.Context) error {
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
		return fmt.Errorf("submit the censored account's transfer: %w", err)
	}
	if _, err := d.transferOnRollup(ctx, b.Node); err != nil {
		return fmt.Errorf("transfer from an account that is not censored: %w", err)
	}
	if _, err := b.Node.TransactionReceipt(ctx, tx.Hash()); err == nil {
		return fmt.Errorf("transaction %s was executed, although the operators should have censored it", tx.Hash())
	}
	began := time.Now()
	block, err := d.forceTransfer(ctx, b, accountCensored)
	if err != nil {
		return fmt.Errorf("force the censored transaction: %w", err)
	}
	d.events.emit("uncensored", map[string]any{"transaction": tx.Hash(), "block": block,
		"took_ms": time.Since(began).Milliseconds()},
		"all operators censored a transaction of %s; forced through Ethereum, it was executed in block %s after %.1f s",
		d.l1.Account(accountCensored).Address, block, time.Since(began).Seconds())
	return nil
}
