package simulation

import (
	"bytes"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"sync/atomic"
	"time"
)

// simTicks counts the virtual seconds of this process's run.
var simTicks atomic.Int64

// exitIfTimeStops ends the process if no goroutine of the simulation can run, and virtual time cannot advance because
// one of them waits for a mutex. The test would otherwise hang until its timeout. It must run in real time.
func exitIfTimeStops() {
	busy := regexp.MustCompile(`\[(runn|syscall|GC|preempted)[^\]\n]*synctest bubble`)
	locked := regexp.MustCompile(`\[sync\.(RW)?Mutex[^\]\n]*synctest bubble`)
	for last, frozen := int64(-1), 0; ; time.Sleep(5 * time.Second) {
		if ticks := simTicks.Load(); ticks != last {
			last, frozen = ticks, 0
			continue
		}
		stacks := make([]byte, 64<<20)
		if stacks = stacks[:runtime.Stack(stacks, true)]; busy.Match(stacks) || !locked.Match(stacks) {
			frozen = 0
			continue
		}
		if frozen++; frozen < 3 { // In one sample, the lock's holder may only be waiting for the runtime.
			continue
		}
		fmt.Println("FAULT virtual time has stopped. A lock that is held across disk access must be a disklock.Mutex.")
		for stack := range bytes.SplitSeq(stacks, []byte("\n\n")) {
			if locked.Match(stack) || bytes.Contains(stack, []byte("disklock.")) ||
				bytes.Contains(stack, []byte("simdisk.")) {
				fmt.Printf("%s\n\n", stack)
			}
		}
		os.Exit(1)
	}
}
