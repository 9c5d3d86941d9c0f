// Package testsize says how much of something a test plays: little in CI, less under the race detector, and as much as
// anyone likes by the environment.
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

// lasting is the variable that gives a hunt time in place of a size: HUNT_FOR=30m.
const lasting = "HUNT_FOR"

var (
	mu    sync.Mutex // guards began
	began = map[string]time.Time{}
)

// since is when the test, of which t may be a part, began to hunt.
func since(t testing.TB) time.Time {
	name, _, _ := strings.Cut(t.Name(), "/")
	mu.Lock()
	defer mu.Unlock()
	if began[name].IsZero() {
		began[name] = time.Now()
	}
	return began[name]
}

// Pick is the first without the race detector and the second under it, which makes everything some ten times slower.
func Pick[T any](plain, raced T) T {
	if Raced {
		return raced
	}
	return plain
}

// AtOnce lets more parallel tests run at once than there are processors, for those that mostly wait. TestMain calls it;
// go test's -parallel wins.
func AtOnce(tests int) {
	if err := flag.Set("test.parallel", strconv.Itoa(tests)); err != nil {
		panic(err) //nolint:forbidigo // the flag is missing only outside a test binary
	}
}

// Of is a test's size: what the variable says, or what fits CI with and without the race detector.
func Of(t testing.TB, variable string, plain, raced uint64) uint64 {
	t.Helper()
	text := os.Getenv(variable)
	if text == "" {
		return Pick(plain, raced)
	}
	n, err := strconv.ParseUint(text, 10, 63)
	if err != nil || n == 0 {
		t.Fatalf("%s=%q is no size: want a whole number above 0", variable, text)
	}
	return n
}

// More says whether a hunt goes on: while its size is not played, or with HUNT_FOR until that time has passed since its
// test began. The parts of a test should run at once then (go test -parallel): they share the time.
func More(t testing.TB, short bool) bool {
	t.Helper()
	text := os.Getenv(lasting)
	if text == "" {
		return short
	}
	d, err := time.ParseDuration(text)
	if err != nil || d <= 0 {
		t.Fatalf("%s=%q is no time: want 30m", lasting, text)
	}
	return time.Since(since(t)) < d
}
