package rollup

import (
	"context"
	"crypto/ecdsa"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"sync/atomic"

	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/internal/eth/evmnode"
)

// Sources are the services that a node uses.
type Sources struct {
	Nodes    *client.Client
	Verifier *client.Verifier
	Ethereum *Ethereum
	Poster   Poster            // nil: the node does not post checkpoints
	Key      *ecdsa.PrivateKey // signs batches; nil if anyone may submit them, or if Gateway is set
	Gateway  *ethclient.Client // a node that may submit batches; nil if this node submits directly
	Log      zerolog.Logger
}

// Node is a rollup node. Create it with Open, and then call Run.
type Node struct {
	*deriver
	genesis *Genesis
	from    Sources
	chain   *evmnode.Node // the chain of the node's own rollup
	monitor *monitor
	wanted  atomic.Uint64 // the sequencer block that is being downloaded; 0 before the first download
	sides   []side        // the rollup itself, then its partner rollups
	seller  *soldNode     // nil unless the rollup sells sequencing rights

	diskFails atomic.Pointer[func() bool] // nil until Run is called
}

// side is the go-ethereum instance of one chain that the node derives: its own rollup, or a partner rollup that
// exchanges ETH with it.
type side struct {
	genesis *Genesis
	chain   *evmnode.Node
}

// Open opens or creates the chains of the rollup and its partners in the data directory. It returns an error if the
// directory was created with a different genesis.
func Open(cfg Config, genesis *Genesis, from Sources) (*Node, error) {
	n := &Node{genesis: genesis, from: from}
	if err := n.open(cfg); err != nil {
		return nil, errors.Join(fmt.Errorf("rollup in %s: %w", filepath.Clean(cfg.DataDir), err), n.close())
	}
	return n, nil
}

func (n *Node) open(cfg Config) (err error) {
	if err := compareParameters(cfg.DataDir, n.genesis); err != nil {
		return err
	}
	var chains []derivedChain
	for i, g := range n.genesis.withPartners() {
		chain, err := openChain(cfg, chainName(i, g), g, n.admit)
		if err != nil {
			return err
		}
		n.sides = append(n.sides, side{g, chain})
		chains = append(chains, derivedChain{BlockChain: chain.BlockChain(), genesis: g, db: chain.ChainDb()})
	}
	n.chain = n.sides[0].chain
	if err := n.checkSyncFinished(); err != nil {
		return err
	}
	if n.deriver, err = newDeriver(chains, n.from.Ethereum, n.from.Log); err != nil {
		return err
	}
	return errors.Join(storeParameters(cfg.DataDir, n.genesis), n.offerAPIs(), n.openSold(&cfg))
}

var errDisk = errors.New("this node cannot process transactions, because its disk has stalled or fails; use another " +
	"node")

// admit returns an error if the node must reject new transactions.
func (n *Node) admit() error {
	if fails := n.diskFails.Load(); fails != nil && (*fails)() {
		return errDisk
	}
	return nil
}

func (n *Node) close() error {
	err := n.seller.close()
	for _, s := range n.sides {
		err = errors.Join(err, s.chain.Close())
	}
	return err
}

// Run derives blocks, submits transactions and serves JSON-RPC on the listener, until ctx ends or derivation fails. It
// then closes the chains.
func (n *Node) Run(ctx context.Context, listener net.Listener) error {
	n.monitor.start()
	group, ctx := errgroup.WithContext(ctx)
	n.diskFails.Store(new(func() bool { return diskwatch.Check(ctx) != nil }))
	n.chain.Server.Serve(listener)
	group.Go(func() error { return n.follow(ctx) })
	group.Go(func() error { return n.newSubmitter().run(ctx) })
	group.Go(func() error { return n.from.Ethereum.Run(ctx) })
	group.Go(func() error { return n.watch(ctx) })
	group.Go(func() error { return n.watchArchives(ctx) })
	group.Go(func() error { return n.seller.run(ctx) })
	if n.from.Poster != nil && n.genesis.Terms.Silence > 0 {
		s := standby{threshold: n.genesis.Terms.Silence, l1: n.from.Ethereum, post: n.from.Poster, log: n.from.Log}
		group.Go(func() error { return s.run(ctx) })
	}
	return errors.Join(group.Wait(), n.close())
}
