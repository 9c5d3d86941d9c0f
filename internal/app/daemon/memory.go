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

// How much garbage a node leaves lying, in percent of what it uses. A busy one uses little and lets go of much: with
// Go's 100 percent a fifth of its time goes into looking for it. An idle one has the time, and shares its machine.
const (
	busyGCPercent = 400
	idleGCPercent = 30
	busyBytes     = 8 << 20 // allocated in a second
	idleSeconds   = 10      // in a row with less
)

// paceCollector fits the garbage collector to the load until ctx ends, within half of the machine's memory. Who sets
// GOGC or GOMEMLIMIT decides alone.
func paceCollector(ctx context.Context) {
	have, err := doctor.Memory()
	if err != nil || os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" {
		return
	}
	debug.SetMemoryLimit(int64(have / 2))
	defer debug.SetGCPercent(busyGCPercent) // the process may go on with other work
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

// allocationRate is told once a second what the process has allocated since its start.
type allocationRate struct {
	total uint64
	quiet int // seconds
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
