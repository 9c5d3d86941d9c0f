package aggregator

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/tablecheck"
)

// Approximate gas costs, from contracts/testdata/gas.json. They are used to compare a checkpoint's cost with
// Policy.Value, and to decide how many checkpoints fit in a transaction. The transaction manager estimates the actual
// gas.
const (
	checkpointGas = 260_000 // Includes storing a new stake table commitment, or proving an extension.
	nonSignerGas  = 10_000  // Additional gas for each operator that did not sign.
)

// rootBudgetFactor multiplies the fee budget for posting an epoch root, the block that fixes a future stake table. A
// root must not wait for cheap gas, because the light client accepts no later block until it is posted.
const rootBudgetFactor = 10

// round is the period between two checkpoints on L1.
type round struct {
	height types.Height // The light client's finalized height at the start of the round.
	since  time.Time    // When the next checkpoint became due.
	// fullSince is when this aggregator started to wait for a certificate with more signers, by its own clock.
	fullSince time.Time
}

// postIfDue posts a checkpoint if one is due and it is this aggregator's turn.
func (a *Aggregator) postIfDue(ctx context.Context, l1 *l1State) error {
	if l1.expired != nil {
		return l1.expired
	}
	if large := a.lastLarge; a.state.Large == nil && large != nil && large.extends != l1.block {
		// If only the proof of extension is stale, post the same certificate again, because its parts are paid for.
		if a.lastLarge = nil; a.lostRace(l1) && !a.isObsolete(large, l1) {
			a.state.Large = large
		}
	}
	if a.state.Large != nil {
		return a.continueLarge(ctx, l1)
	}
	if l1.rootTableExpired && !l1.acceptsRoot(a.roots[l1.nextRootEpoch]) {
		return fmt.Errorf(
			"the stake table of epoch %d has expired on L1; its root will be posted as an ancestor of the first "+
				"block of epoch %d",
			l1.nextRootEpoch, l1.nextRootEpoch+1)
	}
	a.lag = a.lagIfBehind(ctx, l1)
	s := a.situation(l1)
	decision := a.decide(s, l1)
	switch {
	case a.round.height != l1.height, !decision.Due:
		a.round = round{height: l1.height}
	}
	if decision.Due && a.round.since.IsZero() {
		a.round.since = l1.now
		s.Due = l1.now
		decision = a.decide(s, l1)
	}
	if !decision.Post {
		a.d.Log.Debug().Str("why", decision.Why).Uint64("on_chain", uint64(l1.height)).Msg(
			"not posting a checkpoint yet")
		return nil
	}
	return a.postFull(ctx, l1, decision)
}

func (a *Aggregator) situation(l1 *l1State) Situation {
	s := Situation{
		Roots: len(a.pendingRoots(l1)), OnChain: l1.height, Last: l1.updatedAt, InFlight: a.inFlightHeight(),
		Waiting: l1.peerPending, Now: l1.now,
		Place: TurnPosition(l1.block, a.d.Poster.Address(), a.set.Peers), Cost: new(big.Int).Mul(l1.gasPrice,
			big.NewInt(checkpointGas)),
	}
	if a.lag > 0 {
		s.Last = l1.now.Add(-a.lag)
	}
	if a.lostRace(l1) {
		s.Last, s.Place = time.Time{}, 0 // The checkpoint is still due, and it is still this aggregator's turn.
	}
	if l1.height == 0 {
		s.Last = time.Time{} // The light client only has the genesis block.
	}
	if a.round.height == l1.height {
		s.Due = a.round.since
	}
	if l1.now.Sub(a.state.RefusedAt) < a.set.Policy.Time && !a.state.lastRefused().isStale(l1) {
		s.Refused = a.state.Refused
	}
	if a.best != nil {
		s.Best = &a.best.Parent
	}
	return s
}

