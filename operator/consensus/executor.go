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

// executor carries out the effects that reach beyond the loop. The loop's goroutine calls its methods; the jobs that
// they return run on workers.
type executor struct {
	self         types.Address
	domain       types.Domain
	tables       *epochs.Tables
	verifier     *verify.Verifier
	network      *p2p.Network
	data         *availability.Layer
	shares       *receivedShares
	disk         *store.Store
	proposer     *proposer.Proposer
	batches      *batches.Exchange
	decided      func()
	evidencePool *evidencePool
	blockFetcher *BlockFetcher
	epochs       *epochs.Epochs
	relaySender  *relaySender // nil: no relays
	upgrade      *upgrade.Coordinator
	ingress      *ingress
	epoch        types.Epoch // that the machine is in; the loop's
	silent       func() bool // nothing that a slot binds is signed
	progress     *progress.Progress
	metrics      *progress.Metrics
	log          zerolog.Logger
}

func (o *executor) storeBlocks(blocks []hotshot.Store) error {
	list := make([]*types.Block, len(blocks))
	for i := range blocks {
		list[i] = blocks[i].Block
	}
	return o.disk.Sync(list...)
}

func (o *executor) send(to []types.OperatorIndex, m types.Message) {
	com, ok := o.tables.Table(m.Epoch())
	if !ok {
		return
	}
	frame := types.EncodeMessage(m)
	for _, i := range to {
		if com.Has(i) {
			o.network.Send(com.Member(i).Operator, p2p.ClassConsensus, frame)
		}
	}
}

// broadcast sends one encoded frame to the committee; a proposal is a job, since its shares may have to be encoded
// again after a restart. A hand-over goes to both committees, and is kept for whoever comes back after it.
func (o *executor) broadcast(m types.Message) (job, error) {
	switch m := m.(type) {
	case *types.ProposalMsg:
		o.proposer.NoteProposal(m.Block.Slot)
		if tags, known := o.proposer.TagsOf(m.Block.Header.Payload); known {
			o.batches.NoteBlock(m.Block.Hash(), tags)
		} // else it was built before a restart, and is read when it matters
		return func(ctx context.Context) (hotshot.Event, error) { return nil, o.sendProposal(ctx, m) }, nil
	case *types.HandOverMsg:
		if err := o.disk.PutHandOver(m); err != nil {
			return nil, err
		}
		o.network.Broadcast(p2p.ClassConsensus, types.EncodeMessage(m))
		return nil, nil
	}
	o.network.SendAll(o.tables.OtherMembers(m.Epoch()), p2p.ClassConsensus, types.EncodeMessage(m))
	return nil, nil
}

// sendProposal sends every operator the same message bytes and its own share.
func (o *executor) sendProposal(ctx context.Context, m *types.ProposalMsg) error {
	com, ok := o.tables.Table(m.Epoch())
	if !ok {
		return nil
	}
	shares, err := o.data.Dispersed(ctx, m.Block)
	if errors.Is(err, availability.ErrUnavailable) {
		// The power went between the record's fsync and the payload's: the proposal never left this node, and the view
		// goes without it.
		o.log.Warn().Err(err).Stringer("slot", m.Block.Slot).Msg("own proposal is not sent again")
		return nil
	}
	if err != nil {
		return fmt.Errorf("shares of own proposal %s: %w", m.Block.Slot, err)
	}
	message, missed := types.EncodeMessage(m), false
	for i := range types.OperatorIndex(com.N()) {
		if to := com.Member(i).Operator; to != o.self {
			missed = !o.network.Send(to, p2p.ClassBulk, shares.EncodeProposal(message, i)) || missed
		}
	}
	if missed && o.relaySender != nil {
		o.relaySender.enqueue(m.Epoch(), message)
	}
	return nil
}

func (o *executor) buildPayload(r hotshot.BuildPayload) { o.proposer.RequestPayload(r) }

func (o *executor) preparePayload(p hotshot.PreparePayload) { o.proposer.ExpectSlot(p) }

// obtainShare verifies and stores this node's shares: those that came with the proposal, else from the proposer or
// anybody.
func (o *executor) obtainShare(r hotshot.ObtainShares) job {
	p := o.shares.take(r.Hash)
	return func(ctx context.Context) (hotshot.Event, error) {
		if o.progress.IsOver(r.Block.Slot) {
			return nil, nil // nobody votes for it any more
		}
		var err error
		switch {
		case len(p.refs) > 0:
			err = o.resolveBatches(ctx, r, p.refs)
		case p.whole:
			err = o.data.AcceptWhole(ctx, r.Block, p.share)
		default:
			err = o.data.Accept(ctx, r.Block, p.share)
		}
		var refused *availability.Refusal
		if errors.As(err, &refused) {
			o.metrics.Refuse(string(refused.Reason))
			err = o.data.Obtain(ctx, r.Block)
		}
		switch {
		case err == nil:
			return hotshot.SharesAvailable{Block: r.Hash}, nil
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case errors.As(err, &refused), errors.Is(err, availability.ErrUnavailable),
			errors.Is(err, availability.ErrNotMember):
			o.log.Debug().Err(err).Stringer("slot", r.Block.Slot).Msg("no share, no vote")
			return nil, nil
		default:
			return nil, err // the disk: stop before anything is signed on top of it
		}
	}
}

