package client

import (
	"cmp"
	"context"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/internal/failover"
)

// slowNodePenalty is how long a node that exceeded the client's timeout is only used if the others fail.
const slowNodePenalty = 10 * time.Minute

// nodeLoad divides concurrent downloads among the nodes, so that the uplink of one node does not limit a reader. The
// zero value is ready to use.
type nodeLoad struct {
	mu     sync.Mutex // guards the fields below
	active map[nodeURL]int
	slowAt map[nodeURL]time.Time
}

// spread tries the nodes until request succeeds, starting with the one that has the fewest requests in progress.
func (l *nodeLoad) spread(ctx context.Context, c *Client, request nodeRequest) error {
	nodes := l.begin(c.group.Ordered())
	_, err := failover.FirstOf(ctx, c.group, nodes, func(ctx context.Context, base nodeURL) (struct{}, error) {
		began := time.Now()
		err := request(ctx, base)
		if time.Since(began) >= c.timeout {
			l.mu.Lock()
			defer l.mu.Unlock()
			l.slowAt[base] = time.Now()
		}
		return struct{}{}, err
	})
	l.mu.Lock()
	defer l.mu.Unlock()
	l.active[nodes[0].Endpoint]--
	return err
}

// begin sorts nodes by their load, and counts a request for the first one.
func (l *nodeLoad) begin(nodes []*failover.Member[nodeURL]) []*failover.Member[nodeURL] {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.active == nil {
		l.active, l.slowAt = map[nodeURL]int{}, map[nodeURL]time.Time{}
	}
	load := func(m *failover.Member[nodeURL]) int {
		if time.Since(l.slowAt[m.Endpoint]) < slowNodePenalty {
			return math.MaxInt
		}
		return l.active[m.Endpoint]
	}
	slices.SortStableFunc(nodes, func(a, b *failover.Member[nodeURL]) int { return cmp.Compare(load(a), load(b)) })
	l.active[nodes[0].Endpoint]++
	return nodes
}
