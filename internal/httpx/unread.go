package httpx

import (
	"context"
	"net/netip"
	"sync"
)

// Unread limits the memory of responses that have been built but not yet read, per client and in total. A client's
// first response may exceed the per-client limit, and a response may exceed the total limit if it is the only one.
type Unread struct {
	each, all int64

	mu    sync.Mutex // guards the fields below
	total int64
	of    map[netip.Prefix]int64
	freed chan struct{} // closed and replaced by Release
}

// NewUnread returns a budget of each bytes per client, and all bytes in total.
func NewUnread(each, all int64) *Unread {
	return &Unread{each: each, all: all, of: map[netip.Prefix]int64{}, freed: make(chan struct{})}
}

// Acquire waits until n bytes can be charged to the client, or returns the error of ctx. Call Release after each
// successful call.
func (u *Unread) Acquire(ctx context.Context, client netip.Prefix, n int64) error {
	for {
		freed, ok := u.acquire(client, n)
		if ok {
			return nil
		}
		select {
		case <-freed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// TryAcquire is like Acquire, but returns false instead of waiting.
func (u *Unread) TryAcquire(client netip.Prefix, n int64) bool {
	_, ok := u.acquire(client, n)
	return ok
}

func (u *Unread) acquire(client netip.Prefix, n int64) (freed <-chan struct{}, ok bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	mine := u.of[client]
	if u.total > 0 && u.total+n > u.all || mine > 0 && mine+n > u.each {
		return u.freed, false
	}
	u.total += n
	u.of[client] = mine + n
	return nil, true
}

// Release returns n bytes to the budget.
func (u *Unread) Release(client netip.Prefix, n int64) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.total -= n
	if u.of[client] -= n; u.of[client] == 0 {
		delete(u.of, client)
	}
	close(u.freed)
	u.freed = make(chan struct{})
}
