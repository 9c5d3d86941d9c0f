package soundness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/availability"
)

// Signer signs statements with the operator's BLS key. Signing a statement again gives the same signature.
type Signer interface {
	Sign(types.Statement) (types.Signature, error)
}

// Store stores certificates, and the list of payloads that still need one. A WantSoundness write must reach the disk
// before any later durable write. A missing certificate is returned as nil without an error.
type Store interface {
	WantSoundness(types.Availability) error
	WantedSoundness(last types.Availability, limit int) ([]types.Availability, error)
	PutSoundness(*types.AvailabilityCert) error
	Soundness(types.Epoch, types.Hash) (*types.AvailabilityCert, error)
}

// Network sends messages to the operators of an epoch.
type Network interface {
	// Send sends a signature without guaranteeing delivery. It must not block.
	Send(to types.OperatorIndex, m *types.AvailabilityMsg)
	// Fetch sends a request and returns the response of the peer's Collector.Serve. It rejects responses of more than
	// limit bytes.
	Fetch(ctx context.Context, e types.Epoch, to types.OperatorIndex, request []byte, limit int) ([]byte, error)
}

// Config holds the settings and dependencies of a Collector. Zero limits get their defaults.
type Config struct {
	Self       types.Address // this operator, which only signs if it is in the stake table
	Domain     types.Domain
	Committees verify.Committees
	Crypto     verify.Crypto
	Signer     Signer
	Store      Store
	Network    Network
	Report     availability.Report // called for invalid signatures and certificates, may be nil
	Log        zerolog.Logger
	// Reopen loads a past epoch into Committees again, and reports whether it could. A node that is catching up needs
	// it, because it indexes blocks faster than it fetches their certificates. It may be nil.
	Reopen func(types.Epoch) bool

	// Open is the number of payloads that are tracked in memory while this node has verified them but still needs their
	// certificate (default 1024). Further ones stay on disk.
	Open int
	// Unwanted is the number of signatures that are kept per operator for payloads that this node has not verified yet
	// (default 32).
	Unwanted   int
	Collectors int // number of operators that each signature is sent to (default 3)
	// Gather is the interval between rounds of signing and aggregation (default 100 ms). Work that accumulates
	// meanwhile shares packets and pairings.
	Gather time.Duration
	// Hold is how long a fetched certificate may stay unverified if it is not needed (default 8 s). It is then verified
	// in a batch with the others.
	Hold  time.Duration
	Pause time.Duration // delay before fetching a certificate, doubled after all peers failed (default 500 ms)
}

func (c Config) withDefaults() Config {
	setDefault(&c.Open, 1024)
	setDefault(&c.Unwanted, 32)
	setDefault(&c.Collectors, 3)
	setDefault(&c.Gather, 100*time.Millisecond)
	setDefault(&c.Hold, 8*time.Second)
	setDefault(&c.Pause, 500*time.Millisecond)
	if c.Report == nil {
		c.Report = func(types.Epoch, types.OperatorIndex, *availability.Refusal) {}
	}
	return c
}

func setDefault[T comparable](field *T, value T) {
	var zero T
	if *field == zero {
		*field = value
	}
}

// maxClosed is the number of certified payloads that are remembered, so that late signatures do not reopen them.
const maxClosed = 4096

// Collector collects operators' signatures that a payload is correctly erasure-coded, and aggregates them into
// soundness certificates.
type Collector struct {
	cfg       Config
	certifier *availability.Certifier
	woken     chan struct{} // holds a token when ready is not empty
	// awaited holds a payload whose certificate a reader is waiting for. Further ones are dropped while it is full.
	awaited chan types.Availability
	adding  sync.Mutex // held during aggregation, so that it is not done twice

	mu            sync.Mutex // guards the fields below
	open          map[types.Availability]*tally
	ready         []types.Availability // queue for signing or aggregation, without duplicates
	wanted        int                  // the number of entries in open whose payload this node has verified
	unwanted      map[types.Address][]types.Availability
	closed        map[types.Availability]bool
	order         []types.Availability // the keys of closed, oldest first
	failed        map[target]time.Time // time of each peer's last failure, within skipFailedFor
	hurried       map[target]bool      // the peers to which hurry has a request in progress
	loaded        types.Availability   // the last entry read from the store's list of payloads that need a certificate
	reopenedEpoch types.Epoch          // the past epoch that was last loaded again for payloads on that list
	reopened      time.Time            // when that happened
	more          bool                 // whether that list has payloads that are not in memory
}

