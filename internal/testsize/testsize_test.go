package testsize_test

import (
	"testing"

	"github.com/espresso-avs/espresso/internal/testsize"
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
