package daemon

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/health"
)

const (
	// monitorInterval is the time between two checks of a dependency on the user's own machines.
	monitorInterval = 10 * time.Second
	// meteredInterval is the time between two checks of a dependency that may charge for each request.
	meteredInterval = time.Minute
	// checkTimeout limits one check of a dependency.
	checkTimeout = 15 * time.Second
)

// Health returns the combination of all checks that have been added to the runner, now or later.
func (r *Runner) Health() health.Check {
	return func() []health.Problem {
		r.mu.Lock()
		all := health.All(r.checks...)
		r.mu.Unlock()
		return all()
	}
}

// AddCheck makes checks part of Health.
func (r *Runner) AddCheck(checks ...health.Check) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.checks = append(r.checks, checks...)
}

// AddJob returns a new health.Job that is part of Health.
func (r *Runner) AddJob(reason, name string, limit time.Duration) *health.Job {
	job := health.NewJob(time.Now, name, limit)
	r.AddCheck(health.FromError(reason, job.Err))
	return job
}

// monitor checks a dependency in the background until ctx ends, and adds the result to Health. It is for failures that
// the service's own work would reveal too late, such as an offline signer of an idle slasher.
func (r *Runner) monitor(ctx context.Context, d Dependency, every time.Duration, check func(context.Context) error) {
	job := r.AddJob(d.Reason, "check of "+d.Name, every+health.ChainTimeout)
	r.tasks.Go(func() error {
		retry := backoff.New(time.Second, min(every, monitorInterval))
		for wait := time.Duration(0); clock.Sleep(ctx, wait) == nil; {
			limited, cancel := context.WithTimeout(ctx, checkTimeout)
			err := check(limited)
			cancel()
			if err == nil {
				job.Report(nil)
				retry.Reset()
				wait = every
				continue
			}
			problem := d.problem(err)
			if last := job.Err(); ctx.Err() == nil && (last == nil || last.Error() != problem.Error()) {
				d.logWait(r.Log, err)
			}
			job.Report(problem)
			wait = retry.Next()
		}
		return nil
	})
}
