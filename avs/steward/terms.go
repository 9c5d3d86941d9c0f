package steward

import (
	"context"
	"errors"
	"fmt"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/avs/deploy"
)

// checkTerms returns an error if RewardsCoordinator would reject the period, and adds a warning to p if it deducts its
// protocol fee. The limits are read from the contract, because EigenLayer's upgrades change them.
func (r Rewards) checkTerms(ctx context.Context, backend deploy.Backend, d *deploy.Deployment, p *Payout) error {
	const day = 86_400
	coordinator, err := RewardsCoordinator.NewRewardsCoordinatorCaller(d.RewardsCoordinator, backend)
	if err != nil {
		return err
	}
	opts := &bind.CallOpts{Context: ctx}
	longest, longestErr := coordinator.MAXREWARDSDURATION(opts)
	oldest, oldestErr := coordinator.MAXRETROACTIVELENGTH(opts)
	head, headErr := backend.HeaderByNumber(ctx, nil)
	if err := errors.Join(longestErr, oldestErr, headErr); err != nil {
		return fmt.Errorf("read EigenLayer's limits for rewards: %w", err)
	}
	if r.Duration > longest {
		return fmt.Errorf("the period has %d days, but EigenLayer accepts at most %d; split the payment",
			r.Duration/day, longest/day)
	}
	if uint64(r.Start)+uint64(oldest) < head.Time {
		return fmt.Errorf("the period starts on %s, but EigenLayer accepts at most %d days in the past; start it on "+
			"%s or later", date(uint64(r.Start)), oldest/day, date(head.Time-uint64(oldest)+day))
	}
	pays, err := coordinator.IsOptedInForProtocolFee(opts, d.EspressoAVS)
	if err != nil && !isMissingFunction(err) {
		return fmt.Errorf("read RewardsCoordinator.isOptedInForProtocolFee: %w", err)
	}
	if pays {
		p.Warnings = append(p.Warnings, "the AVS has opted in to EigenLayer's protocol fee, which is deducted from "+
			"each amount (20% in EigenLayer v1.13.0)")
	}
	return nil
}
