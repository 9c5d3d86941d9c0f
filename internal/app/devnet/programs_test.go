package devnet

import (
	"errors"
	"io"
	"testing"
)

// TestWhoStopsOneProgramKeepsTheOthers: a process that ended as it was told to by a signal is no fault; one that ended
// with a fault is, and so is a program of this process that just ends.
func TestWhoStopsOneProgramKeepsTheOthers(t *testing.T) {
	fault := errors.New("exit status 2")
	for _, c := range []struct {
		processes bool
		err       error
		good      bool
	}{{true, nil, true}, {true, fault, false}, {false, nil, false}} {
		d := &Network{cfg: Config{Processes: c.processes}, events: newEventWriter(io.Discard, false)}
		if err := d.ended(program{name: "slasher", args: []string{"slasher", "run"}}, c.err); (err == nil) != c.good {
			t.Errorf("processes %t, ended with %v: %v", c.processes, c.err, err)
		}
	}
}
