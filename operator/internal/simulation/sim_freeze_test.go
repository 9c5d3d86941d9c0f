package simulation

import (
	"bytes"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// runWatched is like operatortest.RunInVirtualTime, but fails if virtual time stops.
func runWatched(t *testing.T, test func(*testing.T)) {
	var ticks atomic.Int64
	go exitIfTimeStops(&ticks)
	operatortest.RunInVirtualTime(t, func(t *testing.T) {
		go func() {
			for range time.Tick(20 * time.Millisecond) {
				ticks.Add(1)
			}
		}()
		test(t)
	})
}

// exitIfTimeStops ends the process if no goroutine of the simulation can run, and virtual time cannot advance because
// one of them waits for a mutex. The test would otherwise hang until its timeout. It must run in real time.
func exitIfTimeStops(clock *atomic.Int64) {
	busy := regexp.MustCompile(`\[(runn|syscall|GC|preempted)[^\]\n]*synctest bubble`)
	locked := regexp.MustCompile(`\[sync\.(RW)?Mutex[^\]\n]*synctest bubble`)
	for last, lastCPU, frozen := int64(-1), 0.0, 0; ; time.Sleep(5 * time.Second) {
		if ticks, cpu := clock.Load(), processSeconds(); ticks != last || cpu > lastCPU+1 {
			last, lastCPU, frozen = ticks, cpu, 0
			continue
		}
		stacks := make([]byte, 64<<20)
		if stacks = stacks[:runtime.Stack(stacks, true)]; busy.Match(stacks) || !locked.Match(stacks) {
			frozen = 0
			continue
		}
		lastCPU = processSeconds()
		if frozen++; frozen < 3 { // In one sample, the lock's holder may only be waiting for the runtime.
			continue
		}
		fmt.Println("FAULT virtual time has stopped. A lock that is held across modeled work must be a disklock.Mutex.")
		for stack := range bytes.SplitSeq(stacks, []byte("\n\n")) {
			if locked.Match(stack) || bytes.Contains(stack, []byte("disklock.")) ||
				bytes.Contains(stack, []byte("simdisk.")) || bytes.Contains(stack, []byte("(*machine)")) {
				fmt.Printf("%s\n\n", stack)
			}
		}
		os.Exit(1)
	}
}
