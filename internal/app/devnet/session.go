package devnet

import (
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/types"
)

// session is one run of the selected scenarios on a network.
type session struct {
	*Network
	scenarios []*scenario
	group     *errgroup.Group // runs the programs, and fails if one of them does
	load      *load
	joined    chan struct{} // closed when the operator that joins with --churn is ready to vote
	ending    chan struct{} // closed when the run has reached its end
	hubsSince types.Epoch   // the first epoch with hubs in this run
	resumedAt types.Height  // a height that was decided after the hubs were killed
	fullNodes []fullNode    // only set with --upgrade-from and --hubs
}

// runScenarios waits for the first block, and then runs the selected scenarios.
func (d *Network) runScenarios(ctx context.Context, group *errgroup.Group) error {
	from, err := d.firstBlock(ctx)
	if err != nil {
		return err
	}
	run := &session{
		Network:   d,
		scenarios: d.cfg.selectedScenarios(),
		group:     group,
		load:      newLoad(d),
		joined:    make(chan struct{}),
		ending:    make(chan struct{}),
	}
	if i := slices.IndexFunc(run.scenarios, func(s *scenario) bool { return s.alone != nil }); i >= 0 {
		err = run.scenarios[i].alone(run, ctx)
	} else {
		err = run.runUnderLoad(ctx, from)
	}
	d.done = err == nil
	return err
}

// runUnderLoad runs the scenarios under the configured load. If the run has an end, it then verifies the results.
func (d *session) runUnderLoad(ctx context.Context, from chainStart) error {
	loading, stopLoad := context.WithCancel(ctx)
	defer stopLoad()
	end := d.cfg.runEnd(loading)
	var opening, submitting errgroup.Group
	opening.Go(func() error { return d.firstCheckpoint(ctx, from) })
	if d.cfg.Load > 0 {
		submitting.Go(func() error {
			if err := d.runPhase(loading, func(s *scenario) step { return s.beforeLoad }); err != nil {
				return err
			}
			return d.load.run(loading)
		})
	}
	if err := d.runPhase(ctx, func(s *scenario) step { return s.run }); err != nil {
		return err
	}
	if err := d.awaitEnd(ctx, end); err != nil {
		return err
	}
	stopLoad()
	if err := submitting.Wait(); err != nil && !errors.Is(err, context.Canceled) {
		return err
	}
	if err := opening.Wait(); err != nil {
		return err
	}
	if err := d.verifyRun(ctx, from, d.load); err != nil {
		return err
	}
	return d.runPhase(ctx, func(s *scenario) step { return s.verify })
}

// runPhase runs one step of each scenario that has it, and stops at the first error.
func (d *session) runPhase(ctx context.Context, phase func(*scenario) step) error {
	for _, s := range d.scenarios {
		if run := phase(s); run != nil {
			if err := run(d, ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// awaitEnd prints the live summary and runs the scenarios' background steps until the run ends.
func (d *session) awaitEnd(ctx context.Context, end <-chan time.Time) error {
	if end == nil && slices.ContainsFunc(d.scenarios, func(s *scenario) bool { return s.finite }) {
		end = time.After(0)
	}
	var background errgroup.Group
	for _, s := range d.scenarios {
		if s.extend != nil {
			end = s.extend(d, ctx, end)
		}
		if s.background != nil {
			background.Go(func() error { return s.background(d, ctx) })
		}
	}
	err := d.watch(ctx, end, d.load)
	close(d.ending)
	return errors.Join(err, background.Wait())
}
