package api

import (
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
)

// This file implements the EigenLayer Node API (AVS node specification v0.0.1), which operator tools use for
// monitoring.

func (s *Server) eigenNode(*http.Request) (any, error) {
	n := s.node.Status()
	return schema.EigenNode{Name: n.Name, SpecVersion: "v0.0.1", Version: n.Version}, nil
}

// eigenHealth responds without a body, with status 200 if healthy, 206 if partially healthy, and 503 if unhealthy.
func (s *Server) eigenHealth(w http.ResponseWriter, r *http.Request) {
	switch s.healthStatus(r.Context()).Health {
	case Healthy:
		w.WriteHeader(http.StatusOK)
	case PartiallyHealthy:
		w.WriteHeader(http.StatusPartialContent)
	case Unhealthy:
		w.WriteHeader(http.StatusServiceUnavailable)
	default:
		w.WriteHeader(http.StatusServiceUnavailable)
	}
}

// ServeEigenServicesAsObject makes /eigen/node/services return {"services": [...]}, as the specification requires. The
// default is the bare array of earlier releases. Call it before Serve.
func (s *Server) ServeEigenServicesAsObject() { s.servicesAsObject = true }

func (s *Server) eigenServices(r *http.Request) (any, error) {
	services := servicesOf(s.healthStatus(r.Context()))
	if s.servicesAsObject {
		return map[string]any{"services": services}, nil
	}
	return services, nil
}

func servicesOf(n Status) []schema.EigenService {
	out := []schema.EigenService{}
	for _, v := range n.Services {
		out = append(out, schema.EigenService{ID: v.ID, Name: v.Name, Description: v.Description,
			Status: string(v.Status)})
	}
	return out
}

// eigenServiceHealth responds without a body, with status 200 if the service is up, 206 if it is initializing, and 503
// if it is down.
func (s *Server) eigenServiceHealth(w http.ResponseWriter, r *http.Request) {
	for _, v := range s.healthStatus(r.Context()).Services {
		if v.ID != r.PathValue("id") {
			continue
		}
		switch v.Status {
		case Up:
			w.WriteHeader(http.StatusOK)
		case Initializing:
			w.WriteHeader(http.StatusPartialContent)
		case Down:
			w.WriteHeader(http.StatusServiceUnavailable)
		default:
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		return
	}
	s.writeError(w, r, notFound("GET /eigen/node/services lists all services.",
		"no service %q", clip(r.PathValue("id"))))
}