// pendingRoots returns proofs of the consecutive epoch roots (blocks that fix a future stake table) that the light
// client needs next, oldest first.
func (a *Aggregator) pendingRoots(l1 *l1State) (out []*Proof) {
	for e := l1.nextRootEpoch; a.roots[e] != nil && len(out) < maxRoots; e++ {
		p := a.roots[e]
		if out = append(out, p); p.Checkpoint.Parent.Height == p.Block.Height+l1.epochBlocks {
			break // This checkpoint is the next root, which must not be posted twice.
		}
	}
	return out
}

// postDue submits one transaction with the pending epoch roots, which are the blocks that fix future stake tables. It
// includes the highest checkpoint if no earlier root is missing.
func (a *Aggregator) postDue(ctx context.Context, l1 *l1State, decision Decision) error {
	roots := a.pendingRoots(l1)
	job, top, err := a.buildJob(ctx, l1, roots)
	if err != nil {
		return err
	}
	if len(job.Data) > poster.MaxData {
		return a.startLarge(ctx, l1, a.proofsToPost(l1, roots)[0], len(roots) > 0)
	}
	return a.submit(ctx, l1, job, top, len(roots), decision.Why)
}

// submit passes a checkpoint to the transaction manager. top is the highest block that the job finalizes.
func (a *Aggregator) submit(ctx context.Context, l1 *l1State, job poster.Job, top *types.Words, roots int,
	why string) error {
	job, err := a.routeThroughFund(job, l1)
	if err != nil {
		return err
	}
	// If this job was confirmed but the light client does not have its checkpoint, a deep reorg removed the
	// transaction. The job then needs a new ID, because the transaction manager ignores a job that it has already
	// confirmed.
	for o, known := a.d.Poster.Outcome(job.ID); known && o.State == poster.Confirmed && o.Block <= l1.head; o,
		known = a.d.Poster.Outcome(job.ID) {
		job.ID = common.Hash(types.Keccak(job.ID[:], o.Tx[:]))
	}
	// Record the job in the state file before submitting it. After a crash, settlePosts can detect a job that was
	// recorded but never submitted, but not one that was submitted but never recorded.
	pending := pendingPost{Height: top.Height, Block: top.Hash(), Job: job.ID, Sent: l1.now}
	if l1.strict {
		pending.Extends = l1.block
	}
	a.state.InFlight = append(a.state.InFlight, pending)
	if err := a.saveState(); err != nil {
		return err
	}
	if err := a.d.Poster.Submit(ctx, job); err != nil {
		return fmt.Errorf("submit the checkpoint for height %d to the transaction manager: %w", top.Height, err)
	}
	a.d.Log.Info().Uint64("height", uint64(top.Height)).Stringer("rank", top.Slot.Rank()).Int("epoch_roots",
		roots).Str("why", why).Msg("posting checkpoint")
	return nil
}

// buildJob builds the call that posts the roots and the highest checkpoint, but stops before a false stake table.
// The job's ID is a hash of its content. top is the highest block that the call finalizes.
func (a *Aggregator) buildJob(ctx context.Context, l1 *l1State,
	roots []*Proof) (job poster.Job, top *types.Words, err error) {
	list := a.proofsToPost(l1, roots)
	if len(list) == 0 {
		return poster.Job{}, nil, errors.New("there is nothing to post")
	}
	if list, err = a.beforeFalseTable(ctx, list...); len(list) == 0 {
		return poster.Job{}, nil, err
	}
	links, err := a.fetchLinks(ctx, l1, list)
	if err != nil {
		return poster.Job{}, nil, err
	}
	data, gas, err := a.encodeCalldata(ctx, list, links, len(roots))
	// Proofs that do not fit are posted in the next transaction.
	for err == nil && len(list) > 1 && (len(data) > poster.MaxData || gas > poster.MaxGas/3*2) {
		list = list[:len(list)-1]
		data, gas, err = a.encodeCalldata(ctx, list, links, len(roots))
	}
	if err != nil {
		return poster.Job{}, nil, err
	}
	budgets := len(list) + (rootBudgetFactor-1)*min(len(list), len(roots))
	return a.checkpointJob(data, uint64(budgets)), &list[len(list)-1].Checkpoint.Parent, nil
}

