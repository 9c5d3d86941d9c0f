package epochs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime"
	"time"

	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/clock"
)

const (
	// squaringsPerStep is the most work between two checks of the chain and the context. It takes about 30 ms.
	squaringsPerStep beacon.Squarings = 20_000
	// minSteps keeps the steps with which a member measures its speed a small part of a short VDF.
	minSteps = 2048
	// speedSteps is the number of steps over which the estimated speed adapts to a busier processor.
	speedSteps = 256
	// proofShare is the time for the proof, relative to that of the squarings (see package beacon).
	proofShare = 0.2
	// checkpointInterval is how often the progress is saved, and so the most that a crash can lose. A checkpoint is up
	// to 1.1 MB, and an evaluation on mainnet takes more than an hour.
	checkpointInterval = 5 * time.Minute
)

// evaluationSlots limits the concurrent steps of all evaluations in this process. It leaves one core free for
// consensus, even if the process runs several operators, as a devnet does. Go polls the network late when all cores are
// busy, which can make views time out.
var evaluationSlots = make(chan struct{}, max(1, runtime.GOMAXPROCS(0)-1))

// evaluation computes the verifiable delay function (VDF) for one input. It measures its speed, and saves its progress
// so that it can resume after a restart.
type evaluation struct {
	beacon.Evaluation
	path     string
	slowdown time.Duration // See Config.SquaringDelay.

	squaringNs float64       // The estimated time per squaring, or 0 before the first step.
	spent      time.Duration // The time of this run's steps.
	savedAt    time.Duration // The value of spent at the last checkpoint.
}

// resumeEvaluation resumes the VDF from the file at path if that is for this input, and starts a new evaluation
// otherwise.
func resumeEvaluation(path string, input types.Hash, delay beacon.Squarings) (*evaluation, error) {
	raw, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read VDF checkpoint: %w", err)
	}
	at, err := beacon.Decode(raw)
	if err != nil || at.Input() != input || at.Delay() != delay {
		if at, err = beacon.New(input, delay); err != nil {
			return nil, err
		}
	}
	return &evaluation{Evaluation: at, path: path}, nil
}

// step advances the evaluation.
func (e *evaluation) step(ctx context.Context) error {
	began, before := time.Now(), e.Done()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case evaluationSlots <- struct{}{}:
	}
	e.Evaluation = e.Advance(min(squaringsPerStep, e.Delay()/minSteps+1))
	<-evaluationSlots
	if e.slowdown > 0 {
		if err := clock.Sleep(ctx, e.slowdown*time.Duration(e.Done()-before)); err != nil {
			return err
		}
	}
	took := time.Since(began)
	e.noteSpeed(took, e.Done()-before)
	e.spent += took
	return nil
}

// noteSpeed updates the estimate with one step. It follows a faster step at once, and slower ones gradually, because a
// single step can be slow for many reasons.
func (e *evaluation) noteSpeed(took time.Duration, squarings beacon.Squarings) {
	if squarings == 0 {
		return
	}
	ns := float64(max(took, 1)) / float64(squarings)
	before := cmp.Or(e.squaringNs, ns)
	e.squaringNs = min(ns, before+(ns-before)/speedSteps)
}

// remaining estimates the time until the result. It returns false before the first step of this run, and 0 once only
// the proof is missing.
func (e *evaluation) remaining() (time.Duration, bool) {
	if e.Done() == e.Delay() {
		return 0, true
	}
	squarings := float64(e.Delay()-e.Done()) + proofShare*float64(e.Delay())
	return time.Duration(squarings * e.squaringNs), e.squaringNs > 0
}

// save atomically replaces the saved progress.
func (e *evaluation) save() error {
	e.savedAt = e.spent
	if err := atomicfile.Write(e.path, e.Encode(), 0o600); err != nil {
		return fmt.Errorf("save VDF checkpoint: %w", err)
	}
	return nil
}

// discard removes the saved progress.
func (e *evaluation) discard() error {
	if err := os.Remove(e.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("remove VDF checkpoint: %w", err)
	}
	return nil
}
