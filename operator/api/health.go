package api

import (
	"net/http"
	"slices"

	"github.com/espresso-avs/espresso/client/schema"
)

// needed by rollups: a node that does not sign serves them as well as one that does.
var needed = []string{"network", "protocol", "ethereum", "database"}

// healthz says whether every service is up, and why not.
func (s *Server) healthz(w http.ResponseWriter, r *http.Request) {
	s.checks(w, r, func(Service) bool { return true })
}

// readyz says whether the node can serve rollups, and why not.
func (s *Server) readyz(w http.ResponseWriter, r *http.Request) {
	s.checks(w, r, func(v Service) bool { return slices.Contains(needed, v.ID) && !v.Advisory })
}

func (s *Server) checks(w http.ResponseWriter, r *http.Request, counts func(Service) bool) {
	status, body := http.StatusOK, schema.Checks{Status: "ok", Reasons: reasonsOf(s.node.Status(), counts)}
	if len(body.Reasons) > 0 {
		status, body.Status = http.StatusServiceUnavailable, "unavailable"
	}
	w.Header().Set("Cache-Control", "no-store")
	if err := writeJSON(w, status, body); err != nil {
		s.writeError(w, r, err)
	}
}

// reasonsOf are those for which a service that counts is not up.
func reasonsOf(n Status, counts func(Service) bool) []schema.CheckReason {
	out := []schema.CheckReason{}
	for _, v := range n.Services {
		if v.Status != Up && counts(v) {
			out = append(out, schema.CheckReason{Reason: v.ID, Detail: v.Reason})
		}
	}
	return out
}
