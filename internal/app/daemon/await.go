package daemon

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/health"
)

// Dependency is something that a service needs before it can start.
type Dependency struct {
	Reason string // The reason in the response of /healthz.
	Name   string // This completes "waiting for", and names the setting to check.
}

// report shows in the health check of a starting service that it is waiting for d. cause may be nil.
func (d Dependency) report(ctx context.Context, cause error) {
	health.Waiting(ctx, d.Reason, d.problem(cause))
}

func (d Dependency) problem(cause error) error {
	if cause == nil {
		return fmt.Errorf("waiting for %s", d.Name)
	}
	return fmt.Errorf("waiting for %s: %w", d.Name, cause)
}

func (d Dependency) logWait(log zerolog.Logger, cause error) {
	log.Warn().Err(cause).Str("dependency", d.Name).Msg("waiting for a dependency that is not ready")
}

var ethereumDependency = Dependency{"ethereum", "Ethereum (l1_rpc)"}

// reasonStarting and errOpening describe a service that is starting, but is not waiting for a dependency.
const reasonStarting = "starting"

var errOpening = errors.New("loading keys and data; the log shows the progress")

// waitLogInterval is the time after which an unchanged cause of a wait is logged again.
const waitLogInterval = time.Minute

// Await calls try until it succeeds, it returns an InputError, or ctx ends. Any other error means that the dependency
// is not ready, and appears in the log and in the service's health check. try must limit how long its requests take.
func Await[T any](ctx context.Context, log zerolog.Logger, d Dependency, try func() (T, error)) (T, error) {
	d.report(ctx, nil)
	var logged string
	var loggedAt time.Time
	for retry := backoff.New(250*time.Millisecond, startRetry); ; {
		value, err := try()
		switch {
		case err == nil:
			health.Waiting(ctx, reasonStarting, errOpening)
			return value, nil
		case ctx.Err() != nil:
			return value, ctx.Err()
		case needsUser(err):
			return value, err
		}
		d.report(ctx, err)
		if err.Error() != logged || time.Since(loggedAt) >= waitLogInterval {
			logged, loggedAt = err.Error(), time.Now()
			d.logWait(log, err)
		}
		if err := retry.Wait(ctx); err != nil {
			return value, err
		}
	}
}
