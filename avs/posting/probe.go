package posting

import (
	"net/http"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/build"
	"github.com/espresso-avs/espresso/internal/health"
)

// account is the part of a *poster.Poster that reports on its account. The services accept other implementations of
// their Poster interfaces, which may lack these methods.
type account interface {
	Health() error
	Metric() prometheus.Collector
}

var _ account = (*poster.Poster)(nil)

// AccountHealth returns the result of the transaction manager's Health method, or nil if it has none.
func AccountHealth(manager any) error {
	if a, ok := manager.(account); ok {
		return a.Health()
	}
	return nil
}

// Probe returns the health and metrics routes of a service that sends transactions. /healthz returns 503 with the text
// of check's error, or 200. /metrics adds the result of check and the account's balance to the service's own metrics,
// which may be nil.
func Probe(own prometheus.Gatherer, manager any, check func() error) *http.ServeMux {
	var more []prometheus.Collector
	if a, ok := manager.(account); ok {
		more = append(more, a.Metric())
	}
	if own == nil {
		more = append(more, build.Metric())
	}
	return health.FromError("", check).TextHandler(own, more...)
}
