package cocoa

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// maxClients is the number of client addresses that the rate limiter tracks.
const maxClients = 16_384

type sessionKey struct{}

// withLimits applies the rate limits. An operator with a session has its own limit, so other clients at the same
// address or behind the same proxy cannot use it up.
func (s *Server) withLimits(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		now := s.now()
		if token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer "); ok {
			if acct := s.admission.session(token); acct != nil {
				if !acct.requests.AllowN(now, 1) {
					s.writeError(w, retryAfter(http.StatusTooManyRequests, TooMany, time.Second,
						"rate limit exceeded: %d requests per second per operator", s.cfg.Writers.Requests))
					return
				}
				next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), sessionKey{}, acct)))
				return
			}
		}
		if !s.rates.Allow(httpx.ClientOf(r.RemoteAddr), now) {
			s.writeError(w, retryAfter(http.StatusTooManyRequests, TooMany, time.Second,
				"rate limit exceeded: %d requests per second per address", s.cfg.Readers.Requests))
			return
		}
		next.ServeHTTP(w, r)
	})
}

// bodyRule returns the size limit of a request's body. No body is charged to the budget, because logins are small, and
// uploadSlots limits the memory of the others.
func (s *Server) bodyRule(r *http.Request) httpx.BodyRule {
	switch r.URL.Path {
	case wire.PathSessions:
		return httpx.BodyRule{Limit: wire.MaxJSON}
	case wire.PathProposals:
		return httpx.BodyRule{Limit: types.MaxMessage}
	}
	return httpx.BodyRule{Limit: wire.MaxDocument(s.cfg.MaxPayload)}
}

// rejectBody implements httpx.Rejecter.
func (s *Server) rejectBody(w http.ResponseWriter, _ *http.Request, status int, err error) {
	s.writeError(w, newError(status, Oversize, "%w", err))
}

// writer returns the account of the request's session, or an error if there is none.
func writer(r *http.Request) (*account, *httpError) {
	if acct, ok := r.Context().Value(sessionKey{}).(*account); ok {
		return acct, nil
	}
	return nil, newError(http.StatusUnauthorized, NoSession,
		"no session: sign the challenge at GET /v1/challenge and post it to /v1/sessions")
}
