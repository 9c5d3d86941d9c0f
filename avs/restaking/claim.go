package restaking

import (
	"fmt"
	"slices"
	"strings"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/revert"
)

// ClaimOptions specifies who claims rewards, who receives them, and in which tokens.
type ClaimOptions struct {
	Sender    common.Address // must be the account's claimer
	Recipient common.Address
	// Tokens limits the claim to these tokens, and all of them must be claimable. If it is empty, the claim includes
	// every token whose transfer succeeds, and the step's text names the others.
	Tokens []common.Address
}

// Claim plans a transaction that claims the account's unclaimed rewards, given EigenLayer's list of all earnings. See
// ClaimProof.
func (a *Account) Claim(d *Distribution, sender, recipient common.Address) ([]enroll.Step, error) {
	proof, err := a.ProofFromDistribution(d)
	if err != nil {
		return nil, err
	}
	return a.ClaimProof(proof, ClaimOptions{Sender: sender, Recipient: recipient})
}

// ClaimProof plans a claim of the proof's unclaimed earnings. It returns no steps if everything has been claimed, and
// an error if none of the remaining tokens can be transferred.
func (a *Account) ClaimProof(p *Proof, o ClaimOptions) ([]enroll.Step, error) {
	if err := a.checkClaimOptions(p, o); err != nil {
		return nil, err
	}
	var leaves []int
	var failures []string
	for i, e := range p.earnings {
		if e.Left().Sign() <= 0 || len(o.Tokens) > 0 && !slices.Contains(o.Tokens, e.Token) {
			continue
		}
		// Any AVS can pay rewards in any token, and one failing transfer would revert the entire claim.
		step, err := a.claimStep(p, []int{i}, o.Recipient)
		if err != nil {
			return nil, err
		}
		call := ethereum.CallMsg{From: o.Sender, To: &step.To, Data: step.Data}
		switch _, err := a.Chain.CallContract(a.At.Context, call, a.At.BlockNumber); {
		case err == nil:
			leaves = append(leaves, i)
		case executionFailed(err):
			failures = append(failures, fmt.Sprintf("token %s (%v)", e.Token, revert.Explain(err)))
		default:
			return nil, fmt.Errorf("simulate the claim of token %s: %w", e.Token, err)
		}
	}
	if len(failures) > 0 && (len(leaves) == 0 || len(o.Tokens) > 0) {
		return nil, refused("the claim fails for %s", strings.Join(failures, ", "))
	}
	if len(leaves) == 0 {
		return nil, nil
	}
	step, err := a.claimStep(p, leaves, o.Recipient)
	if len(failures) > 0 {
		step.Text += "; skipped because the transfer fails: " + strings.Join(failures, ", ")
	}
	return one(step, err)
}

func (a *Account) checkClaimOptions(p *Proof, o ClaimOptions) error {
	hasEarned := func(token common.Address) bool {
		return slices.ContainsFunc(p.earnings, func(e Earnings) bool { return e.Token == token })
	}
	d := a.Deployment
	if o.Recipient == d.EspressoAVS {
		return refused("the recipient is the EspressoAVS contract, which cannot pay tokens out; choose a different " +
			"recipient, or claim the AVS's refunds with `espresso admin refund`")
	}
	if o.Recipient == (common.Address{}) || o.Recipient == d.RewardsCoordinator || hasEarned(o.Recipient) {
		return refused("tokens that are sent to %s would be lost; choose a different recipient", o.Recipient)
	}
	claimer, err := a.Claimer()
	if err != nil {
		return err
	}
	if claimer != o.Sender {
		return refused("only %s can claim for %s: use the claimer's account", claimer, a.Operator)
	}
	for _, token := range o.Tokens {
		if !hasEarned(token) {
			return refused("%s has no claimable earnings in token %s", a.Operator, token)
		}
	}
	return nil
}

// claimStep returns the step that claims the token leaves with the given positions in the proof.
func (a *Account) claimStep(p *Proof, leaves []int, recipient common.Address) (enroll.Step, error) {
	claim := p.claim
	claim.TokenIndices, claim.TokenTreeProofs, claim.TokenLeaves = nil, nil, nil
	for _, i := range leaves {
		claim.TokenIndices = append(claim.TokenIndices, p.claim.TokenIndices[i])
		claim.TokenTreeProofs = append(claim.TokenTreeProofs, p.claim.TokenTreeProofs[i])
		claim.TokenLeaves = append(claim.TokenLeaves, p.claim.TokenLeaves[i])
	}
	return enroll.NewStep(ClaimRewards, a.Deployment.RewardsCoordinator,
		RewardsCoordinator.RewardsCoordinatorMetaData, "processClaim", []any{claim, recipient},
		"claim the rewards of %s in %d tokens for %s", a.Operator, len(leaves), recipient)
}
