package consensus

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs"
)

// A starting node waits for its peers before it enters its first view, because a proposal or vote that reaches no peer
// can cause a view timeout.
const (
	peersPoll   = 5 * time.Millisecond
	quorumGrace = 500 * time.Millisecond // The minimum wait if a quorum is connected but some operators are missing.
)

// awaitPeers returns when all operators that this node dials in the table are connected, when it reaches a quorum and
// quorumGrace has passed, or after limit.
func awaitPeers(ctx context.Context, self types.Address, table *committee.Committee,
	connected func() []types.Address, limit time.Duration) error {
	ticker := time.NewTicker(peersPoll)
	defer ticker.Stop()
	began := time.Now()
	for {
		peers, waited := connected(), time.Since(began)
		if epochs.ReachesAll(table, self, peers) || waited >= limit ||
			waited >= quorumGrace && epochs.ReachesQuorum(table, self, peers) {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ticker.C:
		}
	}
}
