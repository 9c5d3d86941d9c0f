package consensus

import (
	"context"
	"errors"
	"fmt"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/upgrade"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// executor carries out the state machine's requests (effects) that involve other components. Its methods are called on
// the loop's goroutine, and the jobs that they return run on workers.
type executor struct {
	self         types.Address
	domain       types.Domain
	tables       *epochs.Tables
	verifier     *verify.Verifier
	network      *p2p.Network
	publish      func(hotshot.Topic, []byte)
	data         *availability.Layer
	shares       *receivedShares
	overdue      overdueFetches
	disk         *store.Store
	proposer     *proposer.Proposer
	batches      *batches.Exchange
	decided      func()
	evidencePool *evidencePool
	fallback     fallbackFile
	blockFetcher *BlockFetcher
	epochs       *epochs.Epochs
	relaySender  *relaySender // Nil if no relay is configured.
	upgrade      *upgrade.Coordinator
	ingress      *ingress
	epoch        types.Epoch            // The state machine's current epoch. Only the loop accesses it.
	mustObserve  func() bool            // Reports whether the node must not sign votes, proposals or timeouts.
	hasOtherKey  func(types.Epoch) bool // See hotshot.Config.
	progress     *progress.Progress
	metrics      *progress.Metrics
	log          zerolog.Logger
}

func (ex *executor) storeBlocks(blocks []hotshot.Store) error {
	list := make([]*types.Block, len(blocks))
	for i := range blocks {
		list[i] = blocks[i].Block
	}
	return ex.disk.Sync(list...)
}

func (ex *executor) send(to []types.OperatorIndex, m types.Message) {
	ex.sendFrame(m.Epoch(), to, p2p.ClassConsensus, types.EncodeMessage(m))
}

func (ex *executor) sendFrame(e types.Epoch, to []types.OperatorIndex, class p2p.Class, frame []byte) {
	com, ok := ex.tables.Table(e)
	if !ok {
		return
	}
	for _, i := range to {
		if com.Has(i) {
			ex.network.Send(com.Member(i).Operator, class, frame)
		}
	}
}

// broadcast sends a message to the committee. For a proposal it returns a job, because the payload may have to be
// erasure-coded again after a restart. A handover, which proves that an epoch has ended, is sent to the old and the new
// committee, and stored for nodes that catch up later.
func (ex *executor) broadcast(m types.Message) (job, error) {
	switch m := m.(type) {
	case *types.ProposalMsg:
		ex.noteOwnProposal(m.Block)
		return func(ctx context.Context) (hotshot.Event, error) { return nil, ex.sendProposal(ctx, m) }, nil
	case *types.HandOverMsg:
		if err := ex.disk.PutHandOver(m); err != nil {
			return nil, err
		}
		ex.network.Broadcast(p2p.ClassConsensus, types.EncodeMessage(m))
		return nil, nil
	}
	ex.network.SendAll(ex.tables.OtherMembers(m.Epoch()), p2p.ClassConsensus, types.EncodeMessage(m))
	return nil, nil
}

func (ex *executor) noteOwnProposal(b *types.Block) {
	ex.proposer.NoteProposal(b.Slot)
	if tags, known := ex.proposer.TagsOf(b.Header.Payload); known {
		ex.batches.NoteBlock(b.Hash(), tags)
	} // Otherwise the payload was built before a restart, and its transactions are read when they are needed.
}

// sendProposal sends each operator the proposal together with that operator's share of the erasure-coded payload.
func (ex *executor) sendProposal(ctx context.Context, m *types.ProposalMsg) error {
	com, ok := ex.tables.Table(m.Epoch())
	if !ok {
		return nil
	}
	shares, err := ex.data.Dispersed(ctx, m.Block)
	if errors.Is(err, availability.ErrUnavailable) {
		// The node crashed after saving the proposal in its safety record but before syncing the payload. The proposal
		// was never sent, so the view passes without it.
		ex.log.Warn().Err(err).Stringer("slot", m.Block.Slot).Msg(
			"cannot resend this node's block proposal, because its payload was lost")
		return nil
	}
	if err != nil {
		return fmt.Errorf("shares of own proposal %s: %w", m.Block.Slot, err)
	}
	message, missed := types.EncodeMessage(m), false
	for i := range types.OperatorIndex(com.N()) {
		if to := com.Member(i).Operator; to != ex.self {
			missed = !ex.network.SendOnce(to, p2p.ClassBulk, shares.EncodeProposal(message, i)) || missed
		}
	}
	if missed && ex.relaySender != nil {
		ex.relaySender.enqueue(m.Epoch(), message)
	}
	return nil
}

func (ex *executor) buildPayload(r hotshot.BuildPayload) { ex.proposer.RequestPayload(r) }

func (ex *executor) preparePayload(p hotshot.PreparePayload) { ex.proposer.ExpectSlot(p) }

// obtainShare returns a job that verifies and stores this node's shares of a block's erasure-coded payload. It uses the
// ones that came with the proposal, or else fetches them from the proposer or other peers.
func (ex *executor) obtainShare(r hotshot.ObtainShares) job {
	p := ex.shares.take(r.Hash)
	return func(ctx context.Context) (hotshot.Event, error) {
		if ex.progress.IsOver(r.Block.Slot) {
			return nil, nil // It is too late to vote for this block.
		}
		var err error
		switch {
		case len(p.refs) > 0:
			err = ex.resolveBatches(ctx, r, p.refs)
		case p.whole:
			err = ex.data.AcceptWhole(ctx, r.Block, p.share)
		default:
			err = ex.data.Accept(ctx, r.Block, p.share)
		}
		var refused *availability.Refusal
		if errors.As(err, &refused) {
			ex.metrics.Refuse(string(refused.Reason))
			err = ex.data.Obtain(ctx, r.Block)
		}
		switch {
		case err == nil:
			return hotshot.SharesAvailable{Block: r.Hash}, nil
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case errors.Is(err, availability.ErrUnknownEpoch):
			return nil, nil // The node has caught up by several epochs while it waited for the share.
		case errors.As(err, &refused), errors.Is(err, availability.ErrUnavailable),
			errors.Is(err, availability.ErrNotMember):
			ex.log.Debug().Err(err).Stringer("slot", r.Block.Slot).Msg(
				"not voting, because this operator's erasure-coded share of the payload is missing")
			if !r.Block.Slot.Era.Steady() && !errors.Is(err, availability.ErrNotMember) {
				return nil, errRetry // A fallback era has no timeout, and may need this vote to end.
			}
			return nil, nil
		default:
			return nil, err // The store has failed. Stop before signing anything that depends on it.
		}
	}
}

// resolveBatches rebuilds a payload from the transaction batches that its proposal references, most of which are
// already stored locally. It returns an *availability.Refusal if the result does not match the block.
func (ex *executor) resolveBatches(ctx context.Context, r hotshot.ObtainShares, refs []batch.Ref) error {
	b := r.Block
	ex.batches.WatchProposal(batch.TermOf(&b.Words), refs)
	got, err := ex.batches.Resolve(ctx, batch.TermOf(&b.Words), b.Header.Proposer, refs, int(b.Header.PayloadSize))
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		return &availability.Refusal{Reason: availability.WrongData, Err: err}
	}
	ex.batches.NoteBlock(r.Hash, batch.Tags(got.Txs))
	parts := ex.proposer.Parts(b.Slot.Epoch, got)
	if err := ex.data.AdoptLinked(ctx, b, got.Data, got.Table, parts); err != nil {
		return err
	}
	ex.data.SetTransactions(b.Slot.Epoch, b.Header.Payload, got.Data, got.Txs)
	return nil
}

