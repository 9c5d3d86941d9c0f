package doctor

import (
	"context"
	"fmt"
	"slices"
	"time"
)

const (
	// localTimeout limits a check that only uses this machine, and remoteTimeout one that uses the network or
	// decrypts a key.
	localTimeout  = 10 * time.Second
	remoteTimeout = 90 * time.Second
	// stepGrace is how long a check may take to return after its context has ended.
	stepGrace = time.Second
)

// step is one check with its time limit.
type step struct {
	name  string
	run   func(*checker, context.Context)
	limit time.Duration
	// dir is the directory that the check uses, if any. A timeout then means that its disk has stalled.
	dir string
}

// runStep runs a check, and reports whether it returned in time. A system call on a stalled disk cannot be canceled.
// The check therefore works on a copy of the checker, which is abandoned if the check does not return.
func (c *checker) runStep(ctx context.Context, s step) bool {
	if s.dir != "" && c.stalled != "" {
		return false // The finding about the disk explains the gap.
	}
	limited, cancel := context.WithTimeout(ctx, s.limit)
	defer cancel()
	findings, done, abandoned := make(chan Finding), make(chan struct{}), make(chan struct{})
	defer close(abandoned)
	work := *c
	work.report.Findings = slices.Clone(c.report.Findings)
	work.Observe = func(f Finding) {
		select {
		case findings <- f:
		case <-abandoned:
		}
	}
	go func() {
		defer close(done)
		s.run(&work, limited)
	}()
	var overdue <-chan time.Time
	for ended := limited.Done(); ; {
		select {
		case f := <-findings:
			c.add(f)
		case <-done:
			work.Observe = c.Observe
			*c = work
			return true
		case <-ended:
			ended, overdue = nil, time.After(stepGrace)
		case <-overdue:
			if ctx.Err() == nil {
				c.reportTimeout(s)
			}
			return false
		}
	}
}

func (c *checker) reportTimeout(s step) {
	if s.dir == "" {
		c.unknown(s.name, fmt.Sprintf("the check did not finish within %s", s.limit))
		return
	}
	c.stalled = s.dir
	c.record(s.name, Fault, fmt.Sprintf("the disk of %s does not respond: an operation has not finished within %s, so "+
		"the other checks that need a disk are skipped", s.dir, s.limit), c.stallRemedy())
}

func (c *checker) stallRemedy() string {
	return "the disk of " + c.stalled + " has stalled: look for I/O errors with `dmesg`, and check the drive, its " +
		"cable or the network storage"
}
