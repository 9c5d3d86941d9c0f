package httpx

import (
	"errors"
	"net/netip"
	"slices"
	"sync"
	"time"
)

const (
	// budgetBytes is the memory for the request bodies of one server. Its reserve has the same size again.
	budgetBytes = 128 << 20
	// clientBytes is the most that one client can hold. No single body is charged more, so that every body within its
	// size limit fits into an unused budget.
	clientBytes = budgetBytes / 2
	// unchargedBytes is the memory of each request that the connection limit bounds instead of the budget. It fits a
	// transaction of 16 KiB in JSON, which therefore never competes with large bodies.
	unchargedBytes = 96 << 10

	// A sender is late once it has fallen maxLag behind a pace of paceBytes per second. It cannot save up more time
	// than that, so holding memory costs a sender as much bandwidth as using it.
	paceBytes = 1 << 20
	maxLag    = time.Second
)

// ErrBusy means that the server has no memory for a request body at the moment.
var ErrBusy = errors.New("the server is receiving too many large requests")

// budget accounts for the memory of request bodies. Nothing ever waits for it, so incomplete bodies cannot deadlock. If
// it is exhausted, late senders lose their memory. If there are none, the body that needs more memory is rejected.
type budget struct {
	mu      sync.Mutex // guards the fields below, and all holdings
	total   int64
	of      map[netip.Prefix]int64
	holders []*holding
}

// holding is the part of a budget that one body holds.
type holding struct {
	client    netip.Prefix
	interrupt func() // ends a blocked read or write

	bytes   int64
	due     time.Time // when the sender becomes late
	blocked bool      // the server is waiting for the sender
	evicted bool
}

// await notes that the server waits for h's sender. Only then can h be evicted. The next call must be to grow.
func (b *budget) await(h *holding) {
	b.mu.Lock()
	defer b.mu.Unlock()
	h.blocked = true
}

// awaitReader is like await, for a client that must read a response. The next call must be to resume.
func (b *budget) awaitReader(h *holding) {
	b.mu.Lock()
	defer b.mu.Unlock()
	h.blocked, h.due = true, time.Now().Add(maxLag)
}

// resume notes that the wait has ended, and reports whether h still has its memory.
func (b *budget) resume(h *holding) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	h.blocked = false
	return !h.evicted
}

// grow raises h to the given size after n more bytes have arrived. It returns false if h must be rejected.
func (b *budget) grow(h *holding, size int64, n int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if h.blocked = false; h.evicted {
		return false
	}
	now := time.Now()
	h.due = h.due.Add(time.Duration(n) * time.Second / paceBytes)
	if latest := now.Add(maxLag); h.bytes == 0 || h.due.After(latest) {
		h.due = latest
	}
	more := min(size, clientBytes) - h.bytes
	for b.total+more > budgetBytes || b.of[h.client]+more > clientBytes {
		victim := b.slowest(h, b.of[h.client]+more > clientBytes)
		if victim == nil || !victim.due.Before(now) {
			return false
		}
		victim.evicted = true
		victim.interrupt()
		b.remove(victim)
	}
	if h.bytes == 0 {
		b.holders = append(b.holders, h)
	}
	h.bytes += more
	b.total += more
	b.of[h.client] += more
	return true
}

// slowest returns the blocked holding whose sender is furthest behind, or nil if none is further behind than h's.
func (b *budget) slowest(h *holding, sameClient bool) (found *holding) {
	due := h.due
	for _, other := range b.holders {
		if other.blocked && other.due.Before(due) && (!sameClient || other.client == h.client) {
			found, due = other, other.due
		}
	}
	return found
}

func (b *budget) release(h *holding) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.remove(h)
}

func (b *budget) remove(h *holding) {
	b.holders = slices.DeleteFunc(b.holders, func(other *holding) bool { return other == h })
	b.total -= h.bytes
	if b.of[h.client] -= h.bytes; b.of[h.client] == 0 {
		delete(b.of, h.client)
	}
	h.bytes = 0
}
