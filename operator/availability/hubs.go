package availability

import (
	"context"
	"fmt"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// This file passes a proposal's payload from the leader to the hubs, and its shares from the hubs to the leaves
// (docs/internals/hubs.md).

// Topology connects a Layer to a network that may have hubs. Its methods must be safe for concurrent use.
type Topology interface {
	// Table returns the committee of an open epoch.
	Table(types.Epoch) (*committee.Committee, bool)
	// Epoch returns the current epoch, which determines this node's connections.
	Epoch() types.Epoch
	// Peers returns the connected operators.
	Peers() []types.Address
	// DecidedWith returns the decided block that has a payload, or nil if there is none.
	DecidedWith(epoch types.Epoch, commitment types.Hash) (*types.Block, error)
	// FetchFromHub is like Fetcher.Fetch, but returns the response of the operator's HubServer.Serve.
	FetchFromHub(ctx context.Context, epoch types.Epoch, to types.OperatorIndex, request []byte,
		limit int) ([]byte, error)
}

// hubs returns an epoch's current hubs, or nil if it has none or is not open.
func (l *Layer) hubs(number types.Epoch) *committee.Hubs {
	if l.cfg.Topology == nil {
		return nil
	}
	if com, ok := l.cfg.Topology.Table(number); ok {
		return com.Hubs()
	}
	return nil
}

// current returns the epoch whose connections this node uses to fetch a payload of the given epoch.
func (l *Layer) current(of types.Epoch) types.Epoch {
	if l.cfg.Topology == nil {
		return of
	}
	return max(of, l.cfg.Topology.Epoch())
}

func (l *Layer) isHub(number types.Epoch) bool {
	e, err := l.epoch(number)
	return err == nil && e.self.Member && l.hubs(number).Has(e.self.Index)
}

func (l *Layer) isLeaf(number types.Epoch) bool { return l.hubs(number) != nil && !l.isHub(number) }

// isHubOf reports whether this node is a hub in the era of a verified block.
func (l *Layer) isHubOf(b *types.Block) bool {
	e, err := l.epoch(b.Slot.Epoch)
	return err == nil && e.self.Member && l.hubs(b.Slot.Epoch).InEra(b.Slot.Era).Has(e.self.Index)
}

// holdersOf returns the operators that retain a verified block's whole payload. The caller must not modify the result.
func (l *Layer) holdersOf(b *types.Block) []types.OperatorIndex {
	if hubs := l.hubs(b.Slot.Epoch); hubs != nil {
		return hubs.InEra(b.Slot.Era).All()
	}
	return l.cfg.DACommittee(b.Slot.Epoch)
}

// holders returns an epoch's current hubs, or else its DA committee. The caller must not modify the result.
func (l *Layer) holders(number types.Epoch) []types.OperatorIndex {
	if hubs := l.hubs(number); hubs != nil {
		return hubs.All()
	}
	return l.cfg.DACommittee(number)
}

// ProposalsForHubs returns a function that returns the leader's proposal frame for a hub. The frame has the whole
// payload, unless the hubs can rebuild that from the note, or it is an overdue batch. The function is not safe for
// concurrent use.
func (d *Dispersal) ProposalsForHubs(message []byte) func(hub types.OperatorIndex) []byte {
	d.mu.Lock()
	whole := !d.every && d.data != nil
	d.mu.Unlock()
	frames := map[bool][]byte{} // with and without the note, because a copy for each hub would be large
	return func(hub types.OperatorIndex) []byte {
		note := d.annotation(hub)
		frame := frames[note != nil]
		if frame == nil {
			if frame = EncodeProposal(ProposalWithShare{Message: message, Note: note, Whole: whole}); whole {
				frame = appendPayload(frame, d.data)
			}
			frames[note != nil] = frame
		}
		return frame
	}
}

// ProposalForLeaf returns a hub's proposal frame for a leaf, which only has that leaf's share.
func (d *Dispersal) ProposalForLeaf(message []byte, leaf types.OperatorIndex) []byte {
	return d.appendShare(EncodeProposal(ProposalWithShare{Message: message}), leaf)
}

// ForLeaves returns the encoding of a proposed payload that this hub has accepted. The result has the namespace table
// that the commitment binds, even if the block has another one. The error wraps ErrUnavailable if the payload is not
// stored.
func (l *Layer) ForLeaves(ctx context.Context, b *types.Block) (*Dispersal, error) {
	d := l.dispersal(keyOf(b))
	if d == nil {
		kept, err := l.stored(keyOf(b))
		if err != nil {
			return nil, err
		}
		if kept != nil {
			b = withTable(b, kept.Namespaces)
		}
		return l.Dispersed(ctx, b)
	}
	if d.Claim.Size != b.Header.PayloadSize {
		return nil, reject(fmt.Errorf("%w: payload of %d bytes, want %d", savoiardi.ErrLength, d.Claim.Size,
			b.Header.PayloadSize))
	}
	return d, nil
}

func withTable(b *types.Block, table []types.Namespace) *types.Block {
	other := *b
	other.Namespaces = table
	return &other
}

// CheckShare verifies this node's share against a block without storing it. That also proves the block's namespace
// table. Invalid input results in a *Refusal.
func (l *Layer) CheckShare(ctx context.Context, b *types.Block, share []byte) error {
	e, err := l.admit(b)
	switch {
	case err != nil:
		return err
	case !e.self.Member:
		return ErrNotMember
	case b.Header.PayloadSize == 0 && len(share) == 0:
		return nil
	case b.Header.PayloadSize == 0:
		return reject(fmt.Errorf("%w: a share of the empty payload", savoiardi.ErrLength))
	}
	_, err = l.verifyShare(ctx, e, payload.ClaimOf(&b.Header, b.Namespaces), e.self.Index, share)
	return reject(err)
}

// encodeForLeaves is like reencode, but retains all shards, so that a hub encodes a proposed payload only once.
func (l *Layer) encodeForLeaves(ctx context.Context, e *epoch, enc *savoiardi.Encoder, k key,
	d *Data) (*Dispersal, error) {
	if err := l.compare(ctx, enc, d, k.Commitment, e.params.KeepAll(), nil); err != nil {
		return nil, err
	}
	claim := savoiardi.Claim{Commitment: k.Commitment, Size: uint64(len(d.Payload)),
		Table: payload.HashTable(d.Namespaces)}
	return &Dispersal{Epoch: k.Epoch, Claim: claim, Namespaces: d.Namespaces, params: e.params, shards: enc.Detach(),
		data: d}, nil
}