// beforeFalseTable returns the proofs before the first one that would give the light client a false stake table. If
// there is such a proof, it also returns an error.
func (a *Aggregator) beforeFalseTable(ctx context.Context, list ...*Proof) ([]*Proof, error) {
	for i, p := range list {
		err := a.d.TableCheck.Reject(ctx, tablecheck.OfRoot(&p.Block), tablecheck.OfRoot(&p.Checkpoint.Parent))
		if err != nil {
			return list[:i], err
		}
	}
	return list, nil
}

// checkpointJob returns the job for a call to the light client. budgets multiplies its fee budget.
func (a *Aggregator) checkpointJob(data []byte, budgets uint64) poster.Job {
	id := types.Keccak([]byte("espresso/aggregator/checkpoint/v2"), a.d.LightClient[:], data)
	return poster.Job{ID: common.Hash(id), Lane: checkpointJobs, To: a.d.LightClient, Data: data, Deeds: budgets}
}

// proofsToPost returns the proofs of the epoch roots (blocks that fix a future stake table), followed by the highest
// checkpoint if it is above them and no root before it is missing.
func (a *Aggregator) proofsToPost(l1 *l1State, roots []*Proof) []*Proof {
	list, top := slices.Clone(roots), l1.height
	if n := len(roots); n > 0 {
		if a.waitsForFund(l1) {
			return list // The fund would not pay for the calldata of another checkpoint.
		}
		top = max(top, roots[n-1].Checkpoint.Parent.Height)
	}
	next := l1.nextRoot + types.Height(len(roots))*l1.epochBlocks
	if b := a.best; b != nil && b.Parent.Height <= next && b.Parent.Height > top {
		list = append(list, &Proof{Block: b.Parent, Checkpoint: b})
	}
	return list
}

// encodeCalldata returns the calldata that posts the finality proofs in list, and its approximate gas. The first roots
// elements of list are for epoch roots, the blocks that fix future stake tables.
func (a *Aggregator) encodeCalldata(ctx context.Context, list []*Proof, links []link,
	roots int) (data []byte, gas int, err error) {
	var commits []bindings.LightClientCommit
	for i, p := range list {
		table, err := a.tables.Committee(ctx, p.Checkpoint.Child.Slot.Epoch)
		if err != nil {
			return nil, 0, fmt.Errorf("find the stake table of epoch %d: %w", p.Checkpoint.Child.Slot.Epoch, err)
		}
		call, err := calldata.Checkpoint(a.d.Domain, table, p.Checkpoint)
		if err != nil {
			return nil, 0, err
		}
		gas += checkpointGas + nonSignerGas*(table.N()-p.Checkpoint.Cert.Signers.Count())
		if len(links) == 0 && len(list) == 1 && p.Block.Height == p.Checkpoint.Parent.Height {
			data, err = packCall("checkpoint", call.Child, call.Parent, call.Certificate)
			return data, gas, err
		}
		var below []bindings.LightClientAncestor
		if i < roots && p.Block.Height < p.Checkpoint.Parent.Height {
			below = append(below, ancestor(p))
		}
		commits = append(commits, call.Commit(below...))
	}
	data, err = packCommits(commits, links)
	return data, gas, err
}

// ancestor proves that an epoch root, the block that fixes a future stake table, is an ancestor of the block that its
// checkpoint finalizes. It uses either a Merkle path or the intermediate headers, which the contract expects in
// descending order.
func ancestor(p *Proof) bindings.LightClientAncestor {
	if len(p.Path) > 0 {
		return calldata.RootByTree(&p.Block, p.Path)
	}
	var between []*types.Words
	for i := len(p.Between) - 1; i >= 0; i-- {
		between = append(between, &p.Between[i])
	}
	return calldata.RootByHeaders(&p.Block, between...)
}