func (ex *executor) certify(r hotshot.Certify) job {
	return func(context.Context) (hotshot.Event, error) {
		response, err := r.Answer(ex.verifier)
		if err != nil {
			return nil, err
		}
		return response, nil
	}
}

func (ex *executor) fetchBlock(r hotshot.FetchBlock) job {
	return func(ctx context.Context) (hotshot.Event, error) {
		end, ok := ex.blockFetcher.repeats.begin(r)
		if !ok {
			return nil, nil
		}
		defer end()
		return ex.blockFetcher.fetch(ctx, r)
	}
}

func (ex *executor) decide(d hotshot.Decide) error {
	blocks := make([]store.Decided, len(d.Blocks))
	for i, b := range d.Blocks {
		blocks[i] = store.Decided{Block: b.Block, Hash: b.Hash, Tree: b.Tree, Agenda: hotshot.EncodeAgenda(b.Agenda)}
		ex.proposer.NoteDecided(&b.Block.Words)
	}
	if c := d.Fallback; c != nil {
		if com, ok := ex.tables.Table(c.Cert.Slot.Epoch); ok && com.Protocol() >= types.ProtocolElected {
			if err := ex.fallback.noteCommit(c); err != nil {
				return err
			}
		}
	}
	if err := ex.disk.Decide(blocks, d.Child, d.Cert); err != nil {
		return err
	}
	ex.epochs.NoteDecided(nil)
	ex.progress.NoteDecided(d)
	ex.countVotes(d.Blocks)
	ex.decided()
	return nil
}

