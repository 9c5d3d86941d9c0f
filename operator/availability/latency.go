package availability

import (
	"slices"
	"time"

	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// tier is a kind of data source, ordered from fastest to slowest (docs/internals/tiramisu.md, "Retrieval").
type tier int

const (
	fromRelay tier = iota
	fromWhole      // a whole payload from a DA committee member or the proposer
	fromShares
	toRelay     // an upload to the relay
	tiers   int = iota
)

// latency holds the most recent response times of one kind of data source, such as the relay.
type latency struct {
	ring [64]time.Duration
	n    int // total number of samples
}

// The hedge delay is how long retrieval waits for a source before it also tries the next one. It is derived from the
// measured latency once there are minSamples samples, and is clamped to [minHedge, maxHedge].
const (
	minSamples = 16
	minHedge   = 20 * time.Millisecond
	maxHedge   = 2 * time.Second
)

// sample records the latency of a successful response.
func (l *Layer) sample(from tier, d time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	recent := &l.latency[from]
	recent.ring[recent.n%len(recent.ring)] = d
	recent.n++
}

// hedge returns how long to wait for one kind of data source before also trying the next kind. It is that kind's recent
// p95 latency (docs/internals/tiramisu.md, "Retrieval").
func (l *Layer) hedge(from tier) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	recent := &l.latency[from]
	if recent.n < minSamples {
		return l.cfg.Hedge
	}
	sorted := slices.Clone(recent.ring[:min(recent.n, len(recent.ring))])
	slices.Sort(sorted)
	return min(max(sorted[len(sorted)*95/100], minHedge), maxHedge)
}

// hedge returns how long to wait before trying more sources. On a slow link, that includes the time to transfer this
// payload, because a second copy would only delay the first. Peers are assumed to be about as fast as this node.
func (r *retrieval) hedge() time.Duration {
	delay := r.l.hedge(r.tier)
	if r.tier == fromRelay {
		return delay
	}
	if !r.e.self.Member && r.l.parent == nil {
		delay = max(delay, r.l.downloadTime(r.claim.Size))
	}
	class := capacity.Chain
	if r.l.parent != nil { // Shares of blobs get a smaller part of each peer's uplink.
		class = capacity.BlobReads
	}
	return max(delay, r.l.budget().FetchTime(class, int(r.claim.Size)))
}

const (
	// speedBytes is the size from which a response shows the speed of a download, and not only the round trip.
	speedBytes = 64 << 10
	// maxDownloadTime limits how long a slow response can postpone the hedging of later ones.
	maxDownloadTime = 8 * time.Second
)

// noteSpeed records the duration of a response.
func (l *Layer) noteSpeed(size int, took time.Duration) {
	if size >= speedBytes && took > 0 {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.speed = float64(size) / took.Seconds()
	}
}

// downloadTime returns twice the time for a payload at the speed of the last large response. An observer needs that,
// because it uploads too little to measure its own link, and no vote waits for it.
func (l *Layer) downloadTime(size uint64) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.speed == 0 {
		return 0
	}
	return min(time.Duration(2*float64(size)/l.speed*float64(time.Second)), maxDownloadTime)
}

// patienceBytes is the size of a response for which an operator gets another Config.Patience.
const patienceBytes = 256 << 10

// patience returns the time limit for an operator's response of up to size bytes. The network ends the request sooner
// if no data arrives.
func (l *Layer) patience(size int) time.Duration {
	if l.parent != nil { // The shares of several blobs divide the downlink, so even a small one can take long.
		size = max(size, int(l.cfg.MaxPayload))
	}
	return l.cfg.Patience * time.Duration(1+size/patienceBytes)
}
