package consensus

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/espresso-avs/espresso/core/hotshot"
)

func TestJobIsRetriedWithoutHoldingWorker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, attempts := &jobQueue{jobs: make(chan job, 1)}, 0
		q.add(q.retrying(func(context.Context) (hotshot.Event, error) {
			if attempts++; attempts < 3 {
				return nil, errRetry
			}
			return hotshot.SharesAvailable{}, nil
		}))
		for _, done := range []bool{false, false, true} {
			if event, err := (<-q.jobs)(t.Context()); err != nil || (event != nil) != done {
				t.Fatalf("attempt %d returned %v and %v", attempts, event, err)
			}
		}
	})
}
