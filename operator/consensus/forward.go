package consensus

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// In a large committee, proposals travel down a tree (Rule R2). The leader's BLS signature does not cover all of a
// proposal's frame, for example not the namespace table and the batch references. An operator that changed those could
// keep its children from voting. The leader therefore signs the whole frame with its network key.

const (
	// signedFrameTag is the first byte of a signed frame. A direct proposal frame starts with its version instead.
	signedFrameTag = 0x80
	// maxFrameSignature is the maximum length of a network key's signature.
	maxFrameSignature = 128
	// maxSignedFrames is the number of signed frames from peers that are retained for forwarding.
	maxSignedFrames = 16
)

// encodeSignedFrame returns tag u8 ‖ signature length u32 ‖ signature ‖ proposal frame.
func encodeSignedFrame(sig, proposal []byte) []byte {
	w := types.Writer{}
	w.U8(signedFrameTag)
	w.Var(sig)
	w.Raw(proposal)
	return w.Bytes()
}

func isSignedFrame(frame []byte) bool { return len(frame) > 0 && frame[0] == signedFrameTag }

func decodeSignedFrame(frame []byte) (sig, proposal []byte, err error) {
	r := types.NewReader(frame)
	r.U8()
	if sig = r.Var(maxFrameSignature); r.Err() != nil {
		return nil, nil, &verify.Error{Reason: verify.Malformed, Detail: r.Err()}
	}
	return sig, frame[len(frame)-r.Len():], nil
}

// signedFrames retains the signed frames of the most recent proposals. Any operator can sign proposals or repeat old
// ones, so a peer that sends many frames only displaces its own.
type signedFrames struct {
	mu     sync.Mutex    // Guards the fields below.
	own    signedFrame   // This node's latest proposal, which it may have to send again.
	recent []signedFrame // Oldest first.
}

type signedFrame struct {
	from  types.Address
	block types.Hash
	frame []byte
}

func (s *signedFrames) putOwn(block types.Hash, frame []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.own = signedFrame{block: block, frame: frame}
}

// put retains a frame from a peer. If there are too many, it drops the oldest frame of the peer that has the most.
func (s *signedFrames) put(from types.Address, block types.Hash, frame []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if slices.ContainsFunc(s.recent, func(f signedFrame) bool { return f.from == from && f.block == block }) {
		return
	}
	if s.recent = append(s.recent, signedFrame{from, block, frame}); len(s.recent) > maxSignedFrames {
		s.recent = dropFromLargest(s.recent, func(f signedFrame) types.Address { return f.from })
	}
}

// get returns the signed frame for a block, or nil.
func (s *signedFrames) get(block types.Hash) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.own.block == block {
		return s.own.frame
	}
	if i := slices.IndexFunc(s.recent, func(f signedFrame) bool { return f.block == block }); i >= 0 {
		return s.recent[i].frame
	}
	return nil
}

// relay sends a proposal to some operators. It returns a job if the proposal is this node's own, and still needs its
// frame.
func (ex *executor) relay(r hotshot.Relay) job {
	b := r.Proposal.Block
	if ex.tables.Hubs(b.Slot.Epoch) != nil { // The block's own flag may be false, if it is another leader's.
		return ex.proposeToHubs(r)
	}
	if frame := ex.ingress.signed.get(b.Hash()); frame != nil {
		ex.sendFrame(b.Slot.Epoch, r.To, p2p.ClassBulk, frame)
		return nil
	}
	if ex.ingress.operatorAt(b.Slot.Epoch, b.Header.Proposer) != ex.self || !r.First {
		return nil // The proposer has sent the proposal to every operator directly, each with its own share.
	}
	ex.noteOwnProposal(b)
	return func(ctx context.Context) (hotshot.Event, error) { return nil, ex.sendDownTree(ctx, r) }
}

