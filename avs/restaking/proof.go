package restaking

import (
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/revert"
)

type (
	merkleClaim = RewardsCoordinator.IRewardsCoordinatorTypesRewardsMerkleClaim
	claimLeaf   = RewardsCoordinator.IRewardsCoordinatorTypesTokenTreeMerkleLeaf
)

// Proof holds an account's earnings and their Merkle proofs, which RewardsCoordinator.checkClaim has accepted.
type Proof struct {
	claim    merkleClaim
	earnings []Earnings // one for each token leaf
	pending  []Pending
}

// Pending is a reward that is only in a distribution whose Merkle root is not active on chain yet. It cannot be
// verified until then.
type Pending struct {
	Token  common.Address `json:"token"`
	Amount Amount         `json:"amount"`
}

// Earnings returns the verified earnings in each token.
func (p *Proof) Earnings() []Earnings { return p.earnings }

// Pending returns the amounts that EigenLayer's rewards service (the sidecar) reported as earned but not yet claimable.
func (p *Proof) Pending() []Pending { return p.pending }

// ProofFromSidecar fetches the account's earnings in the newest claimable distribution from EigenLayer's rewards
// service (the sidecar), and verifies them on the chain.
func (a *Account) ProofFromSidecar(sidecar *Sidecar) (*Proof, error) {
	newest, err := a.NewestRoot()
	if err != nil {
		return nil, err
	}
	if !newest.Exists {
		return new(Proof), nil
	}
	summary, err := sidecar.summary(a.At.Context, a.Operator)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(summary, func(a, b tokenSummary) int { return a.Token.Cmp(b.Token) })
	var tokens []common.Address
	var pending []Pending
	for _, s := range summary {
		active := new(big.Int)
		if s.Active.value != nil && s.Active.value.Sign() > 0 {
			tokens, active = append(tokens, s.Token), s.Active.value
		}
		if s.Earned.value != nil && s.Earned.value.Cmp(active) > 0 {
			pending = append(pending, Pending{s.Token, Amount{new(big.Int).Sub(s.Earned.value, active)}})
		}
	}
	if len(tokens) == 0 {
		return &Proof{pending: pending}, nil
	}
	claim, err := sidecar.claim(a.At.Context, a.Operator, tokens, newest.Index)
	if err != nil {
		return nil, err
	}
	proof, err := a.verify(claim)
	if err != nil {
		return nil, fmt.Errorf("verify the sidecar's proof (does it serve this chain?): %w", err)
	}
	proof.pending = pending
	return proof, nil
}

// ProofFromDistribution builds the account's proof from the earnings of all earners, and verifies it on the chain. It
// returns an error if the chain does not have the distribution's root.
func (a *Account) ProofFromDistribution(d *Distribution) (*Proof, error) {
	index, err := a.rootIndex(d)
	if err != nil {
		return nil, err
	}
	at, found := d.find(a.Operator)
	if !found {
		return new(Proof), nil
	}
	e := d.earners[at]
	claim := merkleClaim{RootIndex: index, EarnerIndex: uint32(at), EarnerTreeProof: branch(d.layers, at)}
	claim.EarnerLeaf.Earner, claim.EarnerLeaf.EarnerTokenRoot = a.Operator, root(e.layers)
	for i, t := range e.tokens {
		claim.TokenIndices = append(claim.TokenIndices, uint32(i))
		claim.TokenTreeProofs = append(claim.TokenTreeProofs, branch(e.layers, i))
		claim.TokenLeaves = append(claim.TokenLeaves, claimLeaf{Token: t.token, CumulativeEarnings: t.amount})
	}
	return a.verify(claim)
}

// rootIndex returns the index of the distribution's root on the chain.
func (a *Account) rootIndex(d *Distribution) (uint32, error) {
	c, err := a.coordinator()
	if err != nil {
		return 0, err
	}
	newest, err := a.NewestRoot()
	if err != nil {
		return 0, err
	}
	if newest.Root == d.Root() {
		return newest.Index, nil
	}
	index, err := c.GetRootIndexFromHash(a.At.Context, d.Root())
	switch {
	case err != nil && !newest.Exists:
		return 0, refused("EigenLayer has published no rewards on this chain yet")
	case revert.Is(err, "InvalidRoot"):
		return 0, refused("the chain has no distribution with these earnings (root %s); use the complete file of "+
			"root %d, which covers the time until %s", d.Root(), newest.Index, newest.Until.Format(time.DateOnly))
	case err != nil:
		return 0, readError("RewardsCoordinator.getRootIndexFromHash", err)
	}
	return index, nil
}

// verify checks the claim with the contract, and reads how much of each token has been claimed.
func (a *Account) verify(claim merkleClaim) (*Proof, error) {
	c, err := RewardsCoordinator.NewRewardsCoordinatorCaller(a.Deployment.RewardsCoordinator, a.Chain)
	if err != nil {
		return nil, err
	}
	valid, err := c.CheckClaim(a.At, claim)
	switch {
	case executionFailed(err):
		return nil, refused("RewardsCoordinator rejects the proof: %v", revert.Explain(err))
	case err != nil:
		return nil, readError("RewardsCoordinator.checkClaim", err)
	case !valid:
		return nil, refused("RewardsCoordinator rejects the proof")
	}
	proof := &Proof{claim: claim}
	for _, leaf := range claim.TokenLeaves {
		claimed, err := c.CumulativeClaimed(a.At, a.Operator, leaf.Token)
		if err != nil {
			return nil, readError("RewardsCoordinator.cumulativeClaimed", err)
		}
		proof.earnings = append(proof.earnings, Earnings{leaf.Token, Amount{leaf.CumulativeEarnings}, Amount{claimed}})
	}
	return proof, nil
}

// executionFailed reports whether a call failed in the EVM, as opposed to the RPC request failing.
func executionFailed(err error) bool {
	if err == nil {
		return false
	}
	_, reverted := revert.Data(err)
	return reverted || slices.ContainsFunc([]string{"execution reverted", "out of gas", "invalid opcode"},
		func(text string) bool { return strings.Contains(err.Error(), text) })
}
