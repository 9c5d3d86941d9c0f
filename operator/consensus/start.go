package consensus

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs"
)

// A starting node waits for its peers before it enters its first view, because a proposal or vote that reaches no peer
// can cause a view timeout.
const (
	peersPoll   = 5 * time.Millisecond
	quorumGrace = 500 * time.Millisecond // The minimum wait if a quorum is connected but some operators are missing.
)

// startupChecks holds the result of runChecks.
type startupChecks struct {
	done     chan struct{}
	outdated bool // Valid once done is closed.
}

// runChecks waits until peers are connected, the saved voting state has been checked against them, and no other process
// has been seen signing with this key.
func (c *Consensus) runChecks(ctx context.Context, checks *startupChecks) (err error) {
	table, ok := c.cfg.Tables.Table(c.cfg.Tip.Slot.Epoch)
	if !ok {
		table = c.cfg.Tables.Newest()
	}
	if err := awaitPeers(ctx, c.cfg.Machine.Operator, table, c.cfg.Peers, c.cfg.ViewTimeout); err != nil {
		return err
	}
	if checks.outdated, err = c.cfg.CheckRecord(ctx); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-c.cfg.Doppelganger.Cleared():
	}
	close(checks.done)
	return c.Deliver(ctx, hotshot.RecordChecked{Outdated: checks.outdated})
}

// runMachine starts the state machine after the checks. If those need the current epoch, it starts the machine at once,
// which then signs nothing until they are complete.
func (c *Consensus) runMachine(ctx context.Context, checks *startupChecks) (err error) {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-checks.done:
	case <-c.cfg.Doppelganger.Following():
		c.cfg.Machine.AwaitRecordCheck = true
	}
	if c.cfg.Machine.AwaitRecordCheck || checks.outdated {
		if c.loop.machine, err = c.newMachine(); err != nil {
			return err
		}
	}
	return c.loop.run(ctx, c.recovery)
}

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
