package devnet

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/params"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/rollup"
)

// L1 blocks of the devnet's rollup.
const (
	haltSilence = 20 // without a checkpoint, then the inbox alone makes blocks
	exitDelay   = 2
)

// deployRollup puts the rollup's contract on Ethereum. All operators attest to its state. The second value is the L1
// block before it.
func (d *Network) deployRollup(ctx context.Context) (common.Address, uint64, error) {
	signer, err := d.l1.Signer(accountDeployer)
	if err != nil {
		return common.Address{}, 0, err
	}
	signer.Context = ctx
	var operators []common.Address
	for i := range d.cfg.Operators {
		operators = append(operators, d.l1.Account(accountOperators+i).Address)
	}
	at, tx, _, err := bindings.DeployRollup(signer, d.l1.Client(), d.deployment.EspressoAVS,
		d.deployment.PermissionController, operators, big.NewInt(exitDelay), common.Address{})
	if err != nil {
		return at, 0, fmt.Errorf("deploy the rollup's contract: %w", err)
	}
	receipt, err := rollup.Mined(ctx, d.l1.Client(), tx)
	if err != nil {
		return at, 0, fmt.Errorf("deploy the rollup's contract: %w", err)
	}
	return at, receipt.BlockNumber.Uint64() - 1, nil
}

// openBridge asks a rollup's node, once it answers.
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

// attestWhenDue is what operators do who run a rollup: they attest to its state when ether has left it.
func (d *Network) attestWhenDue(ctx context.Context, name string) error {
	known := new(big.Int)
	for clock.Sleep(ctx, pollEvery) == nil {
		b, err := d.openBridge(ctx, name)
		if err != nil {
			continue // the rollup's node was killed, and comes back
		}
		for err == nil {
			known, err = d.attestBehind(ctx, b, known)
		}
		b.Node.Close()
	}
	return nil
}

// attestBehind waits until more ether has left a rollup than is known, and has the operators attest to the state behind
// it until it counts.
func (d *Network) attestBehind(ctx context.Context, b *rollup.Bridge, known *big.Int) (*big.Int, error) {
	count, err := b.Outbox.Count(&bind.CallOpts{Context: ctx})
	if err != nil || count.Cmp(known) <= 0 {
		return known, errors.Join(err, clock.Sleep(ctx, 10*pollEvery))
	}
	head, err := b.Node.BlockNumber(ctx)
	if err != nil {
		return known, err
	}
	final, err := b.Final(ctx, head)
	if err != nil {
		return known, err
	}
	for i := range d.cfg.Operators {
		signer, err := d.l1.Signer(accountOperators + i)
		if err != nil {
			return known, err
		}
		signer.Context = ctx
		if err := d.sendAndWait(ctx, "attest to the rollup's state", func() (*gethtypes.Transaction, error) {
			return b.Rollup.Attest(signer, signer.From, final.Number.Uint64(), final.Root)
		}); err != nil {
			return known, err
		}
		root, err := b.Rollup.Roots(&bind.CallOpts{Context: ctx}, final.Number.Uint64())
		if err != nil || root.StateRoot == final.Root {
			return count, err
		}
	}
	return known, nil
}

// playBridge moves ether into the rollup and out again.
func (d *Network) playBridge(ctx context.Context, b *rollup.Bridge) error {
	ctx, cancel := context.WithTimeout(ctx, 2*d.patience())
	defer cancel()
	signer, err := d.l1.Signer(accountDeployer)
	if err != nil {
		return err
	}
	began, guest := time.Now(), common.BigToAddress(big.NewInt(time.Now().UnixNano()))
	signer.Context, signer.Value = ctx, big.NewInt(params.Ether)
	tx, err := b.Rollup.Deposit(signer, guest)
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
	if balance, err := b.Node.BalanceAt(ctx, guest, nil); err != nil || balance.Cmp(signer.Value) != 0 {
		return fmt.Errorf("a deposit of an ether gave %s wei on the rollup: %w", balance, err)
	}
	if err := d.leaveRollup(ctx, b, guest); err != nil {
		return fmt.Errorf("ether on its way from the rollup to Ethereum: %w", err)
	}
	d.events.tell("bridge", map[string]any{"deposit_ms": there.Milliseconds(),
		"exit_ms": (time.Since(began) - there).Milliseconds()},
		"an ether went from Ethereum to the rollup in %.1f s, and one from there to Ethereum in %.1f s",
		there.Seconds(), (time.Since(began) - there).Seconds())
	return nil
}

