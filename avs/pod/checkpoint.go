package pod

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPod"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/revert"
)

// Checkpoint updates the restaked balance with the ETH in the pod and the balances of its validators. It completes the
// open EigenPod checkpoint, or starts one and completes it. A dry run of a new checkpoint only returns the first step,
// because the proofs depend on the block that includes it.
func (p *Pod) Checkpoint(ctx context.Context, from Source, send bool) (done []Step, err error) {
	sender, err := p.beginWithPod(ctx, send)
	if err != nil {
		return nil, err
	}
	// The plan is saved in the transaction journal, so that a run that was interrupted after its last balance proof
	// does not start another EigenPod checkpoint.
	start, err := poster.Plan(ctx, sender, "checkpoint", func() ([]Step, error) {
		return p.planStart(ctx, from.Node, send)
	})
	if err != nil {
		return start, err
	}
	if done, err = p.sendAll(ctx, sender, start, "start checkpoint"); err != nil || !send && len(done) > 0 {
		return done, err
	}
	more, err := p.finishCheckpoint(ctx, sender, from)
	return append(done, more...), err
}

// planStart returns the step that starts an EigenPod checkpoint, or no step if one is open.
func (p *Pod) planStart(ctx context.Context, node *beaconchain.Node, send bool) ([]Step, error) {
	begun, err := p.pod.CurrentCheckpointTimestamp(&bind.CallOpts{Context: ctx})
	if err != nil {
		return nil, fmt.Errorf("read the pod's checkpoint: %w", revert.Explain(err))
	}
	if begun != 0 {
		return nil, nil
	}
	validators, err := p.pod.ActiveValidatorCount(&bind.CallOpts{Context: ctx})
	if err != nil {
		return nil, fmt.Errorf("read the number of the pod's validators: %w", revert.Explain(err))
	}
	if validators.Sign() > 0 { // Otherwise, the checkpoint needs no proofs, so it also works under Gloas.
		if err := p.checkCompletable(ctx, node, send); err != nil {
			return nil, err
		}
	}
	b := new(builder)
	b.call(StartCheckpoint, p.Address, EigenPod.EigenPodMetaData, nil, "startCheckpoint", []any{false},
		"start an EigenPod checkpoint; the validators' balances are proven afterward")
	return p.simulate(ctx, b)
}

// checkCompletable checks that the proofs for a new EigenPod checkpoint can be generated, because a checkpoint cannot
// be canceled. It reports how much time there is for that.
func (p *Pod) checkCompletable(ctx context.Context, node *beaconchain.Node, send bool) error {
	if node == nil {
		return refused("--beacon is missing: the pod has no open checkpoint, and the proofs for a new one must be " +
			"generated within minutes")
	}
	fork, err := p.needProofs(ctx, node)
	if err == nil {
		err = node.Ready(ctx)
	}
	if err == nil && (!send || fork.near()) { // A multisig may execute the planned step at any later time.
		err = p.confirmLock(fork, "A checkpoint that starts after the fork can be neither completed nor canceled")
	}
	if err != nil {
		return err
	}
	if !node.ServesHistory(ctx) {
		p.cfg.Notify("warning: this beacon node serves no old states, so the proofs must be generated within 13 " +
			"minutes of the checkpoint's start. If a multisig starts it, first run this command with --wait, " +
			"which saves them in time")
	}
	p.warnOfQueuedExcess(ctx, node)
	return nil
}

