package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/types"
)

// ErrNoBeacon says that a node shows no block with the beacon's output: it is not due yet, or came too late for the
// chain. That is the node's word, so it is no ground for taking another beacon instead.
var ErrNoBeacon = errors.New("no block carries the beacon's output")

// Randomness is an output of the beacon. Leaders must choose its input before anybody can have computed what follows
// from it, if the deployment's delay is long enough (package core/beacon); a devnet's is not.
type Randomness struct {
	Value  types.Hash   `json:"value"`
	Epoch  types.Epoch  `json:"epoch"`  // whose leaders are drawn from Value
	After  types.Height `json:"after"`  // nobody knew Value when the blocks up to this height were made
	Height types.Height `json:"height"` // of the block that carries the output
}

// Randomness is the first output of the beacon that nobody could know when the block at a height was made. There is one
// an epoch, so it comes up to two epochs after that block; until then the error wraps ErrNoBeacon. It checks that input
// and output stand in final blocks, and the proof that one follows from the other. The verifier must follow the chain
// from its genesis table.
func (c *Client) Randomness(ctx context.Context, v *Verifier, after types.Height) (*Randomness, error) {
	if v.chain == nil {
		return nil, fmt.Errorf("%w: a beacon spans two epochs; trust the genesis table", ErrTable)
	}
	var out *Randomness
	err := c.askNodes(ctx, func(base string) (err error) {
		search := beaconSearch{nodes: c, verifier: v, base: base}
		if out, err = search.first(ctx, after); err != nil {
			return fmt.Errorf("%s: randomness after height %d: %w", base, after, err)
		}
		return nil
	})
	return out, err
}

// beaconSearch looks for an output in the chain of one node.
type beaconSearch struct {
	nodes    *Client
	verifier *Verifier
	base     string
	limits   schema.Limits
}

func (s *beaconSearch) first(ctx context.Context, after types.Height) (*Randomness, error) {
	params := &s.verifier.chain.params
	epoch := params.EpochOf(after)
	if after > params.Root(epoch) {
		epoch++
	}
	root, last := params.Root(epoch), params.Last(epoch+1)
	var tip types.Height
	if err := s.get(ctx, &tip, "/v0/status/block-height"); err != nil {
		return nil, err
	}
	missing := fmt.Errorf("%w: it is due between heights %d and %d, the node is at %d", ErrNoBeacon, root+2, last, tip)
	if tip < max(after, root+2) {
		return nil, missing
	}
	child, err := s.final(ctx, root+1)
	if err != nil {
		return nil, err
	}
	if err := s.get(ctx, &s.limits, "/v0/availability/limits"); err != nil {
		return nil, err
	}
	page := types.Height(max(s.limits.Headers, 1))
	for from, until := root+2, min(tip, last)+1; from < until; from += page {
		carrier, err := s.carrier(ctx, child.Header.BeaconInput, from, min(from+page, until))
		if err != nil {
			return nil, err
		}
		if carrier != nil {
			return &Randomness{beacon.Seed(epoch+2, carrier.Header.BeaconOutput), epoch + 2, root, carrier.Height}, nil
		}
	}
	return nil, missing
}

// carrier is the block of the heights [from, until) that has the output for an input, or nil. The last blocks of an
// epoch may carry that of the beacon before.
func (s *beaconSearch) carrier(ctx context.Context, input types.Hash, from, until types.Height) (*types.Words, error) {
	var headers []schema.Header
	if err := s.get(ctx, &headers, "/v0/availability/header/%d/%d", from, until); err != nil {
		return nil, err
	}
	if uint64(len(headers)) != uint64(until-from) {
		return nil, unproven("%d headers, want %d", len(headers), until-from)
	}
	for i := range headers {
		if headers[i].Words().Header.BeaconOutput.IsZero() {
			continue
		}
		block, err := s.final(ctx, from+types.Height(i))
		if err != nil {
			return nil, err
		}
		if its, err := s.inputOf(ctx, block); err != nil || its == input {
			return block, err
		}
	}
	return nil, nil
}

// inputOf is the input from which the output in a final block follows.
func (s *beaconSearch) inputOf(ctx context.Context, block *types.Words) (types.Hash, error) {
	var leaf schema.Leaf
	if err := s.get(ctx, &leaf, "/v0/availability/leaf/%d", block.Height); err != nil {
		return types.Hash{}, err
	}
	whole, err := types.DecodeBlock(leaf.Bytes)
	if err != nil {
		return types.Hash{}, unproven("block: %w", err)
	}
	out, err := beacon.DecodeOutput(whole.Beacon)
	if h := &block.Header; err != nil || out.Result.OutputHash() != h.BeaconOutput ||
		out.Result.ProofHash() != h.BeaconProof {
		return types.Hash{}, unproven("the beacon's output at height %d is not the header's", block.Height)
	}
	// The node's word for the delay does no harm: a certified output and proof hold for one delay alone.
	delay := beacon.Squarings(cmp.Or(s.verifier.chain.params.BeaconSteps, s.limits.BeaconSteps))
	if delay == 0 {
		return types.Hash{}, errors.New("the node does not tell the beacon's delay: ask a newer one, or Ethereum")
	}
	if err := beacon.Verify(out.Input, delay, out.Result); err != nil {
		return types.Hash{}, unproven("height %d: %w", block.Height, err)
	}
	return out.Input, nil
}

// final is the block at a height, proven.
func (s *beaconSearch) final(ctx context.Context, h types.Height) (*types.Words, error) {
	var proof schema.Finality
	if err := s.get(ctx, &proof, "/v0/checkpoint/%d", h); err != nil {
		return nil, err
	}
	if err := s.verifier.fetchTables(ctx, s.nodes, s.base, &proof); err != nil {
		return nil, err
	}
	block, err := s.verifier.Finality(&proof)
	if err == nil && block.Height != h {
		return nil, unproven("a proof of height %d, want %d", block.Height, h)
	}
	return block, err
}

func (s *beaconSearch) get(ctx context.Context, out any, path string, args ...any) error {
	return patiently(ctx, func() error {
		return s.nodes.do(ctx, http.MethodGet, s.base, fmt.Sprintf(path, args...), nil, out)
	})
}
