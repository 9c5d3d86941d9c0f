package l1reader

import (
	"cmp"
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

// SlashSource reads how much of an operator's stake has been slashed. If a Chain does not implement it, the
// slashing metrics are omitted.
type SlashSource interface {
	SlashedPart(ctx context.Context, operator types.Address, at types.L1Ref) (float64, error)
}

// EjectionSource reads an operator's pending ejection. If a Chain does not implement it, the metric is
// omitted.
type EjectionSource interface {
	PendingEjection(ctx context.Context, operator types.Address) (*registry.Ejection, error)
}

// ejectionPoll is the interval at which the ejection is read while L1 finalizes no block.
const ejectionPoll = 10 * time.Minute

var (
	ejectionDeadline = prometheus.NewDesc("espresso_ejection_deadline_block",
		"L1 block after which anyone can complete the operator's ejection, or 0 if no ejection is pending.", nil, nil)
	// slashingStatus has the same name and meaning as in eigensdk-go.
	slashingStatus = prometheus.NewDesc("eigen_slashing_status",
		"Whether the operator has been slashed, by any AVS.", nil, nil)
	slashedFraction = prometheus.NewDesc("espresso_slashed_fraction",
		"Fraction of the operator's stake that any AVS has slashed, from 0 to 1, in the strategy that lost the most.",
		[]string{"operator"}, nil)
	epochsLeft = prometheus.NewDesc("espresso_epochs_left",
		"Epochs until a change that this operator made on Ethereum reaches the stake table, by type of change. "+
			"Absent if no change is pending.", []string{"change"}, nil)
)

// Metrics exports the operator's status on Ethereum as metrics. It refreshes them when L1 finalizes a block,
// which takes five small requests.
type Metrics struct {
	source       SlashSource    // May be nil.
	ejections    EjectionSource // May be nil.
	self         types.Address
	changes      func() (map[epochs.Change]int, error) // Returns the changes that have not reached the stake table yet.
	pollInterval time.Duration                         // The minimum time between two refreshes.
	heads        chan types.L1Ref
	log          zerolog.Logger

	mu       sync.Mutex         // Guards the fields below.
	slashed  *float64           // the slashed fraction; nil until it has been read
	readAt   types.L1Ref        // the block at which slashed was read
	ejection *registry.Ejection // nil until it has been read, and zero if none is pending
	left     map[epochs.Change]int
}

// NewMetrics returns a collector that exports nothing until it has run.
func NewMetrics(l1 Chain, self types.Address, changes func() (map[epochs.Change]int, error),
	pollInterval time.Duration, log zerolog.Logger) *Metrics {
	source, _ := l1.(SlashSource)
	ejections, _ := l1.(EjectionSource)
	return &Metrics{source: source, self: self, changes: changes, pollInterval: pollInterval,
		heads: make(chan types.L1Ref, 1), ejections: ejections, log: log}
}

// NoteFinalized queues a new finalized block without blocking.
func (o *Metrics) NoteFinalized(ref types.L1Ref) {
	select {
	case <-o.heads:
	default:
	}
	select {
	case o.heads <- ref:
	default:
	}
}

// Run refreshes the metrics until ctx ends or the store fails. A failed L1 read is retried at the next finalized block.
func (o *Metrics) Run(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(ejectionPoll):
		case ref := <-o.heads:
			if err := o.read(ctx, ref); err != nil {
				return err
			}
		}
		o.readEjection(ctx)
		if err := clock.Sleep(ctx, o.pollInterval); err != nil {
			return err
		}
	}
}

func (o *Metrics) read(ctx context.Context, at types.L1Ref) error {
	left, err := o.changes()
	if err != nil {
		return err
	}
	o.mu.Lock()
	o.left = left
	o.mu.Unlock()
	if o.source == nil {
		return nil
	}
	part, err := o.source.SlashedPart(ctx, o.self, at)
	if err != nil {
		o.log.Debug().Err(err).Msg("failed to read the slashing status; retrying at the next L1 block")
		return nil
	}
	o.mu.Lock()
	o.slashed, o.readAt = &part, at
	o.mu.Unlock()
	return nil
}

// SlashedPart returns the slashed fraction, and the finalized block at which it was read. Both are zero until then.
func (o *Metrics) SlashedPart() (float64, types.L1Ref) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return *cmp.Or(o.slashed, new(float64)), o.readAt
}

// readEjection updates the deadline of a pending ejection, and logs if it has changed.
func (o *Metrics) readEjection(ctx context.Context) {
	if o.ejections == nil {
		return
	}
	found, err := o.ejections.PendingEjection(ctx, o.self)
	if err != nil {
		o.log.Debug().Err(err).Msg("failed to check for a pending ejection")
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	previous := cmp.Or(o.ejection, &registry.Ejection{})
	switch o.ejection = cmp.Or(found, &registry.Ejection{}); {
	case *o.ejection == *previous:
	case found == nil:
		o.log.Info().Msg("the operator's ejection is no longer pending")
	default:
		o.log.Error().Uint64("deadline_l1_block", found.After).Bool("stake_below_minimum", found.ForStake).
			Msg("the operator is being ejected; add stake if it is below the minimum, and run `espresso operator " +
				"contest --broadcast` before the deadline")
	}
}

// EpochsLeft returns, for each pending change to the operator's stake table entry, the epochs until it takes effect, as
// of the last refresh. The caller must not modify the map.
func (o *Metrics) EpochsLeft() map[epochs.Change]int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.left
}

// Describe implements prometheus.Collector.
func (o *Metrics) Describe(out chan<- *prometheus.Desc) {
	out <- slashingStatus
	out <- slashedFraction
	out <- epochsLeft
	out <- ejectionDeadline
}

// Collect implements prometheus.Collector.
func (o *Metrics) Collect(out chan<- prometheus.Metric) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.slashed != nil { // Exporting 0 before the first read would look like a new slash after each restart.
		value := 0.0
		if *o.slashed > 0 {
			value = 1
		}
		out <- prometheus.MustNewConstMetric(slashingStatus, prometheus.GaugeValue, value)
		out <- prometheus.MustNewConstMetric(slashedFraction, prometheus.GaugeValue, *o.slashed, o.self.String())
	}
	if o.ejection != nil {
		out <- prometheus.MustNewConstMetric(ejectionDeadline, prometheus.GaugeValue, float64(o.ejection.After))
	}
	for change, left := range o.left {
		out <- prometheus.MustNewConstMetric(epochsLeft, prometheus.GaugeValue, float64(left), string(change))
	}
}
