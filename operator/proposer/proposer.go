package proposer

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/store"
)

// Network reaches the other operators; *p2p.Network is one.
type Network interface {
	p2p.Requester
	p2p.Registrar
}

// Config is what a Proposer works with.
type Config struct {
	Self        types.Address
	Domain      types.Domain
	Params      types.Params
	Limit       int           // bytes of a payload
	MinInterval time.Duration // between two blocks with transactions, to gather some
	ViewTimeout time.Duration
	Tables      *epochs.Tables
	Disk        *store.Store
	Data        *availability.Layer
	Batches     *batches.Exchange
	Pool        *Pool
	Buyer       Buyer                   // nil: no builders
	Wrap        func(Composer) Composer // around this node's own composer; nil: nothing
	Network     Network
	Signer      availability.Signer
	Silent      func() bool // the node signs nothing that a slot binds
	Progress    *progress.Progress
	Metrics     *progress.Metrics
	Now         func() time.Time
}

// Proposer makes what this node proposes, and hands its transactions to whoever proposes before it.
type Proposer struct {
	cfg       Config
	builder   *payloadBuilder
	composer  Composer
	own       *payloadComposer // below composer
	forwarded *forwardedTransactions
	forwarder *forwarder
	disperser *payloadDisperser
	waiting   <-chan struct{} // holds a token when other certified transactions wait
}

// New wires a Proposer and serves what others forward or send ahead.
func New(cfg Config) *Proposer {
	p := &Proposer{cfg: cfg, forwarded: newForwardedTransactions(), waiting: cfg.Batches.Watch()}
	p.forwarder = newForwarder(cfg.Self, cfg.Tables, cfg.Pool, cfg.Network, cfg.Limit/2, cfg.MinInterval, cfg.Now)
	p.forwarder.isFull = func() bool { return cfg.Batches.CertifiedBytes() >= cfg.Limit }
	ancestors := &undecidedAncestors{disk: cfg.Disk, data: cfg.Data, progress: cfg.Progress, batches: cfg.Batches,
		patience: cfg.ViewTimeout / 8}
	p.own = &payloadComposer{limit: cfg.Limit, pool: cfg.Pool, forwarded: p.forwarded, batches: cfg.Batches,
		market: cfg.Buyer, ancestors: ancestors.list, parts: p.Parts}
	p.composer = p.own
	if cfg.Wrap != nil {
		p.composer = cfg.Wrap(p.own)
	}
	dispatcher := p.newDispatcher()
	p.disperser = newPayloadDisperser(dispatcher, cfg.Data, cfg.ViewTimeout)
	p.builder = newPayloadBuilder(cfg.Pool, cfg.Batches.Watch(), p.forwarded, p.composer, p.disperser, cfg.MinInterval,
		cfg.Now)
	cfg.Network.Handle(protoForward, func(_ context.Context, _ p2p.Caller, b []byte) ([]byte, error) {
		return p.forwarded.serveForward(func(s types.Slot) bool { return p.forwarder.leads(s, cfg.Self) }, b)
	})
	cfg.Network.Handle(protoPush(cfg.Params), servePush(dispatcher, cfg.Metrics))
	return p
}

// newDispatcher wires the data layer's sending side.
func (p *Proposer) newDispatcher() *availability.Dispatcher {
	links := epochs.Links{Network: p.cfg.Network, Tables: p.cfg.Tables}
	return availability.NewDispatcher(availability.DispatcherConfig{
		Self: p.cfg.Self, Domain: p.cfg.Domain, Committees: p.cfg.Tables, Crypto: verify.BLS{}, Signer: p.cfg.Signer,
		Pusher:     pushNetwork{links, protoPush(p.cfg.Params)},
		Mascarpone: p.cfg.Tables.Mascarpone,
		LeadsSoon: func(slot types.Slot, from types.OperatorIndex) bool {
			operator, ok := p.cfg.Tables.Operator(slot.Epoch, from)
			return ok && p.forwarder.leads(slot, operator)
		},
		Sync: func() error { return p.cfg.Disk.Sync() },
	}, p.cfg.Data)
}

// Run builds, forwards and sends until ctx ends; deliver takes payloads to the machine.
func (p *Proposer) Run(ctx context.Context, deliver func(context.Context, hotshot.Event) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return p.builder.run(ctx, deliver) })
	group.Go(func() error { return p.forwarder.run(ctx) })
	group.Go(func() error { return p.cfg.Pool.run(ctx, p.cfg.ViewTimeout, p.cfg.Limit, p.batchState) })
	group.Go(func() error { return p.reportWaiting(ctx, deliver) })
	for range maxDispersals {
		group.Go(func() error { return p.disperser.run(ctx) })
	}
	if p.cfg.Buyer != nil {
		group.Go(func() error { return p.own.runMarket(ctx, p.cfg.Disk, p.cfg.Now()) })
	}
	return group.Wait()
}

// RequestPayload answers the machine's request for a payload; only the newest counts.
func (p *Proposer) RequestPayload(r hotshot.BuildPayload) { p.builder.requestPayload(r) }

// ExpectSlot says which slot this node leads next.
func (p *Proposer) ExpectSlot(s hotshot.PreparePayload) { p.builder.expectSlot(s) }

// EnterView follows the machine: who leads next gets the transactions.
func (p *Proposer) EnterView(e hotshot.EnteredView) {
	p.forwarded.dropBelow(e.Rank)
	p.forwarder.enterView(e)
}

// NoteProposal says that a slot has a proposal that this node knows.
func (p *Proposer) NoteProposal(s types.Slot) { p.forwarder.noteProposal(s) }

// NoteDecided takes a decided block, which may name a builder's fee.
func (p *Proposer) NoteDecided(w *types.Words) { p.composer.NoteDecided(w) }

// TagsOf are the tags of the payload that was built last, if that is the one of this commitment.
func (p *Proposer) TagsOf(commitment types.Hash) ([]batch.Tag, bool) {
	return p.builder.tagsOf(commitment)
}

// Leads says that an operator leads a slot, the current one or a near one, as far as can be told.
func (p *Proposer) Leads(s types.Slot, operator types.Address) bool {
	return p.forwarder.leads(s, operator)
}

// HasProposal says that a slot, or a later one of its era, has a proposal that this node knows.
func (p *Proposer) HasProposal(s types.Slot) bool { return p.forwarder.hasProposal(s) }

// IsDue says that a slot is the current one or the next, whose proposal this node may have to vote for.
func (p *Proposer) IsDue(s types.Slot) bool { return p.forwarder.isDue(s) }

// Parts are where a payload stands in the files of batches; nil: it must be written again. That is so under protocol 1,
// whose releases could not read it there.
func (p *Proposer) Parts(e types.Epoch, r *batches.Resolved) []store.Part {
	if com, ok := p.cfg.Tables.Table(e); !ok || com.Protocol() < types.ProtocolSuspension {
		return nil
	}
	return p.cfg.Batches.Parts(r)
}
