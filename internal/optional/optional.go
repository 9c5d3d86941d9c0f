// Package optional declares interfaces that one package discovers with a type assertion and another one implements.
// The implementation needs the name for its compile-time check, but a public package could never change that name.
package optional

import (
	"context"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// ReservingPool is a batches.Pool that can lend its reserved transactions separately.
type ReservingPool interface {
	LendReserved(limit, count int) ([]payload.Transaction, []types.Hash)
}

// TableVerifier is an explorer.Chain that verifies namespace tables on demand (api.LazyVerifier).
type TableVerifier interface {
	WithTable(ctx context.Context, b *types.Block) (*types.Block, error)
}

// TablePruner is a full node, which only serves the namespace tables of the blocks whose payloads it retains.
// Espresso's "leaf" and "VID common" responses contain that table, so they count as pruned with it.
type TablePruner interface {
	TablesFrom() types.Height
}

// PostedBlocks is an operator's api.Node, which can know from L1 that a block above its tip is final.
type PostedBlocks interface {
	// PostedBlock returns the light client's latest block if it has height h and the node has named it in a renewal of
	// the stake tables. Otherwise it returns nil.
	PostedBlock(h types.Height) *types.Block
}

// OutsiderRanker is an availability.OutsiderFetcher that knows this node's position among the outsiders.
type OutsiderRanker interface {
	// OutsidersBefore returns the number of outsiders that precede this node, in an order that all of them share.
	OutsidersBefore(types.Epoch) int
}

// Interceptor is a p2p.Simulation that can drop or repeat what a node receives.
type Interceptor interface {
	// Intercept is called instead of the handler of a frame, a gossip message or a request. The kind is the name of its
	// class or protocol. A frame's or message's handler returns no response.
	Intercept(ctx context.Context, kind string, body []byte, handle Handler) ([]byte, error)
}

// Handler passes an intercepted message to its node.
type Handler func(context.Context) ([]byte, error)

// InterceptFunc makes a simulation that embeds it an Interceptor.
type InterceptFunc func(ctx context.Context, kind string, body []byte, handle Handler) ([]byte, error)

var _ Interceptor = InterceptFunc(nil)

// Intercept calls f.
func (f InterceptFunc) Intercept(ctx context.Context, kind string, body []byte, handle Handler) ([]byte, error) {
	return f(ctx, kind, body, handle)
}
