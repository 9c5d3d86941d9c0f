package simulation

import (
	"context"
	"errors"
	"fmt"
	"runtime/pprof"
	"slices"
	"strings"
	"sync/atomic"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/internal/testutil/simdisk"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/internal/indexer"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
	"github.com/espresso-avs/espresso/operator/store"
)

// simOperator is an operator's machine, whose supervisor runs the node unless an event holds it off.
type simOperator struct {
	s          *sim
	index      int
	member     committee.Member
	key        *bls.SecretKey // The key in the node's configuration.
	cfg        operator.Config
	period     uint64      // The retention period in its first configuration, which stands for a shorter window.
	process    *simProcess // Nil while the node is not running.
	holds      int         // The number of events that keep the node off.
	zone       int
	left       bool // Set once it has left the committee for good.
	synced     bool // False from the loss of the store until the node has reached the tip.
	recordLost bool // Set from the loss of its safety record until it must vote again.
	stalled    bool // Set while its disk does not respond.
	overloaded bool
	diskFull   atomic.Bool
	slow       atomic.Bool  // If set, the indexer makes no progress.
	fault      atomic.Int32 // The authorFault for its batches.

	censored      atomic.Bool // If set, all hubs refuse its transactions.
	censoredUntil time.Time

	lineFaults int          // The number of events that drop its connections or keep it offline.
	outages    atomic.Int32 // The number of events that keep it offline.

	disk     *simdisk.Disk
	signed   simSignatures
	promises []*simPromise

	simExcuses
	answered    time.Time // When its API last responded.
	firstStart  time.Time // When its node first started.
	faultyUntil time.Time // The end of its last bad-batches event.
	hubLoss     simHubLoss
	voteDue     time.Time // When it last voted, or could not be expected to.
	recovering  bool      // Set from a fault until its next vote.
	cutOff      time.Time // When its line last had a fault.
	online      time.Time // When its node last ran without being offline.
}

// simProcess is one run of a node.
type simProcess struct {
	node     *inspect.Node // Nil until the node has started.
	view     *inspect.View
	store    atomic.Pointer[store.Store] // The node's store, for the signer.
	began    time.Time
	stop     context.CancelFunc
	stopping atomic.Bool // Set once the simulation has caused the node to end.
	killed   atomic.Bool
	syncing  atomic.Bool  // Set while it fetches the state at a checkpoint.
	voted    atomic.Int64 // The time of the last vote, in Unix seconds.
	expected time.Time    // The time since which the node has been running as a member.
	advanced time.Time    // When the API's tip last rose.
	quorate  time.Time    // When the network last let it reach a quorum.
	tip      types.Height
	history  types.Height // The blocks before this height take very long to index.
	ended    bool         // Set before the store closes, also if the node has stopped by itself.
}

func (s *sim) newOperator(i int) *simOperator {
	o := &simOperator{s: s, index: i, member: s.members[i], key: s.keys[i], cfg: s.config(i), synced: true,
		voteDue: s.began}
	if i < s.scenario.Joiners {
		o.holds, o.synced = 1, false
	}
	o.cfg.Key.Doppelganger, o.cfg.Consensus.L1Delay = operator.DefaultConfig().Key.Doppelganger, 2*simL1Block
	o.cfg.API.Listen, o.cfg.P2P.Refresh = s.hosts[i].Addr().String()+":8770", 5*simL1Block
	if s.scenario.Operators[i].Relay {
		o.cfg.Relays = []string{"http://" + s.userAddress(simRelayPort)}
	}
	if s.hasTraffic(simReserved) {
		o.cfg.Reservations = operator.Reservations{KBPerSecond: simReservedKB, PricePerMBGwei: simPricePerMB}
	}
	o.cfg.Blobs.KeepFreeGB, o.period = 0.01, o.cfg.Storage.Retention
	if s.hasTraffic(simPaid) {
		o.cfg.Builders = operator.Builders{URLs: []string{"http://" + s.userAddress(simBuilderPort)},
			Patience: 250 * time.Millisecond, PricePerKiBGwei: 9}
	}
	s.must(decodeKnownYAML(s.scenario.Operators[i].Config, &o.cfg))
	o.voting.fault = s.began.Add(simDeliveryLimit - simRecoveryLimit) // A new network must start sooner.
	o.signed.votes, o.signed.whole = map[types.Vote]bool{}, map[types.Hash]bool{}
	if o.setHardware(""); s.scenario.Operators[i].Signer { // The client of a remote signer waits with a sync.Mutex.
		s.machines[i].meterDisk(o.cfg.DataDir, "store", "vault")
	}
	var err error
	o.disk, err = simdisk.Attach(o.cfg.DataDir)
	s.must(err)
	return o
}

