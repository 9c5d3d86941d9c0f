package pod

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPod"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/poster"
)

// RequestExit makes validators exit (EIP-7002), which does not need their keys. If gwei is not 0, it withdraws that
// amount from each validator instead, and the validators stay active.
//
// It rejects a request that the beacon chain would ignore, and checks the effect afterward. It skips a validator that
// is already exiting, or that already has a pending withdrawal of the same amount.
//
// If node is nil, only full exits are possible. They are neither checked nor confirmed, and Result.Confirmed is false.
func (p *Pod) RequestExit(ctx context.Context, node *beaconchain.Node, keys []beaconchain.Pubkey, gwei uint64,
	send bool) (Result, error) {
	if node == nil && gwei == 0 {
		steps, err := p.exitUnchecked(ctx, keys, 0, send)
		return Result{Steps: steps}, err
	}
	return p.request(ctx, node, exitRequest{p, gwei}, keys, nil, send)
}

// RequestExitAll is like RequestExit for all validators that the pod has restaked, and can be repeated. It downloads a
// whole beacon state to find them. Result.Validators also lists the pod's other validators, which it leaves alone.
func (p *Pod) RequestExitAll(ctx context.Context, node *beaconchain.Node, send bool) (result Result, err error) {
	if node == nil {
		return result, refused("--beacon is missing: a beacon node is needed to find the pod's validators")
	}
	if err := errors.Join(p.needPod(), p.checkSameChain(ctx, node)); err != nil {
		return result, err
	}
	keys, others, err := p.findRestaked(ctx, node)
	if err != nil {
		return result, err
	}
	if len(keys) > 0 {
		result, err = p.request(ctx, node, exitRequest{p, 0}, keys, nil, send)
	}
	result.Validators = append(result.Validators, others...)
	return result, err
}

// Exit sends the same requests as RequestExit, but does not use a beacon node.
//
// Deprecated: Use RequestExit. Exit cannot detect that the beacon chain ignores a request.
func (p *Pod) Exit(ctx context.Context, keys []beaconchain.Pubkey, gwei uint64, send bool) ([]Step, error) {
	return p.exitUnchecked(ctx, keys, gwei, send)
}

// exitUnchecked sends withdrawal requests after only those checks that the pod's own state allows.
func (p *Pod) exitUnchecked(ctx context.Context, keys []beaconchain.Pubkey, gwei uint64, send bool) ([]Step, error) {
	if err := checkDistinct(keys); err != nil {
		return nil, err
	}
	sender, err := p.beginWithPod(ctx, send)
	if err != nil {
		return nil, err
	}
	plan, err := poster.Plan(ctx, sender, "requests", func() (plan requestPlan, err error) {
		for _, key := range keys {
			if err := p.needRestaked(ctx, key); err != nil {
				return plan, err
			}
			known, err := p.info(ctx, beaconchain.PubkeyHash(key))
			if err != nil {
				return plan, err
			}
			if gwei > 0 && known.RestakedBalanceGwei <= beaconchain.MinActivationBalance {
				return plan, refused("validator %s had no more than 32 ETH at the last EigenPod checkpoint, and 32 "+
					"ETH must remain until it exits", short(key))
			}
			plan.Requested = append(plan.Requested, requested{Pubkey: key, Balance: known.RestakedBalanceGwei})
		}
		if plan.Steps, err = p.requestSteps(ctx, exitRequest{p, gwei}, keys); err != nil {
			return plan, err
		}
		return plan, p.confirmExit(ctx, nil)
	})
	if err != nil {
		return nil, err
	}
	return p.sendAll(ctx, sender, plan.Steps, "request")
}

// exitRequest is a request for a full exit if gwei is 0, and for a partial withdrawal otherwise.
type exitRequest struct {
	pod  *Pod
	gwei uint64
}

func (exitRequest) queue() requestQueue { return withdrawalQueue }

func (r exitRequest) check(ctx context.Context, view *beaconView, key beaconchain.Pubkey) (string, error) {
	if v := view.Validator(key); v != nil && beaconchain.WithdrawsTo(v.Credentials, r.pod.Address) {
		if r.gwei == 0 && v.Exiting() {
			return "it already has an exit epoch; " + describeExit(v), nil
		}
		for _, w := range view.withdrawalsOf(v) {
			if w.Gwei == r.gwei {
				return describeWithdrawal(w) + ". To withdraw this amount again, wait until then", nil
			}
		}
	}
	granted, err := view.CheckWithdrawal(r.pod.Address, key, r.gwei)
	if err != nil {
		return "", errIgnored(key, err)
	}
	if granted < r.gwei {
		return "", refused("at most %s ETH can be withdrawn from validator %s, because 32 ETH must remain. Lower "+
			"--amount, or leave it out to exit", ether(granted), short(key))
	}
	return "", r.pod.needRestaked(ctx, key)
}

func (r exitRequest) addStep(b *builder, keys []beaconchain.Pubkey, value *big.Int) {
	requests := make([]EigenPod.IEigenPodTypesWithdrawalRequest, len(keys))
	for i, key := range keys {
		requests[i] = EigenPod.IEigenPodTypesWithdrawalRequest{Pubkey: key[:], AmountGwei: r.gwei}
	}
	text := "request the exit of %s"
	if r.gwei > 0 {
		text = "request a withdrawal of " + ether(r.gwei) + " ETH per validator from %s"
	}
	b.call(Exit, r.pod.Address, EigenPod.EigenPodMetaData, value, "requestWithdrawal", []any{requests}, text,
		countValidators(len(keys)))
}

func (r exitRequest) effect(view *beaconView, before requested) string {
	v := view.Validator(before.Pubkey)
	switch {
	case v == nil || r.gwei == 0 && !v.Exiting():
		return ""
	case r.gwei == 0:
		return describeExit(v)
	}
	for _, w := range view.withdrawalsOf(v) {
		if !slices.Contains(before.Withdrawals, w) {
			return describeWithdrawal(w)
		}
	}
	// If an interrupted command is only completed days later, the withdrawal has already been paid and has left the
	// queue. Rewards have raised the balance since then, so a drop by half of the requested amount counts as evidence
	// of the payment.
	expected := v.Balance + r.gwei/2
	for _, w := range before.Withdrawals {
		expected += w.Gwei
	}
	if !v.Exiting() && expected < before.Balance {
		return "the withdrawal was paid to the pod"
	}
	return ""
}

func describeExit(v *beaconchain.Listed) string {
	return fmt.Sprintf("it exits in epoch %d, and its balance is paid to the pod after epoch %d", v.Exit,
		v.Withdrawable)
}

func describeWithdrawal(w beaconchain.PartialWithdrawal) string {
	return fmt.Sprintf("a withdrawal of %s ETH is queued, and is paid to the pod in epoch %d or later", ether(w.Gwei),
		w.Epoch)
}
