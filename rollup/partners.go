package rollup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evmnode"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// loadPartners reads the genesis files of all partners. Nodes of each of them derive the same rollups.
func (g *Genesis) loadPartners(dir string) error {
	for _, p := range g.Terms.Partners {
		raw, err := os.ReadFile(filepath.Join(dir, p.Genesis))
		if err != nil {
			return fmt.Errorf("partner %d: %w", p.ChainID, err)
		}
		partner, err := ParseGenesis(raw)
		if err == nil {
			err = g.checkPartner(p, partner)
		}
		if err != nil {
			return fmt.Errorf("partner %d, %s: %w", p.ChainID, p.Genesis, err)
		}
		g.Partners = append(g.Partners, partner)
	}
	return nil
}

// checkPartner refuses rollups whose blocks would not stand beside each other.
func (g *Genesis) checkPartner(named Partner, p *Genesis) error {
	switch {
	case p.chainID() != named.ChainID || p.Terms.Contract != named.Contract || named.Contract == (common.Address{}):
		return fmt.Errorf("it is chain %d with the contract %s, want %d and %s", p.chainID(), p.Terms.Contract,
			named.ChainID, named.Contract)
	case !slices.Equal(g.group(), p.group()):
		return fmt.Errorf("it and its partners are the chains %d, here they are %d: all must name one another",
			p.group(), g.group())
	case !bytes.Equal(g.Ethereum.ExtraData, p.Ethereum.ExtraData) || g.Ethereum.Timestamp != p.Ethereum.Timestamp:
		return errors.New("extraData or timestamp differ: partners begin at the same place")
	case g.Terms.Silence != p.Terms.Silence || g.Terms.L1Chain != p.Terms.L1Chain:
		return errors.New("silence or l1_chain differ: partners make the same blocks")
	case g.Terms.Namespace == p.Terms.Namespace:
		return fmt.Errorf("both read namespace %d", g.Terms.Namespace)
	}
	return nil
}

func (g *Genesis) chainID() uint64 { return g.Ethereum.Config.ChainID.Uint64() }

// group is the rollup with its partners, by chain id.
func (g *Genesis) group() []uint64 {
	out := []uint64{g.chainID()}
	for _, p := range g.Terms.Partners {
		out = append(out, p.ChainID)
	}
	slices.Sort(out)
	return out
}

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