// serving returns the process if its API responds, and otherwise nil.
func (o *simOperator) serving() *simProcess {
	if p := o.process; p != nil && p.node != nil && !p.stopping.Load() && !p.ended {
		return p
	}
	return nil
}

func (o *simOperator) keepsOnlyShares() bool {
	return o.cfg.Storage.SharesOnly && !o.cfg.Storage.Archive
}

func (o *simOperator) isStopping() bool { return o.process != nil && o.process.stopping.Load() }

// supervise starts the node whenever it may run. Only a full disk or a replaced key may end a node unasked.
func (o *simOperator) supervise() {
	for s := o.s; ; s.sleep(time.Second) {
		if o.holds > 0 {
			continue
		}
		ctx, stop := context.WithCancel(context.WithValue(s.t.Context(), simHostKey{}, s.hosts[o.index]))
		p := &simProcess{stop: stop, began: time.Now()}
		if !o.synced && s.scenario.SlowHistory {
			p.history = s.historyHeight()
		}
		if o.process = p; o.firstStart.IsZero() {
			o.firstStart = p.began
		}
		var err error
		s.withoutTurn(func() {
			pprof.Do(ctx, pprof.Labels("node", fmt.Sprint(o.index)), func(ctx context.Context) {
				err = o.runProcess(ctx, p)
			})
		})
		replaced := !o.member.Key.Equal(o.key.Public()) && errors.Is(err, operator.ErrKeyReplaced)
		if stop(); !p.stopping.Load() && !replaced {
			s.failf("node %d ended by itself: %v", o.index, err)
		}
		if o.process = nil; !p.stopping.Swap(true) || o.diskFull.Load() {
			s.sleep(10 * time.Second)
		}
	}
}

// runProcess starts the node as `espresso operator run` does. It runs without the turn.
func (o *simOperator) runProcess(ctx context.Context, p *simProcess) error {
	s, log := o.s, nodeLog(o.index)
	signer, closeSigner := o.openSigner(p)
	defer closeSigner()
	l1 := s.dialEthereum(log, simL1Line{httpx.NewClient(httpx.ClientOptions{}), o})
	defer l1.Close()
	deps := operator.Dependencies{Keeper: signer, Log: log, Escrow: operatortest.BuilderAccount{},
		Vouchers: operatortest.RichPayers{}}
	*inspect.HooksOf(&deps) = inspect.Hooks{
		Crypto:         &s.audit,
		Peers:          o.batchPeers,
		PromisedPeriod: o.period,
		SquaringDelay:  time.Duration(s.scenario.Beacon) * time.Second / slowBeaconSteps,
		Syncing:        p.syncing.Store,
		BeforeIndex:    o.indexBrake(p),
		BeforeClose:    func() { s.withTurn(func() { p.ended = true }) },
	}
	node, err := s.openNode(ctx, o.index, o.cfg, l1, deps)
	if err != nil {
		return err
	}
	parts := inspect.PartsOf(node)
	p.store.Store(parts.Disk)
	parts.ViaHubs.Handle(simCensor{parts.Network, s})
	s.withTurn(func() { p.node, p.view, p.advanced, p.expected = parts, parts.NewView(), time.Now(), time.Now() })
	s.spawn(func() { o.watchPromises(p) })
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	s.spawn(func() {
		defer stop() // The store must stay open until this goroutine no longer reads it.
		s.recordBlocks(ctx, o, p)
	})
	return node.Run(running)
}

