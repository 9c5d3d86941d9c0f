package postgres

import (
	"context"
	"errors"
	"sync"

	"github.com/espresso-avs/espresso/internal/clock"
)

var errConnectionLost = errors.New("the connection has stopped responding, and the server has no write in progress")

// unlessLost calls write, and cancels it if the server has no write transaction. A timeout cannot detect a connection
// that a proxy or firewall has silently dropped, because a valid write may take many minutes.
func (a *Archive) unlessLost(ctx context.Context, write func(context.Context) error) error {
	var watching sync.WaitGroup
	defer watching.Wait()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	watching.Go(func() {
		for clock.Sleep(ctx, 2*a.timeouts.idle) == nil {
			if a.hasNoWriter(ctx) {
				cancel(errConnectionLost)
			}
		}
	})
	err := write(ctx)
	if err != nil && errors.Is(context.Cause(ctx), errConnectionLost) {
		return errConnectionLost
	}
	return err
}

// hasNoWriter reports whether the server confirms that no node is writing. A replica cannot confirm that.
func (a *Archive) hasNoWriter(ctx context.Context) (none bool) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	err := a.pool.QueryRow(ctx, `select not pg_is_in_recovery() and not exists (select from pg_stat_activity
		where datname = current_database() and application_name = $1)`, writerName).Scan(&none)
	return err == nil && none
}
