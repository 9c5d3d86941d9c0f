package operator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/build"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/availability/soundness"
	"github.com/espresso-avs/espresso/operator/consensus"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/espressoapi"
	"github.com/espresso-avs/espresso/operator/internal/indexer"
	"github.com/espresso-avs/espresso/operator/internal/l1reader"
	"github.com/espresso-avs/espresso/operator/internal/resumption"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/traces"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// This file contains the steps of New, in order.

// findOperator determines which operator the signer's key belongs to.
func (n *Node) findOperator() (err error) {
	if n.self, err = n.operatorOfKey(); err != nil {
		return err
	}
	if n.signer.Observing() {
		n.deps.Log.Error().Stringer("operator", n.self).
			Msg("no slashing protection record; following the chain without signing votes or proposals")
	}
	return nil
}

// openTables creates the stake tables, the verifier, the progress tracker and the metrics, which the other components
// depend on.
func (n *Node) openTables() (err error) {
	start := &n.deps.Start
	n.tables = epochs.NewTables(n.self, start.Params, start.Tables...)
	n.verifier = verify.New(verify.Config{Domain: start.Domain, Genesis: start.Genesis.Hash(), Params: start.Params,
		Committees: n.consensusTables(), Crypto: cmp.Or(n.deps.simulation.VerifierCrypto, n.deps.crypto()),
		Mascarpone: n.tables.Mascarpone})
	n.progress = progress.New(n.deps.Now)
	n.progress.Traces = traces.New(traces.Config{Settings: n.cfg.Traces, Self: n.self, Version: n.deps.Version,
		Checkpoints: func() []schema.L1Checkpoint { return n.l1Events.Latest().Checkpoints }, Now: n.deps.Now,
		Log: n.deps.Log})
	n.registry = prometheus.NewRegistry()
	n.registry.MustRegister(collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), build.Metric())
	n.registry.MustRegister(n.deps.Metrics...)
	n.registry.MustRegister(n.disk.Metrics()...)
	n.metrics, err = progress.NewMetrics(n.registry)
	return err
}

// openNetwork starts listening for other operators. No peer is served before Run.
func (n *Node) openNetwork() error {
	identity, err := p2p.LoadIdentity(filepath.Join(n.cfg.DataDir, "identity"))
	if err != nil {
		return err
	}
	n.admitted = p2p.NewCommittees(n.deps.Start.Domain, n.self)
	cfg := p2p.Config{
		Listen: n.cfg.P2P.Listen, Identity: identity, Domain: n.deps.Start.Domain, Operator: n.self, Name: n.cfg.Name,
		Signer: n.signer, Members: n.deps.peerCheck(n.admitted), Handler: n.receive,
		Topics: []p2p.Topic{{Name: consensus.TopicEvidence, MaxSize: 5120, Validate: n.receiveEvidence}},
		Now:    n.deps.Now, Log: n.deps.Log, Metrics: n.registry, Simulation: n.deps.simulation.Network,
		Uplink: int(n.cfg.P2P.UplinkMbit * 1e6 / 8), PortMapping: n.cfg.P2P.PortMapping,
		Timing: p2p.Timing{ViewTimeout: n.cfg.Consensus.ViewTimeout, L1Delay: n.cfg.Consensus.L1Delay},
		Gossip: n.receiveGossip,
	}
	n.network, err = p2p.New(cfg)
	return err
}

// receive forwards a network message to consensus. The indirection is needed because consensus is created after the
// network.
func (n *Node) receive(ctx context.Context, from types.Address, class p2p.Class, body []byte) error {
	if n.consensus == nil {
		return nil // The node is still fetching the state at a checkpoint.
	}
	return n.consensus.Receive(ctx, from, class, body)
}

func (n *Node) receiveEvidence(ctx context.Context, from types.Address, body []byte) error {
	if n.consensus == nil {
		return p2p.ErrIgnore
	}
	result := n.consensus.ReceiveEvidence(ctx, from, body)
	// The evidence store drops offenses beyond its limits, but those by this node's key must still stop it.
	if errors.Is(result, p2p.ErrIgnore) {
		if e, err := evidence.Decode(body); err == nil {
			n.guard.NoteEvidence(e)
		}
	}
	return result
}

