package main

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// logBuffer is a log that can be read while it is being written.
type logBuffer struct {
	mu  sync.Mutex
	buf bytes.Buffer
}

func (l *logBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.buf.Write(p)
}

func (l *logBuffer) has(text string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Contains(l.buf.String(), text)
}

// newUnregisteredNode prepares a node whose key is not in the genesis table, on an Ethereum chain whose finalized block
// is far behind the head.
func (r *providerFixture) newUnregisteredNode(
	t *testing.T, name string, log *logBuffer,
) (operator.Config, operator.Dependencies, operator.Ethereum) {
	t.Helper()
	w := r.world
	key, err := keystore.LoadBLS(r.path(name), mustPassword(t))
	if err != nil {
		t.Fatal(err)
	}
	if err := vault.Init(r.path(name+".vault"), key, w.Start.Domain); err != nil {
		t.Fatal(err)
	}
	signer, err := vault.Open(r.path(name+".vault"), key, w.Start.Domain)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = signer.Close() })
	start, err := operator.FromRegistry(w.Start)
	if err != nil {
		t.Fatal(err)
	}
	url := rpctest.New(t, w.L1.HTTP(), rpctest.Behaviour{Finality: finality}).URL
	l1, err := chain.New(chain.Config{URLs: []string{url}, ChainID: w.L1.ChainID(), Interval: 10 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(l1.Close)
	cfg := operator.DefaultConfig()
	cfg.DataDir, cfg.P2P.Listen, cfg.API.Listen = r.path(name+".data"), []string{"127.0.0.1:0"}, "127.0.0.1:0"
	eth := operator.NewEthereum(l1, w.Deployment)
	out := operator.Dependencies{Start: start, L1: eth, Keeper: signer, Version: "test", Now: time.Now,
		Log: zerolog.New(log)}
	return cfg, out, eth
}

// Ethereum takes about 15 minutes to finalize a registration. During that time, the node must not ask its operator to
// register.
func TestOperatorRunWaitsForAnUnfinalizedRegistration(t *testing.T) {
	t.Parallel()
	r, log := newProviderFixture(t), new(logBuffer)
	name := r.join(t, " --rpc "+r.world.L1.HTTP())
	cfg, out, eth := r.newUnregisteredNode(t, name+".bls", log)
	made := make(chan *operator.Node, 1)
	go func() {
		node, err := daemon.AwaitNode(t.Context(), cfg, out, eth)
		if err != nil {
			t.Error(err)
		}
		made <- node
	}()
	avstest.Until(t, func() bool { return log.has("waiting for Ethereum to finalize") })
	r.world.Mine(t, finality+1)
	node := <-made
	if node == nil {
		t.Fatal("no node")
	}
	over, cancel := context.WithCancel(t.Context())
	cancel()
	if err := node.Run(over); err != nil && !errors.Is(err, context.Canceled) {
		t.Error(err)
	}

	if err := r.world.L1.Skip(2 * time.Hour); err != nil { // The node only gives up if the latest block is recent.
		t.Fatal(err)
	}
	r.must("keys new --kind bls --password-file @password --keystore @stranger")
	cfg, out, eth = r.newUnregisteredNode(t, "stranger", log)
	_, err := daemon.AwaitNode(t.Context(), cfg, out, eth)
	var input daemon.InputError
	if !errors.As(err, &input) || !strings.Contains(err.Error(), "operator register") {
		t.Errorf("a key that nobody registered: %v", err)
	}
}
