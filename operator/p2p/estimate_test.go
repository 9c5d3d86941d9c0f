package p2p

import (
	"testing"
	"time"
)

// burst returns the history of a node that has just sent this many bytes at once.
func burst(at time.Time, bytes int64) []sentBefore { return []sentBefore{{at, 0}, {at, bytes}} }

func TestUplinkEstimateIgnoresDelaysThatItsDataDoesNotExplain(t *testing.T) {
	now := time.Unix(1, 0)
	var e uplinkEstimate
	for range 10 {
		e.update(burst(now, 2000), 300*time.Millisecond)
	}
	if e.speed != 0 {
		t.Errorf("the estimate is %v after delays on a nearly idle link", e.speed)
	}
	e.update(burst(now, 500_000), 100*time.Millisecond)
	e.update(burst(now, 500_000), 0)
	if e.speed != 0 {
		t.Errorf("the estimate is %v after a single delayed round", e.speed)
	}
	for range 2 {
		e.update(burst(now, 500_000), 100*time.Millisecond)
	}
	if e.speed != 5e6 {
		t.Errorf("the estimate is %v after 500 kB took 0.1 s twice", e.speed)
	}
}

func TestPacerSkipsOnlyPeersOnTheSameMachine(t *testing.T) {
	link := func(loopback bool, roundTrip time.Duration) *link {
		l := &link{loopback: loopback}
		l.noteRoundTrip(time.Second) // A busy machine delays some round trips.
		l.noteRoundTrip(roundTrip)
		l.noteRoundTrip(time.Second)
		return l
	}
	estimating, configured := &Network{}, &Network{cfg: Config{Uplink: 1}}
	local, proxied, near := link(true, time.Millisecond), link(true, 50*time.Millisecond), link(false, time.Millisecond)
	if estimating.usesUplink(local) || !estimating.usesUplink(proxied) || !estimating.usesUplink(near) ||
		!configured.usesUplink(local) {
		t.Error("the wrong peers count toward the upload limit")
	}
}
