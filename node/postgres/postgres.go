// Package postgres stores a full node's archive in PostgreSQL, for teams that want to query it with SQL. The API reads
// the same tables, which are defined in migrations/. Transactions are indexed by namespace, time, height, hash and
// their first bytes, where a rollup can put the sender.
//
// Several nodes can share one database. The first node to fetch a block writes it, and all of them serve it. Other
// applications should use a read-only role. The database contains complete blocks, including payloads, so a backup or a
// replica has all the data.
//
// The connection string contains a password, so it is read from a file or the environment and never appears in errors.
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

// Archive is an archive.Archive in a PostgreSQL database.
type Archive struct {
	pool     *pgxpool.Pool
	timeouts lockTimeouts
	migrated atomic.Bool
}

var _ archive.Archive = (*Archive)(nil)

// ReadURL reads the connection string from file, or from the environment variable EnvURL if file is empty.
func ReadURL(file string) (string, error) {
	if file == "" {
		if url := os.Getenv(EnvURL); url != "" {
			return url, nil
		}
		return "", errors.New("postgres: no connection string: put it in a file and set postgres.url_file, or set " +
			EnvURL)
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
	if err != nil { // do not wrap the error, because it can contain the password
		return nil, errors.New("postgres: invalid connection string: use the form " +
			"postgres://user:password@host:5432/database")
	}
	if hasUnescapedPassword(url) {
		return nil, errors.New("postgres: invalid connection string: write / as %2F, ? as %3F and # as %23 in the " +
			"password, and @ as %40 in the database's name")
	}
	// The driver's default mode creates named prepared statements. These belong to one server connection, so they break
	// behind a pooler such as PgBouncer, which may use a different connection for each transaction.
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

// hasUnescapedPassword reports whether a URL has an @ after its host, other than in a parameter's value. Parts of the
// password would then be read as the port and the database, which errors quote.
func hasUnescapedPassword(url string) bool {
	scheme, rest, _ := strings.Cut(url, "://")
	end := strings.IndexAny(rest, "/?#")
	if scheme != "postgres" && scheme != "postgresql" || end < 0 || strings.Contains(rest[:end], "@") {
		return false
	}
	path, query, _ := strings.Cut(rest[end:], "?")
	key, _, _ := strings.Cut(query, "=")
	return strings.Contains(rest[:end], ":") && strings.Contains(path+key, "@")
}

// prepare migrates the schema, unless this process has already done so.
func (a *Archive) prepare(ctx context.Context) error {
	if a.migrated.Load() {
		return nil
	}
	err := a.migrate(ctx, baseSchema)
	switch {
	case err == nil:
		a.migrated.Store(true)
		return nil
	case isTemporary(err):
		return translateError("postgres", err)
	default:
		return fmt.Errorf("postgres: %w", err)
	}
}

// Close implements archive.Archive.
func (a *Archive) Close() error {
	a.pool.Close()
	return nil
}

// translateError converts the driver's errors into the archive's. Once the node has started, it retries after every
// error of the server or the network.
func translateError(what string, err error) error {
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
