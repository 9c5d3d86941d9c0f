// Package l1 starts a client's verification at the latest checkpoint on Ethereum (docs/operators/syncing.md). It is
// separate from package client, so that programs which trust a stake table file do not depend on an Ethereum client.
package l1

import (
	"context"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
)

// Checkpoint is the latest finalized checkpoint of a network. Before the first checkpoint, it is the genesis block.
type Checkpoint struct {
	Domain types.Domain
	Params types.Params
	Anchor client.Anchor
	// Expired is set if the checkpoint is so old that the stake which signed it may no longer be slashable.
	Expired bool
}

// Chain returns a new client.Chain that trusts the checkpoint.
func (c *Checkpoint) Chain() *client.Chain { return client.NewChainAt(c.Domain, c.Params, c.Anchor) }

// Verifier returns a new verifier that trusts the checkpoint.
func (c *Checkpoint) Verifier() *client.Verifier { return client.NewFollower(c.Chain()) }

// Read reads the latest finalized checkpoint of a deployment. The verifiers that are made from it use ethereum to look
// up the commitments to old stake tables, so it must stay open.
func Read(ctx context.Context, ethereum *chain.Chain, d *deployment.Deployment) (*Checkpoint, error) {
	a, err := registry.LatestAnchor(ctx, ethereum, d)
	if err != nil {
		return nil, err
	}
	return newCheckpoint(a, d, func(ctx context.Context, e types.Epoch) (types.Hash, error) {
		return registry.TableCommitment(ctx, ethereum, d, e)
	}), nil
}

// Dial is like Read for a deployment file and Ethereum JSON-RPC URLs. If there are several URLs, a majority of them
// must agree. It leaves no connection open, and connects again if the commitment to an old stake table is needed.
func Dial(ctx context.Context, deploymentFile string, rpcURLs ...string) (*Checkpoint, error) {
	d, err := deployment.Load(deploymentFile)
	if err != nil {
		return nil, err
	}
	ethereum, err := chain.New(chain.Config{URLs: rpcURLs, ChainID: d.ChainID})
	if err != nil {
		return nil, err
	}
	defer ethereum.Close()
	a, err := registry.LatestAnchor(ctx, ethereum, d)
	if err != nil {
		return nil, err
	}
	return FromAnchor(a, d, rpcURLs...), nil
}

// FromAnchor is like Dial for a checkpoint that the caller has already read from Ethereum. It makes no request.
func FromAnchor(a *registry.Anchor, d *deployment.Deployment, rpcURLs ...string) *Checkpoint {
	return newCheckpoint(a, d, func(ctx context.Context, e types.Epoch) (types.Hash, error) {
		again, err := chain.New(chain.Config{URLs: rpcURLs, ChainID: d.ChainID})
		if err != nil {
			return types.Hash{}, err
		}
		defer again.Close()
		return registry.TableCommitment(ctx, again, d, e)
	})
}

func newCheckpoint(a *registry.Anchor, d *deployment.Deployment,
	oldTable func(context.Context, types.Epoch) (types.Hash, error)) *Checkpoint {
	table := func(ctx context.Context, e types.Epoch) (types.Hash, error) {
		switch e {
		case a.Epoch:
			return a.Table, nil
		case a.Epoch + 1:
			return a.NextTable, nil
		default:
			return oldTable(ctx, e)
		}
	}
	return &Checkpoint{Domain: d.Domain(), Params: a.Params, Expired: a.Expired,
		Anchor: client.Anchor{Height: a.Height, Block: a.Block, Table: table}}
}
