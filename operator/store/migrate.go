package store

import (
	"errors"
	"fmt"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/rs/zerolog"
)

// migration leads from one schema to the next, row by row. A crash costs the batch that was under way: rows and how far
// the migration came are written together, so each row is gone through once and none is lost.
type migration struct {
	about  string // what it does, for the log
	prefix []byte // it goes through all rows with this prefix
	// row writes what becomes of one row. It must not write rows of the prefix behind this one: it would be given them.
	row func(b *pebble.Batch, key, value []byte) error
}

// migrations lead from firstSchema to the schema of this release; the order never changes. What only the chain's rules
// change needs none: a record with a version of its own is written once the chain has activated that version.
var migrations []migration

// One batch of a migration.
const (
	migrationRows  = 1000
	migrationBytes = 1 << 20
)

// tellEvery is between two lines of a long migration in the log, and before the first.
const tellEvery = time.Second

// migrate brings the rows to the schema of this release. A new store has it from the beginning.
func (s *Store) migrate(steps []migration, now func() time.Time, log zerolog.Logger) error {
	known := firstSchema + uint32(len(steps))
	b, err := s.get(metaSchema)
	if errors.Is(err, ErrNotFound) {
		return s.setSchema(schemaRow{is: known})
	}
	if err != nil {
		return err
	}
	row, err := decodeSchema(b)
	if err != nil {
		return s.corrupt(metaSchema, err)
	}
	if err := row.check(known); err != nil {
		return err
	}
	for row.is < known {
		step, to := steps[row.is-firstSchema], row.is+1
		row.into = to
		if err := s.run(step, row, newProgress(step, now, log)); err != nil {
			return fmt.Errorf("bring the store to schema %d (%s): %w; start again, it goes on from there", to,
				step.about, err)
		}
		row = schemaRow{is: to}
	}
	return nil
}

func (s *Store) setSchema(row schemaRow) error {
	if err := s.db.Set(metaSchema, row.encode(), pebble.Sync); err != nil {
		return fmt.Errorf("write the schema's version: %w", err)
	}
	return nil
}

// run goes on behind the last row that is done, and raises the schema at the end.
func (s *Store) run(m migration, row schemaRow, p *progress) error {
	for {
		from := m.prefix
		if len(row.done) > 0 {
			from = append(row.done, 0)
		}
		b := s.db.NewBatch()
		rows, last, err := s.fill(b, m, from)
		if err != nil {
			return errors.Join(err, b.Close())
		}
		if rows == 0 {
			p.end()
			return errors.Join(b.Close(), s.setSchema(schemaRow{is: row.into}))
		}
		row.done = last
		if err := errors.Join(b.Set(metaSchema, row.encode(), nil), b.Commit(pebble.NoSync)); err != nil {
			return err
		}
		p.add(rows)
	}
}

// fill writes what becomes of the next rows to a batch.
func (s *Store) fill(b *pebble.Batch, m migration, from []byte) (rows int, last []byte, err error) {
	err = s.scan(from, after(m.prefix), func(key, value []byte) (bool, error) {
		rows, last = rows+1, append(last[:0], key...)
		return rows < migrationRows && b.Len() < migrationBytes, m.row(b, key, value)
	})
	return rows, last, err
}

// progress says in the log how far a migration is, if it takes long.
type progress struct {
	about string
	now   func() time.Time
	log   zerolog.Logger
	next  time.Time // of a line
	rows  int
	told  bool
}

func newProgress(m migration, now func() time.Time, log zerolog.Logger) *progress {
	return &progress{about: m.about, now: now, log: log, next: now().Add(tellEvery)}
}

func (p *progress) add(rows int) {
	p.rows += rows
	if now := p.now(); !now.Before(p.next) {
		p.told, p.next = true, now.Add(tellEvery)
		p.log.Info().Str("migration", p.about).Int("rows", p.rows).
			Msg("the store is being upgraded; it may be killed, and goes on at the next start")
	}
}

func (p *progress) end() {
	if p.told {
		p.log.Info().Str("migration", p.about).Int("rows", p.rows).Msg("the store is upgraded")
	}
}