// inFlightHeight returns the highest block in a pending transaction that can still succeed, or 0.
func (a *Aggregator) inFlightHeight() (h types.Height) {
	for _, p := range a.state.InFlight {
		if !p.isStale(a.seen) {
			h = max(h, p.Height)
		}
	}
	return h
}

func (a *Aggregator) saveState() error {
	if err := a.state.save(a.set.State); err != nil {
		return fmt.Errorf("%w: %w", ErrDisk, err)
	}
	return nil
}

// settlePosts removes the pending checkpoints whose transactions have ended, and records their outcomes.
func (a *Aggregator) settlePosts(ctx context.Context) error {
	var open []pendingPost
	var refused pendingPost
	for _, p := range a.state.InFlight {
		o, known := a.d.Poster.Outcome(p.Job)
		if known && !o.State.Final() {
			open = append(open, p)
			continue
		}
		if a.settlePost(p, o) && p.Height >= refused.Height {
			refused = p
		}
	}
	if len(open) == len(a.state.InFlight) {
		return nil
	}
	if refused.Height > 0 {
		a.state.Refused, a.state.RefusedExtends, a.state.RefusedAt = refused.Height, refused.Extends, a.l1Time(ctx)
	}
	a.state.InFlight = open
	return a.saveState()
}

// l1Time returns the timestamp of the L1 head. If L1 is unreachable it returns the zero time, so that a reverted
// checkpoint is retried without delay.
func (a *Aggregator) l1Time(ctx context.Context) time.Time {
	ctx, cancel := context.WithTimeout(ctx, a.set.Timeout)
	defer cancel()
	head, err := a.d.L1.HeaderByNumber(ctx, nil)
	if err != nil {
		return time.Time{}
	}
	return time.Unix(int64(head.Time), 0)
}

// settlePost logs and counts the outcome of a checkpoint, and reports whether it reverted.
func (a *Aggregator) settlePost(p pendingPost, o poster.Outcome) (refused bool) {
	if delay, ok := parseOldBlockDelay(p, o); ok {
		a.oldBlocks = delay
		a.progress.cancelSubmission()
		a.d.Log.Info().Uint64("height", uint64(p.Height)).Time("until", delay.until).
			Msg("waiting for a recent block, because the light client does not accept another old block yet")
		return false
	}
	log := a.d.Log.With().Uint64("height", uint64(p.Height)).Stringer("tx", o.Tx).Logger()
	a.mu.Lock()
	defer a.mu.Unlock()
	switch o.State {
	case poster.Confirmed:
		a.stats.Accepted++
		a.stats.LastTx, a.stats.LastBlock, a.stats.LastGas, a.stats.LastCost = o.Tx, o.Block, o.GasUsed, o.Cost()
		a.d.Metrics.accepted(o)
		log.Info().Uint64("l1_block", o.Block).Uint64("gas", o.GasUsed).Msg("checkpoint is final on L1")
	case poster.Reverted, poster.Refused:
		if o.State == poster.Refused && revert.Decode(o.Revert).Name == "WrongPreviousBlock" {
			// This cost nothing. It also happens if a pending checkpoint is mined just before its replacement.
			log.Info().Msg("checkpoint was not sent, because another one reached the light client first")
			return true
		}
		a.stats.Failed++
		a.d.Metrics.failed()
		log.Warn().Str("state", string(o.State)).Str("reason", o.Reason).
			Msg("checkpoint reverted; a later one will be posted")
		return true
	case poster.Superseded:
		log.Debug().Msg("a checkpoint was not posted, because a later one replaced it")
	case poster.Queued, poster.Sent, poster.Mined:
	default: // The transaction manager has no record of the job, so the next decision uses the state on L1.
		log.Debug().Msg("no local record of a pending checkpoint transaction; reading its status from Ethereum")
	}
	return false
}
