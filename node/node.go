package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common/lru"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/health/retention"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/espressoapi"
	"github.com/espresso-avs/espresso/operator/explorer"
)

// Trust is the node's trust anchor. All other data is verified against it.
type Trust struct {
	Domain types.Domain
	Params types.Params
	Table  *committee.Committee // the genesis stake table
	// Checkpoint is the latest finalized checkpoint on Ethereum. If it is set, a new node can start there, and every
	// earlier block that the node fetches must be one of its ancestors.
	Checkpoint *client.Anchor
}

// Dependencies are the resources that the caller provides to a node.
type Dependencies struct {
	Trust   Trust
	Archive archive.Archive // the caller must close it
	Version string
	Now     func() time.Time
	Log     zerolog.Logger
	// Events returns, without blocking, the finality proofs that were recently posted to Ethereum, for the explorer
	// page. It is nil if the node has no Ethereum endpoint.
	Events func() explorer.News
	Routes []api.Route // extra routes, which the node serves along with its own
}

// Node is a full node. Create it with New, and call Run once.
type Node struct {
	follower *follower
	view     *view
	server   *api.Server
}

// New creates a node without contacting any source. It fails if deps.Trust.Table is not the genesis table.
func New(cfg Config, deps Dependencies) (*Node, error) {
	if deps.Trust.Table.Epoch() != 0 {
		return nil, fmt.Errorf("the stake table is for epoch %d, but a full node needs the genesis table (epoch 0)",
			deps.Trust.Table.Epoch())
	}
	if len(cfg.Operators) == 0 {
		return nil, errors.New("no node URL was given")
	}
	tables := newStakeTables(deps.Trust, deps.Archive)
	selected := cfg.Keep
	cfg.Keep = selected.withBlobHistory()
	f := &follower{archive: deps.Archive, blockVerifier: client.NewFollower(tables.chain), domain: deps.Trust.Domain,
		params: deps.Trust.Params, keep: cfg.Keep, log: deps.Log, now: deps.Now, updated: make(chan struct{}, 1),
		prunedRetry: backoff.New(pollInterval/10, maxBackoff)}
	f.start, f.startReason = startHeight(&cfg, &deps)
	for _, url := range cfg.Operators {
		s, err := newSource(url, f.domain, deps.Log)
		if err != nil {
			return nil, err
		}
		f.sources = append(f.sources, s)
	}
	f.view = &view{archive: deps.Archive, keep: selected, tables: tables, relay: newRelay(), proofs: newProver(),
		network: f.network, pruneStall: &f.pruneStall, verified: newVerifiedSet(),
		blocks: lru.NewCache[types.Height, *types.Block](recentBlocks), changed: make(chan struct{}),
		identity: api.Status{Name: cfg.Name, Version: deps.Version, Domain: deps.Trust.Domain,
			Params: deps.Trust.Params}}
	f.view.sources = failover.Of(failover.Options{Skip: failover.DefaultSkip}, f.sources, nil)
	f.view.blobSources = failover.Of(failover.Options{Skip: failover.DefaultSkip}, f.sources, nil)
	if cfg.Keep.Blobs {
		store, ok := deps.Archive.(archive.Blobs)
		if !ok {
			return nil, errors.New("keep.blobs: this kind of archive cannot store blobs")
		}
		f.view.blobs = &blobArchiver{view: f.view, store: store, log: deps.Log, now: deps.Now}
	}
	f.view.dealings = newDealings(f.view)
	f.view.inventory = newInventory(f.view, deps.Log, deps.Now)
	f.view.progress = health.NewProgress(deps.Now)
	registry := prometheus.NewRegistry()
	registry.MustRegister(health.Gauge(f.view.healthy), retention.MissingBlocks(f.view.missingBlocks))
	if disk, ok := deps.Archive.(*archive.Disk); ok {
		f.view.disk, f.repairs.disk = disk, disk
		registry.MustRegister(disk.Metrics()...)
	}
	f.view.events = deps.Events
	server, err := f.view.newServer(&cfg.API, &deps, registry)
	if err != nil {
		return nil, err
	}
	return &Node{follower: f, view: f.view, server: server}, nil
}

func (v *view) newServer(cfg *API, deps *Dependencies, registry *prometheus.Registry) (*api.Server, error) {
	limits := cfg.limits()
	// No operator accepts more, so even a busy node can tell a client not to retry.
	limits.TxBytes = batch.MaxBytes - payload.PrefixSize
	server, err := api.New(v, registry, deps.Log, deps.Now, limits)
	if err != nil {
		return nil, err
	}
	server.ServeBlobs(v)
	server.NameNamespaces(cfg.NamespaceNames)
	if cfg.EigenServices == "object" {
		server.ServeEigenServicesAsObject()
	}
	server.Mount(espressoapi.Routes(v, limits))
	server.Mount(deps.Routes)
	server.Wrap(v.relay.announce)
	server.Wrap(v.awaitFirst)
	return server, nil
}

// Run syncs the chain and serves the API until ctx ends, and then closes the listener. Until the first block is stored,
// the API responds with 503 and the reason.
func (n *Node) Run(ctx context.Context, listener net.Listener) error {
	defer func() { _ = listener.Close() }() // the server may have closed it
	if err := n.follower.reload(ctx); errors.Is(err, archive.ErrUnavailable) {
		n.view.unwritable.Store(true) // syncing retries the database, and the health check fails meanwhile
	} else if err != nil && ctx.Err() == nil {
		return n.follower.startError(err)
	} else if err != nil {
		return nil // The node was stopped while it started.
	}
	var background sync.WaitGroup
	defer background.Wait()
	all, ctx := errgroup.WithContext(ctx)
	n.follower.verifier = client.NewVerifier(n.follower.domain, func(e types.Epoch) (*committee.Committee, error) {
		return n.view.tables.get(ctx, e)
	})
	if n.view.keep.Blocks == 0 {
		background.Go(func() { n.view.inventory.run(ctx) })
		background.Go(func() { n.follower.fillGaps(ctx) })
	}
	if n.view.disk != nil {
		all.Go(func() error { return n.view.disk.RunVerifier(ctx) })
	} else {
		all.Go(func() error { return n.follower.watchDatabase(ctx) })
	}
	for _, s := range n.follower.sources {
		background.Go(func() { s.watch(ctx, n.follower.domain, n.follower.wake) })
		background.Go(func() { n.view.relayEvidence(ctx, s) })
	}
	background.Go(func() { n.follower.backfillDealings(ctx) })
	if n.view.blobs != nil {
		background.Go(func() { n.view.blobs.run(ctx) })
	}
	all.Go(func() error { return n.follower.run(ctx) })
	all.Go(func() error { return n.server.Serve(ctx, listener) })
	if err := all.Wait(); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}