// sendOut has the spare account send an ether through a rollup's Outbox.
func (d *Network) sendOut(ctx context.Context, b *rollup.Bridge, chain uint64,
	to common.Address) (*gethtypes.Receipt, error) {
	sender, err := bind.NewKeyedTransactorWithChainID(d.account(accountSpare), new(big.Int).SetUint64(b.Status.ChainID))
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

// leaveRollup sends an ether through the Outbox, and takes it on L1 when the operators have attested to that.
func (d *Network) leaveRollup(ctx context.Context, b *rollup.Bridge, to common.Address) error {
	receipt, err := d.sendOut(ctx, b, d.l1.ChainID(), to)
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
	if balance, err := d.l1.Client().BalanceAt(ctx, to, nil); err != nil || balance.Cmp(big.NewInt(params.Ether)) != 0 {
		return fmt.Errorf("%s got %s wei on Ethereum instead of an ether: %w", to, balance, err)
	}
	return nil
}

// playHalt kills all operators and moves ether on the rollup through Ethereum alone. Then they come back.
func (d *Network) playHalt(ctx context.Context, group *errgroup.Group) error {
	b, err := d.openBridge(ctx, "rollup")
	if err != nil {
		return err
	}
	defer b.Node.Close()
	for _, o := range d.operators[:d.cfg.Operators] {
		d.end(d.running[o.name])
	}
	began := time.Now()
	d.events.tell("halted", nil, "all operators are dead: the rollup goes on through Ethereum when %d L1 blocks came "+
		"without a checkpoint", haltSilence)
	block, err := d.forceTransfer(ctx, b, accountSpare+1)
	if err != nil {
		return fmt.Errorf("a transaction through Ethereum while nobody sequences: %w", err)
	}
	forced := time.Since(began)
	for _, o := range d.operators[:d.cfg.Operators] {
		d.running[o.name] = d.launch(ctx, group, d.running[o.name].program)
	}
	took, err := d.transferOnRollup(ctx, b.Node)
	if err != nil {
		return fmt.Errorf("a transfer after the operators came back: %w", err)
	}
	d.events.tell("outlasted", map[string]any{"forced_ms": forced.Milliseconds(), "block": block,
		"back_ms": took.Milliseconds()},
		"a transaction through Ethereum was executed in block %s after %.1f s without any operator; %.1f s after they "+
			"came back the next one was sequenced", block, forced.Seconds(), took.Seconds())
	return nil
}

// playQuiet ends the aggregator: the rollup's node posts checkpoints in its place, before the sequencer counts as
// silent.
func (d *Network) playQuiet(ctx context.Context, group *errgroup.Group) error {
	b, err := d.openBridge(ctx, "rollup")
	if err != nil {
		return err
	}
	defer b.Node.Close()
	aggregator := d.running["aggregator"]
	d.end(aggregator)
	began, before := time.Now(), b.Status.Checkpoint
	if err := waitUntil(ctx, d.patience()+haltSilence*d.cfg.BlockTime, func() (bool, error) {
		now, err := rollup.OpenBridge(ctx, b.Node, nil)
		if err != nil {
			return false, err
		}
		if now.Status.Silent {
			return false, errors.New("the sequencer counts as silent")
		}
		return time.Since(began) > haltSilence*d.cfg.BlockTime && now.Status.Checkpoint > before, nil
	}); err != nil {
		return fmt.Errorf("no checkpoint comes without the aggregator: %w", err)
	}
	d.running["aggregator"] = d.launch(ctx, group, aggregator.program)
	d.events.tell("spoken_for", map[string]any{"waited_ms": time.Since(began).Milliseconds()},
		"without an aggregator the rollup's node posts the checkpoints: no block is taken back")
	return nil
}

// forceTransfer moves an ether of an account on the rollup by a transaction that only Ethereum gets, and gives its
// block.
func (d *Network) forceTransfer(ctx context.Context, b *rollup.Bridge, account int) (*big.Int, error) {
	ctx, cancel := context.WithTimeout(ctx, d.patience()+2*haltSilence*d.cfg.BlockTime)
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

// signTransfer is an account's next transaction on the rollup: an ether for a test account.
func (d *Network) signTransfer(ctx context.Context, node *ethclient.Client, account int,
	prepare func(context.Context, *ethclient.Client, common.Address, common.Address, *big.Int) (*gethtypes.Transaction,
		error)) (*gethtypes.Transaction, error) {
	from := d.l1.Account(account)
	tx, err := prepare(ctx, node, from.Address, testAccounts[1], big.NewInt(params.Ether))
	if err != nil {
		return nil, err
	}
	return gethtypes.SignTx(tx, gethtypes.LatestSignerForChainID(tx.ChainId()), from.Key)
}
