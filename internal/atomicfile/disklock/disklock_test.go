package disklock

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestMutexAdmitsOneGoroutineAtATimeInVirtualTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m Mutex
		var all sync.WaitGroup
		var order []int
		began := time.Now()
		for i := range 4 {
			all.Go(func() {
				m.Lock()
				defer m.Unlock()
				time.Sleep(time.Second)
				order = append(order, i)
			})
			synctest.Wait()
		}
		if m.TryLock() {
			t.Fatal("TryLock got a mutex that is held")
		}
		if all.Wait(); time.Since(began) != 4*time.Second || !slices.Equal(order, []int{0, 1, 2, 3}) {
			t.Errorf("got the order %v after %v, want that of the calls after 4s", order, time.Since(began))
		}
		if !m.TryLock() || m.TryLock() {
			t.Error("TryLock must get a free mutex exactly once")
		}
	})
}
