package consensus

import (
	"context"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// This file sends proposals and handovers in an epoch with hubs (docs/internals/hubs.md).

// sendWithShares sends a proposal whose payload this node holds to some operators, each with its own part of it.
func (ex *executor) sendWithShares(ctx context.Context, to []types.OperatorIndex, m *types.ProposalMsg) {
	shares, err := ex.data.Dispersed(ctx, m.Block)
	if err != nil {
		ex.log.Debug().Err(err).Stringer("slot", m.Block.Slot).Msg("cannot send a proposal without its payload")
		return
	}
	message := types.EncodeMessage(m)
	for _, i := range to {
		ex.sendFrame(m.Epoch(), []types.OperatorIndex{i}, p2p.ClassBulk, shares.EncodeProposal(message, i))
	}
}

// proposeToHubs returns a job that sends this node's proposal to the other hubs.
func (ex *executor) proposeToHubs(r hotshot.Relay) job {
	ex.noteOwnProposal(r.Proposal.Block)
	return func(ctx context.Context) (hotshot.Event, error) {
		ex.sendWithShares(ctx, r.To, r.Proposal)
		return nil, ctx.Err()
	}
}

// serveLeaves returns a job that sends a proposal to this hub's leaves, each with its share.
func (ex *executor) serveLeaves(r hotshot.ServeLeaves) job {
	return func(ctx context.Context) (hotshot.Event, error) {
		if b := r.Proposal.Block; b.Header.PayloadSize > 0 {
			if _, err := ex.data.Retrieve(ctx, b); err != nil {
				return nil, ctx.Err() // The leaves get the proposal from their other hubs.
			}
		}
		ex.sendWithShares(ctx, r.To, r.Proposal)
		return nil, ctx.Err()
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
