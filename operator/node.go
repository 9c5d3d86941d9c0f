package operator

import (
	"context"
	"errors"
	"net"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/availability/soundness"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/cocoa/client"
	"github.com/espresso-avs/espresso/operator/consensus"
	"github.com/espresso-avs/espresso/operator/doppelganger"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/upgrade"
	"github.com/espresso-avs/espresso/slashing/cases"
)

// Node is a wired operator. New opens its disk and listens; Run works until its context ends. Its fields stand in the
// order in which New makes them: each part uses those above it.
type Node struct {
	cfg    Config
	deps   Dependencies
	signer Signer

	disk     *store.Store
	evidence *cases.Store
	tip      *types.Block // the newest decided one, at the start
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
	relays   *client.Client // nil: none
	data     *availability.Layer
	epochs   *epochs.Epochs

	soundness    *soundness.Collector
	doppelganger *doppelganger.Detector
	proposer     *proposer.Proposer
	blocks       *consensus.BlockFetcher
	indexer      *indexer
	upgrade      *upgrade.Coordinator
	releases     *releaseWatcher
	news         *newsReader
	account      *accountReader
	standing     *standing
	consensus    *consensus.Consensus

	listener net.Listener
	server   *api.Server
}

// New wires a node: stores first, then who talks, then who decides.
func New(cfg Config, out Dependencies) (_ *Node, err error) {
	n := &Node{cfg: cfg, deps: out, signer: out.Keeper, keys: epochs.NewKeyCache()}
	for _, open := range []func() error{
		n.openStores, n.findOperator, n.openTables, n.openNetwork, n.openBatches, n.openData, n.openEpochs,
		n.openSoundness, n.openProposer, n.openIndexer, n.openL1Readers, n.openConsensus, n.openAPI,
	} {
		if err := open(); err != nil {
			return nil, errors.Join(err, n.close())
		}
	}
	return n, nil
}

// Run works until ctx ends; then everything is closed. Any other error means: stop, look, keep the disk.
func (n *Node) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, run := range []func(context.Context) error{
		n.network.Run, n.serveAPI, n.consensus.Run, n.batches.Run, n.soundness.Run, n.indexer.run,
		n.doppelganger.Run, n.recoverRecord, n.followL1, n.releases.run, n.news.run, n.standing.run, n.account.run,
		n.progress.Traces.Run, n.disk.RunVerifier, n.repairStore,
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
	return errors.Join(err, n.close())
}

func (n *Node) serveAPI(ctx context.Context) error { return n.server.Serve(ctx, n.listener) }

// API is where the API listens.
func (n *Node) API() string { return n.listener.Addr().String() }

// Socket is where the network listens, in the form that the stake table holds.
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

// close lets go of what was opened, in reverse.
func (n *Node) close() error {
	var errs []error
	if n.listener != nil {
		if err := n.listener.Close(); !errors.Is(err, net.ErrClosed) {
			errs = append(errs, err)
		}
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
