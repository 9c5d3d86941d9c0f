package altda

import (
	"fmt"
	"hash/maphash"
	"maps"
	"net/netip"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/internal/health"
)

// stuckAfter is the number of consecutive unsuccessful puts that shows that a client cannot make progress. op-batcher
// retries an input forever, whereas a single invalid or interrupted request says nothing about the chain.
const stuckAfter = 3

// Limits on the record of inputs that could not be stored.
const (
	maxRetried     = 64
	retryRetention = 10 * time.Minute
)

var inputSeed = maphash.MakeSeed()

func hashOf(input []byte) uint64 { return maphash.Bytes(inputSeed, input) }

// retried records the unsuccessful puts of one input. Clients often share an IP address, so only the input shows that
// one of them is stuck while others succeed.
type retried struct {
	failures  int
	last      time.Time
	overtaken bool   // whether another input has been stored since the first failure
	problem   string // set if the input keeps failing even after that
}

// attempt is one request to store an input (a put).
type attempt struct {
	client netip.Prefix
	input  uint64 // a hash
}

// puts records the outcomes of puts for the health check. It is safe for concurrent use.
type puts struct {
	mu        sync.Mutex          // guards the fields below
	active    map[*attempt]any    // bounded by max_requests
	retried   map[uint64]*retried // by the input's hash
	rejected  int                 // the number of recent rejections since the last success
	rejection time.Time           // when the last of them happened
	problem   string              // why inputs are not being stored; empty after a success
	observed  time.Time           // when the problem last occurred
}

// begin registers an attempt until the caller calls end. It reports whether the client has a put of a different input
// in progress. The same input does not count, because a retry can arrive before the server notices a disconnect.
func (p *puts) begin(client netip.Prefix, input []byte) (a *attempt, overlaps bool) {
	a = &attempt{client, hashOf(input)}
	p.mu.Lock()
	defer p.mu.Unlock()
	for other := range p.active {
		overlaps = overlaps || other.client == a.client && other.input != a.input
	}
	if p.active == nil {
		p.active = map[*attempt]any{}
	}
	p.active[a] = nil
	return a, overlaps
}

func (p *puts) end(a *attempt) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.active, a)
}

func (p *puts) recordSuccess(input uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.rejected, p.problem = 0, ""
	delete(p.retried, input)
	for _, r := range p.retried {
		r.overtaken = true
	}
}

// countFailure reports whether an input has now failed stuckAfter times or more. The caller must hold mu.
func (p *puts) countFailure(input uint64, problem string, now time.Time) (stuck bool) {
	maps.DeleteFunc(p.retried, func(_ uint64, r *retried) bool { return now.Sub(r.last) > retryRetention })
	r := p.retried[input]
	if r == nil {
		if p.retried == nil || len(p.retried) == maxRetried {
			p.retried = map[uint64]*retried{} // A stuck client soon adds its input again.
		}
		r = &retried{}
		p.retried[input] = r
	}
	r.failures, r.last = r.failures+1, now
	if stuck = r.failures >= stuckAfter; stuck && r.overtaken {
		r.problem = problem
	}
	return stuck
}

// recordFailure records that the network did not store an input in time.
func (p *puts) recordFailure(input uint64, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.problem, p.observed = "the last input could not be stored; check the log", now
	p.countFailure(input, "one input could not be stored in several attempts; check the log", now)
}

// recordRejection records a put that no retry can fix. The reason becomes public.
func (p *puts) recordRejection(input uint64, reason error, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if now.Sub(p.rejection) > health.ChainTimeout {
		p.rejected = 0
	}
	p.rejection = now
	p.countFailure(input, fmt.Sprintf("one input was rejected several times: %v", reason), now)
	if p.rejected++; p.rejected >= stuckAfter {
		p.problem, p.observed = fmt.Sprintf("the last %d inputs were rejected: %v", p.rejected, reason), now
	}
}

// recordDisconnect records that a client did not wait for the result. That is only a problem if the client keeps
// retrying the same input.
func (p *puts) recordDisconnect(input uint64, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	const problem = "a client keeps disconnecting before its input is stored; check the operators, and set " +
		"op-batcher's --altda.put-timeout to 0"
	if p.countFailure(input, problem, now) {
		p.problem, p.observed = problem, now
	}
}

// problems reports a problem only for a while, because a load balancer sends no further puts to an unhealthy server.
func (p *puts) problems(now time.Time) []health.Problem {
	p.mu.Lock()
	defer p.mu.Unlock()
	problem, observed := p.problem, p.observed
	for _, r := range p.retried {
		if r.problem != "" && (problem == "" || r.last.After(observed)) {
			problem, observed = r.problem, r.last
		}
	}
	if problem == "" || now.Sub(observed) >= health.ChainTimeout {
		return nil
	}
	return []health.Problem{{Reason: "put", Detail: problem}}
}
