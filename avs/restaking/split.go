package restaking

import (
	"errors"
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

// MaxSplit is the largest part of the rewards that an operator can keep, which is 100%, in basis points.
const MaxSplit = 10_000

// splitLogRange is the number of blocks in one request for logs.
const splitLogRange = 10_000

// Split is the part of an operator set's rewards that the operator keeps. Its stakers receive the rest.
type Split struct {
	Set     uint32        `json:"operator_set"`
	Bips    uint16        `json:"basis_points"`
	Pending *PendingSplit `json:"pending,omitempty"`
}

// PendingSplit is a change to the part of the rewards that an operator keeps, which is waiting for EigenLayer's
// activation delay.
type PendingSplit struct {
	Bips uint16    `json:"basis_points"`
	From time.Time `json:"from"`
}

// FormatSplit formats basis points as a percentage, such as "12.5%".
func FormatSplit(bips uint16) string { return enroll.FormatUnits(big.NewInt(int64(bips)), 2) + "%" }

// DelegatedTo returns the operator that the account has delegated to, or the zero address if there is none. An
// operator is delegated to itself.
func (a *Account) DelegatedTo() (common.Address, error) {
	c, err := DelegationManager.NewDelegationManagerCaller(a.Deployment.DelegationManager, a.Chain)
	if err != nil {
		return common.Address{}, err
	}
	operator, err := c.DelegatedTo(a.At, a.Operator)
	if err != nil {
		return common.Address{}, readError("DelegationManager.delegatedTo", err)
	}
	return operator, nil
}

// Splits returns the part of the rewards that the operator keeps in operator sets 0 and 1. If it cannot read the logs
// that contain pending changes, it returns the current splits together with the error.
func (a *Account) Splits() ([]Split, error) {
	if a.Deployment.RewardsCoordinator == (common.Address{}) {
		return nil, errNoContract("rewards_coordinator")
	}
	c, err := RewardsCoordinator.NewRewardsCoordinator(a.Deployment.RewardsCoordinator, a.Chain)
	if err != nil {
		return nil, err
	}
	splits := []Split{{Set: 0}, {Set: 1}}
	for i := range splits {
		if splits[i].Bips, err = c.GetOperatorSetSplit(a.At, a.Operator, a.rewardsSet(splits[i].Set)); err != nil {
			return nil, readError("RewardsCoordinator.getOperatorSetSplit", err)
		}
	}
	if err := a.findPendingSplits(c, splits); err != nil {
		return splits, fmt.Errorf("search the logs for pending changes of the split: %w", err)
	}
	return splits, nil
}

func (a *Account) rewardsSet(id uint32) RewardsCoordinator.OperatorSet {
	return RewardsCoordinator.OperatorSet{Avs: a.Deployment.EspressoAVS, Id: id}
}

// findPendingSplits searches recent logs for changes to the operator's part of the rewards that are still in their
// activation delay, because the contract has no getter for them. It returns an error if the provider has pruned those
// logs.
func (a *Account) findPendingSplits(c *RewardsCoordinator.RewardsCoordinator, splits []Split) error {
	delay, err := c.ActivationDelay(a.At)
	if err != nil {
		return err
	}
	header, err := a.Chain.HeaderByNumber(a.At.Context, a.At.BlockNumber)
	if err != nil {
		return err
	}
	now := header.Time
	for header.Time+uint64(delay) > now && header.Number.Uint64() > a.Deployment.DeployedAtBlock {
		end := header.Number.Uint64()
		before := end - min(end, splitLogRange)
		events, err := c.FilterOperatorSetSplitBipsSet(
			&bind.FilterOpts{Context: a.At.Context, Start: before + 1, End: &end}, nil, []common.Address{a.Operator})
		if err != nil {
			return err
		}
		for events.Next() {
			e := events.Event
			i := slices.IndexFunc(splits, func(s Split) bool { return a.rewardsSet(s.Set) == e.OperatorSet })
			if i >= 0 && uint64(e.ActivatedAt) > now {
				splits[i].Pending = &PendingSplit{e.NewOperatorSetSplitBips, time.Unix(int64(e.ActivatedAt), 0).UTC()}
			}
		}
		if err := errors.Join(events.Error(), events.Close()); err != nil {
			return err
		}
		from := max(before+1, a.Deployment.DeployedAtBlock)
		if _, err := ethlogs.Check(a.At.Context, a.Chain, from, end, nil); err != nil {
			return ethlogs.Unreadable(from, end, err)
		}
		if header, err = a.Chain.HeaderByNumber(a.At.Context, new(big.Int).SetUint64(before)); err != nil {
			return err
		}
	}
	return nil
}

// SetSplit plans to change the part of the rewards that the operator keeps in the given operator sets. It skips a set
// that already has this split or is about to, and returns an error if a different change is pending.
func (a *Account) SetSplit(sets []uint32, bips uint16) ([]enroll.Step, error) {
	if bips > MaxSplit {
		return nil, refused("a split cannot be more than 100%%")
	}
	if operator, err := a.DelegatedTo(); err != nil {
		return nil, err
	} else if operator != a.Operator {
		return nil, refused("%s is not an EigenLayer operator; run `espresso operator register` first", a.Operator)
	}
	splits, err := a.Splits()
	if err != nil {
		return nil, err
	}
	var steps []enroll.Step
	for _, s := range splits {
		switch {
		case !slices.Contains(sets, s.Set), s.Pending == nil && s.Bips == bips,
			s.Pending != nil && s.Pending.Bips == bips:
			continue
		case s.Pending != nil:
			return nil, refused("the split of operator set %d changes to %s at %s UTC, and cannot be changed again "+
				"until then", s.Set, FormatSplit(s.Pending.Bips), s.Pending.From.Format(time.DateTime))
		}
		step, err := enroll.NewStep(SetRewardSplit, a.Deployment.RewardsCoordinator,
			RewardsCoordinator.RewardsCoordinatorMetaData, "setOperatorSetSplit",
			[]any{a.Operator, a.rewardsSet(s.Set), bips},
			"change the operator's split in operator set %d from %s to %s, after EigenLayer's activation delay",
			s.Set, FormatSplit(s.Bips), FormatSplit(bips))
		if err != nil {
			return nil, err
		}
		steps = append(steps, step)
	}
	return steps, nil
}
