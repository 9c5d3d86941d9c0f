package api

import (
	"context"
	"errors"
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/finality"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/explorer"
)

// finality returns a block's finality proof.
func (s *Server) finality(ctx context.Context, b *types.Block) (*schema.Finality, error) {
	proof, err := s.prover().Prove(decidedChain{ctx, s.node}, &b.Words)
	if errors.Is(err, finality.ErrNoProof) {
		return nil, later(http.StatusServiceUnavailable, schema.ReasonUnavailable,
			"Retry after two more blocks have been finalized in consecutive views, or in the next epoch.", 1,
			"height %d is decided, but has no finality proof yet", b.Height)
	} else if err != nil {
		return nil, err
	}
	return schema.NewFinality(proof), nil
}

// checkpointLatest returns the newest finality proof, which the aggregator posts to the L1 light client.
func (s *Server) checkpointLatest(r *http.Request) (any, error) {
	c, err := s.prover().Latest(decidedChain{r.Context(), s.node})
	if errors.Is(err, finality.ErrNoProof) {
		return nil, ErrNotFound
	} else if err != nil {
		return nil, err
	}
	return schema.NewFinality(&finality.Proof{Block: c.Parent, Checkpoint: c}), nil
}

// decidedChain is a Node for the duration of one request.
type decidedChain struct {
	ctx  context.Context //nolint:containedctx // Package finality is pure, and takes no context.
	node Node
}

// First implements finality.Chain.
func (c decidedChain) First() types.Height {
	if partial, ok := c.node.(explorer.PartialHistory); ok {
		return partial.FirstHeight()
	}
	return 0
}

// Tip implements finality.Chain.
func (c decidedChain) Tip() types.Height { return c.node.Tip() }

// Block implements finality.Chain.
func (c decidedChain) Block(h types.Height) (*types.Block, error) { return c.node.Block(c.ctx, h) }

// Checkpoint implements finality.Chain.
func (c decidedChain) Checkpoint(h types.Height) (*types.Checkpoint, error) {
	if err := c.ctx.Err(); err != nil {
		return nil, err
	}
	checkpoint, err := c.node.Checkpoint(c.ctx, h)
	if errors.Is(err, ErrNotFound) {
		return nil, finality.ErrNoProof
	}
	return checkpoint, err
}

// Path implements finality.Chain.
func (c decidedChain) Path(h, anchor types.Height) ([]types.Hash, error) {
	return c.node.Path(c.ctx, h, anchor)
}
