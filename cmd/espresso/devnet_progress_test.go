package main

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
)

// A devnet's progress is checked at intervals. The limits count checks instead of seconds, so time in which the test
// process does not run is not counted.
const (
	progressInterval = 2 * time.Second
	stalledChecks    = 90  // consecutive checks without a new block or a new step
	aimlessChecks    = 150 // checks that saw a new block since the last new step
)

var (
	errStalled = errors.New("the devnet has stalled: it decides no block and reports no new step")
	errAimless = errors.New("the devnet keeps deciding blocks, but does not reach its next step")
)

// progress tracks a devnet's height and its steps (see events.steps).
type progress struct {
	steps            int
	height           types.Height
	stalled, aimless int
}

// check records the devnet's state, and returns an error if the devnet should be stopped.
func (p *progress) check(steps int, height types.Height) error {
	switch {
	case steps > p.steps:
		p.stalled, p.aimless = 0, 0
	case height > p.height:
		p.stalled, p.aimless = 0, p.aimless+1
	default:
		p.stalled++
	}
	p.steps, p.height = steps, max(p.height, height)
	switch {
	case p.stalled >= stalledChecks:
		return errStalled
	case p.aimless >= aimlessChecks:
		return errAimless
	}
	return nil
}

// whileAdvancing calls run, which runs a devnet that prints to out. It cancels run and returns an error if the devnet
// makes no progress.
func whileAdvancing(ctx context.Context, out *events, run func(context.Context) error) error {
	ctx, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	var verdict error
	watching.Go(func() {
		defer cancel()
		for p := new(progress); verdict == nil; {
			select {
			case <-ctx.Done():
				return
			case <-time.After(progressInterval):
				verdict = p.check(out.steps(), devnetHeight(ctx, out))
			}
		}
	})
	err := run(ctx)
	cancel()
	watching.Wait()
	return errors.Join(verdict, err)
}

// steps returns the number of different events that the devnet has printed, and of different conditions that the test
// has seen come true. A devnet prints no new kind of event while a test follows a guide.
func (e *events) steps() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	names := map[any]bool{}
	for _, event := range e.all {
		names[event["event"]] = true
	}
	for what := range e.reached.Range {
		names[what] = true
	}
	return len(names)
}

// devnetHeight returns the height of a devnet's chain, or 0 if no operator responds.
func devnetHeight(ctx context.Context, out *events) types.Height {
	ctx, cancel := context.WithTimeout(ctx, progressInterval)
	defer cancel()
	operators, err := client.New(out.values("endpoint", "api"))
	if err != nil {
		return 0
	}
	height, _ := operators.Height(ctx)
	return height
}

func TestProgressOnlyStopsADevnetThatStallsOrMissesItsGoal(t *testing.T) {
	for name, c := range map[string]struct {
		blockEvery, stepEvery int // in checks
		want                  error
	}{
		"no block":         {blockEvery: 1e6, stepEvery: 1e6, want: errStalled},
		"no step":          {blockEvery: 1, stepEvery: 1e6, want: errAimless},
		"a slow machine":   {blockEvery: stalledChecks - 1, stepEvery: 5000},
		"only setup steps": {blockEvery: 1e6, stepEvery: stalledChecks - 1},
	} {
		var p progress
		var err error
		for i := 0; i < 20_000 && err == nil; i++ {
			err = p.check(i/c.stepEvery, types.Height(i/c.blockEvery))
		}
		if !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}
