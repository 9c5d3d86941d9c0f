package proposer

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/store"
)

// Network connects this node to the other operators. It is implemented by *p2p.Network.
type Network interface {
	p2p.Requester
	p2p.Registrar
}

// Config holds the settings and dependencies of a Proposer.
type Config struct {
	Self        types.Address
	Domain      types.Domain
	Params      types.Params
	Limit       int           // The maximum payload size in bytes.
	MinInterval time.Duration // The minimum time between two non-empty blocks.
	ViewTimeout time.Duration
	Tables      *epochs.Tables
	Disk        *store.Store
	Data        *availability.Layer
	Batches     *batches.Exchange
	Pool        *Pool
	Buyer       Buyer                   // Nil if no builders are configured.
	Seller      Seller                  // Nil if this node sells no space.
	Wrap        func(Composer) Composer // If set, it wraps the component that selects a payload's transactions.
	Network     Network
	Signer      availability.Signer
	Silent      func() bool // Reports whether the node must not sign votes, proposals or timeouts.
	// KnowsWindow reports whether the index has the blocks up to a parent that a former leaf needs. It may be nil.
	KnowsWindow func(parent types.Height) bool
	// WindowStart returns the first block that all leaders of an epoch have indexed. It may be nil.
	WindowStart func(types.Epoch) types.Height
	// CompleteFrom returns the height from which the index has no gap, and will get none. It may be nil.
	CompleteFrom func() types.Height
	// HoldsForHubs reports whether the path of a leaf still owns some pending transactions. It may be nil.
	HoldsForHubs func() bool
	Progress     *progress.Progress
	Metrics      *progress.Metrics
	Now          func() time.Time
	Log          zerolog.Logger
}

// Proposer builds this node's payloads, and forwards its pending transactions to leaders whose turn comes before its
// own.
type Proposer struct {
	cfg       Config
	builder   *payloadBuilder
	composer  Composer
	own       *payloadComposer // The default composer, which composer may wrap.
	forwarded *forwardedTransactions
	forwarder *forwarder
	resender  *resender
	router    *router
	disperser *payloadDisperser
	waiting   <-chan struct{} // Holds a token if the pending transactions that a quorum stores have changed.

	hubChange     atomic.Uint64 // The last epoch that has changed the hubs, or 0.
	past          pastViews
	duties        *dutyQueues
	dutiesChanged chan struct{} // Holds a token if there may be new duty transactions or leaders.
}

// New returns a Proposer, and registers the handlers for forwarded transactions and pushed payloads.
func New(cfg Config) *Proposer {
	p := &Proposer{cfg: cfg, forwarded: newForwardedTransactions(), waiting: cfg.Batches.Watch()}
	if cfg.WindowStart != nil && cfg.KnowsWindow != nil {
		cfg.Pool.isBlind = p.isBlind
	}
	if cfg.CompleteFrom != nil {
		cfg.Pool.completeFrom = cfg.CompleteFrom
	}
	p.forwarder = newForwarder(cfg.Self, cfg.Tables, cfg.Pool, cfg.Network, cfg.Limit/2, cfg.MinInterval, cfg.Now)
	p.forwarder.isFull = func() bool { return cfg.Batches.CertifiedBytes() >= cfg.Limit }
	p.resender = &resender{forwarder: p.forwarder, own: p.forwarded, uncertifiedFor: cfg.Batches.UncertifiedFor,
		link: capacity.Link{}, isLeaf: p.usesLeafPath}
	if peers := cfg.Batches.Peers(); peers != nil {
		p.resender.link = peers
	}
	ancestors := &undecidedAncestors{disk: cfg.Disk, data: cfg.Data, progress: cfg.Progress, batches: cfg.Batches,
		readTimeout: cfg.ViewTimeout / 8, knowsWindow: cfg.KnowsWindow}
	p.router = &router{self: cfg.Self, pool: cfg.Pool, peers: cfg.Batches.Peers(), requester: cfg.Network,
		committee: p.twoHopCommittee, limit: cfg.Limit, timeout: 3 * cfg.ViewTimeout / 2, now: cfg.Now,
		view: p.forwarder.currentView, authors: cfg.Batches.Authors, indexed: cfg.Progress.IndexedHeight}
	p.duties, p.dutiesChanged = newDutyQueues(cfg.Now), make(chan struct{}, 1)
	p.own = &payloadComposer{limit: cfg.Limit, largest: int(cfg.Params.MaxPayload / hotshot.FullPart),
		viewTimeout: cfg.ViewTimeout, pool: cfg.Pool, forwarded: p.forwarded, batches: cfg.Batches, duties: p.duties,
		buyer: cfg.Buyer, seller: cfg.Seller, past: &p.past, collect: p.router.collect, parts: p.Parts,
		ancestors: ancestors.list, shareLimit: p.shareLimit, hasHubs: p.hasHubs}
	p.composer = p.own
	if cfg.Wrap != nil {
		p.composer = cfg.Wrap(p.composer)
	}
	dispatcher := p.newDispatcher()
	p.disperser = &payloadDisperser{dispatcher: dispatcher, layer: cfg.Data, viewTimeout: cfg.ViewTimeout,
		sends: make(chan *availability.Prepared, maxDispersals), tagRecipients: p.tagRecipients, hasHubs: p.hasHubs}
	p.builder = newPayloadBuilder(cfg.Pool, cfg.Batches.Watch(), p.forwarded, p.composer, p.disperser, cfg.MinInterval,
		cfg.Now)
	p.builder.selectsLate, p.builder.viewTime = p.selectsLate, p.viewTime
	serveForward := func(_ context.Context, _ p2p.Caller, b []byte) ([]byte, error) {
		return p.forwarded.serveForward(func(s types.Slot) bool { return p.forwarder.leads(s, cfg.Self) }, b)
	}
	cfg.Network.Handle(protoForward, p.router.exceptLeaves(serveForward))
	cfg.Network.Handle(protoDuties, p.router.exceptLeaves(p.serveDuties))
	cfg.Network.Handle(protoCollect, p.router.exceptLeaves(p.router.serveCollect))
	cfg.Network.Handle(protoPush(cfg.Params), servePush(dispatcher, cfg.Metrics))
	return p
}

