package api

import (
	"net/http"
	"slices"

	"github.com/espresso-avs/espresso/client/schema"
)

// readinessServices are the services that rollups depend on. Signing is not among them, because a node that does not
// sign can still serve rollups. Storage only counts if the disk stalls or fails, and not if stored data is damaged.
var readinessServices = []string{"network", "protocol", "ethereum", "database"}

// healthz reports whether all services are up, with the reasons if they are not.
func (s *Server) healthz(w http.ResponseWriter, r *http.Request) {
	s.checks(w, r, reasonsOf(s.healthStatus(r.Context()), func(Service) bool { return true }))
}

// readyz reports whether the node can serve rollups, with the reasons if it cannot.
func (s *Server) readyz(w http.ResponseWriter, r *http.Request) {
	n, diskFails := s.currentStatus(r.Context())
	s.checks(w, r, reasonsOf(n, func(v Service) bool {
		return slices.Contains(readinessServices, v.ID) && !v.Advisory || diskFails && v.ID == storageService
	}))
}

func (s *Server) checks(w http.ResponseWriter, r *http.Request, reasons []schema.CheckReason) {
	status, body := http.StatusOK, schema.Checks{Status: "ok", Reasons: reasons}
	if len(body.Reasons) > 0 {
		status, body.Status = http.StatusServiceUnavailable, "unavailable"
	}
	w.Header().Set("Cache-Control", "no-store")
	if err := writeJSON(w, status, body); err != nil {
		s.writeError(w, r, err)
	}
}

// reasonsOf returns the reason for each service that is not up and for which counts returns true.
func reasonsOf(n Status, counts func(Service) bool) []schema.CheckReason {
	out := []schema.CheckReason{}
	for _, v := range n.Services {
		if v.Status != Up && counts(v) {
			out = append(out, schema.CheckReason{Reason: v.ID, Detail: v.Reason})
		}
	}
	return out
}
