package simulation

import (
	"fmt"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// With broadcasts, a node receives a vote from each of its nine peers for every block.
func TestNoVoteBroadcastSendsVotesOnlyToLeaders(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	for off, want := range map[bool][2]float64{false: {9, 20}, true: {1, 7}} {
		t.Run(fmt.Sprint(off), func(t *testing.T) {
			settings := fmt.Sprint("n=10,entry=1,kB=1,tx=100,consensus.no_vote_broadcast=", off)
			runWAN(t, settings, func(t *testing.T, w *wan) {
				w.play("for=2")
				r := w.play("for=3")
				if r.BlocksPerSecond < 3 {
					t.Errorf("%.1f blocks per second, want at least 3", r.BlocksPerSecond)
				}
				if got := r.Counters["frames/consensus"] / r.BlocksPerSecond; got < want[0] || got > want[1] {
					t.Errorf("%.1f consensus messages per node and block, want %v to %v", got, want[0], want[1])
				}
			})
		})
	}
}
