package consensus

import (
	"context"

	"github.com/espresso-avs/espresso/core/hotshot"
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

// next returns the oldest job and the channel to send it on. If the backlog is empty, the channel is nil, which
// disables its select case.
func (q *jobQueue) next() (job, chan job) {
	if len(q.backlog) == 0 {
		return nil, nil
	}
	return q.backlog[0], q.jobs
}

func (q *jobQueue) taken() { q.backlog = q.backlog[1:] }
