package devnet

import (
	"context"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup"
)

// partnerScenario moves ETH between two rollups.
var partnerScenario = scenario{
	enabled: func(c *Config) bool { return c.Partner },
	validate: func(c *Config, check func(bool, string)) {
		check(c.Rollup, "partner: requires --rollup")
	},
	run: (*session).runPartner,
}

// rollupPrograms returns the nodes of the rollup and of its partner, a second rollup that exchanges ETH with it.
func (d *Network) rollupPrograms(ctx context.Context) (out []program, err error) {
	if !d.cfg.Rollup {
		return nil, nil
	}
	if err := d.createRollups(ctx); err != nil {
		return nil, err
	}
	node, err := d.rollupProgram("rollup", rollupChain, d.cfg.RollupPort)
	if err != nil || !d.cfg.Partner {
		return []program{node}, err
	}
	partner, err := d.rollupProgram("partner", partnerChain, 0)
	return []program{node, partner}, err
}

// runPartner moves 1 ETH from the rollup directly to a second rollup, its partner. It first submits a similar
// transaction to the partner's namespace only, which must have no effect.
func (d *session) runPartner(ctx context.Context) error {
	here, err := d.openBridge(ctx, "rollup")
	if err != nil {
		return err
	}
	defer here.Node.Close()
	there, err := d.openBridge(ctx, "partner")
	if err != nil {
		return err
	}
	defer there.Node.Close()
	if !d.cfg.DemoAttesters {
		if _, err := d.startAttesters(ctx, d.group, "partner"); err != nil {
			return err
		}
	}
	recipient := common.BigToAddress(big.NewInt(time.Now().UnixNano()))
	alone, err := d.submitToPartnerOnly(ctx, here, recipient)
	if err != nil {
		return err
	}
	receipt, err := d.sendToOutbox(ctx, here, partnerChain, recipient)
	if err != nil {
		return fmt.Errorf("send ETH to the partner: %w", err)
	}
	block := receipt.BlockNumber
	if err := d.waitOnChain(ctx, func() (bool, error) {
		head, err := there.Node.BlockNumber(ctx)
		return head >= block.Uint64(), err
	}); err != nil {
		return fmt.Errorf("the partner does not reach block %s: %w", block, err)
	}
	before, err := there.Node.BalanceAt(ctx, recipient, new(big.Int).Sub(block, common.Big1))
	if err != nil {
		return err
	}
	after, err := there.Node.BalanceAt(ctx, recipient, block)
	if err != nil {
		return err
	}
	if before.Sign() != 0 || after.Cmp(big.NewInt(params.Ether)) != 0 {
		return fmt.Errorf("1 ETH left the rollup in block %s, but the balance on the partner went from %s to %s wei "+
			"in that block",
			block, before, after)
	}
	d.events.emit("moved", map[string]any{"block": block, "from": rollupChain, "to": partnerChain, "alone": alone},
		"1 ETH left chain %d and arrived on chain %d, both in block %s; a similar transaction in the partner's "+
			"namespace only (%s) had no effect", rollupChain, partnerChain, block, alone)
	return nil
}

// submitToPartnerOnly submits a transaction that would send ETH to the partner, but to the partner's namespace, where
// the rollup never sees it. It returns once the transaction is ordered.
func (d *Network) submitToPartnerOnly(ctx context.Context, here *rollup.Bridge, to common.Address) (common.Hash,
	error) {
	sender, err := bind.NewKeyedTransactorWithChainID(d.account(accountSpare), big.NewInt(rollupChain))
	if err != nil {
		return common.Hash{}, err
	}
	sender.Context, sender.Value, sender.NoSend = ctx, big.NewInt(params.Ether), true
	tx, err := here.Outbox.Send(sender, big.NewInt(partnerChain), to)
	if err != nil {
		return common.Hash{}, err
	}
	return tx.Hash(), d.order(ctx, partnerChain, tx)
}

// order submits an Ethereum transaction to a namespace, and waits until it is decided.
func (d *Network) order(ctx context.Context, namespace uint64, tx *gethtypes.Transaction) error {
	raw, err := tx.MarshalBinary()
	if err != nil {
		return err
	}
	hash, err := d.nodes[0].Submit(ctx, types.NamespaceID(namespace), raw)
	if err == nil {
		_, err = d.nodes[0].Decided(ctx, hash, waitTimeout)
	}
	return err
}
