package restaking

import (
	"errors"
	"math/big"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	"github.com/Layr-Labs/eigensdk-go/chainio/clients/elcontracts"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/enroll"
)

// The kinds of steps that call EigenLayer's RewardsCoordinator.
const (
	ClaimRewards   enroll.Kind = "claim_rewards"
	SetClaimer     enroll.Kind = "set_claimer"
	SetRewardSplit enroll.Kind = "set_reward_split"
)

// Root identifies a claimable rewards distribution.
type Root struct {
	Root   common.Hash `json:"root"`
	Until  time.Time   `json:"earned_until"` // the end of the period that the root covers
	Exists bool        `json:"-"`
	Index  uint32      `json:"index"` // the sidecar identifies a root by its index
}

// Earnings are an account's rewards in one token, in the token's smallest unit.
type Earnings struct {
	Token   common.Address `json:"token"`
	Earned  Amount         `json:"earned"` // The cumulative total.
	Claimed Amount         `json:"claimed"`
}

// Left returns the amount that has not been claimed yet.
func (e Earnings) Left() *big.Int { return new(big.Int).Sub(e.Earned.Int, e.Claimed.Int) }

func (a *Account) coordinator() (*elcontracts.ChainReader, error) {
	if a.Deployment.RewardsCoordinator == (common.Address{}) {
		return nil, errNoContract("rewards_coordinator")
	}
	return a.reader()
}

// NewestRoot returns the latest claimable distribution. Its Exists field is false if there is none yet.
func (a *Account) NewestRoot() (Root, error) {
	c, err := a.coordinator()
	if err != nil {
		return Root{}, err
	}
	r, err := c.GetCurrentClaimableDistributionRoot(a.At.Context)
	if err != nil {
		return Root{}, readError("RewardsCoordinator.getCurrentClaimableDistributionRoot", err)
	}
	newest := Root{Root: r.Root, Until: time.Unix(int64(r.RewardsCalculationEndTimestamp), 0).UTC()}
	if newest.Exists = r.Root != [32]byte{}; !newest.Exists {
		return newest, nil
	}
	newest.Index, err = a.indexOf(r.RewardsCalculationEndTimestamp)
	return newest, err
}

// indexOf returns the index of the rewards distribution root whose period ends at the timestamp. The contract's
// getRootIndexFromHash cannot be used: if nobody has earned anything since, a newer root that is not active yet has the
// same hash.
func (a *Account) indexOf(until uint32) (uint32, error) {
	c, err := RewardsCoordinator.NewRewardsCoordinatorCaller(a.Deployment.RewardsCoordinator, a.Chain)
	if err != nil {
		return 0, err
	}
	count, err := c.GetDistributionRootsLength(a.At)
	if err != nil {
		return 0, readError("RewardsCoordinator.getDistributionRootsLength", err)
	}
	for i := count.Int64() - 1; i >= 0; i-- {
		r, err := c.GetDistributionRootAtIndex(a.At, big.NewInt(i))
		if err != nil {
			return 0, readError("RewardsCoordinator.getDistributionRootAtIndex", err)
		}
		if r.RewardsCalculationEndTimestamp == until {
			return uint32(i), nil
		}
	}
	return 0, errors.New("the RPC returned a claimable root that is not in the list of roots")
}

// Claimer returns the account that may claim the operator's rewards.
func (a *Account) Claimer() (common.Address, error) {
	c, err := a.coordinator()
	if err != nil {
		return common.Address{}, err
	}
	claimer, err := c.GetClaimerFor(a.At.Context, a.Operator)
	if err != nil {
		return common.Address{}, readError("RewardsCoordinator.claimerFor", err)
	}
	if claimer == (common.Address{}) {
		return a.Operator, nil
	}
	return claimer, nil
}

// Earnings returns the account's earnings in each token of the distribution. It does not check that the chain has the
// distribution's root; ProofFromDistribution does.
func (a *Account) Earnings(d *Distribution) ([]Earnings, error) {
	c, err := a.coordinator()
	if err != nil {
		return nil, err
	}
	out := []Earnings{}
	i, found := d.find(a.Operator)
	if !found {
		return out, nil
	}
	for _, t := range d.earners[i].tokens {
		claimed, err := c.GetCumulativeClaimed(a.At.Context, a.Operator, t.token)
		if err != nil {
			return nil, readError("RewardsCoordinator.cumulativeClaimed", err)
		}
		out = append(out, Earnings{t.token, Amount{t.amount}, Amount{claimed}})
	}
	return out, nil
}

// SetClaimer plans to let another account claim this account's rewards.
func (a *Account) SetClaimer(claimer common.Address) ([]enroll.Step, error) {
	now, err := a.Claimer()
	if err != nil || now == claimer {
		return nil, err
	}
	operator, err := a.DelegatedTo()
	if err != nil {
		return nil, err
	}
	method, args := "setClaimerFor0", []any{a.Operator, claimer}
	// The variant of setClaimerFor that names the earner only works for operators. Any other earner must send the
	// transaction itself.
	if operator != a.Operator {
		method, args = "setClaimerFor", []any{claimer}
	}
	return one(enroll.NewStep(SetClaimer, a.Deployment.RewardsCoordinator,
		RewardsCoordinator.RewardsCoordinatorMetaData, method, args,
		"let %s claim the rewards of %s, instead of %s", claimer, a.Operator, now))
}