// openBatches creates the local mempool, and the exchange that has a quorum store pending transactions in batches.
func (n *Node) openBatches() (err error) {
	limits := &n.cfg.Payload
	n.pool = proposer.NewPool(mempool.Limits{Bytes: limits.MempoolBytes, NamespaceBytes: limits.NamespaceBytes,
		TxBytes: n.txLimit()}, decidedIndex{n.disk})
	n.batches, err = n.newBatches(n.pool)
	return err
}

// openData creates the availability layer for payloads and shares, and the relay client.
func (n *Node) openData() (err error) {
	if n.relays, err = n.newRelayClient(n.tables); err != nil {
		return err
	}
	var relay availability.Relay // Stays a nil interface if there is no relay.
	if n.relays != nil {
		relay = n.relays
	}
	n.data, err = availability.New(availability.Config{Relay: relay, MaxPayload: n.deps.Start.Params.MaxPayload,
		Cores: runtime.GOMAXPROCS(0), Report: n.countRefusal, Reopen: n.reopenEpoch, DACommittee: n.daCommittee,
		SharesOnly: n.cfg.Storage.sharesOnly(), Link: n.network, Topology: dataTopology{n},
		IsRelayed: func(e types.Epoch, i types.OperatorIndex) bool {
			operator, known := n.tables.Operator(e, i)
			return known && n.network.IsRelayed(operator)
		},
		Rebuild: func(ctx context.Context, b *types.Block) { n.proposer.RebuildPayload(ctx, b) }},
		store.Unsynced{Store: n.disk}, dataFetcher{n.links(), n.connectedPeers, n.self})
	if err != nil {
		return err
	}
	n.network.Handle(protoData, func(ctx context.Context, _ p2p.Caller, b []byte) ([]byte, error) {
		return n.data.Serve(ctx, b)
	})
	n.network.Handle(protoRanges, func(ctx context.Context, _ p2p.Caller, b []byte) ([]byte, error) {
		return n.data.ServeRange(ctx, b)
	})
	n.serveHubData()
	return n.openPayloadReader()
}

func (n *Node) countRefusal(_ types.Epoch, _ types.OperatorIndex, r *availability.Refusal) {
	n.metrics.Refuse(string(r.Reason))
}

func (n *Node) openEpochs() (err error) {
	start := &n.deps.Start
	n.epochs, err = epochs.New(epochs.Config{
		Tables: n.tables, Genesis: start.Tables, Sockets: start.Sockets, Tip: n.tip.Slot.Epoch,
		Separator: start.Domain.Separator(), Params: start.Params, Window: start.Window, Keys: n.keys, L1: n.deps.L1,
		Disk: n.disk, Data: n.data, Relays: n.relays, Network: n.network, Admitted: n.admitted,
		Peers: n.connectedPeers, Verifier: n.verifier, Sign: n.signer.Sign, Dir: n.cfg.DataDir,
		Retry: n.cfg.Consensus.ViewTimeout, Refresh: n.cfg.P2P.Refresh, Now: n.deps.Now, Log: n.deps.Log,
		SetGossipTopics: n.network.SetGossipTopics, SquaringDelay: n.deps.simulation.SquaringDelay,
	})
	if err == nil {
		n.registry.MustRegister(n.epochs.Metrics()...)
	}
	return err
}

// openSoundness creates the collector of signatures which attest that a payload is available and correctly encoded.
func (n *Node) openSoundness() (err error) {
	n.soundness, err = soundness.New(soundness.Config{
		Self: n.self, Domain: n.deps.Start.Domain, Committees: n.tables, Crypto: n.deps.crypto(),
		Signer: durableSigner{n}, Store: n.disk, Network: soundnessNetwork{n.network, n.links()}, Log: n.deps.Log,
		Report: n.countRefusal, Reopen: n.reopenEpoch,
	})
	if err != nil {
		return err
	}
	n.network.Handle(protoSoundness, func(ctx context.Context, _ p2p.Caller, b []byte) ([]byte, error) {
		return n.soundness.Serve(ctx, b)
	})
	return nil
}

