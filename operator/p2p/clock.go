package p2p

import (
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// ClockTolerance is how far this node's clock may differ from its peers' clocks before it reports a problem. A node
// does not vote for a block that is 12 seconds ahead of its clock. Two clocks within the tolerance differ by less, even
// if both readings are half a second off. Peers reject the connections of a node that is more than proofLife plus
// clockSkew behind.
const ClockTolerance = 5 * time.Second

// clockReading is the time on an operator's clock during the handshake, or during a later reachability check.
type clockReading struct {
	theirs time.Time
	at     time.Time // The local time of the reading. It is monotonic, so clock adjustments do not affect it.
}

// ahead returns how far a clock that shows now is ahead of the operator's clock.
func (r clockReading) ahead(now time.Time) time.Duration {
	return now.Round(0).Sub(r.theirs.Add(time.Since(r.at)))
}

// noteClock derives an operator's clock from the expiry of its verified handshake proof, which is proofLife after
// signing. It returns how far this node's clock is ahead.
func (n *Network) noteClock(operator types.Address, expiry uint64) time.Duration {
	const farFuture = 1 << 40 // Caps the expiry, which the peer controls.
	// The expiry is truncated to whole seconds, so add half a second to center the estimate.
	r := clockReading{time.Unix(int64(min(expiry, farFuture)), 0).Add(time.Second/2 - proofLife), time.Now()}
	n.mu.Lock()
	if !n.isGuest(operator) { // A few faulty guests would decide the median of a node with four peers.
		n.clocks[operator] = r
	}
	n.mu.Unlock()
	if off := n.ClockOffset(); off.Abs() > ClockTolerance {
		n.clockWarning.Do(func() {
			n.cfg.Log.Warn().Stringer("offset", off).Msg("this node's clock is " + Ahead(off) +
				" its peers' clocks: synchronize it, or peers will reject its connections and blocks")
		})
	}
	return r.ahead(n.cfg.Now())
}

// ClockOffset returns how far this node's clock is ahead of its peers' clocks, which is negative if it is behind. It is
// the median over one reading per peer, so a few wrong clocks do not affect it. It is 0 before the first proof.
func (n *Network) ClockOffset() time.Duration {
	now := n.cfg.Now()
	n.mu.Lock()
	offsets := make([]time.Duration, 0, len(n.clocks))
	for _, r := range n.clocks {
		offsets = append(offsets, r.ahead(now))
	}
	n.mu.Unlock()
	if len(offsets) == 0 {
		return 0
	}
	slices.Sort(offsets)
	low, high := offsets[(len(offsets)-1)/2], offsets[len(offsets)/2]
	return low + (high-low)/2
}

// explainRejection adds the clock difference to the error of a failed handshake, if that difference exceeds
// ClockTolerance.
func (n *Network) explainRejection(operator types.Address, err error) error {
	n.mu.Lock()
	r, ok := n.clocks[operator]
	n.mu.Unlock()
	if ahead := r.ahead(n.cfg.Now()); ok && ahead.Abs() > ClockTolerance {
		return fmt.Errorf("%w; this node's clock is %s the peer's", err, Ahead(ahead))
	}
	return err
}

// Ahead formats a clock offset for a message, such as "5m0s ahead of" or "5m0s behind".
func Ahead(offset time.Duration) string {
	if offset < 0 {
		return fmt.Sprintf("%s behind", (-offset).Round(time.Second))
	}
	return fmt.Sprintf("%s ahead of", offset.Round(time.Second))
}
