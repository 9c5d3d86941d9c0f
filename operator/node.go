package operator

import (
	"context"
	"errors"
	"net"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/availability/soundness"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/cocoa/client"
	"github.com/espresso-avs/espresso/operator/consensus"
	"github.com/espresso-avs/espresso/operator/decryption"
	"github.com/espresso-avs/espresso/operator/doppelganger"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/admission"
	"github.com/espresso-avs/espresso/operator/internal/blobs"
	"github.com/espresso-avs/espresso/operator/internal/fairorder"
	"github.com/espresso-avs/espresso/operator/internal/history"
	"github.com/espresso-avs/espresso/operator/internal/indexer"
	"github.com/espresso-avs/espresso/operator/internal/keyguard"
	"github.com/espresso-avs/espresso/operator/internal/l1reader"
	"github.com/espresso-avs/espresso/operator/internal/membership"
	"github.com/espresso-avs/espresso/operator/internal/recovery"
	"github.com/espresso-avs/espresso/operator/internal/reservations"
	"github.com/espresso-avs/espresso/operator/internal/resumption"
	"github.com/espresso-avs/espresso/operator/internal/viahubs"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/upgrade"
	"github.com/espresso-avs/espresso/slashing/cases"
)

// Node is an operator's node. Its fields are listed in the order in which New creates them. Most components only use
// those above them. These use a later one, through a function that is only called once that exists:
//
//   - the traces read checkpoints from l1Events;
//   - the network delivers messages to consensus, and evidence to the guard;
//   - the data layer has the proposer rebuild payloads;
//   - the proposer asks recovery whether the node may sign, and the indexer whether it knows the latest blocks;
//   - the proposer resends no transactions while viaHubs holds some;
//   - recovery reads the epoch from consensus, and delivers events to it;
//   - a hub passes the transactions of its leaves to admission;
//   - the indexer reports to fairOrder, and asks history which payloads to retain;
//   - the API's view reads the health of blobs.
type Node struct {
	cfg    Config
	deps   Dependencies
	signer Signer

	retain   store.Retention
	promised uint64 // The number of L1 blocks for which every operator retains data.
	disk     *store.Store
	evidence *cases.Store
	tip      *types.Block // The newest decided block at startup.
	keys     *epochs.KeyCache
	self     types.Address

	tables   *epochs.Tables
	verifier *verify.Verifier
	registry *prometheus.Registry
	metrics  *progress.Metrics
	progress *progress.Progress

	network  *p2p.Network
	admitted *p2p.Committees
	pool     *proposer.Pool
	batches  *batches.Exchange
	relays   *client.Client // Nil if no relay is configured.
	data     *availability.Layer
	// readPayload returns the payload of a decided block for the API.
	readPayload func(context.Context, *types.Block) (*availability.Data, error)
	epochs      *epochs.Epochs

	guard           *keyguard.Guard
	soundness       *soundness.Collector
	vouchers        *vouchers.Payee // Nil if the node sells neither space to builders nor reservations.
	proposer        *proposer.Proposer
	decryption      *decryption.Service
	blocks          *consensus.BlockFetcher
	indexer         *indexer.Indexer
	history         *history.Keeper
	archive         *history.Archive
	fairOrder       *fairorder.Service
	electedGate     *l1reader.ElectedGate
	upgrade         *upgrade.Coordinator
	releases        *l1reader.Releases
	l1Events        *l1reader.Events
	account         *l1reader.Account
	operatorMetrics *l1reader.Metrics
	membership      *membership.Tracker
	recovery        *recovery.Service
	doppelganger    *doppelganger.Detector
	consensus       *consensus.Consensus
	halted          atomic.Bool // Set once a commit on another branch has stopped consensus.

	reservations *reservations.Book // Nil if the node offers no reservations.
	viaHubs      *viahubs.Service
	admission    *admission.Gate
	resumption   *resumption.Service
	// overdueBatches counts the overdue batches of viaHubs.
	overdueBatches prometheus.Counter

	server   *api.Server
	blobs    *blobs.Service
	blobScan *blobs.Scan
	listener net.Listener
}

