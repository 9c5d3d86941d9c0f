package altda

import (
	"sync"
	"time"

	"github.com/rs/zerolog"
)

// warningInterval is the minimum time between two warnings of the same kind. op-batcher retries without a backoff.
const warningInterval = 30 * time.Second

// warnings limits the rate of repeated log lines. It is safe for concurrent use.
type warnings struct {
	log zerolog.Logger
	now func() time.Time

	mu    sync.Mutex // guards kinds
	kinds map[string]repetition
}

type repetition struct {
	logged  time.Time
	omitted int
}

// about starts a log line, which also counts the omitted lines of its kind. If the line must be omitted, about returns
// nil, which zerolog treats as a disabled line. The kind must come from a small, fixed set.
func (w *warnings) about(kind string) *zerolog.Event {
	w.mu.Lock()
	defer w.mu.Unlock()
	last, seen := w.kinds[kind]
	now := w.now()
	if seen && now.Sub(last.logged) < warningInterval {
		w.kinds[kind] = repetition{last.logged, last.omitted + 1}
		return nil
	}
	w.kinds[kind] = repetition{logged: now}
	if last.omitted == 0 {
		return w.log.Warn()
	}
	return w.log.Warn().Int("omitted", last.omitted)
}
