package evidence

import (
	"errors"

	"github.com/espresso-avs/espresso/core/types"
)

// ErrOffChain means that the evidence is valid, but the contract cannot verify it in this form.
var ErrOffChain = errors.New("the contract cannot verify this evidence: it requires two individual signatures or a " +
	"quorum certificate, and the elected lane for a timeout offense")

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
	if e.Kind != LyingTimeout || !okA || !okB || !e.Provable() {
		return v, t, ErrOffChain
	}
	return v, t, nil
}

// needsCoin reports whether a vote is for the second block of a lane in a fallback era. Such a vote only counts for a
// false timeout (offense E3) if the common coin elects the lane.
func needsCoin(v types.Vote) bool { return v.Slot.Lane != 0 && v.Slot.View != 1 }

// lacksElection reports whether a is a vote that needs the coin, and b is a timeout that does not name its lane.
func lacksElection(a, b types.Statement, path []types.Hash) bool {
	v, _ := a.(types.Vote)
	t, ok := b.(types.Timeout)
	return ok && needsCoin(v) && !t.Names(v.Slot.Era, v.Slot.Lane, path)
}

// involvesFallback reports whether a statement is a vote in a fallback era, or on top of a certificate from one.
func involvesFallback(s types.Statement) bool {
	v, ok := s.(types.Vote)
	return ok && (v.Slot.Lane != 0 || !v.Slot.Era.Steady() || !v.Justify.Era.Steady())
}

// InvolvesFallback reports whether the offense is a false timeout (E3) whose vote involves a fallback era. The slasher
// contracts of version 0.2.0 and earlier reject such evidence.
func (e *Evidence) InvolvesFallback() bool {
	return e.Kind == LyingTimeout && involvesFallback(e.A.Statement)
}

// InvolvesFallback is like Evidence.InvolvesFallback.
func (j *Joint) InvolvesFallback() bool {
	return j.Offence() == LyingTimeout && involvesFallback(j.A.Statement)
}

// Provable reports whether the contract can verify the evidence in its current form.
func (e *Evidence) Provable() bool {
	return e.hasSingleSigners() && !lacksElection(e.A.Statement, e.B.Statement, e.ElectionPath)
}

// Provable reports whether the contract can verify the evidence in its current form.
func (j *Joint) Provable() bool {
	_, ok := j.A.Statement.(types.Vote)
	return ok && !lacksElection(j.A.Statement, j.B.Statement, j.ElectionPath)
}

func (e *Evidence) hasSingleSigners() bool {
	return e.A.Signers.Count() == 1 && e.B.Signers.Count() == 1
}
