package client

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/failover"
)

const (
	// slowNodePenalty is how long a node that exceeded the client's timeout, or that another node has overtaken, is
	// only used if the others fail.
	slowNodePenalty = 10 * time.Minute
	// hedgeDelay is how long a download runs before a second node may get the same request.
	hedgeDelay = 2 * time.Second
)

var errOvertaken = errors.New("another node responded first")

// nodeLoad divides concurrent downloads among the nodes, so that the uplink of one node does not limit a reader. The
// zero value is ready to use.
type nodeLoad struct {
	mu      sync.Mutex // guards the fields below
	active  map[nodeURL]int
	slowAt  map[nodeURL]time.Time
	hedging bool // Only one download is repeated at a time, because that wastes bandwidth if the reader's link is slow.
	hedges  int
}

// spread tries the nodes until request succeeds, starting with the one that has the fewest requests in progress. If
// hedge is true, it also sends a slow request to a second node, so request must be safe for concurrent use.
func spread[R any](ctx context.Context, l *nodeLoad, c *Client, hedge bool,
	request failover.Request[nodeURL, R]) (R, error) {
	nodes := l.begin(c.group.Ordered())
	defer l.update(func() { l.active[nodes[0].Endpoint]-- })
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var second sync.WaitGroup
	var faster R
	if hedge && len(nodes) > 1 {
		second.Go(func() {
			if l.hedge(ctx, nodes[1:], func(ctx context.Context, base nodeURL) (err error) {
				faster, err = request(ctx, base)
				return err
			}) {
				cancel(errOvertaken)
			}
		})
	}
	got, err := failover.FirstOf(ctx, c.group, nodes, func(ctx context.Context, base nodeURL) (R, error) {
		began := time.Now()
		got, err := request(ctx, base)
		if time.Since(began) >= c.timeout || errors.Is(context.Cause(ctx), errOvertaken) {
			l.update(func() { l.slowAt[base] = time.Now() })
		}
		return got, err
	})
	cancel(nil)
	if second.Wait(); errors.Is(context.Cause(ctx), errOvertaken) {
		return faster, nil
	}
	return got, err
}

// hedge sends a request to one of the nodes after hedgeDelay, and reports whether it succeeded. The nodes take turns,
// so that faulty ones cannot get every request. It does nothing if another such request is in progress.
func (l *nodeLoad) hedge(ctx context.Context, nodes []*failover.Member[nodeURL], request nodeRequest) bool {
	if clock.Sleep(ctx, hedgeDelay) != nil {
		return false
	}
	var base nodeURL
	l.update(func() {
		if !l.hedging {
			base, l.hedging, l.hedges = nodes[l.hedges%len(nodes)].Endpoint, true, l.hedges+1
		}
	})
	if base == "" {
		return false
	}
	err := request(ctx, base)
	l.update(func() {
		if l.hedging = false; err == nil {
			delete(l.slowAt, base)
		}
	})
	return err == nil
}

func (l *nodeLoad) update(change func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	change()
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