// AwaitCheckpoint waits until another account, such as a multisig, starts an EigenPod checkpoint. It returns at once if
// one is open. Otherwise, it first checks that node can provide proofs. Call FinishCheckpoint next, which saves them.
func (p *Pod) AwaitCheckpoint(ctx context.Context, node *beaconchain.Node) error {
	if err := p.needPod(); err != nil {
		return err
	}
	before, err := p.latestCheckpoint(ctx)
	if err != nil {
		return err
	}
	if open, err := p.pod.CurrentCheckpointTimestamp(&bind.CallOpts{Context: ctx}); err != nil || open != 0 {
		return err
	}
	if _, err := p.needProofs(ctx, node); err != nil {
		return err
	}
	if err := node.Ready(ctx); err != nil {
		return err
	}
	p.cfg.Notify("waiting for the checkpoint to start: execute that transaction now")
	failing := false
	return poll(ctx, func() (bool, error) {
		latest, err := p.latestCheckpoint(ctx)
		if err != nil && !failing && ctx.Err() == nil { // The wait can take days, so it must survive an outage.
			p.cfg.Notify(fmt.Sprintf("warning: %v; retrying", err))
		}
		failing = err != nil
		return latest > before, nil
	})
}

// warnOfQueuedExcess warns if a switch to compounding credentials has moved part of a balance into the deposit queue,
// where a checkpoint cannot see it. The owner may still need the checkpoint, because the queue can take weeks.
func (p *Pod) warnOfQueuedExcess(ctx context.Context, node *beaconchain.Node) {
	queued, err := node.Queued(ctx)
	if err != nil {
		p.cfg.Notify(fmt.Sprintf("warning: the deposit queue was not checked for balances of the pod: %v", err))
	}
	infinity := [96]byte{0xc0} // the signature of a deposit that the beacon chain itself has queued
	for _, d := range queued {
		if d.Signature == infinity && beaconchain.WithdrawsTo(d.Credentials, p.Address) {
			p.cfg.Notify(fmt.Sprintf("warning: %s ETH of validator %s are in the deposit queue after its switch to "+
				"compounding credentials. A checkpoint now does not count them, and EigenLayer treats a lower total "+
				"balance as a slashing", ether(d.Gwei), short(d.Pubkey)))
		}
	}
}

// FinishCheckpoint proves the balances that the open EigenPod checkpoint still needs. Any account can do this for any
// pod. It returns an error if the checkpoint is still open afterward.
func (p *Pod) FinishCheckpoint(ctx context.Context, from Source, send bool) ([]Step, error) {
	sender, err := p.beginWithPod(ctx, send)
	if err != nil {
		return nil, err
	}
	return p.finishCheckpoint(ctx, sender, from)
}

func (p *Pod) finishCheckpoint(ctx context.Context, sender *poster.Sender, from Source) ([]Step, error) {
	opts := &bind.CallOpts{Context: ctx}
	begun, err := p.pod.CurrentCheckpointTimestamp(opts)
	if err != nil || begun == 0 { // a checkpoint without validators completes when it starts
		return nil, err
	}
	open, err := p.pod.CurrentCheckpoint(opts)
	if err != nil {
		return nil, fmt.Errorf("read the pod's checkpoint: %w", revert.Explain(err))
	}
	proofs, err := p.readProofs(from.File, ProveBalances)
	if err != nil {
		return nil, err
	}
	var missing []Provable
	if proofs != nil && proofs.Block == open.BeaconBlockRoot {
		if missing, err = p.unproven(ctx, proofs.Provable, begun); err != nil {
			return nil, err
		}
	}
	if needed := int(open.ProofsRemaining.Int64()); len(missing) < needed {
		if from.Node == nil {
			return nil, refused("the pod's checkpoint needs %d proofs for beacon block 0x%x, and the proofs file has "+
				"%d of them: generate them with --beacon", needed, open.BeaconBlockRoot, len(missing))
		}
		if proofs, err = p.ProveBalances(ctx, from); err != nil {
			return nil, err
		}
		missing = proofs.Provable
	}
	b := new(builder)
	for batch := range slices.Chunk(missing, balancesAtOnce) {
		planBalances(b, proofs, batch)
	}
	// The ID under which the journal records these transactions includes the number of remaining proofs, because each
	// run splits those into new batches.
	steps, err := p.execute(ctx, sender, b, fmt.Sprint("prove balances ", p.Address, begun, open.ProofsRemaining))
	if err != nil || sender == nil {
		return steps, err
	}
	return steps, p.confirmCheckpoint(ctx, begun)
}

