package consensus

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

func TestRepeatFilterWaitsForARunningDownload(t *testing.T) {
	for name, c := range map[string]struct {
		ancestors   int
		took, after time.Duration
		ended, want bool
	}{
		"congested link":          {63, time.Second, time.Second, false, false},
		"failed download":         {63, time.Second, time.Second, true, true},
		"silent peer, fast link":  {63, 10 * time.Millisecond, time.Second, false, true},
		"after a very slow peer":  {63, time.Minute, protoBlocks.Timeout, false, true},
		"block that a vote needs": {1, time.Second, 0, false, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			var f repeatFilter
			f.noteResponse(64, c.took)
			r := hotshot.FetchBlock{Block: types.Hash{1}, Ancestors: c.ancestors}
			if end, ok := f.begin(r); !ok {
				t.Fatalf("%s: the first request was dropped", name)
			} else if c.ended {
				end()
			}
			time.Sleep(c.after)
			if _, ok := f.begin(r); ok != c.want {
				t.Errorf("%s: the request is repeated: %t", name, ok)
			}
		})
	}
}
