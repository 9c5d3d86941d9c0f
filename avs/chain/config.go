package chain

import (
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/ethrpc"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// Default values for the zero fields of Config.
const (
	DefaultTimeout  = 5 * time.Second
	DefaultInterval = 4 * time.Second
	DefaultMaxLag   = 64 // Two Ethereum epochs.
)

// Bounds of the backoff before a dropped endpoint is tried again. The backoff doubles with every failure.
const (
	firstBackoff = time.Second
	maxBackoff   = time.Minute
)

// Config configures the Ethereum endpoints of a Chain.
type Config struct {
	URLs     []string      // http(s) or ws(s) URLs of independent providers. A single one is fully trusted.
	ChainID  uint64        // The chain ID that every endpoint must have.
	Quorum   int           // Endpoints that must agree. The default is a majority, and 2 out of 2.
	Timeout  time.Duration // Timeout of one request. The default is DefaultTimeout.
	Interval time.Duration // Polling interval of Watch. The default is DefaultInterval.
	// MaxLag is how many blocks an endpoint's finalized block may be behind the quorum's before the endpoint is
	// dropped. The default is DefaultMaxLag.
	MaxLag uint64
	Log    zerolog.Logger   // Logs dropped and recovered endpoints. The zero value logs nothing.
	Now    func() time.Time // Clock for the backoff of dropped endpoints. The default is time.Now.

	Transport http.RoundTripper // Transport for http and https. If nil, each endpoint creates its own.
	// Observe is optional. It is called with the duration of every request, whether it succeeded or failed.
	Observe func(method string, took time.Duration)
	// ObserveClient is like Observe, and also receives the name and version of the endpoint's Ethereum client, or
	// "unknown". If it is set, each endpoint is asked for its web3_clientVersion whenever it is connected.
	ObserveClient func(method, clientVersion string, took time.Duration)
}

// Validate returns all problems with the configuration in one error, which contains no secrets.
func (c Config) Validate() error {
	var errs []error
	if len(c.URLs) == 0 {
		errs = append(errs,
			errors.New("no Ethereum RPC is configured: provide at least one URL, and for a public chain two or more "+
				"from different providers"))
	}
	seen := make(map[string]bool, len(c.URLs))
	for i, raw := range c.URLs {
		switch _, err := httpx.Parse(raw, "http", "https", "ws", "wss"); {
		case err != nil:
			errs = append(errs, fmt.Errorf("ethereum RPC %d is not a valid URL: %w", i+1, err))
		case seen[raw]:
			errs = append(errs, fmt.Errorf(
				"ethereum RPC %d (%s) is listed twice, so it would count twice toward the quorum", i+1,
				Redact(raw)))
		}
		seen[raw] = true
	}
	if c.ChainID == 0 {
		errs = append(errs, errors.New("no chain id is configured: use 1 for mainnet or 31337 for the devnet"))
	}
	if c.Quorum < 0 || c.Quorum > len(c.URLs) {
		errs = append(errs, fmt.Errorf("quorum %d of %d Ethereum RPCs: use 1 to %d, or 0 for the default", c.Quorum,
			len(c.URLs), len(c.URLs)))
	}
	return errors.Join(errs...)
}

func (c Config) withDefaults() Config {
	if c.Quorum == 0 {
		if c.Quorum = 1; len(c.URLs) > 1 {
			c.Quorum = max(2, len(c.URLs)/2+1)
		}
	}
	if c.Timeout == 0 {
		c.Timeout = DefaultTimeout
	}
	if c.Interval == 0 {
		c.Interval = DefaultInterval
	}
	if c.MaxLag == 0 {
		c.MaxLag = DefaultMaxLag
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.Observe == nil {
		c.Observe = func(string, time.Duration) {}
	}
	return c
}

// Redact returns the parts of an endpoint's URL that are safe to print, which are the scheme and the host.
func Redact(raw string) string { return ethrpc.Redact(raw) }
