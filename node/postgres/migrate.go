package postgres

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
)

// migrations holds the schema migrations, numbered from 1. Never edit a released migration. Add a new one instead.
//
//go:embed migrations/*.sql
var migrations embed.FS

// A database only gets a version above baseSchema when it needs one, so that other databases can still be downgraded.
const (
	baseSchema    = 2
	partialSchema = 3 // The database lacks old blocks, so version 0.2.0 must reject it.
	blobSchema    = 4 // The database has the tables for blobs.
)

// migrationLock is the advisory lock that is held during a migration, because several nodes may start at once.
const migrationLock = 0x65737072657373 // "espress"

// migrationTimeout limits one migration, which may have to index a large table.
const migrationTimeout = 24 * time.Hour

var errNewerSchema = errors.New("a newer release wrote the database")

// migrate upgrades the schema to at least the version target, with one transaction per migration.
func (a *Archive) migrate(ctx context.Context, target int) error {
	files, err := migrations.ReadDir("migrations")
	if err != nil {
		return err
	}
	for done := false; !done; {
		err := a.write(ctx, migrationTimeout, func(ctx context.Context, tx pgx.Tx) (err error) {
			done, err = migrateOnce(ctx, tx, target, len(files))
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func migrateOnce(ctx context.Context, tx pgx.Tx, target, newest int) (done bool, err error) {
	if _, err := tx.Exec(ctx, "select pg_advisory_xact_lock($1)", int64(migrationLock)); err != nil {
		return false, err
	}
	if _, err := tx.Exec(ctx, `create table if not exists schema_version
		(version integer primary key, applied timestamptz not null default now())`); err != nil {
		return false, err
	}
	var version int
	if err := tx.QueryRow(ctx, "select coalesce(max(version), 0) from schema_version").Scan(&version); err != nil {
		return false, err
	}
	if version > newest {
		return false, fmt.Errorf("%w: it has schema %d, and this release supports up to %d; upgrade this node",
			errNewerSchema, version, newest)
	}
	if version >= target {
		return true, nil
	}
	script, err := migrations.ReadFile(fmt.Sprintf("migrations/%d.sql", version+1))
	if err != nil {
		return false, err
	}
	if _, err := tx.Exec(ctx, string(script)); err != nil {
		return false, fmt.Errorf("migration %d: %w", version+1, err)
	}
	_, err = tx.Exec(ctx, "insert into schema_version (version) values ($1)", version+1)
	return false, err
}

// markPartial raises the schema version to partialSchema, unless the database already has it.
func markPartial(ctx context.Context, tx pgx.Tx) error {
	_, err := tx.Exec(ctx, "insert into schema_version (version) values ($1) on conflict do nothing", partialSchema)
	return err
}
