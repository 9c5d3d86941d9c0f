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

// awaitPeers returns when all operators in the table are connected, when a quorum is connected and quorumGrace has
// passed, or after limit.
func awaitPeers(ctx context.Context, self types.Address, table *committee.Committee,
	connected func() []types.Address, limit time.Duration) error {
	ticker := time.NewTicker(peersPoll)
	defer ticker.Stop()
	began := time.Now()
	for {
		here := epochs.PresentMembers(table, append(connected(), self))
		weight, err := table.Weight(here)
		if err != nil {
			return err
		}
		waited := time.Since(began)
		if here.Count() == table.N() || weight >= table.Quorum() && waited >= quorumGrace || waited >= limit {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ticker.C:
		}
	}
}
