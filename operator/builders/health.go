package builders

import (
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
)

// SetHealthCheck makes /healthz return 503 while check returns problems. Call it before Run.
func (s *Server) SetHealthCheck(check func() []schema.CheckReason) { s.check = check }

// healthz responds with the result of the health check and the size of the pool.
func (s *Server) healthz(w http.ResponseWriter, _ *http.Request) {
	status, checks := s.check.Result()
	txs, bundles := s.builder.Waiting()
	body := map[string]any{"transactions": txs, "bundles": bundles}
	if status != http.StatusOK { // a healthy response has only numbers, which existing clients rely on
		body["status"], body["reasons"] = checks.Status, checks.Reasons
	}
	s.writeJSON(w, status, body)
}