func (n *Node) openProposer() error {
	limit, err := n.payloadLimit()
	if err != nil {
		return err
	}
	buyer, seller, err := n.newBuyer()
	if err != nil {
		return err
	}
	timing := &n.cfg.Consensus
	n.proposer = proposer.New(proposer.Config{
		Self: n.self, Domain: n.deps.Start.Domain, Params: n.deps.Start.Params, Limit: limit,
		KnowsWindow:  func(parent types.Height) bool { return n.indexer.KnowsWindow(parent) },
		WindowStart:  func(e types.Epoch) types.Height { return n.indexer.WindowStart(e) },
		CompleteFrom: func() types.Height { return n.indexer.StaysCompleteFrom() },
		HoldsForHubs: func() bool { return n.viaHubs.Holds() },
		MinInterval:  timing.MinBlockInterval, ViewTimeout: timing.ViewTimeout, Tables: n.tables, Disk: n.disk,
		Data: n.data, Batches: n.batches, Pool: n.pool, Buyer: buyer, Wrap: n.deps.wrapComposer(), Network: n.network,
		Signer: n.signer, Silent: n.mustObserve, Progress: n.progress, Metrics: n.metrics, Now: n.deps.Now,
		Seller: seller, Log: n.deps.Log,
	})
	return nil
}

func (n *Node) openIndexer() (err error) {
	n.blocks = consensus.NewBlockFetcher(n.verifier, n.network, n.connectedPeers, n.metrics)
	if n.indexer, err = indexer.New(n.disk, n.data, n.soundness, n.tables, n.pool, n.batches.NoteDecided, n.progress,
		n.retain, n.deps.Log); err != nil {
		return err
	}
	n.indexer.RefetchBlock, n.indexer.IsLeaf, n.indexer.Params = n.blocks.Refetch, n.isLeafIn, n.deps.Start.Params
	n.indexer.HoldsShared, n.indexer.Term = n.holdsShared, n.term
	height, transactions, bytes := n.indexer.Position()
	n.progress.Restore(n.tip.Slot.Epoch, n.tip.Height, height, transactions, bytes)
	if delay := n.deps.simulation.BeforeIndex; delay != nil {
		n.indexer.BeforeIndex = delay
	}
	n.tables.EnterEra(n.tip.Slot.Epoch, n.tip.Slot.Era)
	if err := n.batches.EnterEpoch(n.term()); err != nil { // This needs the position of the indexer.
		return err
	}
	if err := n.indexer.NoteStart(n.deps.Now(), n.holdsTransactions()); err != nil {
		return err
	}
	if err := n.openHistory(); err != nil {
		return err
	}
	return n.registry.Register(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "espresso_store_unindexed_blocks",
		Help: "Upper bound on the older blocks that this node still has to download and index in the background.",
	}, func() float64 { return float64(n.indexer.Gaps().Size()) }))
}

// openL1Readers creates the L1 readers for protocol upgrades, the web page and the metrics.
func (n *Node) openL1Readers() error {
	n.joinUpgrades()
	n.l1Events = l1reader.NewEvents(n.deps.L1, n.self, n.deps.Log)
	eth, _ := n.deps.L1.(Ethereum) // Any other L1 leaves the account empty.
	n.account = l1reader.NewAccount(eth.Chain, eth.deployment, n.self, n.l1Events.Finalized, n.deps.Now, n.deps.Log)
	changes := func() (map[epochs.Change]int, error) { return n.epochs.Changes(n.progress.Epoch()) }
	n.operatorMetrics = l1reader.NewMetrics(n.deps.L1, n.self, changes, n.cfg.P2P.Refresh, n.deps.Log)
	return n.registry.Register(n.operatorMetrics)
}

