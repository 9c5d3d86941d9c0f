package p2p

import (
	"slices"
	"time"

	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

const (
	// congestedDelay is the queueing delay from which the uplink counts as congested.
	congestedDelay = 20 * time.Millisecond
	// certainDelay is the queueing delay that jitter is unlikely to cause. A shorter delay only corrects an estimate
	// that has grown too high. If the uplink is really slower than that, the queue soon grows to certainDelay.
	certainDelay = 100 * time.Millisecond
	// longDelay is the queueing delay that shows that a known uplink has become much slower.
	longDelay = 200 * time.Millisecond
	// dropFraction is the fraction of the estimate below which an uplink counts as much slower.
	dropFraction = 0.75
	// minEvidence is the least data from which a speed is calculated. Less cannot have caused the delay.
	minEvidence = 48 << 10
	// minProbeDistance is the shortest time between two probes from which a speed is calculated.
	minProbeDistance = 500 * time.Millisecond
	// minUplink is the lowest estimate, in bytes per second. Above capacity.MaxSpeed, the node does not pace its data.
	minUplink = 2e6 / 8
	// drainFraction replaces capacity.Paced during congestion, so that the queue empties. For a long queue, the
	// fraction is lowered to empty it within drainTime, but not below minDrainFraction.
	drainFraction    = 0.85
	drainTime        = 2 * time.Second
	minDrainFraction = 0.3
	// While the pacer limits the upload and there is no congestion, the estimate grows by a fraction per round. The
	// fraction starts at firstGain, and is multiplied by gainGrowth in every round, up to maxGain.
	firstGain  = 0.002
	gainGrowth = 1.2
	maxGain    = 0.1
	// While the speed is unknown, a window limits the bytes that follow the last probes that have arrived. It starts at
	// firstWindow, which takes a second at 4 Mbit/s. It grows to windowRounds times the most data that one round has
	// carried without a long delay.
	firstWindow  = 512 << 10
	windowRounds = 3
	// windowDecay is the divisor of the part by which the window shrinks in each round. Probes miss a queue that only
	// affects a few connections, and the resulting window must not last.
	windowDecay = 100
	// windowSpread is the time over which a window is sent, so that writers take turns and all probes meet the queue.
	windowSpread = 50 * time.Millisecond
)

// uplinkEstimate estimates the speed of the uplink from the queueing delay that probes measure. It stays unknown until
// the node's own data congests the uplink.
type uplinkEstimate struct {
	speed        float64 // In bytes per second, or 0 if it is unknown.
	congested    bool
	delay        time.Duration // The queueing delay of the previous round.
	certain      float64       // The speed that was last measured with certainDelay, or 0.
	unconfirmed  float64       // The speed that the previous round measured with certainDelay, or 0.
	gain         float64
	previous     sentBefore // The time of the previous round.
	previousLeft time.Time  // When the probes of the previous round left the queue.
	droppedAt    time.Time  // When the uplink last became much slower. Earlier data is not used.
	earlierPace  float64    // The pace before the previous round. It applied while that round's probes were under way.
	carried      int64      // The most bytes between two rounds that caused no long delay.
	carriedRate  float64    // The highest recent rate that caused no queue.
	slowWindow   float64    // The speed that the latest full window showed, or 0 if it caused no long delay.
	guess        speedGuess
}

// update processes a round of probes. They were sent at the end of history, and were queued for the given delay.
func (e *uplinkEstimate) update(history []sentBefore, delay time.Duration) {
	now := history[len(history)-1]
	allowed := min(e.pace(), e.earlierPace) * now.at.Sub(e.previous.at).Seconds()
	limited := float64(now.bytes-e.previous.bytes) >= 0.9*allowed
	e.earlierPace = e.pace()
	measured, earlier := 0.0, e.unconfirmed
	if delay < longDelay {
		e.noteCarried(now)
	} else if e.followDrop(history, delay) {
		return
	}
	if e.carriedRate -= e.carriedRate / windowDecay; delay >= congestedDelay {
		measured = drainSpeed(historySince(history, e.droppedAt), delay)
	} else {
		e.carriedRate = max(e.carriedRate, float64(now.bytes-e.previous.bytes)/now.at.Sub(e.previous.at).Seconds())
	}
	// If the queue is older than the history, drainSpeed is too low. The times at which two probes left are then exact.
	left := now.at.Add(delay)
	if between := left.Sub(e.previousLeft); measured > 0 && earlier > 0 && between >= minProbeDistance {
		measured = max(measured, float64(now.bytes-e.previous.bytes)/between.Seconds())
	}
	e.previousLeft = left
	e.previous, e.delay, e.unconfirmed, e.congested = now, delay, 0, false
	if delay >= certainDelay {
		e.unconfirmed = measured
	}
	switch {
	case e.unconfirmed > 0 && earlier > 0: // One round is not enough, because a pause of the process looks the same.
		e.certain = max(measured, earlier, minUplink)
		e.speed, e.gain, e.congested = e.certain, 0, true
	case e.speed > 0 && measured >= max(0.95*e.certain, 0.75*e.speed):
		e.speed, e.gain, e.congested = min(e.speed, measured), 0, true
	case limited && delay >= congestedDelay/2:
		e.speed *= 1 + firstGain // A queue may be forming.
	case limited:
		e.gain = min(maxGain, max(firstGain, e.gain*gainGrowth))
		e.speed *= 1 + e.gain
	default:
		e.gain /= gainGrowth
		e.speed *= 1 + firstGain/10
	}
	if e.speed > capacity.MaxSpeed {
		e.speed, e.gain, e.slowWindow = 0, 0, 0
	}
}

// followDrop lowers the estimate after a long delay, and reports whether it did. It only uses the data that was sent
// since the previous round, because earlier data left at the earlier speed. The cause may also have been a short
// outage, so the estimate then grows at the highest rate until it meets congestion again.
//
// It also sets the first estimate once two windows in a row were delayed. The queue empties between two windows, so
// those need not be consecutive rounds.
func (e *uplinkEstimate) followDrop(history []sentBefore, delay time.Duration) bool {
	now := history[len(history)-1]
	recent := append([]sentBefore{e.previous}, historySince(history, e.previous.at)...)
	for i := range len(recent) - 1 { // This data could not leave before the previous probes had.
		recent[i].at = later(recent[i].at, e.previousLeft)
	}
	measured := drainSpeed(recent, delay)
	if measured > 0 && e.speed == 0 && e.unconfirmed == 0 && e.fillsWindow(now) {
		if e.slowWindow == 0 {
			e.slowWindow = measured
			return false
		}
		measured, e.slowWindow = max(measured, e.slowWindow), 0
	} else if measured == 0 || measured > dropFraction*max(e.speed, e.unconfirmed) {
		return false
	}
	e.speed, e.certain = max(measured, minUplink), max(measured, minUplink)
	e.gain, e.congested, e.delay, e.unconfirmed = maxGain, true, delay, 0
	e.droppedAt, e.previous, e.previousLeft = now.at, now, now.at.Add(delay)
	return true
}

// historySince returns the part of a history that is not before the given time. It always includes the last element.
func historySince(history []sentBefore, t time.Time) []sentBefore {
	first, _ := slices.BinarySearchFunc(history[:len(history)-1], t, func(h sentBefore, t time.Time) int {
		return h.at.Compare(t)
	})
	return history[first:]
}

// pace returns the rate for the pacer, in bytes per second. It is 0 if the speed is unknown.
func (e *uplinkEstimate) pace() float64 {
	if e.congested {
		return drainingFraction(e.delay) * e.speed
	}
	return capacity.Paced * e.speed
}

// drainingFraction returns the fraction of the uplink that a node uses while it has a queue with the given delay.
func drainingFraction(delay time.Duration) float64 {
	return max(minDrainFraction, min(drainFraction, 1-delay.Seconds()/drainTime.Seconds()))
}

func (e *uplinkEstimate) window() int64 { return max(firstWindow, windowRounds*e.carried) }

// fillsWindow reports whether the data since the previous round is most of a window.
func (e *uplinkEstimate) fillsWindow(now sentBefore) bool {
	return 2*(now.bytes-e.previous.bytes) >= e.window()
}

// noteCarried records that the data since the previous round has caused no long delay.
func (e *uplinkEstimate) noteCarried(now sentBefore) {
	if e.fillsWindow(now) {
		e.slowWindow = 0
	}
	e.carried = max(e.carried-e.carried/windowDecay, now.bytes-e.previous.bytes)
}

// limits returns the arguments for pacer.setLimits.
func (e *uplinkEstimate) limits() (bytesPerSecond float64, windowEnd int64) {
	spread := float64(e.window()) / windowSpread.Seconds()
	if e.speed > 0 || spread > capacity.MaxSpeed {
		return e.pace(), 0
	}
	return spread, e.previous.bytes + e.window()
}

// drainSpeed returns the speed of an uplink on which a probe, sent at the end of history, was queued for the given
// delay. All bytes that were sent between an earlier time and the probe have left by the end of that delay, which gives
// a lower bound for the speed. The bound is exact for the time at which the queue began to fill, so the highest bound
// is the speed. The result is 0 if too little was sent to explain the delay.
func drainSpeed(history []sentBefore, delay time.Duration) (speed float64) {
	probe, evidence := history[len(history)-1], int64(0)
	for _, h := range history {
		if bound := float64(probe.bytes-h.bytes) / (probe.at.Sub(h.at) + delay).Seconds(); bound > speed {
			speed, evidence = bound, probe.bytes-h.bytes
		}
	}
	if evidence < minEvidence || speed < minUplink/2 {
		return 0
	}
	return speed
}
