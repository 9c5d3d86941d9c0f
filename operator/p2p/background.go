package p2p

import (
	"cmp"
	"context"
	"io"
	"time"

	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// Turn is a class of background data. Each class has its own share of the uplink, however many writers it has.
type Turn uint8

// The classes of background data.
const (
	TurnBlobs         = Turn(capacity.FreeBlobs)
	TurnReservedBlobs = Turn(capacity.ReservedBlobs)
	TurnBlobReads     = Turn(capacity.BlobReads)
)

const (
	// urgentBackground replaces urgentRequest for background protocols. It fits a query or a signature.
	urgentBackground = 128
	// guessGrowth multiplies a speedGuess after each round of probes in which it was used up without causing a queue.
	guessGrowth = 1.05
)

// speedGuess stands in for the unknown speed of the uplink while background data waits for the pacer. The estimate
// needs a lasting queue, but a blob is a burst, so every blob would delay votes again without the speed ever becoming
// known. TestBurstsOfBlobsDoNotSlowTheChain fails without the guess.
type speedGuess struct {
	speed     float64   // In bytes per second, or 0 until background data has tested the assumed speed.
	certain   float64   // Jitter cannot lower speed far below this. If it is 0, the assumed speed applies.
	delayedAt time.Time // When a round last had certainDelay.
	pace      float64   // The rate for the pacer.
	previous  sentBefore
}

// update processes a round of probes like uplinkEstimate.update. The flag reports whether background data was sent
// since the previous round.
func (g *speedGuess) update(history []sentBefore, delay time.Duration, inUse bool, assumed float64) {
	now, speed := history[len(history)-1], cmp.Or(g.speed, assumed)
	limited := float64(now.bytes-g.previous.bytes) >= 0.9*g.pace*now.at.Sub(g.previous.at).Seconds()
	g.pace, g.previous = capacity.Paced*speed, now
	switch {
	case inUse && delay >= congestedDelay:
		measured := min(speed, max(minUplink, cmp.Or(drainSpeed(history, delay), speed)))
		if delay >= certainDelay && now.at.Sub(g.delayedAt) < historyLength { // One such round may be jitter.
			g.certain = measured
		}
		g.speed = min(speed, max(measured, dropFraction*cmp.Or(g.certain, capacity.AssumedSpeed)))
		if g.pace = drainingFraction(delay) * g.speed; delay >= certainDelay {
			g.pace, g.delayedAt = drainingFraction(delay)*measured, now.at
		}
	case inUse && limited && delay < congestedDelay/2:
		g.speed, g.certain = min(speed*guessGrowth, capacity.MaxSpeed), min(speed, capacity.AssumedSpeed)
		g.pace = capacity.Paced * g.speed
	}
}

// guessSpeed updates the pacer after a round of probes, whose delay has already been applied to the estimate.
func (n *Network) guessSpeed(e *uplinkEstimate, history []sentBefore, delay time.Duration, inUse bool) {
	if e.speed > 0 {
		e.guess = speedGuess{speed: e.speed} // It applies again if the estimate outgrows capacity.MaxSpeed.
		n.pacer.setGuess(0)
		return
	}
	assumed := capacity.AssumedSpeed
	if e.guess.speed == 0 && capacity.For(n, 1).IsFast() {
		assumed = capacity.MaxSpeed
	}
	e.guess.update(history, delay, inUse, assumed)
	n.pacer.setGuess(e.guess.pace)
}

// readerFunc adapts a function to io.Reader.
type readerFunc func([]byte) (int, error)

// Read implements io.Reader.
func (f readerFunc) Read(b []byte) (int, error) { return f(b) }

// BackgroundReader returns a reader that yields the data of r no faster than TurnBlobs allows. Use it for
// the body of an upload that shares the uplink with this network.
func (n *Network) BackgroundReader(ctx context.Context, r io.Reader) io.Reader {
	if n.cfg.Uplink == 0 && allLocal(n.activeLinks()) {
		return r
	}
	return readerFunc(func(b []byte) (int, error) {
		size, _, err := n.pacer.await(ctx, capacity.FreeBlobs, len(b))
		if err != nil {
			return 0, err
		}
		return r.Read(b[:size])
	})
}
