package hotshot

import (
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// Input is the argument of Step. It includes the current time, because the machine reads no clock.
type Input struct {
	NowMs uint64 // Unix time in milliseconds, on which safety does not depend
	From  Peer   // the sender, for Received, Voted and BlocksFetched
	Event Event
	// More is set if the caller passes another input right after this one. Votes for lanes then wait for that input, so
	// that many of them share one Persist.
	More bool
}

// Event is something that the machine reacts to. The types below implement it.
type Event interface{ event() }

// Start must be the first event after New. It sets the timers, and resends messages that may have been lost in a crash.
type Start struct{}

// Received delivers a message that package verify has accepted. Votes arrive as Voted instead.
type Received struct {
	Message verify.Verified[types.Message]
	block   types.Hash // hash of a proposal's block if Decode has computed it, or else zero
}

// Voted delivers a vote, an aggregate of votes, or a request for a vote. Signatures have not been checked yet. The
// machine has them checked with Certify once it needs them.
type Voted struct {
	Claim verify.Claimed[types.Message]
}

// Sender returns the operator that the message claims to be from. The caller must compare it with the authenticated
// peer, so that a peer cannot impersonate another operator.
func (v Voted) Sender() types.OperatorIndex {
	switch m := v.Claim.Value().(type) {
	case *types.VoteMsg:
		return m.Signer
	case *types.PartMsg:
		return m.From
	case *types.GroupVotesMsg:
		return m.From
	case *types.VoteRequestMsg:
		return m.From
	}
	return types.MaxOperators // not a valid index
}

// Certified is the response to Certify. On success, QC or Part is set. Otherwise Bad lists the parts with invalid
// signatures.
type Certified struct {
	Vote    types.Vote // Vote is copied from the Certify request.
	Combine bool       // Combine is copied from the Certify request.
	Alive   bool       // Alive is copied from the Certify request.
	QC      *verify.Verified[*types.QC]
	Part    *types.Part
	Bad     []types.Part
}

// Signed is the response to Sign.
type Signed struct {
	Statement types.Statement // Statement is copied from the Sign request.
	Sig       types.Signature
}

// SharesAvailable reports that this node's erasure-coded shares of a block's payload are verified and synced to disk.
// The node may only vote for the block after that (docs/internals/protocol.md, section 6).
type SharesAvailable struct{ Block types.Hash }

// Payload is the response to BuildPayload. This node's own erasure-coded shares of the payload must already be on disk.
type Payload struct {
	Slot       types.Slot // Slot is copied from the BuildPayload request.
	Parent     types.Hash // Parent is copied from the BuildPayload request.
	Commitment types.Hash
	Size       uint64
	Namespaces []types.Namespace
	DA         *types.AvailabilityCert
	Fee        Fee
}

// Fee is the amount that an outside builder pays for its payload, with the builder's signature (see package market). It
// is zero if the leader built the payload itself.
type Fee struct {
	Account   types.Address
	Gwei      uint64
	Signature *types.AccountSignature
}

// BlocksFetched is a complete or partial response to FetchBlock. It holds a chain of blocks, newest first, whose
// certificates have been verified.
type BlocksFetched struct {
	Blocks []verify.Verified[*types.Block]
}

// L1Finalized lists L1 blocks that this node has seen finalized, in ascending order and without gaps. After a restart,
// the list starts at the L1 block of the last decided block. The machine retains the last 8,192.
type L1Finalized struct{ L1 []types.L1Ref }

// TimerFired reports that a timer from SetTimer has expired.
type TimerFired struct{ Timer Timer }

// CoinDealt is the response to DealCoin and FetchDealing. It reports that this node has verified and stored a sharing
// (dealing) of the secret of the next epoch's common coin, to which more than one third of that epoch's stake
// contributed, or most of a sample (DealCoin.Sampled).
type CoinDealt struct {
	Epoch types.Epoch
	Coin  types.Hash
	// Early is set if other nodes may still lack the dealing. The machine then votes for it and offers it, but does not
	// name it until it gets the event without Early.
	Early bool
}

// ProtocolReady reports a verified certificate that 90% of the epoch's stake supports a protocol version.
type ProtocolReady struct {
	Epoch    types.Epoch
	Protocol types.Protocol
	Cert     types.ReadyCert
	HubsFrom uint16 // HubsFrom is that of the signed statement.
}

// TableRead is the response to ReadTable. Table is the commitment to the stake table that the epoch would get. It is
// zero if the epoch keeps the previous table, whose expiry then stays the same.
type TableRead struct {
	Epoch types.Epoch // Epoch is copied from the ReadTable request.
	L1    types.L1Ref // L1 is copied from the ReadTable request.
	Table types.Hash
	// Size is the number of operators in the table, and Dialable is the result of committee.Dialable for their sockets.
	// The machine only needs them if the network has selected hubs.
	Size     int
	Dialable types.OperatorSet
}

// EpochOpened is the response to OpenEpoch. Config.Committees must now know the epoch's committee.
type EpochOpened struct{ Epoch types.Epoch }

// Behind reports a message from an epoch whose stake table this node does not know. The caller may send it for every
// such message, because the machine requests the proof that its own epoch has ended at most once per view timeout.
type Behind struct{ Epoch types.Epoch }

// BeaconEvaluated is the response to EvaluateBeacon. Result is an encoded result of package beacon.
type BeaconEvaluated struct {
	Epoch  types.Epoch // Epoch is copied from the EvaluateBeacon request.
	Input  types.Hash  // Input is copied from the EvaluateBeacon request.
	Result []byte
}

// WaitingTransactions lists the transactions that a quorum has stored but that are not in a decided block, oldest
// first. It replaces the previous list. If a transaction stays on the list for too many views, the node asks for the
// leaderless fallback (Rule R7(c)).
type WaitingTransactions struct{ Transactions []types.Hash }

// MaxWaiting is the maximum number of entries that the machine reads from WaitingTransactions.
const MaxWaiting = 64

// RecordRecovery gives a node that has lost its record of what it has signed the highest rank (epoch, era and view)
// that a quorum of peers reported having signed (docs/internals/protocol.md, section 7). The node resumes signing only
// at a rank that its key cannot have reached.
type RecordRecovery struct{ Max types.Rank }

// RecordChecked reports the result of the checks at startup. The machine ignores it unless Config.AwaitRecordCheck is
// set. It treats an outdated safety record as lost.
type RecordChecked struct{ Outdated bool }

func (Start) event()               {}
func (Received) event()            {}
func (Voted) event()               {}
func (Certified) event()           {}
func (Signed) event()              {}
func (SharesAvailable) event()     {}
func (Payload) event()             {}
func (BlocksFetched) event()       {}
func (L1Finalized) event()         {}
func (TimerFired) event()          {}
func (CoinDealt) event()           {}
func (ProtocolReady) event()       {}
func (TableRead) event()           {}
func (EpochOpened) event()         {}
func (Behind) event()              {}
func (BeaconEvaluated) event()     {}
func (WaitingTransactions) event() {}
func (RecordRecovery) event()      {}
func (RecordChecked) event()       {}

// Decode verifies a frame from the network and returns it as a Received or Voted event. For a message from an unknown
// epoch, it returns the end-of-epoch proof (handover) that the message carries, or else Behind. Errors are of type
// *verify.Error.
func Decode(v *verify.Verifier, frame []byte) (Event, error) {
	m, claim, err := v.Bytes(frame)
	switch {
	case err == nil && claim != nil:
		return Voted{*claim}, nil
	case err == nil:
		in := Received{Message: m}
		if p, ok := m.Value().(*types.ProposalMsg); ok {
			in.block = p.Block.Hash()
		}
		return in, nil
	case verify.ReasonOf(err) == verify.UnknownEpoch:
		return decodeLaterEpoch(v, frame, err)
	}
	return nil, err
}

func decodeLaterEpoch(v *verify.Verifier, frame []byte, why error) (Event, error) {
	raw, err := types.DecodeMessage(frame)
	if err != nil {
		return nil, why
	}
	if h := carriedHandOver(raw); h != nil {
		if m, err := v.Message(h); err == nil {
			return Received{Message: m}, nil
		}
	}
	return Behind{raw.Epoch()}, nil
}
