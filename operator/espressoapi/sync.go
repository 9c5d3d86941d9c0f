package espressoapi

import (
	"net/http"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/optional"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/explorer"
)

// syncStatus describes which data this node stores, in both the current and the earlier format of Espresso's API.
// Nothing is ever reported as missing, because a node only serves complete blocks, and only deletes data by pruning.
type syncStatus struct {
	Blocks    resource `json:"blocks"`
	Leaves    resource `json:"leaves"`
	VidCommon resource `json:"vid_common"`
	VidShares resource `json:"vid_shares"`

	MissingBlocks    uint64 `json:"missing_blocks"`
	MissingLeaves    uint64 `json:"missing_leaves"`
	MissingVidCommon uint64 `json:"missing_vid_common"`
	MissingVidShares uint64 `json:"missing_vid_shares"`

	Pruned *uint64 `json:"pruned_height"` // the last pruned height, or null if none is pruned
}

type resource struct {
	Missing uint64   `json:"missing"`
	Ranges  []extent `json:"ranges"`
}

// extent is the range of heights [Start, End).
type extent struct {
	Start  uint64 `json:"start"`
	End    uint64 `json:"end"`
	Status string `json:"status"`
}

// These are Espresso's names for the status of an extent.
const (
	present = "Present"
	pruned  = "Pruned"
)

func (s *server) syncStatus(r *http.Request) (any, error) {
	kept, err := api.FinderOf(s.node).KeepsFrom(r.Context())
	if err != nil {
		return nil, err
	}
	from, end := uint64(kept), uint64(s.node.Tip())+1
	chain, data := retained(uint64(s.firstHeight()), end), retained(from, end)
	if full, ok := s.node.(optional.TablePruner); ok {
		chain = retained(uint64(full.TablesFrom()), end)
	}
	out := syncStatus{Leaves: chain, VidCommon: chain, Blocks: data, VidShares: data}
	if from > 0 {
		last := from - 1
		out.Pruned = &last
	}
	return out, nil
}

// retained describes a resource that is pruned below the height from, and present from there to end.
func retained(from, end uint64) resource {
	out := resource{Ranges: []extent{}}
	if from > 0 {
		out.Ranges = append(out.Ranges, extent{0, min(from, end), pruned})
	}
	if from < end {
		out.Ranges = append(out.Ranges, extent{from, end, present})
	}
	return out
}

// firstHeight returns the height from which the node has all blocks.
func (s *server) firstHeight() types.Height {
	if partial, ok := s.node.(explorer.PartialHistory); ok {
		return partial.FirstHeight()
	}
	return 0
}

func (s *server) oldestLeaf(r *http.Request) (any, error) {
	b, err := s.node.Block(r.Context(), s.firstHeight())
	if err != nil {
		return nil, err
	}
	return s.leafResponse(r.Context(), b)
}

// oldestBlock returns the oldest block whose payload is retained, or null if there is none.
func (s *server) oldestBlock(r *http.Request) (any, error) {
	from, err := api.FinderOf(s.node).KeepsFrom(r.Context())
	if err != nil || from > s.node.Tip() {
		return nil, err
	}
	b, err := s.block(r.Context(), from)
	if err != nil {
		return nil, err
	}
	return s.blockResponse(r.Context(), b)
}

// emptyStateRoutes returns the routes for Espresso's fee and reward trees. Both are empty, because fees are settled on
// Ethereum and EigenLayer pays operators.
func (s *server) emptyStateRoutes() []api.Route {
	nothing := func(*http.Request) (any, error) { return nil, nil }
	rows := []api.Route{
		{Path: "/node/block-reward", Answer: nothing},
		{Path: "/node/block-reward/epoch/{epoch}", Answer: nothing},
		{Path: "/fee-state/block-height", Answer: s.height},
		{Path: "/fee-state/fee-balance/latest/{address}", Answer: nothing},
	}
	for _, tree := range []string{"/reward-state", "/reward-state-v2"} {
		rows = append(rows, api.Route{Path: tree + "/block-height", Answer: s.height},
			api.Route{Path: tree + "/reward-balance/latest/{address}", Answer: nothing},
			api.Route{Path: tree + "/reward-balance/{height}/{address}", Answer: nothing},
			api.Route{Path: tree + "/reward-amounts/{height}/{offset}/{limit}",
				Answer: func(*http.Request) (any, error) { return []types.Address{}, nil }})
	}
	return rows
}
