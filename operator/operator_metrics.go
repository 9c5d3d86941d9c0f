package operator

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

// slashSource reads how much of an operator's stake has been slashed. If a finalizedChain does not implement it, the
// slashing metrics are omitted.
type slashSource interface {
	SlashedPart(ctx context.Context, operator types.Address, at types.L1Ref) (float64, error)
}

var _ slashSource = Ethereum{}

// SlashedPart returns the fraction of the operator's stake that has been slashed as of an L1 block.
func (e Ethereum) SlashedPart(ctx context.Context, operator types.Address, at types.L1Ref) (float64, error) {
	return registry.SlashedPart(ctx, e.Chain, e.deployment, operator, at)
}

// ejectionSource reads an operator's pending ejection. If a finalizedChain does not implement it, the metric is
// omitted.
type ejectionSource interface {
	PendingEjection(ctx context.Context, operator types.Address) (*registry.Ejection, error)
}

var _ ejectionSource = Ethereum{}

// PendingEjection returns the operator's pending ejection, or nil if there is none. It reads the latest L1 block,
// because the time to contest also passes while Ethereum does not finalize.
func (e Ethereum) PendingEjection(ctx context.Context, operator types.Address) (*registry.Ejection, error) {
	head, err := e.Head(ctx)
	if err != nil {
		return nil, err
	}
	return registry.PendingEjection(ctx, e.Chain, e.deployment, operator, head)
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

// operatorMetrics exports the operator's status on Ethereum as metrics. It refreshes them when L1 finalizes a block,
// which takes five small requests.
type operatorMetrics struct {
	source       slashSource    // May be nil.
	ejections    ejectionSource // May be nil.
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

func newOperatorMetrics(l1 finalizedChain, self types.Address, changes func() (map[epochs.Change]int, error),
	pollInterval time.Duration, log zerolog.Logger) *operatorMetrics {
	source, _ := l1.(slashSource)
	ejections, _ := l1.(ejectionSource)
	return &operatorMetrics{source: source, self: self, changes: changes, pollInterval: pollInterval,
		heads: make(chan types.L1Ref, 1), ejections: ejections, log: log}
}

// noteFinalized queues a new finalized block without blocking.
func (o *operatorMetrics) noteFinalized(ref types.L1Ref) {
	select {
	case <-o.heads:
	default:
	}
	select {
	case o.heads <- ref:
	default:
	}
}

// run refreshes the metrics until ctx ends or the store fails. A failed L1 read is retried at the next finalized block.
func (o *operatorMetrics) run(ctx context.Context) error {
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

func (o *operatorMetrics) read(ctx context.Context, at types.L1Ref) error {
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

// slashedPart returns the slashed fraction, and the finalized block at which it was read. Both are zero until then.
func (o *operatorMetrics) slashedPart() (float64, types.L1Ref) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return *cmp.Or(o.slashed, new(float64)), o.readAt
}

// readEjection updates the deadline of a pending ejection, and logs if it has changed.
func (o *operatorMetrics) readEjection(ctx context.Context) {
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

// epochsLeft returns, for each pending change to the operator's stake table entry, the epochs until it takes effect, as
// of the last refresh. The caller must not modify the map.
func (o *operatorMetrics) epochsLeft() map[epochs.Change]int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.left
}

// Describe implements prometheus.Collector.
func (o *operatorMetrics) Describe(out chan<- *prometheus.Desc) {
	out <- slashingStatus
	out <- slashedFraction
	out <- epochsLeft
	out <- ejectionDeadline
}

// Collect implements prometheus.Collector.
func (o *operatorMetrics) Collect(out chan<- prometheus.Metric) {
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
