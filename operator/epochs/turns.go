package epochs

import (
	"encoding/binary"
	"math"
	"math/bits"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// This file decides when an operator evaluates the beacon's verifiable delay function (VDF). One result is enough, so
// the members start one after another. Nodes need not agree on these decisions.

const (
	// noDeadline is the time left for an input that stays open until it has an output.
	noDeadline time.Duration = math.MaxInt64
	// minTurn gives a result time to spread, even if the VDF is very short.
	minTurn = time.Second
	// turnsBeforeDeadline is the least number of turns that begin in time if the input has a deadline.
	turnsBeforeDeadline = 4
)

// beaconTimes holds what a node knows about the timing of one VDF input.
type beaconTimes struct {
	open time.Duration // How long the node has known the input.
	left time.Duration // The estimated time until no header can have the output, or noDeadline.
	work time.Duration // The estimated time that the node needs to finish.
}

// canFinish reports whether the node would have the output in time.
func (t beaconTimes) canFinish() bool { return t.work < t.left }

// isTurn reports whether the member at a position in the order should have started. The number of evaluators doubles
// after each half of an evaluation, so even many offline or dishonest ones at the front only cause a short delay.
func (t beaconTimes) isTurn(position int) bool {
	turn := max(t.work/2, minTurn)
	if t.left != noDeadline {
		turn = min(turn, (t.open+t.left-t.work)/turnsBeforeDeadline)
	}
	return t.open.Seconds() >= float64(bits.Len(uint(position)))*turn.Seconds()
}

// beaconPosition returns the number of members that start before an operator, or false if it is not a member. The order
// is drawn by stake. Each member's draw is independent of the others, so the order survives a change of the table.
func beaconPosition(c *committee.Committee, operator types.Address, seed types.Hash) (position int, member bool) {
	i, member := c.Index(operator)
	if !member {
		return 0, false
	}
	draw := func(m committee.Member) float64 {
		hash := types.Keccak(seed[:], m.Operator[:])
		return -math.Log(float64(binary.BigEndian.Uint64(hash[:]))/(1<<64)) / float64(m.Weight)
	}
	own := draw(c.Member(i))
	for _, m := range c.Members() {
		if draw(m) < own {
			position++
		}
	}
	return position, true
}

// beaconTask is the VDF input whose output the current epoch's headers may contain.
type beaconTask struct {
	input  types.Hash           // It is zero if there is no such input.
	host   *committee.Committee // The current epoch's committee.
	left   time.Duration        // See beaconTimes.
	missed bool                 // The input for the current epoch's seed was dropped without an output.
}

// order returns the seed for beaconPosition. One proposer can vary the input, so it is only used if the order has to
// last for several epochs, and a delay cannot lose the output.
func (t beaconTask) order() types.Hash {
	if t.left == noDeadline {
		return t.input
	}
	return t.host.Seed()
}

// beaconTask returns the task at the newest decided block.
func (e *Epochs) beaconTask() (beaconTask, error) {
	a, err := e.agenda()
	if err != nil {
		return beaconTask{}, err
	}
	t := beaconTask{left: noDeadline, missed: a.Now.AwaitsBeacon() && a.Now.BeaconInput != a.Next.BeaconInput}
	host, open := e.tables.Table(a.Now.Epoch)
	if !open || !a.Next.AwaitsBeacon() {
		return t, nil
	}
	if t.input, t.host = a.Next.BeaconInput, host; a.Now.Protocol < types.ProtocolOpenBeacon {
		t.left = e.timeLeftIn(a.Now.Epoch)
	}
	return t, nil
}

// timeLeftIn estimates when an epoch ends, from the block rate over the last quarter of an epoch. It returns 0 if the
// store lacks those blocks.
func (e *Epochs) timeLeftIn(epoch types.Epoch) time.Duration {
	tip, span, last := e.disk.Tip().Height, types.Height(e.params.EpochBlocks/4), e.params.Last(epoch)
	newest, err := e.disk.BlockAt(tip)
	if err != nil || tip < span || tip > last {
		return 0
	}
	oldest, err := e.disk.BlockAt(tip - span)
	if err != nil {
		return 0
	}
	took := time.Duration(newest.Header.TimestampMs-oldest.Header.TimestampMs) * time.Millisecond
	return took / time.Duration(span) * time.Duration(last-tip)
}
