package pod

import (
	"context"
	"fmt"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPod"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/revert"
)

// found contains a pod's validators as of one beacon block.
type found struct {
	header     beaconchain.Header
	view       beaconchain.View
	validators []beaconchain.Indexed
	others     []Standing // keys that are not validators of the pod, with the reason
}

// find returns the validators that withdraw to the pod. It downloads a whole beacon state, unless Source.Validators
// lists their keys.
func (p *Pod) find(ctx context.Context, from Source, block beaconchain.Root) (*found, error) {
	if len(from.Validators) > 0 {
		return p.findNamed(ctx, from, block)
	}
	header, state, err := from.Node.Block(ctx, block)
	if err != nil {
		return nil, err
	}
	out := &found{header: header, view: state, validators: state.Withdrawing(p.Address)}
	for _, d := range state.PendingFor(p.Address) {
		out.others = append(out.others, Standing{Pubkey: d.Pubkey[:], Gwei: d.Gwei,
			Text: fmt.Sprintf("its deposit is in the beacon chain's queue, after %d others", d.Ahead)})
	}
	return out, nil
}

func (p *Pod) findNamed(ctx context.Context, from Source, block beaconchain.Root) (*found, error) {
	listed, err := from.Node.Validators(ctx, from.Validators...)
	if err != nil {
		return nil, err
	}
	known, indices, out := map[beaconchain.Pubkey]bool{}, make([]int, len(listed)), new(found)
	for k, v := range listed {
		known[v.Pubkey], indices[k] = true, int(v.Index)
	}
	for _, key := range from.Validators {
		if !known[key] {
			out.others = append(out.others, Standing{Pubkey: key[:],
				Text: "not in the validator registry: its deposit was not sent, or is still queued"})
		}
	}
	if out.header, out.view, err = from.Node.About(ctx, block, indices...); err != nil {
		return nil, err
	}
	for _, i := range indices {
		v := out.view.Validator(i)
		if beaconchain.WithdrawsTo(v.Credentials, p.Address) {
			out.validators = append(out.validators, v)
			continue
		}
		out.others = append(out.others, Standing{Index: &i, Pubkey: v.Pubkey[:], Gwei: v.Balance,
			Text: fmt.Sprintf("withdraws to %x, not to this pod", v.Credentials)})
	}
	return out, nil
}

// sort separates the validators whose withdrawal credentials can be proven to the pod from the others.
func (p *Pod) sort(ctx context.Context, all []beaconchain.Indexed) (ready []beaconchain.Indexed, others []Standing,
	err error) {
	for _, v := range all {
		known, err := p.info(ctx, beaconchain.PubkeyHash(v.Pubkey))
		if err != nil {
			return nil, nil, err
		}
		text := unverifiableReason(&v.Validator, known.Status)
		if text == "" {
			ready = append(ready, v)
			continue
		}
		others = append(others, Standing{Index: &v.Index, Pubkey: v.Pubkey[:], Gwei: v.Balance, Text: text})
	}
	return ready, others, nil
}

// findRestaked returns the keys of the validators that the pod has ever restaked, and describes its other validators.
// It returns an error if the beacon state lacks a validator that the pod counts.
func (p *Pod) findRestaked(ctx context.Context, node *beaconchain.Node) (keys []beaconchain.Pubkey, others []Standing,
	err error) {
	head, _, err := syncedHead(ctx, p.chain, node)
	if err != nil {
		return nil, nil, err
	}
	all, err := p.find(ctx, Source{Node: node}, beaconchain.Root(*head.ParentBeaconRoot))
	if err != nil {
		return nil, nil, err
	}
	var counted uint64
	for _, v := range all.validators {
		known, err := p.info(ctx, beaconchain.PubkeyHash(v.Pubkey))
		switch {
		case err != nil:
			return nil, nil, err
		case known.Status == active:
			counted++
			keys = append(keys, v.Pubkey)
		case known.Status == withdrawn && v.Exiting():
			keys = append(keys, v.Pubkey) // An interrupted run may still have to confirm this exit.
		case !v.Exiting():
			others = append(others, Standing{Index: &v.Index, Pubkey: v.Pubkey[:], Gwei: v.Balance,
				Text: "skipped: not restaked, so it keeps running. Exit it with its own key"})
		}
	}
	want, err := p.pod.ActiveValidatorCount(&bind.CallOpts{Context: ctx})
	if err != nil {
		return nil, nil, fmt.Errorf("read the number of restaked validators: %w", revert.Explain(err))
	}
	if counted != want.Uint64() {
		return nil, nil, fmt.Errorf("the beacon state has %d of the pod's %d restaked validators: run the command "+
			"again", counted, want)
	}
	return keys, append(others, all.others...), nil
}

