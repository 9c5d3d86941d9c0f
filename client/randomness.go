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

// ErrNoBeacon means that a node has no block with the output of the randomness beacon. Either the output is not due
// yet, or it was computed too late to be included. This response is not verified, so do not use it as a reason to
// switch to a different beacon output.
var ErrNoBeacon = errors.New("no block contains the randomness beacon's output")

// Randomness is an output of the randomness beacon, which uses a verifiable delay function (VDF). It is unpredictable
// if the deployment's delay is long enough that leaders must choose the input before they can compute the output (see
// package core/beacon). The delay of a devnet is too short for that.
type Randomness struct {
	Value  types.Hash   `json:"value"`
	Epoch  types.Epoch  `json:"epoch"`  // the epoch whose leaders are drawn from Value
	After  types.Height `json:"after"`  // Value was unknown when blocks up to this height were built
	Height types.Height `json:"height"` // height of the block that contains the output
}

// Randomness returns the first output of the randomness beacon that was unknown when the block at height after was
// built. There is one output per epoch, so it can take up to two epochs to appear. Until then, the error wraps
// ErrNoBeacon.
//
// Randomness verifies the VDF proof, and that the input and the output are in finalized blocks. The verifier must be
// based on a checkpoint or on the genesis table. Otherwise the error wraps ErrTable.
func (c *Client) Randomness(ctx context.Context, v *Verifier, after types.Height) (*Randomness, error) {
	if v.chain == nil {
		return nil, fmt.Errorf("%w: verifying randomness spans two epochs, so it requires the genesis table", ErrTable)
	}
	var out *Randomness
	err := c.tryNodes(ctx, func(ctx context.Context, base nodeURL) (err error) {
		search := beaconSearch{nodes: c, verifier: v, base: base}
		if out, err = search.first(ctx, after); err != nil {
			return fmt.Errorf("%s: randomness after height %d: %w", base, after, err)
		}
		return nil
	})
	return out, err
}

// beaconSearch searches one node's blocks for an output of the randomness beacon.
type beaconSearch struct {
	nodes    *Client
	verifier *Verifier
	base     nodeURL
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
	missing := fmt.Errorf("%w: it is due between heights %d and %d, and the node is at height %d", ErrNoBeacon, root+2,
		last, tip)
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
		findOutput, err := s.findOutput(ctx, child.Header.BeaconInput, from, min(from+page, until))
		if err != nil {
			return nil, err
		}
		if findOutput != nil {
			return &Randomness{beacon.Seed(epoch+2, findOutput.Header.BeaconOutput), epoch + 2, root,
				findOutput.Height}, nil
		}
	}
	return nil, missing
}

// findOutput returns the block in the heights [from, until) that contains the randomness beacon's output for input, or
// nil. It has to compare inputs, because the last blocks of an epoch can contain the previous epoch's output.
func (s *beaconSearch) findOutput(ctx context.Context, input types.Hash, from, until types.Height) (*types.Words,
	error) {
	var headers []schema.Header
	if err := s.get(ctx, &headers, "/v0/availability/header/%d/%d", from, until); err != nil {
		return nil, err
	}
	if uint64(len(headers)) != uint64(until-from) {
		return nil, unproven("got %d headers, want %d", len(headers), until-from)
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

// inputOf verifies the output of the verifiable delay function in a finalized block, and returns the input that it was
// computed from.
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
		return types.Hash{}, unproven("the randomness beacon's output at height %d does not match the header",
			block.Height)
	}
	// If the verifier does not know the number of steps of the verifiable delay function, it is safe to take that
	// number from the untrusted node. A certified output and proof are valid for only one number of steps.
	delay := beacon.Squarings(cmp.Or(s.verifier.chain.params.BeaconSteps, s.limits.BeaconSteps))
	if delay == 0 {
		return types.Hash{}, errors.New(
			"the node does not report the VDF delay: use a newer node, or read the chain parameters from Ethereum")
	}
	if err := beacon.Verify(out.Input, delay, out.Result); err != nil {
		return types.Hash{}, unproven("height %d: %w", block.Height, err)
	}
	return out.Input, nil
}

// final verifies that the block at height h is final, and returns the fields that its hash covers.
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
		return nil, unproven("got a proof for height %d, want %d", block.Height, h)
	}
	return block, err
}

func (s *beaconSearch) get(ctx context.Context, out any, path string, args ...any) error {
	return retryRateLimited(ctx, func() error {
		return s.nodes.do(ctx, http.MethodGet, s.base, fmt.Sprintf(path, args...), nil, out)
	})
}
