// Package disklock provides the mutex for code that holds a lock while it waits for the disk.
//
// The virtual time of testing/synctest stops while a goroutine waits for a sync.Mutex, so a test could not stall the
// disk of such code. It continues while a goroutine waits for the mutex of this package. The same applies to a
// lock that is held while a consensus message is verified, for which the simulations charge virtual time.
package disklock

import "sync"

// Mutex is a lock that can be held for as long as the disk stalls, so a health check must not use it. Goroutines get it
// in the order of their calls. The zero value is unlocked.
type Mutex struct {
	mu    sync.Mutex // Guards the fields below.
	users int        // The holder and the goroutines that wait.
	next  *sync.Cond
}

// Lock waits until the caller holds the mutex.
func (m *Mutex) Lock() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.users++; m.users > 1 {
		if m.next == nil {
			m.next = sync.NewCond(&m.mu)
		}
		m.next.Wait() // Each Signal passes the mutex to one goroutine, and nothing else ends a Wait.
	}
}

// TryLock locks the mutex if it is free, and reports whether it was.
func (m *Mutex) TryLock() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.users > 0 {
		return false
	}
	m.users++
	return true
}

// Unlock passes the mutex to the goroutine that has waited longest, if there is one. The mutex must be locked.
func (m *Mutex) Unlock() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.users--; m.users > 0 {
		m.next.Signal()
	}
}
