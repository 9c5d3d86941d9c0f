package cocoa

import "net/http"

// Handler returns the relay's HTTP handler, for tests that do not need a socket.
func (s *Server) Handler() http.Handler { return s.handler }
