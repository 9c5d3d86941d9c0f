package doctor

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/operator/p2p"
)

// clockGood is less than anybody notices.
const clockGood = 2 * time.Second

// checkClock compares with the other operators, whose opinion counts, else with the newest block of Ethereum, which
// shows only a clock that is behind, or far ahead.
func (e *examination) checkClock(ctx context.Context) {
	const check = "clock"
	const cure = "set it, and keep it set with chrony or systemd-timesyncd: others refuse this node's blocks and " +
		"connections"
	offsets := e.ahead
	if len(offsets) == 0 && e.node != nil {
		offsets = []time.Duration{time.Duration(e.node.ClockOffset * float64(time.Second))}
	}
	if len(offsets) > 0 {
		slices.Sort(offsets)
		switch off := offsets[len(offsets)/2]; {
		case off.Abs() > p2p.ClockTolerance:
			e.judge(check, Fault, "this machine's clock is "+p2p.Ahead(off)+" the other operators'", cure)
		case off.Abs() > clockGood:
			e.judge(check, Warning, "this machine's clock is "+p2p.Ahead(off)+" the other operators'", cure)
		default:
			e.ok(check, "it agrees with the other operators'")
		}
		return
	}
	if e.ethereum == nil {
		e.unknown(check, "neither operators nor Ethereum say what time it is")
		return
	}
	head, err := e.ethereum.HeaderByNumber(ctx, nil)
	if err != nil {
		e.unknown(check, err.Error())
		return
	}
	off := e.Machine.Now().Sub(time.Unix(int64(head.Time), 0))
	if off < -clockGood || off > stale {
		e.judge(check, Warning, fmt.Sprintf("this machine's clock is %s Ethereum's newest block", p2p.Ahead(off)), cure)
		return
	}
	e.ok(check, "it agrees with Ethereum's newest block")
}
