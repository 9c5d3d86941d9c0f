package espressoapi

import (
	"net/http"
	"strconv"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// sum returns a handler that adds up a value over the blocks {from} to {to}, inclusive. The range defaults to the whole
// chain.
func (s *server) sum(of func(*types.Block, func(types.NamespaceID) bool) uint64) func(*http.Request) (any, error) {
	return func(r *http.Request) (any, error) {
		to, err := s.tipOr(r, "to")
		if err != nil {
			return nil, err
		}
		if r.PathValue("from") == "" {
			r.SetPathValue("from", "0")
		}
		r.SetPathValue("until", strconv.FormatUint(to+1, 10))
		from, until, err := api.Span(r, s.node, s.limits.Headers)
		if err != nil {
			return nil, err
		}
		wanted, err := wantedNamespaces(r)
		if err != nil {
			return nil, err
		}
		total := uint64(0)
		for h := from; h < until; h++ {
			b, err := s.block(r.Context(), h)
			if err != nil {
				return nil, err
			}
			total += of(b, wanted)
		}
		return total, nil
	}
}

// tipOr returns the numeric path parameter name, or the latest height if the route has no such parameter.
func (s *server) tipOr(r *http.Request, name string) (uint64, error) {
	if r.PathValue(name) == "" {
		return uint64(s.node.Tip()), nil
	}
	return api.Number(r, name)
}

func countOf(b *types.Block, wanted func(types.NamespaceID) bool) (n uint64) {
	for _, row := range b.Namespaces {
		if wanted(row.ID) {
			n += uint64(row.Count)
		}
	}
	return n
}

func sizeOf(b *types.Block, wanted func(types.NamespaceID) bool) (n uint64) {
	start := uint32(0)
	for _, row := range b.Namespaces {
		if wanted(row.ID) {
			n += uint64(row.End - start)
		}
		start = row.End
	}
	return n
}

func (s *server) payloadBytes(*http.Request) (any, error) { return s.node.Status().Bytes, nil }
