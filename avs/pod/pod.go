package pod

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPod"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPodManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/revert"
)

// Strategy is EigenLayer's strategy for native ETH.
var Strategy = deploy.NativeETH

// ErrRefused marks an operation that was rejected because it cannot succeed. The message explains what to change.
var ErrRefused = errors.New("refused")

func refused(text string, a ...any) error {
	return fmt.Errorf("%w: %s", ErrRefused, fmt.Sprintf(text, a...))
}

// Config selects a pod and the account that sends its transactions.
type Config struct {
	Deployment *deploy.Deployment
	Wallet     enroll.Wallet
	Owner      common.Address // The pod's owner. The default is the wallet's account.
	MaxFee     *big.Int       // limit in wei per gas if Sender is nil; nil means enroll.DefaultMaxFee
	Observe    func(Event)    // called before and after each transaction; may be nil
	Notify     func(string)   // called with progress messages and warnings; may be nil

	// MaxRequestFee limits the fee of one withdrawal or consolidation request, in wei. Nil means DefaultMaxRequestFee.
	MaxRequestFee *big.Int
	// Sender sends the wallet's transactions. The caller must call its Finish method after each operation that
	// succeeds. If it is nil, each operation uses its own Sender, whose journal does not survive an interruption.
	Sender *poster.Sender
	// ConfirmLock is called with a warning before an operation that can lock ETH in the pod, because Ethereum's Gloas
	// fork is active or scheduled. If it returns an error, nothing is sent. If it is nil, Notify gets the warning.
	ConfirmLock func(warning string) error
	// Node lets Withdraw detect a scheduled fork. If it is nil, Withdraw only detects an active one.
	Node *beaconchain.Node
}

// Pod is an owner's EigenPod. It may not exist yet, because its address is known in advance.
type Pod struct {
	cfg        Config
	chain      enroll.Chain
	Address    common.Address
	Exists     bool
	manager    *EigenPodManager.EigenPodManagerCaller
	pod        *EigenPod.EigenPodCaller
	delegation *DelegationManager.DelegationManagerCaller
	last       uint64 // block of the last transaction that was sent
}

// Open finds an owner's pod and sends nothing.
func Open(ctx context.Context, chain enroll.Chain, cfg Config) (*Pod, error) {
	if cfg.Owner == (common.Address{}) {
		cfg.Owner = cfg.Wallet.Address
	}
	if cfg.MaxFee == nil {
		cfg.MaxFee = enroll.DefaultMaxFee
	}
	if cfg.Observe == nil {
		cfg.Observe = func(Event) {}
	}
	if cfg.Notify == nil {
		cfg.Notify = func(string) {}
	}
	if cfg.MaxRequestFee == nil {
		cfg.MaxRequestFee = big.NewInt(DefaultMaxRequestFee)
	}
	if cfg.Deployment.EigenPodManager == (common.Address{}) {
		return nil, refused("the deployment file has no EigenPodManager, so native restaking is not available on " +
			"this chain")
	}
	p := &Pod{cfg: cfg, chain: chain}
	var err error
	if p.manager, err = EigenPodManager.NewEigenPodManagerCaller(cfg.Deployment.EigenPodManager, chain); err != nil {
		return nil, err
	}
	if p.delegation, err = DelegationManager.NewDelegationManagerCaller(cfg.Deployment.DelegationManager,
		chain); err != nil {
		return nil, err
	}
	return p, p.refresh(ctx)
}

// refresh reads whether the pod exists.
func (p *Pod) refresh(ctx context.Context) (err error) {
	opts := &bind.CallOpts{Context: ctx}
	if p.Address, err = p.manager.GetPod(opts, p.cfg.Owner); err == nil {
		p.Exists, err = p.manager.HasPod(opts, p.cfg.Owner)
	}
	if err != nil {
		return fmt.Errorf("read the pod of %s from EigenPodManager: %w", p.cfg.Owner, revert.Explain(err))
	}
	p.pod, err = EigenPod.NewEigenPodCaller(p.Address, p.chain)
	return err
}

// needPod returns an error if the pod does not exist.
func (p *Pod) needPod() error {
	if !p.Exists {
		return refused("%s has no EigenPod yet: run `espresso operator pod create` first", p.cfg.Owner)
	}
	return nil
}

// Create creates the pod, unless it exists. If send is false, it only returns the step.
func (p *Pod) Create(ctx context.Context, send bool) ([]Step, error) {
	sender, err := p.begin(ctx, send)
	if err != nil || p.Exists {
		return nil, err
	}
	if p.cfg.Owner != p.cfg.Wallet.Address {
		return nil, refused("only %s itself can create its EigenPod", p.cfg.Owner)
	}
	b := new(builder)
	b.call(Create, p.cfg.Deployment.EigenPodManager, EigenPodManager.EigenPodManagerMetaData, nil, "createPod", nil,
		"create the EigenPod %s for %s", p.Address, p.cfg.Owner)
	steps, err := p.execute(ctx, sender, b, "")
	if err == nil && send {
		err = p.refresh(ctx)
	}
	return steps, err
}

// SetSubmitter allows another account to verify validators, start EigenPod checkpoints, and request exits and
// consolidations. That account cannot withdraw ETH from the pod. The zero address revokes the permission.
func (p *Pod) SetSubmitter(ctx context.Context, submitter common.Address, send bool) ([]Step, error) {
	sender, err := p.beginWithPod(ctx, send)
	if err != nil {
		return nil, err
	}
	now, err := p.pod.ProofSubmitter(&bind.CallOpts{Context: ctx})
	if err != nil || now == submitter {
		return nil, err
	}
	b := new(builder)
	b.call(Submitter, p.Address, EigenPod.EigenPodMetaData, nil, "setProofSubmitter", []any{submitter},
		"change the proof submitter from %s to %s", now, submitter)
	return p.execute(ctx, sender, b, "")
}
