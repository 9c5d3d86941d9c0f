package evidence

import (
	"errors"

	"github.com/espresso-avs/espresso/core/types"
)

// ErrOffChain means that the evidence is valid, but the contract cannot verify it in this form.
var ErrOffChain = errors.New("the contract cannot verify this evidence: it requires two individual signatures or two " +
	"certificates, and a steady era for a timeout offense")

// Votes returns the two votes to pass to EquivocationSlasher.proveVotes. It returns ErrOffChain unless the offense is a
// double vote and both signatures are individual.
func (e *Evidence) Votes() (a, b types.Vote, err error) {
	va, okA := e.A.Statement.(types.Vote)
	vb, okB := e.B.Statement.(types.Vote)
	if e.Kind != TwoVotes || !okA || !okB || !e.hasSingleSigners() {
		return a, b, ErrOffChain
	}
	return va, vb, nil
}

// Proposals returns the two proposals to pass to EquivocationSlasher.proveProposals. It returns ErrOffChain unless the
// offense is a double proposal.
func (e *Evidence) Proposals() (a, b types.Proposal, err error) {
	pa, okA := e.A.Statement.(types.Proposal)
	pb, okB := e.B.Statement.(types.Proposal)
	if e.Kind != TwoProposals || !okA || !okB || !e.hasSingleSigners() {
		return a, b, ErrOffChain
	}
	return pa, pb, nil
}

// Lie returns the vote and the timeout to pass to EquivocationSlasher.proveLie. It returns ErrOffChain unless the
// offense is a timeout that under-reports the signer's highest QC, in a form that the contract can verify.
func (e *Evidence) Lie() (v types.Vote, t types.Timeout, err error) {
	v, okA := e.A.Statement.(types.Vote)
	t, okB := e.B.Statement.(types.Timeout)
	if e.Kind != LyingTimeout || !okA || !okB || !e.hasSingleSigners() || !isSteadyVote(v) {
		return v, t, ErrOffChain
	}
	return v, t, nil
}

// isSteadyVote reports whether a vote and its block's parent certificate are both from the normal, leader-based mode of
// consensus, as opposed to the asynchronous fallback. The contract requires that to verify a false timeout (offense
// E3).
func isSteadyVote(v types.Vote) bool {
	return v.Slot.Lane == 0 && v.Slot.Era.Steady() && v.Justify.Era.Steady()
}

// Provable reports whether the contract can verify the evidence in its current form.
func (e *Evidence) Provable() bool {
	if v, ok := e.A.Statement.(types.Vote); ok && e.Kind == LyingTimeout && !isSteadyVote(v) {
		return false
	}
	return e.hasSingleSigners()
}

// Provable reports whether the contract can verify the evidence in its current form.
func (j *Joint) Provable() bool {
	v, ok := j.A.Statement.(types.Vote)
	return ok && (j.Offence() != LyingTimeout || isSteadyVote(v))
}

func (e *Evidence) hasSingleSigners() bool {
	return e.A.Signers.Count() == 1 && e.B.Signers.Count() == 1
}
