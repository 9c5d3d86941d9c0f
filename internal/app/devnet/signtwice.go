package devnet

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// slashPollInterval is the time between two reads of the operator's allocation. The endpoint may be a public one with
// a rate limit.
const slashPollInterval = time.Second

// DoubleSignConfig selects the key that signs twice, and the running test network on which it does so.
type DoubleSignConfig struct {
	Deployment *deploy.Deployment
	RPC        []string // URLs of the test network's Ethereum
	API        string   // API URL of another operator
	Key        *bls.SecretKey
	Out        io.Writer
	JSON       bool
}

// SignTwice signs two votes for one slot with an operator's key, and waits until a slasher has submitted the evidence
// to Ethereum. It rejects mainnet and every deployment without the test token, because the slash cannot be undone.
func SignTwice(ctx context.Context, t DoubleSignConfig) error {
	if !t.Deployment.PrivateCore() {
		return errors.New("this deployment does not use the test token, so signing twice would destroy real stake")
	}
	l1, err := chain.New(chain.Config{URLs: t.RPC, ChainID: t.Deployment.ChainID, Interval: time.Second})
	if err != nil {
		return err
	}
	defer l1.Close()
	d := &Network{deployment: t.Deployment, chain: l1, events: newEventWriter(t.Out, t.JSON)}
	if err := d.checkSlashingWorks(ctx); err != nil {
		return err
	}
	timeout, err := d.slashTimeout(ctx)
	if err != nil {
		return err
	}
	signer, err := d.newCompromisedKey(ctx, t)
	if err != nil {
		return err
	}
	before, err := d.readOperator(ctx, signer.operator)
	if err != nil {
		return err
	}
	if err := signer.awaitMembership(ctx); err != nil {
		return err
	}
	if _, err := signer.makeEvidence(ctx); err != nil {
		return err
	}
	return d.awaitLoss(ctx, before, timeout)
}

// checkSlashingWorks returns an error if the chain is too short for EigenLayer, whose slashing reverts until the block
// number is above the withdrawal delay.
func (d *Network) checkSlashingWorks(ctx context.Context) error {
	final, err := d.chain.Finalized(ctx)
	if err != nil {
		return err
	}
	manager, err := DelegationManager.NewDelegationManagerCaller(d.deployment.DelegationManager, d.chain.At(final))
	if err != nil {
		return err
	}
	delay, err := manager.MinWithdrawalDelayBlocks(&bind.CallOpts{Context: ctx})
	if err != nil {
		return fmt.Errorf("read EigenLayer's withdrawal delay: %w", err)
	}
	if final.Number <= uint64(delay) {
		return fmt.Errorf("EigenLayer cannot slash until Ethereum has more than %d blocks, and the finalized block is "+
			"%d. Nothing was signed; run the command again later", delay, final.Number)
	}
	return nil
}

// slashTimeout returns how long to wait for a slash to appear in a finalized block. Finality takes seconds on a local
// chain and about 15 minutes on a public one, so the timeout follows from the age of the finalized block.
func (d *Network) slashTimeout(ctx context.Context) (time.Duration, error) {
	final, err := d.chain.Finalized(ctx)
	if err != nil {
		return 0, err
	}
	header, err := d.chain.Header(ctx, final.Hash)
	if err != nil {
		return 0, err
	}
	age := min(max(time.Since(time.Unix(int64(header.Time), 0)), 0), time.Hour)
	return (2*waitTimeout + 3*age).Round(time.Second), nil
}

// newCompromisedKey looks up the operator that owns the key, and the operator that will receive the votes.
func (d *Network) newCompromisedKey(ctx context.Context, t DoubleSignConfig) (*compromisedKey, error) {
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
	out := &compromisedKey{key: t.Key, domain: d.deployment.Domain(), node: node, events: d.events,
		waitTimeout: 2 * waitTimeout,
		tables:      client.NewChain(start.Domain, start.Params, first)}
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
	if out.peer.Socket == "" {
		return nil, fmt.Errorf("the operator at %s has no socket, so it cannot receive the votes; pass the API of "+
			"another operator", t.API)
	}
	return out, nil
}

// awaitMembership waits until the operator is in the stake table, which is two epochs after it joined. Before that, its
// signatures are not slashable.
func (c *compromisedKey) awaitMembership(ctx context.Context) error {
	printed := false
	return waitUntil(ctx, 24*time.Hour, func() (bool, error) {
		table, slot, err := c.upcomingSlot(ctx)
		if err != nil {
			return false, err
		}
		_, member := table.Index(c.operator)
		if !member && !printed {
			printed = true
			c.events.emit("waiting", map[string]any{"operator": c.operator, "epoch": slot.Epoch},
				"the stake table of epoch %d does not contain %s; waiting for the second epoch after its registration",
				slot.Epoch,
				c.operator)
		}
		return member, nil
	})
}

// awaitLoss waits until a finalized block contains the slash, and prints the loss.
func (d *Network) awaitLoss(ctx context.Context, before *registry.Operator, limit time.Duration) error {
	d.events.emit("waiting_for_slash", map[string]any{"operator": before.Address, "timeout_ms": limit.Milliseconds()},
		"waiting up to %v for the slash to be finalized on Ethereum", limit)
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	after, readErr := d.readOperator(ctx, before.Address)
	for readErr != nil || allocated(after) >= allocated(before) { // a failed read is retried
		if err := clock.Sleep(ctx, slashPollInterval); err != nil {
			return errors.Join(fmt.Errorf("no finalized slash of %s on Ethereum: %w. The evidence exists, so do not "+
				"sign again; check that a slasher runs with --broadcast", before.Address, err), readErr)
		}
		after, readErr = d.readOperator(ctx, before.Address)
	}
	was, is := allocated(before), allocated(after)
	d.events.emit("slashed", map[string]any{"operator": before.Address, "allocated_before": was, "allocated_after": is,
		"weight_before_gwei": before.Weight, "weight_after_gwei": after.Weight,
		"part": float64(was-is) / float64(was)},
		"slashed: the weight of %s fell from %.3f ETH to %.3f ETH, and it lost %.2f %% of its allocation",
		before.Address,
		float64(before.Weight)/1e9, float64(after.Weight)/1e9, 100*float64(was-is)/float64(was))
	return nil
}
