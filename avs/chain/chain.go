package chain

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile/disklock"
)

// Errors that callers can test for. ErrUnavailable is temporary. ErrConflict means that either Ethereum's finality or a
// quorum of the providers has failed.
var (
	ErrUnavailable = errors.New("too few Ethereum RPCs agree")
	ErrConflict    = errors.New("finalized Ethereum history changed")
)

// Chain reads Ethereum through several endpoints, and only accepts responses on which a quorum agrees.
type Chain struct {
	cfg       Config
	endpoints []*endpoint

	mu   sync.Mutex // Guards last and path.
	last types.L1Ref
	path string // The file that stores the last finalized block, or empty if there is none.

	writing disklock.Mutex // Guards written.
	written uint64         // The number of the finalized block that was last written to the file.

	seen      headerCache
	multicall atomic.Int32 // One of multicallUnknown, multicallPresent and multicallAbsent.
	conflict  atomic.Bool  // Set from an ErrConflict until Finalized succeeds again.

	lateResponses sync.WaitGroup // Goroutines that check responses which arrive after a quorum has agreed.
	closing       chan struct{}
	once          sync.Once
}

// Status describes the health of one endpoint.
type Status struct {
	Endpoint  string // The URL, with secrets removed.
	Live      bool
	Reason    string      // Why the endpoint was dropped, if it is not live.
	Finalized types.L1Ref // The finalized block in its last valid response.
}

// New returns a Chain, or an error if the configuration is invalid. It does not connect to the endpoints.
func New(cfg Config) (*Chain, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	c := &Chain{cfg: cfg.withDefaults(), closing: make(chan struct{})}
	c.seen.known = make(map[types.Hash]*gethtypes.Header)
	for _, url := range cfg.URLs {
		e, err := newEndpoint(url, c.cfg.Timeout, c.cfg.Transport, &c.seen)
		if err != nil {
			return nil, err
		}
		e.observeWith(c.cfg)
		c.endpoints = append(c.endpoints, e)
	}
	return c, nil
}

// ChainID returns the configured chain ID. Each endpoint must confirm it before it is used.
func (c *Chain) ChainID() uint64 { return c.cfg.ChainID }

// Close closes all connections. It can be called more than once.
func (c *Chain) Close() {
	c.once.Do(func() { close(c.closing) })
	c.lateResponses.Wait()
	for _, e := range c.endpoints {
		e.Close()
	}
}

// Endpoints returns the status of every endpoint, in the configured order.
func (c *Chain) Endpoints() []Status {
	out := make([]Status, len(c.endpoints))
	for i, e := range c.endpoints {
		out[i] = e.status()
	}
	return out
}

// Trust sets the finalized block to continue from, such as the last one that was stored before a restart. Later
// finalized blocks must descend from it. An older block than the current one is ignored.
func (c *Chain) Trust(ref types.L1Ref) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if ref.Number >= c.last.Number {
		c.last = ref
	}
}

// Finalized returns the highest block that a quorum of endpoints reports as finalized. The result never decreases. The
// error is ErrUnavailable if there is no quorum, and ErrConflict if the block does not descend from the previous one.
func (c *Chain) Finalized(ctx context.Context) (types.L1Ref, error) {
	c.mu.Lock()
	last := c.last
	c.mu.Unlock()
	refs, err := c.finalizedOfEach(ctx)
	if err != nil {
		return types.L1Ref{}, err
	}
	ref, err := c.agreed(ctx, refs, last)
	if err == nil || errors.Is(err, ErrConflict) {
		c.conflict.Store(err != nil)
	}
	if err != nil {
		return types.L1Ref{}, err
	}
	c.mu.Lock()
	if c.last != last && ref.Number > c.last.Number {
		c.mu.Unlock()
		return c.Finalized(ctx) // a concurrent call accepted a block, and ref was not checked against that one
	}
	if ref.Number > c.last.Number || c.last == (types.L1Ref{}) {
		c.last = ref
	}
	last = c.last
	c.mu.Unlock()
	c.savePosition(last)
	return last, nil
}

