//go:build unix

package launchtest

import (
	"context"
	"fmt"
	"math/big"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	geth "github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// ethereum is an empty chain with one block per second. Its methods are the only actions that the test takes in
// addition to the guide's commands.
//
// The chain starts an hour in the past. Until useWallClock is called, it also mines every transaction at once, which
// saves minutes during the deployment and keeps the block timestamps one second apart.
type ethereum struct {
	url          string
	client       *ethclient.Client
	mine         func(blocks int) error
	useWallClock func() error
	skip         func(time.Duration) error // lets time pass
}

// faucet is the only account that has ETH at the start.
var faucet = devl1.NewAccount("launch", 0)

// startAmsterdam starts the embedded go-ethereum with the Amsterdam rules.
func startAmsterdam(t *testing.T) *ethereum {
	return startGeth(t, devl1.Config{Amsterdam: true})
}

// startGeth starts the embedded go-ethereum.
func startGeth(t *testing.T, cfg devl1.Config) *ethereum {
	cfg.Fast, cfg.Seed, cfg.Accounts = true, "launch", 1
	l1 := devl1test.Start(t, cfg)
	return &ethereum{url: l1.HTTP(), client: l1.Client(), mine: l1.Mine,
		useWallClock: func() error { return l1.Fast(false) },
		skip:         func(d time.Duration) error { return l1.Skip(d + time.Second) }}
}

// startAnvil starts Foundry's Ethereum node, which shares no code with this project, with the Osaka rules.
func startAnvil(t *testing.T) *ethereum {
	installed, err := filepath.Glob("../../../contracts/node_modules/@foundry-rs/anvil-*/bin/anvil")
	must(t, err)
	program, err := exec.LookPath(append(installed, "anvil")[0])
	if err != nil {
		testsize.Missing(t, "anvil is not installed: run `npm ci --prefix contracts`")
	}
	address, err := p2p.Loopback()
	must(t, err)
	a := &anvil{time: time.Now().Add(-devl1.GenesisAge).Unix()}
	// Like a full node, it keeps only recent states.
	process := exec.CommandContext(t.Context(), program, "--port", strings.TrimPrefix(address, "127.0.0.1:"),
		"--hardfork", "osaka", "--enable-tx-gas-limit", "--gas-limit", "60000000", "--slots-in-an-epoch", "1",
		"--prune-history", "256", "--no-mining", "--timestamp", fmt.Sprint(a.time), "--silent")
	must(t, process.Start())
	t.Cleanup(func() { _ = process.Wait() }) // it is killed when the test ends
	a.client, err = ethclient.DialContext(t.Context(), "http://"+address)
	must(t, err)
	t.Cleanup(a.client.Close)
	avstest.Until(t, func() bool {
		return a.client.Client().Call(nil, "anvil_setBalance", faucet.Address, (*hexutil.Big)(devl1.Balance)) == nil
	})
	var producer sync.WaitGroup
	producer.Go(func() {
		if err := a.produce(t.Context()); t.Context().Err() == nil {
			t.Errorf("anvil stopped producing blocks: %v", err)
		}
	})
	t.Cleanup(producer.Wait)
	return &ethereum{url: "http://" + address, client: a.client, mine: a.mine,
		useWallClock: func() error { return a.advance(0) },
		skip:         func(d time.Duration) error { return a.advance(int64(d/time.Second) + 1) }}
}

// anvil decides when the node mines a block, and with which timestamp.
type anvil struct {
	client *ethclient.Client

	mu        sync.Mutex // guards the fields below
	time      int64      // timestamp of the head block
	wallClock bool
}

func (a *anvil) produce(ctx context.Context) error {
	second, poll := time.NewTicker(time.Second), time.NewTicker(50*time.Millisecond)
	defer second.Stop()
	defer poll.Stop()
	for {
		var err error
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-second.C:
			err = a.mine(1)
		case <-poll.C:
			err = a.minePending()
		}
		if err != nil {
			return err
		}
	}
}

func (a *anvil) minePending() error {
	a.mu.Lock()
	wallClock := a.wallClock
	a.mu.Unlock()
	if wallClock {
		return nil
	}
	var pool struct{ Pending hexutil.Uint64 }
	if err := a.client.Client().Call(&pool, "txpool_status"); err != nil || pool.Pending == 0 {
		return err
	}
	return a.mine(1)
}

func (a *anvil) mine(blocks int) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	for range blocks {
		if a.time++; a.wallClock {
			a.time = max(a.time, time.Now().Unix())
		}
		if err := a.client.Client().Call(nil, "evm_mine", a.time); err != nil {
			return err
		}
	}
	return nil
}

// advance switches to the wall clock, and mines a block that is the given number of seconds after the head or later.
func (a *anvil) advance(seconds int64) error {
	a.mu.Lock()
	a.time, a.wallClock = a.time+seconds, true
	a.mu.Unlock()
	return a.mine(1)
}

// fund transfers 5 ETH from the faucet to each account.
func (e *ethereum) fund(t *testing.T, accounts []common.Address) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), stepLimit)
	defer cancel()
	id, err := e.client.ChainID(ctx)
	must(t, err)
	var last *types.Transaction
	for nonce, to := range accounts {
		amount := big.NewInt(5e18)
		gas, err := e.client.EstimateGas(ctx, geth.CallMsg{From: faucet.Address, To: &to, Value: amount})
		must(t, err)
		last, err = types.SignNewTx(faucet.Key, types.LatestSignerForChainID(id), &types.LegacyTx{
			Nonce: uint64(nonce), To: &to, Value: amount, Gas: gas, GasPrice: big.NewInt(10e9)})
		must(t, err)
		must(t, e.client.SendTransaction(ctx, last))
	}
	_, err = bind.WaitMined(ctx, e.client, last)
	must(t, err)
}
