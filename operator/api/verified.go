package api

import (
	"context"
	"errors"

	"github.com/espresso-avs/espresso/core/types"
)

// LazyVerifier is a Node that gets its blocks from untrusted sources. Its Block method omits the fields that the block
// hash does not cover, except for the parent's quorum certificate. These methods add the omitted fields after verifying
// them.
type LazyVerifier interface {
	// WithTable returns the block with its namespace table. It returns ErrPruned if the node does not have the data
	// that proves the table.
	WithTable(ctx context.Context, b *types.Block) (*types.Block, error)
	// WithCertificates returns the block with those of its other certificates and signatures that are valid.
	WithCertificates(ctx context.Context, b *types.Block) (*types.Block, error)
}

// WithTable returns a block of the node with its namespace table, or ErrPruned if the node cannot verify the table.
// Call it before reading Block.Namespaces.
func WithTable(ctx context.Context, node Node, b *types.Block) (*types.Block, error) {
	if lazy, ok := node.(LazyVerifier); ok {
		return lazy.WithTable(ctx, b)
	}
	return b, nil
}

// withTableIfKept adds a block's namespace table like WithTable, but tolerates a pruned table. It is for responses that
// remain useful without one.
func (s *Server) withTableIfKept(ctx context.Context, b *types.Block) (*types.Block, error) {
	full, err := WithTable(ctx, s.node, b)
	if errors.Is(err, ErrPruned) || errors.Is(err, ErrUnavailable) {
		return b, nil
	}
	return full, err
}

func (s *Server) withCertificates(ctx context.Context, b *types.Block) (*types.Block, error) {
	if lazy, ok := s.node.(LazyVerifier); ok {
		return lazy.WithCertificates(ctx, b)
	}
	return b, nil
}
