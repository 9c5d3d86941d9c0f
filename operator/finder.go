package operator

import (
	"context"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

var _ api.Finder = (*apiView)(nil)

// HeightOfPayload implements api.Finder.
func (v *apiView) HeightOfPayload(_ context.Context, commitment types.Hash) (types.Height, error) {
	h, err := v.disk.HeightOfPayload(commitment)
	if err == nil && h > v.progress.IndexedHeight() {
		return 0, api.ErrNotFound
	}
	return h, apiError(err)
}

// KeepsFrom implements api.Finder.
func (v *apiView) KeepsFrom(context.Context) (types.Height, error) {
	h, err := v.disk.Horizon(v.retain)
	return max(h, v.FirstHeight()), apiError(err)
}

// Search implements api.Finder. It always returns api.ErrNoIndex, because an operator only indexes transactions by
// hash.
func (v *apiView) Search(context.Context, api.Query) ([]api.Found, error) { return nil, api.ErrNoIndex }
