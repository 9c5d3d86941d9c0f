package devnet

import (
	"context"
	"fmt"
	"sync"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/rollup"
)

// builderScenario gets a bundle included through a block builder.
var builderScenario = scenario{
	enabled: func(c *Config) bool { return c.Market },
	run:     (*session).runMarket,
}

// accountBuilder returns the index of the account from which the builder pays leaders to propose its payloads.
func (d *Network) accountBuilder() int { return accountOperators + d.cfg.operatorDirs() }

func (d *Network) builderConfig() (string, error) {
	c := builders.DefaultConfig()
	var err error
	if c.Account.Keystore, c.Account.PasswordFile, err = d.keyFiles(d.path("builder"), "account",
		d.accountBuilder()); err != nil {
		return "", err
	}
	c.Listen, c.Deployment, c.L1RPC, c.Operators, c.LogLevel = d.builderAddress, d.path("deployment.json"),
		[]string{d.l1.HTTP()}, d.urls(), d.cfg.LogLevel
	file := d.path("builder", "builder.yaml")
	return file, writeYAML(file, c)
}

func (d *Network) builder() (*participant, error) {
	return d.newParticipant("builder", d.path("builder"), d.accountBuilder())
}

// fundBuilder lets the builder of --market fund its escrow, and mines until that is final. It is part of the setup,
// because operators warn about an offer without a deposit.
func (d *Network) fundBuilder(ctx context.Context) error {
	if !d.cfg.Market {
		return nil
	}
	builder, err := d.builder()
	if err != nil {
		return err
	}
	if err := d.sendAs(ctx, builder, nil, "market", "deposit", "--amount", "0.1"); err != nil {
		return err
	}
	return d.l1.Mine(int(d.l1.Finality()))
}

// runMarket lets a user send the builder a bundle for two namespaces. It verifies that both transactions are in the
// same block. The builder then settles that block's fee on L1.
func (d *Network) runMarket(ctx context.Context) error {
	builder, err := d.builder()
	if err != nil {
		return err
	}
	// A transaction is only ordered once, so each run in a data directory needs new ones.
	run := fmt.Sprint(d.events.began.UnixMilli())
	bundle := builders.Bundle{Transactions: []builders.Transaction{{Namespace: 101,
		Payload: []byte("sell here " + run)}, {Namespace: 102, Payload: []byte("buy there " + run)}}}
	var heights [2]types.Height
	if err := d.submitBundle(ctx, bundle); err != nil {
		return err
	}
	for i, tx := range bundle.Transactions {
		hash := payload.Transaction{Namespace: tx.Namespace, Data: tx.Payload}.Hash()
		found, err := d.awaitDecided(ctx, d.nodes[0], hash)
		if err != nil {
			return fmt.Errorf("the bundle's transaction %d was not decided: %w", i, err)
		}
		heights[i] = types.Height(found.BlockHeight)
		if _, err := d.nodes[0].Verified(ctx, client.NewFollower(d.tables), heights[i], tx.Namespace); err != nil {
			return fmt.Errorf("verify the bundle's transaction %d: %w", i, err)
		}
	}
	if heights[0] != heights[1] {
		return fmt.Errorf("the bundle was split across blocks %d and %d", heights[0], heights[1])
	}
	block, err := d.nodes[0].Block(ctx, heights[0])
	if err != nil {
		return err
	}
	d.events.emit("bundle", map[string]any{"height": heights[0], "fee_gwei": block.Header.FeeGwei,
		"builder": block.Header.FeeAccount},
		"a bundle for two rollups is in block %d, for which the builder pays %d gwei", heights[0],
		block.Header.FeeGwei)
	return d.settleFee(ctx, builder, heights[0], block.Header.FeeGwei)
}

// settleFee waits until a checkpoint covers the block, and then credits its fee to the proposer.
func (d *Network) settleFee(ctx context.Context, builder *participant, h types.Height, gwei uint64) error {
	light, err := bindings.NewLightClient(d.deployment.LightClient, d.l1.Client())
	if err != nil {
		return err
	}
	if err := d.waitOnChain(ctx, func() (bool, error) {
		f, err := light.Finalized(&bind.CallOpts{Context: ctx})
		if err != nil || f.Height < uint64(h) {
			return false, err
		}
		known, err := d.nodes[0].Height(ctx) // the aggregator may have used a node that is ahead of this one
		return err == nil && uint64(known) >= f.Height, nil
	}); err != nil {
		return fmt.Errorf("no checkpoint at or above block %d: %w", h, err)
	}
	if err := d.sendAs(ctx, builder, nil, "market", "settle", "--height", fmt.Sprint(uint64(h)), "--url",
		d.urls()[0]); err != nil {
		return err
	}
	d.events.emit("fee", map[string]any{"height": h, "gwei": gwei},
		"the fee of block %d was paid to its proposer on L1",
		h)
	return nil
}

// sendAndWait sends an L1 transaction and waits until it has succeeded.
func (d *Network) sendAndWait(ctx context.Context, what string, call func() (*gethtypes.Transaction, error)) error {
	tx, err := call()
	if err != nil {
		return fmt.Errorf("%s: %w", what, revert.Explain(err))
	}
	if _, err := rollup.Mined(ctx, d.l1.Client(), tx); err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	return nil
}

// submitBundle lets a user send a bundle to the builder.
func (d *Network) submitBundle(ctx context.Context, b builders.Bundle) error {
	args := []string{"devnet", "wallet", "send-bundle"}
	for _, tx := range b.Transactions {
		args = append(args, "--namespace", fmt.Sprint(uint64(tx.Namespace)), "--payload", hexutil.Encode(tx.Payload))
	}
	limited, cancel := context.WithTimeout(ctx, d.waitTimeout())
	defer cancel()
	if err := awaitListener(limited, d.builderAddress); err != nil {
		return fmt.Errorf("wait for the builder to start: %w", err)
	}
	return d.runAs(ctx, &participant{name: "trader", busy: new(sync.Mutex)}, nil, args,
		[]string{"--url", "http://" + d.builderAddress})
}
