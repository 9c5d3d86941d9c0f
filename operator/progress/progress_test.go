package progress

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// Blocks that a node only catches up on must not count toward its success rate or its latency.
func TestFillStatusIgnoresBlocksFromBeforeStartup(t *testing.T) {
	clock := time.UnixMilli(1_000_000)
	s := New(func() time.Time { return clock })
	for v := range types.View(4) {
		if begins := s.EnterRank(types.Rank{View: v}); begins != (v == 0) {
			t.Errorf("view %d begins an epoch: %t", v, begins)
		}
	}
	block := func(at uint64) hotshot.Decided {
		return hotshot.Decided{Block: &types.Block{Words: types.Words{Header: types.Header{TimestampMs: at}}}}
	}
	clock = clock.Add(time.Second)
	s.NoteDecided(hotshot.Decide{Blocks: []hotshot.Decided{block(1), block(1_000_500), block(1_000_500),
		block(1_000_500)}})
	var out api.Status
	s.FillStatus(&out)
	if out.Blocks != 3 || out.Views != 4 || out.LatencyP99 != 500*time.Millisecond {
		t.Fatalf("%d blocks in %d views, %v at most; want 3 in 4, 500ms", out.Blocks, out.Views, out.LatencyP99)
	}
}
