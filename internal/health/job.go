package health

import (
	"fmt"
	"sync"
	"time"
)

// Job holds the evidence that a repeated task is being done. It is healthy if its last round succeeded recently, so a
// task that hangs or has never finished is unhealthy. It is safe for concurrent use.
type Job struct {
	now   func() time.Time
	name  string
	limit time.Duration

	mu    sync.Mutex // guards the fields below
	ended time.Time  // when the last round ended
	err   error      // the result of the last round
}

// NewJob returns a job of which a round must end at least once per limit. name describes one round, such as "poll of
// the operators".
func NewJob(now func() time.Time, name string, limit time.Duration) *Job {
	return &Job{now: now, name: name, limit: limit, err: fmt.Errorf("starting: the first %s has not finished", name)}
}

// Report records the result of a round. Pass nil only if the round has done its work.
func (j *Job) Report(err error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.ended, j.err = j.now(), err
}

// Err returns the reason why the job is unhealthy, or nil.
func (j *Job) Err() error {
	j.mu.Lock()
	defer j.mu.Unlock()
	if idle := j.now().Sub(j.ended); j.err == nil && idle >= j.limit {
		return fmt.Errorf("no %s has finished for %s", j.name, idle.Truncate(time.Second))
	}
	return j.err
}
