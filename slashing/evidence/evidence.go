package evidence

import (
	"encoding/binary"

	"github.com/espresso-avs/espresso/core/types"
)

// Kind is a kind of slashable offense, as defined in docs/internals/protocol.md. The numbers must not change, because
// the evidence ID and the contract use them.
type Kind uint8

// The slashable offenses.
const (
	TwoVotes     Kind = 1 // E1: two different votes for the same slot.
	TwoProposals Kind = 2 // E2: two different proposals for the same slot.
	LyingTimeout Kind = 3 // E3: a timeout that reports a lower QC than the signer has already voted on top of.
	Fork         Kind = 4 // Many operators commit E1 or E3, and two blocks at one height are final (see Joint).
)

// String returns the offense's number and name, as it appears in logs and API responses.
func (k Kind) String() string {
	switch k {
	case TwoVotes:
		return "E1 two votes"
	case TwoProposals:
		return "E2 two proposals"
	case LyingTimeout:
		return "E3 lying timeout"
	case Fork:
		return "fork"
	default:
		return "unknown offence"
	}
}

// SignedStatement is a statement with its signature. The signature is from one operator, or is the aggregate signature
// of a certificate.
type SignedStatement struct {
	Statement types.Statement // A types.Vote, types.Proposal or types.Timeout.
	Signers   types.Bitmap
	Sig       types.Signature
}

// Evidence accuses one operator of an offense. For two conflicting votes or proposals, the digest of A is lower than
// that of B. For a timeout that under-reports the operator's highest QC, A is the vote and B is the timeout.
type Evidence struct {
	Kind     Kind
	Operator types.OperatorIndex // The index in the committee of the offense's epoch.
	A, B     SignedStatement
	// ElectionPath is only used if A is a vote for the second block of a lane. It proves that the timeout B names that
	// lane as elected (see types.Timeout.Names).
	ElectionPath []types.Hash
}

// New returns evidence with the two statements in canonical order. It only checks that they match the kind and list the
// operator as a signer. Use Verify to check the offense and the signatures.
func New(d types.Domain, k Kind, operator types.OperatorIndex, a, b SignedStatement) (*Evidence, error) {
	e := &Evidence{Kind: k, Operator: operator, A: a, B: b}
	if err := e.checkShape(); err != nil {
		e.A, e.B = b, a
		if e.checkShape() != nil {
			return nil, err
		}
	}
	if k != LyingTimeout && d.Digest(e.A.Statement).Compare(d.Digest(e.B.Statement)) > 0 {
		e.A, e.B = e.B, e.A
	}
	return e, nil
}

// Epoch returns the epoch of the offense, whose stake table is needed to verify it.
func (e *Evidence) Epoch() types.Epoch { return e.Slot().Epoch }

// Slot returns the consensus position of the offense, including its epoch and view. For a timeout that contradicts a
// vote, it is that of the timeout.
func (e *Evidence) Slot() types.Slot {
	switch s := e.B.Statement.(type) {
	case types.Vote:
		return s.Slot
	case types.Proposal:
		return s.Slot
	case types.Timeout:
		return types.Slot{Epoch: s.Epoch, Era: s.Era, View: s.View}
	default:
		return types.Slot{}
	}
}

// ID returns the evidence ID, which is keccak256(abi.encode(kind, operator, slot)) as in the contract.
func (e *Evidence) ID(operator types.Address) types.Hash { return idOf(e.Kind, operator, e.Slot()) }

func idOf(k Kind, operator types.Address, s types.Slot) types.Hash {
	var w [6 * 32]byte
	w[31] = byte(k)
	copy(w[32+12:], operator[:])
	binary.BigEndian.PutUint64(w[3*32-8:], uint64(s.Epoch))
	binary.BigEndian.PutUint64(w[4*32-8:], uint64(s.Era))
	binary.BigEndian.PutUint64(w[5*32-8:], uint64(s.View))
	binary.BigEndian.PutUint32(w[6*32-4:], uint32(s.Lane))
	return types.Keccak(w[:])
}
