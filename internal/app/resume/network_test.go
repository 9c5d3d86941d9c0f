package resume

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
	"github.com/espresso-avs/espresso/operator/vault/remote"
)

const (
	operators = 4
	window    = 600
)

// network has whole nodes and an aggregator, which only share their configuration files and the real contracts.
// Operator 0 uses a remote signer. L1 mines a block for each transaction.
type network struct {
	*avstest.Fixture
	t          *testing.T
	dir        string
	nodes      [operators]operator.Config
	stops      [operators]func()
	aggregator *aggregator.Config
	light      *bindings.LightClientCaller
	first      *client.Client
	faults     *faults
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newNetwork(t *testing.T, viewTimeout time.Duration) *network {
	n := &network{t: t, dir: t.TempDir(), faults: &faults{timeouts: map[int]types.Rank{}}}
	var sockets, urls []string
	for range operators {
		sockets = append(sockets, n.freeAddress())
	}
	n.Fixture = avstest.New(t, avstest.Options{Operators: operators, Sockets: sockets, Window: window,
		EpochBlocks: 16, BeaconSteps: 100})
	head, err := n.L1.Client().HeaderByNumber(t.Context(), nil)
	must(t, err)
	must(t, n.L1.Skip(time.Since(time.Unix(int64(head.Time), 0)))) // The endpoint would otherwise count as stale.
	must(t, n.L1.Fast(true))
	must(t, n.Deployment.Save(n.path("deployment.json")))
	must(t, os.WriteFile(n.path("password"), []byte("a password for tests"), 0o600))
	for i, socket := range sockets {
		n.configureNode(i, socket, viewTimeout)
		urls = append(urls, "http://"+n.nodes[i].API.Listen)
	}
	n.configureAggregator(urls)
	n.light, err = bindings.NewLightClientCaller(n.Deployment.LightClient, n.L1.Client())
	must(t, err)
	n.first, err = client.New(urls[:1])
	must(t, err)
	return n
}

func (n *network) path(parts ...any) string { return filepath.Join(n.dir, fmt.Sprint(parts...)) }

func (n *network) freeAddress() string {
	address, err := p2p.Loopback()
	must(n.t, err)
	return address
}

func (n *network) password() keystore.Password {
	password, err := keystore.ReadPasswordFile(n.path("password"))
	must(n.t, err)
	return password
}

func (n *network) writeYAML(path string, value any) {
	text, err := yaml.Marshal(value)
	must(n.t, err)
	must(n.t, os.WriteFile(path, text, 0o600))
}

func (n *network) configureNode(i int, socket string, viewTimeout time.Duration) {
	key := n.Keys[types.Address(n.L1.Account(i+1).Address)]
	c := operator.DefaultConfig()
	c.Name, c.DataDir, c.Deployment = fmt.Sprint("node", i), n.path("data", i), n.path("deployment.json")
	c.L1RPC, c.LogLevel, c.Storage.CacheMB = []string{n.L1.HTTP()}, "error", 4
	c.P2P.Listen, c.P2P.Refresh, c.API.Listen = []string{socket}, time.Second, n.freeAddress()
	c.API.RatePerSec, c.API.Burst = 20_000, 40_000
	c.Consensus = operator.Timing{ViewTimeout: viewTimeout, MinBlockInterval: 20 * time.Millisecond,
		L1Delay: 400 * time.Millisecond}
	c.Key = operator.KeyFiles{Keystore: n.path("bls", i), PasswordFile: n.path("password"), Vault: n.path("vault", i)}
	must(n.t, keystore.CreateBLS(c.Key.Keystore, key, n.password(), keystore.Light))
	must(n.t, vault.Init(c.Key.Vault, key, n.Start.Domain))
	if i == 0 {
		c.Key, c.Signer = operator.KeyFiles{}, n.startSigner(c.Key)
	}
	n.writeYAML(n.path("operator", i), c)
	n.nodes[i] = c
}

func (n *network) startSigner(key operator.KeyFiles) remote.Files {
	must(n.t, daemon.WriteCertificates(n.path("certs")))
	files := remote.Files{Address: n.freeAddress(), Certificate: n.path("certs/node.crt"),
		Key: n.path("certs/node.key"), Signer: n.path("certs/signer.crt")}
	c := daemon.SignerConfig{Deployment: n.path("deployment.json"), Keystore: key.Keystore,
		PasswordFile: key.PasswordFile, Vault: key.Vault, Listen: files.Address, LogLevel: "error"}
	c.TLS.Certificate, c.TLS.Key, c.TLS.NodeCertificate = files.Signer, n.path("certs/signer.key"), files.Certificate
	n.run(func(ctx context.Context) error { return daemon.Signer(ctx, &c) })
	return files
}

func (n *network) configureAggregator(urls []string) {
	var c aggregator.Config
	c.Account.Keystore, c.Account.PasswordFile = n.path("account"), n.path("password")
	must(n.t, keystore.CreateECDSA(c.Account.Keystore, n.L1.Account(n.Payer()).Key, n.password(), keystore.Light))
	c.DataDir, c.Deployment, c.L1RPC = n.path("aggregator"), n.path("deployment.json"), []string{n.L1.HTTP()}
	c.Operators, c.Listen, c.LogLevel = urls, n.freeAddress(), "error"
	c.Every.Blocks, c.Every.Time, c.Poll, c.Timeout = 1, time.Second, 200*time.Millisecond, time.Minute
	c.Account.Confirmations, c.Account.BumpAfter, c.Account.MaxCostGwei = 1, 5, 100_000_000
	c.Account.Poll = 50 * time.Millisecond
	n.writeYAML(n.path("aggregator.yaml"), &c)
	var err error
	n.aggregator, err = aggregator.LoadConfig(n.path("aggregator.yaml"))
	must(n.t, err)
}

// run runs a service until the test ends or stop is called.
func (n *network) run(service func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(n.t.Context()))
	var running sync.WaitGroup
	running.Go(func() {
		if err := service(ctx); err != nil && !errors.Is(err, context.Canceled) {
			n.t.Error(err)
		}
	})
	stop = func() {
		cancel()
		running.Wait()
	}
	n.t.Cleanup(stop)
	return stop
}

