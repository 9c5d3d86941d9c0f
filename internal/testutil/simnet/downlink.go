package simnet

// downlink is the line from a provider to a host. All connections share one queue, so a small message waits for all
// data that arrived before it. The queue drops nothing, and does not slow the senders.
type downlink struct {
	bytesPerStep float64 // It is 0 if there is no limit.
	queue        []segment
	carried      float64 // The bytes of the first segment that have passed.
}

// SetDownlink changes the speed of the downlink, in Mbit/s. Zero means no limit.
func (h *Host) SetDownlink(mbit float64) {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	h.downlink.bytesPerStep = mbit * 1e6 / 8 * step.Seconds()
}

// receive handles a segment that has reached the downlink. The caller must hold the network's mutex.
func (h *Host) receive(s segment) {
	d := &h.downlink
	if len(d.queue) == 0 {
		if d.bytesPerStep == 0 {
			h.network.arrive(s)
			return
		}
		h.network.receiving = append(h.network.receiving, h)
	}
	d.queue = append(d.queue, s)
}

// drainDownlink passes one step's data to the host, and reports whether the queue is then empty. The caller must hold
// the network's mutex.
func (h *Host) drainDownlink() (empty bool) {
	d := &h.downlink
	for d.carried += d.bytesPerStep; len(d.queue) > 0; d.queue = d.queue[1:] {
		s := d.queue[0]
		if d.bytesPerStep > 0 && d.carried < float64(s.size) {
			return false
		}
		d.carried -= float64(s.size)
		h.network.arrive(s)
	}
	d.carried = 0
	return true
}
