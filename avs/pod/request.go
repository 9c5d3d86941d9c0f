package pod

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/revert"
)

// DefaultMaxRequestFee is the default limit for the fee of one withdrawal or consolidation request, in wei. The fee is
// usually 1 wei, but grows exponentially while many requests are queued.
const DefaultMaxRequestFee = 100_000_000_000_000 // 0.0001 ETH

// requestsAtOnce is the number of withdrawal or consolidation requests in one transaction. Each needs about 120,000
// gas.
const requestsAtOnce = 50

// requestType is one kind of request that a pod sends to the beacon chain through a system contract.
type requestType interface {
	// queue returns the system contract that takes the requests.
	queue() requestQueue
	// check returns an error if the request for a validator must not be sent. If its effect is already visible, check
	// returns a description of that effect instead.
	check(ctx context.Context, view *beaconView, key beaconchain.Pubkey) (done string, err error)
	// addStep adds a transaction with the requests for some validators.
	addStep(b *builder, keys []beaconchain.Pubkey, value *big.Int)
	// effect describes the effect of a mined request, or returns "" if there is none.
	effect(view *beaconView, before requested) string
}

// requested is a validator's state before a withdrawal or consolidation request was sent for it.
type requested struct {
	Pubkey      beaconchain.Pubkey
	Balance     uint64
	Withdrawals []beaconchain.PartialWithdrawal
}

// requestPlan is a plan for withdrawal or consolidation requests. It is stored in the transaction manager's journal, so
// that an interrupted run can be completed.
type requestPlan struct {
	Steps     []Step
	Requested []requested
	Skipped   []Standing
}

// request checks, sends and confirms one withdrawal or consolidation request for each validator key. extra names other
// validators that the checks need.
func (p *Pod) request(ctx context.Context, node *beaconchain.Node, kind requestType, keys, extra []beaconchain.Pubkey,
	send bool) (result Result, err error) {
	if node == nil {
		return result, refused("--beacon is missing: the beacon chain silently ignores invalid requests, so a " +
			"beacon node is needed to check this one")
	}
	if err := checkDistinct(keys); err != nil {
		return result, err
	}
	sender, err := p.beginWithPod(ctx, send)
	if err != nil {
		return result, err
	}
	read := func() (*beaconView, error) {
		if err := p.awaitQueue(ctx, kind.queue()); err != nil {
			return nil, err
		}
		return p.viewBeacon(ctx, node, slices.Concat(keys, extra))
	}
	plan, err := poster.Plan(ctx, sender, "requests", func() (requestPlan, error) {
		view, err := read()
		if err != nil {
			return requestPlan{}, err
		}
		plan, err := p.planRequests(ctx, view, kind, keys)
		if err == nil && len(plan.Steps) > 0 && plan.Steps[0].Kind == Exit {
			err = p.confirmExit(ctx, node)
		}
		return plan, err
	})
	if err != nil {
		return result, err
	}
	result.Validators = plan.Skipped
	if result.Steps, err = p.sendAll(ctx, sender, plan.Steps, "request"); err != nil || !send || len(plan.Steps) == 0 {
		return result, err
	}
	view, err := p.viewAfterSending(ctx, sender, result.Steps, read)
	if err != nil {
		return result, err
	}
	confirmed, err := confirmRequests(view, kind, plan.Requested)
	// The beacon chain ignored a request, and that cannot change. Mark the command as finished in the transaction
	// journal, so that the next run makes a new plan instead of resuming this one.
	if err != nil {
		err = errors.Join(err, sender.Finish(ctx))
	}
	result.Validators, result.Confirmed = append(result.Validators, confirmed...), err == nil
	return result, err
}

func checkDistinct(keys []beaconchain.Pubkey) error {
	if len(keys) == 0 {
		return refused("no validator was given")
	}
	for i, key := range keys {
		if slices.Contains(keys[:i], key) {
			return refused("validator %s is given twice", short(key))
		}
	}
	return nil
}

func (p *Pod) planRequests(ctx context.Context, view *beaconView, kind requestType,
	keys []beaconchain.Pubkey) (plan requestPlan, err error) {
	var due []beaconchain.Pubkey
	for _, key := range keys {
		done, err := kind.check(ctx, view, key)
		if err != nil {
			return plan, err
		}
		if done != "" {
			plan.Skipped = append(plan.Skipped, view.describe(key, "skipped: %s", done))
			continue
		}
		v := view.Validator(key)
		due = append(due, key)
		plan.Requested = append(plan.Requested, requested{key, v.Balance, view.withdrawalsOf(v)})
	}
	plan.Steps, err = p.requestSteps(ctx, kind, due)
	return plan, err
}

// requestSteps returns the simulated transactions for withdrawal or consolidation requests. Each one carries the
// highest allowed fee for every request, and the pod refunds what it does not need. If the fee exceeds the limit before
// the transaction is mined, it reverts.
func (p *Pod) requestSteps(ctx context.Context, kind requestType, keys []beaconchain.Pubkey) ([]Step, error) {
	if len(keys) == 0 {
		return nil, nil
	}
	fee, err := kind.queue().fee(p.pod, &bind.CallOpts{Context: ctx})
	if err != nil {
		return nil, fmt.Errorf("read the request fee: %w", revert.Explain(err))
	}
	if fee.Cmp(p.cfg.MaxRequestFee) > 0 {
		return nil, refused("the request fee is %s gwei, and the limit is %s gwei. The fee falls as the queue of "+
			"requests empties, so try again later or raise --max-request-fee", enroll.FormatUnits(fee, 9),
			enroll.FormatUnits(p.cfg.MaxRequestFee, 9))
	}
	p.cfg.Notify(fmt.Sprintf("the fee is %s wei per request; the pod refunds the rest of the ETH that is sent", fee))
	b := new(builder)
	for batch := range slices.Chunk(keys, requestsAtOnce) {
		kind.addStep(b, batch, new(big.Int).Mul(p.cfg.MaxRequestFee, big.NewInt(int64(len(batch)))))
	}
	return p.simulate(ctx, b)
}

// confirmRequests describes the effect of each withdrawal or consolidation request on the beacon chain. It returns
// ErrNoEffect if any request has none.
func confirmRequests(view *beaconView, kind requestType, all []requested) (out []Standing, err error) {
	for _, before := range all {
		if text := kind.effect(view, before); text != "" {
			out = append(out, view.describe(before.Pubkey, "%s", text))
			continue
		}
		err = errors.Join(err, fmt.Errorf("%w for validator %s (balance %s ETH, before the request %s ETH). Run the "+
			"command without --broadcast to check the request again", ErrNoEffect, short(before.Pubkey),
			ether(view.describe(before.Pubkey, "").Gwei), ether(before.Balance)))
	}
	return out, err
}

func (v *beaconView) withdrawalsOf(validator *beaconchain.Listed) (out []beaconchain.PartialWithdrawal) {
	for _, w := range v.Withdrawals {
		if w.Validator == validator.Index {
			out = append(out, w)
		}
	}
	return out
}

// needRestaked returns an error unless the pod has verified the validator, which the pod requires for a request.
func (p *Pod) needRestaked(ctx context.Context, key beaconchain.Pubkey) error {
	known, err := p.info(ctx, beaconchain.PubkeyHash(key))
	if err == nil && known.Status != active {
		return refused("validator %s is not restaked in pod %s. If it withdraws to the pod, run `espresso operator "+
			"pod verify` first", short(key), p.Address)
	}
	return err
}

func errIgnored(key beaconchain.Pubkey, reason error) error {
	return refused("the beacon chain would ignore the request for validator %s: %v", short(key), reason)
}
