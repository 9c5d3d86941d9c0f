package stalldisk

import (
	"os/exec"
	"syscall"
	"testing"
	"time"
)

// startSync starts a process that syncs a directory once the fault is in effect, and returns its result.
func startSync(t *testing.T, fault func(*Disk)) (*Disk, <-chan error) {
	cmd := exec.CommandContext(t.Context(), "sh", "-c", "read line; exec sync .")
	cmd.Dir = t.TempDir()
	input, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	d, err := Start(cmd.Start)
	if err != nil {
		t.Skipf("this machine cannot intercept system calls: %v", err)
	}
	t.Cleanup(d.Close)
	fault(d)
	input.Close()
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	return d, ended
}

func TestStallBlocksSyncUntilResume(t *testing.T) {
	d, ended := startSync(t, (*Disk).Stall)
	select {
	case err := <-ended:
		t.Fatalf("the sync ended during the stall: %v", err)
	case <-time.After(300 * time.Millisecond):
	}
	d.Resume()
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
}

func TestFailMakesSyncReturnAnError(t *testing.T) {
	if _, ended := startSync(t, func(d *Disk) { d.Fail(syscall.EIO) }); <-ended == nil {
		t.Fatal("the sync succeeded")
	}
}
