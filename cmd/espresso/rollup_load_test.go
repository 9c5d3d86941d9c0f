package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/rollup"
)

// The keys of the funded test accounts, which Hardhat and Foundry publish.
const (
	scriptKey = "ac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80"
	loadKey   = "59c6995e998f97a5a0044966f0945389dc9e86dae88c7a8412f4603b6b78690d"
)

// An ethers script deploys a contract and sends 1,000 transfers at 100 per second, after a Go client has sent 200. At
// the end, a new node must derive the same blocks from the genesis.
func TestRollupNodesAgreeAboutALoad(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	script := ethersScript(t)
	done, end := make(chan error, 1), make(chan time.Time, 1)
	out := &events{watch: func(e map[string]any) {
		if e["event"] != "rollup" {
			return
		}
		go func() {
			rpc := e["rpc"].(string)
			done <- errors.Join(sendTransfers(t.Context(), rpc, 200, 20*time.Millisecond), runEthers(t, script, rpc))
			end <- time.Now()
		}()
	}}
	runDevnet(t, out, func(c *devnet.Config) {
		c.Operators, c.Rollup, c.End, c.BlockTime = 2, true, end, time.Second
	})
	if err := <-done; err != nil {
		t.Error(err)
	}
	t.Log(out.last(t, "rollup_proven"))
}

// ethersScript installs the script's dependencies and returns its path. It skips the test if they cannot be installed.
func ethersScript(t *testing.T) string {
	t.Helper()
	dir, err := filepath.Abs(filepath.Join("..", "..", "rollup", "testdata", "ethers"))
	if err != nil {
		t.Fatal(err)
	}
	for _, program := range []string{"node", "npm"} {
		testsize.Tool(t, program)
	}
	install := exec.CommandContext(t.Context(), "npm", "ci", "--no-audit", "--no-fund", "--loglevel=error")
	install.Dir = dir
	if output, err := install.CombinedOutput(); err != nil {
		testsize.Missing(t, "npm could not install ethers: %v\n%s", err, output)
	}
	return filepath.Join(dir, "load.mjs")
}

func runEthers(t *testing.T, script, rpc string) error {
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), "node", script, rpc, scriptKey)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("the ethers script: %w\n%s", err, stderr.String())
	}
	var result struct{ Transfers int }
	t.Logf("ethers: %s", stdout.String())
	if err := json.Unmarshal(stdout.Bytes(), &result); err != nil || result.Transfers != 1000 {
		return fmt.Errorf("the ethers script sent %d transfers, want 1000: %w", result.Transfers, err)
	}
	return nil
}

// sendTransfers sends n transfers of 1 wei at the given interval, and waits until all of them are executed.
func sendTransfers(ctx context.Context, rpc string, n int64, pace time.Duration) error {
	node, err := ethclient.DialContext(ctx, rpc)
	if err != nil {
		return err
	}
	defer node.Close()
	key, err := crypto.HexToECDSA(loadKey)
	if err != nil {
		return err
	}
	to := common.BigToAddress(big.NewInt(time.Now().UnixNano()))
	first, err := rollup.NewTransfer(ctx, node, crypto.PubkeyToAddress(key.PublicKey), to, common.Big1)
	if err != nil {
		return err
	}
	ticks := time.NewTicker(pace)
	defer ticks.Stop()
	var last *gethtypes.Transaction
	for i := range uint64(n) {
		if last, err = gethtypes.SignNewTx(key, gethtypes.LatestSignerForChainID(first.ChainId()),
			&gethtypes.DynamicFeeTx{ChainID: first.ChainId(), Nonce: first.Nonce() + i, To: &to, Value: common.Big1,
				Gas: params.TxGas, GasTipCap: first.GasTipCap(), GasFeeCap: first.GasFeeCap()}); err != nil {
			return err
		}
		if err := node.SendTransaction(ctx, last); err != nil {
			return fmt.Errorf("transfer %d: %w", i, err)
		}
		<-ticks.C
	}
	if _, err := rollup.Mined(ctx, node, last); err != nil {
		return err
	}
	got, err := node.BalanceAt(ctx, to, nil)
	if err == nil && got.Int64() != n {
		err = fmt.Errorf("%s of %d transfers arrived", got, n)
	}
	return err
}
