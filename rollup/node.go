package rollup

import (
	"context"
	"crypto/ecdsa"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"sort"
	"sync/atomic"
	"time"

	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evmnode"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// Sources are what a node reads.
type Sources struct {
	Nodes    *client.Client
	Verifier *client.Verifier
	Ethereum *Ethereum
	Poster   Poster            // nil: others post the sequencer's checkpoints
	Key      *ecdsa.PrivateKey // of a submitter whom the genesis names; nil: there are none, or there is a Gateway
	Gateway  *ethclient.Client // the node of one who may write into the namespace; nil: this one may
	Log      zerolog.Logger
}

// Node is a rollup's node. Open it, then let it Run.
type Node struct {
	genesis *Genesis
	from    Sources
	chain   *evmnode.Node
	monitor *monitor
	sides   []side        // the rollup itself, then its partners
	passed  atomic.Uint64 // the sequencer's blocks up to this height are derived
	told    time.Time     // when the log last said how far this is
}

// Open opens the chain in the data directory, or begins it, and those of its partners.
func Open(cfg Config, genesis *Genesis, from Sources) (*Node, error) {
	if err := compareParameters(cfg.DataDir, genesis); err != nil {
		return nil, fmt.Errorf("rollup in %s: %w", filepath.Clean(cfg.DataDir), err)
	}
	n := &Node{genesis: genesis, from: from}
	for i, g := range append([]*Genesis{genesis}, genesis.Partners...) {
		chain, err := openChain(cfg, chainName(i, g), g)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("rollup in %s: %w", filepath.Clean(cfg.DataDir), err), n.close())
		}
		n.sides = append(n.sides, side{g, chain})
	}
	n.chain = n.sides[0].chain
	if err := n.checkSyncFinished(); err != nil {
		return nil, errors.Join(err, n.close())
	}
	n.passed.Store(n.loadPassed())
	if from.Ethereum != nil {
		if err := from.Ethereum.attach(n.chain.ChainDb()); err != nil {
			return nil, errors.Join(fmt.Errorf("rollup in %s: %w", filepath.Clean(cfg.DataDir), err), n.close())
		}
	}
	if err := errors.Join(storeParameters(cfg.DataDir, genesis), n.align(), n.offerAPIs()); err != nil {
		return nil, errors.Join(err, n.close())
	}
	return n, nil
}

func (n *Node) close() (err error) {
	for _, s := range n.sides {
		err = errors.Join(err, s.chain.Close())
	}
	return err
}

// Run derives, submits and answers on the listener until ctx ends. Then the chain is closed.
func (n *Node) Run(ctx context.Context, listener net.Listener) error {
	n.chain.Server.Serve(listener)
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return n.follow(ctx) })
	group.Go(func() error {
		s := submitter{pool: n.chain.TxPool(), chain: n.chain.BlockChain(), nodes: n.from.Nodes,
			namespace: n.genesis.Terms.Namespace, key: n.from.Key, gateway: n.from.Gateway, log: n.from.Log}
		return s.run(ctx)
	})
	group.Go(func() error { return n.from.Ethereum.Run(ctx) })
	group.Go(func() error { return n.watch(ctx) })
	if n.from.Poster != nil && n.genesis.Terms.Silence > 0 {
		s := standby{silence: n.genesis.Terms.Silence, l1: n.from.Ethereum, post: n.from.Poster, log: n.from.Log}
		group.Go(func() error { return s.run(ctx) })
	}
	return errors.Join(group.Wait(), n.close())
}

// follow derives from where the chain ends: from the sequencer, and from Ethereum alone while the sequencer is silent.
func (n *Node) follow(ctx context.Context) error {
	for {
		err := n.outlast(ctx)
		if err == nil {
			err = n.followSequencer(ctx)
		}
		if !errors.Is(err, errSilence) {
			return err
		}
	}
}

// followSequencer ends with errSilence when one is due.
func (n *Node) followSequencer(ctx context.Context) error {
	pipelines := n.pipelines()
	first, err := pipelines[0].First()
	if err != nil {
		return err
	}
	n.from.Log.Info().Stringer("block", n.chain.BlockChain().CurrentBlock().Number).Uint64("from_height",
		uint64(first)).Msg("rollup node follows the sequencer")
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	go n.listen(ctx, stop)
	err = followAll(ctx, n.from, first, n.namespaces(), func(all []*client.Namespace) error {
		n.pass(uint64(all[0].Height) - 1)
		if _, due, err := n.silence(); err != nil || due {
			return errors.Join(err, errSilence)
		}
		var next []*derive.Attributes
		for i, b := range all {
			attributes, err := pipelines[i].Next(ctx, b)
			if err != nil {
				return err
			}
			if attributes != nil {
				next = append(next, attributes)
			}
		}
		if err := n.extend(ctx, next); err != nil {
			return err
		}
		n.pass(uint64(all[0].Height))
		return nil
	})
	if errors.Is(context.Cause(ctx), errSilence) {
		return errSilence
	}
	return err
}

// extend makes the next block of every side; no attributes: none is due.
func (n *Node) extend(ctx context.Context, next []*derive.Attributes) error {
	if len(next) == 0 {
		return nil
	}
	blocks, err := n.build(ctx, next)
	if err != nil {
		return err
	}
	for i, s := range n.sides {
		if _, err := s.chain.BlockChain().InsertChain(gethtypes.Blocks{blocks[i]}); err != nil {
			return fmt.Errorf("insert block %d of chain %d: %w", blocks[i].Number(), s.genesis.chainID(), err)
		}
	}
	a, block := next[0], blocks[0]
	n.chain.BlockChain().SetSafe(block.Header())
	final, err := n.finalHeight()
	if err != nil {
		return err
	}
	if err := n.finalize(final); err != nil {
		return err
	}
	if time.Since(n.told) > 10*time.Second {
		n.told = time.Now()
		n.from.Log.Info().Uint64("block", block.NumberU64()).Uint64("height", uint64(a.Cursor.Height)).
			Stringer("behind", time.Since(time.Unix(int64(a.Time), 0)).Truncate(time.Second)).Msg("derived")
	}
	return nil
}

// finalize marks the last block as finalized that only contains sequencer blocks up to a checkpoint.
//
// It syncs the partners' databases first. If a crash left a partner behind the finalized block, align would have to
// roll that block back, and the node could not start again.
func (n *Node) finalize(checkpoint types.Height) error {
	chain := n.chain.BlockChain()
	final := uint64(0)
	if last := chain.CurrentFinalBlock(); last != nil {
		final = last.Number.Uint64()
	}
	above := sort.Search(int(chain.CurrentBlock().Number.Uint64()-final), func(i int) bool {
		at, err := derive.CursorOf(chain.GetHeaderByNumber(final + 1 + uint64(i)))
		return err != nil || at.Height > checkpoint
	})
	if above <= 0 {
		return nil
	}
	for _, s := range n.sides[1:] {
		if err := s.chain.ChainDb().SyncKeyValue(); err != nil {
			return fmt.Errorf("sync the database of chain %d: %w", s.genesis.chainID(), err)
		}
	}
	chain.SetFinalized(chain.GetHeaderByNumber(final + uint64(above)))
	return nil
}
