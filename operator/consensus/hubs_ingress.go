package consensus

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/atomicfile/disklock"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/epochs"
)

// This file receives proposals and timeouts in an epoch with hubs (docs/internals/hubs.md).

// errNotFromHub is the error for a proposal that has reached a leaf on any other path than from one of its hubs.
var errNotFromHub = &verify.Error{Reason: verify.NotItsSigner,
	Detail: errors.New("a leaf only accepts a proposal from its own hubs, and together with its share")}

var errOtherHubs = &verify.Error{Reason: verify.OtherEra,
	Detail: errors.New("the proposal is from an era with other hubs than the current one")}

// hasOtherHubs reports whether a block, which may be nil, is from an era whose hubs are not this node's current ones.
// The node then cannot judge who may send it, and could not vote for it anyway.
func (in *ingress) hasOtherHubs(b *types.Block) bool {
	if b == nil {
		return false
	}
	hubs := in.tables.Hubs(b.Slot.Epoch)
	return hubs != nil && hubs.Draw() != committee.DrawOf(b.Slot.Era)
}

// proposedBlock returns the unverified block of a proposal, or nil if the message is something else.
func proposedBlock(message []byte) *types.Block {
	m, _ := types.DecodeMessage(message) // The verifier reports a malformed message.
	if p, ok := m.(*types.ProposalMsg); ok {
		return p.Block
	}
	return nil
}

// decodeProposal verifies the message of a proposal frame, whose unverified block is b, and returns its event.
func (in *ingress) decodeProposal(ctx context.Context, from types.Address, b *types.Block,
	p availability.ProposalWithShare) (hotshot.Event, error) {
	if b == nil || in.tables.Role(b.Slot.Epoch) != epochs.RoleLeaf {
		event, err := in.decode(ctx, from, p.Message)
		if !errors.Is(err, errNotFromHub) {
			return event, err
		} // Otherwise the epoch has been opened in the meantime.
	}
	if !slices.Contains(in.tables.OwnHubs(b.Slot.Epoch), from) || p.Whole || len(p.Note) > 0 {
		return nil, errNotFromHub
	}
	// The block hash does not cover the namespace table, and the state machine accepts the first copy of a proposal.
	// A valid share proves the table.
	if err := in.data.CheckShare(ctx, b, p.Share); errors.Is(err, availability.ErrUnknownEpoch) {
		return nil, &verify.Error{Reason: verify.UnknownEpoch, Detail: err}
	} else if err != nil {
		return nil, err
	}
	return in.copies.decode(p.Message, func() (hotshot.Event, error) {
		event, err := in.verifier.decode(ctx, p.Message)
		if e, ok := event.(hotshot.Received); ok && err == nil {
			in.doppelganger.Observe(e.Message.Value(), p.Message, from)
		}
		return event, err
	})
}

// maxVerifiedCopies is the number of proposals whose verification a leaf remembers.
const maxVerifiedCopies = 8

// verifiedCopies lets a leaf verify the signatures of a proposal once, although each of its hubs sends a copy. The
// copies are still delivered, because the state machine may have ignored the first one.
type verifiedCopies struct {
	mu     disklock.Mutex // Guards recent. It is held during a verification, because the copies arrive together.
	recent []verifiedCopy // Oldest first.
}

type verifiedCopy struct {
	message types.Hash
	event   hotshot.Event
}

// decode returns the event for a message. It only calls verify if it has not seen the same bytes recently.
func (c *verifiedCopies) decode(message []byte, verify func() (hotshot.Event, error)) (hotshot.Event, error) {
	digest := types.Keccak(message)
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := slices.IndexFunc(c.recent, func(v verifiedCopy) bool { return v.message == digest }); i >= 0 {
		return c.recent[i].event, nil
	}
	event, err := verify()
	if _, ok := event.(hotshot.Received); ok && err == nil {
		c.recent = append(c.recent[max(0, len(c.recent)-maxVerifiedCopies+1):], verifiedCopy{digest, event})
	}
	return event, err
}

// maxObservedCertificates is the number of entries at which observedCertificates starts again.
const maxObservedCertificates = 64

// observedCertificates holds the hashes of the certificates that the doppelganger detector has seen in timeouts. All
// leaves of a hub send the same few certificates, and the detector visits each of their signers.
type observedCertificates struct {
	mu   sync.Mutex // Guards seen.
	seen map[types.Hash]bool
}

// withoutRepeats returns m, without its certificates if it is a timeout and an earlier one had the same certificates.
func (o *observedCertificates) withoutRepeats(m types.Message) types.Message {
	t, ok := m.(*types.TimeoutMsg)
	if !ok {
		return m
	}
	certificates := *t
	certificates.Signed = types.Signed[types.Timeout]{}
	digest := types.Keccak(types.EncodeMessage(&certificates))
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.seen[digest] {
		return &types.TimeoutMsg{Signed: t.Signed}
	}
	if o.seen == nil || len(o.seen) >= maxObservedCertificates {
		o.seen = map[types.Hash]bool{}
	}
	o.seen[digest] = true
	return m
}
