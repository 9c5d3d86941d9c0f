package pod

import (
	"context"
	"fmt"
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPod"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/revert"
)

// The number of validators that are proven in one transaction. It keeps the calldata below the pools' limit of 128 KiB,
// and the gas below Ethereum's limit.
const (
	verifiedAtOnce = 50
	balancesAtOnce = 70
)

// Standing describes the status of a validator.
type Standing struct {
	Index  *int          `json:"index,omitempty"` // Absent while the validator's deposit is queued.
	Pubkey hexutil.Bytes `json:"pubkey"`
	Gwei   uint64        `json:"gwei"`
	Text   string        `json:"standing"`
}

// Statuses of a validator in its pod.
const (
	unknown = iota
	active
	withdrawn
)

// info returns the pod's record of a validator.
func (p *Pod) info(ctx context.Context, pubkeyHash beaconchain.Root) (EigenPod.IEigenPodTypesValidatorInfo, error) {
	if !p.Exists {
		return EigenPod.IEigenPodTypesValidatorInfo{}, nil
	}
	v, err := p.pod.ValidatorPubkeyHashToInfo(&bind.CallOpts{Context: ctx}, pubkeyHash)
	if err != nil {
		return v, fmt.Errorf("read a validator's status from the pod: %w", revert.Explain(err))
	}
	return v, nil
}

// Verify proves to the pod that validators withdraw to it, after which their ETH is restaked. others describes the
// validators that were not verified, and why.
func (p *Pod) Verify(ctx context.Context, from Source, send bool) (steps []Step, others []Standing, err error) {
	sender, err := p.beginWithPod(ctx, send)
	if err != nil {
		return nil, nil, err
	}
	proofs, missing, err := p.storedVerification(ctx, from)
	if err != nil {
		return nil, nil, err
	}
	if len(missing) > 0 {
		fork, err := p.readGloas(ctx, nil) // Saved proofs must work without a beacon node.
		if err != nil {
			return nil, nil, err
		}
		p.warnOfRestaking(fork)
	} else if from.Node != nil {
		if proofs, err = p.ProveValidators(ctx, from); err != nil {
			return nil, nil, err
		}
		missing = proofs.Provable
	}
	b := new(builder)
	for batch := range slices.Chunk(missing, verifiedAtOnce) {
		planVerification(b, proofs, batch)
	}
	steps, err = p.execute(ctx, sender, b, "")
	return steps, proofs.Others, err
}

// storedVerification returns the proofs in the source's file, and those of them that the pod still needs. If the file
// is outdated or incomplete, it returns none, or an error if there is no beacon node to generate new ones.
func (p *Pod) storedVerification(ctx context.Context, from Source) (proofs *Proofs, missing []Provable, err error) {
	if proofs, err = p.readProofs(from.File, Verify); proofs == nil {
		if err == nil && from.Node == nil {
			err = refused("no proofs: give a beacon node (--beacon) or an existing proofs file (--proofs)")
		}
		return nil, nil, err
	}
	problem, err := p.unlistedValidator(ctx, from, proofs)
	if err != nil {
		return nil, nil, err
	}
	for _, v := range proofs.Provable {
		known, err := p.info(ctx, v.hash())
		if err != nil {
			return nil, nil, err
		}
		if known.Status == unknown && from.wants(v.Pubkey) {
			missing = append(missing, v)
		}
	}
	usable, err := p.usable(ctx, proofs)
	switch {
	case err != nil:
		return nil, nil, err
	case len(proofs.Provable) == 0:
		problem = "contains no proofs"
	case len(missing) > 0 && !usable:
		problem = "has expired, or is older than the pod's latest checkpoint"
	}
	switch {
	case problem == "":
		return proofs, missing, nil
	case from.Node == nil:
		return nil, nil, refused("%s %s: generate new proofs with --beacon", from.File, problem)
	default:
		p.cfg.Notify(fmt.Sprintf("generating new proofs, because %s %s", from.File, problem))
		return nil, nil, nil
	}
}

