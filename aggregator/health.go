package aggregator

import (
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/health"
)

// postTimeout is how long the light client may stay at one height after this aggregator has submitted a checkpoint.
const postTimeout = 5 * time.Minute

// progress is the evidence that an aggregator does its job: it receives new finality proofs, and those that it submits
// reach the light client. Only steps is safe for concurrent use.
type progress struct {
	now   func() time.Time
	steps *health.Job

	proven      types.Height // The highest block with a verified finality proof.
	provenAt    time.Time
	onChain     types.Height
	submittedAt time.Time // When a block above onChain was first pending, or zero.
}

func newProgress(now func() time.Time, poll time.Duration) *progress {
	return &progress{now: now, provenAt: now(),
		steps: health.NewJob(now, "poll of the operators and Ethereum", poll+health.ChainTimeout)}
}

// sawProof records a verified finality proof.
func (p *progress) sawProof(height types.Height) {
	if height > p.proven {
		p.proven, p.provenAt = height, p.now()
	}
}

// cancelSubmission stops the timeout of a submitted checkpoint that has to wait for the light client.
func (p *progress) cancelSubmission() { p.submittedAt = time.Time{} }

// endStep records the state after a step, and returns an error if the job has stalled.
func (p *progress) endStep(s Stats) error {
	p.steps.Report(nil)
	now := p.now()
	if s.OnChain != p.onChain {
		p.onChain, p.submittedAt = s.OnChain, time.Time{}
	}
	if s.InFlight > s.OnChain && p.submittedAt.IsZero() {
		p.submittedAt = now
	}
	if wait := now.Sub(p.submittedAt); !p.submittedAt.IsZero() && wait >= postTimeout {
		return fmt.Errorf("no checkpoint has reached the light client, although one was submitted %s ago",
			wait.Truncate(time.Second))
	}
	if idle := now.Sub(p.provenAt); idle >= health.ChainTimeout {
		return fmt.Errorf("no new checkpoint was received for %s; check `operators`, and that the chain is growing",
			idle.Truncate(time.Second))
	}
	return nil
}

// Health returns nil if the aggregator has recently done its job, and otherwise the reason.
func (a *Aggregator) Health() error {
	if reason := a.Stats().Error; reason != "" {
		return errors.New(reason)
	}
	return a.progress.steps.Err()
}
