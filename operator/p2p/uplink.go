package p2p

import (
	"context"
	"encoding/binary"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// A node measures the queue in front of its uplink with probes, to which a peer responds with the time of their
// arrival. The clocks need not agree, because only the increase over the fastest probe to the same peer is used. Unlike
// a round-trip time, that increase does not include the queue at the peer's uplink.
const (
	probedPeers       = 5
	probeInterval     = 100 * time.Millisecond
	idleProbeInterval = time.Second // Applies while the node sends too little to congest its uplink.
	// probedPeerTurn is how often one probed peer is replaced. It limits the effects of clock drift, of route changes
	// and of peers that report wrong times.
	probedPeerTurn = 10 * time.Second
	// probeGrace is how long a round waits for the remaining probes once most peers have responded. It waits twice as
	// long once a third has, because the others may all be silent.
	probeGrace = 250 * time.Millisecond
	// pauseCheckInterval is how often a round checks for overdue probes, and for a pause of this process.
	pauseCheckInterval = 20 * time.Millisecond
	// pausesPerProbe is the number of goroutines that a probe passes through before it reaches the socket. On a busy
	// machine, each of them may have to wait for a processor.
	pausesPerProbe = 3
	// probeRetry is how long a peer is not probed after it has rejected a probe.
	probeRetry = time.Minute
	// localRoundTrip is the longest round-trip time of a peer that counts as being on the same machine.
	localRoundTrip = 5 * time.Millisecond
	// maxQueued limits the result of Queued, with which timeouts grow. Most peers may be faulty if they have little
	// stake, and could raise it to minutes by reading slowly.
	maxQueued = 4 * time.Second
)

// protoProbe is the protocol of the probes. Versions up to 0.2.0 do not serve it, so they are not used for estimates.
var protoProbe = Protocol{Name: "probe", MaxResponse: 8, Timeout: 3 * time.Second, Concurrent: 256, PerPeer: 2,
	Rate: 20}

// Uplink returns the configured or estimated speed of the node's uplink, in bytes per second. It returns 0 if the speed
// is unknown, which means that the uplink has been fast enough for the node's data.
func (n *Network) Uplink() int { return int(n.uplink.Load()) }

var _ capacity.Carrier = (*Network)(nil)

// Carried returns the highest rate, in bytes per second, that the uplink has recently carried without a queue.
func (n *Network) Carried() int { return int(n.carried.Load()) }

// RoundTrip returns the median, over the operators that are kept connected, of the shortest round-trip time that each
// connection has had. It returns 0 if there is no measurement yet.
func (n *Network) RoundTrip() time.Duration {
	var times []time.Duration
	for _, l := range n.dataLinks() {
		if t := l.distance(); t > 0 {
			times = append(times, t)
		}
	}
	return median(times)
}

// Queued returns how long the pacer needs for the queued frames of ClassPiece. It extrapolates from the operator with
// the median queue, so that a few slow peers do not affect it. While the uplink's speed is unknown, the queue is in
// the router instead, and the result is the delay of the probes. The result is at most maxQueued.
func (n *Network) Queued() time.Duration {
	if n.Uplink() == 0 {
		return time.Duration(n.probed.Load())
	}
	var sizes []int
	for _, l := range n.dataLinks() {
		sizes = append(sizes, l.queues[ClassPiece].size())
	}
	return min(maxQueued, n.pacer.backlog(median(sizes)*len(sizes)))
}

func median[T int | time.Duration](values []T) T {
	if len(values) == 0 {
		return 0
	}
	slices.Sort(values)
	return values[len(values)/2]
}

func (n *Network) activeLinks() []*link {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Collect(maps.Values(n.operators))
}

// noteRoundTrip records an upper bound for the link's round-trip time.
func (l *link) noteRoundTrip(took time.Duration) {
	for took = max(took, 1); ; {
		if old := l.roundTrip.Load(); old != 0 && old <= int64(took) || l.roundTrip.CompareAndSwap(old, int64(took)) {
			return
		}
	}
}

// distance returns the link's shortest round-trip time, or 0 if there is none. For a peer that is known to be on the
// same machine, the result is at most localRoundTrip, because only a lack of processor time can make it longer.
func (l *link) distance() time.Duration {
	shortest := time.Duration(l.roundTrip.Load())
	if l.sameMachine {
		return min(shortest, localRoundTrip)
	}
	return shortest
}

// isLocal reports whether the peer is on the same machine. A loopback address alone does not show that, because the
// connection may come through a local proxy.
func (l *link) isLocal() bool { return l.loopback && l.distance() <= localRoundTrip }

// allLocal reports whether there are links, and all of them lead to the same machine as this node.
func allLocal(links []*link) bool {
	return len(links) > 0 && !slices.ContainsFunc(links, func(l *link) bool { return !l.isLocal() })
}

func (n *Network) serveProbe(context.Context, Caller, []byte) ([]byte, error) {
	return binary.BigEndian.AppendUint64(nil, uint64(time.Since(n.created))), nil
}

// probedPeer is a peer that receives probes.
type probedPeer struct {
	link     *link
	measured bool
	silent   bool          // Set if its latest probe timed out, although that of another peer arrived in time.
	fastest  time.Duration // The shortest one-way delay so far, plus the unknown offset between the clocks.
}

// estimateUplink keeps the estimate of the uplink and the pacer's rate up to date until ctx ends.
func (n *Network) estimateUplink(ctx context.Context) {
	var estimate uplinkEstimate
	var peers []*probedPeer
	var probed sentBefore
	ticker := time.NewTicker(probeInterval)
	defer ticker.Stop()
	n.pacer.setLimits(estimate.limits())
	n.pacer.setGuess(capacity.Paced * capacity.AssumedSpeed)
	defer n.pacer.setLimits(0, 0)
	for replaced := time.Now(); ; {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		history := n.pacer.snapshot()
		now := history[len(history)-1]
		if now.bytes-probed.bytes < minEvidence && now.at.Sub(probed.at) < idleProbeInterval {
			continue
		}
		if len(peers) > 0 && time.Since(replaced) >= probedPeerTurn {
			peers, replaced = peers[1:], time.Now()
		}
		peers, probed = n.refillProbedPeers(peers), now
		if len(peers) == 0 && allLocal(n.activeLinks()) {
			estimate = uplinkEstimate{} // The peers only looked remote, and no probe would correct the estimate.
		}
		n.runProbeRound(ctx, &estimate, history, peers)
	}
}

// runProbeRound probes the peers once, and updates the estimate and the pacer. If the probes are overdue, a known
// uplink has probably become much slower. Bulk data then stops until the new speed is known, because every further byte
// would delay votes. It also stops if the speed is unknown, and background data may have caused the delay.
func (n *Network) runProbeRound(ctx context.Context, e *uplinkEstimate, history []sentBefore, peers []*probedPeer) {
	guessing := n.pacer.sentBackgroundSince(e.previous.at)
	delay := n.probeAll(ctx, peers, func(delay time.Duration) {
		n.probed.Store(int64(delay))
		n.pacer.hold(e.speed > 0 || guessing)
	}, func() {
		if early := *e; e.speed == 0 { // The window does not wait for the slowest peers.
			early.update(history, 0)
			n.pacer.setLimits(early.limits())
		}
	})
	e.update(history, delay)
	n.guessSpeed(e, history, delay, guessing)
	n.uplink.Store(int64(e.speed))
	n.carried.Store(int64(e.carriedRate))
	n.probed.Store(int64(delay))
	n.pacer.setLimits(e.limits())
	n.pacer.hold(false)
}

// refillProbedPeers replaces the peers that can no longer be probed with random ones. In a large committee, it also
// replaces silent ones, because a faulty minority could be most of the probed peers.
func (n *Network) refillProbedPeers(peers []*probedPeer) []*probedPeer {
	usable := func(l *link) bool {
		return l.ctx.Err() == nil && !l.isLocal() && !l.usage.guest.Load() && time.Now().After(l.probeAfter)
	}
	peers = slices.DeleteFunc(peers, func(p *probedPeer) bool {
		return !usable(p.link) || p.silent && n.Connected() >= 2*probedPeers
	})
	if len(peers) == probedPeers {
		return peers
	}
	links := n.activeLinks()
	for _, i := range rand.Perm(len(links)) {
		l := links[i]
		if len(peers) < probedPeers && usable(l) && !l.circuit &&
			!slices.ContainsFunc(peers, func(p *probedPeer) bool { return p.link == l }) {
			peers = append(peers, &probedPeer{link: l})
		}
	}
	return peers
}

// probeAll returns the queueing delay of the uplink, or 0 if it is unknown. A congested uplink delays the probes to all
// peers. The result is therefore the second lowest delay of five, which up to three slow or lying peers cannot raise.
// It calls overdue with the delay so far while too few peers have responded within their round-trip time plus
// longDelay. It calls inTime as soon as the result is sure to be below longDelay.
func (n *Network) probeAll(ctx context.Context, peers []*probedPeer, overdue func(time.Duration),
	inTime func()) time.Duration {
	ctx, cancel := context.WithTimeout(ctx, protoProbe.Timeout)
	defer cancel()
	round, ticker := newProbeRound(time.Now()), time.NewTicker(pauseCheckInterval)
	defer ticker.Stop()
	results := make(chan time.Duration, len(peers))
	var roundTrip time.Duration
	for _, p := range peers {
		roundTrip = max(roundTrip, time.Duration(p.link.roundTrip.Load()))
		go func() { results <- n.probe(ctx, p) }()
	}
	prompt := 0
	for ended := 0; ended < len(peers); {
		select {
		case <-ticker.C:
			round.noteRunning(time.Now())
			if ended <= len(peers)/3 && round.elapsed() > roundTrip+longDelay {
				overdue(round.elapsed() - roundTrip)
			}
		case delay := <-results:
			round.noteRunning(time.Now())
			if delay >= 0 {
				round.delays = append(round.delays, delay)
			}
			if delay >= 0 && delay < longDelay {
				if prompt++; prompt == len(peers)/3+1 {
					inTime()
				}
			}
			if ended++; ended == len(peers)/2+1 {
				defer time.AfterFunc(probeGrace, cancel).Stop()
			} else if ended == len(peers)/3+1 {
				defer time.AfterFunc(2*probeGrace, cancel).Stop()
			}
		}
	}
	for _, p := range peers {
		p.silent = p.silent && prompt > 0
	}
	return round.delay()
}

// probeRound holds the measurements of one round of probes. A probe is also delayed if this process has to wait for a
// processor, which is unrelated to the uplink. The round therefore measures such pauses, and subtracts them.
type probeRound struct {
	began, lastRunning time.Time
	longestPause       time.Duration
	delays             []time.Duration
}

func newProbeRound(now time.Time) *probeRound { return &probeRound{began: now, lastRunning: now} }

// noteRunning records that the process is running. Unless it pauses, that happens at least every pauseCheckInterval.
func (r *probeRound) noteRunning(now time.Time) {
	r.longestPause, r.lastRunning = max(r.longestPause, now.Sub(r.lastRunning)-pauseCheckInterval), now
}

// elapsed returns the duration of the round so far, without the part that pauses can explain.
func (r *probeRound) elapsed() time.Duration {
	return r.lastRunning.Sub(r.began) - pausesPerProbe*r.longestPause
}

// delay returns the queueing delay of the uplink, without the part that pauses can explain.
func (r *probeRound) delay() time.Duration {
	if len(r.delays) == 0 {
		return 0
	}
	slices.Sort(r.delays)
	return max(0, r.delays[len(r.delays)/3]-pausesPerProbe*r.longestPause)
}

// probe returns how long a probe to the peer was queued, or -1 if that is unknown.
func (n *Network) probe(ctx context.Context, p *probedPeer) time.Duration {
	sent := time.Since(n.created)
	response, err := n.roundTrip(ctx, p.link, &protoProbe, nil)
	n.metrics.asked(protoProbe.Name, err)
	longest := max(0, time.Since(n.created)-sent-time.Duration(p.link.roundTrip.Load()))
	if p.silent = ctx.Err() != nil || isTimeout(err); p.silent {
		return longest
	}
	if err != nil || len(response) != 8 {
		p.link.probeAfter = time.Now().Add(probeRetry)
		return -1
	}
	oneWay := time.Duration(binary.BigEndian.Uint64(response)) - sent
	if !p.measured {
		p.measured, p.fastest = true, oneWay
		return -1
	}
	p.fastest = min(p.fastest, oneWay)
	return min(oneWay-p.fastest, longest)
}
