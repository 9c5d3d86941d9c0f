package devnet

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// Theft describes a key that signs twice on a running test network.
type Theft struct {
	Deployment *deploy.Deployment
	RPC        string // of the devnet's Ethereum
	API        string // of one of its operators
	Key        *bls.SecretKey
	Out        io.Writer
	JSON       bool
}

// SignTwice signs two votes for one slot with an operator's key, and waits until a slasher has submitted the evidence
// to Ethereum. It rejects mainnet and every deployment without the test token, because the slash cannot be undone.
func SignTwice(ctx context.Context, t Theft) error {
	if t.Deployment.Token == (common.Address{}) || t.Deployment.ChainID == params.MainnetChainConfig.ChainID.Uint64() {
		return errors.New("this deployment does not use the test token, so signing twice would destroy real stake")
	}
	l1, err := chain.New(chain.Config{URLs: []string{t.RPC}, ChainID: t.Deployment.ChainID, Interval: time.Second})
	if err != nil {
		return err
	}
	defer l1.Close()
	d := &Network{deployment: t.Deployment, chain: l1, events: newEventWriter(t.Out, t.JSON)}
	who, err := d.newThief(ctx, t)
	if err != nil {
		return err
	}
	before, err := d.slashedOf(ctx, who.operator)
	if err != nil {
		return err
	}
	if err := who.awaitMembership(ctx); err != nil {
		return err
	}
	if _, err := who.makeEvidence(ctx); err != nil {
		return err
	}
	return d.awaitLoss(ctx, before, who.patience)
}

// newThief finds whose key it is, and an operator that will notice.
func (d *Network) newThief(ctx context.Context, t Theft) (*thief, error) {
	node, err := client.New([]string{t.API})
	if err != nil {
		return nil, err
	}
	status, err := node.Status(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the status of the other operator: %w", err)
	}
	start, err := registry.LoadStart(ctx, d.chain, d.deployment)
	if err != nil {
		return nil, err
	}
	first, err := start.Committee(0)
	if err != nil {
		return nil, err
	}
	out := &thief{key: t.Key, domain: d.deployment.Domain(), node: node, events: d.events, patience: 2 * patience,
		tables: client.NewChain(start.Domain, start.Params, first)}
	at, err := d.chain.Finalized(ctx)
	if err != nil {
		return nil, err
	}
	list, err := registry.Operators(ctx, d.chain, d.deployment, at)
	if err != nil {
		return nil, err
	}
	for _, o := range list {
		if o.KeyHash == t.Key.Public().Hash() {
			out.operator = o.Address
		}
		if o.Address == status.Operator {
			out.peer = p2p.Peer{Operator: o.Address, Socket: o.Socket}
		}
	}
	if out.operator == (types.Address{}) || out.peer.Operator == (types.Address{}) ||
		out.operator == out.peer.Operator {
		return nil, errors.New("the key must belong to a registered operator, and the API to a different one")
	}
	return out, nil
}

// awaitMembership returns when the operator is in the stake table, two epochs after it joined: before that its
// signatures mean nothing.
func (t *thief) awaitMembership(ctx context.Context) error {
	told := false
	return waitUntil(ctx, 24*time.Hour, func() (bool, error) {
		table, slot, err := t.comingSlot(ctx)
		if err != nil {
			return false, err
		}
		_, member := table.Index(t.operator)
		if !member && !told {
			told = true
			t.events.tell("waiting", map[string]any{"operator": t.operator, "epoch": slot.Epoch},
				"epoch %d does not know %s, which votes from the second epoch after its registration: waiting "+
					"for it", slot.Epoch,
				t.operator)
		}
		return member, nil
	})
}

// awaitLoss waits until the devnet's slasher has done its work, and tells what it cost.
func (d *Network) awaitLoss(ctx context.Context, before *registry.Operator, limit time.Duration) error {
	var after *registry.Operator
	if err := waitUntil(ctx, limit, func() (bool, error) {
		now, err := d.slashedOf(ctx, before.Address)
		after = now
		return err == nil && allocated(now) < allocated(before), err
	}); err != nil {
		return fmt.Errorf("no slash of %s on Ethereum: %w", before.Address, err)
	}
	was, is := allocated(before), allocated(after)
	d.events.tell("slashed", map[string]any{"operator": before.Address, "allocated_before": was, "allocated_after": is,
		"weight_before_gwei": before.Weight, "weight_after_gwei": after.Weight,
		"part": float64(was-is) / float64(was)},
		"slashed: %s weighed %.3f ETH and weighs %.3f, %.2f %% of its allocation are gone", before.Address,
		float64(before.Weight)/1e9, float64(after.Weight)/1e9, 100*float64(was-is)/float64(was))
	return nil
}
