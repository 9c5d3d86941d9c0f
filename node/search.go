package node

import (
	"context"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/api"
)

var _ api.Finder = (*view)(nil)

// HeightOfPayload implements api.Finder.
func (v *view) HeightOfPayload(ctx context.Context, commitment types.Hash) (types.Height, error) {
	h, err := v.archive.HeightOfPayload(ctx, commitment)
	return h, apiError(err)
}

// KeepsFrom implements api.Finder. A node that retains only selected namespaces has no complete payloads.
func (v *view) KeepsFrom(context.Context) (types.Height, error) {
	end := v.Tip() + 1
	switch {
	case len(v.keep.Namespaces) > 0:
		return end, nil
	case v.keep.Blocks > 0:
		return max(v.keep.From, end-min(end, types.Height(v.keep.Blocks))), nil
	default:
		return v.keep.From, nil
	}
}

// Search implements api.Finder.
func (v *view) Search(ctx context.Context, q api.Query) ([]api.Found, error) {
	list, err := v.archive.Search(ctx, archive.Query(q))
	out := make([]api.Found, len(list))
	for i, f := range list {
		out[i] = api.Found(f)
	}
	return out, apiError(err)
}
