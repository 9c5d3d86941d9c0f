package p2p_test

import (
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/operator/p2p"
)

func TestClockOffsetDetectsOwnWrongClock(t *testing.T) {
	for direction, off := range map[string]time.Duration{" behind": -5 * time.Minute, " ahead of": 5 * time.Minute} {
		w := newCluster(t, 4)
		nodes := []*replica{w.start(t, 0, func(c *p2p.Config) {
			c.Now = func() time.Time { return time.Now().Add(off) }
		})}
		for i := range 3 {
			nodes = append(nodes, w.start(t, i+1, nil))
		}
		introduce(t, nodes...)
		eventually(t, "own clock found wrong", func() bool {
			return (nodes[0].ClockOffset() - off).Abs() < p2p.ClockTolerance
		})
		eventually(t, "every peer says why", func() bool {
			for _, p := range nodes[0].Peers() {
				if !strings.Contains(p.Problem, "this node's clock is ") || !strings.Contains(p.Problem, direction) {
					return false
				}
			}
			return true
		})
		eventually(t, "the others connected", func() bool {
			return nodes[1].Connected() == 2 && nodes[2].Connected() == 2
		})
		for i, n := range nodes[1:] {
			if found := n.ClockOffset(); found.Abs() > p2p.ClockTolerance {
				t.Errorf("%s: node %d takes its own clock for %s the others'", off, i+1, p2p.Ahead(found))
			}
		}
	}
}
