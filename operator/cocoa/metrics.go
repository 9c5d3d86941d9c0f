package cocoa

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/internal/build"
)

// metrics holds the relay's Prometheus counters.
type metrics struct {
	refused     *prometheus.CounterVec
	logins      prometheus.Counter
	uploads     prometheus.Counter
	uploadBytes prometheus.Counter
	downloads   prometheus.Counter
	proposals   prometheus.Counter
	pushed      prometheus.Counter
	dropped     prometheus.Counter
	pushedBytes prometheus.Counter
}

func newMetrics(reg prometheus.Registerer,
	stored func() (int, int64), subscribed func() (int, int64), receiving func() int) (*metrics, error) {
	counter := func(name, help string) prometheus.Counter {
		return prometheus.NewCounter(prometheus.CounterOpts{Namespace: "espresso", Subsystem: "cocoa", Name: name,
			Help: help})
	}
	gauge := func(name, help string, value func() float64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: "espresso", Subsystem: "cocoa", Name: name,
			Help: help}, value)
	}
	m := &metrics{
		refused: prometheus.NewCounterVec(prometheus.CounterOpts{Namespace: "espresso", Subsystem: "cocoa",
			Name: "refused_total",
			Help: "Rejected requests, by reason (docs/reference/reasons.md)."}, []string{"reason"}),
		logins:      counter("logins_total", "Sessions opened."),
		uploads:     counter("uploads_total", "Payloads accepted, encoded and pushed."),
		uploadBytes: counter("upload_bytes_total", "Total size of accepted uploads, in bytes."),
		downloads:   counter("downloads_total", "Payload and namespace downloads, including partial ones."),
		proposals:   counter("proposals_total", "Proposals relayed."),
		pushed:      counter("frames_total", "Frames queued for subscribers."),
		dropped:     counter("frames_dropped_total", "Frames dropped because a subscriber was too slow."),
		pushedBytes: counter("pushed_bytes_total", "Bytes written to subscribers."),
	}
	for _, c := range []prometheus.Collector{
		m.refused, m.logins, m.uploads, m.uploadBytes, m.downloads, m.proposals, m.pushed, m.dropped, m.pushedBytes,
		build.Metric(),
		gauge("stored_payloads", "Payloads in the disk cache.", func() float64 { n, _ := stored(); return float64(n) }),
		gauge("stored_bytes", "Size of the disk cache, in bytes.", func() float64 {
			_, b := stored()
			return float64(b)
		}),
		gauge("receiving", "Uploads in progress.", func() float64 { return float64(receiving()) }),
		gauge("subscribers", "Open push streams.", func() float64 { n, _ := subscribed(); return float64(n) }),
		gauge("queued_bytes", "Bytes queued for subscribers.", func() float64 {
			_, b := subscribed()
			return float64(b)
		}),
	} {
		if err := reg.Register(c); err != nil {
			return nil, fmt.Errorf("register metrics: %w", err)
		}
	}
	return m, nil
}

func (m *metrics) count(sent, dropped int) {
	m.pushed.Add(float64(sent))
	m.dropped.Add(float64(dropped))
}
