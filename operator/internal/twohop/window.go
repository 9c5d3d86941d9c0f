package twohop

import (
	"sync"
	"time"

	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

const (
	// minWindow and firstWindow are the smallest and the initial size of a Window, in bytes.
	minWindow   = 128 << 10
	firstWindow = 256 << 10
	// On a slow uplink, the smallest windows of busyAuthors authors together take this long to forward. If that
	// exceeded MaxQueued, forwarders would skip pieces, and the retries would add to the congestion.
	minWindowsTime = MaxQueued / 2
	// windowStep is added for each batch that is certified in time. It makes the windows of several authors converge.
	windowStep = 2 << 10
	// windowBatches is the number of full batches in a Window.
	windowBatches = 3
	// maxInFlight limits the number of smaller batches in a Window. If the author loses its store, they never get a
	// certificate, and take up its quota at the other operators until their epoch expires.
	maxInFlight = 24

	// baseInterval is the time between an author's batches in a committee of up to 100 operators.
	baseInterval = 100 * time.Millisecond
	// minInterval is the lowest value of ShortInterval.
	minInterval = 40 * time.Millisecond
	// intervalPerOperator replaces baseInterval in a larger committee, in which a batch costs more messages.
	intervalPerOperator = time.Millisecond
	// busyAuthors is the number of authors that may each send a batch per interval. If there are more, they all wait
	// longer, because every batch costs every operator a signature and a disk sync.
	busyAuthors = 8
	// reservedAuthors is the number of authors above which Interval takes too much of a reserved transaction's time.
	reservedAuthors = 32
	// minPatience is the shortest time that an author waits for signatures before the retry round.
	minPatience = 500 * time.Millisecond
)

// Interval returns the time between two batches of one author, if the given number of authors is active in a committee
// of n operators.
func Interval(n, authors int) time.Duration {
	return max(baseInterval, time.Duration(n)*intervalPerOperator) * time.Duration(max(authors, busyAuthors)) /
		busyAuthors
}

// ShortInterval replaces Interval for small batches. Fewer than busyAuthors authors then share the same total rate.
func ShortInterval(n, authors int) time.Duration {
	return max(minInterval, time.Duration(n)*intervalPerOperator, Interval(n, 1)*time.Duration(authors)/busyAuthors)
}

// ReservedInterval limits the interval after a batch with reserved data. Beyond reservedAuthors authors, it is shorter
// than Interval, but at least half as long.
func ReservedInterval(n, authors int) time.Duration {
	return Interval(n, max(min(authors, reservedAuthors), (authors+1)/2))
}

// ExtraDelay returns about how much longer a transaction needs to become final among n operators than among 100. It
// waits for its batch, and the batch's pieces and votes have more recipients.
func ExtraDelay(n int) time.Duration { return 3 * (Interval(n, 1) - baseInterval) }

// Target returns the time in which a batch should be certified. That covers the three hops of pieces and signatures,
// and queues that are just long enough to keep the uplinks busy.
func Target(n int, roundTrip time.Duration) time.Duration {
	return max(minPatience, 3*roundTrip+3*Interval(n, 1))
}

// Window limits the bytes of an author's batches that have no certificate yet. Other operators upload most of those
// bytes, so the author's own uplink does not show how fast it may send. The window grows while batches are certified
// within the target time, and shrinks otherwise. It is safe for concurrent use.
type Window struct {
	limit int

	mu       sync.Mutex // Guards the fields below.
	size     int
	least    int // The size below which the window does not shrink.
	inFlight int
	batches  int           // The number of batches in flight.
	latency  time.Duration // A moving average of the time to certify a batch without a retry.
	// lastSent and lastDone are when the most recent batch that needed no retry was sent and was certified.
	lastSent, lastDone time.Time
}

// NewWindow returns a window that never grows beyond limit bytes.
func NewWindow(limit int) *Window {
	return &Window{limit: limit, size: min(firstWindow, limit), least: minWindow}
}

// Fit lets the window shrink as far as the uplink needs.
func (w *Window) Fit(b capacity.Budget) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.least = min(minWindow, b.ForwardedIn(minWindowsTime)/busyAuthors)
}

// Scale enlarges a new window for the batch interval of n operators, so that an author starts with the same bytes per
// second as in a small committee.
func (w *Window) Scale(n int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.size = min(int(firstWindow*Interval(n, 1)/baseInterval), w.limit)
}

// BatchBytes returns the size limit of the next batch, or 0 if too many are in flight. The limit is a third of the
// window, so that the first hop of one batch overlaps with the second hop of another.
func (w *Window) BatchBytes() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.batches >= maxInFlight {
		return 0
	}
	return w.size / windowBatches
}

// IsFull reports whether the window has no space for data without a reservation.
func (w *Window) IsFull() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.inFlight >= w.size
}

// MaxBatchBytes returns the highest value that BatchBytes can have.
func (w *Window) MaxBatchBytes() int { return w.limit / windowBatches }

// Sent records that a batch was sent. The caller must later call Done with the same size.
func (w *Window) Sent(size int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.inFlight += size
	w.batches++
}

// Done records that a batch was certified or abandoned, and adjusts the window.
func (w *Window) Done(size int, sent, now time.Time, target time.Duration, retried bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	took := now.Sub(sent)
	change := int(float64(size) * max(-0.5, 1-took.Seconds()/target.Seconds()))
	switch {
	case change < 0:
		w.size = max(w.size+change, w.least)
	// A window that is mostly unused has not shown that it is too small, unless it limited the size of the batch. Whole
	// transactions may fill only half of that limit.
	case 2*w.inFlight >= w.size || 2*windowBatches*size >= w.size:
		w.size = min(w.size+change+windowStep, w.limit)
	}
	w.inFlight -= size
	w.batches--
	if !retried {
		w.latency += (took - w.latency) / 4
		w.lastSent, w.lastDone = sent, now
	} else { // The cause may have been congestion, so wait longer next time, but only up to a limit.
		w.latency = max(w.latency, min(took, target))
	}
}

// WaitingSince returns the time from which a batch's wait for signatures counts. That is when it was sent, or when an
// earlier batch was last certified. As long as those arrive, the batch is probably just queued behind them.
func (w *Window) WaitingSince(sent time.Time) time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.lastSent.Before(sent) && w.lastDone.After(sent) {
		return w.lastDone
	}
	return sent
}

// Patience returns how long to wait for signatures before the retry round, not counting the upload of the batch.
func (w *Window) Patience(n int, roundTrip time.Duration) time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	return max(minPatience, 3*roundTrip+2*Interval(n, 1), 2*w.latency)
}