func (ex *executor) persisted(r *hotshot.Record) error { return ex.fallback.noteTC(r.ElectedTC) }

func (ex *executor) signed(s hotshot.Signed) {
	ex.metrics.Votes.Signed(s.Statement)
	if vote, ok := s.Statement.(types.Vote); ok {
		ex.ingress.full.NoteVote(vote, s.Sig)
		ex.progress.Health.NoteVoteDue(false)
	}
}

// countVotes updates the metrics of missed votes and decided proposals.
func (ex *executor) countVotes(final []hotshot.Decided) {
	for i := range final {
		b := final[i].Block
		membership, why := ex.tables.Membership(b.Slot.Epoch), ex.progress.WhyNoVote(b, ex.mustObserve())
		if membership.Member && why != "" {
			ex.metrics.Votes.Decided(&final[i], membership.Index, why)
		}
	}
}

func (ex *executor) accuse(a hotshot.Accuse) error {
	found, err := evidence.FromMessagesWithLanes(ex.domain, a.A, a.B, a.Lanes)
	if err != nil {
		ex.log.Debug().Err(err).Msg("conflicting messages yield no slashable evidence")
		return nil
	}
	for _, e := range found {
		if err := ex.evidencePool.addEvidence(e); err != nil {
			return err
		}
	}
	return nil
}

func (ex *executor) readTable(r hotshot.ReadTable) job { return ex.epochs.ReadTable(r) }

// openEpoch returns a job that loads an epoch's stake table, and then switches the replication of pending transactions
// (the batch exchange) to that epoch.
func (ex *executor) openEpoch(r hotshot.OpenEpoch) job {
	table := ex.epochs.OpenEpoch(r)
	return func(ctx context.Context) (hotshot.Event, error) {
		event, err := table(ctx)
		if opened, ok := event.(hotshot.EpochOpened); ok && err == nil {
			err = ex.batches.EnterEpoch(opened.Epoch)
		}
		return event, err
	}
}

func (ex *executor) fetchHandOver(r hotshot.FetchHandOver) job { return ex.epochs.FetchHandOver(r) }

func (ex *executor) evaluateBeacon(r hotshot.EvaluateBeacon) { ex.epochs.EvaluateBeacon(r) }

func (ex *executor) dealCoin(d hotshot.DealCoin) { ex.epochs.DealCoin(d) }

func (ex *executor) fetchDealing(f hotshot.FetchDealing) { ex.epochs.FetchDealing(f) }

func (ex *executor) reject(r hotshot.Reject) {
	ex.metrics.Refuse(string(r.Reason))
	if operator, ok := r.From.Operator(); ok && r.Reason == verify.ForgedVote {
		ex.network.Cut(operator, p2p.Reason(r.Reason), "vote with a bad signature")
	}
}

// eraTimedOut records that this node has signed a timeout for the whole era (a run of views in one consensus mode),
// after which it signs nothing until the next era.
func (ex *executor) eraTimedOut(g hotshot.GaveUpEra) {
	ex.progress.Health.NoteGaveUp(g.Rank)
	ex.metrics.GiveUpEra(string(g.Cause))
	message := "consensus made too little progress, so this node stops voting until the next era"
	if g.Cause == hotshot.Followed {
		message = "another operator timed out this era alone, so this node ends the era too"
	}
	ex.log.Warn().Str("reason", string(g.Cause)).Stringer("view", g.Rank).Msg(message)
}

func (ex *executor) entered(e hotshot.EnteredView) job {
	r := e.Rank
	if ex.tables.EnterEra(r.Epoch, r.Era) {
		ex.log.Info().Stringer("view", r).Str("role", string(ex.tables.Role(r.Epoch))).
			Msg("a fallback era has replaced the hubs")
	}
	member := ex.tables.Membership(r.Epoch).Member
	ex.progress.Health.NoteVoteDue(member)
	if ex.progress.EnterRank(r) {
		message := "entered epoch as a non-voting follower; run `espresso operator status` to see when this operator " +
			"joins the stake table"
		if member && (ex.hasOtherKey == nil || !ex.hasOtherKey(r.Epoch)) {
			message = "entered epoch as a voting member of the stake table"
		}
		ex.log.Info().Uint64("epoch", uint64(r.Epoch)).Msg(message)
	}
	ex.batches.EnterView()
	ex.proposer.EnterView(e)
	if r.Epoch <= ex.epoch || ex.ingress == nil {
		return nil
	}
	ex.epoch = r.Epoch
	return ex.ingress.replayFuture(r.Epoch)
}

func (ex *executor) outdated(e hotshot.UnsupportedProtocol) { ex.upgrade.NoteOutdated(e) }
