package simulation

import (
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/internal/testutil/simdisk"
)

// The files cost_*_test.go give each node a processor and a disk. docs/internals/simulation.md describes the model.

// hardware is the speed of a machine. With the zero value, no work takes time.
type hardware struct {
	cpu    float64 // The factor for the CPU times in cost_hooks_test.go.
	cores  int
	syncMs float64
}

func (h hardware) isFree() bool { return h.cpu == 0 && h.syncMs == 0 }

// usage holds the counters of a machine.
type usage struct {
	CPU        time.Duration // The modeled CPU time, without the factor hardware.cpu.
	Signatures int
	Checks     int // The signatures and tosses that went into a pairing.
	Messages   int // The writes to the sockets of peers.
	Syncs      int
	Records    int // The syncs of the vault, which are also part of Syncs.
}

// plus returns u + factor*v.
func (u usage) plus(factor int, v usage) usage {
	return usage{
		CPU:        u.CPU + time.Duration(factor)*v.CPU,
		Signatures: u.Signatures + factor*v.Signatures,
		Checks:     u.Checks + factor*v.Checks,
		Messages:   u.Messages + factor*v.Messages,
		Syncs:      u.Syncs + factor*v.Syncs,
		Records:    u.Records + factor*v.Records,
	}
}

// machine charges virtual time for the work of one operator, and outlasts the restarts of its node.
//
// A caller that may hold a sync.Mutex must not sleep, because virtual time stops while another goroutine waits for that
// mutex. Its work is therefore deferred: the call returns at once, and the node waits before the result can leave it.
type machine struct {
	mu       sync.Mutex // Guards the fields below.
	hardware hardware
	used     usage
	idle     []time.Time // When each core has finished its queue.
	computed time.Time   // When all deferred computations are complete.
	synced   time.Time   // When all deferred syncs are complete.
}

// setHardware changes the speed for future work.
func (m *machine) setHardware(h hardware) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.hardware, m.idle = h, append(m.idle, make([]time.Time, h.cores)...)[:h.cores]
}

func (m *machine) usage() usage {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.used
}

// queue gives work to the core that is idle first, and returns when it will be complete. The caller must hold mu.
func (m *machine) queue(work usage) time.Time {
	m.used = m.used.plus(1, work)
	core := &m.idle[slices.Index(m.idle, slices.MinFunc(m.idle, time.Time.Compare))]
	*core = later(*core, time.Now()).Add(time.Duration(float64(work.CPU) * m.hardware.cpu))
	return *core
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// shortestWait saves the simulation a timer for most messages. Shorter work still occupies its core, and so adds up.
const shortestWait = 100 * time.Microsecond

// await calls end with the mutex. It then waits until the time that end returns, or until canceled is closed.
func (m *machine) await(canceled <-chan struct{}, end func() time.Time) {
	m.mu.Lock()
	wait := time.Until(end())
	if m.mu.Unlock(); wait >= shortestWait {
		select {
		case <-time.After(wait):
		case <-canceled:
		}
	}
}

// compute returns when a core has done the work.
func (m *machine) compute(work usage) { m.receive(nil, work) }

// receive is like compute, but returns early if a connection is closed.
func (m *machine) receive(closed <-chan struct{}, work usage) {
	m.await(closed, func() time.Time { return m.queue(work) })
}

// deferWork queues work that the next calls of send wait for.
func (m *machine) deferWork(work usage) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.computed = later(m.computed, m.queue(work))
}

// send is like receive, but also waits for the deferred work.
func (m *machine) send(closed <-chan struct{}, work usage) {
	m.await(closed, func() time.Time { return later(m.computed, m.queue(work)) })
}

// meterDisk charges for the syncs in a data directory. It defers those of the files whose names have one of the given
// prefixes, relative to that directory.
func (m *machine) meterDisk(dir string, deferred ...string) {
	simdisk.Meter(dir, func(path string) {
		has := func(prefix string) bool { return strings.HasPrefix(path, filepath.Join(dir, prefix)) }
		work := usage{Syncs: 1}
		if has("vault") && strings.HasPrefix(filepath.Base(path), "record") {
			work.Records = 1
		}
		m.sync(work, slices.ContainsFunc(deferred, has))
	})
}

// sync waits for one sync, unless it is deferred. The syncs of different files overlap. A deferred one follows the one
// in progress, and shares its time with all others that wait, as in Pebble's log.
func (m *machine) sync(work usage, deferred bool) {
	m.await(nil, func() time.Time {
		m.used = m.used.plus(1, work)
		now, took := time.Now(), time.Duration(m.hardware.syncMs*float64(time.Millisecond))
		if !deferred {
			return now.Add(took)
		}
		if m.synced.Sub(now) <= took {
			m.synced = later(m.synced, now).Add(took)
		}
		return now
	})
}

// awaitSyncs returns when the deferred syncs are complete.
func (m *machine) awaitSyncs() { m.await(nil, func() time.Time { return m.synced }) }

func TestMachineChargesForWork(t *testing.T) {
	job := usage{CPU: time.Second}
	for name, c := range map[string]struct {
		each, then func(*machine) // Four goroutines call each at the same time.
		seconds    float64
	}{
		"computations share the cores": {func(m *machine) { m.compute(job) }, func(*machine) {}, 6},
		"deferred work does not wait":  {func(m *machine) { m.deferWork(job) }, func(*machine) {}, 0},
		"a message waits for it": {func(*machine) {}, func(m *machine) {
			m.deferWork(job)
			m.send(nil, usage{})
		}, 3},
		"syncs overlap":               {func(m *machine) { m.sync(usage{}, false) }, (*machine).awaitSyncs, 5},
		"deferred syncs form a group": {func(m *machine) { m.sync(usage{}, true) }, (*machine).awaitSyncs, 10},
	} {
		synctest.Test(t, func(t *testing.T) {
			m, began := &machine{}, time.Now()
			m.setHardware(hardware{cpu: 3, cores: 2, syncMs: 5000})
			var all sync.WaitGroup
			for range 4 {
				all.Go(func() { c.each(m) })
			}
			all.Wait()
			if c.then(m); time.Since(began).Seconds() != c.seconds {
				t.Errorf("%s: it took %v, want %v s", name, time.Since(began), c.seconds)
			}
		})
	}
}
