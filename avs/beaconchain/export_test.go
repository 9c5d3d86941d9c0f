package beaconchain

import "time"

// SetStallTimeout lets a test see a stalled download fail without waiting for minutes.
func (n *Node) SetStallTimeout(d time.Duration) { n.stallTimeout = d }
