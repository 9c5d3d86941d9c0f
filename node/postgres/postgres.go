// Package postgres keeps the archive of a node without stake in PostgreSQL, for teams that query it: the API's answers
// come from the same tables as everybody's SQL (migrations/). A namespace, a time, a height, a hash or the first bytes
// of a transaction, where a rollup may put its sender, find transactions by an index.
//
// Several nodes may have one database: each block is written once, by who comes first, and all serve it. Others read
// with a role that may only select. Everything of a block, its payload included, stands in the database, so that one
// backup and one replica have all of it.
//
// The connection string has a password. It comes from a file or the environment, and no error repeats it.
package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync/atomic"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/espresso-avs/espresso/node/archive"
)

// EnvURL is the environment variable with the connection string.
const EnvURL = "ESPRESSO_POSTGRES_URL"

// Archive is a chain in a database.
type Archive struct {
	pool     *pgxpool.Pool
	timeouts lockTimeouts
	migrated atomic.Bool
}

var _ archive.Archive = (*Archive)(nil)

// ReadURL is the connection string in a file, or in the environment when no file is named.
func ReadURL(file string) (string, error) {
	if file == "" {
		if url := os.Getenv(EnvURL); url != "" {
			return url, nil
		}
		return "", errors.New("postgres: name a file with the connection string in postgres.url_file, or set " + EnvURL)
	}
	raw, err := os.ReadFile(file)
	if err != nil {
		return "", fmt.Errorf("postgres.url_file: %w", err)
	}
	return strings.TrimSpace(string(raw)), nil
}

// Open connects and brings the schema up to date. It returns archive.ErrUnavailable if a retry may succeed.
func Open(ctx context.Context, url string) (*Archive, error) {
	a, err := New(ctx, url)
	if err != nil {
		return nil, err
	}
	if err := a.prepare(ctx); err != nil {
		return nil, errors.Join(err, a.Close())
	}
	return a, nil
}

// New returns an archive without connecting. The first successful call of Tip brings the schema up to date, and must
// come before all other calls.
func New(ctx context.Context, url string) (*Archive, error) {
	cfg, err := pgxpool.ParseConfig(url)
	if err != nil { // its text repeats parts of the string
		return nil, errors.New("postgres: the connection string cannot be read: write " +
			"postgres://user:password@host:5432/database")
	}
	// The driver's default mode creates named prepared statements. These belong to one server connection, and a pooler
	// in transaction mode uses a different one for each transaction.
	if !strings.Contains(url, "default_query_exec_mode") {
		cfg.ConnConfig.DefaultQueryExecMode = pgx.QueryExecModeCacheDescribe
	}
	if cfg.ConnConfig.ConnectTimeout == 0 {
		cfg.ConnConfig.ConnectTimeout = connectTimeout
	}
	pool, err := pgxpool.NewWithConfig(ctx, cfg)
	if err != nil {
		return nil, fmt.Errorf("postgres: %w", err)
	}
	return &Archive{pool: pool, timeouts: defaultTimeouts}, nil
}

// prepare migrates the schema, unless this process has already done so.
func (a *Archive) prepare(ctx context.Context) error {
	if a.migrated.Load() {
		return nil
	}
	err := a.migrate(ctx)
	switch {
	case err == nil:
		a.migrated.Store(true)
		return nil
	case isTemporary(err):
		return named("postgres", err)
	default:
		return fmt.Errorf("postgres: %w", err)
	}
}

// Close implements archive.Archive.
func (a *Archive) Close() error {
	a.pool.Close()
	return nil
}

// named translates the driver's errors into the archive's. Once the node has started, it retries after every error of
// the server or the network.
func named(what string, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, pgx.ErrNoRows):
		return fmt.Errorf("%s: %w", what, archive.ErrNotFound)
	case errors.Is(err, archive.ErrMoved), errors.Is(err, context.Canceled):
		return err
	case sqlState(err) == uniqueViolation: // another node has written the same block
		return fmt.Errorf("%s: %w", what, archive.ErrMoved)
	default:
		return fmt.Errorf("%s: %w: %w", what, archive.ErrUnavailable, err)
	}
}
