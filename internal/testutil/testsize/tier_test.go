package testsize_test

import (
	"flag"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// setFlag changes a flag of go test until the test ends. The tests that run have been selected by then.
func setFlag(t *testing.T, name, value string) {
	before := flag.Lookup(name).Value.String()
	t.Cleanup(func() { flag.Set(name, before) })
	flag.Set(name, value)
}

func TestTiersFollowTheSize(t *testing.T) {
	for _, c := range []struct{ size, run, slow, fullOnly string }{
		{"", "", "skipped", "skipped"},
		{"", "Devnet", "passed", "skipped"},
		{"slow", "", "passed", "skipped"},
		{"full", "", "passed", testsize.Pick("passed", "skipped")},
		{"Full", "", "failed", "failed"},
	} {
		t.Setenv("TEST_SIZE", c.size)
		setFlag(t, "test.run", c.run)
		setFlag(t, "test.bench", "")
		slow, fullOnly := outcomeOf(t, testsize.Slow), outcomeOf(t, testsize.FullOnly)
		if slow != c.slow || fullOnly != c.fullOnly {
			t.Errorf("%+v: a slow test %s, and a test of the full check %s", c, slow, fullOnly)
		}
	}
}
