package pod

import (
	"context"
	"fmt"
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPod"

	"github.com/espresso-avs/espresso/avs/beaconchain"
)

// SwitchToCompounding changes the credentials of validators from 0x01 to 0x02 (EIP-7251), which raises their maximum
// effective balance to 2,048 ETH. The change cannot be undone. It rejects a request that the beacon chain would ignore,
// skips validators that already compound, and checks the effect afterward.
func (p *Pod) SwitchToCompounding(ctx context.Context, node *beaconchain.Node, keys []beaconchain.Pubkey,
	send bool) (Result, error) {
	return p.request(ctx, node, switchRequest{p}, keys, nil, send)
}

// Consolidate makes the source validators exit and moves their balances to the target (EIP-7251). The target must be
// restaked in the pod and have compounding credentials. It rejects a request that the beacon chain would ignore, skips
// consolidations that are already queued, and checks the effect afterward.
func (p *Pod) Consolidate(ctx context.Context, node *beaconchain.Node, sources []beaconchain.Pubkey,
	target beaconchain.Pubkey, send bool) (Result, error) {
	if slices.Contains(sources, target) {
		return Result{}, refused("validator %s is both a source and the target. To switch it to compounding "+
			"credentials, run `espresso operator pod compound`", short(target))
	}
	kind := &consolidationRequest{pod: p, node: node, target: target}
	return p.request(ctx, node, kind, sources, []beaconchain.Pubkey{target}, send)
}

// switchRequest asks the beacon chain to switch a validator to compounding credentials. It is a consolidation request
// whose source and target are equal.
type switchRequest struct{ pod *Pod }

func (switchRequest) queue() requestQueue { return consolidationQueue }

func (r switchRequest) check(ctx context.Context, view *beaconView, key beaconchain.Pubkey) (string, error) {
	if v := view.Validator(key); v != nil && v.Credentials == beaconchain.Credentials(2, r.pod.Address) {
		return "it already has compounding (0x02) credentials", nil
	}
	if err := view.CheckSwitch(r.pod.Address, key); err != nil {
		return "", errIgnored(key, err)
	}
	return "", r.pod.needRestaked(ctx, key)
}

func (r switchRequest) addStep(b *builder, keys []beaconchain.Pubkey, value *big.Int) {
	requests := make([]EigenPod.IEigenPodTypesConsolidationRequest, len(keys))
	for i, key := range keys {
		requests[i] = EigenPod.IEigenPodTypesConsolidationRequest{SrcPubkey: key[:], TargetPubkey: key[:]}
	}
	b.call(Compound, r.pod.Address, EigenPod.EigenPodMetaData, value, "requestConsolidation", []any{requests},
		"switch %s to compounding (0x02) credentials, which cannot be undone", countValidators(len(keys)))
}

func (switchRequest) effect(view *beaconView, before requested) string {
	if v := view.Validator(before.Pubkey); v == nil || !v.Compounds() {
		return ""
	}
	return "it now has compounding (0x02) credentials"
}

// consolidationRequest is a request to move a validator's balance to the target.
type consolidationRequest struct {
	pod    *Pod
	node   *beaconchain.Node
	target beaconchain.Pubkey
	// total is the target validator's future balance in gwei, including the source validators that the method check has
	// accepted so far. It is 0 before the first.
	total uint64
}

func (*consolidationRequest) queue() requestQueue { return consolidationQueue }

func (r *consolidationRequest) check(ctx context.Context, view *beaconView, key beaconchain.Pubkey) (string, error) {
	if text := r.queued(view, key); text != "" {
		return text, nil
	}
	target := view.Validator(r.target)
	if target != nil && target.Credentials == beaconchain.Credentials(1, r.pod.Address) {
		return "", refused("the target %s has 0x01 credentials, so the beacon chain would ignore the request. Run "+
			"`espresso operator pod compound` for it first", short(r.target))
	}
	if err := view.CheckConsolidation(r.pod.Address, key, r.target); err != nil {
		return "", errIgnored(key, err)
	}
	if r.total == 0 {
		if err := r.pod.needRestaked(ctx, r.target); err != nil {
			return "", err
		}
		var err error
		if r.total, err = r.futureBalance(ctx, view, target); err != nil {
			return "", err
		}
	}
	if r.total += view.Validator(key).EffectiveBalance; r.total > beaconchain.MaxCompoundingGwei+balanceTolerance {
		return "", refused("with validator %s, the target would have %s ETH. At most 2,048 ETH count, and the beacon "+
			"chain would pay the excess out to the pod. Use a second target", short(key), ether(r.total))
	}
	return "", nil
}

// futureBalance returns the target's balance after the deposits and consolidations that are already queued for it.
func (r *consolidationRequest) futureBalance(ctx context.Context, view *beaconView,
	target *beaconchain.Listed) (uint64, error) {
	total := target.Balance
	for i := range view.Deposits {
		if view.Deposits[i].Pubkey == r.target {
			total += view.Deposits[i].Gwei
		}
	}
	var indices []int
	for _, c := range view.Consolidations {
		if c.Target == target.Index {
			indices = append(indices, int(c.Source))
		}
	}
	sources, err := r.node.ByIndex(ctx, indices...)
	for i := range sources {
		total += sources[i].EffectiveBalance
	}
	return total, err
}

func (r *consolidationRequest) addStep(b *builder, keys []beaconchain.Pubkey, value *big.Int) {
	requests := make([]EigenPod.IEigenPodTypesConsolidationRequest, len(keys))
	for i, key := range keys {
		requests[i] = EigenPod.IEigenPodTypesConsolidationRequest{SrcPubkey: key[:], TargetPubkey: r.target[:]}
	}
	b.call(Consolidate, r.pod.Address, EigenPod.EigenPodMetaData, value, "requestConsolidation", []any{requests},
		"consolidate %s into validator 0x%x", countValidators(len(keys)), r.target)
}

func (r *consolidationRequest) effect(view *beaconView, before requested) string {
	if text := r.queued(view, before.Pubkey); text != "" {
		return text
	}
	// If an interrupted command is only completed days later, the consolidation has already left the beacon chain's
	// queue, so look at the source validator instead.
	if v := view.Validator(before.Pubkey); v != nil && !v.Slashed && v.Withdrawable <= view.Epoch() {
		return fmt.Sprintf("it exited in epoch %d, and its consolidation is no longer queued", v.Exit)
	}
	return ""
}

// queued describes the pending consolidation from a source to the target, or returns "" if there is none.
func (r *consolidationRequest) queued(view *beaconView, key beaconchain.Pubkey) string {
	source, target := view.Validator(key), view.Validator(r.target)
	if source == nil || target == nil ||
		!slices.Contains(view.Consolidations, beaconchain.Consolidation{Source: source.Index, Target: target.Index}) {
		return ""
	}
	return fmt.Sprintf("its consolidation is queued; it exits in epoch %d, and its balance moves to validator %d in "+
		"epoch %d", source.Exit, target.Index, source.Withdrawable)
}