// blockResponse is one endpoint's response to a request for a block.
type blockResponse struct {
	from *endpoint
	ref  types.L1Ref
	err  error
}

// finalizedOfEach requests the finalized block from all endpoints that are not in a backoff, and drops those that fail.
// If those are no quorum, it also asks the endpoints that have failed. Their backoff only protects callers while other
// endpoints work, and would keep a node from Ethereum for a minute after its own line has returned.
func (c *Chain) finalizedOfEach(ctx context.Context) ([]blockResponse, error) {
	if len(c.dueEndpoints()) < c.cfg.Quorum {
		for _, e := range c.endpoints {
			e.shortenBackoff(c.cfg.Now())
		}
	}
	got := c.queryEach(ctx, c.dueEndpoints(), func(ctx context.Context, e *endpoint) (types.L1Ref, error) {
		return e.header(ctx, c.cfg.ChainID, rpc.FinalizedBlockNumber)
	})
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	good := c.keepGood(got)
	if len(good) < c.cfg.Quorum {
		return nil, c.unavailableBecause(got, len(good))
	}
	return good, nil
}

// agreed returns the highest block that a quorum has finalized, after checking that a quorum agrees on its hash. It
// drops endpoints that lag too far behind.
func (c *Chain) agreed(ctx context.Context, got []blockResponse, last types.L1Ref) (types.L1Ref, error) {
	slices.SortFunc(got, func(a, b blockResponse) int { return compareNumbers(b.ref.Number, a.ref.Number) })
	number := got[c.cfg.Quorum-1].ref.Number
	compared := fmt.Sprintf("other endpoints are at %d", number)
	if last.Number > number {
		number = last.Number
		compared = fmt.Sprintf("%d was already finalized%s", number, c.removePositionAdvice())
	}
	var ahead []*endpoint
	for _, o := range got {
		switch {
		case o.ref.Number >= number:
			ahead = append(ahead, o.from)
		case number-o.ref.Number > c.cfg.MaxLag:
			c.drop(o.from, fmt.Sprintf("the endpoint lags: its finalized block is %d, but %s", o.ref.Number, compared))
		}
	}
	if len(ahead) < c.cfg.Quorum { // Too few endpoints have reached the known finalized block.
		return last, nil
	}
	at, agreed := unanimous(got, number)
	if !agreed {
		var err error
		if at, err = c.hashAt(ctx, ahead, number); err != nil {
			return types.L1Ref{}, err
		}
	}
	if err := c.checkDescent(ctx, ahead, at, last); err != nil {
		return types.L1Ref{}, err
	}
	now := c.cfg.Now()
	for _, o := range got {
		if o.from.isDue(now) { // Skip an endpoint that was just dropped, whose backoff has begun.
			c.restore(o.from, o.ref)
		}
	}
	return at, nil
}

// unanimous reports whether all endpoints returned the same block, with the given number. That is the usual case, and
// saves a request for the block's hash.
func unanimous(got []blockResponse, number uint64) (types.L1Ref, bool) {
	for _, o := range got {
		if o.ref != got[0].ref || o.ref.Number != number {
			return types.L1Ref{}, false
		}
	}
	return got[0].ref, true
}

// hashAt returns the block with the given number on which a quorum agrees, and drops the endpoints that disagree.
func (c *Chain) hashAt(ctx context.Context, from []*endpoint, number uint64) (types.L1Ref, error) {
	got := c.queryEach(ctx, from, func(ctx context.Context, e *endpoint) (types.L1Ref, error) {
		return e.header(ctx, c.cfg.ChainID, rpc.BlockNumber(number))
	})
	if err := ctx.Err(); err != nil {
		return types.L1Ref{}, err
	}
	got = c.keepGood(got)
	votes := make(map[types.L1Ref]int)
	for _, o := range got {
		votes[o.ref]++
	}
	for ref, n := range votes {
		if n < c.cfg.Quorum || 2*n <= len(got) { // The configured quorum may be less than a majority.
			continue
		}
		for _, o := range got {
			if o.ref != ref {
				c.drop(o.from, fmt.Sprintf("the endpoint disagrees with the quorum: its block %d is %s, not %s",
					number, o.ref.Hash, ref.Hash))
			}
		}
		return ref, nil
	}
	return types.L1Ref{},
		fmt.Errorf("%w on the hash of block %d: %d hashes from %d RPCs; replace the faulty endpoint, or add another "+
			"provider",
			ErrUnavailable, number, len(votes), len(got))
}

