package registry

import (
	"context"
	"fmt"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// News is what happened to the AVS on L1 in a range of blocks, for people who look at a node.
type News struct {
	Checkpoints []Checkpoint
	Slashes     []Slash
	Ejection    *Ejection // of the operator that was asked for; nil: nobody wants it out
}

// Slash is what a proven case cost an operator in one operator set.
type Slash struct {
	Case types.Hash // id of the evidence
	Part float64    // of the allocation, in the strategy that lost most
	L1   types.L1Ref
	Tx   types.Hash
}

// Ejection is on its way until the operator contests it.
type Ejection struct {
	After    uint64 // L1 block after which anybody may complete it
	ForStake bool   // the stake is below the minimum: only more stake helps
}

// ReadNews reads a range of L1 blocks up to a finalized one, and the operator's standing there.
func ReadNews(
	ctx context.Context, c *chain.Chain, d *deploy.Deployment, operator types.Address, from uint64, to types.L1Ref,
) (*News, error) {
	r, err := open(ctx, c, d, to)
	if err != nil {
		return nil, fmt.Errorf("read news of the AVS: %w", err)
	}
	news := &News{}
	from = max(from, d.DeployedAtBlock)
	if news.Checkpoints, _, err = r.checkpoints(ctx, CheckpointCursor{Next: from}); err != nil {
		return nil, fmt.Errorf("read checkpoints: %w", err)
	}
	if news.Slashes, err = r.slashes(ctx, from, to.Number); err != nil {
		return nil, fmt.Errorf("read slashes: %w", err)
	}
	e, err := r.avs.EjectionOf(options(ctx), common.Address(operator))
	if err != nil {
		return nil, fmt.Errorf("read whether the operator is being ejected: %w", err)
	}
	if e.ExecutableAt != 0 {
		news.Ejection = &Ejection{After: e.ExecutableAt, ForStake: e.BelowMinimum}
	}
	return news, nil
}

func (r *contracts) slashes(ctx context.Context, from, to uint64) ([]Slash, error) {
	id, err := eventID(bindings.EquivocationSlasherMetaData, "Slashed")
	if err != nil {
		return nil, err
	}
	filterer, err := bindings.NewEquivocationSlasherFilterer(r.d.Slasher, nil) // it only decodes
	if err != nil {
		return nil, err
	}
	raw, err := logs(ctx, r.chain, r.d.Slasher, from, to, id)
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
			Case: e.EvidenceId, Part: worst(e.BeforeSlash, e.AfterSlash),
			L1: types.L1Ref{Number: l.BlockNumber, Hash: types.Hash(l.BlockHash)}, Tx: types.Hash(l.TxHash),
		}
	}
	return out, nil
}

// worst is the greatest part that was taken of any allocation.
func worst(before, after []uint64) (part float64) {
	for i := range min(len(before), len(after)) {
		if before[i] > 0 && after[i] < before[i] {
			part = max(part, 1-float64(after[i])/float64(before[i]))
		}
	}
	return part
}
