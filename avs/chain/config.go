package chain

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/ethrpc"
)

// Defaults of Config's zero fields.
const (
	DefaultTimeout  = 5 * time.Second
	DefaultInterval = 4 * time.Second
	DefaultMaxLag   = 64 // two Ethereum epochs
)

// Bounds of the pause before a dropped endpoint is tried again; it doubles with every failure.
const (
	retryFirst = time.Second
	retryLast  = time.Minute
)

// Config says where Ethereum is.
type Config struct {
	URLs     []string      // http(s):// or ws(s)://; several that belong to different parties. One is for devnets
	ChainID  uint64        // what they must all be
	Quorum   int           // how many must agree; 0: the only one, or a majority and at least two
	Timeout  time.Duration // of one request; 0: DefaultTimeout
	Interval time.Duration // between two looks of Watch; 0: DefaultInterval
	// blocks behind the quorum's finalized block before an endpoint counts as lagging; 0: DefaultMaxLag
	MaxLag uint64
	Log    zerolog.Logger   // drops and returns of endpoints, at warn and info; the zero logger is silent
	Now    func() time.Time // ends the pauses of dropped endpoints; nil: time.Now

	Transport http.RoundTripper // of http and https; nil: one for each endpoint
	// Observe hears of each request that was answered, or failed, and how long that took; nil: nobody does.
	Observe func(method string, took time.Duration)
	// ObserveClient is like Observe, and also receives the name and version of the endpoint's Ethereum client, or
	// "unknown". If it is set, each endpoint is asked for its web3_clientVersion whenever it is connected.
	ObserveClient func(method, clientVersion string, took time.Duration)
}

// Validate lists every fault at once. Its messages do not contain secrets.
func (c Config) Validate() error {
	var faults []error
	if len(c.URLs) == 0 {
		faults = append(faults,
			errors.New("no Ethereum RPC is configured: give at least one URL, for a public chain two or more of "+
				"different providers"))
	}
	seen := make(map[string]bool, len(c.URLs))
	for i, raw := range c.URLs {
		u, err := url.Parse(raw)
		switch {
		case err != nil || u.Host == "":
			faults = append(faults, fmt.Errorf("ethereum RPC %d is no URL: write it like https://host/path", i+1))
		case u.Scheme != "http" && u.Scheme != "https" && u.Scheme != "ws" && u.Scheme != "wss":
			faults = append(faults, fmt.Errorf("ethereum RPC %d has scheme %q: use http, https, ws or wss", i+1,
				u.Scheme))
		case seen[raw]:
			faults = append(faults, fmt.Errorf("ethereum RPC %d (%s) is there twice: it would agree with itself", i+1,
				Redact(raw)))
		}
		seen[raw] = true
	}
	if c.ChainID == 0 {
		faults = append(faults, errors.New("no chain id is configured: it is 1 for mainnet, 31337 for the devnet"))
	}
	if c.Quorum < 0 || c.Quorum > len(c.URLs) {
		faults = append(faults, fmt.Errorf("quorum %d of %d Ethereum RPCs: use 1 to %d, or 0 for the default", c.Quorum,
			len(c.URLs), len(c.URLs)))
	}
	return errors.Join(faults...)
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

// Redact is the part of an endpoint's URL that may be shown: scheme and host.
func Redact(raw string) string { return ethrpc.Redact(raw) }
