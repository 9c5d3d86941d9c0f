package p2p

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-yamux/v5"
)

// A connection dies without an error if a router restarts or the line fails. A node finds such connections with yamux's
// pings, to which every release responds:
//
//  1. Once per sampleInterval, it pings the one connection that has been quiet the longest. Connections that carry data
//     are not pinged, and the cost does not grow with their number.
//  2. If that ping is late, it pings all quiet connections, because they probably failed together. While others receive
//     data, sweepSpacing limits this, because one slow or faulty peer can cause it.
//  3. If a ping is overdue, it opens a second connection to the peer (confirmDead). If that works while the first still
//     makes no progress, it replaces the first. A slow link or a busy peer delays both, so neither causes this.
//  4. If no second connection can be opened, it closes the first once the data sent on it has stalled for long enough.
//
// All durations are counted in checks, so the time for which this process was paused does not count. Circuits are not
// watched, because they end with the connections that carry them.
const (
	checkInterval  = 250 * time.Millisecond
	sampleInterval = time.Second
	// quietAfter is how long a connection must receive nothing to be sampled. An idle chain has a block every second.
	// If no connection receives anything, sampleInterval applies instead.
	quietAfter = 2 * time.Second
	// These are the times without progress, in addition to two round trips, that lead to steps 2, 3 and 4.
	lateAfter    = 750 * time.Millisecond
	overdueAfter = 2 * time.Second
	deadAfter    = 8 * time.Second
	// offlineAfter replaces deadAfter if no connection has received anything for this long.
	offlineAfter = 5 * time.Second
	// sweepSpacing is the time per connection that must pass before step 2 is repeated.
	sweepSpacing = 100 * time.Millisecond
	// slackLife is how long slow pings extend these times.
	slackLife = 30 * time.Second
)

// liveness is the state of the checks of one link.
type liveness struct {
	wire      *wire
	doubted   atomic.Bool   // Requests a ping.
	pinging   atomic.Bool   // Set until the ping is answered.
	overdue   atomic.Bool   // Set while the ping makes no progress.
	suspected chan struct{} // Receives a token when overdue is set.
	confirmed atomic.Bool   // Set by confirmDead.

	// Only watchLinks uses the fields below.
	received, acknowledged int64
	quiet                  time.Duration // The time since anything was received.
	stalled                time.Duration // The time since the ping made progress.
	waited                 time.Duration // The time since the ping was sent, rounded up.
	slack                  time.Duration // See linkWatch.slack.
	undelivered            time.Duration // The part of stalled in which no pending data was acknowledged.
	sample                 bool          // Set if a late ping leads to step 2.
}

// linkWatch is the state of watchLinks.
type linkWatch struct {
	sinceSample time.Duration
	untilSweep  time.Duration
	allQuiet    time.Duration // The time since any link received anything.
	// The durations of the last answered pings, and the time since the latest.
	answered    [3]time.Duration
	sinceAnswer time.Duration
}

// watchLinks replaces dead connections, and closes unused ones, until ctx ends.
func (n *Network) watchLinks(ctx context.Context) {
	ticker := time.NewTicker(checkInterval)
	defer ticker.Stop()
	for w := new(linkWatch); ; {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		links := n.directLinks()
		sweep := w.check(links)
		for _, l := range links {
			n.judge(l, w.allQuiet)
			if l.live.doubted.Swap(false) || sweep && l.live.quiet >= sampleInterval {
				n.ping(l, w.slack())
			}
		}
		if l := quietest(links); l != nil && w.sinceSample >= sampleInterval &&
			(l.live.quiet >= quietAfter || w.allQuiet >= sampleInterval) {
			n.ping(l, max(0, w.slack()))
			l.live.sample, w.sinceSample = true, 0
		}
		n.resumeDials()
		n.dismissGuests()
	}
}

// check records what has happened during one checkInterval, and reports whether step 2 is due.
func (w *linkWatch) check(links []*link) (sweep bool) {
	w.sinceSample += checkInterval
	w.untilSweep = max(0, w.untilSweep-checkInterval)
	if w.sinceAnswer += checkInterval; w.sinceAnswer > slackLife {
		clear(w.answered[:])
	}
	w.allQuiet = deadAfter
	for _, l := range links {
		if took := l.live.check(); took > 0 {
			w.answered, w.sinceAnswer = [...]time.Duration{took - checkInterval, w.answered[0], w.answered[1]}, 0
		}
		w.allQuiet = min(w.allQuiet, l.live.quiet)
	}
	if w.untilSweep > 0 && w.allQuiet < quietAfter {
		return false
	}
	for _, l := range links {
		if l.live.sample && l.live.stalled >= l.allowed(lateAfter) {
			l.live.sample, sweep, w.untilSweep = false, true, time.Duration(len(links))*sweepSpacing
		}
	}
	return sweep
}

// slack returns the extra time for a new ping. If recent pings were all slow, this node's line has a long queue, which
// more pings and dials would only lengthen. If nothing arrives at all, the time that has already passed is deducted.
func (w *linkWatch) slack() time.Duration {
	if w.allQuiet >= sampleInterval {
		return -min(w.allQuiet-sampleInterval, overdueAfter/2)
	}
	return 2 * min(slices.Min(w.answered[:]), deadAfter)
}

