package pod

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPod"
	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/revert"
)

// Stale is a validator that the beacon chain has slashed, but whose pod still counts its earlier balance.
type Stale struct {
	Owner      common.Address     `json:"owner"`    // The pod's owner.
	Operator   common.Address     `json:"operator"` // The operator to which the owner has delegated.
	Pod        common.Address     `json:"pod"`
	Index      uint64             `json:"index"`
	Pubkey     beaconchain.Pubkey `json:"-"`
	CountsGwei uint64             `json:"counts_gwei"`
	HasGwei    uint64             `json:"has_gwei"`
}

// FindStale returns the slashed validators that back operators of this AVS, and whose pods still count at least the
// given number of gwei too much. It returns an error if the beacon node is not synced. If some validators cannot be
// checked, it returns the others together with an error.
func FindStale(ctx context.Context, chain enroll.Chain, cfg Config, node *beaconchain.Node,
	least uint64) (out []Stale, err error) {
	if _, _, err := syncedHead(ctx, chain, node); err != nil {
		return nil, err
	}
	slashed, err := node.Slashed(ctx)
	if err != nil {
		return nil, err
	}
	members, err := AllocationManager.NewAllocationManagerCaller(cfg.Deployment.AllocationManager, chain)
	if err != nil {
		return nil, err
	}
	var failed error
	for _, v := range slashed {
		if kind := v.Credentials[0]; kind != 1 && kind != 2 {
			continue
		}
		s, err := staleIn(ctx, chain, cfg, &v)
		if err != nil {
			failed = errors.Join(failed, fmt.Errorf("check slashed validator %d: %w", v.Index, err))
		}
		if s == nil || s.CountsGwei < s.HasGwei+least {
			continue
		}
		ours, err := members.IsMemberOfOperatorSet(&bind.CallOpts{Context: ctx}, s.Operator,
			AllocationManager.OperatorSet{Avs: cfg.Deployment.EspressoAVS})
		if err != nil {
			failed = errors.Join(failed,
				fmt.Errorf("check whether %s is an operator: %w", s.Operator, revert.Explain(err)))
		}
		if ours {
			out = append(out, *s)
		}
	}
	return out, failed
}

// staleIn looks up a validator that the beacon chain has slashed in the EigenPod that it withdraws to. It returns nil
// if that address is not a pod, or if the validator is not restaked in it.
func staleIn(ctx context.Context, chain enroll.Chain, cfg Config, v *beaconchain.Listed) (*Stale, error) {
	address := common.Address(v.Credentials[12:])
	owner, err := ownerOf(ctx, chain, address)
	if err != nil || owner == (common.Address{}) {
		return nil, err
	}
	cfg.Owner = owner
	p, err := Open(ctx, chain, cfg)
	if err != nil || !p.Exists || p.Address != address { // a contract that only looks like a pod
		return nil, err
	}
	known, err := p.info(ctx, beaconchain.PubkeyHash(v.Pubkey))
	if err != nil || known.Status != active {
		return nil, err
	}
	operator, err := p.delegation.DelegatedTo(&bind.CallOpts{Context: ctx}, cfg.Owner)
	if err != nil {
		return nil, fmt.Errorf("read the operator of %s: %w", cfg.Owner, revert.Explain(err))
	}
	return &Stale{Owner: cfg.Owner, Operator: operator, Pod: address, Index: v.Index, Pubkey: v.Pubkey,
		CountsGwei: known.RestakedBalanceGwei, HasGwei: v.Balance}, nil
}

// ownerOf returns what podOwner() returns at an address, or the zero address if the code there is not a pod's. It
// returns an error if the RPC endpoint did not execute the call.
func ownerOf(ctx context.Context, chain enroll.Chain, address common.Address) (owner common.Address, err error) {
	parsed, err := EigenPod.EigenPodMetaData.GetAbi()
	if err != nil {
		return owner, err
	}
	input, err := parsed.Pack("podOwner")
	if err != nil {
		return owner, err
	}
	output, err := chain.CallContract(ctx, ethereum.CallMsg{To: &address, Data: input, Gas: podOwnerGas}, nil)
	if executionFailed(err) || err == nil && len(output) != 32 {
		return owner, nil
	}
	if err != nil {
		return owner, fmt.Errorf("check whether %s is a pod: %w", address, err)
	}
	return common.BytesToAddress(output), nil
}

// podOwnerGas is the gas limit for calling podOwner() on an unknown contract. It is far more than a pod needs, and
// makes other code run out of gas before the endpoint's own timeout.
const podOwnerGas = 500_000

// evmFailures are parts of the messages with which execution clients report that the called code failed.
var evmFailures = []string{"revert", "out of gas", "invalid opcode", "invalid jump", "stack underflow", "stack limit",
	"out of bounds", "gas uint64 overflow", "vm execution error", "evm error"}

// executionFailed reports whether an eth_call error comes from the called code. Other errors, such as a rate limit or
// missing state, reveal nothing about that code.
func executionFailed(err error) bool {
	const revertCode = 3
	var response rpc.Error
	if !errors.As(err, &response) {
		return false
	}
	message := strings.ToLower(response.Error())
	return response.ErrorCode() == revertCode ||
		slices.ContainsFunc(evmFailures, func(part string) bool { return strings.Contains(message, part) })
}

// Report proves to a pod that the beacon chain has slashed one of its validators. That starts an EigenPod checkpoint
// without the owner's consent, which Report then completes.
func Report(ctx context.Context, chain enroll.Chain, cfg Config, node *beaconchain.Node, s *Stale,
	send bool) ([]Step, error) {
	cfg.Owner = s.Owner
	p, err := Open(ctx, chain, cfg)
	if err != nil {
		return nil, err
	}
	sender, err := p.beginWithPod(ctx, send)
	if err != nil {
		return nil, err
	}
	begun, err := p.pod.CurrentCheckpointTimestamp(&bind.CallOpts{Context: ctx})
	if err != nil {
		return nil, fmt.Errorf("read the pod's checkpoint: %w", revert.Explain(err))
	}
	var done []Step
	if begun == 0 {
		fork, err := p.needProofs(ctx, node)
		if err != nil {
			return nil, err
		}
		if fork.near() {
			return nil, refused("%s. A checkpoint that starts now might never be completed", fork)
		}
		proofs, err := p.newProofs(ctx, node, ReportSlash)
		if err != nil {
			return nil, err
		}
		header, view, err := node.About(ctx, beaconchain.Root(proofs.Block), int(s.Index))
		if err != nil {
			return nil, err
		}
		proven, err := view.ProveValidators(header, int(s.Index))
		if err != nil {
			return nil, err
		}
		top, fields := beaconchain.ProveState(header), make([][32]byte, len(proven[0].Fields))
		copy(fields, proven[0].Fields[:])
		b := new(builder)
		b.call(ReportSlash, p.Address, EigenPod.EigenPodMetaData, nil, "verifyStaleBalance",
			[]any{proofs.Time, EigenPod.BeaconChainProofsStateRootProof{BeaconStateRoot: top.Root, Proof: top.Proof},
				EigenPod.BeaconChainProofsValidatorProof{ValidatorFields: fields, Proof: proven[0].Proof}},
			"prove that validator %d of operator %s was slashed: it has %s ETH, and %s ETH still count", s.Index,
			s.Operator,
			ether(s.HasGwei), ether(s.CountsGwei))
		if done, err = p.execute(ctx, sender, b, ""); err != nil || !send {
			return done, err
		}
	}
	more, err := p.finishCheckpoint(ctx, sender, Source{Node: node})
	return append(done, more...), err
}
