package postgres

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

const (
	connectTimeout = 10 * time.Second
	readTimeout    = 30 * time.Second
	writeTimeout   = 10 * time.Minute // a batch can have 64 MiB of payloads and a million transactions
	pruneTimeout   = time.Hour

	// writerName is the application_name of a write transaction. It distinguishes the nodes from other sessions that
	// use the same database.
	writerName = "espresso node (writing)"

	lockNotAvailable = "55P03"
	uniqueViolation  = "23505"
)

// lockTimeouts keep a frozen node from blocking the other nodes that share its database.
type lockTimeouts struct {
	idle    time.Duration // the server ends a write transaction that is idle for this long
	lock    time.Duration // a node waits this long for a lock
	stalled time.Duration // how long another node may take to send a statement before it is disconnected
}

var defaultTimeouts = lockTimeouts{idle: 15 * time.Second, lock: 20 * time.Second, stalled: time.Minute}

// write runs f in a transaction. All settings are local to the transaction, so that they also work through a connection
// pooler in transaction mode.
func (a *Archive) write(ctx context.Context, timeout time.Duration, f func(context.Context, pgx.Tx) error) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	begin := fmt.Sprintf("begin; set local application_name = '%s'; set local lock_timeout = %d; "+
		"set local idle_in_transaction_session_timeout = %d", writerName, a.timeouts.lock.Milliseconds(),
		a.timeouts.idle.Milliseconds())
	options := pgx.TxOptions{BeginQuery: begin}
	err := a.unlessLost(ctx, func(ctx context.Context) error {
		return pgx.BeginTxFunc(ctx, a.pool, options, func(tx pgx.Tx) error { return f(ctx, tx) })
	})
	if sqlState(err) == lockNotAvailable {
		return errors.Join(err, a.endStalledWriters(ctx))
	}
	return err
}

// endStalledWriters disconnects nodes that froze in the middle of sending a statement, such as COPY. Their sessions are
// not idle, so the server's own timeout does not apply to them.
func (a *Archive) endStalledWriters(ctx context.Context) error {
	_, err := a.pool.Exec(ctx, `select pg_terminate_backend(pid) from pg_stat_activity
		where datname = current_database() and usename = current_user and application_name = $1
		and wait_event = 'ClientRead' and state_change < now() - make_interval(secs => $2)`,
		writerName, a.timeouts.stalled.Seconds())
	return err
}

// sqlState returns the server's error code, or an empty string if the error is not from the server.
func sqlState(err error) string {
	var rejected *pgconn.PgError
	if errors.As(err, &rejected) {
		return rejected.Code
	}
	return ""
}

// isTemporary reports whether an error at the start can go away without a change to the configuration. That is the case
// for network errors, and if the server is starting, stopping, read-only or out of resources. It is not the case for a
// wrong password, an unknown database or missing privileges.
func isTemporary(err error) bool {
	state := sqlState(err)
	if len(state) < 2 {
		return !errors.Is(err, errNewerSchema)
	}
	switch state[:2] {
	case "08", "25", "40", "53", "55", "57", "58":
		return true
	default:
		return false
	}
}
