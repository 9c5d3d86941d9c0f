// Package remote deploys, inspects and queries a RemoteLightClient, which verifies the sequencer's checkpoints on an
// EVM chain other than Ethereum. docs/rollups/second-chain.md explains what that contract trusts.
package remote

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/ethrpc"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// Trusted is a checkpoint that is final on Ethereum, with everything that a second chain needs to continue from it.
type Trusted struct {
	Anchor     bindings.RemoteLightClientAnchor
	Domain     types.Hash // The separator of the network's signatures.
	Parameters bindings.ILightClientChainParameters
	Window     uint64 // The number of L1 blocks for which stake stays slashable.
}

// ReadTrusted reads the latest checkpoint in Ethereum's finalized block, and the stake tables that follow it.
func ReadTrusted(ctx context.Context, l1 deploy.Backend, d *deploy.Deployment) (*Trusted, error) {
	head, err := l1.HeaderByNumber(ctx, big.NewInt(int64(rpc.FinalizedBlockNumber)))
	if err != nil {
		return nil, fmt.Errorf("read Ethereum's finalized block: %w", err)
	}
	light, err := d.LightClientCaller(l1)
	if err != nil {
		return nil, err
	}
	at := &bind.CallOpts{Context: ctx, BlockNumber: head.Number}
	final, err := light.Finalized(at)
	if err != nil {
		return nil, fmt.Errorf("read the light client in Ethereum's finalized block %v (if the network has just "+
			"started, wait until its start is final): %w", head.Number, err)
	}
	root, rootErr := light.NextRoot(at)
	window, windowErr := light.Window(at)
	parameters, parametersErr := light.Parameters(at)
	if err := errors.Join(rootErr, windowErr, parametersErr); err != nil {
		return nil, fmt.Errorf("read the light client on Ethereum: %w", err)
	}
	t := &Trusted{Domain: d.Domain().Separator(), Parameters: parameters, Window: window.Uint64(),
		Anchor: bindings.RemoteLightClientAnchor{Height: final.Height, BlockHash: final.BlockHash, Due: root.Epoch}}
	for epoch := final.Epoch; epoch <= root.Epoch+1; epoch++ {
		table, err := readTable(at, l1, light, epoch)
		if err != nil {
			return nil, fmt.Errorf("read the stake table of epoch %d on Ethereum: %w", epoch, err)
		}
		t.Anchor.Tables = append(t.Anchor.Tables, table)
	}
	return t, nil
}

func readTable(at *bind.CallOpts, l1 deploy.Backend, light *bindings.LightClientCaller,
	epoch uint64) (table bindings.RemoteLightClientTable, err error) {
	if table.Commitment, err = light.TableOf(at, epoch); err != nil {
		return table, err
	}
	age, err := light.EpochAge(at, epoch)
	if err != nil {
		return table, err
	}
	header, err := l1.HeaderByNumber(at.Context, new(big.Int).SetUint64(age.L1Block))
	if err != nil {
		return table, err
	}
	table.L1Block, table.ReadAt = age.L1Block, header.Time
	return table, nil
}

// MaxLifetime returns the time for which Ethereum's light client accepts a stake table if no Ethereum slot is missed.
// That is half the slashable window, which leaves the other half for submitting evidence.
func (t *Trusted) MaxLifetime() time.Duration { return time.Duration(t.Window/2) * ethrpc.Slot }

// Deploy plans the creation of a RemoteLightClient by the account from. The owner may be zero.
func (t *Trusted) Deploy(ctx context.Context, chain deploy.Backend, from, owner common.Address,
	lifetime time.Duration) ([]deploy.Step, error) {
	return t.create(ctx, chain, from, owner, lifetime, "RemoteLightClient", bindings.RemoteLightClientMetaData)
}

// DeployStrict is like Deploy, for the light client that requires each checkpoint to extend the previous one.
func (t *Trusted) DeployStrict(ctx context.Context, chain deploy.Backend, from, owner common.Address,
	lifetime time.Duration) ([]deploy.Step, error) {
	return t.create(ctx, chain, from, owner, lifetime, "StrictRemoteLightClient",
		bindings.StrictRemoteLightClientMetaData)
}

func (t *Trusted) create(ctx context.Context, chain deploy.Backend, from, owner common.Address,
	lifetime time.Duration, name string, meta *bind.MetaData) ([]deploy.Step, error) {
	if lifetime < time.Second || lifetime > t.MaxLifetime() {
		return nil, fmt.Errorf("the lifetime %v is out of range: it must be between 1s and %v, which is half the "+
			"time for which stake stays slashable", lifetime, t.MaxLifetime())
	}
	if err := CheckChain(ctx, chain); err != nil {
		return nil, err
	}
	return deploy.Standalone(ctx, chain, from, name, meta, t.Domain, t.Parameters, t.Window,
		uint64(lifetime/time.Second), owner, t.Anchor)
}

// Reanchor plans the owner's transaction that restarts an expired RemoteLightClient at this checkpoint.
func (t *Trusted) Reanchor(light *LightClient) ([]deploy.Step, error) {
	contract, err := bindings.RemoteLightClientMetaData.GetAbi()
	if err != nil {
		return nil, err
	}
	data, err := contract.Pack("reanchor", t.Anchor)
	return []deploy.Step{{Name: "RemoteLightClient.reanchor", To: &light.Address, Data: data}}, err
}
