package verify

import "fmt"

// Reason is a stable code for why a message was rejected. It appears in logs, as a metric label and in
// docs/reference/reasons.md.
type Reason string

// The reasons for rejecting a message. This package returns the first group. Package hotshot, which knows the current
// view and the block tree, reports the second.
const (
	Malformed     Reason = "malformed"
	UnknownEpoch  Reason = "unknown_epoch"
	UnknownSigner Reason = "unknown_signer"
	BadSignature  Reason = "bad_signature"
	NoQuorum      Reason = "no_quorum"
	BadSlot       Reason = "bad_slot"
	WrongLeader   Reason = "wrong_leader"
	BadJustify    Reason = "bad_justify"
	BadGroups     Reason = "bad_groups"
	BadHigh       Reason = "bad_high"
	BadHandOver   Reason = "bad_hand_over"
	BadNamespaces Reason = "bad_namespaces"
	PayloadSize   Reason = "payload_size"
	BadDA         Reason = "bad_da_certificate"
	BadCoin       Reason = "bad_coin"
	NotItsSigner  Reason = "not_its_signer"

	StaleView     Reason = "stale_view"
	FutureView    Reason = "future_view"
	OtherEra      Reason = "other_era"
	NotJustified  Reason = "not_justified"
	ThirdProposal Reason = "third_proposal"
	NotAsked      Reason = "not_asked"
	ForgedVote    Reason = "forged_vote"
	OtherSubtree  Reason = "other_subtree"
	OtherLanes    Reason = "other_lanes"
	HeaderParent  Reason = "header_parent"
	HeaderTime    Reason = "header_time"
	HeaderTree    Reason = "header_tree"
	HeaderL1      Reason = "header_l1"
	HeaderFields  Reason = "header_fields"
	HeaderTable   Reason = "header_table"
	HeaderBeacon  Reason = "header_beacon"
	HeaderFee     Reason = "header_fee"
)

// Explained is a reason code with its description.
type Explained struct {
	Reason   Reason
	Sentence string
}

var explained = []Explained{
	{Malformed, "The message cannot be decoded, or is too long."},
	{UnknownEpoch, "This node does not have the stake table of the message's epoch."},
	{UnknownSigner, "The signer is not in the stake table of the message's epoch."},
	{BadSignature, "A signature is invalid, or is not a point on the curve."},
	{NoQuorum, "The signers of a certificate hold too little stake."},
	{BadSlot, "The slot cannot exist, for example because it has a lane in a steady era or an invalid view."},
	{WrongLeader, "The block's proposer is not the leader of its slot."},
	{BadJustify,
		"The block's certificate does not match its justify field, or is not from an earlier view."},
	{BadGroups, "The groups of a timeout certificate are empty, out of order, or count a signer twice."},
	{BadHigh, "The attached certificate does not have the rank that the timeouts report."},
	{BadHandOver,
		"The handover is invalid, or does not name the last block of the previous epoch."},
	{BadNamespaces, "The namespace table is not sorted, has gaps, or does not cover the payload."},
	{PayloadSize, "The payload is larger than the epoch allows."},
	{BadDA, "The DA certificate is missing, does not match the header, or is invalid."},
	{BadCoin, "The coin of a fallback era is missing, is from a different era, or does not elect the lane."},
	{NotItsSigner,
		"A proposal, vote or aggregate was sent by a different operator than the one it names."},
	{StaleView, "The message is for a view that has ended."},
	{FutureView, "The message is for a view that is too far ahead."},
	{OtherEra, "The message is for a different era or epoch than the current one."},
	{NotJustified,
		"The proposal skips a view without the required timeout certificate (Rule R3)."},
	{ThirdProposal, "The leader has already sent two different blocks for this slot. Both are kept as evidence."},
	{NotAsked, "This node did not request the block."},
	{ForgedVote, "The peer sent a vote or an aggregate with an invalid signature."},
	{OtherSubtree, "The peer sent an aggregate with votes from outside its subtree or group."},
	{OtherLanes, "A timeout or its certificate names other winners of fallback eras than this node knows."},
	{HeaderParent, "The block's height or slot does not follow its parent's, or the height is outside its epoch."},
	{HeaderTime, "The block's timestamp is before its parent's, or more than 12 s ahead of this node's clock."},
	{HeaderTree, "The block tree root does not match the preceding blocks."},
	{HeaderL1, "The block refers to an older L1 block than its parent does, or to one that is not finalized."},
	{HeaderFields,
		"The header has a field that is not allowed, lacks a required one, or has a wrong commitment for an empty " +
			"payload."},
	{HeaderTable, "The epoch root commits to a different stake table than this node read at the root's L1 block."},
	{HeaderBeacon,
		"The VDF input is not the hash of the root's certificate, or the VDF output does not match the input."},
	{HeaderFee, "The builder did not sign the header's fee for this payload, slot and proposer."},
}

// Reasons returns all reasons with their descriptions, in a fixed order. docs/reference/reasons.md is generated from
// it.
func Reasons() []Explained { return append([]Explained(nil), explained...) }

// Error describes why a message was rejected.
type Error struct {
	Reason Reason
	Detail error // may be nil
}

// Error returns the reason code, followed by the details if there are any.
func (e *Error) Error() string {
	if e.Detail == nil {
		return string(e.Reason)
	}
	return fmt.Sprintf("%s: %v", e.Reason, e.Detail)
}

// Unwrap returns Detail.
func (e *Error) Unwrap() error { return e.Detail }

func rejectf(r Reason, format string, args ...any) error {
	return &Error{r, fmt.Errorf(format, args...)}
}