// twoHopCommittee implements router.committee.
func (p *Proposer) twoHopCommittee() (com *committee.Committee, author bool) {
	e := p.cfg.Progress.Epoch()
	if _, author = p.batchState(); p.hasHubs(e) || p.cfg.Batches.TwoHops() {
		com, _ = p.cfg.Tables.Table(e)
	}
	return com, author
}

// shareLimit implements payloadComposer.shareLimit.
func (p *Proposer) shareLimit() (limit int, slow bool) {
	com, _ := p.twoHopCommittee()
	if com == nil {
		return p.cfg.Limit, false
	}
	return capacity.In(p.cfg.Batches.Peers(), com).PayloadBytes(p.cfg.ViewTimeout), true
}

// viewTime implements payloadBuilder.viewTime. An operator that is a quorum alone waits for no vote, so it waits as
// long as one would take. Its peers could not fetch blocks and handovers as fast as it can create them.
func (p *Proposer) viewTime(e types.Epoch) time.Duration {
	com, ok := p.cfg.Tables.Table(e)
	peers := p.cfg.Batches.Peers()
	if !ok || peers == nil || !epochs.IsQuorumAlone(com, p.cfg.Self) {
		return 0
	}
	return min(peers.RoundTrip(), p.cfg.ViewTimeout/8)
}

// tagRecipients returns the operators that need the transaction tags of a view's payload, or nil for all.
func (p *Proposer) tagRecipients(s types.Slot) []types.OperatorIndex {
	if com, ok := p.cfg.Tables.Table(s.Epoch); !ok || com.N() <= tagAllUpTo {
		return nil
	}
	return p.forwarder.leadersAfter(s)
}

// newDispatcher creates the dispatcher that exchanges payload data ahead of proposals.
func (p *Proposer) newDispatcher() *availability.Dispatcher {
	links := epochs.Links{Network: p.cfg.Network, Tables: p.cfg.Tables}
	return availability.NewDispatcher(availability.DispatcherConfig{
		Self: p.cfg.Self, Domain: p.cfg.Domain, Committees: p.cfg.Tables, Crypto: verify.BLS{}, Signer: p.cfg.Signer,
		Pusher:     pushNetwork{links, protoPush(p.cfg.Params)},
		Mascarpone: p.cfg.Tables.Mascarpone,
		LeadsSoon: func(slot types.Slot, from types.OperatorIndex) bool {
			operator, ok := p.cfg.Tables.Operator(slot.Epoch, from)
			return ok && !p.hasHubs(slot.Epoch) && p.forwarder.leads(slot, operator)
		},
		Sync: func() error { return p.cfg.Disk.Sync() },
	}, p.cfg.Data)
}