// queryEach sends a request to several endpoints concurrently, and waits for at most the request timeout.
func (c *Chain) queryEach(ctx context.Context, from []*endpoint,
	request func(context.Context, *endpoint) (types.L1Ref, error)) []blockResponse {
	ctx, cancel := context.WithTimeout(ctx, c.cfg.Timeout)
	defer cancel()
	out := make([]blockResponse, len(from))
	var all sync.WaitGroup
	for i, e := range from {
		all.Go(func() {
			ref, err := request(ctx, e)
			out[i] = blockResponse{e, ref, err}
		})
	}
	all.Wait()
	return out
}

// keepGood returns the successful responses. It drops the endpoints that failed, unless they were only rate limited.
func (c *Chain) keepGood(got []blockResponse) []blockResponse {
	good := make([]blockResponse, 0, len(got))
	for _, o := range got {
		switch {
		case o.err == nil:
			good = append(good, o)
		case !isRateLimited(o.err):
			c.fail(o.from, o.err)
		}
	}
	return good
}

func (c *Chain) dueEndpoints() []*endpoint {
	now := c.cfg.Now()
	var out []*endpoint
	for _, e := range c.endpoints {
		if e.isDue(now) {
			out = append(out, e)
		}
	}
	return out
}

func (c *Chain) drop(e *endpoint, reason string) { c.dropFor(e, reason, firstBackoff) }

// fail drops an endpoint that returned an error. After a timeout the backoff is longer, because each retry of an
// unresponsive endpoint delays the caller.
func (c *Chain) fail(e *endpoint, err error) {
	pause := firstBackoff
	if errors.Is(err, context.DeadlineExceeded) {
		pause = min(totalTimeout(c.cfg.Timeout), maxBackoff)
	}
	c.dropFor(e, err.Error(), pause)
	e.noteFailure(c.cfg.Now())
}

func (c *Chain) dropFor(e *endpoint, reason string, least time.Duration) {
	if e.drop(reason, c.cfg.Now(), least) {
		c.cfg.Log.Warn().Str("endpoint", e.Name()).Str("reason", reason).Msg(
			"temporarily stopped using a faulty Ethereum RPC endpoint")
	}
}

func (c *Chain) restore(e *endpoint, final types.L1Ref) {
	if e.restore(final) {
		c.cfg.Log.Info().Str("endpoint", e.Name()).Uint64("finalized", final.Number).Msg(
			"Ethereum RPC endpoint recovered")
	}
}

// unavailableBecause returns an ErrUnavailable that lists the dropped endpoints, and the errors of those that are rate
// limited.
func (c *Chain) unavailableBecause(got []blockResponse, have int) error {
	err := c.unavailable(have)
	for _, o := range got {
		if isRateLimited(o.err) {
			err = fmt.Errorf("%w\n  %s: %w", err, o.from.Name(), o.err)
		}
	}
	return err
}

// unavailable returns an ErrUnavailable that lists every dropped endpoint and the reason.
func (c *Chain) unavailable(have int) error {
	err := fmt.Errorf("%w: %d of %d responded and %d are needed; check the URLs, or add another provider",
		ErrUnavailable,
		have, len(c.endpoints), c.cfg.Quorum)
	for _, e := range c.endpoints {
		if s := e.status(); !s.Live {
			err = fmt.Errorf("%w\n  %s: %s", err, s.Endpoint, s.Reason)
		}
	}
	return err
}

func compareNumbers(a, b uint64) int {
	switch {
	case a < b:
		return -1
	case a > b:
		return 1
	}
	return 0
}
