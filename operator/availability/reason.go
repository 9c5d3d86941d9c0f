package availability

import (
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
)

// Reason is a code for why data was rejected. It is used as a log field and a metric label, and is listed in
// docs/reference/reasons.md.
type Reason string

// These are the reason codes. Reasons returns their descriptions.
const (
	Malformed   Reason = "data_malformed"
	Oversize    Reason = "data_oversize"
	BadClaim    Reason = "data_claim"
	BadTable    Reason = "data_table"
	WrongLength Reason = "data_length"
	WrongIndex  Reason = "data_index"
	BadProof    Reason = "data_proof"
	BadEncoding Reason = "data_encoding"
	WrongData   Reason = "data_wrong"

	WrongSigner  Reason = "data_signer"
	BadSignature Reason = "data_signature"
)

// Explained is a reason code with its description.
type Explained struct {
	Reason   Reason
	Sentence string
}

// Reasons returns all reason codes with their descriptions, in a fixed order. docs/reference/reasons.md is generated
// from it.
func Reasons() []Explained {
	return []Explained{
		{Malformed, "The data is not a valid share, request or response in this wire format version."},
		{Oversize, "The payload exceeds the maximum size of the format or of this chain."},
		{BadClaim,
			"The commitment and the size are inconsistent. Only an empty payload may have the empty commitment."},
		{BadTable,
			"The namespace table is unsorted, has gaps, lists more transactions than fit, or does not end at the " +
				"payload size."},
		{WrongLength, "A share or proof has the wrong length for the stake table and the payload size."},
		{WrongIndex, "A share belongs to a different operator than the one that was expected."},
		{BadProof, "The Merkle proof of a share or namespace does not match the payload commitment."},
		{BadEncoding,
			"The proposer encoded the payload incorrectly, so the protocol treats it as empty."},
		{WrongData, "A peer sent a whole payload that does not match the requested commitment."},
		{WrongSigner,
			"An availability signature was sent by an operator other than its signer, or the signer is not in the " +
				"stake table."},
		{BadSignature,
			"An availability signature or certificate is invalid, or its signers have too little stake."},
	}
}

// Refusal is the error for invalid input. The caller should drop the input and penalize its sender.
type Refusal struct {
	Reason Reason
	Err    error
}

// Error returns the reason code and the cause.
func (r *Refusal) Error() string { return fmt.Sprintf("rejected (%s): %v", r.Reason, r.Err) }

// Unwrap returns the underlying error.
func (r *Refusal) Unwrap() error { return r.Err }

// These errors are not a peer's fault.
var (
	// ErrUnknownEpoch means that Open was not called for the epoch.
	ErrUnknownEpoch = errors.New("no stake table for this epoch")
	// ErrUnavailable means that too few peers provided the data. The caller can retry later.
	ErrUnavailable = errors.New("data temporarily unavailable")
	// ErrNotMember means that this node is not in the epoch's committee, and therefore has no share.
	ErrNotMember = errors.New("this node holds no share in this epoch")
)

// reject wraps a validation error from core in a *Refusal with the matching reason. It returns other errors unchanged.
func reject(err error) error {
	for _, row := range []struct {
		is     error
		reason Reason
	}{
		{savoiardi.ErrOversize, Oversize}, {savoiardi.ErrClaim, BadClaim}, {payload.ErrTable, BadTable},
		{savoiardi.ErrLength, WrongLength},
		{savoiardi.ErrIndex, WrongIndex}, {savoiardi.ErrProof, BadProof}, {savoiardi.ErrBadEncoding, BadEncoding},
		{errMalformed, Malformed},
	} {
		if errors.Is(err, row.is) {
			return &Refusal{row.reason, err}
		}
	}
	return err
}