// Run builds payloads, forwards transactions and sends shares until ctx ends. It passes events to the state machine
// through deliver.
func (p *Proposer) Run(ctx context.Context, deliver func(context.Context, hotshot.Event) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return p.builder.run(ctx, deliver) })
	group.Go(func() error { return p.forwarder.run(ctx) })
	group.Go(func() error { return p.resender.run(ctx) })
	group.Go(func() error { return p.sendDuties(ctx) })
	group.Go(func() error { return p.router.run(ctx) })
	group.Go(func() error { return p.followHubs(ctx) })
	group.Go(func() error { return p.cfg.Pool.run(ctx, p.cfg.ViewTimeout, p.cfg.Limit, p.batchState) })
	group.Go(func() error { return p.reportWaiting(ctx, deliver) })
	for range maxDispersals {
		group.Go(func() error { return p.disperser.run(ctx) })
	}
	if p.cfg.Buyer != nil {
		group.Go(func() error { return p.own.runBuyer(ctx, p.cfg.Disk, p.cfg.Now()) })
	}
	return group.Wait()
}

// RequestPayload queues the state machine's request for a payload, replacing any earlier request.
func (p *Proposer) RequestPayload(r hotshot.BuildPayload) { p.builder.requestPayload(r) }

// ExpectSlot announces the next view that this node leads, so that its payload can be built in advance.
func (p *Proposer) ExpectSlot(s hotshot.PreparePayload) {
	p.past.noteReached(s.Request.Slot.Rank())
	p.builder.expectSlot(s)
}

// EnterView records that the state machine has entered a view, which determines where transactions are forwarded.
func (p *Proposer) EnterView(e hotshot.EnteredView) {
	p.past.noteReached(e.Rank)
	p.forwarded.dropBelow(e.Rank)
	p.forwarder.enterView(e)
	notify(p.dutiesChanged)
}

// NoteProposal records that this node has seen a proposal for a view.
func (p *Proposer) NoteProposal(s types.Slot) {
	p.past.noteProposal(s)
	p.forwarder.noteProposal(s)
}

// NoteDecided records a decided block, which may carry a builder's fee.
func (p *Proposer) NoteDecided(w *types.Words) { p.composer.NoteDecided(w) }

// TagsOf returns the shortened transaction hashes of the last built payload, and whether that payload has the given
// commitment.
func (p *Proposer) TagsOf(commitment types.Hash) ([]batch.Tag, bool) {
	if last := p.builder.lastBuilt.Load(); last != nil && last.commitment == commitment {
		return last.tags, true
	}
	return nil, false
}

// Leads reports whether an operator is expected to lead the given current or upcoming view.
func (p *Proposer) Leads(s types.Slot, operator types.Address) bool {
	return p.forwarder.leads(s, operator)
}

// HasProposal reports whether this node knows a proposal for the view s, or for a later view of the same epoch and era.
func (p *Proposer) HasProposal(s types.Slot) bool { return p.forwarder.hasProposal(s) }

// IsDue reports whether s is the current or the next view, so that this node may have to vote in it.
func (p *Proposer) IsDue(s types.Slot) bool { return p.forwarder.isDue(s) }

// Parts returns where the files of stored transaction batches already hold a payload's data, or nil if the payload must
// be stored separately. It returns nil under protocol 1, whose releases cannot read a payload from those files.
func (p *Proposer) Parts(e types.Epoch, r *batches.Resolved) []store.Part {
	if com, ok := p.cfg.Tables.Table(e); !ok || com.Protocol() < types.ProtocolSuspension {
		return nil
	}
	return p.cfg.Batches.Parts(r)
}

// batchesLast is the number of blocks after which peers have probably indexed a decided block and deleted its batches.
const batchesLast = 4

// RebuildPayload tries to store the payload of a block from the batches that its proposal referenced. That saves a
// download if the block was certified before this node could vote. If it fails, the payload must be retrieved from
// peers, so it reports no error.
func (p *Proposer) RebuildPayload(ctx context.Context, b *types.Block) {
	refs := p.cfg.Batches.References(b.Hash())
	if len(refs) == 0 {
		return
	}
	wait := p.cfg.ViewTimeout / 2
	if b.Height+batchesLast <= p.cfg.Disk.Tip().Height {
		wait = 0 // Only the local batches can help.
	}
	short, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	e := b.Slot.Epoch
	got, err := p.cfg.Batches.Resolve(short, batch.TermOf(&b.Words), b.Header.Proposer, refs, int(b.Header.PayloadSize))
	if err == nil && p.cfg.Data.AdoptLinked(ctx, b, got.Data, got.Table, p.Parts(e, got)) == nil {
		p.cfg.Data.SetTransactions(e, b.Header.Payload, got.Data, got.Txs)
	}
}