// unlistedValidator describes the first requested validator that needs a proof and has none. It returns "" if there is
// no such validator.
func (p *Pod) unlistedValidator(ctx context.Context, from Source, proofs *Proofs) (string, error) {
	for _, key := range from.Validators {
		if slices.ContainsFunc(proofs.Provable, func(v Provable) bool { return beaconchain.Pubkey(v.Pubkey) == key }) {
			continue
		}
		known, err := p.info(ctx, beaconchain.PubkeyHash(key))
		if err != nil {
			return "", err
		}
		if known.Status == unknown {
			return "has no proof for validator " + short(key), nil
		}
	}
	return "", nil
}

// ProveValidators generates and saves proofs for all validators that the pod can verify and has not verified yet.
func (p *Pod) ProveValidators(ctx context.Context, from Source) (*Proofs, error) {
	fork, err := p.needProofs(ctx, from.Node)
	if err != nil {
		return nil, err
	}
	p.warnOfRestaking(fork)
	if err := p.awaitBlockAfterCheckpoint(ctx); err != nil {
		return nil, err
	}
	proofs, err := p.newProofs(ctx, from.Node, Verify)
	if err != nil {
		return nil, err
	}
	found, err := p.find(ctx, from, beaconchain.Root(proofs.Block))
	if err != nil {
		return nil, err
	}
	ready, others, err := p.sort(ctx, found.validators)
	if err != nil {
		return nil, err
	}
	proofs.Others = append(others, found.others...)
	indices := make([]int, len(ready))
	for i, v := range ready {
		indices[i] = v.Index
	}
	proven, err := found.view.ProveValidators(found.header, indices...)
	if err != nil {
		return nil, err
	}
	top := beaconchain.ProveState(found.header)
	proofs.Root, proofs.Proof = top.Root, top.Proof
	for i, v := range proven {
		leaves := make([]common.Hash, len(v.Fields))
		for k, f := range v.Fields {
			leaves[k] = f
		}
		proofs.Provable = append(proofs.Provable, Provable{Index: v.Index, Pubkey: v.Pubkey[:],
			Gwei: ready[i].EffectiveBalance, Leaves: leaves, Proof: v.Proof})
	}
	return proofs, from.save(proofs)
}

// unverifiableReason returns the reason why a validator cannot be verified, or "" if it can.
func unverifiableReason(v *beaconchain.Validator, inPod uint8) string {
	switch {
	case inPod == active && v.Slashed:
		return "restaked, and slashed by the beacon chain: run `espresso operator pod checkpoint` to record the loss"
	case inPod == active && v.Exit != beaconchain.Never:
		return "restaked, and exiting"
	case inPod == active:
		return "restaked"
	case inPod == withdrawn:
		return "withdrawn"
	case v.Active == beaconchain.Never && v.EffectiveBalance < beaconchain.MinActivationBalance:
		return "needs 32 ETH to be activated: add the rest with `espresso operator pod stake --top-up`"
	case v.Active == beaconchain.Never:
		return "not activated yet: verify it once it is"
	case v.Exit != beaconchain.Never:
		return "exiting, so it can no longer be restaked"
	default:
		return ""
	}
}

func planVerification(b *builder, proofs *Proofs, batch []Provable) {
	var indices []*big.Int
	var branches [][]byte
	var fields [][][32]byte
	var gwei uint64
	for _, v := range batch {
		leaves := make([][32]byte, len(v.Leaves))
		for i, leaf := range v.Leaves {
			leaves[i] = leaf
		}
		indices, branches = append(indices, new(big.Int).SetUint64(v.Index)), append(branches, v.Proof)
		fields, gwei = append(fields, leaves), gwei+v.Gwei
	}
	b.call(Verify, proofs.Pod, EigenPod.EigenPodMetaData, nil, "verifyWithdrawalCredentials",
		[]any{proofs.Time, EigenPod.BeaconChainProofsStateRootProof{BeaconStateRoot: proofs.Root, Proof: proofs.Proof},
			indices, branches, fields},
		"restake %s ETH by proving the withdrawal credentials of %s", ether(gwei), countValidators(len(batch)))
}
