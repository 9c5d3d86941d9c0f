package hotshot

import (
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// Effect is an action that the caller of Step must perform, in the order returned. The caller may only start an effect
// after all preceding Store, Persist and Sign effects have completed.
type Effect interface{ effect() }

// Store asks the caller to write a block to disk, and to sync it together with the next Persist. The caller serves
// stored blocks to peers, and passes them in DiskState after a restart.
type Store struct {
	Block *types.Block
	Hash  types.Hash
}

// Persist asks the caller to write and sync the safety record, which prevents conflicting signatures, before it
// performs any later effect (docs/internals/protocol.md, section 7).
type Persist struct{ Record *Record }

// Sign requests this node's signature, which the caller returns as a Signed event. The preceding Persist has recorded
// the statement on disk. After a restart, the machine may request a signature for the same statement again.
type Sign struct{ Statement types.Statement }

// Send asks the caller to send a message to the given operators of the message's epoch. To never contains this node.
type Send struct {
	To      []types.OperatorIndex
	Message types.Message
}

// Broadcast asks the caller to send a message to all other operators of the message's epoch. A HandOverMsg also goes to
// the operators of the new epoch (Rule R12). With a ProposalMsg, the caller sends each operator its erasure-coded
// shares of the payload.
type Broadcast struct{ Message types.Message }

// Relay asks the caller to send a proposal to the given operators, which may be the proposal of another operator. It
// replaces Broadcast in a committee that sends proposals down the tree (Rule R2). To never contains this node.
type Relay struct {
	To       []types.OperatorIndex
	Proposal *types.ProposalMsg
	// First is set when the proposer sends the proposal for the first time. If each operator needs its own share of the
	// payload, the caller then performs a Broadcast instead. In an epoch with hubs, First is always set, To
	// lists the other hubs, and each of them needs the whole payload.
	First bool
}

// ServeLeaves asks a hub to send a proposal to some of its leaves, each with its own share of the payload. The hub has
// verified its own share, and must retrieve the whole payload first if it has nothing else. The caller must not modify
// To.
type ServeLeaves struct {
	To       []types.OperatorIndex
	Proposal *types.ProposalMsg
	Hash     types.Hash
}

// PassHandOver replaces the Broadcast of a handover at the end of an epoch with hubs. The caller stores the handover,
// and sends it to the given operators of the epoch that has ended. To may be empty, and never contains this node.
type PassHandOver struct {
	To       []types.OperatorIndex
	HandOver *types.HandOverMsg
}

// SetTimer requests a TimerFired event after AfterMs milliseconds. It replaces any earlier timer of the same kind.
type SetTimer struct {
	Timer   Timer
	AfterMs uint64
}

// TimerKind identifies a timer. At most one timer of each kind is running.
type TimerKind uint8

// The kinds of timer.
const (
	TimerView    TimerKind = iota + 1 // the view timeout, which repeats until the view ends (Rule R4)
	TimerPropose                      // When TimerPropose fires, an idle leader proposes an empty block (Rule R2).
	// When TimerCert fires, a leader that has not seen the next view's proposal broadcasts its certificate (Rule R3).
	TimerCert
	TimerFetch  // missing blocks are requested again
	TimerGather // a node in the aggregation tree stops waiting for votes (Rule R3)
	// TimerVote fires if a vote that was sent up the aggregation tree has not led to a certificate (Rule R3).
	TimerVote
	TimerRepair // a proposer whose view has not ended sends its proposal directly (Rule R2)
	TimerLeader // a node that has seen no proposal sends the last timeout certificate to the leader (Rule R1)
	TimerPart   // an inner node of the tree sends the timeouts that it has collected (Rule R4)
	TimerRetry  // a node whose timeout has not ended the view sends it to all inner nodes (Rule R4)
	TimerServe  // a hub sends a proposal to the next portion of its leaves (Rule R2)
	TimerGossip // a node publishes the aggregates that are due, and repeats the messages that may have been lost
)

// Timer is a timer's kind and the slot for which it was set. The machine ignores it if that slot has ended.
type Timer struct {
	Kind TimerKind
	Slot types.Slot
}

// BuildPayload requests the payload for this node's proposal, which the caller returns as a Payload event. If Urgent is
// set, the caller must respond immediately, even with an empty payload. Otherwise it responds once it has transactions,
// and the machine proposes an empty block if that takes too long. A new request replaces earlier ones.
type BuildPayload struct {
	Slot   types.Slot
	Parent types.Hash
	Height types.Height // height of the new block
	// Undecided lists the undecided ancestors of the new block, newest first. Their transactions must not be repeated.
	Undecided []Store
	Urgent    bool
}

// PreparePayload announces a BuildPayload request that will probably follow soon, so that the caller can start early.
// It has no response.
type PreparePayload struct{ Request BuildPayload }

// ObtainShares asks the caller to fetch, verify and sync this node's erasure-coded shares of a proposed block's
// payload. The response is a SharesAvailable event.
type ObtainShares struct {
	Block *types.Block
	Hash  types.Hash
	From  Peer
}

// Certify asks the caller to verify and aggregate votes. Its parts, which are single votes or partial aggregates, have
// no signer in common. The caller computes the response with Answer, which may run on another goroutine.
type Certify struct {
	Vote    types.Vote
	Parts   []types.Part
	Combine bool // Combine requests a partial aggregate for the aggregation tree, which needs no quorum (Rule R3).
	// Alive requests the verification of one vote by a suspended leader. A valid vote can end the suspension.
	Alive bool
}

// Answer aggregates the parts and verifies the sum with one pairing. Only if that fails does it search for the invalid
// parts.
func (c Certify) Answer(v *verify.Verifier) (Certified, error) {
	out := Certified{Vote: c.Vote, Combine: c.Combine, Alive: c.Alive}
	var err error
	if c.Combine || c.Alive {
		out.Part, out.Bad, err = v.Combine(c.Vote, c.Parts)
	} else {
		out.QC, out.Bad, err = v.Certify(c.Vote, c.Parts)
	}
	if err != nil && verify.ReasonOf(err) == verify.UnknownEpoch {
		return out, nil // The machine has left that epoch since it asked, and ignores the result.
	}
	return out, err
}

// FetchBlock requests a block and up to Ancestors of its ancestors. The caller tries From first, unless it is empty.
// The response is a BlocksFetched event. The machine repeats the request if no response arrives.
type FetchBlock struct {
	Block     types.Hash
	Ancestors int
	From      Peer
}

// Decide reports blocks that have become final, in ascending order (Rule R6). Child and Cert prove the last one to
// clients and contracts (see types.Checkpoint).
type Decide struct {
	Blocks []Decided // never includes the empty blocks that only serve to finalize an epoch
	// Child is the child of the last block, from the next view. It is nil if no single certificate proves the last
	// block. A later Decide then proves a descendant.
	Child *types.Block
	Cert  types.QC // certifies Child
	// Fallback is set instead of Child if the last block is the first block of an elected lane. It only proves finality
	// together with a TC that names the lane (Rule R14).
	Fallback *types.Checkpoint
}

// Decided is a final block with the state that must be stored alongside it.
type Decided struct {
	Block  *types.Block
	Hash   types.Hash
	Tree   types.Tree // Merkle frontier over all block hashes, including this block's
	Agenda Agenda     // epoch schedule after this block (see EncodeAgenda)
}

// Accuse reports two messages that together may prove a slashable offense (docs/internals/protocol.md, section 8). For
// E1, each is a *types.VoteMsg or *types.QCMsg. For E2, both are a *types.ProposalMsg. For E3, A is a *types.VoteMsg or
// *types.QCMsg, and B is a *types.TimeoutMsg or *types.TCMsg.
//
// The signatures of votes have not been checked, so the caller must call evidence.Verify before it stores anything.
type Accuse struct {
	Offence Offence
	Epoch   types.Epoch
	Signers types.Bitmap // operators that signed both messages
	A, B    types.Message
	// Lanes lists the elected lanes that this node knows. E3 needs them if the vote is for a lane's second block.
	Lanes types.ElectedLanes
}

// Offence is a kind of slashable offense (docs/internals/protocol.md, section 8).
type Offence uint8

// The offenses that a single node can detect.
const (
	E1 Offence = 1 // two votes for one slot
	E2 Offence = 2 // two proposals for one slot
	E3 Offence = 3 // a timeout that reports an older QC than the signer has seen in a block that it voted for
)

// Reject reports that a peer's message was ignored, because it is invalid or arrived too early or too late.
type Reject struct {
	From   Peer
	Reason verify.Reason
}

// ReadTable requests an epoch's stake table as of a finalized L1 block. A node needs it to propose or vote for an epoch
// root, the block that fixes that table. The caller applies committee.Successor, stores the table and responds with
// TableRead. The machine may repeat the request.
type ReadTable struct {
	Epoch types.Epoch
	L1    types.L1Ref
}

// OpenEpoch reports that the last block of an epoch is final, which fixes the next epoch's committee. The caller adds
// that committee to Config.Committees and responds with EpochOpened. It reads the stake table at Plan.L1, or takes it
// from a peer and checks it against Plan.Table. The machine may repeat the request after a restart.
type OpenEpoch struct {
	Plan Plan
	Seed types.Hash // seed for leader election
	// Missed is Agenda.Missed of the previous epoch. The caller passes it to committee.Offline.
	Missed types.OperatorSet
}

// FetchHandOver requests the handover into an epoch, which proves that the previous epoch's last block is final. The
// caller tries From first, unless it is empty. The response is a Received event with a HandOverMsg. A node that is k
// epochs behind makes k requests, and fetches each epoch's blocks in between.
type FetchHandOver struct {
	Into types.Epoch
	From Peer
}

// EvaluateBeacon asks the caller to evaluate the VDF on Input, for Params.BeaconSteps steps. The response is a
// BeaconEvaluated event. Consensus does not wait for it. The machine may repeat the request after a restart.
type EvaluateBeacon struct {
	Epoch types.Epoch
	Input types.Hash
}

// DealCoin reports that the next epoch's stake table is fixed, so its operators should now jointly generate (deal) its
// common coin (Rule R10). The caller sends CoinDealt whenever it has verified and stored a complete dealing. The
// machine may repeat the request after a restart.
type DealCoin struct {
	Epoch types.Epoch
	Table types.Hash // commitment to the stake table
	// Sampled is set if the current epoch has hubs. Only a sample then deals, and the caller only fetches the dealings
	// that decided headers offer (Agenda.Offer).
	Sampled bool
}

// FetchDealing requests the sharing of a common coin's secret (dealing) that a header names. The caller tries the
// header's proposer first, and responds with CoinDealt. The request replaces any earlier one for the same proposer.
type FetchDealing struct {
	Epoch types.Epoch // the coin's epoch, which follows the header's
	Coin  types.Hash
	By    types.OperatorIndex
}

// UnsupportedProtocol reports that the next epoch uses a protocol that this release does not implement. The machine
// signs nothing in that epoch. A newer release can continue with the same data.
type UnsupportedProtocol struct {
	Epoch    types.Epoch
	Protocol types.Protocol
}

// EnteredView reports that the current view has changed.
type EnteredView struct {
	Rank types.Rank
	// Leaders lists the leaders of this view and the following ones, assuming that no view fails. It ends with the last
	// view of the epoch whose block can contain transactions.
	Leaders []types.OperatorIndex
	Patient bool // the leader will wait for transactions if it has none
}

// GaveUpEra reports that this node has signed an era timeout, which asks to switch to the leaderless fallback (Rule
// R7). It signs nothing more until the era ends. If no other operator has a reason to time out the era, they follow
// this node after a wait, but only once per epoch.
type GaveUpEra struct {
	Rank  types.Rank // the view in which the node signed the era timeout
	Cause Cause
}

// Cause is the reason for an era timeout, by which a node asks to switch to the leaderless fallback.
type Cause string

// The reasons to give up on the leaders and ask for the fallback. They correspond to the conditions of Rule R7.
const (
	ViewsFailed    Cause = "views_failed"    // (a) several views failed without a commit in between
	NothingDecided Cause = "nothing_decided" // (b) no block was committed for 20 view timeouts
	LeftOut        Cause = "left_out"        // (c) leaders keep omitting a certified transaction
	Joined         Cause = "joined"          // (d) more than one third of the stake timed out the era
	Followed       Cause = "followed"        // (e) a quorum forwarded the era timeout of an operator that was alone
	HubsFailed     Cause = "hubs_failed"     // more than half of the stake has complained about the hubs
)

func (Store) effect()               {}
func (Persist) effect()             {}
func (Sign) effect()                {}
func (Send) effect()                {}
func (Broadcast) effect()           {}
func (Relay) effect()               {}
func (ServeLeaves) effect()         {}
func (PassHandOver) effect()        {}
func (SetTimer) effect()            {}
func (BuildPayload) effect()        {}
func (PreparePayload) effect()      {}
func (ObtainShares) effect()        {}
func (Certify) effect()             {}
func (FetchBlock) effect()          {}
func (Decide) effect()              {}
func (Accuse) effect()              {}
func (Reject) effect()              {}
func (EnteredView) effect()         {}
func (UnsupportedProtocol) effect() {}
func (ReadTable) effect()           {}
func (OpenEpoch) effect()           {}
func (FetchHandOver) effect()       {}
func (EvaluateBeacon) effect()      {}
func (DealCoin) effect()            {}
func (FetchDealing) effect()        {}
func (GaveUpEra) effect()           {}
