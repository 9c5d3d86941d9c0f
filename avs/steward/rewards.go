package steward

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// maxCalldata is the size limit of Ethereum's transaction pools, minus room for the transaction's other fields.
const maxCalldata = 128<<10 - 512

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
// the two sets by its stake in them. It plans a token approval and one submission for each set that is still unpaid.
// It returns an error if the period has been paid.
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
	unpaid, err := r.unpaidSets(ctx, avs, p)
	if err != nil {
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
		if err := r.addSubmission(p, d.EspressoAVS, id); err != nil {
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
	p.Steps = append(approvals, p.Steps...)
	return p, err
}

func (r Rewards) end() uint64 { return uint64(r.Start) + uint64(r.Duration) }

// unpaidSets returns the operator sets whose rewards still have to be submitted, in order. Set 0 comes last, so that
// the contract's paidUntil value for it marks a complete payment. That also holds for periods of earlier releases,
// which submitted the entire amount for set 0.
func (r Rewards) unpaidSets(ctx context.Context, avs *bindings.EspressoAVSCaller, p *Payout) ([]uint32, error) {
	var paid [operatorSets]uint64
	for id := range paid {
		var err error
		if paid[id], err = avs.PaidUntil(&bind.CallOpts{Context: ctx}, uint32(id), r.Token); err != nil {
			return nil, fmt.Errorf("read EspressoAVS.paidUntil: %w", err)
		}
	}
	start := uint64(r.Start)
	switch {
	case paid[0] > start, paid[1] > start && paid[1] != r.end():
		return nil, r.alreadyPaid(max(paid[0], paid[1]))
	case paid[1] > start:
		p.Warnings = append(p.Warnings, "operator set 1 has already been paid until the end of this period, so only "+
			"the amounts of set 0 are submitted; use the same period and amount as in the first run")
		return []uint32{0}, nil
	case paid[1] > paid[0]:
		p.Warnings = append(p.Warnings, fmt.Sprintf("the period that ended on %s was only paid for operator set 1; "+
			"if that run was interrupted, repeat it first, because it cannot be completed later", date(paid[1])))
	}
	return []uint32{1, 0}, nil
}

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
	total := new(big.Int).Add(s[0].weightOf(part.Operator), s[1].weightOf(part.Operator))
	if total.Sign() == 0 {
		share.Withheld = part.Amount
		return share
	}
	share.Sets[1].Mul(part.Amount, s[1].weightOf(part.Operator)).Div(share.Sets[1], total)
	share.Sets[0].Sub(part.Amount, share.Sets[1])
	return share
}

// addSubmission adds the step that submits one set's amounts, unless they are all zero. A set cannot be split over
// several transactions, because EspressoAVS accepts only one submission for each set, token and period.
func (r Rewards) addSubmission(p *Payout, avs common.Address, id uint32) error {
	var amounts []bindings.IRewardsCoordinatorOperatorReward
	for _, s := range p.Shares {
		if s.Sets[id].Sign() > 0 {
			amounts = append(amounts,
				bindings.IRewardsCoordinatorOperatorReward{Operator: s.Operator, Amount: s.Sets[id]})
			p.Due.Add(p.Due, s.Sets[id])
		}
	}
	if len(amounts) == 0 {
		return nil
	}
	submission := bindings.IRewardsCoordinatorOperatorDirectedRewardsSubmission{
		StrategiesAndMultipliers: r.Stakes[id].strategies(),
		Token:                    r.Token,
		OperatorRewards:          amounts,
		StartTimestamp:           r.Start,
		Duration:                 r.Duration,
		Description:              "weight signed",
	}
	s, err := step(fmt.Sprintf("submit rewards for %d operators of operator set %d", len(amounts), id), avs,
		bindings.EspressoAVSMetaData, "submitRewards", id,
		[]bindings.IRewardsCoordinatorOperatorDirectedRewardsSubmission{submission})
	if err != nil {
		return err
	}
	if len(s.Data) > maxCalldata {
		return fmt.Errorf("the submission for %d operators of set %d has %d bytes, but a transaction can carry only "+
			"%d (about 2,000 operators)", len(amounts), id, len(s.Data), maxCalldata)
	}
	p.Steps = append(p.Steps, s)
	return nil
}
