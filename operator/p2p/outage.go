package p2p

import "time"

// A node that cannot reach a third of its targets has probably lost its own line, and must notice quickly when the
// line returns. It then limits the backoff between dials, and retries all of them once any operator connects.
const (
	// The backoff grows to outageRedial, or to the time in which all missing operators are dialed at outageDialRate.
	outageRedial   = time.Second
	outageDialRate = 8 // Dials per second.
	// resumeInterval is the shortest time between two retries of all dials.
	resumeInterval = 5 * time.Second
)

// outage is the state for retrying all dials. Network.mu guards it.
type outage struct {
	ending    bool          // Set if an operator has connected while the node was cut off.
	resumed   chan struct{} // Closed to end the backoff of all dials. It is nil until a dial needs it.
	resumedAt time.Time
}

// isCutOff reports whether at least a third of the targets are not connected. The caller must hold mu.
func (n *Network) isCutOff() bool { return 3*(len(n.targets)-n.linkedTargets) > len(n.targets) }

// longestRedial returns the longest backoff for an unreachable operator. The caller must hold mu.
func (n *Network) longestRedial() time.Duration {
	if !n.isCutOff() {
		return n.cfg.Limits.BackoffTo
	}
	return max(outageRedial, time.Duration(len(n.targets)-n.linkedTargets)*time.Second/outageDialRate)
}

// dialsResumed returns a channel that is closed when an outage has ended. A dial that began before may fail afterward.
func (n *Network) dialsResumed() <-chan struct{} {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.outage.resumed == nil {
		n.outage.resumed = make(chan struct{})
	}
	return n.outage.resumed
}

// resumeDials ends the backoff of all dials if an outage has ended.
func (n *Network) resumeDials() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if o := &n.outage; o.ending && o.resumed != nil && time.Since(o.resumedAt) >= resumeInterval {
		close(o.resumed)
		*o = outage{resumedAt: time.Now()}
	}
}
