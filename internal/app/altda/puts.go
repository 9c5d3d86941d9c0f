package altda

import (
	"fmt"
	"hash/maphash"
	"net/netip"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/internal/health"
)

// stuckAfter is the number of consecutive unsuccessful puts that shows that a client cannot make progress. op-batcher
// retries an input forever, whereas a single invalid or interrupted request says nothing about the chain.
const stuckAfter = 3

var inputSeed = maphash.MakeSeed()

// attempt is one request to store an input (a put).
type attempt struct {
	client netip.Prefix
	input  uint64 // a hash
}

// puts records the outcomes of puts for the health check. It is safe for concurrent use.
type puts struct {
	mu        sync.Mutex       // guards the fields below
	active    map[*attempt]any // bounded by max_requests
	abandoned attempt          // the last attempt whose client disconnected
	repeats   int              // how often that has happened to the same input since the last success
	rejected  int              // the number of recent rejections since the last success
	rejection time.Time        // when the last of them happened
	problem   string           // why inputs are not being stored; empty after a success
	observed  time.Time        // when the problem last occurred
}

// begin registers an attempt until the caller calls end. It reports whether the client has a put of a different input
// in progress. The same input does not count, because a retry can arrive before the server notices a disconnect.
func (p *puts) begin(client netip.Prefix, input []byte) (a *attempt, overlaps bool) {
	a = &attempt{client, maphash.Bytes(inputSeed, input)}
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

func (p *puts) recordSuccess() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.repeats, p.rejected, p.problem = 0, 0, ""
}

// recordFailure records that the network did not store an input in time.
func (p *puts) recordFailure(now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.problem, p.observed = "the last input could not be stored; check the log", now
}

// recordRejection records a put that no retry can fix. The reason becomes public.
func (p *puts) recordRejection(reason error, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if now.Sub(p.rejection) > health.ChainTimeout {
		p.rejected = 0
	}
	p.rejection = now
	if p.rejected++; p.rejected >= stuckAfter {
		p.problem, p.observed = fmt.Sprintf("the last %d inputs were rejected: %v", p.rejected, reason), now
	}
}

// recordDisconnect records that a client did not wait for the result. That is only a problem if the client keeps
// retrying the same input.
func (p *puts) recordDisconnect(a *attempt, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.abandoned != *a {
		p.abandoned, p.repeats = *a, 0
	}
	if p.repeats++; p.repeats >= stuckAfter {
		p.problem, p.observed = fmt.Sprintf("a client disconnected %d times before the same input was stored; "+
			"check the operators, and set op-batcher's --altda.put-timeout to 0", p.repeats), now
	}
}

// problems reports a problem only for a while, because a load balancer sends no further puts to an unhealthy server.
func (p *puts) problems(now time.Time) []health.Problem {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.problem == "" || now.Sub(p.observed) >= health.ChainTimeout {
		return nil
	}
	return []health.Problem{{Reason: "put", Detail: p.problem}}
}
