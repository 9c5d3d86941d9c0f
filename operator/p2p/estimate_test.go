package p2p

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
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

// Probes are delayed by up to 90 ms, although the node never sends faster than its uplink carries the data.
func TestUplinkEstimateDoesNotCollapseUnderJitter(t *testing.T) {
	const speed, round = 5e6, 200 * time.Millisecond
	history := []sentBefore{{time.Unix(1, 0), 0}}
	var e uplinkEstimate
	send := func(rate float64, delay time.Duration) {
		last := history[len(history)-1]
		history = append(history[max(0, len(history)-20):], sentBefore{last.at.Add(round),
			last.bytes + int64(rate*round.Seconds())})
		e.update(history, delay)
	}
	for i := range 100 {
		if send(1e6, time.Duration(i%10)*10*time.Millisecond); e.speed != 0 {
			t.Fatalf("jitter alone caused an estimate of %v", e.speed)
		}
	}
	e.speed, e.certain = speed, speed
	for i := range 300 {
		if send(min(e.pace(), speed), time.Duration(i%10)*10*time.Millisecond); e.speed < 0.9*speed {
			t.Fatalf("the estimate fell to %v in round %d", e.speed, i)
		}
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

func TestProbeRoundSubtractsPausesOfTheProcess(t *testing.T) {
	const delay = 150 * time.Millisecond
	for pause, want := range map[time.Duration]time.Duration{0: delay, 60 * time.Millisecond: 0} {
		now := time.Unix(1, 0)
		r := newProbeRound(now)
		for i := range 10 {
			if now = now.Add(pauseCheckInterval); i < 2 {
				now = now.Add(pause)
			}
			r.noteRunning(now)
		}
		r.delays = []time.Duration{delay, delay, delay, delay, delay}
		if r.delay() != want || r.elapsed() > 10*pauseCheckInterval {
			t.Errorf("with pauses of %v, the delay is %v and the round took %v", pause, r.delay(), r.elapsed())
		}
	}
}

// A busy machine can delay every round trip. The node must not switch to the methods for slow links then.
func TestRoundTripIgnoresDelaysOnTheSameMachine(t *testing.T) {
	l := &link{loopback: true, sameMachine: true}
	n := &Network{operators: map[types.Address]*link{{1}: l}}
	if l.noteRoundTrip(80 * time.Millisecond); n.RoundTrip() > localRoundTrip || n.usesUplink(l) {
		t.Errorf("the round trip is %v, and data is paced: %t", n.RoundTrip(), n.usesUplink(l))
	}
}

func TestUplinkEstimateNeedsTwoDelayedWindowsInARow(t *testing.T) {
	var e uplinkEstimate
	now := sentBefore{at: time.Unix(1, 0)}
	round := func(bytes int64, delay time.Duration) {
		e.update([]sentBefore{now, {now.at, now.bytes + bytes}}, delay)
		now = sentBefore{now.at.Add(delay + probeInterval), now.bytes + bytes}
	}
	for _, delay := range []time.Duration{time.Second, 0, time.Second} {
		round(e.window(), delay)
		round(0, 0)
	}
	if e.speed != 0 || e.window() < 2*firstWindow {
		t.Errorf("after single delays, the estimate is %v and the window is %d", e.speed, e.window())
	}
	for range 200 {
		round(0, 0)
	}
	if e.window() != firstWindow {
		t.Errorf("the window is still %d on an idle link", e.window())
	}
	if round(firstWindow, time.Second); e.speed == 0 {
		t.Error("there is no estimate after a second delayed window")
	}
}

func TestSilentPeersStopBeingProbedOnlyInALargeCommittee(t *testing.T) {
	for connected, want := range map[int]int{2*probedPeers - 1: 2, 2 * probedPeers: 1} {
		n := &Network{operators: map[types.Address]*link{}}
		for i := range connected {
			n.operators[types.Address{byte(i)}] = &link{ctx: t.Context(), loopback: true} // Local peers are not added.
		}
		responsive := &probedPeer{link: &link{ctx: t.Context()}}
		kept := n.refillProbedPeers([]*probedPeer{responsive, {link: &link{ctx: t.Context()}, silent: true}})
		if len(kept) != want || kept[0] != responsive {
			t.Errorf("with %d peers, %d are still probed; want %d, with the responsive one", connected, len(kept), want)
		}
	}
}

// With fair queueing, a connection without bulk data has no delay. A forwarder sends nothing to a batch's author.
func TestProbeRoundIgnoresOneIdleConnection(t *testing.T) {
	const delay = time.Second
	for want, delays := range map[time.Duration][]time.Duration{
		delay: {0, delay, delay},
		0:     {0, 0, delay}, // One peer cannot cause a delay either.
	} {
		if got := (&probeRound{delays: delays}).delay(); got != want {
			t.Errorf("%v: got %v, want %v", delays, got, want)
		}
	}
}
