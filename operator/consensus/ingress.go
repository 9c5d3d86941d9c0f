package consensus

import (
	"context"
	"fmt"
	"sync"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/availability/soundness"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/doppelganger"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/fullcert"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/proposer"
)

// ingress converts frames from peers into inputs of the state machine. It runs on the goroutine that reads from the
// peer, so verifying a peer's signatures only delays that peer.
type ingress struct {
	verifier     *batchVerifier
	tables       *epochs.Tables
	inbox        inbox
	proposer     *proposer.Proposer
	shares       *receivedShares
	batches      *batches.Exchange
	soundness    *soundness.Collector
	doppelganger *doppelganger.Detector
	future       *futureFrames
	metrics      *progress.Metrics
	full         *fullcert.Collector
	data         *availability.Layer
	signed       signedFrames
	copies       verifiedCopies
	observed     observedCertificates
	gossipLocks  sync.Map                                            // Has a *disklock.Mutex for each operator.
	isSignedBy   func(operator types.Address, body, sig []byte) bool // Checks a signature by a network key.
}

// receive handles a frame from a peer. An error means that no honest operator would have sent it, and makes the network
// disconnect the peer.
func (in *ingress) receive(ctx context.Context, from types.Address, class p2p.Class, body []byte) error {
	var err error
	switch {
	case class == p2p.ClassPiece || class == p2p.ClassBatch:
		if err = in.batches.Receive(from, body); err != nil {
			err = &verify.Error{Reason: verify.Malformed, Detail: err}
		}
	case class == p2p.ClassBulk && isSignedFrame(body):
		err = in.receiveSignedFrame(ctx, from, body)
	case class == p2p.ClassBulk:
		err = in.receiveProposal(ctx, from, body)
	case class != p2p.ClassConsensus:
		err = fmt.Errorf("frame class %d", class)
	case fullcert.IsFrame(body):
		err = in.full.Receive(from, body)
	case isAvailability(body):
		err = in.receiveAvailability(from, body)
	default:
		err = in.receiveMessage(ctx, from, body)
	}
	if err == nil || ctx.Err() != nil {
		return ctx.Err()
	}
	reason := verify.ReasonOf(err)
	in.metrics.Refuse(string(reason))
	switch reason {
	case verify.UnknownEpoch, verify.OtherEra, verify.PayloadSize:
		return nil // The epoch or era may be over, or the peer may run another version.
	default:
		return err
	}
}

// receiveMessage handles all messages except proposals that come with a share of their payload.
func (in *ingress) receiveMessage(ctx context.Context, from types.Address, body []byte) error {
	event, err := in.decode(ctx, from, body)
	if err != nil {
		return err
	}
	in.future.add(epochOf(event, body), from, futureFrame{p2p.ClassConsensus, body})
	return in.deliver(ctx, from, event)
}

// epochOf returns the epoch of the message that an event was decoded from. If that epoch's stake table is unknown, the
// event is not the message itself. It is a Behind event, or the proof of the epoch's start (the handover) that the
// message carried.
func epochOf(event hotshot.Event, message []byte) types.Epoch {
	switch e := event.(type) {
	case hotshot.Behind:
		return e.Epoch
	case hotshot.Voted:
		return e.Claim.Value().Epoch()
	case hotshot.Received:
		m := e.Message.Value()
		if h, ok := m.(*types.HandOverMsg); ok && types.MessageKind(message[1]) != types.KindHandOver {
			return h.Into
		}
		return m.Epoch()
	}
	return 0
}

// deliver passes an event to the state machine. It drops the event while the state machine waits for the checks at
// startup.
func (in *ingress) deliver(ctx context.Context, from types.Address, event hotshot.Event) error {
	if !in.isMachineRunning() {
		return nil
	}
	return in.inbox.deliverInput(ctx, hotshot.Input{From: hotshot.PeerOf(from), Event: event})
}

func (in *ingress) isMachineRunning() bool {
	select {
	case <-in.doppelganger.Cleared():
	case <-in.doppelganger.Following():
	default:
		return false
	}
	return true
}

