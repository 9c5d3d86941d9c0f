package slasher

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/failover"
)

// A resume or a takeover can skip epochs, whose stake tables the light client then never learns. The epoch roots that
// name those tables are still ancestors of its final block, which proves them to this service and to the contract.

// finalRoot is an epoch root with its path in the block tree of the light client's latest final block.
type finalRoot struct {
	root, anchor *types.Words
	path         []types.Hash
}

// commitment returns the commitment to an epoch's stake table, or zero if the light client has not reached the epoch.
func (t *StakeTables) commitment(ctx context.Context, epoch types.Epoch) (types.Hash, error) {
	for ; ; epoch-- { // A root that names no table keeps the table of the epoch before.
		table, err := t.light.TableOf(&bind.CallOpts{Context: ctx}, uint64(epoch))
		if err != nil || !types.Hash(table).IsZero() || !t.isReached(ctx, epoch) {
			return table, err
		}
		r, err := t.rootFor(ctx, epoch)
		if err != nil {
			return types.Hash{}, err
		}
		if named := r.root.Header.NextTable; !named.IsZero() {
			return named, nil
		}
	}
}

// rootFor returns the verified epoch root that fixes the stake table of a skipped epoch.
func (t *StakeTables) rootFor(ctx context.Context, epoch types.Epoch) (*finalRoot, error) {
	if epoch <= 1 {
		return nil, fmt.Errorf("the light client has no stake table of epoch %d, and no epoch root names it", epoch)
	}
	opts := &bind.CallOpts{Context: ctx}
	chain, chainErr := t.light.Parameters(opts)
	final, finalErr := t.light.Finalized(opts)
	if err := errors.Join(chainErr, finalErr); err != nil {
		return nil, fmt.Errorf("read the light client's final block: %w", err)
	}
	params := types.Params{EpochBlocks: chain.EpochBlocks}
	r, err := failover.First(ctx, t.chains, func(ctx context.Context, from Source) (*finalRoot, error) {
		return fetchRoot(ctx, from, params.Root(epoch-2), types.Height(final.Height), final.BlockHash)
	})
	if err != nil {
		return nil, fmt.Errorf("the light client skipped epoch %d, and no operator proves its epoch root: %w", epoch,
			err)
	}
	return r, nil
}

func fetchRoot(ctx context.Context, from Source, height, top types.Height, final types.Hash) (*finalRoot, error) {
	root, err := from.Block(ctx, height)
	if err != nil {
		return nil, err
	}
	anchor, err := from.Block(ctx, top)
	if err != nil {
		return nil, err
	}
	path, err := from.Path(ctx, height, top)
	if err != nil {
		return nil, err
	}
	if anchor.Hash() != final ||
		!types.VerifyTree(anchor.Header.TreeRoot, uint64(top), uint64(height), root.Hash(), path) {
		return nil, fmt.Errorf("block %d is not an ancestor of the light client's final block", height)
	}
	return &finalRoot{&root.Words, &anchor.Words, path}, nil
}

// recoveryStep returns the next transaction that gives the contract the stake table of a skipped epoch.
func (s *Slasher) recoveryStep(ctx context.Context, a *tableAuditor, epoch types.Epoch) (*caseStep, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*s.set.Timeout)
	defer cancel()
	for ; ; epoch-- {
		r, err := s.tables.rootFor(ctx, epoch)
		if err != nil {
			return nil, err
		}
		previous, err := a.call.TableOf(&bind.CallOpts{Context: ctx}, uint64(epoch-1))
		if err != nil {
			return nil, fmt.Errorf("read the stake table commitment of epoch %d: %w", epoch-1, err)
		}
		if r.root.Header.NextTable.IsZero() && types.Hash(previous).IsZero() {
			continue
		}
		entry, err := s.historyEntry(ctx, r.anchor.Hash())
		if err != nil {
			return nil, err
		}
		// The proof changes with every checkpoint, so it must not be part of the job's ID.
		root := r.root.Hash()
		return a.step("recovery of the stake table", types.Keccak(root[:], s.d.Contracts.LightClient[:]),
			"recoverTable", calldata.Words(r.root), calldata.Below(entry, r.anchor, r.path))
	}
}

// historyEntry returns the index of a block in the light client's history. It starts at the previous result, because
// the history is a ring buffer.
func (s *Slasher) historyEntry(ctx context.Context, block types.Hash) (uint64, error) {
	opts := &bind.CallOpts{Context: ctx}
	size, err := s.tables.light.HISTORY(opts)
	if err != nil {
		return 0, fmt.Errorf("read the light client's history: %w", err)
	}
	for range size.Uint64() {
		hash, err := s.tables.light.HistoryEntry(opts, new(big.Int).SetUint64(s.lastEntry))
		if err != nil {
			return 0, fmt.Errorf("read the light client's history: %w", err)
		}
		if hash == block {
			return s.lastEntry, nil
		}
		s.lastEntry = (s.lastEntry + 1) % size.Uint64()
	}
	return 0, fmt.Errorf("block %s is not in the light client's history", block.Short())
}
