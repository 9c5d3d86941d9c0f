package schema

import (
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// Archive describes the data that a node has without any gap, and is configured never to prune.
type Archive struct {
	From       types.Height        `json:"from"`            // the first block after the last gap
	Namespaces []types.NamespaceID `json:"namespaces"`      // empty for all namespaces
	Blobs      bool                `json:"blobs,omitempty"` // whether it also retains their blobs
	// Older lists the parts of this data that the node has from an earlier height, such as payloads without blobs.
	Older []Archive `json:"older,omitempty"`
}

// Covers reports whether the archive retains a namespace, starting with the given height.
func (a Archive) Covers(ns types.NamespaceID, from types.Height) bool {
	return a.From <= from && (len(a.Namespaces) == 0 || slices.Contains(a.Namespaces, ns))
}
