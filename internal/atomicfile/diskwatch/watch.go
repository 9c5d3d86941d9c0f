// Package diskwatch notices that the disk of a service has stalled, is full or fails.
//
// It does not time the service's own writes. Instead, it syncs one block of a file in each of the service's
// directories, at a fixed interval. That covers every library that uses the disk, and also an idle service. A large
// write raises no alarm, however long it takes, as long as the disk still completes small writes.
//
// A watch travels in the service's context, and from there in the contexts of its HTTP requests. Services that share a
// process therefore have separate watches.
package diskwatch

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"
)

const (
	// tick is the unit of the limits below. Ticks are counted instead of measuring time, because a suspended process
	// misses its ticks, and so does not blame the disk afterward.
	tick = time.Second
	// probeTicks is the interval between two probes of a directory.
	probeTicks = 2
	// stallTicks is how long a probe may take before the disk counts as stalled.
	stallTicks = 5
)

// ErrDisk matches every error of Check.
var ErrDisk = errors.New("the disk has stalled or fails")

// watch holds the state of one service's directories.
type watch struct {
	log       zerolog.Logger
	abandoned atomic.Int32 // The calls that Await no longer waits for, and that have not returned.

	mu   sync.Mutex // mu guards dirs and their problems. It is never held during I/O.
	dirs []*directory
}

type directory struct {
	path     string
	optional bool     // The service works without its files there, so only a stall is a problem.
	problem  *problem // This is nil while the disk works.
}

// problem is the reason why a directory cannot be written.
type problem struct {
	dir     string
	stalled time.Duration // How long a probe has been pending, or 0 if it has failed.
	cause   error
}

// Error implements error.
func (p *problem) Error() string {
	if p.stalled > 0 {
		return fmt.Sprintf("the disk of %s has stalled: a write has not finished for %s. Check the disk and the "+
			"kernel's log", p.dir, p.stalled)
	}
	return fmt.Sprintf("the disk of %s cannot be written: %v. Check its free space and the kernel's log", p.dir,
		p.cause)
}

// Unwrap returns ErrDisk.
func (*problem) Unwrap() error { return ErrDisk }

type watchKey struct{}

func watchOf(ctx context.Context) *watch {
	w, _ := ctx.Value(watchKey{}).(*watch)
	return w
}

// Start watches the directories until stop is called, and returns a context for Check. It continues after ctx ends,
// because a stall also blocks a shutdown. If ctx already has a watch, Start adds the directories to that one. It skips
// empty paths, and a directory may be created later.
func Start(ctx context.Context, log zerolog.Logger, dirs ...string) (_ context.Context, stop func()) {
	return start(ctx, log, dirs, false)
}

// StartOptional is like Start, for directories in which the service tolerates failed writes. It only reports a stall.
func StartOptional(ctx context.Context, log zerolog.Logger, dirs ...string) (_ context.Context, stop func()) {
	return start(ctx, log, dirs, true)
}

func start(ctx context.Context, log zerolog.Logger, dirs []string, optional bool) (_ context.Context, stop func()) {
	w := watchOf(ctx)
	if w == nil {
		w = &watch{log: log}
		ctx = context.WithValue(ctx, watchKey{}, w)
	}
	stopped := make(chan struct{})
	var running sync.WaitGroup
	for _, path := range dirs {
		if d := w.add(path, optional); d != nil {
			running.Go(func() { w.run(d, newProbe(d.path), stopped) })
		}
	}
	return ctx, func() {
		close(stopped)
		running.Wait()
	}
}

// Check returns an error that names the directory if a disk of ctx's service has stalled or cannot be written. It never
// blocks, and returns nil if ctx has no watch.
func Check(ctx context.Context) error {
	if p := watchOf(ctx).worst(); p != nil {
		return p
	}
	return nil
}

// Stalled returns how long a disk of ctx's service has been stalled, or 0.
func Stalled(ctx context.Context) time.Duration {
	if p := watchOf(ctx).worst(); p != nil {
		return p.stalled
	}
	return 0
}

// Handler passes the watch of ctx to the requests of a server that does not derive their contexts from ctx.
func Handler(ctx context.Context, next http.Handler) http.Handler {
	w := watchOf(ctx)
	return http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(out, r.WithContext(context.WithValue(r.Context(), watchKey{}, w)))
	})
}

// add returns a new directory of the watch, or nil if the path is empty or already watched.
func (w *watch) add(path string, optional bool) *directory {
	if path == "" {
		return nil
	}
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if slices.ContainsFunc(w.dirs, func(d *directory) bool { return d.path == path }) {
		return nil
	}
	d := &directory{path: path, optional: optional}
	w.dirs = append(w.dirs, d)
	return d
}

func (w *watch) remove(d *directory) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.dirs = slices.DeleteFunc(w.dirs, func(other *directory) bool { return other == d })
}

// worst returns the problem of the first stalled directory, or else of the first failing one, or nil. w may be nil.
func (w *watch) worst() *problem {
	if w == nil {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.worstLocked()
}

func (w *watch) worstLocked() (found *problem) {
	for _, d := range w.dirs {
		if p := d.problem; p != nil && (found == nil || found.stalled == 0 && p.stalled > 0) {
			found = p
		}
	}
	return found
}

// report sets or clears the problem of a directory. It logs when the service's first problem begins, and when its last
// one ends.
func (w *watch) report(d *directory, p *problem) {
	w.mu.Lock()
	before := w.worstLocked()
	d.problem = p
	after := w.worstLocked()
	w.mu.Unlock()
	switch {
	case before != nil && after == nil:
		w.log.Info().Str("dir", d.path).Msg("the disk works again")
	case before != nil || after == nil:
	case after.stalled > 0:
		w.log.Error().Str("dir", d.path).Msg("the disk has stalled")
	default:
		w.log.Error().Err(after.cause).Str("dir", d.path).Msg("the disk cannot be written")
	}
}

// run probes a directory until stopped is closed.
func (w *watch) run(d *directory, p *probe, stopped <-chan struct{}) {
	defer w.remove(d)
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	var pending chan error // This is nil between two probes.
	defer func() { finish(p, pending) }()
	begin := func() {
		result := make(chan error, 1)
		go func() { result <- p.write() }()
		pending = result
	}
	for ticks := 0; ; {
		select {
		case <-stopped:
			return
		case <-ticker.C:
			switch ticks++; {
			case pending == nil && ticks >= probeTicks:
				ticks = 0
				begin()
			case pending != nil && ticks >= stallTicks:
				w.report(d, &problem{dir: d.path, stalled: time.Duration(ticks) * tick})
			}
		case err := <-pending:
			switch pending = nil; {
			case err != nil && !d.optional && !errors.Is(err, errUnused):
				w.report(d, &problem{dir: d.path, cause: err})
			case ticks >= stallTicks:
				begin() // A stall only ends with a probe that finishes in time.
			default:
				w.report(d, nil)
			}
			ticks = 0
		}
	}
}

// finish closes a probe after its pending write. It waits for at most one tick, because the disk may have stalled.
func finish(p *probe, pending <-chan error) {
	closed := make(chan struct{})
	go func() {
		defer close(closed)
		if pending != nil {
			<-pending
		}
		p.close()
	}()
	select {
	case <-closed:
	case <-time.After(tick):
	}
}
