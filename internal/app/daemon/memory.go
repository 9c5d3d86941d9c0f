package daemon

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/internal/clock"
)

// These constants control the garbage collector's target percentage (GOGC). A busy node has a small live heap but
// allocates quickly, so it would spend a fifth of its time collecting at Go's default of 100. An idle node has time to
// collect, and should leave memory to other processes.
const (
	busyGCPercent = 400
	idleGCPercent = 30
	busyBytes     = 8 << 20 // A node is busy if it allocates this many bytes in one second.
	idleSeconds   = 10      // A node is idle after this many consecutive seconds below busyBytes.
)

// paceCollector adapts the garbage collector to the load until ctx ends, and limits the heap to half of the machine's
// memory. It does nothing if GOGC or GOMEMLIMIT is set.
func paceCollector(ctx context.Context) {
	have, err := doctor.Memory()
	if err != nil || os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" {
		return
	}
	debug.SetMemoryLimit(int64(have / 2))
	defer debug.SetGCPercent(busyGCPercent) // The process may continue with other work.
	var load allocationRate
	allocated := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	for percent := 0; clock.Sleep(ctx, time.Second) == nil; {
		metrics.Read(allocated)
		if want := load.gcPercent(allocated[0].Value.Uint64()); want != percent {
			percent = want
			debug.SetGCPercent(percent)
		}
	}
}

// allocationRate classifies the process as busy or idle. Call gcPercent once per second with the total bytes allocated.
type allocationRate struct {
	total uint64
	quiet int // The number of consecutive seconds below busyBytes.
}

func (r *allocationRate) gcPercent(total uint64) int {
	if r.quiet++; total-r.total >= busyBytes {
		r.quiet = 0
	}
	if r.total = total; r.quiet < idleSeconds {
		return busyGCPercent
	}
	return idleGCPercent
}
