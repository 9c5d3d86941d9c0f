package pod

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPodManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/IETHPOSDeposit"
	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/poster"
)

// Deposits describes the deposits to send.
type Deposits struct {
	Entries []beaconchain.DepositEntry
	Fork    [4]byte           // genesis fork version of the chain
	Journal string            // file that records which deposits were sent
	Node    *beaconchain.Node // required, except for a dry run of new validators
	TopUp   bool              // add to existing validators instead of creating new ones
}

func (d *Deposits) keys() []beaconchain.Pubkey {
	keys := make([]beaconchain.Pubkey, len(d.Entries))
	for i := range d.Entries {
		keys[i] = d.Entries[i].Pubkey
	}
	return keys
}

// depositPlan lists the deposits that still have to be sent.
type depositPlan struct {
	due     []*beaconchain.DepositEntry
	skipped []Standing
	before  *beaconView // the beacon chain's state before the deposits, or nil without a beacon node
	nonce   uint64      // The account's nonce when the plan was made.
}

// Stake sends validator deposits like Deposit, but only returns the steps.
func (p *Pod) Stake(ctx context.Context, d Deposits, send bool) ([]Step, error) {
	result, err := p.Deposit(ctx, d, send)
	return result.Steps, err
}

// Deposit sends deposits to the beacon chain, and checks that the beacon chain has credited or queued them. It skips
// deposits that were already made, and lists those in the result. It sends nothing if any deposit would lose ETH or
// would not reach the pod.
func (p *Pod) Deposit(ctx context.Context, d Deposits, send bool) (result Result, err error) {
	if err := p.checkFile(&d, send); err != nil {
		return result, err
	}
	if send {
		unlock, err := lock(d.Journal)
		if err != nil {
			return result, err
		}
		defer unlock()
	}
	journal, err := readJournal(d.Journal)
	if err != nil {
		return result, err
	}
	sender, err := p.begin(ctx, send)
	if err != nil {
		return result, err
	}
	plan, err := p.planDeposits(ctx, &d, journal)
	if err != nil {
		return result, err
	}
	b := new(builder)
	for _, e := range plan.due {
		if err := p.addDepositStep(ctx, b, e, d.TopUp); err != nil {
			return result, err
		}
	}
	result.Validators = plan.skipped
	if result.Steps, err = p.simulate(ctx, b); err != nil || !send || len(result.Steps) == 0 {
		return result, err
	}
	if result.Steps, err = p.sendDeposits(ctx, sender, journal, plan, result.Steps); err != nil {
		return result, err
	}
	confirmed, err := p.confirmDeposits(ctx, sender, &d, plan, result.Steps)
	if errors.Is(err, ErrNoEffect) {
		err = errors.Join(err, sender.Finish(ctx))
	}
	result.Validators, result.Confirmed = append(result.Validators, confirmed...), err == nil
	return result, errors.Join(err, p.refresh(ctx))
}

// checkFile runs the checks that need neither the chain nor a beacon node.
func (p *Pod) checkFile(d *Deposits, send bool) error {
	seen := map[beaconchain.Pubkey]bool{}
	for i := range d.Entries {
		e := &d.Entries[i]
		if err := p.checkDestination(e, d.Fork); err != nil {
			return err
		}
		if seen[e.Pubkey] {
			return refused("the file has two deposits of validator %s: put them in separate files", short(e.Pubkey))
		}
		seen[e.Pubkey] = true
	}
	if d.Node == nil && (send || d.TopUp) {
		return refused("--beacon is missing: a beacon node is needed to check for earlier deposits with these keys")
	}
	return nil
}

// planDeposits decides for each deposit whether it is due, and returns an error if one must not be sent.
func (p *Pod) planDeposits(ctx context.Context, d *Deposits, journal *journal) (plan *depositPlan, err error) {
	plan = new(depositPlan)
	if plan.nonce, err = p.chain.NonceAt(ctx, p.cfg.Wallet.Address, nil); err != nil {
		return nil, fmt.Errorf("read the account's nonce: %w", err)
	}
	// Look up the transactions of earlier runs first, so that the beacon state that is read afterward includes every
	// one that counts as mined.
	history := make([]depositHistory, len(d.Entries))
	for i := range d.Entries {
		if history[i], err = p.history(ctx, journal, &d.Entries[i]); err != nil {
			return nil, err
		}
	}
	if d.Node != nil {
		if plan.before, err = p.viewBeacon(ctx, d.Node, d.keys()); err != nil {
			return nil, err
		}
	}
	for i := range d.Entries {
		e := &d.Entries[i]
		skipped, err := p.decideDeposit(d, e, history[i], plan.before)
		switch {
		case err != nil:
			return nil, err
		case skipped != nil:
			plan.skipped = append(plan.skipped, *skipped)
		default:
			if err := p.checkNotMined(ctx, e, history[i].mined); err != nil {
				return nil, err
			}
			plan.due = append(plan.due, e)
		}
	}
	if d.Node != nil && len(plan.due) > 0 {
		err = p.checkProvable(ctx, d.Node)
	}
	return plan, err
}

