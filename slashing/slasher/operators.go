package slasher

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/evidencesource"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// operators are the nodes from which the slasher collects evidence.
type operators struct {
	group   *failover.Group[operator]
	polls   *health.Job
	failing bool // Whether the last poll failed.
	log     zerolog.Logger
}

type operator struct {
	index  int // The position in the configuration.
	source Source
	probe  *evidencesource.Probe // nil unless the source is a Node
}

// report is the result of polling one node.
type report struct {
	from       Source
	cases      []*evidence.Evidence
	incomplete error // Why a new offense could be missed, or nil.
}

func newOperators(set Settings, d Deps) *operators {
	list := make([]operator, len(d.Sources))
	for i, s := range d.Sources {
		list[i] = operator{index: i, source: s}
		if n, ok := s.(Node); ok {
			list[i].probe = evidencesource.NewProbe(n.URL, n.Client, d.Domain)
		}
	}
	return &operators{
		// Reading the evidence takes two requests. Those for the tip and for a fork's certificates are small.
		group: failover.Of(failover.Options{Timeout: 2 * set.Timeout, Skip: failover.DefaultSkip}, list, nil),
		polls: health.NewJob(time.Now, "poll of the operators", set.Poll+health.ChainTimeout),
		log:   d.Log,
	}
}

// poll requests the evidence of all nodes at once. It returns what they have, and the nodes that may follow this
// network.
func (o *operators) poll(ctx context.Context) (reports []*report, reached []*failover.Member[operator]) {
	for _, got := range failover.Poll(ctx, o.group, readEvidence) {
		if errors.Is(got.Err, evidencesource.ErrOtherNetwork) {
			got.Value = nil
		} else if !errors.Is(got.Err, context.DeadlineExceeded) {
			reached = append(reached, got.From)
		}
		reports = append(reports, &report{got.From.Endpoint.source, got.Value, got.Err})
	}
	return reports, reached
}

// record updates the health check after a poll, which succeeded if one report is complete.
func (o *operators) record(ctx context.Context, reports []*report) {
	var failures []error
	for _, r := range reports {
		if r.incomplete != nil {
			o.log.Debug().Err(r.incomplete).Msg("failed to get evidence from operator")
			failures = append(failures, r.incomplete)
		}
	}
	var err error
	if len(failures) > 0 && len(failures) == len(reports) {
		err = fmt.Errorf("none of the %d operators responds with current evidence; check `operators`: %w",
			len(o.group.Ordered()), errors.Join(failures...))
	}
	if err != nil && !o.failing && ctx.Err() == nil {
		o.log.Warn().Err(err).Msg("cannot collect slashing evidence at the moment")
	}
	o.failing = err != nil
	o.polls.Report(err)
}

// readEvidence returns a node's evidence. It also returns an error if that evidence may be incomplete.
func readEvidence(ctx context.Context, from operator) ([]*evidence.Evidence, error) {
	cases, err := from.source.Evidence(ctx)
	if err == nil && from.probe != nil {
		_, err = from.probe.Age(ctx)
	}
	return cases, err
}
