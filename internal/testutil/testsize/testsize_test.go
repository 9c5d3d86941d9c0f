package testsize_test

import (
	"runtime"
	"sync"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

func TestOfFollowsTheEnvironment(t *testing.T) {
	for _, c := range []struct {
		size, own string
		want      uint64
	}{{"", "", 2}, {"full", "", testsize.Pick[uint64](7, 2)}, {"", "9", 9}, {"full", "9", 9}} {
		t.Setenv("TEST_SIZE", c.size)
		t.Setenv("SOME_SIZE", c.own)
		if got := testsize.Of(t, "SOME_SIZE", 7, 2); got != c.want {
			t.Errorf("TEST_SIZE=%q SOME_SIZE=%q: got %d, want %d", c.size, c.own, got, c.want)
		}
	}
}

func TestMorePrefersTheDuration(t *testing.T) {
	for _, c := range []struct {
		duration        string
		remaining, want bool
	}{{"", true, true}, {"", false, false}, {"1h", false, true}, {"1ns", true, false}} {
		t.Setenv("HUNT_FOR", c.duration)
		if got := testsize.More(t, c.remaining); got != c.want {
			t.Errorf("HUNT_FOR=%q, remaining=%v: got %v", c.duration, c.remaining, got)
		}
	}
}

// recorder is a test that records how it ends.
type recorder struct {
	testing.TB
	outcome string
}

func (r *recorder) Fatalf(string, ...any) { r.end("failed") }
func (r *recorder) Skip(...any)           { r.end("skipped") }

func (r *recorder) end(outcome string) {
	r.outcome = outcome
	runtime.Goexit()
}

func outcomeOf(t *testing.T, test func(testing.TB)) string {
	r := &recorder{TB: t, outcome: "passed"}
	var running sync.WaitGroup
	running.Go(func() { test(r) })
	running.Wait()
	return r.outcome
}

func TestMoreFailsTestWithoutSeeds(t *testing.T) {
	for _, c := range []struct {
		duration   string
		seeds, ran int
		want       string
	}{{"", 0, 0, "failed"}, {"", 2, 2, "passed"}, {"1ns", 2, 1, "passed"}} {
		t.Setenv("HUNT_FOR", c.duration)
		ran := 0
		got := outcomeOf(t, func(t testing.TB) {
			for testsize.More(t, ran < c.seeds) {
				ran++
			}
		})
		if got != c.want || ran < c.ran {
			t.Errorf("%+v: the test %s after %d seeds", c, got, ran)
		}
	}
}

func TestToolFailsOnlyIfToolsAreRequired(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	for required, want := range map[string]string{"": "skipped", "1": "failed"} {
		t.Setenv("REQUIRE_TOOLS", required)
		if got := outcomeOf(t, func(t testing.TB) { testsize.Tool(t, "helm") }); got != want {
			t.Errorf("REQUIRE_TOOLS=%q: the test %s, want %s", required, got, want)
		}
	}
}
