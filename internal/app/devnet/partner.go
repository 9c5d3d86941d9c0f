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

// rollupPrograms are the rollup's node and that of its partner.
func (d *Network) rollupPrograms(ctx context.Context) (out []program, err error) {
	if !d.cfg.Rollup {
		return nil, nil
	}
	node, err := d.rollupProgram(ctx, "rollup", rollupChain, usualRollupPort)
	if err != nil || !d.cfg.Partner {
		return []program{node}, err
	}
	partner, err := d.rollupProgram(ctx, "partner", partnerChain, 0)
	return []program{node, partner}, err
}

// playPartner gives the partner's namespace alone what would move an ether from the rollup, which must do nothing. Then
// it moves one.
func (d *Network) playPartner(ctx context.Context) error {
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
	guest := common.BigToAddress(big.NewInt(time.Now().UnixNano()))
	alone, err := d.mintAlone(ctx, here, guest)
	if err != nil {
		return err
	}
	receipt, err := d.sendOut(ctx, here, partnerChain, guest)
	if err != nil {
		return fmt.Errorf("send ether to the partner: %w", err)
	}
	block := receipt.BlockNumber
	if err := waitUntil(ctx, d.patience(), func() (bool, error) {
		head, err := there.Node.BlockNumber(ctx)
		return head >= block.Uint64(), err
	}); err != nil {
		return fmt.Errorf("the partner does not reach block %s: %w", block, err)
	}
	before, err := there.Node.BalanceAt(ctx, guest, new(big.Int).Sub(block, common.Big1))
	if err != nil {
		return err
	}
	after, err := there.Node.BalanceAt(ctx, guest, block)
	if err != nil {
		return err
	}
	if before.Sign() != 0 || after.Cmp(big.NewInt(params.Ether)) != 0 {
		return fmt.Errorf("an ether left the rollup in block %s: the partner had %s wei for it before, and %s then",
			block, before, after)
	}
	d.events.tell("moved", map[string]any{"block": block, "from": rollupChain, "to": partnerChain, "alone": alone},
		"an ether left chain %d and arrived on chain %d, both in block %s; "+
			"the same in the partner's namespace alone (%s) did nothing", rollupChain, partnerChain, block, alone)
	return nil
}

// mintAlone puts a transaction that would send ether to the partner into the partner's namespace, where it is ordered
// before anything that follows. The rollup never sees it.
func (d *Network) mintAlone(ctx context.Context, here *rollup.Bridge, to common.Address) (common.Hash, error) {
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

// order has the sequencer order an Ethereum transaction in a namespace.
func (d *Network) order(ctx context.Context, namespace uint64, tx *gethtypes.Transaction) error {
	raw, err := tx.MarshalBinary()
	if err != nil {
		return err
	}
	hash, err := d.nodes[0].Submit(ctx, types.NamespaceID(namespace), raw)
	if err == nil {
		_, err = d.nodes[0].Decided(ctx, hash, patience)
	}
	return err
}
