package simulation

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// simOutages holds the outages that TestOperatorsVoteAgainAfterEveryOutage repeats with every length.
var simOutages = map[string]simEvent{
	"three-stopped": {Do: "restart", Nodes: []int{1, 2, 3}},
	"one-offline":   {Do: "offline", Nodes: []int{0}},
}

// Each length gets a new network, whose epoch does not end during the run. `make outage-test` sets OUTAGE_STEP to 1.
func TestOperatorsVoteAgainAfterEveryOutage(t *testing.T) {
	runSimIfRequested(t)
	testsize.FullOnly(t)
	t.Parallel()
	step := int(testsize.Of(t, "OUTAGE_STEP", 10, 10))
	for _, name := range slices.Sorted(maps.Keys(simOutages)) {
		t.Run(name, func(t *testing.T) {
			var longest time.Duration
			for seconds := 1; seconds <= simLongestOutage; seconds += step {
				e := simOutages[name]
				e.At, e.For, e.Alone = 10, seconds, true
				t.Run(fmt.Sprint(seconds, "s"), func(t *testing.T) {
					r := runSim(t, &simScenario{Seed: uint64(seconds), Network: "n=4,epoch=16384", Checkpoint: 60,
						Traffic: []string{simOrdinary}, Events: []simEvent{e},
						Operators: slices.Repeat([]simSettings{{Config: "{}"}}, 4)})
					if longest = max(longest, r.LongestMute); r.Failure != nil {
						t.Errorf("FAULT %s", r.Failure.Text)
					}
				})
			}
			t.Logf("%s: every operator voted again within %.0f s", name, longest.Seconds())
		})
	}
}

// Three of four operators restart together. They return at about the time at which the fourth may time out the era
// (Rule R7(b)), so it can be the only one to do so.
func TestSurvivorOfAnOutageVotesAgain(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	for _, outage := range []time.Duration{37 * time.Second, 38 * time.Second, 39 * time.Second} {
		t.Run(outage.String(), func(t *testing.T) {
			runWAN(t, "n=4,entry=1", func(t *testing.T, w *wan) {
				time.Sleep(5 * time.Second)
				for i := 1; i < 4; i++ {
					w.stop(i)
				}
				time.Sleep(outage)
				for i := 1; i < 4; i++ {
					w.run(i)
				}
				before, ended := w.views[0].Tip(), time.Now()
				for ; ; time.Sleep(time.Second) {
					tip, problems := w.views[0].Tip(), (&simProcess{view: w.views[0]}).problems()
					if tip >= before+30 && len(problems) == 0 {
						break
					} else if time.Since(ended) > simVoteLimit {
						t.Fatalf("after two minutes and %d blocks, the survivor reports %q", tip-before, problems)
					}
				}
			})
		})
	}
}
