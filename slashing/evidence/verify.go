package evidence

import (
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// The reasons for which evidence is rejected. Reasons explains each one.
const (
	Malformed      verify.Reason = "evidence_malformed"
	OtherEpoch     verify.Reason = "evidence_epoch"
	UnknownSigner  verify.Reason = "evidence_signer"
	NoCommonSigner verify.Reason = "evidence_no_common_signer"
	OtherSlot      verify.Reason = "evidence_slot"
	NoOffence      verify.Reason = "evidence_no_offence"
	NotCanonical   verify.Reason = "evidence_order"
	BadSignature   verify.Reason = "evidence_signature"
	NeedsCoin      verify.Reason = "evidence_needs_coin"
	NoQuorum       verify.Reason = "evidence_no_quorum"
)

// Reasons returns every reason code of this package with its explanation. docs/reference/reasons.md is generated from
// it.
func Reasons() []verify.Explained {
	return []verify.Explained{
		{Reason: Malformed,
			Sentence: "The evidence cannot be decoded by this version, or its statements do not match its kind of " +
				"offense."},
		{Reason: OtherEpoch,
			Sentence: "The evidence is for a different epoch than the given stake table, or its statements are from " +
				"two epochs."},
		{Reason: UnknownSigner,
			Sentence: "The accused operator, or another signer of a certificate, is not in the epoch's stake table."},
		{Reason: NoCommonSigner, Sentence: "The accused operator did not sign both statements."},
		{Reason: OtherSlot, Sentence: "The two statements are for different slots."},
		{Reason: NoOffence, Sentence: "An honest operator can sign both statements, so they are not an offense."},
		{Reason: NotCanonical, Sentence: "The two statements are not in ascending order of their digests."},
		{Reason: BadSignature, Sentence: "A signature is invalid or is not a point on the curve."},
		{Reason: NeedsCoin,
			Sentence: "The vote only counts if its lane was elected, and no timeout in the evidence names that " +
				"lane."},
		{Reason: NoQuorum, Sentence: "The signers of a certificate in the evidence are not a quorum of the epoch's " +
			"stake table."},
	}
}

func reject(r verify.Reason, format string, args ...any) error {
	return &verify.Error{Reason: r, Detail: fmt.Errorf(format, args...)}
}

// Verify returns nil if the accused operator signed both statements and doing so is an offense. c must be the committee
// of the evidence's epoch. Errors are of type *verify.Error, with a reason from this package.
func (e *Evidence) Verify(d types.Domain, c *committee.Committee) error {
	if err := e.checkShape(); err != nil {
		return err
	}
	if e.Epoch() != c.Epoch() {
		return reject(OtherEpoch, "evidence of epoch %d, table of epoch %d", e.Epoch(), c.Epoch())
	}
	if !c.Has(e.Operator) {
		return reject(UnknownSigner, "operator %d of %d", e.Operator, c.N())
	}
	a, b := d.Digest(e.A.Statement), d.Digest(e.B.Statement)
	if err := e.offence(a, b); err != nil {
		return err
	}
	for name, t := range map[string]struct {
		SignedStatement
		digest types.Hash
	}{"first": {e.A, a}, "second": {e.B, b}} {
		if err := check(c, t.SignedStatement, t.digest); err != nil {
			return fmt.Errorf("%s statement: %w", name, err)
		}
	}
	return nil
}

func check(c *committee.Committee, t SignedStatement, digest types.Hash) error {
	err := c.VerifyAggregate(t.Signers, digest, t.Sig)
	switch {
	case err == nil:
		return nil
	case errors.Is(err, committee.ErrSigners):
		return &verify.Error{Reason: UnknownSigner, Detail: err}
	case errors.Is(err, bls.ErrPoint), errors.Is(err, bls.ErrSignature):
		return &verify.Error{Reason: BadSignature, Detail: err}
	default:
		return &verify.Error{Reason: BadSignature, Detail: err}
	}
}

// checkShape checks that the statements have the types that the kind requires, and that both list the accused operator
// as a signer.
func (e *Evidence) checkShape() error {
	_, voteA := e.A.Statement.(types.Vote)
	_, voteB := e.B.Statement.(types.Vote)
	_, propA := e.A.Statement.(types.Proposal)
	_, propB := e.B.Statement.(types.Proposal)
	_, timeB := e.B.Statement.(types.Timeout)
	switch e.Kind {
	case TwoVotes:
		if !voteA || !voteB {
			return reject(Malformed, "%s requires two votes", e.Kind)
		}
	case TwoProposals:
		if !propA || !propB {
			return reject(Malformed, "%s requires two proposals", e.Kind)
		}
	case LyingTimeout:
		if !voteA || !timeB {
			return reject(Malformed, "%s requires a vote and a timeout", e.Kind)
		}
	default:
		return reject(Malformed, "kind %d", e.Kind)
	}
	if !e.A.Signers.Has(e.Operator) || !e.B.Signers.Has(e.Operator) {
		return reject(NoCommonSigner, "operator %d did not sign both statements", e.Operator)
	}
	return nil
}

// offence returns nil if the two statements, whose digests are a and b, constitute an offense in canonical order.
func (e *Evidence) offence(a, b types.Hash) error {
	if e.Kind == LyingTimeout {
		return checkUnderReport(e.A.Statement.(types.Vote), e.B.Statement.(types.Timeout), e.ElectionPath)
	}
	if a == b {
		return reject(NoOffence, "both statements are the same")
	}
	if slotOf(e.A.Statement) != slotOf(e.B.Statement) {
		return reject(OtherSlot, "slots %s and %s", slotOf(e.A.Statement), slotOf(e.B.Statement))
	}
	if a.Compare(b) > 0 {
		return reject(NotCanonical, "digests %s and %s are in descending order", a.Short(), b.Short())
	}
	return nil
}

// checkUnderReport returns nil if a vote and a timeout constitute offense E3. That is the case if the vote's slot is
// not after the timeout's, and the timeout's high QC is below the vote's justify. An honest operator cannot do this,
// because its high QC never decreases.
//
// A vote in the second view of a fallback lane only counts if path proves that the timeout names that lane as elected.
// A rank from a different epoch makes a statement malformed, but is not an offense (Rule R12).
func checkUnderReport(v types.Vote, t types.Timeout, path []types.Hash) error {
	rank := types.Rank{Epoch: t.Epoch, Era: t.Era, View: t.View}
	switch {
	case v.Slot.Epoch != t.Epoch || v.Justify.Epoch != t.Epoch || t.High.Epoch != t.Epoch:
		return reject(OtherEpoch, "the vote and the timeout must only refer to one epoch")
	case v.Slot.Rank().Compare(rank) > 0:
		return reject(NoOffence, "the vote at %s came after the timeout of %s", v.Slot, rank)
	case !t.High.Less(v.Justify):
		return reject(NoOffence, "the timeout reports rank %s, which is not below the vote's justify %s", t.High,
			v.Justify)
	case !needsCoin(v) && len(path) > 0:
		return reject(Malformed, "the vote at %s needs no election path", v.Slot)
	case lacksElection(v, t, path):
		return reject(NeedsCoin, "vote at %s", v.Slot)
	default:
		return nil
	}
}

func slotOf(s types.Statement) types.Slot {
	switch s := s.(type) {
	case types.Vote:
		return s.Slot
	case types.Proposal:
		return s.Slot
	default:
		return types.Slot{}
	}
}
