// Package buyer connects the `reservation` section of a configuration file to a service or command. It loads the key,
// and provides the log messages, the health check and the metrics.
package buyer

import (
	"fmt"
	"path/filepath"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/reservation"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// Buyer is a program's reservation. It is nil if the program has none, and its own methods accept that.
type Buyer struct {
	*reservation.Buyer
	limitGwei uint64
}

// Open loads the key of enabled settings, and opens their payments in dataDir. contract is the Vouchers contract.
func Open(s reservation.Settings, dataDir string, domain types.Domain, contract types.Address,
	log zerolog.Logger) (*Buyer, error) {
	password, err := keystore.ReadPasswordFile(s.PasswordFile)
	if err != nil {
		return nil, fmt.Errorf("reservation.password_file: %w", err)
	}
	key, err := keystore.LoadECDSA(s.Keystore, password)
	if err != nil {
		return nil, fmt.Errorf("reservation.keystore: %w", err)
	}
	b, err := reservation.Open(reservation.Config{
		Settings: s,
		Account:  vouchers.Key(key),
		Domain:   domain,
		Vouchers: contract,
		Dir:      filepath.Join(dataDir, "reservation"),
		Notify:   func(status reservation.Status) { logStatus(log, status) },
	})
	if err != nil {
		return nil, err
	}
	return &Buyer{b, s.LimitGwei}, nil
}

func logStatus(log zerolog.Logger, s reservation.Status) {
	switch {
	case s.Err == nil:
		log.Info().Str("operator", s.URL).Uint64("kb_per_second", s.KBPerSecond).Msg("the reservation is active")
	case s.Active:
		log.Warn().Err(s.Err).Msg("failed to renew a reservation; retrying")
	default:
		log.Warn().Err(s.Err).Msg("the reservation at an operator is not active; retrying")
	}
}

// Option makes a client submit through the reservation.
func (b *Buyer) Option() client.Option {
	if b == nil {
		return client.WithReservation(nil)
	}
	return client.WithReservation(b.Buyer)
}

// Problems is a health check that fails while no seller provides the rate.
func (b *Buyer) Problems() []health.Problem {
	if b == nil {
		return nil
	}
	return health.FromError("reservation", b.Err)()
}

// Metrics returns the reservation's metrics.
func (b *Buyer) Metrics() []prometheus.Collector {
	if b == nil {
		return nil
	}
	gauge := func(name, help string, value func() uint64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help},
			func() float64 { return float64(value()) })
	}
	counter := func(name, help string, pick func(accepted, free uint64) uint64) prometheus.Collector {
		return prometheus.NewCounterFunc(prometheus.CounterOpts{Name: name, Help: help},
			func() float64 { return float64(pick(b.Submissions())) })
	}
	return []prometheus.Collector{
		gauge("espresso_reservation_active_operators", "Operators that provide the configured rate.",
			b.count(func(s reservation.Status) bool { return s.Active })),
		gauge("espresso_reservation_failing_operators", "Operators at which the rate is missing or cannot be renewed.",
			b.count(func(s reservation.Status) bool { return s.Err != nil })),
		gauge("espresso_reservation_spent_gwei", "The sum of all vouchers that were signed for reservations.",
			b.SpentGwei),
		gauge("espresso_reservation_limit_gwei", "The configured spending limit for reservations.",
			func() uint64 { return b.limitGwei }),
		counter("espresso_reservation_sent_total", "Submissions that an operator of the reservation accepted.",
			func(accepted, _ uint64) uint64 { return accepted }),
		counter("espresso_reservation_fallbacks_total", "Submissions that had to be sent without the reservation.",
			func(_, free uint64) uint64 { return free }),
	}
}

func (b *Buyer) count(matches func(reservation.Status) bool) func() uint64 {
	return func() (n uint64) {
		for _, s := range b.Status() {
			if matches(s) {
				n++
			}
		}
		return n
	}
}
