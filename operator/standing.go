package operator

import (
	"context"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/epochs"
)

// slashSource reads what an operator has lost to slashes. A finalizedChain that has none leaves the metric out.
type slashSource interface {
	SlashedPart(ctx context.Context, operator types.Address, at types.L1Ref) (float64, error)
}

// SlashedPart implements slashSource.
func (e Ethereum) SlashedPart(ctx context.Context, operator types.Address, at types.L1Ref) (float64, error) {
	return registry.SlashedPart(ctx, e.Chain, e.deployment, operator, at)
}

var (
	// slashingStatus has the name and the meaning that eigensdk-go gives it.
	slashingStatus = prometheus.NewDesc("eigen_slashing_status",
		"Whether the operator has been slashed, by any AVS.", nil, nil)
	slashedFraction = prometheus.NewDesc("espresso_slashed_fraction",
		"Fraction of the operator's stake that any AVS has slashed, from 0 to 1, in the strategy that lost the most.",
		[]string{"operator"}, nil)
	epochsLeft = prometheus.NewDesc("espresso_epochs_left",
		"Epochs until the stake table has what this operator changed on Ethereum, by change; none when nothing is "+
			"under way.", []string{"change"}, nil)
)

// standing is how Ethereum sees this operator, as metrics. It is read when L1 finalized more: three small requests.
type standing struct {
	source  slashSource // nil: none
	self    types.Address
	changes func() (map[epochs.Change]int, error) // on their way into the stake table
	pause   time.Duration                         // between two looks
	heads   chan types.L1Ref
	log     zerolog.Logger

	mu      sync.Mutex // guards the rest
	slashed *float64   // the slashed fraction; nil until it has been read
	left    map[epochs.Change]int
}

func newStanding(l1 finalizedChain, self types.Address, changes func() (map[epochs.Change]int, error),
	pause time.Duration, log zerolog.Logger) *standing {
	source, _ := l1.(slashSource)
	return &standing{source: source, self: self, changes: changes, pause: pause, heads: make(chan types.L1Ref, 1),
		log: log}
}

// seen takes a new finalized block; it never waits.
func (s *standing) seen(ref types.L1Ref) {
	select {
	case <-s.heads:
	default:
	}
	select {
	case s.heads <- ref:
	default:
	}
}

// run reads until ctx ends. What L1 refuses is tried again at its next block; only a broken disk is an error.
func (s *standing) run(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case ref := <-s.heads:
			if err := s.read(ctx, ref); err != nil {
				return err
			}
		}
		if err := clock.Sleep(ctx, s.pause); err != nil {
			return err
		}
	}
}

func (s *standing) read(ctx context.Context, at types.L1Ref) error {
	left, err := s.changes()
	if err != nil {
		return err
	}
	s.mu.Lock()
	s.left = left
	s.mu.Unlock()
	if s.source == nil {
		return nil
	}
	part, err := s.source.SlashedPart(ctx, s.self, at)
	if err != nil {
		s.log.Debug().Err(err).Msg("not read whether this operator was slashed; tried again at the next L1 block")
		return nil
	}
	s.mu.Lock()
	s.slashed = &part
	s.mu.Unlock()
	return nil
}

// epochsLeft is what was read last; nobody changes it.
func (s *standing) epochsLeft() map[epochs.Change]int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.left
}

// Describe implements prometheus.Collector.
func (s *standing) Describe(out chan<- *prometheus.Desc) {
	out <- slashingStatus
	out <- slashedFraction
	out <- epochsLeft
}

// Collect implements prometheus.Collector.
func (s *standing) Collect(out chan<- prometheus.Metric) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.slashed != nil { // no 0 after each start, which would look like a slash when the 1 comes
		value := 0.0
		if *s.slashed > 0 {
			value = 1
		}
		out <- prometheus.MustNewConstMetric(slashingStatus, prometheus.GaugeValue, value)
		out <- prometheus.MustNewConstMetric(slashedFraction, prometheus.GaugeValue, *s.slashed, s.self.String())
	}
	for change, left := range s.left {
		out <- prometheus.MustNewConstMetric(epochsLeft, prometheus.GaugeValue, float64(left), string(change))
	}
}
