package node

import (
	"context"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/optional"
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
	if len(v.keep.Namespaces) > 0 {
		return v.Tip() + 1, nil
	}
	return v.TablesFrom(), nil
}

var _ optional.TablePruner = (*view)(nil)

// TablesFrom returns the first height whose payload data is retained. That data is needed to verify a block's namespace
// table, which lists the namespaces in the payload.
func (v *view) TablesFrom() types.Height {
	if end := v.Tip() + 1; v.keep.Blocks > 0 {
		return max(v.FirstHeight(), v.keep.From, end-min(end, types.Height(v.keep.Blocks)))
	}
	return max(v.FirstHeight(), v.keep.From)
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