// Unrestaked returns the ETH on the beacon chain that withdraws to the pod but is not restaked, in gwei. idle belongs
// to validators that can still be verified, or whose deposit is queued. exiting will reach the pod by itself. It
// downloads a whole beacon state.
func (p *Pod) Unrestaked(ctx context.Context, node *beaconchain.Node) (idle, exiting uint64, err error) {
	head, _, err := syncedHead(ctx, p.chain, node)
	if err != nil {
		return 0, 0, err
	}
	all, err := p.find(ctx, Source{Node: node}, beaconchain.Root(*head.ParentBeaconRoot))
	if err != nil {
		return 0, 0, err
	}
	restaked := map[beaconchain.Pubkey]bool{}
	for _, v := range all.validators {
		known, err := p.info(ctx, beaconchain.PubkeyHash(v.Pubkey))
		switch restaked[v.Pubkey] = known.Status != unknown; {
		case err != nil:
			return 0, 0, err
		case known.Status == active:
		case v.Exiting():
			exiting += v.Balance
		default:
			idle += v.Balance
		}
	}
	for _, deposit := range all.others {
		if !restaked[beaconchain.Pubkey(deposit.Pubkey)] {
			idle += deposit.Gwei
		}
	}
	return idle, exiting, nil
}

// awaitedFromLogs returns the indices of the validators whose balance proofs an open EigenPod checkpoint still needs.
// The pod's logs only provide candidates. Its state confirms each one, and its count of remaining proofs confirms that
// none is missing. It returns an error if the logs cannot be read or are incomplete.
func (p *Pod) awaitedFromLogs(ctx context.Context, begun uint64, remaining int) (indices []int, err error) {
	events, err := EigenPod.NewEigenPodFilterer(p.Address, p.chain)
	if err != nil {
		return nil, err
	}
	restaked, err := events.FilterValidatorRestaked(&bind.FilterOpts{Context: ctx})
	if err != nil {
		return nil, err
	}
	defer func() { _ = restaked.Close() }()
	seen := map[beaconchain.Root]bool{}
	for restaked.Next() {
		hash := restaked.Event.PubkeyHash
		if seen[hash] { // count each validator once, so that a repeated log cannot hide a missing one
			continue
		}
		seen[hash] = true
		v, err := p.info(ctx, hash)
		if err != nil {
			return nil, err
		}
		if v.Status == active && v.LastCheckpointedAt < begun {
			indices = append(indices, int(v.ValidatorIndex))
		}
	}
	if err := restaked.Error(); err != nil {
		return nil, err
	}
	if len(indices) != remaining {
		return nil, fmt.Errorf("they contain %d of the %d validators that the checkpoint needs", len(indices),
			remaining)
	}
	return indices, nil
}

// findAwaited finds the validators that an open EigenPod checkpoint still needs. If the pod's logs do not name all of
// them, it reports that and searches a whole beacon state.
func (p *Pod) findAwaited(ctx context.Context, node *beaconchain.Node, open *EigenPod.IEigenPodTypesCheckpoint,
	begun uint64) (*found, error) {
	indices, err := p.awaitedFromLogs(ctx, begun, int(open.ProofsRemaining.Int64()))
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if err != nil {
		p.cfg.Notify(fmt.Sprintf("downloading the whole beacon state, because the pod's logs could not be used: %v",
			err))
		return p.find(ctx, Source{Node: node}, open.BeaconBlockRoot)
	}
	header, view, err := node.About(ctx, open.BeaconBlockRoot, indices...)
	if err != nil {
		return nil, err
	}
	out := &found{header: header, view: view}
	for _, i := range indices {
		out.validators = append(out.validators, view.Validator(i))
	}
	return out, nil
}
