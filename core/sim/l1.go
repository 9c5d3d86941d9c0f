package sim

import (
	"encoding/binary"
	"math/rand/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// The simulated L1 finalizes every block immediately, and replicas see it at their next poll.
const (
	l1Start = 1_000
	l1Ms    = 250
	l1Tick  = 500 // Polling interval in milliseconds.
)

// stakeChange sets an operator's weight, starting at an L1 block. A weight of 0 means that the operator left.
type stakeChange struct {
	from   uint64
	op     types.OperatorIndex
	weight types.Weight
}

// l1Chain is the history of the operators' stake on L1.
type l1Chain struct {
	operators *Operators
	changes   []stakeChange // In ascending order of L1 block.
	refs      []types.L1Ref // The blocks that replicas have read, starting at l1Start-1.
}

func l1Ref(number uint64) types.L1Ref {
	var b [8]byte
	binary.BigEndian.PutUint64(b[:], number)
	return types.L1Ref{Number: number, Hash: types.Keccak([]byte("l1"), b[:])}
}

// between returns the blocks after one number, up to and including another. The caller must not modify them.
func (l *l1Chain) between(after, last uint64) []types.L1Ref {
	const first = l1Start - 1
	for n := first + uint64(len(l.refs)); n <= last; n++ {
		l.refs = append(l.refs, l1Ref(n))
	}
	return l.refs[after+1-first : last+1-first]
}

// l1Head returns the newest finalized L1 block at the given time.
func l1Head(nowMs uint64) uint64 { return l1Start + (nowMs-startMs)/l1Ms }

// weights returns each operator's weight at an L1 block.
func (l *l1Chain) weights(number uint64) []types.Weight {
	w := append([]types.Weight(nil), l.operators.weights...)
	for _, c := range l.changes {
		if c.from > number {
			break
		}
		w[c.op] = c.weight
	}
	return w
}

// planChanges generates random joins, exits and stake changes. At all times, Byzantine and offline operators hold less
// than one third of the stake, and there are at least three honest operators.
func (l *l1Chain) planChanges(rng *rand.Rand, bad map[types.OperatorIndex]bool, blocks uint64) {
	at := uint64(l1Start)
	for at < l1Start+blocks {
		at += 4 + rng.Uint64N(40)
		c := stakeChange{at, types.OperatorIndex(rng.IntN(len(l.operators.weights))), types.Weight(rng.IntN(5))}
		if rng.IntN(3) == 0 {
			c.weight *= 3
		}
		w := l.weights(at)
		w[c.op] = c.weight
		if isTolerable(w, bad) {
			l.changes = append(l.changes, c)
		}
	}
}

func isTolerable(weights []types.Weight, bad map[types.OperatorIndex]bool) bool {
	var total, faulty types.Weight
	honest := 0
	for i, w := range weights {
		total += w
		switch {
		case bad[types.OperatorIndex(i)]:
			faulty += w
		case w > 0:
			honest++
		}
	}
	return honest >= 3 && 3*faulty < total
}
