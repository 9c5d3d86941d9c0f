package pod

import (
	"context"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/internal/eth/gaslimit"
)

// EigenLayer's pods cannot verify the beacon states of Ethereum's Gloas fork. A pod only pays out ETH that a checkpoint
// has counted, and a checkpoint needs a proof for each restaked validator. The checks in this file cover the operations
// that need a new proof, either now or later.

// forkMargin is the number of epochs before the fork in which a transaction may be mined too late.
const forkMargin = 8

// gloasFork describes when the beacon chain forks to Gloas.
type gloasFork struct {
	epoch uint64 // beaconchain.Never if the fork is not scheduled
	now   uint64 // the current epoch
}

func (f gloasFork) scheduled() bool { return f.epoch != beaconchain.Never }
func (f gloasFork) active() bool    { return f.epoch <= f.now }
func (f gloasFork) near() bool      { return f.epoch <= f.now+forkMargin }

func (f gloasFork) String() string {
	if f.active() {
		return "Ethereum's Gloas fork is active, and EigenPods cannot verify its beacon states"
	}
	return fmt.Sprintf("Ethereum's Gloas fork is scheduled for epoch %d (now: %d), and EigenPods cannot verify its "+
		"beacon states", f.epoch, f.now)
}

// gloasAt reads the fork's schedule from a node whose head is at the given slot.
func gloasAt(ctx context.Context, node *beaconchain.Node, slot uint64) (gloasFork, error) {
	spec, err := node.Spec(ctx)
	if err != nil {
		return gloasFork{}, err
	}
	return gloasFork{epoch: spec.GloasEpoch, now: slot / spec.SlotsPerEpoch}, nil
}

// readGloas reads the fork's schedule. If node is nil, it only detects an active fork, from the execution layer's
// Amsterdam rules, which begin at the same time.
func (p *Pod) readGloas(ctx context.Context, node *beaconchain.Node) (gloasFork, error) {
	if node != nil {
		_, slot, err := syncedHead(ctx, p.chain, node)
		if err != nil {
			return gloasFork{}, err
		}
		return gloasAt(ctx, node, slot)
	}
	head, err := p.chain.HeaderByNumber(ctx, nil)
	if err != nil {
		return gloasFork{}, fmt.Errorf("read the newest block: %w", err)
	}
	if gaslimit.IsAmsterdam(head) {
		return gloasFork{}, nil
	}
	return gloasFork{epoch: beaconchain.Never}, nil
}

// needProofs returns an error unless the pod accepts proofs of the current beacon state.
func (p *Pod) needProofs(ctx context.Context, node *beaconchain.Node) (gloasFork, error) {
	fork, err := p.readGloas(ctx, node)
	if err != nil {
		return fork, err
	}
	if fork.active() {
		return fork, refused("%v", beaconchain.CheckFork("gloas"))
	}
	pectra, err := p.manager.PectraForkTimestamp(&bind.CallOpts{Context: ctx})
	if err != nil {
		return fork, fmt.Errorf("read the Pectra timestamp from EigenPodManager: %w", revert.Explain(err))
	}
	if pectra == 0 {
		return fork, refused("the pods of this EigenLayer core reject every proof: the owner of EigenPodManager %s "+
			"must call setProofTimestampSetter with its own address, and then setPectraForkTimestamp(1)",
			p.cfg.Deployment.EigenPodManager)
	}
	return fork, nil
}

// confirmLock passes the consequence of an operation to Config.ConfirmLock, if the fork is active or scheduled.
func (p *Pod) confirmLock(fork gloasFork, consequence string) error {
	if !fork.scheduled() {
		return nil
	}
	warning := fmt.Sprintf("%s. %s until EigenLayer upgrades its pods", fork, consequence)
	if p.cfg.ConfirmLock != nil {
		return p.cfg.ConfirmLock(warning)
	}
	p.cfg.Notify("warning: " + warning)
	return nil
}

// warnOfRestaking warns that verifying a validator locks its ETH, if the fork is active or scheduled.
func (p *Pod) warnOfRestaking(fork gloasFork) {
	if fork.scheduled() {
		p.cfg.Notify(fmt.Sprintf("warning: %s. After the fork, a pod with a restaked validator cannot complete a new "+
			"checkpoint, so the ETH that reaches it is locked until EigenLayer upgrades its pods", fork))
	}
}

// confirmExit confirms a request that moves ETH from validators into the pod. node may be nil.
func (p *Pod) confirmExit(ctx context.Context, node *beaconchain.Node) error {
	fork, err := p.readGloas(ctx, node)
	if err != nil {
		return err
	}
	return p.confirmLock(fork, "This request cannot be undone. ETH that no checkpoint has counted before the fork "+
		"earns no validator rewards in the pod, and is locked there")
}

// confirmQueue confirms a withdrawal from EigenLayer that the pod can only pay after a checkpoint with proofs.
func (p *Pod) confirmQueue(ctx context.Context, amount *big.Int) error {
	var s Status
	if err := p.readPod(ctx, &s); err != nil {
		return fmt.Errorf("read the pod %s: %w", p.Address, revert.Explain(err))
	}
	total := new(big.Int).Set(amount)
	for _, w := range s.Withdrawing {
		total.Add(total, w.Wei.Int())
	}
	if s.Validators == 0 || total.Cmp(s.Payable.Int()) <= 0 {
		return nil
	}
	fork, err := p.readGloas(ctx, p.cfg.Node)
	if err != nil {
		return err
	}
	return p.confirmLock(fork, fmt.Sprintf("The queued withdrawals would total %s ETH, but the pod can only pay %s "+
		"ETH. A withdrawal that no checkpoint has covered before the fork no longer counts as stake, and is locked",
		enroll.FormatUnits(total, 18), enroll.FormatUnits(s.Payable.Int(), 18)))
}
