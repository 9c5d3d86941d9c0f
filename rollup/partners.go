package rollup

import (
	"context"
	"errors"
	"fmt"

	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evmnode"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// side is a rollup that a node derives: its own, or a partner.
type side struct {
	genesis *Genesis
	chain   *evmnode.Node
}

// align takes back what one side has and another one does not: a node may have ended between two of them.
func (n *Node) align() error {
	lowest := n.chain.BlockChain().CurrentBlock().Number.Uint64()
	for _, s := range n.sides[1:] {
		lowest = min(lowest, s.chain.BlockChain().CurrentBlock().Number.Uint64())
	}
	return n.setHead(lowest)
}

// errFinalized stops a node that would otherwise change blocks that it has reported as finalized.
var errFinalized = errors.New("cannot roll back a finalized block")

// setHead rolls back the blocks after a number on every side. It returns errFinalized if one of them is finalized.
func (n *Node) setHead(number uint64) error {
	if final := n.chain.BlockChain().CurrentFinalBlock(); final != nil && final.Number.Uint64() > number {
		return fmt.Errorf("%w: the chain would have to return to block %d, but block %d is finalized; the data "+
			"directory is incomplete or contradicts Ethereum: check the endpoints under l1_rpc, then derive the "+
			"rollup again in a new data directory", errFinalized, number, final.Number)
	}
	for _, s := range n.sides {
		if s.chain.BlockChain().CurrentBlock().Number.Uint64() == number {
			continue
		}
		if err := s.chain.BlockChain().SetHead(number); err != nil {
			return fmt.Errorf("take back blocks of chain %d behind %d: %w", s.genesis.chainID(), number, err)
		}
	}
	return nil
}

// pipelines go on behind the newest block, one for each side.
func (n *Node) pipelines() (out []*derive.Pipeline) {
	for _, s := range n.sides {
		out = append(out, derive.New(s.genesis.Terms.Rules, s.chain.BlockChain(), n.from.Ethereum.inboxOf(s.genesis)))
	}
	return out
}

func (n *Node) namespaces() (out []types.NamespaceID) {
	for _, s := range n.sides {
		out = append(out, s.genesis.Terms.Namespace)
	}
	return out
}

// build executes the next block of every side.
func (n *Node) build(ctx context.Context, next []*derive.Attributes) ([]*gethtypes.Block, error) {
	if len(next) != len(n.sides) {
		return nil, derive.ErrApart
	}
	var sides []derive.Side
	for i, s := range n.sides {
		sides = append(sides, derive.Side{Chain: s.chain.BlockChain(), Attributes: next[i]})
	}
	return derive.BuildTogether(ctx, sides)
}

// ahead is how many sequencer blocks a partner's stream may be before the node's own.
const ahead = 64

// followAll delivers every sequencer block from a height on once it is known what it holds for each of the namespaces.
func followAll(ctx context.Context, from Sources, first types.Height, namespaces []types.NamespaceID,
	deliver func([]*client.Namespace) error) error {
	group, ctx := errgroup.WithContext(ctx)
	queues := make([]chan *client.Namespace, len(namespaces))
	for i, id := range namespaces[1:] {
		queue := make(chan *client.Namespace, ahead)
		queues[i+1] = queue
		group.Go(func() error {
			return from.Nodes.Follow(ctx, from.Verifier, first, id, func(b *client.Namespace) error {
				select {
				case queue <- b:
					return nil
				case <-ctx.Done():
					return ctx.Err()
				}
			})
		})
	}
	group.Go(func() error {
		return from.Nodes.Follow(ctx, from.Verifier, first, namespaces[0], func(b *client.Namespace) error {
			all := []*client.Namespace{b}
			for _, queue := range queues[1:] {
				select {
				case other := <-queue:
					all = append(all, other)
				case <-ctx.Done():
					return ctx.Err()
				}
			}
			return deliver(all)
		})
	})
	return group.Wait()
}