// New opens the node's stores, creates its components and starts listening. The node serves nothing until Run is
// called.
func New(cfg Config, deps Dependencies) (_ *Node, err error) {
	n := &Node{cfg: cfg, deps: deps, signer: deps.Keeper, keys: epochs.NewKeyCache()}
	for _, open := range []func() error{
		n.deps.wrapKeyCheck(n.checkStop), n.chooseRetention, n.openStores, n.findOperator, n.openTables, n.openNetwork,
		n.openBatches, n.openData, n.openEpochs, n.openGuard, n.openSoundness, n.openProposer, n.openDecryption,
		n.openIndexer, n.openFairOrder, n.openL1Readers, n.openMembership, n.openRecovery, n.openConsensus,
		n.openReservations, n.openViaHubs, n.openAdmission, n.openResumption, n.openAPI,
	} {
		if err := open(); err != nil {
			return nil, errors.Join(err, n.close())
		}
	}
	return n, nil
}

// Run runs the node until ctx ends, and then closes it and returns nil. An error means that the node cannot continue.
// The operator should then investigate without deleting the data directory.
func (n *Node) Run(ctx context.Context) error {
	ctx, stopWatch := diskwatch.Start(ctx, n.deps.Log, n.cfg.directories()...)
	defer stopWatch()
	n.pruneIfDiskIsLow(ctx)
	group, ctx := errgroup.WithContext(ctx)
	if remote, ok := n.signer.(waitingSigner); ok {
		context.AfterFunc(ctx, remote.StopWaiting) // An offline signer must not keep the node from exiting.
	}
	for _, run := range []func(context.Context) error{
		n.network.Run, n.serveAPI, n.runConsensus, n.batches.Run, n.soundness.Run, n.runIndexer,
		n.doppelganger.Run, n.followL1, n.releases.Run, n.l1Events.Run, n.operatorMetrics.Run,
		n.account.Run, n.pruneBlocks, n.checkStartCheckpoint, n.membership.Run, n.blobs.Run,
		n.progress.Traces.Run, n.disk.RunVerifier, n.history.Repair, n.history.TrimPayloads, n.fairOrder.Run,
		n.decryption.Run, n.deps.wrapKeyWatch(n.guard.Run), n.watchOwnSlashes, n.membership.WatchQuorum, n.blobScan.Run,
		n.viaHubs.Run, n.announceOverdue, n.recovery.Run, n.followDraws,
	} {
		group.Go(func() error { return run(ctx) })
	}
	for _, run := range []func(context.Context, func(context.Context, hotshot.Event) error) error{
		n.proposer.Run, n.epochs.Run, n.upgrade.Run,
	} {
		group.Go(func() error { return run(ctx, n.consensus.Deliver) })
	}
	err := group.Wait()
	if errors.Is(err, context.Canceled) {
		err = nil
	}
	if hook := n.deps.simulation.BeforeClose; hook != nil {
		hook()
	}
	return errors.Join(err, n.close())
}

func (n *Node) serveAPI(ctx context.Context) error { return n.server.Serve(ctx, n.listener) }

// API returns the address that the API listens on.
func (n *Node) API() string { return n.listener.Addr().String() }

// Socket returns the peer-to-peer address in the format of the stake table.
func (n *Node) Socket() string { return n.network.Socket() }

func (n *Node) connectedPeers() []types.Address {
	var out []types.Address
	for _, p := range n.network.Peers() {
		if p.Connected {
			out = append(out, p.Operator)
		}
	}
	return out
}

// close releases the node's resources in reverse order of creation.
func (n *Node) close() error {
	var errs []error
	if n.listener != nil {
		if err := n.listener.Close(); !errors.Is(err, net.ErrClosed) {
			errs = append(errs, err)
		}
	}
	if n.vouchers != nil {
		errs = append(errs, n.vouchers.Close())
	}
	if n.network != nil {
		errs = append(errs, n.network.Close())
	}
	if n.evidence != nil {
		errs = append(errs, n.evidence.Close())
	}
	if n.disk != nil {
		errs = append(errs, n.disk.Close())
	}
	return errors.Join(errs...)
}