func (n *network) startNodes(list ...int) {
	for _, i := range list {
		n.stops[i] = n.run(func(ctx context.Context) error {
			return daemon.Operator(ctx, n.path("operator", i), func(err error) { n.t.Error(err) },
				func(d *operator.Dependencies) { d.Keeper = &faultySigner{d.Keeper, n.faults, i, ctx.Done()} })
		})
	}
}

func (n *network) startAggregator() (stop func()) {
	return n.run(func(ctx context.Context) error { return daemon.Aggregator(ctx, n.path("aggregator.yaml")) })
}

// height returns the chain's height, or 0 if the first node does not respond.
func (n *network) height() types.Height {
	h, _ := n.first.Height(n.t.Context())
	return h
}

// posted returns the light client's height.
func (n *network) posted() types.Height {
	final, err := n.light.Finalized(&bind.CallOpts{Context: n.t.Context()})
	must(n.t, err)
	return types.Height(final.Height)
}

// faults makes signers wait, in order to fail views and to halt the chain at a certain place.
type faults struct {
	mu           sync.Mutex
	fallbackOnly types.Epoch        // No steady view succeeds from the root of epoch 0 until this epoch.
	haltIn       types.Epoch        // If it is not zero, no operator signs more than a few votes in this epoch.
	votes        [operators]int     // The votes of each operator in that epoch.
	halted       [operators]bool    // Whether the operator is waiting with a vote.
	timeouts     map[int]types.Rank // The highest view that each operator has timed out.
}

func (f *faults) change(change func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	change()
}

// allows reports whether an operator may sign a statement now, and records it.
func (f *faults) allows(i int, statement types.Statement) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch s := statement.(type) {
	case types.Timeout:
		if at := (types.Rank{Epoch: s.Epoch, Era: s.Era, View: s.View}); f.timeouts[i].Less(at) {
			f.timeouts[i] = at
		}
	case types.Proposal:
		late := 0
		for _, at := range f.timeouts {
			if !at.Less(s.Slot.Rank()) {
				late++
			}
		}
		early := s.Slot.Rank().Less(types.Rank{View: 11})
		return early || s.Slot.Epoch >= f.fallbackOnly || !s.Slot.Era.Steady() || late >= operators/2
	case types.Vote:
		if f.haltIn != 0 && s.Slot.Epoch >= f.haltIn {
			f.halted[i] = f.votes[i] == 6
			f.votes[i] = min(f.votes[i]+1, 6)
			return !f.halted[i]
		}
	}
	return true
}

type faultySigner struct {
	operator.Signer
	faults  *faults
	index   int
	stopped <-chan struct{}
}

func (s *faultySigner) Sign(statement types.Statement) (types.Signature, error) {
	for !s.faults.allows(s.index, statement) {
		select {
		case <-s.stopped:
			return types.Signature{}, context.Canceled
		case <-time.After(10 * time.Millisecond):
		}
	}
	return s.Signer.Sign(statement)
}
