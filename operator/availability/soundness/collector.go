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

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/availability"
)

// Signer is the one authority to sign. The same statement gives the same signature.
type Signer interface {
	Sign(types.Statement) (types.Signature, error)
}

// Store keeps certificates and what is wanted. WantSoundness is ordered before every later durable write; an absent
// certificate is nil without an error.
type Store interface {
	WantSoundness(types.Availability) error
	WantedSoundness(last types.Availability, limit int) ([]types.Availability, error)
	PutSoundness(*types.AvailabilityCert) error
	Soundness(types.Epoch, types.Hash) (*types.AvailabilityCert, error)
}

// Network reaches the operators of an epoch.
type Network interface {
	// Send hands a signature over; it may be lost. It must not block.
	Send(to types.OperatorIndex, m *types.AvailabilityMsg)
	// Fetch sends a request, which the other's Serve answers, and refuses answers of more than limit bytes.
	Fetch(ctx context.Context, e types.Epoch, to types.OperatorIndex, request []byte, limit int) ([]byte, error)
}

// Config is what a Collector is made of. Zero bounds get the defaults.
type Config struct {
	Self       types.Address // this operator; who is in no table only collects
	Domain     types.Domain
	Committees verify.Committees
	Crypto     verify.Crypto
	Signer     Signer
	Store      Store
	Network    Network
	Report     availability.Report // of bad signatures and certificates; may be nil
	Log        zerolog.Logger

	Open       int // wanted payloads in memory, the others wait on disk; default 1024
	Unwanted   int // signatures kept per operator for payloads that are not wanted here; default 32
	Collectors int // operators that each signature is sent to; default 3
	// between two rounds of signing and adding up: more comes meanwhile, and shares packets and pairings;
	// default 100 ms
	Gather time.Duration
	// before a pulled certificate that nobody needs yet is verified, with all others that came meanwhile; default 8 s
	Hold  time.Duration
	Pause time.Duration // before a certificate is pulled, doubled when everybody was asked in vain; default 500 ms
}

func (c Config) withDefaults() Config {
	set(&c.Open, 1024)
	set(&c.Unwanted, 32)
	set(&c.Collectors, 3)
	set(&c.Gather, 100*time.Millisecond)
	set(&c.Hold, 8*time.Second)
	set(&c.Pause, 500*time.Millisecond)
	if c.Report == nil {
		c.Report = func(types.Epoch, types.OperatorIndex, *availability.Refusal) {}
	}
	return c
}

func set[T comparable](field *T, value T) {
	var zero T
	if *field == zero {
		*field = value
	}
}

// maxClosed is how many finished payloads are remembered, so that late signatures open nothing again.
const maxClosed = 4096

// Collector collects the signatures under payloads.
type Collector struct {
	cfg       Config
	certifier *availability.Certifier
	woken     chan struct{} // holds a token when ready is not empty
	adding    sync.Mutex    // held while signatures are added up, so that nobody does it again beside

	mu       sync.Mutex // guards what follows
	open     map[types.Availability]*tally
	ready    []types.Availability // to be signed or added up; each stands here once
	wanted   int                  // open tallies that this node wants
	unwanted map[types.Address][]types.Availability
	closed   map[types.Availability]bool
	order    []types.Availability // of closed, oldest first
	failed   map[target]time.Time // when, within passOver
	loaded   types.Availability   // the disk's list was read up to here
	more     bool                 // the disk wants more than memory has
}

// New makes a collector.
func New(cfg Config) (*Collector, error) {
	cfg = cfg.withDefaults()
	if cfg.Open < 1 || cfg.Unwanted < 1 || cfg.Collectors < 1 || cfg.Gather < 0 || cfg.Hold < 0 || cfg.Pause < 0 {
		return nil, errors.New("soundness: a bound is negative")
	}
	return &Collector{
		cfg: cfg, certifier: availability.NewCertifier(cfg.Domain, cfg.Crypto), woken: make(chan struct{}, 1),
		more: true,
		open: map[types.Availability]*tally{}, unwanted: map[types.Address][]types.Availability{},
		closed: map[types.Availability]bool{}, failed: map[target]time.Time{},
	}, nil
}

