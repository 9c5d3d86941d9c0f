package store

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/rs/zerolog"
)

// openPebble locks the directory, checks the database without changing it, and then opens it for writing.
func openPebble(dir string, o Options, damage *damageLog) (*pebble.DB, error) {
	lock, err := lockDirectory(dir, o)
	if err != nil {
		return nil, err
	}
	cache := pebble.NewCache(int64(o.CacheMB) << 20)
	defer cache.Unref()
	options := pebbleOptions(o, lock, cache, damage)
	if err := inspect(dir, options, &Store{damage: damage}, o, nil); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	db, err := pebble.Open(dir, options)
	// An open database has its own reference to the lock. If opening failed, this releases the lock.
	return db, errors.Join(openError(err, damage), lock.Close())
}

func lockDirectory(dir string, o Options) (*pebble.Lock, error) {
	lock, err := pebble.LockDirectory(dir, o.fs)
	if errors.Is(err, syscall.EAGAIN) || err != nil && strings.Contains(err.Error(), "held by current process") {
		return nil, ErrInUse
	}
	if err != nil {
		return nil, fmt.Errorf("lock: %w", err)
	}
	return lock, nil
}

// openError classifies an error of pebble.Open. Pebble marks only some kinds of damage as corruption. A missing table
// or an unreadable options file is a plain error. So every error counts as damage, unless another version wrote the
// files or the operating system rejected an operation, for example because the disk is full.
func openError(err error, damage *damageLog) error {
	if err == nil {
		return nil
	}
	if other := otherFormat(err); other != nil {
		return other
	}
	var errno syscall.Errno
	if errors.As(err, &errno) && !isUnreadable(err) {
		return err
	}
	return damage.report(err)
}

func pebbleOptions(o Options, lock *pebble.Lock, cache *pebble.Cache, damage *damageLog) *pebble.Options {
	log := logger{o.Log, o.Fatal, damage}
	options := &pebble.Options{
		FS: blobGuard{o.fs, damage}, Lock: lock, Cache: cache, Comparer: order, MaxOpenFiles: 256,
		FormatMajorVersion: pebbleFormat,
		MemTableSize:       uint64(o.MemTableMB) << 20, MemTableStopWritesThreshold: 3, Logger: log,
		EventListener: &pebble.EventListener{ // By default, Pebble ends the process if a file is damaged.
			DataCorruption: func(i pebble.DataCorruptionInfo) {
				// The result is ignored, because the failed read returns the same error.
				_ = damage.report(fmt.Errorf("%s: %w", i.Path, i.Details))
			},
			BackgroundError: func(err error) {
				if !pebble.IsCorruptionError(err) && !errors.Is(err, errBadBlob) { // damage is logged only once
					o.Log.Error().Err(err).Msg("the store failed to write")
				}
			},
			FlushEnd: func(i pebble.FlushInfo) { // Pebble would retry forever and block all writers.
				if errors.Is(i.Err, syscall.ENOSPC) {
					log.Fatalf("flush: %v", i.Err)
				}
			},
		},
	}
	// Store large values separately, so that compactions do not rewrite them.
	options.Experimental.ValueSeparationPolicy = func() pebble.ValueSeparationPolicy {
		return pebble.ValueSeparationPolicy{Enabled: true, MinimumSize: 4096, MaxBlobReferenceDepth: 10,
			RewriteMinimumAge: 5 * time.Minute, TargetGarbageRatio: 0.3}
	}
	for i := range options.Levels {
		options.Levels[i].FilterPolicy = bloom.FilterPolicy(10)
		options.Levels[i].Compression = func() *sstable.CompressionProfile { return &rowCompression }
	}
	return options
}

// rowCompression compresses rows, which halves their size because they repeat many hashes. It does not compress
// separated values. Those are payloads and shares, and compressing them would cost 10% of the node's CPU time for no
// gain.
var rowCompression = func() sstable.CompressionProfile {
	p := *sstable.SnappyCompression
	p.ValueBlocks = sstable.NoCompression.ValueBlocks
	return p
}()

// logger forwards Pebble's errors to the node's log, and drops its informational messages.
type logger struct {
	log    zerolog.Logger
	fatal  func(error)
	damage *damageLog
}

func (l logger) Infof(string, ...any) {}

func (l logger) Errorf(format string, args ...any) {
	l.log.Error().Msg("pebble: " + strings.TrimSpace(fmt.Sprintf(format, args...)))
}

// Fatalf is called by Pebble if it cannot write its log. It must not return, because a node that cannot store its
// shares must stop voting.
func (l logger) Fatalf(format string, args ...any) {
	f := &fatalError{text: "fatal store error: " + strings.TrimSpace(fmt.Sprintf(format, args...))}
	for _, a := range args {
		if err, ok := a.(error); ok {
			f.cause = err
		}
	}
	if pebble.IsCorruptionError(f.cause) || errors.Is(f.cause, fs.ErrNotExist) {
		f.cause = l.damage.report(f.cause)
	}
	if l.fatal != nil {
		l.fatal(f)
	}
	panic(f) //nolint:forbidigo // If this returned, Pebble would continue with a broken log.
}

// fatalError holds the formatted message of a fatal Pebble error, and its cause.
type fatalError struct {
	text  string
	cause error
}

func (f *fatalError) Error() string { return f.text }

func (f *fatalError) Unwrap() error { return f.cause }
