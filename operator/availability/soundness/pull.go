package soundness

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/operator/availability"
)

const (
	pulls          = 4                // concurrent requests
	requestTimeout = 10 * time.Second // timeout for one request
	maxDoubling    = 7                // the backoff is at most 2^maxDoubling times Config.Pause
)

var errSignature = errors.New("invalid signature")

// target is one operator of one epoch.
type target struct {
	epoch types.Epoch
	index types.OperatorIndex
}

// pull periodically fetches the missing certificates of payloads that this node has verified.
func (c *Collector) pull(ctx context.Context) error {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-timer.C:
		}
		if err := c.refill(); err != nil {
			return err
		}
		if err := c.round(ctx, c.due()); err != nil {
			return err
		}
		if err := c.prove(c.dueCertificates()); err != nil {
			return err
		}
		timer.Reset(max(c.cfg.Pause/2, time.Millisecond))
	}
}

// refill loads payloads that still need a certificate from disk, if there is space in memory. After a restart, it
// eventually loads all of them.
func (c *Collector) refill() error {
	c.mu.Lock()
	last, room := c.loaded, c.cfg.Open/2-c.wanted
	if !c.more || room <= 0 || c.isFetchingReopened() {
		c.mu.Unlock()
		return nil
	}
	if last == (types.Availability{}) {
		c.more = false // A new pass over the store's list begins. Any later eviction sets more again.
	}
	c.mu.Unlock()
	list, err := c.cfg.Store.WantedSoundness(last, room)
	if err != nil {
		return err
	}
	count, opened := c.reopenOne(list)
	c.mu.Lock()
	defer c.mu.Unlock()
	if opened >= 0 {
		c.reopened, c.reopenedEpoch = time.Now(), list[opened].Epoch
	}
	for _, a := range list[:count] {
		if _, ok := c.cfg.Committees.Committee(a.Epoch); ok && c.Expects(a.Epoch) {
			c.want(a)
		}
		c.loaded = a
	}
	if count == len(list) && count < room {
		c.loaded = types.Availability{}
	} else {
		c.more = true
	}
	return nil
}

// reopenOne reopens the first closed epoch in a list that is ordered by epoch. It returns the number of entries before
// the second closed epoch, which has to wait because only a few past epochs can be open at once. It also
// returns the index of an entry of the reopened epoch, or -1.
func (c *Collector) reopenOne(list []types.Availability) (count, opened int) {
	opened = -1
	for i, a := range list {
		if c.cfg.Reopen == nil || i > 0 && a.Epoch == list[i-1].Epoch {
			continue
		}
		if _, ok := c.cfg.Committees.Committee(a.Epoch); ok {
			continue
		}
		if opened >= 0 {
			return i, opened
		}
		if c.cfg.Reopen(a.Epoch) {
			opened = i
		}
	}
	return len(list), opened
}

// isFetchingReopened reports whether certificates of the epoch that was reopened last are still missing, for at most
// Config.Hold. Reopening the next epoch could close it. The caller holds mu.
func (c *Collector) isFetchingReopened() bool {
	if time.Since(c.reopened) >= c.cfg.Hold {
		return false
	}
	for a, t := range c.open {
		if t.wanted && a.Epoch == c.reopenedEpoch {
			return true
		}
	}
	return false
}

// due returns the payloads that are due for a fetch, grouped by the operator to contact.
func (c *Collector) due() map[target][]types.Availability {
	out, now := map[target][]types.Availability{}, time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.failed, func(_ target, at time.Time) bool { return now.Sub(at) > skipFailedFor })
	for a, t := range c.open {
		if !t.wanted {
			continue
		}
		com, ok := c.cfg.Committees.Committee(a.Epoch)
		if !ok || !c.Expects(a.Epoch) { // the epoch is closed or has new hubs, so only leave the entry on disk
			delete(c.open, a)
			c.wanted--
			c.more = c.more || c.cfg.Reopen != nil
			continue
		}
		if t.unverified != nil || t.next.After(now) {
			continue
		}
		self, member := com.Index(c.cfg.Self)
		if member && !t.signed || t.weight >= com.Blocking() {
			c.queue(a, t)
		}
		to, ok := c.next(com, a, t, self, member)
		n := signersOf(com).count
		all := min(c.cfg.Collectors, n) + n
		t.next = now.Add(backoff.Delay(c.cfg.Pause, c.cfg.Pause<<maxDoubling, t.tries/all))
		if at := (target{a.Epoch, to}); ok && len(out[at]) < maxBatch {
			out[at] = append(out[at], a)
		}
	}
	return out
}

// next returns the next operator to ask for a payload's certificate. It first tries the operators that collect the
// payload's signatures, and then all operators in turn, starting after this node. In the second phase, it skips
// operators whose signature it already has. The caller holds mu.
func (c *Collector) next(com verify.Committee, a types.Availability, t *tally, self types.OperatorIndex,
	member bool) (types.OperatorIndex, bool) {
	all := signersOf(com)
	n, collectors := all.count, min(c.cfg.Collectors, all.count)
	for range collectors + n {
		k := t.tries % (collectors + n)
		t.tries++
		to := all.at(int(self) + 1 + k - collectors + n)
		if k < collectors {
			to = collector(com, a, k)
		}
		_, failed := c.failed[target{a.Epoch, to}]
		if member && to == self || t.tries <= steady && failed || k >= collectors && t.has(to) {
			continue
		}
		return to, true
	}
	return 0, false
}

// round sends one request to each target and processes the responses.
func (c *Collector) round(ctx context.Context, requests map[target][]types.Availability) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(pulls)
	for at, list := range requests {
		group.Go(func() error {
			com, ok := c.cfg.Committees.Committee(at.epoch)
			if !ok {
				return nil
			}
			err := c.fetch(ctx, com, at, list)
			var refusal *availability.Refusal
			if errors.As(err, &refusal) {
				c.noteFailure(at)
				c.cfg.Report(at.epoch, at.index, refusal)
				return nil
			}
			return err
		})
	}
	return group.Wait()
}

// fetch requests certificates from one operator. It returns a *availability.Refusal for an invalid response, and nil if
// the operator is unreachable.
func (c *Collector) fetch(ctx context.Context, com verify.Committee, at target, list []types.Availability) error {
	reqCtx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	raw, err := c.cfg.Network.Fetch(reqCtx, at.epoch, at.index, encodeRequest(list), responseLimit(len(list)))
	if err != nil {
		c.noteFailure(at)
		return nil //nolint:nilerr // the next round tries another operator
	}
	responses, err := decodeResponse(raw, list)
	if err != nil {
		return &availability.Refusal{Reason: availability.Malformed, Err: err}
	}
	for i, a := range responses {
		switch {
		case a.cert != nil:
			weight, err := com.Weight(a.cert.Signers)
			if err != nil || weight < com.Blocking() {
				return &availability.Refusal{Reason: availability.BadSignature,
					Err: fmt.Errorf("certificate of weight %d, want %d: %w", weight, com.Blocking(), errSignature)}
			}
			c.holdCertificate(&unverifiedCert{a.cert, at, time.Now()})
		case a.sig != nil:
			c.addSignature(com, list[i], at.index, *a.sig)
		}
	}
	return nil
}

// addSignature adds a signature that was fetched from its signer.
func (c *Collector) addSignature(com verify.Committee, a types.Availability, from types.OperatorIndex,
	sig types.Signature) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if t := c.open[a]; t != nil && t.wanted {
		_ = c.put(com, a, t, from, sig) // cannot fail, because from is an index in the stake table
	}
}