// MarkSound says that this node has encoded the payload again and found it sound. It returns once that is noted on
// disk; signing and collecting happen in Run.
func (c *Collector) MarkSound(a types.Availability) error {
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

// Certificate is the soundness certificate of a payload dispersed in an epoch; nil: not yet known. One that waits to be
// added up or verified is so now.
func (c *Collector) Certificate(e types.Epoch, payload types.Hash) (*types.AvailabilityCert, error) {
	a := types.Availability{Epoch: e, Payload: payload}
	if err := c.closeAskedFor(a); err != nil {
		return nil, err
	}
	cert, err := c.cfg.Store.Soundness(e, payload)
	if cert != nil || err != nil {
		return cert, err
	}
	c.mu.Lock()
	var held *unverifiedCert
	if t := c.open[a]; t != nil {
		held = t.unverified
	}
	c.mu.Unlock()
	if held == nil {
		return nil, nil
	}
	if err := c.prove([]*unverifiedCert{held}); err != nil {
		return nil, err
	}
	return c.cfg.Store.Soundness(e, payload)
}

// Add takes an operator's signature that came over that operator's own link. It costs no pairing: a sum of blocking
// weight is verified in Run. An error is a *availability.Refusal.
func (c *Collector) Add(from types.Address, m *types.AvailabilityMsg) error {
	com, ok := c.cfg.Committees.Committee(m.Body.Epoch)
	if !ok {
		return nil // of an epoch that this node does not know yet: it is pulled later
	}
	if i, ok := com.Index(from); !ok || i != m.Signer {
		return &availability.Refusal{Reason: availability.WrongSigner,
			Err: fmt.Errorf("signature of operator %d of epoch %d sent by %s", m.Signer, m.Body.Epoch, from)}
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
		c.makeRoom(from)
		if t = c.open[m.Body]; t == nil {
			t = newTally()
			c.open[m.Body] = t
		}
		c.unwanted[from] = append(c.unwanted[from], m.Body)
		t.from[m.Signer] = from
	}
	return c.put(com, m.Body, t, m.Signer, m.Sig)
}

// makeRoom forgets the operator's oldest signature for a payload that is not wanted here, when it has too many. The
// caller holds mu.
func (c *Collector) makeRoom(from types.Address) {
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

// put adds a signature and has the tally added up once it is heavy enough. The caller holds mu.
func (c *Collector) put(com verify.Committee, a types.Availability, t *tally, i types.OperatorIndex,
	sig types.Signature) error {
	weight, err := com.Weight(types.NewBitmap(i))
	if err != nil {
		return &availability.Refusal{Reason: availability.WrongSigner, Err: err}
	}
	if t.add(i, sig, weight); c.addsUp(com, a, t) {
		c.queue(a, t)
	}
	return nil
}

// want opens a wanted tally, or leaves it on disk when memory is full of better ones. The caller holds mu.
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

// evict sends the wanted tally that was pulled in vain most often back to the disk: those nobody was asked for yet come
// first. The caller holds mu.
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

// Run works until ctx ends. Any other error is the disk's.
func (c *Collector) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return c.work(ctx) })
	group.Go(func() error { return c.pull(ctx) })
	return group.Wait()
}

// work goes in rounds, at most one in a Gather: it signs what is ready, and adds up what had blocking weight in the
// round before.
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
			if err := c.closeHeavy(some); err != nil {
				return err
			}
		}
		heavy = c.signReady(ctx)
		if err := clock.Sleep(ctx, c.cfg.Gather); err != nil {
			return err
		}
	}
}

// signReady gives the payloads that are to be added up. Signatures are sent together, so that they share packets.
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
