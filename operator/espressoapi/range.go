package espressoapi

import (
	"context"
	"net/http"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// one responds with the object for the block that the path names.
func one[T any](s *server, respond func(context.Context, *types.Block) (T, error)) func(*http.Request) (any, error) {
	return func(r *http.Request) (any, error) {
		b, err := s.blockAt(r)
		if err != nil {
			return nil, err
		}
		return respond(r.Context(), b)
	}
}

// many streams the objects for a range of at most limit blocks.
func many[T any](s *server, limit int,
	respond func(context.Context, *types.Block) (T, error)) func(*http.Request) (any, error) {
	return func(r *http.Request) (any, error) {
		from, until, err := api.Span(r, s.node, limit)
		if err != nil {
			return nil, err
		}
		return &api.Range{From: from, Until: until, Element: withTable(s, respond)}, nil
	}
}

// withTable passes a block to answer together with its namespace table, which every Espresso object depends on.
func withTable[T any](s *server,
	respond func(context.Context, *types.Block) (T, error)) func(context.Context, *types.Block) (any, error) {
	return func(ctx context.Context, b *types.Block) (any, error) {
		b, err := api.WithTable(ctx, s.node, b)
		if err != nil {
			return nil, err
		}
		return respond(ctx, b)
	}
}

// block returns the decided block at a height with its namespace table.
func (s *server) block(ctx context.Context, h types.Height) (*types.Block, error) {
	b, err := api.Decided(ctx, s.node, h)
	if err != nil {
		return nil, err
	}
	return api.WithTable(ctx, s.node, b)
}
