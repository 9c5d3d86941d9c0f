package api

import (
	"net/http"

	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// bodyRule returns the size limits and the memory cost of a request's body.
func (s *Server) bodyRule(r *http.Request) httpx.BodyRule {
	switch _, pattern := s.mux.Handler(r); pattern {
	case "":
		return httpx.BodyRule{}
	case http.MethodPost + " " + submitBlobPath:
		if s.blobs == nil {
			return httpx.BodyRule{}
		}
		return httpx.BodyRule{Limit: int64(s.blobs.MaxBlob()), Copies: httpx.BinaryCopies}
	case http.MethodPost + " " + reserved.Path:
		return httpx.BodyRule{Limit: maxPurchaseBytes, Copies: httpx.JSONCopies}
	}
	return httpx.BodyRule{Limit: s.limits.BodyBytes, DataLimit: s.limits.TxBytes, Copies: httpx.JSONCopies}
}

// rejectBody implements httpx.Rejecter.
func (s *Server) rejectBody(w http.ResponseWriter, r *http.Request, _ int, err error) {
	s.writeError(w, r, err)
}