// decode verifies a frame and returns its event. For a message from an unknown epoch, the event is the proof that
// starts that epoch (the handover), or a report that this node is behind.
func (in *ingress) decode(ctx context.Context, from types.Address, frame []byte) (hotshot.Event, error) {
	event, err := in.verifier.decode(ctx, frame)
	if err != nil {
		return nil, err
	}
	switch e := event.(type) {
	case hotshot.Voted:
		// The signature has not been verified yet, but the connection is authenticated. Checking the sender stops a
		// peer from displacing another operator's vote with a forged one.
		if err := in.checkSender(e.Claim.Value().Epoch(), e.Sender(), from); err != nil {
			return nil, err
		}
		if m, ok := e.Claim.Value().(*types.VoteMsg); ok {
			in.doppelganger.HearVote(m, frame)
		}
	case hotshot.Received:
		// The leader's signature only covers the block's namespace table (the payload's index by rollup) indirectly,
		// through the payload. A peer that relayed a proposal could change the table, and then no share of the payload
		// would match.
		m := e.Message.Value()
		if p, ok := m.(*types.ProposalMsg); ok {
			if in.tables.Role(p.Epoch()) == epochs.RoleLeaf {
				return nil, errNotFromHub
			}
			if err := in.checkSender(p.Epoch(), p.Block.Header.Proposer, from); err != nil {
				return nil, err
			}
		}
		if in.tables.Hubs(m.Epoch()) != nil {
			m = in.observed.withoutRepeats(m)
		}
		in.doppelganger.Observe(m, frame, from)
	}
	return event, nil
}

// checkSender returns a *verify.Error unless a message of the given member came from that member. The stake table may
// have been dropped since the message was verified, which is not the sender's fault.
func (in *ingress) checkSender(e types.Epoch, i types.OperatorIndex, from types.Address) error {
	switch com, known := in.tables.Table(e); {
	case !known:
		return &verify.Error{Reason: verify.UnknownEpoch, Detail: fmt.Errorf("epoch %d", e)}
	case !com.Has(i) || com.Operator(i) != from:
		return &verify.Error{Reason: verify.NotItsSigner,
			Detail: fmt.Errorf("the message claims to be from operator %d", i)}
	}
	return nil
}

// operatorAt returns the address of a committee member, or the zero address if there is no such member.
func (in *ingress) operatorAt(e types.Epoch, i types.OperatorIndex) types.Address {
	com, ok := in.tables.Table(e)
	if !ok || !com.Has(i) {
		return types.Address{}
	}
	return com.Member(i).Operator
}

// receiveProposal handles a proposal that comes with this node's share of the erasure-coded payload. The share is
// buffered until the state machine requests it.
func (in *ingress) receiveProposal(ctx context.Context, from types.Address, body []byte) error {
	p, err := availability.DecodeProposal(body, 4*savoiardi.MaxPayload)
	if err != nil {
		return err
	}
	b := proposedBlock(p.Message)
	if in.hasOtherHubs(b) {
		return errOtherHubs
	}
	event, err := in.decodeProposal(ctx, from, b, p)
	if err != nil && in.hasOtherHubs(b) {
		return errOtherHubs // The hubs have changed in the meantime.
	}
	if err != nil {
		return err
	}
	if frame := (futureFrame{p2p.ClassBulk, body}); b != nil && b.WithHubs() {
		in.future.addLarge(epochOf(event, p.Message), from, frame)
	} else {
		in.future.add(epochOf(event, p.Message), from, frame)
	}
	if e, ok := event.(hotshot.Received); ok {
		switch m := e.Message.Value().(type) {
		case *types.ProposalMsg:
			if err := in.noteProposal(m.Block, from, p); err != nil {
				return err
			}
		case *types.HandOverMsg: // The proposal's epoch is not known yet.
		default:
			return &verify.Error{Reason: verify.Malformed,
				Detail: fmt.Errorf("proposal frame with a message of kind %d", m.Kind())}
		}
	}
	return in.deliver(ctx, from, event)
}

// noteProposal records a verified proposal, and buffers the payload data that a peer sent with it.
func (in *ingress) noteProposal(b *types.Block, from types.Address, p availability.ProposalWithShare) error {
	// Only note the proposal if it comes from the expected leader. For any other proposer, the state machine decides
	// who leads, because it knows the parent block.
	if in.proposer.Leads(b.Slot, in.operatorAt(b.Slot.Epoch, b.Header.Proposer)) {
		in.proposer.NoteProposal(b.Slot)
	}
	return in.keepShare(b, from, p)
}

// keepShare buffers the payload data that came with a proposal: this node's erasure-coded share, or references to
// transaction batches.
func (in *ingress) keepShare(b *types.Block, from types.Address, p availability.ProposalWithShare) error {
	hash, own := b.Hash(), receivedShare{share: p.Share, whole: p.Whole}
	if !p.Whole && in.tables.Role(b.Slot.Epoch) == epochs.RoleHub {
		own.share = nil // A hub needs the whole payload for its leaves.
	}
	if len(p.Note) > 0 {
		note, err := batch.DecodeNote(p.Note)
		if err != nil {
			return &verify.Error{Reason: verify.Malformed, Detail: err}
		}
		if len(note.Tags) > 0 {
			in.batches.NoteBlock(hash, note.Tags)
		}
		own.refs = note.Refs
		in.batches.NoteReferences(hash, note.Refs)
	}
	if b.Header.PayloadSize > 0 {
		in.shares.put(from, hash, own)
	}
	return nil
}
