package twohop

import (
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

const (
	// MaxQueued is the length of the upload queue at which a node stops forwarding. Its pieces would arrive too late to
	// help.
	MaxQueued = time.Second
	// freeSpaceParts divides the free space of the upload queue. One author may use one such part.
	freeSpaceParts = 2
	// crowdedQueue is the length of the upload queue at which FreeBytes would reach zero without its minimum.
	crowdedQueue = 200 * time.Millisecond
)

// FreeBytes returns the part of a batch's size limit that data without a reservation may use. With more than
// busyAuthors authors, even the smallest windows fill the forwarders' queues, where reserved data has no priority. The
// part then shrinks as the author's own upload queue grows, which is about as long as those of the others.
func FreeBytes(limit, authors int, queued time.Duration) int {
	if authors <= busyAuthors {
		return limit
	}
	return max(int(float64(limit)*(1-queued.Seconds()/crowdedQueue.Seconds())), limit*busyAuthors/(2*authors))
}

// IsOutrun reports whether an author's small batches should overtake an upload queue in which other authors' pieces
// occupy the given time. Those authors run at the speed of the fastest quorum, so they keep a slower operator's queue
// long. That wait would shrink its window to the minimum, however little it sends. With more than busyAuthors authors,
// all windows are that small, and must not grow.
func IsOutrun(authors int, foreign time.Duration) bool {
	return authors <= busyAuthors && foreign > crowdedQueue
}

// QueueShares divides a forwarder's upload queue between authors. An author may only add a piece while it occupies less
// than half as much of the queue as is free. One author then gets a third of the queue, two get a quarter each, and so
// on, so space remains for an author that has nothing queued. The zero value is ready, and safe for concurrent use.
type QueueShares struct {
	mu     sync.Mutex // Guards queued.
	queued []queuedPiece
}

// queuedPiece is a piece whose copies have not all been sent.
type queuedPiece struct {
	author types.Address
	cost   time.Duration // The time that the uplink needs for all copies.
	sent   time.Time     // When the last copy will have been sent.
}

// HasRoom reports whether an author may add a piece to an upload queue of the given length.
func (q *QueueShares) HasRoom(author types.Address, queued time.Duration, now time.Time) bool {
	return freeSpaceParts*min(q.Occupied(author, now), queued) < MaxQueued-queued
}

// Occupied returns the part of the upload queue that an author's pieces occupy.
func (q *QueueShares) Occupied(author types.Address, now time.Time) (own time.Duration) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.queued = slices.DeleteFunc(q.queued, func(p queuedPiece) bool { return !p.sent.After(now) })
	for _, p := range q.queued {
		if p.author == author {
			own += min(p.cost, p.sent.Sub(now))
		}
	}
	return own
}

// Add records that an author's piece was added to an upload queue of the given length. The cost is the time that the
// uplink needs for all copies of the piece.
func (q *QueueShares) Add(author types.Address, cost, queued time.Duration, now time.Time) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.queued = append(q.queued, queuedPiece{author, cost, now.Add(queued + cost)})
}
