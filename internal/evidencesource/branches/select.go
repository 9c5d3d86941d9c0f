package branches

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	qcsPerSlot       = 2                // Any QC for a slot differs from one of two.
	maxSelected      = 2*qcsPerSlot + 2 // With a TC and a handover.
	maxResponseBytes = 8 << 20
)

// Server is implemented by a node that takes part in consensus, and therefore stores undecided blocks.
type Server interface {
	// Certificates returns the result of Select for the blocks that the node has stored at a height.
	Certificates(height types.Height, committed types.Slot) ([]types.Message, error)
	// Conflict returns the latest commit on another branch that has stopped the node.
	Conflict() (Conflict, error)
}

// Fetch requests the result of Select from an operator's REST API.
func Fetch(ctx context.Context, from *operatorapi.Node, height types.Height,
	committed types.Slot) ([]types.Message, error) {
	path := fmt.Sprintf("/v0/evidence/certificates/%d/%d/%d/%d", height, committed.Era, committed.View, committed.Lane)
	body, err := from.Get(ctx, path, maxResponseBytes)
	if err != nil {
		return nil, err
	}
	var encoded []schema.Hex
	if err := json.Unmarshal(body, &encoded); err != nil {
		return nil, fmt.Errorf("read the response of %s: %w", from, err)
	}
	if len(encoded) > maxSelected {
		return nil, fmt.Errorf("%s returned %d certificates, limit %d", from, len(encoded), maxSelected)
	}
	list := make([]types.Message, len(encoded))
	for i, raw := range encoded {
		if list[i], err = types.DecodeMessage(raw); err != nil {
			return nil, fmt.Errorf("decode a certificate of %s: %w", from, err)
		}
	}
	return list, nil
}

// Select returns the certificates that prove or contradict the commit of the block in a slot. They are the QCs in the
// blocks for that slot and for the next view, and one TC that hides the commit. The slot's epoch is ignored, because
// all blocks have the same height. If the blocks end an epoch, handOver is its proof, and is part of the result.
func Select(blocks []*types.Block, handOver *types.HandOverMsg, committed types.Slot) (out []types.Message) {
	votes := map[types.Slot][]types.Vote{}
	var hiding *types.TC
	for _, b := range blocks {
		committed.Epoch = b.Slot.Epoch
		child, q := committed, &b.Cert
		child.View++
		if known := votes[q.Slot]; (q.Slot == committed || q.Slot == child) && !q.Slot.IsHandOver() &&
			len(known) < qcsPerSlot && !slices.Contains(known, q.Vote()) {
			votes[q.Slot], out = append(known, q.Vote()), append(out, &types.QCMsg{QC: *q})
		}
		if b.TC != nil && b.TC.Epoch == committed.Epoch && !b.TC.Rank().Less(child.Rank()) &&
			b.TC.High().Less(committed.Rank()) {
			hiding = b.TC
		}
	}
	if hiding != nil {
		out = append(out, &types.TCMsg{TC: *hiding})
	}
	if handOver != nil {
		out = append(out, handOver)
	}
	return out
}
