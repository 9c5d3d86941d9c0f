package diskwatch

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/atomicfile/fsync"
)

// fixture is a watched directory in virtual time.
type fixture struct {
	dir string

	mu    sync.Mutex
	sync  func() error // Replaces the syncs in dir.
	lines []string
}

func (f *fixture) Write(line []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.lines = append(f.lines, string(line))
	return len(line), nil
}

func (f *fixture) setSync(sync func() error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.sync = sync
}

// stall blocks the syncs until resume is called.
func (f *fixture) stall() (resume func()) {
	resumed := make(chan struct{})
	f.setSync(func() error { <-resumed; return nil })
	return func() { close(resumed) }
}

func (f *fixture) expectLog(t *testing.T, want ...string) {
	t.Helper()
	f.mu.Lock()
	defer f.mu.Unlock()
	for i := range max(len(want), len(f.lines)) {
		if len(want) != len(f.lines) || !strings.Contains(f.lines[i], want[i]) {
			t.Fatalf("the log is %q, want %q", f.lines, want)
		}
	}
}

func withWatch(t *testing.T, test func(context.Context, *testing.T, *fixture)) {
	f := &fixture{dir: t.TempDir(), sync: func() error { return nil }}
	defer func(real func(*os.File) error) { fsync.Data = real }(fsync.Data)
	fsync.Data = func(file *os.File) error {
		if filepath.Dir(file.Name()) != f.dir {
			return nil
		}
		f.mu.Lock()
		sync := f.sync
		f.mu.Unlock()
		return sync()
	}
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := Start(t.Context(), zerolog.New(f), "", t.TempDir(), f.dir, filepath.Join(f.dir, "missing"))
		defer stop()
		test(ctx, t, f)
	})
}

func pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func TestWatchReportsAStallOnceAndOnlyToItsService(t *testing.T) {
	withWatch(t, func(ctx context.Context, t *testing.T, f *fixture) {
		other, stop := Start(t.Context(), zerolog.Nop(), t.TempDir())
		defer stop()
		pass(time.Minute)
		resume := f.stall()
		if pass(4 * time.Second); Check(ctx) != nil {
			t.Errorf("after 4 seconds: %v", Check(ctx))
		}
		pass(3 * time.Second)
		if err := Check(ctx); !errors.Is(err, ErrDisk) || !strings.Contains(err.Error(), f.dir+" has stalled") {
			t.Errorf("after 7 seconds: %v", err)
		}
		if pass(time.Minute); Stalled(ctx) < time.Minute || Check(other) != nil {
			t.Errorf("stalled for %s, and the other service reports %v", Stalled(ctx), Check(other))
		}
		resume()
		if synctest.Wait(); Check(ctx) != nil {
			t.Errorf("after the stall: %v", Check(ctx))
		}
		f.expectLog(t, "the disk has stalled", "the disk works again")
	})
}

func TestWatchToleratesASlowDisk(t *testing.T) {
	withWatch(t, func(_ context.Context, t *testing.T, f *fixture) {
		f.setSync(func() error { time.Sleep(3500 * time.Millisecond); return nil })
		pass(time.Minute)
		f.setSync(func() error { return nil })
		pass(time.Minute)
		f.expectLog(t)
	})
}

func TestWatchDoesNotFlapWhileEveryWriteIsLate(t *testing.T) {
	withWatch(t, func(_ context.Context, t *testing.T, f *fixture) {
		f.setSync(func() error { time.Sleep(6500 * time.Millisecond); return nil })
		pass(time.Minute)
		f.setSync(func() error { return nil })
		pass(time.Minute)
		f.expectLog(t, "the disk has stalled", "the disk works again")
	})
}

func TestWatchReportsAFullOrFailingDisk(t *testing.T) {
	for _, errno := range []syscall.Errno{syscall.ENOSPC, syscall.EIO} {
		withWatch(t, func(ctx context.Context, t *testing.T, f *fixture) {
			f.setSync(func() error { return errno })
			pass(time.Minute)
			if err := Check(ctx); err == nil || !strings.Contains(err.Error(), errno.Error()) || Stalled(ctx) > 0 {
				t.Errorf("got %v, want %v", err, errno)
			}
			f.setSync(func() error { return nil })
			pass(3 * time.Second)
			f.expectLog(t, "the disk cannot be written", "the disk works again")
		})
	}
}

func TestWatchOnlyReportsAStallOfAnOptionalDirectory(t *testing.T) {
	withWatch(t, func(_ context.Context, t *testing.T, f *fixture) {
		ctx, stop := StartOptional(t.Context(), zerolog.Nop(), f.dir)
		defer stop()
		f.setSync(func() error { return syscall.ENOSPC })
		if pass(time.Minute); Check(ctx) != nil {
			t.Errorf("with a full disk: %v", Check(ctx))
		}
		defer f.stall()()
		if pass(time.Minute); Stalled(ctx) == 0 {
			t.Errorf("with a stalled disk: %v", Check(ctx))
		}
	})
}

func TestProbeStaysSmallAndLeavesNoFile(t *testing.T) {
	withWatch(t, func(_ context.Context, t *testing.T, f *fixture) {
		p := newProbe(f.dir)
		defer p.close()
		for range 2 * maxBlocks * growEvery {
			if err := p.write(); err != nil {
				t.Fatal(err)
			}
		}
		info, err := p.file.Stat()
		if files, _ := os.ReadDir(f.dir); err != nil || info.Size() != maxBlocks*blockBytes || len(files) > 0 {
			t.Errorf("the file is %+v (%v), and the directory has %v", info, err, files)
		}
	})
}

func TestAwaitOnlyAbandonsCallsDuringAStall(t *testing.T) {
	withWatch(t, func(ctx context.Context, t *testing.T, f *fixture) {
		if got, err := Await(ctx, func() int { time.Sleep(time.Minute); return 7 }); got != 7 || err != nil {
			t.Errorf("a slow call returned %d, %v", got, err)
		}
		defer f.stall()()
		lock := make(chan struct{})
		var calls atomic.Int32
		for range 3 * maxAbandoned {
			if _, err := Await(ctx, func() any { calls.Add(1); return <-lock }); !errors.Is(err, ErrDisk) {
				t.Fatalf("a blocked call returned %v", err)
			}
		}
		if calls.Load() != maxAbandoned {
			t.Errorf("%d calls are blocked", calls.Load())
		}
		close(lock)
		synctest.Wait()
		if got, err := Await(ctx, func() int { return 7 }); got != 7 || err != nil {
			t.Errorf("a call that needs no disk returned %d, %v", got, err)
		}
	})
}