// sendDownTree sends this node's proposal to the inner nodes of the tree. If operators need their shares of the
// payload, there is no common frame to forward, so it sends the proposal to all of them.
func (ex *executor) sendDownTree(ctx context.Context, r hotshot.Relay) error {
	m := r.Proposal
	com, ok := ex.tables.Table(m.Epoch())
	shares, err := ex.data.Dispersed(ctx, m.Block)
	var proposal []byte
	if ok && err == nil {
		proposal = commonFrame(m, shares, com.N())
	}
	if proposal == nil {
		return ex.sendProposal(ctx, m) // This also handles the error.
	}
	sig, err := ex.network.SignFrame(proposal)
	if err != nil {
		return fmt.Errorf("send own proposal %s: %w", m.Block.Slot, err)
	}
	frame := encodeSignedFrame(sig, proposal)
	ex.ingress.signed.putOwn(m.Block.Hash(), frame)
	ex.sendFrame(m.Epoch(), r.To, p2p.ClassBulk, frame)
	if ex.relaySender != nil && ex.network.Connected() < com.N()-1 {
		ex.relaySender.enqueue(m.Epoch(), types.EncodeMessage(m))
	}
	return nil
}

// commonFrame returns the proposal frame for all n operators. It returns nil if they need different frames, which is
// the case if the proposal carries shares of its payload.
func commonFrame(m *types.ProposalMsg, shares *availability.Dispersal, n int) []byte {
	var rest []byte
	for i := range types.OperatorIndex(n) {
		if i == m.Block.Header.Proposer {
			continue
		}
		if m.Block.Header.PayloadSize > 0 && !shares.Has(i) {
			return nil
		}
		own := shares.EncodeProposal(nil, i)
		if rest != nil && !bytes.Equal(rest, own) {
			return nil
		}
		rest = own
	}
	return shares.EncodeProposal(types.EncodeMessage(m), (m.Block.Header.Proposer+1)%types.OperatorIndex(n))
}

// receiveSignedFrame handles a proposal that any operator may have forwarded.
func (in *ingress) receiveSignedFrame(ctx context.Context, from types.Address, frame []byte) error {
	sig, body, err := decodeSignedFrame(frame)
	if err != nil {
		return err
	}
	p, err := availability.DecodeProposal(body, savoiardi.MaxPayload)
	if err != nil {
		return err
	}
	event, err := in.verifier.decode(ctx, p.Message)
	if err != nil {
		return err
	}
	in.future.add(epochOf(event, p.Message), from, futureFrame{p2p.ClassBulk, frame})
	e, ok := event.(hotshot.Received)
	if !ok {
		return in.deliverBehind(ctx, from, event)
	}
	switch m := e.Message.Value().(type) {
	case *types.ProposalMsg:
		if in.tables.Hubs(m.Epoch()) != nil {
			return &verify.Error{Reason: verify.NotItsSigner, Detail: errors.New("an epoch with hubs has no tree")}
		}
		proposer := in.operatorAt(m.Epoch(), m.Block.Header.Proposer)
		if !in.isSignedBy(proposer, body, sig) {
			// The sender may be honest, because it may know a network key of the proposer that this node does not.
			in.metrics.Refuse(string(verify.NotItsSigner))
			return nil
		}
		in.doppelganger.Observe(m, p.Message, from)
		if err := in.noteProposal(m.Block, proposer, p); err != nil {
			return nil //nolint:nilerr // The proposer signed a malformed note, which is not the sender's fault.
		}
		in.signed.put(from, m.Block.Hash(), frame)
	case *types.HandOverMsg: // The proposal's epoch is not known yet.
	default:
		return errNotAProposal
	}
	return in.deliver(ctx, from, event)
}

// deliverBehind delivers the report that a proposal is from an unknown epoch. Any other event is an error.
func (in *ingress) deliverBehind(ctx context.Context, from types.Address, event hotshot.Event) error {
	if _, ok := event.(hotshot.Behind); !ok {
		return errNotAProposal
	}
	return in.deliver(ctx, from, event)
}

var errNotAProposal = &verify.Error{Reason: verify.Malformed,
	Detail: errors.New("the proposal frame has a message of another kind")}
