package store

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"strings"
	"sync"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/rs/zerolog"
)

// DamageError means that the store's database is damaged, and that the node cannot repair it. It matches ErrCorrupt.
type DamageError struct {
	Dir   string // the directory of the store
	Cause error
}

// Error returns a single line. Pebble's errors can have several, of which only the first describes the damage.
func (e *DamageError) Error() string {
	return fmt.Sprintf("the store is damaged: %s", firstLine(e.Cause))
}

// Unwrap returns ErrCorrupt and the cause.
func (e *DamageError) Unwrap() []error { return []error{ErrCorrupt, e.Cause} }

// Remedy returns the instructions for the user, on one line.
func (e *DamageError) Remedy() string {
	return fmt.Sprintf("Stop the node, remove the directory %s and start the node again. It then downloads the chain "+
		"from its peers. If you run several operators, do this on one at a time. Never remove the slashing "+
		"protection database (key.vault) or the evidence file.", e.Dir)
}

func firstLine(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return line
}

// isUnreadable reports whether a read failed because of the file itself, rather than a limit or a permission.
func isUnreadable(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.EIO) || errors.Is(err, io.EOF) ||
		errors.Is(err, io.ErrUnexpectedEOF)
}

const (
	// damageFile contains the first error of a damaged database. It lets the health check report the damage after a
	// restart, and `operator doctor` report it without reading the whole store.
	damageFile     = "DAMAGED"
	maxDamageBytes = 4096
)

// damageLog remembers that the database is damaged, until a verification pass has read all of it without an error.
type damageLog struct {
	fs       vfs.FS
	dir      string
	log      zerolog.Logger
	readOnly bool

	mu      sync.Mutex   // guards the fields below
	first   *DamageError // nil if no damage is known
	reports int          // since the store was opened
}

func newDamageLog(dir string, o Options) *damageLog {
	d := &damageLog{fs: o.fs, dir: dir, log: o.Log}
	if f, err := o.fs.Open(d.path()); err == nil {
		// A read error is ignored, because the file's existence already shows that there is damage.
		text, _ := io.ReadAll(io.LimitReader(f, maxDamageBytes))
		_ = f.Close()
		d.first = d.wrap(errors.New(string(text)))
	}
	return d
}

func (d *damageLog) path() string { return d.fs.PathJoin(d.dir, damageFile) }

func (d *damageLog) wrap(cause error) *DamageError {
	dir, err := filepath.Abs(d.dir)
	if err != nil {
		dir = d.dir
	}
	return &DamageError{Dir: dir, Cause: cause}
}

// report records damage and returns its DamageError. Only the first report is logged and written to disk.
func (d *damageLog) report(cause error) error {
	damage := d.wrap(cause)
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.reports++; d.reports > 1 && d.first != nil {
		return damage
	}
	d.first = damage
	d.log.Error().Str("cause", firstLine(cause)).Str("remedy", damage.Remedy()).Msg("the store is damaged")
	if d.readOnly {
		return damage
	}
	f, err := d.fs.Create(d.path(), vfs.WriteCategoryUnspecified)
	if err == nil {
		_, err = f.Write([]byte(firstLine(cause) + "\n"))
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		d.log.Warn().Err(err).Msg("failed to record that the store is damaged")
	}
	return damage
}

// state returns the known damage, or nil, and the number of reports so far.
func (d *damageLog) state() (*DamageError, int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.first, d.reports
}

// clear forgets the damage, unless more was reported since state returned that number of reports.
func (d *damageLog) clear(reports int) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.first == nil || d.reports != reports {
		return nil
	}
	d.first = nil
	d.log.Info().Msg("the store was verified and is no longer damaged")
	return removeFile(d.fs, d.path())
}

// Problem describes any unrepaired damage to the store, and what to do about it. It is empty if none is known.
func (s *Store) Problem() string {
	if damage, _ := s.damage.state(); damage != nil {
		return damage.Error() + ". " + damage.Remedy()
	}
	if n := s.repairs.waiting.Load(); n > 0 {
		return fmt.Sprintf("stored payloads are damaged (%d left); fetching them again from peers. If this persists, "+
			"no reachable peer has them. Check the disk for errors.", n)
	}
	return ""
}
