package store

import (
	"errors"
	"fmt"
	"strings"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/rs/zerolog"
)

func openPebble(dir string, o Options) (*pebble.DB, error) {
	lock, err := pebble.LockDirectory(dir, o.fs)
	if errors.Is(err, syscall.EAGAIN) || err != nil && strings.Contains(err.Error(), "held by current process") {
		return nil, ErrInUse
	}
	if err != nil {
		return nil, fmt.Errorf("lock: %w", err)
	}
	cache := pebble.NewCache(int64(o.CacheMB) << 20)
	defer cache.Unref()
	options := pebbleOptions(o, lock, cache)
	if err := inspect(dir, options, firstSchema+uint32(len(o.steps))); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	db, err := pebble.Open(dir, options)
	// The database holds the lock for itself now; without one, this lets go of it.
	return db, errors.Join(err, lock.Close())
}

func pebbleOptions(o Options, lock *pebble.Lock, cache *pebble.Cache) *pebble.Options {
	options := &pebble.Options{
		FS: o.fs, Lock: lock, Cache: cache, Comparer: order, MaxOpenFiles: 256, FormatMajorVersion: pebbleFormat,
		MemTableSize: uint64(o.MemTableMB) << 20, MemTableStopWritesThreshold: 3, Logger: logger{o.Log, o.Fatal},
		EventListener: &pebble.EventListener{ // Pebble's own answer to a damaged file is to end the process
			DataCorruption: func(i pebble.DataCorruptionInfo) {
				o.Log.Error().Str("detail", i.String()).Msg("the store is damaged")
			},
			BackgroundError: func(err error) { o.Log.Error().Err(err).Msg("the store cannot write") },
			FlushEnd: func(i pebble.FlushInfo) { // Pebble tries again for ever, and lets writers wait
				if errors.Is(i.Err, syscall.ENOSPC) {
					logger{o.Log, o.Fatal}.Fatalf("flush: %v", i.Err)
				}
			},
		},
	}
	// Large values are written to the log and once more, and not again whenever keys are sorted.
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

// rowCompression halves the rows, which repeat each other's hashes. Nearly all bytes are payloads and their codes,
// which are no rows but separated values: compressing those costs a tenth of the node and gains nothing.
var rowCompression = func() sstable.CompressionProfile {
	p := *sstable.SnappyCompression
	p.ValueBlocks = sstable.NoCompression.ValueBlocks
	return p
}()

// logger passes on what an operator must see.
type logger struct {
	log   zerolog.Logger
	fatal func(error)
}

func (l logger) Infof(string, ...any) {}

func (l logger) Errorf(format string, args ...any) {
	l.log.Error().Msg("pebble: " + strings.TrimSpace(fmt.Sprintf(format, args...)))
}

// Fatalf is what Pebble calls when its log cannot be written; it must not return, and a node that cannot keep its
// shares must not go on.
func (l logger) Fatalf(format string, args ...any) {
	f := &fault{text: "the store cannot go on: " + strings.TrimSpace(fmt.Sprintf(format, args...))}
	for _, a := range args {
		if err, ok := a.(error); ok {
			f.cause = err
		}
	}
	if l.fatal != nil {
		l.fatal(f)
	}
	panic(f) //nolint:forbidigo // Pebble goes on with a broken log if this returns
}

// fault is Pebble's last word, with the error that it has formatted already.
type fault struct {
	text  string
	cause error
}

func (f *fault) Error() string { return f.text }

func (f *fault) Unwrap() error { return f.cause }
