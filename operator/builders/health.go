package builders

import (
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
)

// SetHealthCheck makes /healthz return 503 while check returns problems. Call it before Run.
func (s *Server) SetHealthCheck(check func() []schema.CheckReason) { s.check = check }

// healthz responds with the result of the health check and the size of the pool.
func (s *Server) healthz(w http.ResponseWriter, r *http.Request) {
	status, checks := s.check.WithDisk(r.Context()).Result()
	pool, _ := diskwatch.Await(r.Context(), func() (n [2]int) { // The reasons report a stalled disk.
		n[0], n[1] = s.builder.Waiting()
		return n
	})
	body := map[string]any{"transactions": pool[0], "bundles": pool[1]}
	if status != http.StatusOK { // a healthy response has only numbers, which existing clients rely on
		body["status"], body["reasons"] = checks.Status, checks.Reasons
	}
	s.writeJSON(w, status, body)
}
