package soundness

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/clock"
)

const (
	// hurryInterval is the least time between two requests for certificates that a reader is waiting for. It grows with
	// committees of more than steadyUpTo operators, which bounds the requests that all of them send to a collector.
	hurryInterval = 25 * time.Millisecond
	// maxHurried limits the number of those requests that are in progress.
	maxHurried = 16
)

// hurry fetches the certificates for which Certificate has returned nil, without the delay of pull. A node without
// readers therefore sends no additional request. It takes turns among the collectors, so that a faulty one causes
// little delay.
func (c *Collector) hurry(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(maxHurried)
	for turn := 0; ctx.Err() == nil; turn++ {
		select {
		case <-ctx.Done():
		case a := <-c.awaited:
			com, ok := c.cfg.Committees.Committee(a.Epoch)
			if !ok {
				continue
			}
			at, list := c.beginHurried(com, a, turn)
			if len(list) == 0 {
				continue
			}
			group.Go(func() error {
				defer c.endHurried(at)
				return c.round(ctx, map[target][]types.Availability{at: list})
			})
			// The loop checks ctx.
			_ = clock.Sleep(ctx, hurryInterval*time.Duration(max(1, signersOf(com).count/steadyUpTo)))
		}
	}
	if err := group.Wait(); err != nil {
		return err
	}
	return ctx.Err()
}

// beginHurried chooses a collector of a that has not failed and has no such request in progress. It also returns the
// payloads to request, which include the other new ones, because the reader needs those next. The list is empty if no
// request would help.
func (c *Collector) beginHurried(com verify.Committee, a types.Availability, turn int) (target, []types.Availability) {
	c.mu.Lock()
	defer c.mu.Unlock()
	isNew := func(t *tally) bool { return t != nil && t.wanted && t.unverified == nil && t.tries <= c.cfg.Collectors }
	if self, member := com.Index(c.cfg.Self); !isNew(c.open[a]) || member && c.collects(com, a, self) {
		return target{}, nil
	}
	collectors := min(c.cfg.Collectors, com.N())
	for k := range collectors {
		at := target{a.Epoch, collector(com, a, (turn+k)%collectors)}
		if _, failed := c.failed[at]; failed || c.hurried[at] {
			continue
		}
		list := []types.Availability{a}
		for other, t := range c.open {
			if other != a && other.Epoch == a.Epoch && isNew(t) && len(list) < maxBatch &&
				c.collects(com, other, at.index) {
				list = append(list, other)
			}
		}
		c.hurried[at] = true
		return at, list
	}
	return target{}, nil
}

func (c *Collector) endHurried(at target) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.hurried, at)
}

// collects reports whether operator i is sent the signatures for a.
func (c *Collector) collects(com verify.Committee, a types.Availability, i types.OperatorIndex) bool {
	for k := range min(c.cfg.Collectors, com.N()) {
		if collector(com, a, k) == i {
			return true
		}
	}
	return false
}
