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
	Epoch  types.Epoch  `json:"epoch"`  // the epoch whose leaders are drawn from Value, if it came before that epoch
	After  types.Height `json:"after"`  // Value was unknown when blocks up to this height were built
	Height types.Height `json:"height"` // height of the block that contains the output
}

// Randomness returns the first output of the randomness beacon that was unknown when the block at height after was
// built. It can take two epochs to appear. Starting with protocol 6, it can also take two evaluations of the VDF. Until
// then, the error wraps ErrNoBeacon.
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
	at       beaconProgress

	mayStayOpen bool // see checkStaysOpen
}

// beaconQuery identifies a search by its node and the argument of Randomness.
type beaconQuery struct {
	base  nodeURL
	after types.Height
}

// beaconProgress is the state of a search. The client retains it until the output is found, so that polling reads each
// header once.
type beaconProgress struct {
	epoch types.Epoch  // the epoch whose root provides the input, unless an older input is still open at that root
	next  types.Height // the first header that has not been searched
}

func (s *beaconSearch) first(ctx context.Context, after types.Height) (*Randomness, error) {
	params := &s.verifier.chain.params
	s.at = beaconProgress{epoch: params.EpochOf(after)}
	if after > params.Root(s.at.epoch) {
		s.at.epoch++
	}
	s.at.next = params.Root(s.at.epoch) + 2
	query := beaconQuery{s.base, after}
	stored, _ := s.nodes.beaconSearches.LoadAndDelete(query)
	if earlier, ok := stored.(beaconProgress); ok {
		s.at = earlier
	}
	found, err := s.search(ctx, after)
	if found == nil {
		s.nodes.beaconSearches.Store(query, s.at)
	}
	return found, err
}

func (s *beaconSearch) search(ctx context.Context, after types.Height) (*Randomness, error) {
	params := &s.verifier.chain.params
	var tip types.Height
	if err := s.get(ctx, &tip, "/v0/status/block-height"); err != nil {
		return nil, err
	}
	if err := s.get(ctx, &s.limits, "/v0/availability/limits"); err != nil {
		return nil, err
	}
	for tip >= max(after, s.at.next) {
		if s.at.next > params.Last(s.at.epoch+1) && !s.mayStayOpen {
			if err := s.checkStaysOpen(ctx); err != nil {
				return nil, err
			}
		}
		block, err := s.nextOutput(ctx, s.at.next+min(types.Height(max(s.limits.Headers, 1)), tip-s.at.next+1))
		if err != nil {
			return nil, err
		}
		if block == nil {
			continue
		}
		if found, err := s.classify(ctx, block); found != nil || err != nil {
			return found, err
		}
		s.at.next = max(block.Height+1, params.Root(s.at.epoch)+2)
	}
	return nil, fmt.Errorf("%w: it is due after height %d, and the node is at height %d", ErrNoBeacon,
		params.Root(s.at.epoch)+1, tip)
}

// checkStaysOpen returns ErrNoBeacon if the wanted input was dropped after one epoch. It can only have stayed open if
// that epoch's first block commits to its schedule, as it does under protocol 6.
func (s *beaconSearch) checkStaysOpen(ctx context.Context) error {
	first, err := s.block(ctx, s.verifier.chain.params.First(s.at.epoch+1))
	if err != nil {
		return err
	}
	if s.mayStayOpen = !first.HubNote().Schedule.IsZero(); !s.mayStayOpen {
		return s.missed()
	}
	return nil
}

func (s *beaconSearch) missed() error {
	return fmt.Errorf("%w: the chain has passed the input at height %d without one", ErrNoBeacon,
		s.verifier.chain.params.Root(s.at.epoch)+1)
}

// block returns the node's block at a height, without verifying it.
func (s *beaconSearch) block(ctx context.Context, h types.Height) (*types.Block, error) {
	var leaf schema.Leaf
	if err := s.get(ctx, &leaf, "/v0/availability/leaf/%d", h); err != nil {
		return nil, err
	}
	b, err := types.DecodeBlock(leaf.Bytes)
	if err != nil {
		return nil, unproven("block: %w", err)
	}
	return b, nil
}

// nextOutput advances the search to the next block below until that contains an output, and returns that block. It
// returns nil if there is none.
func (s *beaconSearch) nextOutput(ctx context.Context, until types.Height) (*types.Words, error) {
	var headers []schema.Header
	if err := s.get(ctx, &headers, "/v0/availability/header/%d/%d", s.at.next, until); err != nil {
		return nil, err
	}
	if uint64(len(headers)) != uint64(until-s.at.next) {
		return nil, unproven("got %d headers, want %d", len(headers), until-s.at.next)
	}
	for i := range headers {
		if !headers[i].Words().Header.BeaconOutput.IsZero() {
			return s.final(ctx, s.at.next)
		}
		s.at.next++
	}
	return nil, nil
}

// classify returns the result if block has the output for the wanted input. The headers of a search are not verified,
// so it only moves on to a later input if block proves that an older input was still open. A node that hides an output
// therefore cannot change the result.
func (s *beaconSearch) classify(ctx context.Context, block *types.Words) (*Randomness, error) {
	input, err := s.inputOf(ctx, block)
	if err != nil {
		return nil, err
	}
	params := &s.verifier.chain.params
	for e := s.at.epoch; params.Root(e)+1 < block.Height; e++ {
		child, err := s.final(ctx, params.Root(e)+1)
		switch {
		case err != nil:
			return nil, err
		case child.Header.BeaconInput != input:
		case e == s.at.epoch:
			return &Randomness{beacon.Seed(e+2, block.Header.BeaconOutput), e + 2, params.Root(e), block.Height}, nil
		default:
			return nil, s.missed()
		}
	}
	s.at.epoch = block.Slot.Epoch
	return nil, nil
}

// inputOf verifies the output of the verifiable delay function in a finalized block, and returns the input that it was
// computed from.
func (s *beaconSearch) inputOf(ctx context.Context, block *types.Words) (types.Hash, error) {
	whole, err := s.block(ctx, block.Height)
	if err != nil {
		return types.Hash{}, err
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