// checkNotMined returns an error if the beacon node does not show a deposit, although the transaction that an earlier
// run recorded for it has succeeded. That record alone is not enough, because it may be from a different network or
// from before a reorg.
func (p *Pod) checkNotMined(ctx context.Context, e *beaconchain.DepositEntry, tx *common.Hash) error {
	if tx == nil {
		return nil
	}
	receipt, err := p.chain.TransactionReceipt(ctx, *tx)
	switch {
	case errors.Is(err, ethereum.NotFound):
		return nil
	case err != nil:
		return fmt.Errorf("read the receipt of deposit transaction %s: %w", tx, err)
	case receipt.Status != types.ReceiptStatusSuccessful:
		return nil
	}
	return refused("the beacon node does not show validator %s, but its deposit succeeded in transaction %s and is "+
		"not sent again. Use a different node for --beacon", short(e.Pubkey), tx)
}

// checkProvable returns an error if the pod could not verify a new balance.
func (p *Pod) checkProvable(ctx context.Context, node *beaconchain.Node) error {
	fork, err := p.needProofs(ctx, node)
	if err == nil {
		err = node.Ready(ctx)
	}
	if err != nil {
		return fmt.Errorf("no deposit was sent, because its ETH could not be restaked: %w", err)
	}
	if fork.scheduled() {
		p.cfg.Notify(fmt.Sprintf("warning: %s. Deposits that are not verified by then cannot be restaked until "+
			"EigenLayer upgrades its pods, and ETH that returns to the pod may be locked for as long", fork))
	}
	return nil
}

// addDepositStep uses the EigenPodManager if possible, because that also creates a missing pod. The manager only takes
// 32 ETH with 0x01 credentials from the pod's owner, so other deposits go directly to the deposit contract.
func (p *Pod) addDepositStep(ctx context.Context, b *builder, e *beaconchain.DepositEntry, topUp bool) error {
	value := new(big.Int).Mul(new(big.Int).SetUint64(e.Gwei), big.NewInt(1e9))
	text := "stake %s ETH with validator 0x%x"
	if topUp {
		text = "add %s ETH to validator 0x%x"
	}
	if e.Credentials[0] == 1 && e.Gwei == beaconchain.MinActivationBalance && p.cfg.Owner == p.cfg.Wallet.Address {
		b.call(Stake, p.cfg.Deployment.EigenPodManager, EigenPodManager.EigenPodManagerMetaData, value, "stake",
			[]any{e.Pubkey[:], e.Signature[:], e.Root()}, text, ether(e.Gwei), e.Pubkey)
		return nil
	}
	if err := p.needPod(); err != nil {
		return err
	}
	contract, err := p.depositContract(ctx)
	if err != nil {
		return err
	}
	b.call(Stake, contract, IETHPOSDeposit.IETHPOSDepositMetaData, value, "deposit",
		[]any{e.Pubkey[:], e.Credentials[:], e.Signature[:], e.Root()}, text, ether(e.Gwei), e.Pubkey)
	return nil
}

// sendDeposits sends the steps and records them in the deposit file's journal. That journal outlives the transaction
// manager's, which is cleared when the command succeeds.
func (p *Pod) sendDeposits(ctx context.Context, sender *poster.Sender, journal *journal, plan *depositPlan,
	steps []Step) ([]Step, error) {
	if err := journal.save(); err != nil { // fail before any ETH is sent if the file cannot be written
		return nil, err
	}
	for i, e := range plan.due {
		var recordErr error
		call := steps[i].call()
		call.ID = fmt.Sprintf("deposit %x", e.Root())
		call.OnSend = func(tx *types.Transaction) { recordErr = errors.Join(recordErr, journal.recordSent(tx)) }
		// Require the nonce that the plan saw. A transaction that was sent since then could be the same deposit.
		if i == 0 {
			call.Nonce = &plan.nonce
		}
		if err := p.send(ctx, sender, &steps[i], call); err != nil {
			return steps[:i], errors.Join(err, recordErr)
		}
		if err := journal.recordMined(e, *steps[i].Tx); err != nil {
			return steps[:i+1], err
		}
	}
	return steps, nil
}

// confirmDeposits checks that the beacon chain has credited or queued each deposit for a validator of the pod.
func (p *Pod) confirmDeposits(ctx context.Context, sender *poster.Sender, d *Deposits, plan *depositPlan,
	steps []Step) ([]Standing, error) {
	after, err := p.viewAfterSending(ctx, sender, steps, func() (*beaconView, error) {
		return p.viewBeacon(ctx, d.Node, d.keys())
	})
	if err != nil {
		return nil, err
	}
	var out []Standing
	for i, e := range plan.due {
		now := after.funding(e, d.Fork)
		want := e.Gwei
		if before := plan.before.funding(e, d.Fork); before != nil && steps[i].Block > plan.before.block {
			want += before.total()
		}
		switch {
		case now != nil && !beaconchain.WithdrawsTo(now.Credentials, p.Address):
			return out, fmt.Errorf("%w: another deposit for validator %s came first, and set its withdrawal "+
				"credentials to 0x%x. Someone else has this validator's key", ErrNoEffect, short(e.Pubkey),
				now.Credentials)
		case now == nil || !now.hasEntry && now.total()+beaconchain.MinDeposit/2 < min(want, now.MaxEffective()):
			return out, fmt.Errorf("%w: the deposit in transaction %s is neither queued nor credited to validator "+
				"%s. Do not send it again before you have checked with a different beacon node", ErrNoEffect,
				steps[i].Tx, short(e.Pubkey))
		case now.hasEntry:
			out = append(out, after.describe(e.Pubkey, "the deposit of %s ETH is in the beacon chain's queue",
				ether(e.Gwei)))
		default:
			out = append(out, after.describe(e.Pubkey, "the deposit of %s ETH was credited", ether(e.Gwei)))
		}
	}
	return out, nil
}
