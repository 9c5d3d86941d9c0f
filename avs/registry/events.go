package registry

import (
	"context"
	"fmt"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// News holds the AVS's L1 events in a range of blocks, for display in a node's status.
type News struct {
	Checkpoints []Checkpoint
	Slashes     []Slash
	Ejection    *Ejection // The operator's pending removal from the set, or nil if there is none.
}

// Slash is the penalty that one operator received in one operator set.
type Slash struct {
	Case types.Hash // The ID of the evidence.
	Part float64    // The fraction of the allocation that was slashed, in the strategy that lost the most.
	L1   types.L1Ref
	Tx   types.Hash
}

// Ejection is a pending removal of an operator from the operator set, which the operator can still contest.
type Ejection struct {
	After    uint64 // The L1 block after which anyone can complete the ejection.
	ForStake bool   // Whether the reason is stake below the minimum, which only more stake can fix.
}

// ReadNews reads the checkpoints and slashes in a range of L1 blocks up to a finalized one, and whether the operator is
// being ejected at that block.
func ReadNews(
	ctx context.Context, c *chain.Chain, d *deployment.Deployment, operator types.Address, from uint64, to types.L1Ref,
) (*News, error) {
	r, err := openCurrent(ctx, c, d, to)
	if err != nil {
		return nil, fmt.Errorf("read the AVS's L1 events: %w", err)
	}
	news := &News{}
	from = max(from, d.DeployedAtBlock)
	if news.Checkpoints, _, err = r.checkpoints(ctx, CheckpointCursor{Next: from}); err != nil {
		return nil, fmt.Errorf("read checkpoints: %w", err)
	}
	if news.Slashes, err = r.slashes(ctx, from, to.Number); err != nil {
		return nil, fmt.Errorf("read slashes: %w", err)
	}
	if news.Ejection, err = PendingEjection(ctx, c, d, operator, to); err != nil {
		return nil, err
	}
	return news, nil
}

// PendingEjection returns the operator's pending ejection at an L1 block, or nil if there is none.
func PendingEjection(ctx context.Context, c *chain.Chain, d *deployment.Deployment, operator types.Address,
	at types.L1Ref) (pending *Ejection, err error) {
	avs, err := bindings.NewEspressoAVSCaller(d.EspressoAVS, c.At(at))
	if err != nil {
		return nil, err
	}
	e, err := avs.EjectionOf(options(ctx), common.Address(operator))
	if err != nil {
		return nil, fmt.Errorf("read whether the operator is being ejected: %w", err)
	}
	if e.ExecutableAt != 0 {
		pending = &Ejection{After: e.ExecutableAt, ForStake: e.BelowMinimum}
	}
	return pending, nil
}

// slashes returns the slashes of all slasher contracts that the network has used, in chain order.
func (c *contracts) slashes(ctx context.Context, from, to uint64) ([]Slash, error) {
	slasher, err := c.d.CurrentSlasher(options(ctx), c.view)
	if err != nil {
		return nil, err
	}
	var all []Slash
	for seen := map[common.Address]bool{{}: true}; !seen[slasher]; {
		seen[slasher] = true
		found, err := c.slashesBy(ctx, slasher, from, to)
		if err == nil && slasher != c.d.Slasher {
			slasher, err = deployment.PreviousSlasher(options(ctx), c.view, slasher)
		}
		if err != nil {
			return nil, err
		}
		all = append(found, all...)
	}
	return all, nil
}

func (c *contracts) slashesBy(ctx context.Context, slasher common.Address, from, to uint64) ([]Slash, error) {
	id, err := eventID(bindings.EquivocationSlasherMetaData, "Slashed")
	if err != nil {
		return nil, err
	}
	// It only decodes logs, so it needs no client.
	filterer, err := bindings.NewEquivocationSlasherFilterer(slasher, nil)
	if err != nil {
		return nil, err
	}
	raw, err := logs(ctx, c.chain, slasher, from, to, id)
	if err != nil {
		return nil, err
	}
	out := make([]Slash, len(raw))
	for i, l := range raw {
		e, err := filterer.ParseSlashed(l)
		if err != nil {
			return nil, fmt.Errorf("decode a slash in block %d: %w", l.BlockNumber, err)
		}
		out[i] = Slash{
			Case: e.EvidenceId, Part: largestLoss(e.BeforeSlash, e.AfterSlash),
			L1: types.L1Ref{Number: l.BlockNumber, Hash: types.Hash(l.BlockHash)}, Tx: types.Hash(l.TxHash),
		}
	}
	return out, nil
}

// largestLoss returns the largest fraction by which any allocation was reduced.
func largestLoss(before, after []uint64) (part float64) {
	for i := range min(len(before), len(after)) {
		if before[i] > 0 && after[i] < before[i] {
			part = max(part, 1-float64(after[i])/float64(before[i]))
		}
	}
	return part
}
