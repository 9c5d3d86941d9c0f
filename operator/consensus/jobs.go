package consensus

import (
	"context"
	"errors"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/internal/clock"
)

// job is background work that returns an event for the state machine, or nil.
type job func(ctx context.Context) (hotshot.Event, error)

// jobQueue is a bounded queue of jobs with its own workers.
type jobQueue struct {
	jobs    chan job
	backlog []job // The jobs that no worker has taken yet.
}

// maxBacklog is the capacity of a queue. Further jobs are dropped, and the state machine requests again whatever it
// still needs.
const maxBacklog = 1024

func (q *jobQueue) add(j job) {
	if j == nil || len(q.backlog) >= maxBacklog {
		return
	}
	if len(q.backlog) == 0 {
		select {
		case q.jobs <- j: // An idle worker starts the job while the loop executes the remaining effects.
			return
		default:
		}
	}
	q.backlog = append(q.backlog, j)
}

// errRetry is returned by a job that wants to run again after retryDelay (see jobQueue.retrying).
var errRetry = errors.New("the job must be retried")

const retryDelay = 2 * time.Second

// retrying returns a job that repeats j for as long as it returns errRetry. It occupies no worker between attempts.
func (q *jobQueue) retrying(j job) job {
	if j == nil {
		return nil
	}
	return func(ctx context.Context) (hotshot.Event, error) {
		event, err := j(ctx)
		if !errors.Is(err, errRetry) {
			return event, err
		}
		go func() {
			if clock.Sleep(ctx, retryDelay) != nil {
				return
			}
			select {
			case q.jobs <- q.retrying(j):
			case <-ctx.Done():
			}
		}()
		return nil, nil
	}
}

// next returns the oldest job and the channel to send it on. If the backlog is empty, the channel is nil, which
// disables its select case.
func (q *jobQueue) next() (job, chan job) {
	if len(q.backlog) == 0 {
		return nil, nil
	}
	return q.backlog[0], q.jobs
}

func (q *jobQueue) taken() { q.backlog = q.backlog[1:] }