// New returns a Collector, or an error if a limit in cfg is negative.
func New(cfg Config) (*Collector, error) {
	cfg = cfg.withDefaults()
	if cfg.Open < 1 || cfg.Unwanted < 1 || cfg.Collectors < 1 || cfg.Gather < 0 || cfg.Hold < 0 || cfg.Pause < 0 {
		return nil, errors.New("soundness: a limit is negative")
	}
	return &Collector{
		cfg: cfg, certifier: availability.NewCertifier(cfg.Domain, cfg.Crypto), woken: make(chan struct{}, 1),
		more: true, awaited: make(chan types.Availability, 1), hurried: map[target]bool{},
		open: map[types.Availability]*tally{}, unwanted: map[types.Address][]types.Availability{},
		closed: map[types.Availability]bool{}, failed: map[target]time.Time{},
	}, nil
}

// MarkSound records that this node has re-encoded a payload and found it correct. It returns once that is written to
// the store. Run then signs the statement and obtains the certificate. It does nothing unless Expects is true.
func (c *Collector) MarkSound(a types.Availability) error {
	if !c.Expects(a.Epoch) {
		return nil
	}
	known, err := c.cfg.Store.Soundness(a.Epoch, a.Payload)
	if err != nil || known != nil {
		return err
	}
	if err := c.cfg.Store.WantSoundness(a); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.want(a)
	return nil
}

// Certificate returns the certificate that a payload is correctly encoded, or nil if there is none yet. If the
// certificate is only waiting to be aggregated or verified, Certificate does that immediately. If a new payload has
// none, a call makes this node request it from a collector in the background.
func (c *Collector) Certificate(e types.Epoch, payload types.Hash) (*types.AvailabilityCert, error) {
	a := types.Availability{Epoch: e, Payload: payload}
	if err := c.aggregateRequested(a); err != nil {
		return nil, err
	}
	cert, err := c.cfg.Store.Soundness(e, payload)
	if cert != nil || err != nil {
		return cert, err
	}
	c.mu.Lock()
	var held *unverifiedCert
	t := c.open[a]
	if t != nil {
		held = t.unverified
	}
	c.mu.Unlock()
	if t == nil {
		return c.cfg.Store.Soundness(e, payload) // It may have been stored since the first read.
	}
	if held == nil {
		select {
		case c.awaited <- a:
		default:
		}
		return nil, nil
	}
	if err := c.prove([]*unverifiedCert{held}); err != nil {
		return nil, err
	}
	return c.cfg.Store.Soundness(e, payload)
}