// directLinks returns the links that are not circuits, including those to an operator's earlier identity.
func (n *Network) directLinks() (links []*link) {
	for _, l := range n.activeLinks() {
		for _, l := range [...]*link{l, l.older.Load()} {
			if l != nil && !l.circuit {
				links = append(links, l)
			}
		}
	}
	return links
}

// quietest returns the link that has received nothing for the longest time and is not being pinged, or nil.
func quietest(links []*link) (found *link) {
	for _, l := range links {
		if !l.live.pinging.Load() && (found == nil || l.live.quiet > found.live.quiet) {
			found = l
		}
	}
	return found
}

// check records what has happened on the connection during one checkInterval. If a ping was answered, it returns how
// long that took. A ping can wait behind this node's data, and its response behind the peer's. It therefore makes
// progress while the former is being acknowledged, and then while the latter arrives.
func (v *liveness) check() (answered time.Duration) {
	received := v.wire.received.Load()
	progress := received != v.received
	if v.received, v.quiet = received, v.quiet+checkInterval; progress {
		v.quiet = 0
	}
	if !v.pinging.Load() {
		answered, v.waited, v.stalled, v.undelivered, v.sample = v.waited, 0, 0, 0, false
		return answered
	}
	v.waited += checkInterval
	delivered := false
	if v.wire.sender == nil {
		progress = progress || v.wire.unanswered.Load() > blindBytes
	} else {
		acknowledged, pending := v.wire.sender.Acknowledged()
		if delivered = !pending; pending {
			progress = acknowledged != v.acknowledged
		}
		v.acknowledged = acknowledged
	}
	if v.undelivered += checkInterval; progress || delivered {
		v.undelivered = 0
	}
	if v.stalled += checkInterval; progress {
		v.stalled = 0
	}
	return 0
}

// allowed extends one of the time limits for this link's ping.
func (l *link) allowed(limit time.Duration) time.Duration {
	return limit + l.live.slack + 2*time.Duration(l.roundTrip.Load())
}

// ping pings the peer until it responds or the link ends, unless that is already happening.
func (n *Network) ping(l *link, slack time.Duration) {
	var session *yamux.Session
	if !l.conn.As(&session) || l.live.pinging.Swap(true) {
		return
	}
	l.live.waited, l.live.slack = checkInterval, slack
	if sender := l.live.wire.sender; sender != nil {
		l.live.acknowledged, _ = sender.Acknowledged()
	}
	n.group.Go(func() error {
		defer l.live.pinging.Store(false)
		for l.ctx.Err() == nil {
			if _, err := session.Ping(); !errors.Is(err, yamux.ErrTimeout) {
				break
			}
		}
		return nil
	})
}

// judge performs steps 3 and 4 for one link. No link has received anything for the duration allQuiet. If the ping was
// delivered, the peer is only busy or paused, and gets the 40 seconds of yamux's own keepalive.
func (n *Network) judge(l *link, allQuiet time.Duration) {
	v := &l.live
	switch {
	case v.stalled < l.allowed(overdueAfter), n.mayBeInProxy(l):
		v.overdue.Store(false)
		v.confirmed.Store(false)
	case !v.overdue.Swap(true):
		select {
		case v.suspected <- struct{}{}:
		default:
		}
	case v.confirmed.Load(), v.undelivered >= l.allowed(deadAfter),
		allQuiet >= offlineAfter && v.undelivered >= l.allowed(offlineAfter):
		n.metrics.cut(reasonSilent)
		n.cfg.Log.Info().Stringer("operator", l.operator).Str("reason", string(reasonSilent)).Msg(
			"replacing a connection that no longer responds")
		_ = v.wire.Close() // Everything that waits for the connection fails at once. It may be closed already.
		pinged := time.Now().Add(-v.waited)
		n.group.Go(func() error { n.closeDead(l, pinged); return nil })
	}
}

// mayBeInProxy reports whether a link's ping may still be waiting behind this node's data in a proxy or load balancer,
// which acknowledges data before the peer has it. That data gets as much time as a frame of its size.
func (n *Network) mayBeInProxy(l *link) bool {
	v, size := &l.live, l.live.wire.unanswered.Load()
	return size > blindBytes && v.undelivered < l.allowed(lateAfter) &&
		v.stalled < l.allowed(overdueAfter+n.cfg.Limits.forClass(ClassConsensus).timeLimit(int(size)))
}

// closeDead closes a link, and the spare connections to its peer that are older than its ping. Those have probably died
// with it, and libp2p would return one of them instead of dialing.
func (n *Network) closeDead(l *link, pinged time.Time) {
	for _, conn := range n.host.Network().ConnsToPeer(l.id) {
		if conn.Stat().Opened.Before(pinged) {
			abort(conn)
		}
	}
	n.closeLink(l)
}

// confirmDead dials the operator's socket while its link is overdue. If the peer responds there, watchLinks closes the
// link. It returns the error of the last dial.
func (n *Network) confirmDead(ctx context.Context, t *target, l *link) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(l.ctx, cancel)()
	defer func() {
		if l.ctx.Err() == nil {
			t.knownID = ""
		}
	}()
	for t.socket.Addr != nil && l.live.overdue.Load() {
		id, failed := n.identify(ctx, t.socket)
		if ctx.Err() != nil {
			break
		}
		err = failed
		t.knownID = id
		l.live.confirmed.Store(id == l.id)
		select {
		case <-ctx.Done():
			return err
		case <-time.After(jitter(sampleInterval)):
		}
	}
	return err
}
