package marketview

import (
	"context"
	"testing"

	"github.com/espresso-avs/espresso/avs/marketplace"
)

func TestReadDisputesContinuesAfterTimeout(t *testing.T) {
	const last, blocksPerRequest = 100_000, 10_000
	v, blocks := new(viewer), uint64(0)
	read := func(from, to uint64) (events []marketplace.DisputeEvent, err error) {
		if blocks += to - from + 1; blocks > blocksPerRequest {
			return nil, context.DeadlineExceeded
		}
		for _, block := range []uint64{40_000, 50_000, last} {
			if from <= block && block <= to {
				events = append(events, marketplace.DisputeEvent{Kind: marketplace.Broken, L1Block: block})
			}
		}
		return events, nil
	}
	for requests := 1; v.readDisputes(last, read) != nil; requests++ {
		if blocks = 0; requests == 10 {
			t.Fatal("10 requests were not enough to read a week of events")
		}
	}
	if len(v.disputes) != 2 || v.disputes[0].L1Block != last || v.disputes[1].L1Block != 50_000 {
		t.Errorf("got %+v, want the events of the last week, newest first", v.disputes)
	}
}
