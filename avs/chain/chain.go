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
)

// Errors to branch on. ErrUnavailable is temporary; ErrConflict means that Ethereum's finality, or a quorum of
// providers, cannot be trusted.
var (
	ErrUnavailable = errors.New("too few Ethereum RPCs agree")
	ErrConflict    = errors.New("finalized Ethereum history changed")
)

// Chain is Ethereum as a quorum of endpoints sees it.
type Chain struct {
	cfg       Config
	endpoints []*endpoint

	mu   sync.Mutex // guards last and path
	last types.L1Ref
	path string // of the position file; empty: none

	writing sync.Mutex // guards written
	written uint64     // number in the position file

	seen      headers
	multicall atomic.Int32 // what is known of Multicall3

	lateAnswers sync.WaitGroup // of answers that came after the decision
	closing     chan struct{}
	once        sync.Once
}

// Status is what is thought of one endpoint.
type Status struct {
	Endpoint  string // without secrets
	Live      bool
	Reason    string      // why it is dropped
	Finalized types.L1Ref // its last good answer
}

// New checks the configuration; it does not dial.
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

// ChainID is the configured one, which every live endpoint has confirmed.
func (c *Chain) ChainID() uint64 { return c.cfg.ChainID }

// Close ends the connections. It may be called more than once.
func (c *Chain) Close() {
	c.once.Do(func() { close(c.closing) })
	c.lateAnswers.Wait()
	for _, e := range c.endpoints {
		e.Close()
	}
}

// Endpoints reports on all endpoints in the configured order.
func (c *Chain) Endpoints() []Status {
	out := make([]Status, len(c.endpoints))
	for i, e := range c.endpoints {
		out[i] = e.status()
	}
	return out
}

// Trust sets the finalized block to continue from, e.g. the last one persisted before a restart. Later ones must
// descend from it.
func (c *Chain) Trust(ref types.L1Ref) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if ref.Number >= c.last.Number {
		c.last = ref
	}
}

// Finalized is the highest block that a quorum of endpoints calls finalized. It never goes back.
func (c *Chain) Finalized(ctx context.Context) (types.L1Ref, error) {
	c.mu.Lock()
	last := c.last
	c.mu.Unlock()
	refs, err := c.finalizedOfEach(ctx)
	if err != nil {
		return types.L1Ref{}, err
	}
	ref, err := c.agreed(ctx, refs, last)
	if err != nil {
		return types.L1Ref{}, err
	}
	c.mu.Lock()
	if ref.Number > c.last.Number || c.last == (types.L1Ref{}) {
		c.last = ref
	}
	last = c.last
	c.mu.Unlock()
	c.savePosition(last)
	return last, nil
}

// finalizedAnswer is what one endpoint says.
type finalizedAnswer struct {
	from *endpoint
	ref  types.L1Ref
	err  error
}

