package fairorder

import (
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// All operators wait for the same lists and cut-offs, and any of them may submit one that is overdue. If the chain is
// only slow, those copies slow it down further, which makes more of them overdue. A timeout alone therefore does not
// show a loss. The chain must also have ordered what this operator had submitted when the timeout passed.

// maxHoldMs is the longest time for which one submission holds back retries. It may stay in the mempool although it is
// final, if the node has skipped its block.
const maxHoldMs = 30_000

// submissions holds the lists, or the cut-offs, that this operator has submitted in the last maxHoldMs, oldest first.
// They are separate because cut-offs go before the backlog.
type submissions []submission

type submission struct {
	hash   types.Hash
	timeMs uint64
}

// add records a submission.
func (q *submissions) add(hash types.Hash, nowMs uint64, isPending func(types.Hash) bool) {
	q.trim(nowMs, isPending)
	*q = append(*q, submission{hash, nowMs})
}

// trim removes the oldest submissions, until the first one is recent and pending.
func (q *submissions) trim(nowMs uint64, isPending func(types.Hash) bool) {
	for len(*q) > 0 && ((*q)[0].timeMs+maxHoldMs <= nowMs || !isPending((*q)[0].hash)) {
		*q = (*q)[1:]
	}
}

// retryTimeMs returns the time up to which a timeout shows a loss. It is in the past while the oldest submission is
// pending, or while the uplink has a queue. The caller must hold s.mu.
func (s *Service) retryTimeMs(q *submissions) uint64 {
	timeMs := s.nowMs() - uint64(capacity.For(s.cfg.Link, 1).RetryDelay().Milliseconds())
	if q.trim(s.nowMs(), s.cfg.IsPending); len(*q) > 0 {
		return min(timeMs, (*q)[0].timeMs)
	}
	return timeMs
}
