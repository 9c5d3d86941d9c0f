package indexer

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// A range takes that long on every slow link. One request at a time would only use the uplink of one peer.
func TestPrefetchUsesSeveralPeersAfterSlowRetrievals(t *testing.T) {
	q := newPrefetchQueue()
	for range 10 {
		q.finish(&prefetch{took: 2 * slowRetrieval})
	}
	if q.window < 3 {
		t.Errorf("only %d retrievals run at once", q.window)
	}
}

func TestPrefetchRequestsAnOldTipInRanges(t *testing.T) {
	for age, want := range map[time.Duration]bool{-time.Minute: true, time.Minute: false} {
		b := &types.Block{Words: types.Words{Height: 9,
			Header: types.Header{TimestampMs: uint64(time.Now().Add(-age).UnixMilli())}}}
		if got := isNew(b, 10); got != want {
			t.Errorf("a block with an age of %v counts as new: %t", age, got)
		}
	}
}
