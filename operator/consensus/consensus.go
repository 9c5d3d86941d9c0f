package consensus

import (
	"context"
	"runtime"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/availability/soundness"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/cocoa/client"
	"github.com/espresso-avs/espresso/operator/doppelganger"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/upgrade"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/slashing/cases"
)

// Signer holds the key and the safety record, which is the consensus state that is saved before each signature. It is
// implemented by *vault.Vault.
type Signer interface {
	persistingSigner
	Record() []byte // The last persisted safety record, which is empty for a new key.
	Protection() vault.Protection
}

// Config holds the settings and dependencies of Consensus.
type Config struct {
	Machine     hotshot.Config
	Domain      types.Domain
	Tip         *types.Block // The newest decided block.
	ViewTimeout time.Duration
	Signer      Signer
	Silent      func() bool // Reports whether the node must not sign votes, proposals or timeouts.
	// CheckRecord asks peers whether this node's saved voting state (the safety record) is outdated. It is called
	// before anything is signed.
	CheckRecord  func(context.Context) (outdated bool, err error)
	Disk         *store.Store
	Evidence     *cases.Store
	FallbackFile string // Stores the latest commit of a fallback era, for slashers.
	Tables       *epochs.Tables
	Epochs       *epochs.Epochs
	Proposer     *proposer.Proposer
	Data         *availability.Layer
	Soundness    *soundness.Collector
	Batches      *batches.Exchange
	Network      *p2p.Network
	// Gossip publishes a message in a gossip topic, without blocking. It is only needed in an epoch with hubs.
	Gossip       func(hotshot.Topic, []byte)
	Peers        func() []types.Address // Returns the connected operators.
	Relays       *client.Client         // Nil if no relay is configured.
	Doppelganger *doppelganger.Detector
	Upgrade      *upgrade.Coordinator
	Verifier     *verify.Verifier
	Blocks       *BlockFetcher
	Decided      func() // Called whenever blocks have been decided.
	Progress     *progress.Progress
	Metrics      *progress.Metrics
	Now          func() time.Time
	Log          zerolog.Logger
}

// Consensus runs the consensus state machine and executes its effects.
type Consensus struct {
	cfg         Config
	inbox       inbox
	ingress     *ingress
	evidence    *evidencePool
	relaySender *relaySender // Nil if no relay is configured.
	loop        *loop
	// recovery is set if the saved voting state (the safety record) was lost. The node only signs again beyond the
	// epoch, era and view in it.
	recovery *hotshot.RecordRecovery
}

// New restores the state machine from the store and the signer, and registers the handlers that serve blocks and the
// latest certificate.
func New(cfg Config) (*Consensus, error) {
	c := &Consensus{cfg: cfg, inbox: newInbox()}
	machine, err := c.newMachine()
	if err != nil {
		return nil, err
	}
	if cfg.Relays != nil {
		c.relaySender = newRelaySender(cfg.Relays)
	}
	c.evidence = newEvidencePool(cfg.Domain, cfg.Tables, cfg.Evidence, cfg.Log)
	c.ingress = &ingress{
		verifier: newBatchVerifier(cfg.Verifier), tables: cfg.Tables, inbox: c.inbox, proposer: cfg.Proposer,
		shares: newReceivedShares(), batches: cfg.Batches, soundness: cfg.Soundness, doppelganger: cfg.Doppelganger,
		future: newFutureFrames(cfg.Tip.Slot.Epoch), metrics: cfg.Metrics, isSignedBy: cfg.Network.IsSignedBy,
		full: newFullCollector(&cfg), data: cfg.Data,
	}
	c.loop = newLoop(c.inbox, machine, cfg.Signer, c.newExecutor(), cfg.Now)
	cfg.Network.Handle(protoBlocks, func(_ context.Context, _ p2p.Caller, b []byte) ([]byte, error) {
		return serveBlocks(cfg.Disk, b)
	})
	cfg.Network.Handle(protoTip, func(context.Context, p2p.Caller, []byte) ([]byte, error) {
		return serveTip(cfg.Disk)
	})
	return c, nil
}

