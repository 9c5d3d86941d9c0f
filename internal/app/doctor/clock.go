package doctor

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/operator/p2p"
)

// clockGood is the largest clock offset that does not cause a warning.
const clockGood = 2 * time.Second

// checkClock compares the local clock with those of the other operators, because they are the ones that reject a node
// with a wrong clock. If none is reachable, it uses the timestamp of the latest Ethereum block, which only reveals a
// clock that is behind or far ahead.
func (c *checker) checkClock(ctx context.Context) {
	const check = "clock"
	const remedy = "synchronize the clock with chrony or systemd-timesyncd, or other operators will reject this " +
		"node's " +
		"blocks and connections"
	offsets := c.ahead
	if len(offsets) == 0 && c.node != nil && c.node.ClockOffset != 0 { // It is 0 without any reading.
		offsets = []time.Duration{time.Duration(c.node.ClockOffset * float64(time.Second))}
	}
	if len(offsets) > 0 {
		slices.Sort(offsets)
		switch off := offsets[(len(offsets)-1)/2]/2 + offsets[len(offsets)/2]/2; {
		case off.Abs() > p2p.ClockTolerance:
			c.record(check, Fault, "this machine's clock is "+p2p.Ahead(off)+" the other operators'", remedy)
		case off.Abs() > clockGood:
			c.record(check, Warning, "this machine's clock is "+p2p.Ahead(off)+" the other operators'", remedy)
		default:
			c.ok(check, "in sync with the other operators")
		}
		return
	}
	if c.ethereum == nil {
		c.unknown(check, "no operator or Ethereum endpoint is reachable to compare the time with")
		return
	}
	head, err := c.ethereum.HeaderByNumber(ctx, nil)
	if err != nil {
		c.unknown(check, err.Error())
		return
	}
	off := c.Machine.Now().Sub(time.Unix(int64(head.Time), 0))
	if off > stale && c.peersRemedy == lineRemedy {
		c.unknown(check, "no operator or recent Ethereum block is available to compare the time with")
		return
	}
	if off < -clockGood || off > stale {
		c.record(check, Warning, fmt.Sprintf("this machine's clock is %s Ethereum's newest block", p2p.Ahead(off)),
			remedy)
		return
	}
	c.ok(check, "consistent with the latest Ethereum block")
}
