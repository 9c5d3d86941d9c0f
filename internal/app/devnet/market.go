package devnet

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/big"
	"net/http"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/market"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/rollup"
)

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

// runMarket funds the builder's escrow and sends it a bundle for two namespaces. It verifies that both transactions are
// in the same block, and settles that block's fee on L1.
func (d *Network) runMarket(ctx context.Context) error {
	signer, err := d.l1.Signer(d.accountBuilder())
	if err != nil {
		return err
	}
	signer.Context = ctx
	if err := d.depositFee(ctx, signer); err != nil {
		return err
	}
	bundle := builders.Bundle{Transactions: []builders.Transaction{{Namespace: 101,
		Payload: []byte("sell here " + d.dir)}, {Namespace: 102, Payload: []byte("buy there " + d.dir)}}}
	var heights [2]types.Height
	if err := d.submitBundle(ctx, bundle); err != nil {
		return err
	}
	for i, tx := range bundle.Transactions {
		hash := payload.Transaction{Namespace: tx.Namespace, Data: tx.Payload}.Hash()
		found, err := d.nodes[0].Decided(ctx, hash, waitTimeout)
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
	return d.settleFee(ctx, signer, heights[0], block.Header.FeeGwei)
}

// depositFee deposits the ETH from which the builder pays the fees that it offers to leaders.
func (d *Network) depositFee(ctx context.Context, signer *bind.TransactOpts) error {
	escrow, err := bindings.NewBuilderEscrow(d.deployment.Escrow, d.l1.Client())
	if err != nil {
		return err
	}
	paying := *signer
	paying.Value = big.NewInt(1e17)
	return d.sendAndWait(ctx, "deposit", func() (*gethtypes.Transaction, error) {
		return escrow.Deposit(&paying, signer.From)
	})
}

// settleFee waits until a checkpoint covers the block, and then credits its fee to the proposer.
func (d *Network) settleFee(ctx context.Context, signer *bind.TransactOpts, h types.Height, gwei uint64) error {
	light, err := bindings.NewLightClient(d.deployment.LightClient, d.l1.Client())
	if err != nil {
		return err
	}
	if err := waitUntil(ctx, d.waitTimeout(), func() (bool, error) {
		f, err := light.Finalized(&bind.CallOpts{Context: ctx})
		if err != nil || f.Height < uint64(h) {
			return false, err
		}
		known, err := d.nodes[0].Height(ctx) // the aggregator may have used a node that is ahead of this one
		return err == nil && uint64(known) >= f.Height, nil
	}); err != nil {
		return fmt.Errorf("no checkpoint at or above block %d: %w", h, err)
	}
	if err := d.sendAndWait(ctx, "settle the fee", func() (*gethtypes.Transaction, error) {
		return market.Settle(ctx, signer, d.l1.Client(), d.deployment, d.nodes[0], h)
	}); err != nil {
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

func (d *Network) submitBundle(ctx context.Context, b builders.Bundle) error {
	body, err := json.Marshal(b)
	if err != nil {
		return err
	}
	return waitUntil(ctx, d.waitTimeout(), func() (bool, error) { // the builder may still be starting
		short, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		r, err := http.NewRequestWithContext(short, http.MethodPost, "http://"+d.builderAddress+builders.PathBundles,
			bytes.NewReader(body))
		if err != nil {
			return false, err
		}
		response, err := http.DefaultClient.Do(r)
		if err != nil {
			return false, nil //nolint:nilerr // asked again
		}
		text, _ := io.ReadAll(io.LimitReader(response.Body, 1024)) // only used in the error message
		_ = response.Body.Close()                                  // the body is only read
		if response.StatusCode != http.StatusOK {
			return false, fmt.Errorf("the builder rejected the bundle: %s", text)
		}
		return true, nil
	})
}
