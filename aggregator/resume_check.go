package aggregator

import (
	"context"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/renewal"
)

// snapshotBlocks is the most L1 blocks that can pass between the start of a snapshot and its resume.
const snapshotBlocks = 256

// errOldStatement means that the light client would reject the statement that the operators sign by default.
var errOldStatement = errors.New("wait until the running chain has a new stake table; if it has halted or gets none, " +
	"a quorum of the operators must run `espresso operator approve-resume` (see docs/services/checkpoints.md)")

// checkStatement returns an error if a statement is too old for the light client, so that no snapshot is paid for.
func (r *Recovery) checkStatement(ctx context.Context, s types.Resume) error {
	light, err := r.lightClient()
	if err != nil {
		return err
	}
	at := &bind.CallOpts{Context: ctx}
	final, err := light.Finalized(at)
	if err != nil {
		return fmt.Errorf("read the light client's finalized block: %w", err)
	}
	next, err := light.NextRoot(at)
	if err != nil {
		return fmt.Errorf("read the light client's next epoch root: %w", err)
	}
	newest, err := light.EpochAge(at, next.Epoch+1)
	if err != nil {
		return fmt.Errorf("read the age of epoch %d from the light client: %w", next.Epoch+1, err)
	}
	head, err := r.l1Head(ctx)
	if err != nil {
		return err
	}
	if s.L1.Number+renewal.HistoryBlocks < head+snapshotBlocks || s.L1.Number < newest.L1Block ||
		uint64(s.Height) < final.Height {
		return fmt.Errorf("the operators' statement of block %d and L1 block %d is too old for the light client: %w",
			s.Height, s.L1.Number, errOldStatement)
	}
	if uint64(s.Epoch) >= next.Epoch {
		return r.warnOfOlderRoot(at, light, s)
	}
	return nil
}

// warnOfOlderRoot logs a warning if the light client will reject the next epoch root after the resume. That happens if
// the chain halted after that root, which then names an older L1 block than the renewed stake tables.
func (r *Recovery) warnOfOlderRoot(at *bind.CallOpts, light *bindings.LightClientCaller, s types.Resume) error {
	chain, err := light.Parameters(at)
	if err != nil {
		return fmt.Errorf("read the chain parameters from the light client: %w", err)
	}
	params := types.Params{EpochBlocks: chain.EpochBlocks}
	request := func(ctx context.Context, from HistorySource) (*types.Words, error) {
		return from.Header(ctx, params.Root(s.Epoch))
	}
	root, missing := readHistory(at.Context, r.sources(), request)
	if missing == nil && !root.Header.NextTable.IsZero() && root.Header.L1.Number < s.L1.Number {
		r.Log.Warn().Uint64("root", uint64(root.Height)).Msg("after this resume, the light client cannot pass the " +
			"epoch root until its tables expire again; if the chain will restart soon, wait for that instead")
	}
	return nil
}