// resolveBatches makes the payload out of certified batches, most of which are here. A *availability.Refusal says that
// it did not become the block's.
func (o *executor) resolveBatches(ctx context.Context, r hotshot.ObtainShares, refs []batch.Ref) error {
	b := r.Block
	got, err := o.batches.Resolve(ctx, b.Slot.Epoch, b.Header.Proposer, refs, int(b.Header.PayloadSize))
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		return &availability.Refusal{Reason: availability.WrongData, Err: err}
	}
	o.batches.NoteBlock(r.Hash, batch.Tags(got.Txs))
	parts := o.proposer.Parts(b.Slot.Epoch, got)
	if err := o.data.AdoptLinked(ctx, b, got.Data, got.Table, parts); err != nil {
		return err
	}
	o.data.SetTransactions(b.Slot.Epoch, b.Header.Payload, got.Data, got.Txs)
	return nil
}

func (o *executor) certify(r hotshot.Certify) job {
	return func(context.Context) (hotshot.Event, error) {
		answer, err := r.Answer(o.verifier)
		if err != nil {
			return nil, err
		}
		return answer, nil
	}
}

func (o *executor) fetchBlock(r hotshot.FetchBlock) job {
	return func(ctx context.Context) (hotshot.Event, error) { return o.blockFetcher.fetch(ctx, r) }
}

func (o *executor) decide(d hotshot.Decide) error {
	blocks := make([]store.Decided, len(d.Blocks))
	for i, b := range d.Blocks {
		blocks[i] = store.Decided{Block: b.Block, Hash: b.Hash, Tree: b.Tree, Agenda: hotshot.EncodeAgenda(b.Agenda)}
		o.epochs.NoteDecided(b.Block.Beacon)
		o.proposer.NoteDecided(&b.Block.Words)
	}
	if err := o.disk.Decide(blocks, d.Child, d.Cert); err != nil {
		return err
	}
	o.progress.NoteDecided(d)
	o.countVotes(d.Blocks)
	o.decided()
	return nil
}

func (o *executor) signed(statements []types.Statement) {
	for _, s := range statements {
		o.metrics.Votes.Signed(s)
	}
}

// countVotes compares what is final with what this node signed.
func (o *executor) countVotes(final []hotshot.Decided) {
	for i := range final {
		b := final[i].Block
		seat, why := o.tables.Membership(b.Slot.Epoch), o.progress.WhyNoVote(b, o.silent())
		if seat.Member && why != "" {
			o.metrics.Votes.Decided(&final[i], seat.Index, why)
		}
	}
}

func (o *executor) accuse(a hotshot.Accuse) job {
	return func(context.Context) (hotshot.Event, error) {
		found, err := evidence.FromMessages(o.domain, a.A, a.B)
		if err != nil {
			o.log.Debug().Err(err).Msg("accusation without evidence")
			return nil, nil
		}
		for _, e := range found {
			if err := o.evidencePool.addEvidence(e); err != nil {
				return nil, err
			}
		}
		return nil, nil
	}
}

func (o *executor) readTable(r hotshot.ReadTable) job { return o.epochs.ReadTable(r) }

// openEpoch makes an epoch's table known, and batches are for its committee from then on.
func (o *executor) openEpoch(r hotshot.OpenEpoch) job {
	table := o.epochs.OpenEpoch(r)
	return func(ctx context.Context) (hotshot.Event, error) {
		event, err := table(ctx)
		if opened, ok := event.(hotshot.EpochOpened); ok && err == nil {
			err = o.batches.EnterEpoch(opened.Epoch)
		}
		return event, err
	}
}

func (o *executor) fetchHandOver(r hotshot.FetchHandOver) job { return o.epochs.FetchHandOver(r) }

func (o *executor) evaluateBeacon(r hotshot.EvaluateBeacon) { o.epochs.EvaluateBeacon(r) }

func (o *executor) dealCoin(d hotshot.DealCoin) { o.epochs.DealCoin(d) }

func (o *executor) fetchDealing(f hotshot.FetchDealing) { o.epochs.FetchDealing(f) }

func (o *executor) reject(r hotshot.Reject) {
	o.metrics.Refuse(string(r.Reason))
	if operator, ok := r.From.Operator(); ok && r.Reason == verify.ForgedVote {
		o.network.Cut(operator, p2p.Reason(r.Reason), "vote with a bad signature")
	}
}

// gaveUp: until the era is over this node signs nothing.
func (o *executor) gaveUp(g hotshot.GaveUpEra) {
	o.progress.Health.NoteGaveUp(g.Rank)
	o.metrics.GiveUpEra(string(g.Cause))
	o.log.Warn().Str("reason", string(g.Cause)).Stringer("view", g.Rank).
		Msg("gave this era up: until it ends this node does not vote")
}

func (o *executor) entered(e hotshot.EnteredView) job {
	r := e.Rank
	if o.progress.EnterRank(r) {
		part := "not in this epoch's stake table: the node follows; `espresso operator status` says when it votes"
		if o.tables.Membership(r.Epoch).Member {
			part = "in this epoch's stake table: the node votes"
		}
		o.log.Info().Uint64("epoch", uint64(r.Epoch)).Msg(part)
	}
	o.proposer.EnterView(e)
	if r.Epoch <= o.epoch || o.ingress == nil {
		return nil
	}
	o.epoch = r.Epoch
	return o.ingress.replayFuture(r.Epoch)
}

func (o *executor) outdated(e hotshot.UnsupportedProtocol) { o.upgrade.NoteOutdated(e) }
