package consensus

import (
	"context"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/cocoa/client"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// relaySink receives the shares and proposals that relays push. Relays are not trusted, so it verifies both.
type relaySink struct {
	data         *availability.Layer
	verifier     *verify.Verifier
	proposals    proposals
	deliver      func(context.Context, hotshot.Input) error
	cleared      <-chan struct{}             // Closed once the state machine may start.
	awaitLeader  func(context.Context) error // Waits for the leader's direct copy of a proposal.
	shareTimeout time.Duration               // The timeout for fetching a share if the leader's copy never comes.
}

// proposals tracks the views for which a proposal has arrived. It is implemented by *proposer.Proposer.
type proposals interface {
	HasProposal(types.Slot) bool
	IsDue(types.Slot) bool
	NoteProposal(types.Slot)
}

var _ client.Sink = relaySink{}

// Share implements client.Sink.
func (s relaySink) Share(ctx context.Context, share wire.Share) error {
	return s.data.AcceptUnproposed(ctx, share.Epoch, availability.RelayIndex, share.Claim, share.Bytes)
}

// Proposal implements client.Sink. It skips the verification of proposals that have already arrived from their leader,
// which most have.
func (s relaySink) Proposal(ctx context.Context, message []byte) error {
	raw, err := types.DecodeMessage(message)
	if err != nil {
		return &verify.Error{Reason: verify.Malformed, Detail: err}
	}
	m, ok := raw.(*types.ProposalMsg)
	if !ok {
		return &verify.Error{Reason: verify.Malformed, Detail: fmt.Errorf("message of kind %d", raw.Kind())}
	}
	if m.Block.WithHubs() || s.proposals.HasProposal(m.Block.Slot) { // With hubs, proposals only follow the topology.
		return nil
	}
	tableUnverified := s.proposals.IsDue(m.Block.Slot) && !s.data.HasMatchingShare(ctx, m.Block)
	if tableUnverified {
		if err := s.awaitLeader(ctx); err != nil || s.proposals.HasProposal(m.Block.Slot) {
			return err
		}
	}
	event, err := hotshot.Decode(s.verifier, message)
	if err != nil {
		if s.verifier.Signed(m) == nil {
			// The proposal is invalid but correctly signed. That is the proposer's fault, because a relay only checks
			// the signature.
			return nil
		}
		return err
	}
	if tableUnverified && !s.hasMatchingShare(ctx, m.Block) || s.proposals.HasProposal(m.Block.Slot) {
		return ctx.Err()
	}
	s.proposals.NoteProposal(m.Block.Slot)
	select {
	case <-s.cleared:
		return s.deliver(ctx, hotshot.Input{Event: event})
	default:
		return nil
	}
}

// hasMatchingShare fetches this node's share of the payload, and reports whether it matches the block's namespace table
// (the payload's index by rollup). A relay can alter that table, and the state machine accepts the first copy of a
// proposal. With a wrong table no share would match, and this node would not vote.
func (s relaySink) hasMatchingShare(ctx context.Context, b *types.Block) bool {
	ctx, cancel := context.WithTimeout(ctx, s.shareTimeout)
	defer cancel()
	return s.data.Obtain(ctx, b) == nil && s.data.HasMatchingShare(ctx, b)
}

// relaySender uploads proposals that could not be sent directly to every operator, so that a relay can push them to its
// subscribers. It queues one proposal, and drops any more.
type relaySender struct {
	relays *client.Client
	next   chan relayMessage
}

type relayMessage struct {
	epoch   types.Epoch
	message []byte
}

func newRelaySender(relays *client.Client) *relaySender {
	return &relaySender{relays: relays, next: make(chan relayMessage, 1)}
}

func (r *relaySender) enqueue(e types.Epoch, message []byte) {
	select {
	case r.next <- relayMessage{e, message}:
	default:
	}
}

func (r *relaySender) run(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case l := <-r.next:
			_ = r.relays.Propose(ctx, l.epoch, l.message) // The relay client logs its own failures.
		}
	}
}
