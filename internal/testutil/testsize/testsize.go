// Package testsize chooses which tests run, and how much work they do. By default, only the first tier runs, with a
// small number of seeds or cases. TEST_SIZE=slow adds the second tier, which starts whole networks. TEST_SIZE=full also
// selects the full numbers. Most randomized tests have their own variable too, and HUNT_FOR runs them for a given time
// instead. The package also keeps tests from passing without running.
package testsize

import (
	"flag"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

const (
	sizeVariable     = "TEST_SIZE"
	durationVariable = "HUNT_FOR"
)

var (
	mu      sync.Mutex // guards started and seeded
	started = map[string]time.Time{}
	seeded  = map[testing.TB]bool{} // the running tests that have called More
)

// Full reports whether TEST_SIZE=full is set. It is always false under the race detector.
func Full() bool { return !Raced && os.Getenv(sizeVariable) == "full" }

// Choose returns full if TEST_SIZE=full is set, and quick otherwise.
func Choose[T any](full, quick T) T {
	if Full() {
		return full
	}
	return quick
}

// Pick returns raced under the race detector, which makes code about ten times slower, and plain otherwise. It is
// meant for timeouts.
func Pick[T any](plain, raced T) T {
	if Raced {
		return raced
	}
	return plain
}

// Of returns the number in the environment variable if it is set, and Choose(full, quick) otherwise.
func Of(t testing.TB, variable string, full, quick uint64) uint64 {
	t.Helper()
	text := os.Getenv(variable)
	if text == "" {
		return Choose(full, quick)
	}
	n, err := strconv.ParseUint(text, 10, 63)
	if err != nil || n == 0 {
		t.Fatalf("%s=%q is not a positive whole number", variable, text)
	}
	return n
}

// AtOnce sets how many parallel tests may run at once, for packages whose tests mostly wait. Call it from TestMain.
// The -parallel flag of go test overrides it.
func AtOnce(tests int) {
	if err := flag.Set("test.parallel", strconv.Itoa(tests)); err != nil {
		panic(err) //nolint:forbidigo // the flag is missing only outside a test binary
	}
}

// More reports whether a test should run another seed. Normally it returns remaining. If HUNT_FOR is set, it returns
// true until that time has passed since the top-level test first called More. Subtests share that time, so they
// should run in parallel. Each one still gets its first seed. More fails a test that has no seed to run.
func More(t testing.TB, remaining bool) bool {
	t.Helper()
	first, text := isFirstCall(t), os.Getenv(durationVariable)
	if text == "" {
		if first && !remaining {
			t.Fatalf("the test ran no seed; its size must be at least 1")
		}
		return remaining
	}
	d, err := time.ParseDuration(text)
	if err != nil || d <= 0 {
		t.Fatalf("%s=%q is not a duration such as 30m", durationVariable, text)
	}
	return time.Since(startOf(t)) < d || first
}

func isFirstCall(t testing.TB) bool {
	mu.Lock()
	defer mu.Unlock()
	if seeded[t] {
		return false
	}
	seeded[t] = true
	t.Cleanup(func() {
		mu.Lock()
		defer mu.Unlock()
		delete(seeded, t)
	})
	return true
}

func startOf(t testing.TB) time.Time {
	name, _, _ := strings.Cut(t.Name(), "/")
	mu.Lock()
	defer mu.Unlock()
	if started[name].IsZero() {
		started[name] = time.Now()
	}
	return started[name]
}
