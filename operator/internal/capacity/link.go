package capacity

import "time"

// Meter measures an operator's links. It is implemented by *p2p.Network.
type Meter interface {
	Uplink() int              // returns the upload speed in bytes per second, or 0 if it is unknown
	RoundTrip() time.Duration // returns the typical round-trip time to a peer, or 0 if it is unknown
	Queued() time.Duration    // returns the time that the queued data needs to be sent
}

// Carrier is a Meter that also knows a lower bound for an unknown speed.
type Carrier interface {
	// Carried returns the highest rate, in bytes per second, that the uplink has recently carried without a queue.
	Carried() int
}

// Link is a Meter with fixed values.
type Link struct {
	Speed int // In bytes per second, or 0 if it is unknown.
	Delay time.Duration
	Queue time.Duration
}

// HomeLink returns a wide-area link with the given speed in Mbit/s, which is unknown if it is 0.
func HomeLink(mbit float64) Link { return Link{Speed: int(mbit * 1e6 / 8), Delay: 10 * NearRoundTrip} }

// Slower returns the link that the other operators are expected to have, or this node's if that is known to be slower.
func Slower(own Meter, others Link) Link {
	if speed := own.Uplink(); speed > 0 && float64(speed) < For(others, 1).speed() {
		others.Speed = speed
	}
	return others
}

// Uplink implements Meter.
func (l Link) Uplink() int { return l.Speed }

// RoundTrip implements Meter.
func (l Link) RoundTrip() time.Duration { return l.Delay }

// Queued implements Meter.
func (l Link) Queued() time.Duration { return l.Queue }

// SpeedFunc is a Meter that only knows the speed. The function may be nil.
type SpeedFunc func() int

// Uplink implements Meter.
func (f SpeedFunc) Uplink() int {
	if f == nil {
		return 0
	}
	return f()
}

// RoundTrip implements Meter.
func (SpeedFunc) RoundTrip() time.Duration { return 0 }

// Queued implements Meter.
func (SpeedFunc) Queued() time.Duration { return 0 }
