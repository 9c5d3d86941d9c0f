package aggregator

import (
	"context"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/failover"
)

// A strict light client only accepts a block together with a proof that it extends the contract's latest final block.
// This file builds those proofs.

// ErrConflict means that the light client's latest block is not on the chain that the operators have certified.
var ErrConflict = errors.New("conflicting final blocks")

func conflictError(height types.Height, onChain, certified types.Hash) error {
	return fmt.Errorf("%w: the light client's chain has block %s at height %d, but the nodes' chain has %s; notify "+
		"the AVS admin, and see EspressoLightClientConflict in docs/running/troubleshooting.md",
		ErrConflict, onChain, height, certified)
}

// recordConflict logs and retains the first conflict. That is either the failure of a step, or a different final block
// at the light client's own height.
func (a *Aggregator) recordConflict(failure error, l1 *l1State) {
	if b := a.best; b != nil && l1 != nil && b.Parent.Height == l1.height && !b.Parent.Closing() &&
		b.Parent.Hash() != l1.block {
		failure = conflictError(l1.height, l1.block, b.Parent.Hash())
	}
	if a.conflict == nil && errors.Is(failure, ErrConflict) {
		a.conflict = failure
		a.d.Log.Error().Err(failure).Msg("the light client and the nodes are on different chains")
	}
}

// link proves that a block is an ancestor of a later one.
type link struct {
	previous *types.Words
	path     [][32]byte // The path of previous in the later block's tree.
}

// fetchLink returns the verified proof that the certified block top extends the block with this height and hash. The
// error wraps ErrConflict only if a source proves that top has a different ancestor at that height.
func fetchLink[S any](ctx context.Context, from *failover.Group[S], height types.Height, hash types.Hash,
	top *types.Words) (link, error) {
	if top.Height <= height {
		return link{}, fmt.Errorf("block %d does not extend the light client's block %d, because it is not higher",
			top.Height, height)
	}
	found, err := readHistory(ctx, from, func(ctx context.Context, s HistorySource) (l link, err error) {
		if l.previous, err = s.Header(ctx, height); err != nil {
			return l, err
		}
		path, err := s.Path(ctx, height, top.Height)
		if err != nil {
			return l, err
		}
		if !types.VerifyTree(top.Header.TreeRoot, uint64(top.Height), uint64(height), l.previous.Hash(), path) {
			return l, fmt.Errorf("block %d is not in the tree of block %d", height, top.Height)
		}
		for _, node := range path {
			l.path = append(l.path, node)
		}
		return l, nil
	})
	switch {
	case errors.Is(err, operatorapi.ErrPruned):
		return link{}, fmt.Errorf("no node has block %d, which the next checkpoint must extend; add an archive node "+
			"to `operators`: %w", height, err)
	case err != nil:
		return link{}, fmt.Errorf("no node proves that block %d extends block %d; check `operators`: %w",
			top.Height, height, err)
	case found.previous.Hash() != hash:
		return link{}, conflictError(height, hash, found.previous.Hash())
	}
	return found, nil
}

// fetchLinks returns the proof for each checkpoint that it extends the one before it, starting at the light client's
// latest block. It returns nil if the light client is not strict.
func (a *Aggregator) fetchLinks(ctx context.Context, l1 *l1State, list []*Proof) (links []link, err error) {
	if !l1.strict {
		return nil, nil
	}
	height, hash := l1.height, l1.block
	for _, p := range list {
		top := &p.Checkpoint.Parent
		l, err := fetchLink(ctx, a.sources, height, hash, top)
		if err != nil {
			return nil, err
		}
		links, height, hash = append(links, l), top.Height, top.Hash()
	}
	return links, nil
}

// packCommits encodes a call to LightClient.extend, or to LightClient.checkpoints if there are no links. It ignores the
// links after the last commit.
func packCommits(commits []bindings.LightClientCommit, links []link) ([]byte, error) {
	if len(links) == 0 {
		return packCall("checkpoints", commits)
	}
	paths := make([][][32]byte, len(commits))
	for i := range paths {
		paths[i] = links[i].path
	}
	return packCall("extend", commits, calldata.Words(links[0].previous), paths)
}

func packCall(method string, arguments ...any) ([]byte, error) {
	contract, err := bindings.LightClientMetaData.GetAbi()
	if err != nil {
		return nil, fmt.Errorf("read the light client's ABI: %w", err)
	}
	return contract.Pack(method, arguments...)
}

// isStale reports whether a checkpoint must revert, because the block that it extends is not the light client's latest.
func (p *pendingPost) isStale(l1 *l1State) bool {
	return l1 != nil && !p.Extends.IsZero() && p.Extends != l1.block && p.Height > l1.height
}

// lostRace reports whether an older checkpoint has made the proof of one of this aggregator's checkpoints stale.
func (a *Aggregator) lostRace(l1 *l1State) bool {
	for _, p := range a.state.InFlight {
		if p.isStale(l1) {
			return true
		}
	}
	return a.state.lastRefused().isStale(l1)
}
