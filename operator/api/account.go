package api

import (
	"fmt"
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
)

// AccountReader is a Node that has an operator.
type AccountReader interface {
	// Account answers at once with what is known, and has the rest read.
	Account() schema.Account
}

func (s *Server) account(*http.Request) (any, error) {
	reader, ok := s.node.(AccountReader)
	if !ok {
		return nil, fmt.Errorf("%w: a node without stake has no account", ErrNotFound)
	}
	return reader.Account(), nil
}
