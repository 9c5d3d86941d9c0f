package steward

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// Rewards describes a payment to the operators and their stakers for a period that has ended.
type Rewards struct {
	Token    common.Address
	Amount   *big.Int                 // in the token's smallest unit
	Signed   map[types.Address]uint64 // the weight that each operator signed with, added up over the period
	Start    uint32                   // Unix seconds, at midnight UTC
	Duration uint32                   // seconds, in whole days
	// Stakes determines how each operator's amount is split between the sets. If it is nil, the stake is read at the
	// end of each day of the period, which requires an archive node.
	Stakes *Stakes
}

// Share is one operator's part of a payout.
type Share struct {
	Operator common.Address
	Sets     [operatorSets]*big.Int // the amount that is submitted for each operator set
	// Withheld stays in the AVS admin's account because the operator had no stake in either set. EigenLayer would
	// neither pay nor refund the stakers' part of it.
	Withheld *big.Int
}

// Payout is the plan for a payment.
type Payout struct {
	Steps    []deploy.Step
	Shares   []Share  // in ascending order of address
	Due      *big.Int // the amount that the steps take from the AVS admin's account
	Warnings []string

	approvals int // the number of steps before the first submission
}

// Plan returns the steps of Payout, and each operator's amount for both sets together.
func (r Rewards) Plan(ctx context.Context, backend deploy.Backend,
	d *deploy.Deployment) ([]deploy.Step, []bindings.IRewardsCoordinatorOperatorReward, error) {
	p, err := r.Payout(ctx, backend, d)
	if err != nil {
		return nil, nil, err
	}
	var parts []bindings.IRewardsCoordinatorOperatorReward
	for _, s := range p.Shares {
		if sum := new(big.Int).Add(s.Sets[0], s.Sets[1]); sum.Sign() > 0 {
			parts = append(parts, bindings.IRewardsCoordinatorOperatorReward{Operator: s.Operator, Amount: sum})
		}
	}
	return p.Steps, parts, nil
}

// Payout divides the amount between the operators by the weight they signed with, and each operator's amount between
// the two sets by its stake in them. It plans a token approval and the submissions that are still missing. A set's
// submission is split into parts if it does not fit into one transaction. It returns an error if the period has been
// paid.
func (r Rewards) Payout(ctx context.Context, backend deploy.Backend, d *deploy.Deployment) (*Payout, error) {
	parts := Divide(r.Amount, r.Signed)
	if len(parts) == 0 {
		return nil, errors.New("no operator signed anything in this period, or the amount is too small to divide")
	}
	avs, err := bindings.NewEspressoAVSCaller(d.EspressoAVS, backend)
	if err != nil {
		return nil, err
	}
	p := &Payout{Due: new(big.Int)}
	progress, err := r.readProgress(ctx, avs)
	if err != nil {
		return nil, err
	}
	unpaid, err := r.unpaidSets(progress, p)
	if err != nil {
		return nil, err
	}
	if err := r.checkTerms(ctx, backend, d, p); err != nil {
		return nil, err
	}
	if r.Stakes == nil {
		if r.Stakes, err = r.stakesOfPeriod(ctx, backend, d); err != nil {
			return nil, err
		}
	}
	for _, part := range parts {
		p.Shares = append(p.Shares, r.Stakes.split(part))
	}
	for _, id := range unpaid {
		if err := r.addSubmissions(p, d.EspressoAVS, id, progress[id]); err != nil {
			return nil, err
		}
	}
	switch {
	case len(p.Steps) == 0 && len(unpaid) < operatorSets:
		return nil, r.alreadyPaid(r.end())
	case len(p.Steps) == 0:
		return nil, errors.New("none of the operators that signed had stake in an operator set during this period")
	}
	approvals, err := allow(ctx, backend, avs, d.EspressoAVS, r.Token, p.Due)
	p.Steps, p.approvals = append(approvals, p.Steps...), len(approvals)
	return p, err
}

func (r Rewards) end() uint64 { return uint64(r.Start) + uint64(r.Duration) }

func (r Rewards) alreadyPaid(until uint64) error {
	return fmt.Errorf("rewards in token %s have been submitted for the days before %s, and a day is paid once; "+
		"start the period on that day or later", r.Token, date(until))
}

func date(seconds uint64) string { return time.Unix(int64(seconds), 0).UTC().Format(time.DateOnly) }

// CurrentStakes reads the stake of the operators that are to be paid, at the newest block.
func (r Rewards) CurrentStakes(ctx context.Context, backend deploy.Backend, d *deploy.Deployment) (*Stakes, error) {
	head, err := backend.BlockNumber(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the newest block number: %w", err)
	}
	return ReadStakes(ctx, backend, d, r.operators(), []uint64{head})
}

func (r Rewards) operators() (out []common.Address) {
	for operator := range r.Signed {
		out = append(out, common.Address(operator))
	}
	return out
}

// stakesOfPeriod reads the stake at the end of each day of the period.
func (r Rewards) stakesOfPeriod(ctx context.Context, backend deploy.Backend, d *deploy.Deployment) (*Stakes, error) {
	head, err := backend.HeaderByNumber(ctx, nil)
	if err != nil {
		return nil, fmt.Errorf("read the newest block: %w", err)
	}
	if head.Time <= r.end() {
		return nil, fmt.Errorf("the period is not over; it ends on %s at 00:00 UTC", date(r.end()))
	}
	blocks, err := snapshotBlocks(ctx, backend, d.DeployedAtBlock, head.Number.Uint64(), uint64(r.Start), r.end())
	if err != nil {
		return nil, err
	}
	if len(blocks) == 0 { // No day of the period ended after the deployment, which happens on a new development chain.
		return r.CurrentStakes(ctx, backend, d)
	}
	stakes, historyErr := ReadStakes(ctx, backend, d, r.operators(), blocks)
	if historyErr == nil {
		return stakes, nil
	}
	if stakes, err = r.CurrentStakes(ctx, backend, d); err != nil {
		return nil, err
	}
	if len(stakes[1].Multipliers) > 0 {
		return nil, fmt.Errorf("%w: %w", ErrHistoryUnavailable, historyErr)
	}
	for _, operator := range r.operators() { // set 1 has no strategies, so there is nothing to split
		stakes[0].Weights[operator] = common.Big1
	}
	return stakes, nil
}

// split divides an operator's amount between the sets by its weight in them. Set 0 gets the rounding remainder.
func (s *Stakes) split(part bindings.IRewardsCoordinatorOperatorReward) Share {
	share := Share{Operator: part.Operator, Sets: [operatorSets]*big.Int{{}, {}}, Withheld: new(big.Int)}
	total := s.totalOf(part.Operator)
	if total.Sign() == 0 {
		share.Withheld = part.Amount
		return share
	}
	share.Sets[1].Mul(part.Amount, s[1].weightOf(part.Operator)).Div(share.Sets[1], total)
	share.Sets[0].Sub(part.Amount, share.Sets[1])
	return share
}
