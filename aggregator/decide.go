package aggregator

import (
	"bytes"
	"math/big"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/core/types"
)

// Policy determines how often checkpoints are posted. A checkpoint is due when there is a new finalized block, and
// either Blocks or Time is reached.
type Policy struct {
	Blocks types.Height  // Number of sequencer blocks between checkpoints.
	Time   time.Duration // The posting interval, which is the maximum time between checkpoints.
	// Value is the amount in wei that it is worth paying for a checkpoint per elapsed interval. If it is nil or zero,
	// only the transaction manager's budget limits the cost.
	Value   *big.Int
	Longest time.Duration // Maximum delay because of expensive gas. The default is 10 intervals.
	// Turn is how long each aggregator has to post a due checkpoint before the next one in the order may post it (see
	// TurnPosition). The default is a fifth of the posting interval.
	Turn time.Duration
}

func (p Policy) longest() time.Duration {
	if p.Longest == 0 {
		return 10 * p.Time
	}
	return p.Longest
}

func (p Policy) turn() time.Duration {
	if p.Turn == 0 {
		return p.Time / 5
	}
	return p.Turn
}

// Situation is everything that Decide needs to know to determine whether to post a checkpoint. All times are L1 block
// timestamps, so that every aggregator uses the same clock.
type Situation struct {
	Best *types.Words // The highest block with a finality proof, or nil.
	// Roots is the number of epoch roots (blocks that fix a future stake table) that have a finality proof but are not
	// on L1. They are never skipped.
	Roots    int
	OnChain  types.Height // The height that the light client has finalized.
	Last     time.Time    // When that height was posted, or zero if none has been.
	Due      time.Time    // When the next checkpoint became due, or zero if it is not due yet.
	InFlight types.Height // The highest height in a pending transaction, or 0.
	// Refused is the highest height whose checkpoint reverted within the last posting interval, or 0.
	Refused types.Height
	Waiting bool // Whether another aggregator has a pending transaction that is not stuck.
	// Place is this aggregator's position in the order in which aggregators take turns. The one at position 0 posts
	// first.
	Place int
	Cost  *big.Int // The estimated cost of a checkpoint in wei, or nil if it is unknown.
	Now   time.Time
}

// Decision states whether to post a checkpoint now. Its field Why gives the reason, for logs.
type Decision struct {
	Post bool
	Due  bool // Whether a checkpoint is due, even if another aggregator should post it.
	Why  string
}

// Decide determines whether this aggregator should post a checkpoint now. Epoch roots, the blocks that fix future stake
// tables, are posted first, and then the highest final block. A block is never posted unless it is higher than
// everything sent before. A closing block, which only serves to finalize the last block of an epoch, is not posted
// either, because it is not part of the chain (Rule R12 in docs/internals/protocol.md).
func Decide(p Policy, s Situation) Decision {
	due, why := s.due(p)
	switch {
	case !due:
		return Decision{false, false, why}
	case s.InFlight > s.OnChain && (s.Best == nil || s.Best.Height < s.InFlight+p.Blocks):
		return Decision{false, true, "a checkpoint is already pending"}
	case s.Waiting:
		return Decision{false, true, "another aggregator has a pending transaction"}
	case s.InFlight <= s.OnChain && s.Now.Sub(s.dueSince()) < time.Duration(s.Place)*p.turn():
		return Decision{false, true, "it is another aggregator's turn"}
	case s.isOverBudget(p):
		return Decision{false, true, "gas costs more than the freshness setting allows"}
	default:
		return Decision{true, true, why}
	}
}

func (s *Situation) dueSince() time.Time {
	if s.Due.IsZero() {
		return s.Now
	}
	return s.Due
}

// due reports whether any aggregator should post a checkpoint now, and the reason.
func (s *Situation) due(p Policy) (bool, string) {
	if s.Roots > 0 {
		if s.Refused > 0 {
			return false, "the epoch root recently reverted on L1"
		}
		return true, "an epoch root"
	}
	switch {
	case s.Best == nil:
		return false, "nothing is final yet"
	case s.Best.Closing():
		return false, "a closing block is not part of the chain"
	}
	floor := max(s.OnChain, s.InFlight, s.Refused)
	switch {
	case s.Best.Height <= floor:
		return false, "nothing new"
	case s.Best.Height-floor >= p.Blocks:
		return true, "enough blocks"
	case s.Last.IsZero() || s.Now.Sub(s.Last) >= p.Time:
		return true, "enough time"
	default:
		return false, "too early"
	}
}

// isOverBudget reports whether a checkpoint should wait for cheaper gas. After k posting intervals, it may cost k times
// Policy.Value. Epoch roots, the blocks that fix future stake tables, never wait, and no checkpoint waits for longer
// than Policy.Longest.
func (s *Situation) isOverBudget(p Policy) bool {
	age := s.Now.Sub(s.Last)
	if p.Value == nil || p.Value.Sign() == 0 || s.Cost == nil || s.Roots > 0 || s.Last.IsZero() || age >= p.longest() {
		return false
	}
	worth := new(big.Int).Mul(p.Value, big.NewInt(int64(max(age, p.Time))))
	return s.Cost.Cmp(worth.Div(worth, big.NewInt(int64(p.Time)))) > 0
}

// TurnPosition returns an account's position in the order in which aggregators take turns. The seed is the hash of the
// last block that the light client finalized. All aggregators therefore compute the same order, and it changes in every
// round. An offline aggregator delays a checkpoint by one turn.
func TurnPosition(seed types.Hash, me common.Address, peers []common.Address) int {
	key := func(a common.Address) types.Hash { return types.Keccak(seed[:], a[:]) }
	mine := key(me)
	place := 0
	for i, a := range peers {
		if a == me || slices.Contains(peers[:i], a) {
			continue
		}
		other := key(a)
		if c := bytes.Compare(other[:], mine[:]); c < 0 {
			place++
		}
	}
	return place
}
