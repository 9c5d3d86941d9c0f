package operatortest

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// DirVariable holds the directory for the nodes' data. It is only set in the process that runs a simulation.
const DirVariable = "WAN_PROCESS_DIR"

// RunInVirtualTime calls test, and then ends the process.
func RunInVirtualTime(t *testing.T, test func(t *testing.T)) {
	debug.SetGCPercent(400) // Match the production setting in internal/app/daemon.
	debug.SetMemoryLimit(6 << 30)
	exit := make(chan int)
	go exitAfterProfile(t, exit)
	synctest.Test(t, func(t *testing.T) {
		defer func() { // Exiting is much cheaper than stopping every node.
			if failure := recover(); failure != nil {
				t.Errorf("panic: %v\n%s", failure, debug.Stack())
			}
			exit <- map[bool]int{true: 1}[t.Failed()]
			<-exit
		}()
		test(t)
	})
}

// RunInNewProcess runs the test again in a process that has DirVariable and env in its environment. Libraries keep
// timers and channels in global pools, which virtual and real time cannot share.
func RunInNewProcess(t *testing.T, env ...string) {
	t.Helper()
	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(t.Name()), "/", "$/^") + "$"
	args := []string{"-test.v", "-test.run", pattern}
	if deadline, ok := t.Deadline(); ok { // Time out first, so that the stacks of the nodes are printed.
		args = append(args, "-test.timeout", (time.Until(deadline) * 9 / 10).String())
	}
	process := exec.CommandContext(t.Context(), os.Args[0], args...)
	// The process inherits the -cpu flag. It exits without cleaning up, so its temporary files also go into dir.
	dir := t.TempDir()
	process.Env = slices.Concat(os.Environ(), []string{fmt.Sprint("GOMAXPROCS=", runtime.GOMAXPROCS(0))}, env,
		[]string{DirVariable + "=" + dir, "GOTMPDIR=" + dir})
	process.Stdout = t.Output()
	process.Stderr = process.Stdout
	if err := process.Run(); err != nil {
		t.Fatalf("the simulation failed: %v", err)
	}
}

// exitAfterProfile ends the process with the code that it receives. If WAN_PROFILE names a file, it writes a CPU
// profile there.
func exitAfterProfile(t *testing.T, exit <-chan int) {
	if path := os.Getenv("WAN_PROFILE"); path != "" {
		file, err := os.Create(path)
		if err == nil {
			err = pprof.StartCPUProfile(file)
		}
		if err != nil {
			t.Log("no CPU profile:", err)
		}
	}
	code := <-exit
	pprof.StopCPUProfile()
	os.Exit(code)
}
