package api

import (
	"fmt"
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
)

// FallbackReader is implemented by a Node that takes part in consensus, and therefore sees the commits of fallback
// eras.
type FallbackReader interface {
	// FallbackCommit returns the node's latest commit in a fallback era, or ErrNotFound.
	FallbackCommit() (schema.FallbackCommit, error)
}

func (s *Server) fallbackCommit(*http.Request) (any, error) {
	reader, ok := s.node.(FallbackReader)
	if !ok {
		return nil, fmt.Errorf("%w: a full node has no commits of fallback eras", ErrNotFound)
	}
	return reader.FallbackCommit()
}
