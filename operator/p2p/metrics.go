package p2p

import (
	"errors"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

type metrics struct {
	connected prometheus.Gauge
	frames    *prometheus.CounterVec // Labels: direction, class.
	bytes     *prometheus.CounterVec // Labels: direction, class.
	drops     *prometheus.CounterVec // Labels: class, reason.
	cuts      *prometheus.CounterVec // Label: reason.
	requests  *prometheus.CounterVec // Labels: side, protocol, status.
	responses *prometheus.CounterVec // Label: protocol.
	dials     prometheus.Counter
	refused   prometheus.Counter
	in, out   [allClasses]flow // The frame and byte counters, cached because every frame updates them.

	meshLinks           prometheus.Gauge
	gossipIn, gossipOut flow // Each message of gossipsub counts as a frame.
}

// flow holds the counters of one class in one direction.
type flow struct{ frames, bytes prometheus.Counter }

func (f flow) add(frames, size int) {
	f.frames.Add(float64(frames))
	f.bytes.Add(float64(size))
}

func newMetrics(r prometheus.Registerer) (*metrics, error) {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Namespace: "espresso", Subsystem: "p2p", Name: name,
			Help: help}, labels)
	}
	m := &metrics{
		connected: prometheus.NewGauge(prometheus.GaugeOpts{Namespace: "espresso", Subsystem: "p2p",
			Name: "connected_operators", Help: "Number of connected and authenticated operators."}),
		frames:    counter("frames_total", "Frames on direct streams.", "direction", "class"),
		bytes:     counter("bytes_total", "Bytes on direct streams.", "direction", "class"),
		drops:     counter("dropped_frames_total", "Frames that were not sent, or not validated.", "class", "reason"),
		cuts:      counter("cuts_total", "Peers that were disconnected or rejected, by reason.", "reason"),
		requests:  counter("requests_total", "Requests sent to and served for peers.", "side", "protocol", "status"),
		responses: counter("served_bytes_total", "Bytes in the responses to peers' requests.", "protocol"),
		dials: prometheus.NewCounter(prometheus.CounterOpts{Namespace: "espresso", Subsystem: "p2p",
			Name: "failed_dials_total", Help: "Dial attempts that did not result in an authenticated connection."}),
		refused: prometheus.NewCounter(prometheus.CounterOpts{Namespace: "espresso", Subsystem: "p2p",
			Name: "refused_gossip_total", Help: "Gossip messages that failed validation."}),
		meshLinks: prometheus.NewGauge(prometheus.GaugeOpts{Namespace: "espresso", Subsystem: "p2p",
			Name: "gossip_mesh_links",
			Help: "Neighbors in the gossipsub mesh, summed over all topics. 0 without hubs."}),
	}
	m.gossipIn = flow{m.frames.WithLabelValues("in", gossipsubName), m.bytes.WithLabelValues("in", gossipsubName)}
	m.gossipOut = flow{m.frames.WithLabelValues("out", gossipsubName), m.bytes.WithLabelValues("out", gossipsubName)}
	for c := range Class(allClasses) {
		m.in[c] = flow{m.frames.WithLabelValues("in", c.String()), m.bytes.WithLabelValues("in", c.String())}
		m.out[c] = flow{m.frames.WithLabelValues("out", c.String()), m.bytes.WithLabelValues("out", c.String())}
	}
	if r == nil {
		return m, nil
	}
	for _, c := range []prometheus.Collector{m.connected, m.frames, m.bytes, m.drops, m.cuts, m.requests, m.dials,
		m.refused, m.responses, m.meshLinks} {
		if err := r.Register(c); err != nil {
			return nil, fmt.Errorf("register network metrics: %w", err)
		}
	}
	return m, nil
}

// registerClock registers the gauge for the node's clock offset.
func registerClock(r prometheus.Registerer, offset func() time.Duration) error {
	if r == nil {
		return nil
	}
	if err := r.Register(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "espresso_p2p_clock_offset_seconds",
		Help: "Median offset of this node's clock from its peers' clocks. Positive if it is ahead."},
		func() float64 { return offset().Seconds() })); err != nil {
		return fmt.Errorf("register network metrics: %w", err)
	}
	return nil
}

// registerUplink registers the gauge for the speed of the node's uplink.
func registerUplink(r prometheus.Registerer, speed func() int) error {
	if r == nil {
		return nil
	}
	if err := r.Register(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "espresso_p2p_uplink_bytes_per_second",
		Help: "Configured or estimated upload speed, to which bulk data is limited. 0 if no limit has been found."},
		func() float64 { return float64(speed()) })); err != nil {
		return fmt.Errorf("register network metrics: %w", err)
	}
	return nil
}

func (m *metrics) dropped(c Class, reason Reason, frames int) {
	m.drops.WithLabelValues(c.String(), string(reason)).Add(float64(frames))
}

func (m *metrics) gossipDropped(reason Reason, messages int) {
	m.drops.WithLabelValues(gossipsubName, string(reason)).Add(float64(messages))
}

func (m *metrics) cut(reason Reason) { m.cuts.WithLabelValues(string(reason)).Inc() }

func (m *metrics) dialFailed() { m.dials.Inc() }

func (m *metrics) gossipRefused() { m.refused.Inc() }

func (m *metrics) served(protocol, status string) {
	m.requests.WithLabelValues("served", protocol, status).Inc()
}

func (m *metrics) responded(protocol string, bytes int) {
	m.responses.WithLabelValues(protocol).Add(float64(bytes))
}

func (m *metrics) asked(protocol string, err error) {
	status := "ok"
	switch {
	case err == nil:
	case errors.Is(err, ErrNotFound):
		status = "not_found"
	case errors.Is(err, ErrBusy):
		status = "busy"
	case errors.Is(err, ErrRefused):
		status = "refused"
	default:
		status = "broken"
	}
	m.requests.WithLabelValues("asked", protocol, status).Inc()
}
