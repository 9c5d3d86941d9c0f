package client

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// Signer signs login challenges with the operator's BLS key. Package operator/vault provides one.
type Signer interface {
	Sign(types.Statement) (types.Signature, error)
}

// Config holds the settings and dependencies of a Client. Zero limits get their defaults.
type Config struct {
	Relays []string // relay URLs, in order of preference
	Domain types.Domain
	Signer Signer
	// Self returns this operator's address and an epoch whose stake table contains it. For a read-only node, ok is
	// false.
	Self func() (epoch types.Epoch, operator types.Address, ok bool)

	MaxPayload uint64        // maximum payload size (default savoiardi.MaxPayload)
	Hedge      time.Duration // delay before also trying the next relay (default 100 ms)
	Patience   time.Duration // request timeout, extended by the transfer time at MinSpeed (default 2 s)
	MinSpeed   int64         // minimum transfer rate in bytes per second (default 1 MiB)
	Rest       time.Duration // initial backoff after a failure (default 250 ms)
	RestTo     time.Duration // maximum backoff (default 15 s)
	Silence    time.Duration // a relay's stream is closed if it sends nothing for this long (default 15 s)

	Now func() time.Time
	Log zerolog.Logger
}

func (c *Config) defaults() {
	if c.MaxPayload == 0 {
		c.MaxPayload = savoiardi.MaxPayload
	}
	if c.MinSpeed == 0 {
		c.MinSpeed = 1 << 20
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	for field, value := range map[*time.Duration]time.Duration{
		&c.Hedge: 100 * time.Millisecond, &c.Patience: 2 * time.Second, &c.Rest: 250 * time.Millisecond,
		&c.RestTo:  15 * time.Second,
		&c.Silence: 15 * time.Second,
	} {
		if *field == 0 {
			*field = value
		}
	}
}

// timeout returns the time that is allowed for a transfer of n bytes.
func (c *Config) timeout(n int64) time.Duration {
	return c.Patience + time.Duration(float64(n)/float64(c.MinSpeed)*float64(time.Second))
}

// Callers can test for these errors with errors.Is.
var (
	// ErrNotFound means that the relays that responded do not have the data.
	ErrNotFound = errors.New("not found on any relay")
	// ErrNoRelay means that all relays are in backoff after a failure. The caller can retry later.
	ErrNoRelay = errors.New("no relay is available")
	// ErrMismatch means that a relay's response is malformed or does not match its commitment.
	ErrMismatch = errors.New("invalid response from relay")
	// ErrRefused means that a relay returned an error response.
	ErrRefused = errors.New("the relay rejected the request")
	// ErrUnknownEpoch means that Open was not called for the epoch.
	ErrUnknownEpoch = errors.New("no stake table for this epoch")
)

// epoch is the state of an open epoch.
type epoch struct {
	params *savoiardi.Params
	index  types.OperatorIndex
	member bool
}

// Client uploads to and reads from Cocoa relays. Create one with New.
type Client struct {
	cfg    Config
	relays []*relay

	mu     sync.Mutex // guards epochs
	epochs map[types.Epoch]*epoch
}

// New returns a client, or an error if a relay URL is invalid or repeated. It does not contact the relays.
func New(cfg Config) (*Client, error) {
	cfg.defaults()
	c := &Client{cfg: cfg, epochs: map[types.Epoch]*epoch{}}
	agent := httpx.NewClient(httpx.ClientOptions{
		CheckRedirect: httpx.NoRedirects,
		DialTimeout:   cfg.Patience,
		// The relay responds to an upload only after encoding it. Contexts limit the other requests.
		HeaderTimeout: cfg.timeout(wire.MaxDocument(cfg.MaxPayload)),
		IdleConns:     8,
		NoCompression: true,
		BufferBytes:   64 << 10,
	})
	seen := map[string]bool{}
	for _, raw := range cfg.Relays {
		u, err := wire.Canonical(raw)
		if err != nil {
			return nil, fmt.Errorf("cocoa relay: %w", err)
		}
		if seen[u] {
			return nil, fmt.Errorf("cocoa relay %s is listed twice", httpx.Redact(u))
		}
		seen[u] = true
		c.relays = append(c.relays, &relay{url: u, cfg: &c.cfg, http: agent, login: make(chan struct{}, 1)})
	}
	return c, nil
}

// Open registers an epoch's committee, given its weights in committee order and this node's index. For an observer,
// member is false. Open is idempotent.
func (c *Client) Open(e types.Epoch, weights []types.Weight, self types.OperatorIndex, member bool) error {
	params, err := savoiardi.NewParams(weights)
	if err != nil {
		return fmt.Errorf("open epoch %d: %w", e, err)
	}
	if member && int(self) >= params.Operators() {
		return fmt.Errorf("open epoch %d: operator index %d is out of range for %d operators", e, self,
			params.Operators())
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.epochs[e] == nil {
		c.epochs[e] = &epoch{params, self, member}
	}
	return nil
}

// Close releases an epoch that was registered with Open.
func (c *Client) Close(e types.Epoch) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.epochs, e)
}

func (c *Client) epoch(e types.Epoch) (*epoch, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if found := c.epochs[e]; found != nil {
		return found, nil
	}
	return nil, fmt.Errorf("%w: %d", ErrUnknownEpoch, e)
}

// maxShare returns the size of the largest share that this node can receive in any open epoch.
func (c *Client) maxShare() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	longest := 0
	for _, e := range c.epochs {
		if e.member {
			longest = max(longest, e.params.ShareLen(e.index, c.cfg.MaxPayload))
		}
	}
	return longest
}

// availableRelays returns the relays that are not in backoff, in order of preference. Those whose push stream has
// failed come last. A hanging relay would otherwise stay first, because the end of a view cancels a request before it
// can time out.
func (c *Client) availableRelays() (out []*relay) {
	now := c.cfg.Now()
	var last []*relay
	for _, r := range c.relays {
		switch {
		case r.inBackoff(now):
		case r.streamFailed.Load():
			last = append(last, r)
		default:
			out = append(out, r)
		}
	}
	return append(out, last...)
}

// Up returns the number of relays that are not in backoff, and the total number of relays.
func (c *Client) Up() (up, all int) { return len(c.availableRelays()), len(c.relays) }
