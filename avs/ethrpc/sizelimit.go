package ethrpc

import "sync"

// sizeLimit estimates the largest request that an endpoint accepts, in calls per batch or in blocks per log range. It
// learns the limit when a request is rejected and a smaller one is then accepted. It occasionally tries a larger size,
// because subscription plans change and a temporary failure can look like a limit.
type sizeLimit struct {
	mu           sync.Mutex // Guards the fields below.
	limit        uint64     // Zero if no limit is known.
	fullRequests uint64     // Number of accepted requests of exactly that size since the limit last changed.
	probeAfter   uint64     // The limit is doubled once fullRequests reaches this number.
}

// firstProbeAfter is the number of requests at an endpoint's known size limit after which a larger one is first tried.
// The number doubles every time that a limit is confirmed.
const firstProbeAfter = 32

// largestOf returns n, capped at the known limit.
func (s *sizeLimit) largestOf(n uint64) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.limit == 0 {
		return n
	}
	return min(n, s.limit)
}

// accepted records that the endpoint accepted a request of size n. halved is true if it had just rejected a larger one.
func (s *sizeLimit) accepted(n uint64, halved bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case halved && (s.limit == 0 || n < s.limit):
		s.limit, s.fullRequests, s.probeAfter = n, 0, max(firstProbeAfter, 2*s.probeAfter)
	case n == s.limit:
		if s.fullRequests++; s.fullRequests >= s.probeAfter {
			s.limit, s.fullRequests = 2*s.limit, 0
		}
	}
}
