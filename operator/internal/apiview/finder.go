package apiview

import (
	"context"
	"errors"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/explorer"
	"github.com/espresso-avs/espresso/operator/store"
)

var _ api.Finder = (*View)(nil)

// HeightOfPayload implements api.Finder.
func (v *View) HeightOfPayload(_ context.Context, commitment types.Hash) (types.Height, error) {
	h, err := v.cfg.Disk.HeightOfPayload(commitment)
	if err == nil && h > v.cfg.Progress.IndexedHeight() {
		return 0, api.ErrNotFound
	}
	return h, WrapError(err)
}

// KeepsFrom implements api.Finder.
func (v *View) KeepsFrom(context.Context) (types.Height, error) {
	h, err := v.cfg.Disk.Horizon(v.cfg.Retain)
	return max(h, v.FirstHeight()), WrapError(err)
}

// Search implements api.Finder. It always returns api.ErrNoIndex, because an operator only indexes transactions by
// hash.
func (v *View) Search(context.Context, api.Query) ([]api.Found, error) { return nil, api.ErrNoIndex }

var _ api.Archiver = (*View)(nil)

// Archived implements api.Archiver.
func (v *View) Archived() *schema.Archive {
	if !v.cfg.Retain.Archive {
		return nil
	}
	return v.cfg.Archive.Claim(v.FirstHeight())
}

var _ explorer.PartialHistory = (*View)(nil)

// FirstHeight implements explorer.PartialHistory.
func (v *View) FirstHeight() types.Height {
	first, _ := v.cfg.Disk.First() // The store reports its damage through the health check.
	return first
}

// explainMissing returns an api.BeforeFirstError in place of err if the block at height h is missing because the stored
// chain starts later.
func (v *View) explainMissing(h types.Height, err error) error {
	if errors.Is(err, store.ErrNotFound) {
		if first := v.FirstHeight(); h < first {
			return &api.BeforeFirstError{Height: h, First: first}
		}
	}
	return WrapError(err)
}
