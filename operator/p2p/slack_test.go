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

// A slow or faulty peer can make every sampled ping late.
func TestLinkWatchPingsAllLinksRarelyWhileOthersReceiveData(t *testing.T) {
	const peers, seconds = 300, 120
	var w linkWatch
	links := make([]*link, peers)
	for i := range links {
		links[i] = &link{live: liveness{wire: new(wire)}}
	}
	sweeps := func(d time.Duration, receiving bool) (count int) {
		for slow := &links[0].live; d > 0; d -= checkInterval {
			if receiving {
				links[1].live.wire.received.Add(1)
			}
			if d%(2*time.Second) == 0 {
				slow.pinging.Store(true)
				slow.sample, slow.stalled = true, 0
			}
			if w.check(links) {
				count++
			}
		}
		return count
	}
	if count := sweeps(seconds*time.Second, true); count == 0 || count*peers > 10*seconds {
		t.Errorf("%d pings in %d seconds, want at most 10 per second", count*peers, seconds)
	}
	if sweeps(2*time.Second, false) == 0 {
		t.Error("the links are not pinged although none receives anything")
	}
}