func (n *Node) openConsensus() (err error) {
	timing := &n.cfg.Consensus
	checkRecord := n.deps.wrapRecordCheck(n.recovery.CheckRecord, n.doppelganger)
	n.consensus, err = consensus.New(consensus.Config{
		Machine: hotshot.Config{Operator: n.self, Genesis: n.deps.Start.Genesis, Params: n.deps.Start.Params,
			Newest:   build.NewestProtocol(n.deps.Start.Domain),
			Protocol: n.deps.Start.protocol(), HubsFrom: n.deps.Start.HubsFrom,
			Dialable: n.deps.Start.Tables[0].Dialable(), Committees: n.consensusTables(), Crypto: n.deps.crypto(),
			TauMs: uint64(timing.ViewTimeout.Milliseconds()), L1DelayMs: uint64(timing.L1Delay.Milliseconds()),
			TreeFrom: n.deps.TreeFrom, ExchangeUpTo: timing.exchangeUpTo(), HasOtherKey: n.membership.HasOtherKey},
		Domain: n.deps.Start.Domain, Tip: n.tip, ViewTimeout: timing.ViewTimeout, Signer: n.signer,
		Silent:       n.mustObserve,
		FallbackFile: n.cfg.fallbackFile(),
		CheckRecord:  checkRecord, Disk: n.disk, Evidence: n.evidence, Tables: n.tables, Epochs: n.epochs,
		Proposer: n.proposer, Data: n.data, Soundness: n.soundness, Batches: n.batches, Network: n.network,
		Peers: n.connectedPeers, Relays: n.relays, Doppelganger: n.doppelganger, Upgrade: n.upgrade,
		Verifier: n.verifier, Blocks: n.blocks, Decided: n.indexer.Wake, Progress: n.progress, Metrics: n.metrics,
		Gossip: n.publishGossip, Now: n.deps.Now, Log: n.deps.Log,
	})
	return err
}

// openResumption creates the service that signs the statement which restarts an expired light client.
func (n *Node) openResumption() error {
	source, _ := n.deps.L1.(resumption.Source)
	n.resumption = resumption.New(resumption.Config{
		Self: n.self, Params: n.deps.Start.Params, Window: n.deps.Start.Window, ApprovalFile: n.cfg.approvalFile(),
		Disk: n.disk, Sign: n.signer.Sign, L1: source, Finalized: n.electedGate.Finalized, Requester: n.network,
		Peers: n.connectedPeers, Hubs: n.tables.Hubs, Gather: n.gatherResume(), Log: n.deps.Log,
		FetchBlock: n.blocks.Refetch,
	})
	n.network.Handle(resumption.Protocol, func(ctx context.Context, _ p2p.Caller, b []byte) ([]byte, error) {
		return n.resumption.Serve(ctx, b)
	})
	return nil
}

// openAPI creates the API server and starts listening.
func (n *Node) openAPI() (err error) {
	v := n.newAPIView()
	if err := progress.RegisterStatus(n.registry, v.Status); err != nil {
		return err
	}
	limits := n.cfg.API.limits()
	limits.TxBytes = n.txLimit()
	backend := n.deps.wrapAPI(v)
	if n.server, err = api.New(backend, n.registry, n.deps.Log, n.deps.Now, limits); err != nil {
		return err
	}
	n.server.PaceHistory(n.network.ClientWriter)
	n.server.ExpectSoundness(n.soundness.Expects)
	n.server.ServeReservations(n.reservations)
	n.server.NameNamespaces(n.cfg.API.NamespaceNames)
	if n.cfg.API.EigenServices == "object" {
		n.server.ServeEigenServicesAsObject()
	}
	n.server.ServeFullCertificates(n.consensus.FullCheckpoints)
	n.server.Mount(espressoapi.Routes(backend, limits))
	n.server.Mount(n.deps.Routes)
	if err := n.openBlobs(v); err != nil {
		return err
	}
	if n.deps.Listen != nil {
		n.listener = n.deps.Listen()
	} else if n.listener, err = httpx.ListenTCP(n.cfg.API.Listen); err != nil {
		return fmt.Errorf("listen for the API on %s: %w; change api.listen, or stop the process that uses the port",
			n.cfg.API.Listen, err)
	}
	return nil
}
