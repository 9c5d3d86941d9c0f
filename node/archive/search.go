package archive

import "github.com/espresso-avs/espresso/core/types"

// Query selects retained transactions of one namespace.
type Query struct {
	Namespace types.NamespaceID
	Sender    []byte       // required prefix of up to 32 bytes, or empty for any
	From      types.Height // first height, inclusive
	Index     int          // first index within the namespace at height From
	Until     types.Height // last height, exclusive
	Limit     int
}

// Found is one result of a search.
type Found struct {
	Height      types.Height
	Index       int // The position among the namespace's transactions in the block.
	TimestampMs uint64
	Hash        types.Hash
	Size        int
	Start       []byte // its first bytes, at most 96
}
