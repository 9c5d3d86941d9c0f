package node

import (
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

var _ api.Archiver = (*view)(nil)

// Archived implements api.Archiver.
func (v *view) Archived() *schema.Archive {
	if v.keep.Blocks > 0 {
		return nil
	}
	return &schema.Archive{
		From:       v.TablesFrom(),
		Namespaces: append([]types.NamespaceID{}, v.keep.Namespaces...),
		Blobs:      v.keep.Blobs,
	}
}
