package trade

import (
	"context"
	"fmt"
	"math/big"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

// FormGroup creates a group of sellers, unless one with the same terms exists.
type FormGroup struct {
	Terms marketplace.Group // Its sellers must be in ascending order.
}

func (p FormGroup) plan(ctx context.Context, s *Session, plan *Plan) error {
	if err := p.report(ctx, s, plan); err != nil || plan.Group != 0 {
		return err
	}
	plan.Summary = "The group gets its number when the transaction is mined."
	return plan.add("create the group")(s.Contract.Form(p.Terms))
}

// report looks up the number of the group with these terms, which is 0 if it does not exist.
func (p FormGroup) report(ctx context.Context, s *Session, plan *Plan) (err error) {
	plan.Group, err = s.Contract.GroupID(ctx, nil, p.Terms)
	plan.Summary = fmt.Sprintf("Group %d has these terms. Each seller must join it with `espresso marketplace join`.",
		plan.Group)
	return err
}

// Join offers a seller's rollups in a group.
type Join struct {
	Group   uint32
	Reserve *big.Int
}

func (p Join) plan(ctx context.Context, s *Session, plan *Plan) error {
	if _, err := s.group(ctx, p.Group); err != nil {
		return err
	}
	return s.planOffer(ctx, plan, p.Group, p.Reserve)
}

// Reserve changes a seller's reserve price.
type Reserve struct {
	Price *big.Int
}

func (p Reserve) plan(ctx context.Context, s *Session, plan *Plan) error {
	offer, err := s.Contract.Offer(ctx, nil, s.on.Address, s.openPeriod()+1)
	if err != nil {
		return err
	}
	if offer.Group == 0 {
		return fmt.Errorf("%s is not in a group: run `espresso marketplace join` first", s.on.Address)
	}
	return s.planOffer(ctx, plan, offer.Group, p.Price)
}

// Leave stops selling a seller's rollups.
type Leave struct{}

func (Leave) plan(ctx context.Context, s *Session, plan *Plan) error {
	return s.planOffer(ctx, plan, 0, new(big.Int))
}

// planOffer changes the account's offer, unless it already has these values.
func (s *Session) planOffer(ctx context.Context, plan *Plan, group uint32, reserve *big.Int) error {
	plan.Group, plan.Period = group, s.openPeriod()+1
	offer, err := s.Contract.Offer(ctx, nil, s.on.Address, plan.Period)
	if err != nil {
		return err
	}
	state := fmt.Sprintf("are offered in group %d for at least %s ETH per period", group, txplan.Ether(reserve))
	if group == 0 {
		state = "are not for sale"
	}
	plan.Summary = fmt.Sprintf("Starting with period %d (%s), the rollups of %s %s.", plan.Period,
		inUTC(s.Contract.Start(s.Contract.FirstRound(plan.Period))), s.on.Address, state)
	if offer.Group == group && offer.Reserve.Cmp(reserve) == 0 {
		plan.Summary = "Nothing to do. " + plan.Summary
		return nil
	}
	return plan.add("change the offer")(s.Contract.Sell(group, reserve))
}
