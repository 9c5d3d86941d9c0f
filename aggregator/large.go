package aggregator

import (
	"context"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/certparts"
)

// largePost is a checkpoint whose certificate has too many non-signers for one transaction. The non-signers are
// recorded in parts first. The aggregator keeps to this checkpoint meanwhile, also across restarts, because a newer one
// has other non-signers and would need all parts again.
type largePost struct {
	Proof *Proof `json:"proof"`
	Root  bool   `json:"root"` // Whether Proof.Block is an epoch root.

	data    []byte     // The call that follows the parts, or nil until it has been built.
	extends types.Hash // The light client's latest block when data was built.
	parts   []certparts.Part
	checked common.Hash // The L1 head at which the parts were last checked.
}

// startLarge begins to post a checkpoint in parts.
func (a *Aggregator) startLarge(ctx context.Context, l1 *l1State, p *Proof, root bool) error {
	large := &largePost{Proof: p, Root: root}
	if err := a.buildLarge(ctx, l1, large); err != nil {
		return err
	}
	a.state.Large = large
	if err := a.saveState(); err != nil {
		return err
	}
	a.d.Log.Info().Uint64("height", uint64(p.Checkpoint.Parent.Height)).Int("parts", len(large.parts)).
		Msg("the list of operators that did not sign this checkpoint is too long for one transaction; posting it in " +
			"several transactions first")
	return a.continueLarge(ctx, l1)
}

func (a *Aggregator) buildLarge(ctx context.Context, l1 *l1State, large *largePost) error {
	p := large.Proof
	links, err := a.fetchLinks(ctx, l1, []*Proof{p})
	if err != nil {
		return err
	}
	table, err := a.tables.Committee(ctx, p.Checkpoint.Child.Slot.Epoch)
	if err != nil {
		return fmt.Errorf("find the stake table of epoch %d: %w", p.Checkpoint.Child.Slot.Epoch, err)
	}
	call, err := calldata.Checkpoint(a.d.Domain, table, p.Checkpoint)
	if err != nil {
		return err
	}
	var below []bindings.LightClientAncestor
	if p.Block.Height < p.Checkpoint.Parent.Height {
		below = append(below, ancestor(p))
	}
	encode := func() ([]byte, error) {
		return packCommits([]bindings.LightClientCommit{call.Commit(below...)}, links)
	}
	ctx, cancel := context.WithTimeout(ctx, a.set.Timeout)
	defer cancel()
	large.extends = l1.block
	large.data, large.parts, err = certparts.Fit(ctx, a.d.L1, a.d.LightClient, encode,
		certparts.Certificate{Table: table, Value: &call.Certificate})
	return err
}

// isObsolete reports whether the checkpoint that is being posted in parts must be abandoned.
func (a *Aggregator) isObsolete(large *largePost, l1 *l1State) bool {
	switch {
	case large.Proof == nil || large.Proof.Checkpoint == nil || large.Proof.Checkpoint.Parent.Height <= l1.height:
		return true // Another aggregator has posted that height or a later one.
	case large.Proof.Block.Height > l1.nextRoot:
		return true // A reorg or a new light client has gone back to before an epoch root, which must come first.
	case large.Proof.Checkpoint.IsOpening() && !l1.openings:
		return true // The state file is from a run with a newer light client.
	default:
		// The parts of an ordinary checkpoint may be waiting for cheaper gas, and an epoch root must not wait for them.
		return !large.Root && len(a.pendingRoots(l1)) > 0
	}
}

// continueLarge submits the parts that are missing on L1, or the checkpoint once all are recorded.
func (a *Aggregator) continueLarge(ctx context.Context, l1 *l1State) error {
	large := a.state.Large
	if a.isObsolete(large, l1) {
		a.d.Log.Info().Msg("abandoning the checkpoint that was being posted in several transactions, because the " +
			"light client has a later one or needs an epoch root first")
		a.state.Large = nil
		return a.saveState()
	}
	if large.checked == l1.hash {
		return nil
	}
	if _, err := a.beforeFalseTable(ctx, large.Proof); err != nil {
		a.state.Large = nil
		return errors.Join(err, a.saveState())
	}
	if large.data == nil || large.extends != l1.block {
		if err := a.buildLarge(ctx, l1, large); err != nil {
			return err
		}
	}
	budgets, roots := uint64(1), 0
	if large.Root {
		budgets, roots = rootBudgetFactor, 1
	}
	requests, cancel := context.WithTimeout(ctx, a.set.Timeout)
	defer cancel()
	missing, err := certparts.Submit(requests, a.d.L1, a.d.Poster, large.parts, l1.head, budgets)
	if err != nil {
		return err
	}
	if missing > 0 {
		large.checked = l1.hash
		return nil
	}
	a.state.Large, a.lastLarge = nil, large // submit saves the state.
	// Reading the parts adds less gas than a checkpoint costs, so twice its budget is enough.
	job := a.checkpointJob(large.data, 2*budgets)
	return a.submit(ctx, l1, job, &large.Proof.Checkpoint.Parent, roots, "all parts of the certificate are recorded")
}
