package daemon

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/vault"
)

// startFixture is a network and the data directory of one service.
type startFixture struct {
	*avstest.Fixture
	dir string
}

// withoutWaiting returns a context that is canceled as soon as Await logs that it waits.
func withoutWaiting(t *testing.T) (context.Context, zerolog.Logger) {
	ctx, cancel := context.WithCancel(t.Context())
	t.Cleanup(cancel)
	return ctx, zerolog.New(t.Output()).Hook(zerolog.HookFunc(func(_ *zerolog.Event, _ zerolog.Level, text string) {
		if text == "waiting for a dependency that is not ready" {
			cancel()
		}
	}))
}

func (startFixture) must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (f startFixture) dial(t *testing.T, url string) *chain.Chain {
	c, err := chain.New(chain.Config{URLs: []string{url}, ChainID: f.Deployment.ChainID})
	f.must(t, err)
	t.Cleanup(c.Close)
	return c
}

func (f startFixture) start(t *testing.T, url string, d *deploy.Deployment) (*registry.Start, error) {
	ctx, log := withoutWaiting(t)
	return AwaitStart(ctx, f.dial(t, url), d, log, filepath.Join(f.dir, "genesis.json"))
}

func TestServicesRestartFromVerifiedData(t *testing.T) {
	f := startFixture{avstest.New(t, avstest.Options{Operators: 1}), t.TempDir()}
	down := rpctest.New(t, f.L1.HTTP(), rpctest.Behaviour{Down: 1}).URL
	syncing := devl1test.Start(t, devl1.Config{BlockTime: -1}).HTTP() // It is still before the deployment.
	if _, err := f.start(t, syncing, f.Deployment); !errors.Is(err, context.Canceled) {
		t.Errorf("a first start does not wait for a syncing endpoint: %v", err)
	}
	deployment := filepath.Join(f.dir, "deployment.json")
	f.must(t, f.Deployment.Save(deployment))
	for _, url := range []string{f.L1.HTTP(), down, syncing} {
		start, err := f.start(t, url, f.Deployment)
		f.must(t, err)
		if !reflect.DeepEqual(start.Saved(), f.Start.Saved()) || start.Block.Hash() != f.Start.Block.Hash() {
			t.Errorf("the genesis is %+v, want %+v", start.Saved(), f.Start.Saved())
		}
		ctx, log := withoutWaiting(t)
		checkpoint, err := awaitCheckpoint(ctx, log, f.dir, deployment, []string{url})
		if err != nil || checkpoint.Anchor.Block != start.Block.Hash() || checkpoint.Params != start.Params {
			t.Fatalf("the checkpoint is %+v (%v)", checkpoint, err)
		}
		tables, closeTables, err := openTables(ctx, tableSettings{deployment: deployment, l1RPC: []string{url}}, log)
		f.must(t, err)
		closeTables()
		if table, ok := tables.Committee(1); !ok || table.Commitment() != start.Genesis.Table {
			t.Errorf("a relay lacks the stake table with the endpoint %s", url)
		}
	}
	f.checkOperator(t, down)
	f.checkOldCheckpoints(t, deployment, down)

	other := *f.Deployment
	other.LightClient = common.Address{1}
	if _, err := f.start(t, f.L1.HTTP(), &other); !errors.Is(err, context.Canceled) {
		t.Errorf("an endpoint that stalled before a contract was deployed gives %v", err)
	}
	f.must(t, f.L1.Skip(devl1.GenesisAge))
	if _, err := f.start(t, f.L1.HTTP(), &other); !errors.As(err, new(InputError)) {
		t.Errorf("a wrong deployment file gives %v", err)
	}
	if _, err := f.start(t, syncing, &other); !errors.Is(err, context.Canceled) {
		t.Errorf("the saved genesis of a different deployment gives %v", err)
	}
	path := filepath.Join(f.dir, "genesis.verified.json")
	raw, err := os.ReadFile(path)
	f.must(t, err)
	f.must(t, os.WriteFile(path, bytes.Replace(raw, []byte(`"Window":`), []byte(`"Window":1`), 1), 0o600))
	if _, err := f.start(t, syncing, f.Deployment); !errors.Is(err, context.Canceled) {
		t.Errorf("a damaged file gives %v", err)
	}
}

// checkOldCheckpoints checks that a saved checkpoint is only used until its stake table expires.
func (f startFixture) checkOldCheckpoints(t *testing.T, deployment, down string) {
	file := verifiedFile[savedCheckpoint]{filepath.Join(f.dir, "checkpoint.verified.json"), f.Deployment, zerolog.Nop()}
	saved := file.load()
	if saved.Anchor.Expires <= saved.Anchor.At.Number {
		t.Errorf("the saved checkpoint expires at block %d", saved.Anchor.Expires)
	}
	saved.Anchor.Height, saved.Anchor.At.Number, saved.Anchor.Expires = 7, 1_000_000, 1_050_400 // Seven days are left.
	for days, usable := range map[int]bool{0: true, 6: true, 8: false} {
		saved.Time = time.Now().AddDate(0, 0, -days)
		file.save(saved)
		ctx, log := withoutWaiting(t)
		got, err := awaitCheckpoint(ctx, log, f.dir, deployment, []string{down})
		if usable != (err == nil) || usable && got.Anchor.Height != saved.Anchor.Height {
			t.Errorf("after %d days, the checkpoint is %+v (%v)", days, got, err)
		}
	}
}

// checkOperator lets the only operator decide a block, and then opens it with an endpoint that is down.
func (f startFixture) checkOperator(t *testing.T, down string) {
	cfg := operator.DefaultConfig()
	cfg.DataDir, cfg.P2P.Listen, cfg.API.Listen = f.dir, []string{"127.0.0.1:0"}, "127.0.0.1:0"
	cfg.Key.Vault, cfg.Key.Doppelganger = filepath.Join(f.dir, "vault"), 0
	f.must(t, vault.Init(cfg.Key.Vault, f.Key(0), f.Start.Domain))
	signer, err := vault.Open(cfg.Key.Vault, f.Key(0), f.Start.Domain)
	f.must(t, err)
	defer signer.Close()
	start, err := operator.FromRegistry(f.Start)
	f.must(t, err)
	open := func(url string) (*operator.Node, error) {
		ctx, log := withoutWaiting(t)
		eth := operator.NewEthereum(f.dial(t, url), f.Deployment)
		deps := operator.Dependencies{Start: start, L1: eth, Keeper: signer, Now: time.Now, Log: log}
		return AwaitNode(ctx, cfg, deps, eth)
	}
	for _, url := range []string{f.L1.HTTP(), down} {
		node, err := open(url)
		f.must(t, err)
		before, _ := signer.Protection().Top()
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- node.Run(ctx) }()
		avstest.Until(t, func() bool { top, _ := signer.Protection().Top(); return top.View > before.View+3 })
		stop()
		f.must(t, <-done)
	}
	genesis := f.Start.Genesis
	genesis.TimestampMs++
	start.Genesis = types.Genesis(genesis)
	if _, err := open(down); !errors.As(err, new(InputError)) || !errors.Is(err, operator.ErrOtherChain) {
		t.Errorf("the store of a different chain gives %v", err)
	}
}
