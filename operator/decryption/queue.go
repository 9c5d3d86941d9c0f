package decryption

import (
	"context"
	"sync"

	"github.com/espresso-avs/espresso/core/types"
)

// job is one step of work for at most encrypted.MaxKeys ciphertexts.
type job struct {
	height types.Height // The block of those ciphertexts.
	do     func(context.Context)
}

// queue runs one job of each namespace in turn, so that a flood in one namespace does not delay the others. It is
// bounded, because each run and each collection has at most one job of each kind in it.
type queue struct {
	ready chan struct{} // Holds a token if there may be jobs.

	mu    sync.Mutex // Guards the fields below.
	jobs  map[types.NamespaceID][]job
	turns []types.NamespaceID // The namespaces that have jobs, in the order in which they are served.
}

func newQueue() *queue {
	return &queue{ready: make(chan struct{}, 1), jobs: map[types.NamespaceID][]job{}}
}

func (q *queue) push(ns types.NamespaceID, j job) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.jobs[ns]) == 0 {
		q.turns = append(q.turns, ns)
	}
	q.jobs[ns] = append(q.jobs[ns], j)
	notify(q.ready)
}

func (q *queue) pop() (job, bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.turns) == 0 {
		return job{}, false
	}
	ns := q.turns[0]
	jobs := q.jobs[ns]
	next := jobs[0]
	jobs[0], q.turns = job{}, q.turns[1:]
	if len(jobs) == 1 {
		delete(q.jobs, ns)
	} else {
		q.jobs[ns], q.turns = jobs[1:], append(q.turns, ns)
	}
	if len(q.turns) > 0 {
		notify(q.ready) // Wake another worker.
	}
	return next, true
}

// work runs jobs until ctx ends.
func (q *queue) work(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-q.ready:
		}
		if j, ok := q.pop(); ok {
			j.do(ctx)
		}
	}
}

// backlog returns how many blocks before tip the next job of a namespace is, and the same for the next job overall.
func (q *queue) backlog(ns types.NamespaceID, tip types.Height) (own, overall types.Height) {
	q.mu.Lock()
	defer q.mu.Unlock()
	age := func(jobs []job) types.Height {
		if len(jobs) == 0 {
			return 0
		}
		return tip - min(tip, jobs[0].height)
	}
	if len(q.turns) > 0 {
		overall = age(q.jobs[q.turns[0]])
	}
	return age(q.jobs[ns]), overall
}

// ahead returns about how many jobs run until a namespace's queued jobs are done.
func (q *queue) ahead(ns types.NamespaceID) (sum int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	own := len(q.jobs[ns])
	for _, jobs := range q.jobs {
		sum += min(len(jobs), own)
	}
	return sum
}