func (c *Consensus) newExecutor() *executor {
	return &executor{
		self: c.cfg.Machine.Operator, domain: c.cfg.Domain, tables: c.cfg.Tables, verifier: c.cfg.Verifier,
		network: c.cfg.Network, data: c.cfg.Data, shares: c.ingress.shares, disk: c.cfg.Disk,
		proposer: c.cfg.Proposer, batches: c.cfg.Batches, decided: c.cfg.Decided, evidencePool: c.evidence,
		blockFetcher: c.cfg.Blocks, epochs: c.cfg.Epochs, relaySender: c.relaySender, upgrade: c.cfg.Upgrade,
		ingress: c.ingress, mustObserve: c.cfg.Silent, progress: c.cfg.Progress, metrics: c.cfg.Metrics, log: c.cfg.Log,
		fallback: fallbackFile{path: c.cfg.FallbackFile, blocks: c.cfg.Disk}, hasOtherKey: c.cfg.Machine.HasOtherKey,
		publish: c.cfg.Gossip,
	}
}

// newMachine restores the state machine from the current contents of the store and the signer.
func (c *Consensus) newMachine() (*hotshot.Machine, error) {
	found, recovery, err := c.recoverState()
	if err != nil {
		return nil, err
	}
	c.recovery = recovery
	return hotshot.New(c.cfg.Machine, found)
}

// These are the worker counts. Slow workers mostly wait for peers. Epoch workers load the committees of new epochs and
// fetch the proofs that start them (handovers). The same number of separate workers read stake tables.
const (
	slowWorkers  = 16
	epochWorkers = 4
)

// Run runs consensus until ctx ends. Any other error means that the node's state cannot be trusted, so the node must
// stop and keep its data.
func (c *Consensus) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	checks := &startupChecks{done: make(chan struct{})}
	group.Go(func() error { return c.runChecks(ctx, checks) })
	group.Go(func() error { return c.runMachine(ctx, checks) })
	work := func(workers int, queue *jobQueue) {
		for range workers {
			group.Go(func() error { return c.loop.worker(ctx, queue.jobs) })
		}
	}
	work(max(2, runtime.GOMAXPROCS(0)), &c.loop.quick)
	work(slowWorkers, &c.loop.slow)
	work(epochWorkers, &c.loop.epochJobs)
	work(epochWorkers, &c.loop.reads)
	group.Go(func() error { return c.loop.runUrgent(ctx) })
	follower := &follower{disk: c.cfg.Disk, tables: c.cfg.Tables, progress: c.cfg.Progress, requester: c.cfg.Network,
		peers: c.cfg.Peers, verifier: c.cfg.Verifier, now: c.cfg.Now, deliver: c.inbox.deliverInput}
	group.Go(func() error { return follower.run(ctx) })
	group.Go(func() error { return c.evidence.run(ctx, c.cfg.Network) })
	group.Go(func() error { return c.ingress.full.Run(ctx) })
	if c.cfg.Relays != nil {
		group.Go(func() error { return c.cfg.Relays.Run(ctx, c.newRelaySink()) })
		group.Go(func() error { return c.relaySender.run(ctx) })
	}
	return group.Wait()
}

func (c *Consensus) newRelaySink() relaySink {
	return relaySink{
		data: c.cfg.Data, verifier: c.cfg.Verifier, proposals: c.cfg.Proposer, deliver: c.inbox.deliverInput,
		cleared:      c.cfg.Doppelganger.Cleared(),
		awaitLeader:  func(ctx context.Context) error { return clock.Sleep(ctx, c.cfg.ViewTimeout/8) },
		shareTimeout: c.cfg.ViewTimeout / 2,
	}
}

// Epoch returns the state machine's epoch, whose stake table may not be known yet.
func (c *Consensus) Epoch() types.Epoch {
	return max(c.cfg.Tip.Slot.Epoch, types.Epoch(c.loop.epoch.Load()))
}

// Deliver passes a locally produced event to the state machine. It ignores a nil event.
func (c *Consensus) Deliver(ctx context.Context, e hotshot.Event) error {
	return c.inbox.deliverEvent(ctx, e)
}

// Receive handles a message from a peer. An error means that no honest operator would have sent it, and makes the
// network disconnect the peer.
func (c *Consensus) Receive(ctx context.Context, from types.Address, class p2p.Class, body []byte) error {
	return c.ingress.receive(ctx, from, class, body)
}

// ReceiveEvidence validates and stores evidence that a peer published on TopicEvidence.
func (c *Consensus) ReceiveEvidence(ctx context.Context, from types.Address, body []byte) error {
	return c.evidence.validateAnnouncement(ctx, from, body)
}
