package p2p

import (
	"testing"
	"time"
)

func TestLinkWatchAllowsMoreTimeOnlyWhileAllPingsAreSlow(t *testing.T) {
	var w linkWatch
	l := &link{live: liveness{wire: new(wire)}}
	run := func(d time.Duration, receiving bool) {
		for ; d > 0; d -= checkInterval {
			if receiving {
				l.live.wire.received.Add(1)
			}
			w.check([]*link{l})
		}
	}
	ping := func(took time.Duration) {
		l.live.pinging.Store(true)
		l.live.waited = checkInterval
		run(took, true)
		l.live.pinging.Store(false)
		run(checkInterval, true)
	}
	expect := func(when string, want time.Duration) {
		t.Helper()
		if got := w.slack(); got != want {
			t.Errorf("%s: the slack is %s, want %s", when, got, want)
		}
	}
	ping(3 * time.Second)
	ping(4 * time.Second)
	expect("after two slow pings", 0)
	ping(5 * time.Second)
	expect("after three slow pings", 6*time.Second)
	run(3*time.Second, false)
	expect("if nothing arrives", -time.Second)
	run(slackLife, true)
	expect("much later", 0)
}
