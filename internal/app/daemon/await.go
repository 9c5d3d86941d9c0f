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

var ethereumDependency = Dependency{"ethereum", "Ethereum (l1_rpc)"}

// waitLogInterval is the time after which an unchanged cause of a wait is logged again.
const waitLogInterval = time.Minute

// Await calls try until it succeeds, it returns an InputError, or ctx ends. Any other error means that the dependency
// is not ready, and appears in the log and in the service's health check. try must limit how long its requests take.
func Await[T any](ctx context.Context, log zerolog.Logger, d Dependency, try func() (T, error)) (T, error) {
	health.Waiting(ctx, d.Reason, fmt.Errorf("waiting for %s", d.Name))
	var logged string
	var loggedAt time.Time
	for retry := backoff.New(250*time.Millisecond, startRetry); ; {
		value, err := try()
		switch {
		case err == nil:
			return value, nil
		case ctx.Err() != nil:
			return value, ctx.Err()
		case errors.As(err, new(InputError)):
			return value, err
		}
		health.Waiting(ctx, d.Reason, fmt.Errorf("waiting for %s: %w", d.Name, err))
		if err.Error() != logged || time.Since(loggedAt) >= waitLogInterval {
			logged, loggedAt = err.Error(), time.Now()
			log.Warn().Err(err).Str("dependency", d.Name).Msg("waiting for a dependency that is not ready")
		}
		if err := retry.Wait(ctx); err != nil {
			return value, err
		}
	}
}
