package restaking

import (
	"math/big"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	"github.com/Layr-Labs/eigensdk-go/chainio/clients/elcontracts"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/revert"
)

// Steps of EigenLayer's RewardsCoordinator.
const (
	ClaimRewards enroll.Kind = "claim_rewards"
	SetClaimer   enroll.Kind = "set_claimer"
)

// Root is the newest distribution that can be claimed from.
type Root struct {
	Root   common.Hash `json:"root"`
	Until  time.Time   `json:"earned_until"` // whoever wants to claim needs the earnings of this day
	Exists bool        `json:"-"`
}

// Earnings are an operator's in one token, in its smallest unit.
type Earnings struct {
	Token   common.Address `json:"token"`
	Earned  Amount         `json:"earned"` // since ever
	Claimed Amount         `json:"claimed"`
}

// Left is what can be claimed.
func (e Earnings) Left() *big.Int { return new(big.Int).Sub(e.Earned.Int, e.Claimed.Int) }

func (a *Account) coordinator() (*elcontracts.ChainReader, error) {
	if a.Deployment.RewardsCoordinator == (common.Address{}) {
		return nil, errNoContract("rewards_coordinator")
	}
	return a.reader()
}

// NewestRoot is the newest distribution that can be claimed from; Exists is false before the first.
func (a *Account) NewestRoot() (Root, error) {
	c, err := a.coordinator()
	if err != nil {
		return Root{}, err
	}
	r, err := c.GetCurrentClaimableDistributionRoot(a.At.Context)
	if err != nil {
		return Root{}, unread("RewardsCoordinator.getCurrentClaimableDistributionRoot", err)
	}
	return Root{r.Root, time.Unix(int64(r.RewardsCalculationEndTimestamp), 0).UTC(), r.Root != [32]byte{}}, nil
}

// Claimer is the account that may claim the operator's rewards.
func (a *Account) Claimer() (common.Address, error) {
	c, err := a.coordinator()
	if err != nil {
		return common.Address{}, err
	}
	claimer, err := c.GetClaimerFor(a.At.Context, a.Operator)
	if err != nil {
		return common.Address{}, unread("RewardsCoordinator.claimerFor", err)
	}
	if claimer == (common.Address{}) {
		return a.Operator, nil
	}
	return claimer, nil
}

// Earnings are the operator's of a distribution, in each token.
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
			return nil, unread("RewardsCoordinator.cumulativeClaimed", err)
		}
		out = append(out, Earnings{t.token, Amount{t.amount}, Amount{claimed}})
	}
	return out, nil
}

// Claim takes everything that the operator has earned until the distribution and not claimed yet, to the recipient.
func (a *Account) Claim(d *Distribution, sender, recipient common.Address) ([]enroll.Step, error) {
	index, err := a.rootIndex(d)
	if err != nil {
		return nil, err
	}
	if claimer, err := a.Claimer(); err != nil {
		return nil, err
	} else if claimer != sender {
		return nil, refused("%s claims for %s, and nobody else may: use its account", claimer, a.Operator)
	}
	earnings, err := a.Earnings(d)
	if err != nil {
		return nil, err
	}
	at, _ := d.find(a.Operator)
	claim := RewardsCoordinator.IRewardsCoordinatorTypesRewardsMerkleClaim{RootIndex: index, EarnerIndex: uint32(at),
		EarnerTreeProof: branch(d.layers, at)}
	for i, e := range earnings {
		if e.Left().Sign() <= 0 {
			continue
		}
		claim.TokenIndices = append(claim.TokenIndices, uint32(i))
		claim.TokenTreeProofs = append(claim.TokenTreeProofs, branch(d.earners[at].layers, i))
		claim.TokenLeaves = append(claim.TokenLeaves, RewardsCoordinator.IRewardsCoordinatorTypesTokenTreeMerkleLeaf{
			Token: e.Token, CumulativeEarnings: e.Earned.Int})
	}
	if len(claim.TokenIndices) == 0 {
		return nil, nil
	}
	claim.EarnerLeaf.Earner, claim.EarnerLeaf.EarnerTokenRoot = a.Operator, root(d.earners[at].layers)
	return one(enroll.NewStep(ClaimRewards, a.Deployment.RewardsCoordinator,
		RewardsCoordinator.RewardsCoordinatorMetaData, "processClaim", []any{claim, recipient},
		"claim the rewards of %s in %d tokens for %s", a.Operator, len(claim.TokenIndices), recipient))
}

// rootIndex finds the distribution on the chain.
func (a *Account) rootIndex(d *Distribution) (uint32, error) {
	c, err := a.coordinator()
	if err != nil {
		return 0, err
	}
	newest, err := a.NewestRoot()
	if err != nil {
		return 0, err
	}
	index, err := c.GetRootIndexFromHash(a.At.Context, d.Root())
	switch {
	case err != nil && !newest.Exists:
		return 0, refused("EigenLayer has published no rewards on this chain yet")
	case revert.Is(err, "InvalidRoot"):
		return 0, refused("the chain has no distribution with these earnings (root %s): take the file of %s, which "+
			"can be claimed from now", d.Root(), newest.Until.Format(time.DateOnly))
	case err != nil:
		return 0, unread("RewardsCoordinator.getRootIndexFromHash", err)
	}
	return index, nil
}

// SetClaimer lets another account claim the operator's rewards.
func (a *Account) SetClaimer(claimer common.Address) ([]enroll.Step, error) {
	now, err := a.Claimer()
	if err != nil || now == claimer {
		return nil, err
	}
	return one(enroll.NewStep(SetClaimer, a.Deployment.RewardsCoordinator,
		RewardsCoordinator.RewardsCoordinatorMetaData, "setClaimerFor0", []any{a.Operator, claimer},
		"let %s claim the rewards of %s, instead of %s", claimer, a.Operator, now))
}
