package postgres

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
)

// SetTimeouts replaces the lock timeouts.
func (a *Archive) SetTimeouts(idle, lock, stalled time.Duration) {
	a.timeouts = lockTimeouts{idle: idle, lock: lock, stalled: stalled}
}

// WithTipLocked calls f in a write transaction that has locked the tip, as Append does.
func (a *Archive) WithTipLocked(ctx context.Context, f func(pgx.Tx) error) error {
	return a.write(ctx, writeTimeout, func(ctx context.Context, tx pgx.Tx) error {
		if _, err := readTip(ctx, tx, " for update"); err != nil {
			return err
		}
		return f(tx)
	})
}
