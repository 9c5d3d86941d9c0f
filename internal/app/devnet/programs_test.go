package devnet

import (
	"errors"
	"io"
	"testing"
)

// A child process that exits cleanly was stopped by a signal, which is not an error. A child that fails is an error,
// and so is a service in this process that returns early.
func TestEndedOnlyToleratesStoppedProcesses(t *testing.T) {
	failure := errors.New("exit status 2")
	for _, c := range []struct {
		processes bool
		err       error
		good      bool
	}{{true, nil, true}, {true, failure, false}, {false, nil, false}} {
		d := &Network{cfg: Config{Processes: c.processes}, events: newEventWriter(io.Discard, false)}
		if err := d.ended(program{name: "slasher", args: []string{"slasher", "run"}}, c.err); (err == nil) != c.good {
			t.Errorf("processes %t, ended with %v: %v", c.processes, c.err, err)
		}
	}
}