func (o *simOperator) batchPeers(honest batches.Peers) batches.Peers {
	return faultyAuthor{honest, func() authorFault {
		fault := authorFault(o.fault.Load())
		if fault != authorHonest {
			o.s.badBatches.Add(1)
		}
		return fault
	}}
}

// historyHeight returns the height before which a new node needs no payload for its work at the tip.
func (s *sim) historyHeight() types.Height {
	h := s.height() - min(s.height(), indexer.WindowBlocks)
	for h > 0 && time.Since(s.blocks[h].at) < indexer.DuplicateWindow {
		h--
	}
	return h - min(h, indexer.MinSkip)
}

// indexBrake returns the function that delays the indexing of a block. The short history of a scenario stands for
// weeks, so each of its blocks takes seconds. After a slow-indexer event, a node catches up slowly.
func (o *simOperator) indexBrake(p *simProcess) func(context.Context, *types.Block) {
	var released atomic.Int64
	return func(ctx context.Context, b *types.Block) {
		// A node that restarts with batches must first index the blocks that may contain those batches. Those are
		// never from before its first start.
		required := p.node.Indexer.MayContainHeld(b) &&
			o.firstStart.Sub(indexer.ProposedAt(b)) <= indexer.DuplicateWindow
		if b.Height < p.history && !required && !o.s.historyDue.Load() {
			o.s.slowBlocks.Add(1)
			_ = clock.Sleep(ctx, 5*time.Second) // The indexer notices by itself that the node stops.
		}
		for o.slow.Load() && clock.Sleep(ctx, time.Second) == nil {
			released.Store(time.Now().Unix())
		}
		if time.Since(time.Unix(released.Load(), 0)) < 15*time.Second {
			_ = clock.Sleep(ctx, 50*time.Millisecond)
		}
	}
}

// switchOff stops the node until switchOn is called. If kill is set, the machine loses power: the node sends nothing
// more, and everything that it has not synced is lost.
func (o *simOperator) switchOff(kill bool) {
	s, p := o.s, o.process
	o.holds++
	s.updateExcuses()
	var image simdisk.Image
	if kill {
		synctest.Wait()
		o.countCrash()
		image = o.disk.Image(".")
		s.hosts[o.index].SetDown(true)
	}
	if p != nil {
		p.killed.Store(kill || p.killed.Load())
		p.stopping.Store(true)
		o.keepCertified(p)
		p.stop()
		s.expect(time.Minute, func() error { return errorIf(o.process == p, "node %d does not stop", o.index) })
	}
	if kill {
		s.must(o.disk.Restore(image))
		s.hosts[o.index].SetDown(false)
	}
}

// keepCertified marks the transactions of a stopping process that must survive it, because their batch has a
// certificate. The others are only in its memory.
func (o *simOperator) keepCertified(p *simProcess) {
	for hash, tx := range o.s.pending {
		if tx.process == p && slices.ContainsFunc(o.s.operators, func(peer *simOperator) bool {
			return peer != o && peer.serving() != nil && peer.process.node.Batches.HasCertified(hash)
		}) {
			tx.process, tx.reserved = nil, false
			o.s.counts["certified transactions at a restart"]++
		}
	}
}

func (o *simOperator) switchOn() { o.holds-- }

// problems returns the reasons that /healthz reports.
func (p *simProcess) problems() (reasons []string) {
	for _, service := range p.view.Status().Services {
		if service.Status != api.Up {
			reasons = append(reasons, service.ID+": "+service.Reason)
		}
	}
	return reasons
}

// fails reports whether /healthz reports the given reason.
func (p *simProcess) fails(reason string) bool {
	return slices.ContainsFunc(p.problems(), func(text string) bool { return strings.HasPrefix(text, reason+": ") })
}

func (o *simOperator) String() string {
	p := o.serving()
	if p == nil {
		return fmt.Sprintf("node %d: not serving; switched on: %t", o.index, o.holds == 0)
	}
	status := p.view.Status()
	return fmt.Sprintf("node %d: at %v, decided %d, indexed %d, member %t, %d peers, %d pending, health %.110q",
		o.index, status.Rank, p.node.Disk.Tip().Height, p.view.Tip(), status.Member, status.Peers, status.Pending,
		p.problems())
}
