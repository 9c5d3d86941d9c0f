package evmnode

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// LocalOrigins is the entry of Endpoint.Origins that allows pages on the browser's own machine, on any port.
const LocalOrigins = httpx.LocalOrigins

// Endpoint controls who can use the JSON-RPC server, and how much. config-files/rollup.yaml documents each field. A
// zero field means its default.
type Endpoint struct {
	Origins    []string `yaml:"origins"`
	Hosts      []string `yaml:"hosts"`
	Proxies    []string `yaml:"proxies"`
	Namespaces []string `yaml:"namespaces"`

	RatePerSec    float64       `yaml:"rate_per_second"`
	Burst         int           `yaml:"burst"`
	Concurrent    int           `yaml:"concurrent"`
	Subscriptions int           `yaml:"subscriptions"`
	RequestBytes  int           `yaml:"request_bytes"`
	ResponseBytes int           `yaml:"response_bytes"`
	Batch         int           `yaml:"batch"`
	LogBlocks     uint64        `yaml:"log_blocks"`
	CallGas       uint64        `yaml:"call_gas"`
	CallTimeout   time.Duration `yaml:"call_timeout"`
	Timeout       time.Duration `yaml:"timeout"`
}

var (
	// safeNamespaces are the JSON-RPC namespaces whose requests have a bounded cost.
	safeNamespaces = []string{"eth", "net", "web3", "espresso", "sync"}
	// allNamespaces adds those that can use a lot of memory, and that reveal pending transactions.
	allNamespaces = append(slices.Clone(safeNamespaces), "debug", "txpool")
)

// DefaultEndpoint returns the default settings.
func DefaultEndpoint() Endpoint { return Endpoint{}.withDefaults() }

func (e Endpoint) withDefaults() Endpoint {
	if e.Origins == nil {
		e.Origins = []string{LocalOrigins}
	}
	e.RatePerSec, e.Burst = cmp.Or(e.RatePerSec, 1000), cmp.Or(e.Burst, 10_000)
	e.Concurrent, e.Subscriptions = cmp.Or(e.Concurrent, 256), cmp.Or(e.Subscriptions, 128)
	e.RequestBytes, e.ResponseBytes = cmp.Or(e.RequestBytes, 5<<20), cmp.Or(e.ResponseBytes, 25<<20)
	e.Batch, e.CallGas = cmp.Or(e.Batch, 1000), cmp.Or(e.CallGas, 50_000_000)
	e.CallTimeout, e.Timeout = cmp.Or(e.CallTimeout, 5*time.Second), cmp.Or(e.Timeout, 30*time.Second)
	return e
}

// enabledNamespaces returns the configured JSON-RPC namespaces. By default, a server with configured host names or
// proxies has only safeNamespaces. Any other server on a public address also has txpool, as in earlier releases. It
// does not have debug, because one trace can exhaust the node's memory.
func (e *Endpoint) enabledNamespaces(anyHost bool) []string {
	switch {
	case len(e.Namespaces) > 0:
		return e.Namespaces
	case len(e.Hosts) > 0 || len(e.Proxies) > 0:
		return safeNamespaces
	case anyHost:
		return append(slices.Clone(safeNamespaces), "txpool")
	}
	return allNamespaces
}

// Check adds an error for each invalid field except Origins. The keys are reported under "rpc".
func (e Endpoint) Check(faults *configfile.Faults) {
	e = e.withDefaults()
	for _, host := range e.Hosts {
		faults.Check(host == "*" || host != "" && !strings.ContainsAny(host, ":/* "),
			`rpc.hosts: %q is not a host name; write it like rpc.example.org, without a scheme or port`, host)
	}
	for _, proxy := range e.Proxies {
		_, err := parseNetwork(proxy)
		faults.Check(err == nil, "rpc.proxies: %q is not an IP address or a network such as 10.0.0.0/8", proxy)
	}
	for _, name := range e.Namespaces {
		faults.Check(slices.Contains(allNamespaces, name), "rpc.namespaces: unknown namespace %q; choose from %s",
			name, strings.Join(allNamespaces, ", "))
	}
	faults.Check(e.RatePerSec > 0, "rpc.rate_per_second: must be positive")
	faults.Check(e.Concurrent > 0, "rpc.concurrent: must be positive")
	faults.Check(e.Subscriptions > 0, "rpc.subscriptions: must be positive")
	faults.Check(e.RequestBytes > 0, "rpc.request_bytes: must be positive")
	faults.Check(e.ResponseBytes > 0, "rpc.response_bytes: must be positive")
	faults.Check(e.Batch > 0, "rpc.batch: must be positive")
	faults.Check(e.Burst >= e.Batch, "rpc.burst: must be at least rpc.batch (%d), because each call in a batch counts",
		e.Batch)
	faults.Check(e.CallTimeout > 0, "rpc.call_timeout: must be positive")
	faults.Check(e.Timeout > 0, "rpc.timeout: must be positive")
}

// parseNetwork parses a network in CIDR notation, or a single address.
func parseNetwork(text string) (netip.Prefix, error) {
	if address, err := netip.ParseAddr(text); err == nil {
		return address.Unmap().Prefix(address.Unmap().BitLen())
	}
	return netip.ParsePrefix(text)
}
