package logqueue

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// output records lines. Each write first calls before, and fails if that does.
type output struct {
	mu      sync.Mutex
	before  func() error
	lines   []string
	resumed []uint64
}

func newOutput(before func() error) (*output, *Queue) {
	o := &output{before: before}
	return o, New(o, func(lines uint64) { o.resumed = append(o.resumed, lines) })
}

func (o *output) Write(p []byte) (int, error) {
	if err := o.before(); err != nil {
		return 0, err
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.lines = append(o.lines, string(p))
	return len(p), nil
}

func TestWriteReachesAFastOutputBeforeItReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, q := newOutput(func() error { return nil })
		for i := range 100 {
			if fmt.Fprintln(q, i); len(o.lines) != i+1 {
				t.Fatalf("%d of %d lines were written", len(o.lines), i+1)
			}
		}
	})
}

func TestQueueDropsAndCountsLinesWhileTheOutputIsBlocked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size, kept, extra = 1 << 10, maxBytes >> 10, 10
		resume, began, before := make(chan struct{}), time.Now(), Dropped()
		o, q := newOutput(func() error { <-resume; return nil })
		for i := range kept + extra {
			fmt.Fprintf(q, "%0*d\n", size-1, i)
		}
		if waited := time.Since(began); waited > maxWait || Dropped()-before != extra {
			t.Errorf("the writer waited for %s, and %d lines were dropped", waited, Dropped()-before)
		}
		if q.Flush(t.Context(), time.Second); time.Since(began) > time.Second {
			t.Errorf("Flush waited for %s", time.Since(began))
		}
		close(resume)
		synctest.Wait()
		if len(o.lines) != kept || !slices.IsSorted(o.lines) || !slices.Equal(o.resumed, []uint64{extra}) {
			t.Errorf("%d lines were written, and the notices are %v", len(o.lines), o.resumed)
		}
	})
}

func TestSlowOutputNeitherDelaysTheWriterNorLosesLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, q := newOutput(func() error { time.Sleep(3 * time.Millisecond); return nil })
		began := time.Now()
		for i := range 1000 {
			fmt.Fprintln(q, i)
		}
		if waited := time.Since(began); waited > maxWait {
			t.Errorf("the writer waited for %s", waited)
		}
		if q.Flush(t.Context(), time.Second); len(o.lines) != 1000 {
			t.Errorf("%d lines were written", len(o.lines))
		}
	})
}

func TestQueueCountsLinesThatTheOutputRejects(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var failure error = syscall.EPIPE
		o, q := newOutput(func() error { return failure })
		if _, err := fmt.Fprint(q, "one\ntwo\n"); err != nil {
			t.Error(err)
		}
		failure = nil
		fmt.Fprintln(q, "three")
		if strings.Join(o.lines, "") != "three\n" || !slices.Equal(o.resumed, []uint64{2}) {
			t.Errorf("the lines are %q, and the notices %v", o.lines, o.resumed)
		}
	})
}