// confirmCheckpoint returns an error if a checkpoint is still open. The pod skips proofs that it does not need without
// reverting, so successful transactions do not show that.
func (p *Pod) confirmCheckpoint(ctx context.Context, begun uint64) error {
	last, err := p.pod.LastCheckpointTimestamp(&bind.CallOpts{Context: ctx})
	if err != nil {
		return unconfirmed(revert.Explain(err))
	}
	if last < begun {
		return errors.New("the proofs were sent, but the EigenPod checkpoint is still open: run the command again " +
			"with --beacon")
	}
	return nil
}

// unproven returns the validators whose balance proofs the open EigenPod checkpoint still needs.
func (p *Pod) unproven(ctx context.Context, all []Provable, begun uint64) (out []Provable, err error) {
	for _, v := range all {
		known, err := p.info(ctx, v.hash())
		if err != nil {
			return nil, err
		}
		if known.Status == active && known.LastCheckpointedAt < begun {
			out = append(out, v)
		}
	}
	return out, nil
}

// ProveBalances generates the proofs that the open EigenPod checkpoint needs. It saves them, because beacon nodes prune
// the state within minutes and a checkpoint cannot be canceled.
func (p *Pod) ProveBalances(ctx context.Context, from Source) (*Proofs, error) {
	opts := &bind.CallOpts{Context: ctx}
	begun, err := p.pod.CurrentCheckpointTimestamp(opts)
	if err != nil {
		return nil, fmt.Errorf("read the pod's checkpoint: %w", revert.Explain(err))
	}
	open, err := p.pod.CurrentCheckpoint(opts)
	if err != nil {
		return nil, fmt.Errorf("read the pod's checkpoint: %w", revert.Explain(err))
	}
	if begun == 0 {
		return nil, refused("the pod has no open checkpoint: start one with `espresso operator pod checkpoint " +
			"--broadcast`")
	}
	found, err := p.findAwaited(ctx, from.Node, &open, begun)
	if err != nil {
		return nil, err
	}
	proofs := &Proofs{Version: proofsVersion, Kind: ProveBalances, ChainID: p.cfg.Deployment.ChainID, Pod: p.Address,
		Time: begun, Block: open.BeaconBlockRoot}
	indices := make([]int, len(found.validators))
	for i, v := range found.validators {
		indices[i] = v.Index
	}
	top, proven, err := found.view.ProveBalances(found.header, indices...)
	if err != nil {
		return nil, err
	}
	proofs.Root, proofs.Proof = top.Root, top.Proof
	for i, v := range proven {
		own := found.validators[i]
		proofs.Provable = append(proofs.Provable, Provable{Index: uint64(own.Index), Pubkey: own.Pubkey[:],
			Gwei: own.Balance, Leaves: []common.Hash{v.Leaf}, Proof: v.Proof})
	}
	if proofs.Provable, err = p.unproven(ctx, proofs.Provable, begun); err != nil {
		return nil, err
	}
	return proofs, from.save(proofs)
}

func planBalances(b *builder, proofs *Proofs, batch []Provable) {
	var list []EigenPod.BeaconChainProofsBalanceProof
	var gwei uint64
	for _, v := range batch {
		list = append(list, EigenPod.BeaconChainProofsBalanceProof{PubkeyHash: v.hash(), BalanceRoot: v.Leaves[0],
			Proof: v.Proof})
		gwei += v.Gwei
	}
	b.call(ProveBalances, proofs.Pod, EigenPod.EigenPodMetaData, nil, "verifyCheckpointProofs",
		[]any{EigenPod.BeaconChainProofsBalanceContainerProof{BalanceContainerRoot: proofs.Root,
			Proof: proofs.Proof}, list},
		"prove the balances of %s, %s ETH", countValidators(len(batch)), ether(gwei))
}
