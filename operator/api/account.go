package api

import (
	"fmt"
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
)

// AccountReader is implemented by a Node that is run by an operator, and can therefore report on that operator's
// account.
type AccountReader interface {
	// Account returns the cached account data without blocking, and triggers a refresh.
	Account() schema.Account
}

func (s *Server) account(*http.Request) (any, error) {
	reader, ok := s.node.(AccountReader)
	if !ok {
		return nil, fmt.Errorf("%w: a full node has no operator account", ErrNotFound)
	}
	return reader.Account(), nil
}
