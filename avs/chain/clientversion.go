package chain

import (
	"context"
	"regexp"
	"time"
)

const (
	// unknownClient is reported for an endpoint that does not return a usable web3_clientVersion.
	unknownClient = "unknown"
	// identifyTimeout limits the request for an endpoint's client version, which delays the connection and only feeds a
	// metric.
	identifyTimeout = time.Second
	// maxClientVersions limits the versions reported for one endpoint, because each one creates new time series.
	maxClientVersions = 16
)

// clientPattern matches the name and version in "Geth/v1.17.11-stable/linux-amd64/go1.26".
var clientPattern = regexp.MustCompile(`^[\w.+-]{1,32}(/[\w.+-]{1,48})?`)

// identify asks the endpoint which Ethereum client it runs. If the request fails, the last known version is kept.
func (e *endpoint) identify(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, identifyTimeout)
	defer cancel()
	var full string
	if err := e.RPC().CallContext(ctx, &full, "web3_clientVersion"); err != nil {
		return
	}
	version := clientPattern.FindString(full)
	e.mu.Lock()
	defer e.mu.Unlock()
	if version != "" && version != e.client && e.clientVersions < maxClientVersions {
		e.client = version
		e.clientVersions++
	}
}

// observeWith makes the endpoint report its requests to the observers in cfg.
func (e *endpoint) observeWith(cfg Config) {
	e.observe, e.identifies = cfg.Observe, cfg.ObserveClient != nil
	if !e.identifies {
		return
	}
	e.client = unknownClient
	e.observe = func(method string, took time.Duration) {
		e.mu.Lock()
		client := e.client
		e.mu.Unlock()
		cfg.Observe(method, took)
		cfg.ObserveClient(method, client, took)
	}
}