// Add accepts a signature that the authenticated operator from sent for itself. It does not verify the signature. Run
// verifies the aggregate once more than one third of the stake has signed. Any error is a *availability.Refusal.
func (c *Collector) Add(from types.Address, m *types.AvailabilityMsg) error {
	com, ok := c.cfg.Committees.Committee(m.Body.Epoch)
	if !ok {
		return nil // the epoch is not known yet, so the certificate is fetched later
	}
	if i, ok := com.Index(from); !ok || i != m.Signer {
		return &availability.Refusal{Reason: availability.WrongSigner,
			Err: fmt.Errorf("signature of operator %d of epoch %d sent by %s", m.Signer, m.Body.Epoch, from)}
	}
	if hubs := committee.HubsOf(com); hubs != nil && (!hubs.Has(m.Signer) || !c.Expects(m.Body.Epoch)) {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed[m.Body] {
		return nil
	}
	t := c.open[m.Body]
	if t == nil || !t.wanted {
		if t != nil && t.has(m.Signer) {
			return nil
		}
		c.evictUnwanted(from)
		if t = c.open[m.Body]; t == nil {
			t = newTally()
			c.open[m.Body] = t
		}
		c.unwanted[from] = append(c.unwanted[from], m.Body)
		t.from[m.Signer] = from
	}
	return c.put(com, m.Body, t, m.Signer, m.Sig)
}

// evictUnwanted drops the operator's oldest signatures for payloads that this node has not verified, until the operator
// is below its limit. The caller holds mu.
func (c *Collector) evictUnwanted(from types.Address) {
	list := c.unwanted[from]
	for len(list) >= c.cfg.Unwanted {
		oldest := list[0]
		list = list[1:]
		t := c.open[oldest]
		if t == nil || t.wanted {
			continue
		}
		for i, sender := range t.from {
			if sender == from {
				t.drop(i)
			}
		}
		if len(t.sigs) == 0 {
			delete(c.open, oldest)
		}
	}
	c.unwanted[from] = list
}

// put adds a signature for a payload, and queues the payload's signatures for aggregation once they have enough weight.
// The caller holds mu.
func (c *Collector) put(com verify.Committee, a types.Availability, t *tally, i types.OperatorIndex,
	sig types.Signature) error {
	weight, err := com.Weight(types.NewBitmap(i))
	if err != nil {
		return &availability.Refusal{Reason: availability.WrongSigner, Err: err}
	}
	if t.add(i, sig, weight); c.shouldAggregate(com, a, t) {
		c.queue(a, t)
	}
	return nil
}

// want starts collecting signatures for a payload that this node has verified and needs a certificate for. If memory is
// full and nothing can be evicted, the payload stays on disk for later. The caller holds mu.
func (c *Collector) want(a types.Availability) {
	t := c.open[a]
	if c.closed[a] || t != nil && t.wanted {
		return
	}
	if c.wanted >= c.cfg.Open && !c.evict() {
		c.more = true
		return
	}
	if t == nil {
		t = newTally()
		c.open[a] = t
	}
	t.wanted, t.next = true, time.Now().Add(c.cfg.Pause)
	c.wanted++
	c.queue(a, t)
}

// evict removes from memory the verified payload whose certificate fetches have failed most often, to make space for
// payloads that have not been tried. It returns false if no payload has failed often enough. The caller holds mu.
func (c *Collector) evict() bool {
	var worst types.Availability
	most := 0
	for a, t := range c.open {
		if t.wanted && t.tries > most {
			worst, most = a, t.tries
		}
	}
	if most <= c.cfg.Collectors {
		return false
	}
	delete(c.open, worst)
	c.wanted--
	c.more = true
	return true
}

func (c *Collector) queue(a types.Availability, t *tally) {
	if t.queued {
		return
	}
	t.queued = true
	c.ready = append(c.ready, a)
	select {
	case c.woken <- struct{}{}:
	default:
	}
}

// Run signs, aggregates and fetches certificates until ctx ends. It returns early only if the store fails.
func (c *Collector) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return c.work(ctx) })
	group.Go(func() error { return c.pull(ctx) })
	group.Go(func() error { return c.hurry(ctx) })
	return group.Wait()
}

// work runs at most one round per Gather interval. A round signs the ready payloads, and aggregates those that had
// enough weight in the previous round.
func (c *Collector) work(ctx context.Context) error {
	var heavy []types.Availability
	for {
		if len(heavy) == 0 {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-c.woken:
			}
		}
		for some := range slices.Chunk(heavy, maxBatch) {
			if err := c.aggregate(some); err != nil {
				return err
			}
		}
		heavy = c.signReady(ctx)
		if err := clock.Sleep(ctx, c.cfg.Gather); err != nil {
			return err
		}
	}
}

// signReady signs the queued payloads, and returns those that are ready for aggregation. It sends the signatures
// together, so that they share packets.
func (c *Collector) signReady(ctx context.Context) (heavy []types.Availability) {
	for some := range slices.Chunk(c.takeReady(), maxBatch) {
		var signed []*types.AvailabilityMsg
		for _, a := range some {
			if ctx.Err() != nil {
				return nil
			}
			m, adds := c.sign(a)
			if m != nil {
				signed = append(signed, m)
			}
			if adds {
				heavy = append(heavy, a)
			}
		}
		for _, m := range signed {
			c.send(m)
		}
	}
	return heavy
}

func (c *Collector) takeReady() (ready []types.Availability) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, a := range c.ready {
		if t := c.open[a]; t != nil && t.queued {
			t.queued, ready = false, append(ready, a)
		}
	}
	c.ready = nil
	return ready
}