// finalizedOfEach asks all endpoints that are due. The ones that fail are dropped.
func (c *Chain) finalizedOfEach(ctx context.Context) ([]finalizedAnswer, error) {
	got := c.askEach(ctx, c.dueEndpoints(), func(ctx context.Context, e *endpoint) (types.L1Ref, error) {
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

// agreed finds the highest number that a quorum has finalized and checks that a quorum names the same hash there.
func (c *Chain) agreed(ctx context.Context, got []finalizedAnswer, last types.L1Ref) (types.L1Ref, error) {
	slices.SortFunc(got, func(a, b finalizedAnswer) int { return compareNumbers(b.ref.Number, a.ref.Number) })
	number := got[c.cfg.Quorum-1].ref.Number
	compared := fmt.Sprintf("others %d", number)
	if last.Number > number {
		number = last.Number
		compared = fmt.Sprintf("%d was final before%s", number, c.removePositionAdvice())
	}
	var ahead []*endpoint
	for _, o := range got {
		switch {
		case o.ref.Number >= number:
			ahead = append(ahead, o.from)
		case number-o.ref.Number > c.cfg.MaxLag:
			c.drop(o.from, fmt.Sprintf("it lags: finalized block %d, %s", o.ref.Number, compared))
		}
	}
	if len(ahead) < c.cfg.Quorum { // all are behind what was seen before: nothing new
		return last, nil
	}
	at, agreed := same(got, number)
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
		if o.from.isDue(now) { // whoever was dropped just now is not
			c.restore(o.from, o.ref)
		}
	}
	return at, nil
}

// same reports that everybody has named this very block already, as a rule: then nobody needs to be asked for its hash.
func same(got []finalizedAnswer, number uint64) (types.L1Ref, bool) {
	for _, o := range got {
		if o.ref != got[0].ref || o.ref.Number != number {
			return types.L1Ref{}, false
		}
	}
	return got[0].ref, true
}

// hashAt asks for the block of a number and drops those that contradict a quorum.
func (c *Chain) hashAt(ctx context.Context, from []*endpoint, number uint64) (types.L1Ref, error) {
	got := c.askEach(ctx, from, func(ctx context.Context, e *endpoint) (types.L1Ref, error) {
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
		if n < c.cfg.Quorum || 2*n <= len(got) { // a configured quorum may be no majority; a tie decides nothing
			continue
		}
		for _, o := range got {
			if o.ref != ref {
				c.drop(o.from, fmt.Sprintf("it lies: block %d is %s there, %s elsewhere", number, o.ref.Hash, ref.Hash))
			}
		}
		return ref, nil
	}
	return types.L1Ref{},
		fmt.Errorf("%w on the hash of block %d: %d hashes from %d RPCs; replace the wrong one, or add another provider",
			ErrUnavailable, number, len(votes), len(got))
}

// askEach puts one question to several endpoints at once, each under the request timeout.
func (c *Chain) askEach(ctx context.Context, from []*endpoint,
	question func(context.Context, *endpoint) (types.L1Ref, error)) []finalizedAnswer {
	ctx, cancel := context.WithTimeout(ctx, c.cfg.Timeout)
	defer cancel()
	out := make([]finalizedAnswer, len(from))
	var all sync.WaitGroup
	for i, e := range from {
		all.Go(func() {
			ref, err := question(ctx, e)
			out[i] = finalizedAnswer{e, ref, err}
		})
	}
	all.Wait()
	return out
}

// keepGood drops the endpoints that gave no answer, but for those that limit requests, and returns the others' answers.
func (c *Chain) keepGood(got []finalizedAnswer) []finalizedAnswer {
	good := make([]finalizedAnswer, 0, len(got))
	for _, o := range got {
		switch {
		case o.err == nil:
			good = append(good, o)
		case !isBusy(o.err):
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

func (c *Chain) drop(e *endpoint, reason string) { c.dropFor(e, reason, retryFirst) }

// fail drops who gave no answer. One that was silent is left alone for longer, because everybody waits for it.
func (c *Chain) fail(e *endpoint, err error) {
	pause := retryFirst
	if errors.Is(err, context.DeadlineExceeded) {
		pause = min(patience(c.cfg.Timeout), retryLast)
	}
	c.dropFor(e, err.Error(), pause)
}

func (c *Chain) dropFor(e *endpoint, reason string, least time.Duration) {
	if e.drop(reason, c.cfg.Now(), least) {
		c.cfg.Log.Warn().Str("endpoint", e.Name()).Str("reason", reason).Msg("ethereum rpc dropped")
	}
}

func (c *Chain) restore(e *endpoint, final types.L1Ref) {
	if e.restore(final) {
		c.cfg.Log.Info().Str("endpoint", e.Name()).Uint64("finalized", final.Number).Msg("ethereum rpc is back")
	}
}

// unavailableBecause is unavailable, with the words of those who limit requests.
func (c *Chain) unavailableBecause(got []finalizedAnswer, have int) error {
	err := c.unavailable(have)
	for _, o := range got {
		if isBusy(o.err) {
			err = fmt.Errorf("%w\n  %s: %w", err, o.from.Name(), o.err)
		}
	}
	return err
}

// unavailable names every endpoint that is missing and why.
func (c *Chain) unavailable(have int) error {
	err := fmt.Errorf("%w: %d of %d answer and %d are needed; check the URLs, or add another provider", ErrUnavailable,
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
