package consensus

import (
	"context"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// This file sends proposals and handovers in an epoch with hubs (docs/internals/hubs.md). Proposals use ClassBulk,
// which does not wait for the upload limit of batches.

// proposeToHubs returns a job that sends this node's proposal to the other hubs.
func (ex *executor) proposeToHubs(r hotshot.Relay) job {
	m := r.Proposal
	ex.noteOwnProposal(m.Block)
	return func(ctx context.Context) (hotshot.Event, error) {
		encoded, err := ex.data.Dispersed(ctx, m.Block)
		if err != nil {
			ex.log.Warn().Err(err).Stringer("slot", m.Block.Slot).Msg(
				"cannot send this node's block proposal without its payload")
			return nil, ctx.Err()
		}
		frameFor := encoded.ProposalsForHubs(types.EncodeMessage(m))
		for _, hub := range r.To {
			ex.sendFrame(m.Epoch(), []types.OperatorIndex{hub}, p2p.ClassBulk, frameFor(hub))
		}
		return nil, nil
	}
}

// serveLeaves returns a job that sends a proposal to this hub's leaves, each with its share.
func (ex *executor) serveLeaves(r hotshot.ServeLeaves) job {
	return func(ctx context.Context) (hotshot.Event, error) {
		m, b := *r.Proposal, *r.Proposal.Block
		encoded, err := ex.data.ForLeaves(ctx, &b)
		if err != nil {
			ex.log.Debug().Err(err).Stringer("slot", b.Slot).Msg("cannot send a proposal to this hub's leaves")
			return nil, ctx.Err() // The leaves get the proposal from their other hubs.
		}
		// A leaf would blame this hub for a wrong namespace table from the proposer.
		m.Block, b.Namespaces = &b, encoded.Namespaces
		message := types.EncodeMessage(&m)
		for _, leaf := range r.To {
			ex.sendFrame(m.Epoch(), []types.OperatorIndex{leaf}, p2p.ClassBulk, encoded.ProposalForLeaf(message, leaf))
		}
		return nil, nil
	}
}

// passHandOver stores a handover for the nodes that catch up later, and sends it to some operators of the old epoch.
func (ex *executor) passHandOver(p hotshot.PassHandOver) error {
	if err := ex.disk.PutHandOver(p.HandOver); err != nil {
		return err
	}
	ex.send(p.To, p.HandOver)
	return nil
}
