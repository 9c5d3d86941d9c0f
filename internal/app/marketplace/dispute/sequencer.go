package dispute

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// Sequencer is the source of finalized blocks. *Nodes implements it. Block and Follow return verified data. The other
// results are only used in proofs, which the contract verifies.
type Sequencer interface {
	Height(ctx context.Context) (types.Height, error)
	// Block returns the marketplace's namespace in one block.
	Block(ctx context.Context, h types.Height) (*client.Namespace, error)
	// Follow calls deliver for each block starting at a height, until it returns an error or ctx ends.
	Follow(ctx context.Context, from types.Height, deliver func(*client.Namespace) error) error
	Header(ctx context.Context, h types.Height) (*types.Words, error)
	// Path returns the Merkle path of block h in the block tree of the later block anchor.
	Path(ctx context.Context, h, anchor types.Height) ([]types.Hash, error)
	Table(ctx context.Context, e types.Epoch) (*committee.Committee, error)
	Payload(ctx context.Context, h types.Height) (*Payload, error)
	// Rotate makes later requests prefer a different node. Call it if the data did not lead to a valid proof.
	Rotate()
}

// Payload is a block's complete payload, with the certificate that it is encoded correctly.
type Payload struct {
	Raw   []byte
	Table []types.Namespace
	Sound types.AvailabilityCert
}

// Nodes reads the sequencer through the APIs of several nodes. It is safe for concurrent use.
type Nodes struct {
	clients   []*client.Client // Each one prefers a different node, and fails over to the others.
	turn      atomic.Uint32
	verifier  *client.Verifier
	namespace types.NamespaceID
}

// NewNodes returns a reader of the marketplace's namespace. It makes no request.
func NewNodes(urls []string, v *client.Verifier, namespace types.NamespaceID) (*Nodes, error) {
	if len(urls) == 0 {
		return nil, errors.New("no URL of an operator's API is given")
	}
	n := &Nodes{verifier: v, namespace: namespace}
	for i := range urls {
		c, err := client.New(slices.Concat(urls[i:], urls[:i]))
		if err != nil {
			return nil, err
		}
		n.clients = append(n.clients, c)
	}
	return n, nil
}

func (n *Nodes) client() *client.Client { return n.clients[int(n.turn.Load())%len(n.clients)] }

// Rotate implements Sequencer.
func (n *Nodes) Rotate() { n.turn.Add(1) }

// Height implements Sequencer.
func (n *Nodes) Height(ctx context.Context) (types.Height, error) { return n.client().Height(ctx) }

// Block implements Sequencer.
func (n *Nodes) Block(ctx context.Context, h types.Height) (*client.Namespace, error) {
	return n.client().Verified(ctx, n.verifier, h, n.namespace)
}

// Follow implements Sequencer.
func (n *Nodes) Follow(ctx context.Context, from types.Height, deliver func(*client.Namespace) error) error {
	return n.client().Follow(ctx, n.verifier, from, n.namespace, deliver)
}

// Header implements Sequencer.
func (n *Nodes) Header(ctx context.Context, h types.Height) (*types.Words, error) {
	header, err := n.client().Header(ctx, h)
	if err != nil {
		return nil, fmt.Errorf("read the header of block %d: %w", h, err)
	}
	words := header.Words()
	return &words, nil
}

// Path implements Sequencer.
func (n *Nodes) Path(ctx context.Context, h, anchor types.Height) ([]types.Hash, error) {
	ancestry, err := n.client().Ancestry(ctx, h, anchor)
	if err != nil {
		return nil, fmt.Errorf("read the proof that block %d precedes block %d: %w", h, anchor, err)
	}
	return ancestry.Path, nil
}

// Table implements Sequencer.
func (n *Nodes) Table(ctx context.Context, e types.Epoch) (*committee.Committee, error) {
	rows, err := n.client().StakeTable(ctx, e)
	if err != nil {
		return nil, fmt.Errorf("read the stake table of epoch %d: %w", e, err)
	}
	return rows.Committee()
}

// Payload implements Sequencer.
func (n *Nodes) Payload(ctx context.Context, h types.Height) (*Payload, error) {
	_, proof, err := n.client().Prove(ctx, n.verifier, h, n.namespace, false)
	if err != nil {
		return nil, fmt.Errorf("read block %d: %w", h, err)
	}
	if proof.Soundness == nil {
		return nil, fmt.Errorf("the node has no soundness certificate for block %d", h)
	}
	data, err := n.client().Payload(ctx, h)
	if err != nil {
		return nil, fmt.Errorf("read the payload of block %d: %w", h, err)
	}
	return &Payload{Raw: data.Data.Raw, Table: schema.Table(proof.Table), Sound: proof.Soundness.Cert()}, nil
}

// firstAt returns the first block whose timestamp is at least the given Unix second, or the height after the latest
// block if there is none. It searches backward from the latest block, because nodes may have pruned old blocks.
func firstAt(ctx context.Context, s Sequencer, second uint64) (types.Height, error) {
	latest, err := s.Height(ctx)
	if err != nil {
		return 0, fmt.Errorf("read the sequencer's height: %w", err)
	}
	low, high := types.Height(0), latest+1 // The result is greater than low, and at most high.
	for step := types.Height(1); low+1 < high; step *= 2 {
		h := max(high-min(step, high), (low+high)/2)
		b, err := s.Block(ctx, h)
		if err != nil {
			return 0, fmt.Errorf("read block %d: %w", h, err)
		}
		if b.TimestampMs/1000 >= second {
			high = h
		} else {
			low = h
		}
		step = min(step, latest)
	}
	return high, nil
}
