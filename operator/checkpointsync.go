package operator

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/history"
)

// This file starts a node with an empty store from the latest checkpoint on Ethereum (docs/operators/syncing.md).

// These are the values of Config.StartFrom.
const (
	FromCheckpoint = "checkpoint"
	FromGenesis    = "genesis"
)

const (
	// syncAttempt limits one attempt to start from a checkpoint. The next attempt reads the checkpoint and the
	// operators from L1 again.
	syncAttempt = 5 * time.Minute
	// syncNotice is the interval at which a node logs that it is still waiting for its peers.
	syncNotice = 30 * time.Second
)

// errOperatorsUnknown ends an attempt early. The endpoint may have pruned the L1 block, so a retry needs a newer one.
var errOperatorsUnknown = errors.New("the operators at the checkpoint are unknown")

// Open is like New. If the store is empty, it first fetches the state at the latest checkpoint on Ethereum from other
// operators, unless the configuration requests the whole history. It waits for those operators until ctx ends, and
// signs no consensus message meanwhile. It also starts the node of an operator that has left and has lost its data.
func Open(ctx context.Context, cfg Config, deps Dependencies) (*Node, error) {
	source, hasCheckpoints := deps.L1.(history.CheckpointSource)
	for {
		n, err := newForAnyOwner(ctx, cfg, deps)
		if err != nil || !hasCheckpoints || n.tip.Height > 0 {
			return n, err
		}
		anchor, err := n.history.SaveStart(ctx, source)
		if err != nil {
			return nil, errors.Join(err, n.close())
		}
		if reason := n.genesisReason(anchor); reason != "" {
			deps.Log.Info().Str("reason", reason).Msg("syncing from the genesis block")
			return n, nil
		}
		// The node's components were created for the genesis block, so they are created again afterward.
		if err = n.removeBatches(); err == nil {
			err = n.syncCheckpoint(ctx, anchor)
		}
		if closeErr := n.close(); closeErr != nil || ctx.Err() != nil {
			return nil, errors.Join(closeErr, ctx.Err())
		}
		switch {
		case errors.Is(err, epochs.ErrNoSchedule):
			deps.Log.Warn().Str("reason", err.Error()).Msg("syncing from the genesis block")
			return New(cfg, deps)
		case err != nil && !errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, errOperatorsUnknown):
			return nil, fmt.Errorf("start from the checkpoint at height %d: %w", anchor.Height, err)
		}
	}
}

// genesisReason returns why the node does not start from the checkpoint, or "" if it does.
func (n *Node) genesisReason(a *registry.Anchor) string {
	switch {
	case n.cfg.StartFrom == FromGenesis:
		return "the configuration has start_from: genesis"
	case n.cfg.Storage.Archive:
		return "the configuration has storage.archive: true, and an archive needs the whole history"
	case a.Height == 0:
		return "no checkpoint has been finalized on Ethereum yet"
	case a.Epoch < 2:
		return "the latest finalized checkpoint is in the first two epochs, which use the genesis stake table"
	}
	return ""
}

// syncCheckpoint runs only the node's network, and fills the store. The node cannot be run afterward.
func (n *Node) syncCheckpoint(ctx context.Context, a *registry.Anchor) error {
	ctx, cancel := context.WithTimeout(ctx, syncAttempt)
	defer cancel()
	n.consensus = nil // This makes the node drop consensus messages.
	members, sockets, err := n.deps.L1.Table(ctx, a.At)
	if err != nil {
		n.deps.Log.Warn().Err(err).Msg("failed to read the operators at the latest checkpoint from L1; check l1_rpc")
		return errors.Join(errOperatorsUnknown, clock.Sleep(ctx, history.L1Retry))
	}
	self := committee.Member{Operator: n.self, Key: n.signer.Public()} // It may have deregistered.
	n.epochs.AdmitOnly(append(slices.Clone(members), self), sockets)
	log := n.deps.Log.With().Uint64("height", uint64(a.Height)).Uint64("epoch", uint64(a.Epoch)).Logger()
	log.Info().Msg("syncing from the latest checkpoint on Ethereum")
	if report := n.deps.simulation.Syncing; report != nil {
		report(true)
		defer report(false)
	}
	group, running := errgroup.WithContext(ctx)
	group.Go(func() error { return n.network.Run(running) })
	group.Go(func() error { return n.epochs.FollowTopology(running) })
	group.Go(func() error {
		for clock.Sleep(running, syncNotice) == nil {
			log.Warn().Int("peers", len(n.connectedPeers())).Msg("still waiting for operators with more than one " +
				"third of the stake to confirm the state at the checkpoint (with hubs, one operator is enough); " +
				"check that this node can reach them, or see docs/running/troubleshooting.md")
		}
		return nil
	})
	err = n.epochs.StartFrom(running, &epochs.Checkpoint{Height: a.Height, Block: a.Block, Table: a.Table,
		NextTable: a.NextTable})
	cancel()
	if failed := group.Wait(); failed != nil && !errors.Is(failed, context.Canceled) && err != nil {
		return failed
	}
	return err
}
