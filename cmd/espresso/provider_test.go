package main

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// finality is how far the finalized block is behind the head of Ethereum, at most.
const finality = 96

// providerCases are the limits and faults of commercial Ethereum RPC providers. The services need old logs on their
// first start, so the providers that prune logs come later in the list.
var providerCases = []struct {
	name string
	rpctest.Behaviour
	beside int // additional healthy providers that the case needs
}{
	{"five blocks of logs and single calls", rpctest.Behaviour{LogBlocks: 5, Batch: 1}, 0},
	{"no batches, and 500 blocks of logs", rpctest.Behaviour{LogBlocks: 500, NoBatch: true}, 0},
	{"429 for one request in ten", rpctest.Behaviour{Limited: 10}, 0},
	{"502 for one request in ten", rpctest.Behaviour{Down: 10}, 0},
	{"old logs are rejected, state is kept for 128 blocks", rpctest.Behaviour{LogsKept: 100, StateKept: 128}, 0},
	{"old logs are silently omitted", rpctest.Behaviour{LogsKept: 100, Forgets: true}, 0},
	{"transactions are accepted with an error", rpctest.Behaviour{Taken: "already known"}, 0},
	{"the response to a transaction is lost", rpctest.Behaviour{Taken: "502"}, 0},
	{"a silent WebSocket", rpctest.Behaviour{Silent: true}, 2},
	{"429 for an hour", rpctest.Behaviour{Limited: 1, RetryAfter: 3600}, 2},
	{"everything at once", rpctest.Behaviour{LogBlocks: 10, Batch: 10, Limited: 10, LogsKept: 100, StateKept: 128}, 1},
}

// providerFixture is one chain whose services keep their data while they move from one Ethereum RPC provider to the
// next.
type providerFixture struct {
	*shell
	world *avstest.Fixture
	api   string
	light *bindings.LightClientCaller
	followers
}

func newProviderFixture(t *testing.T) *providerFixture {
	t.Helper()
	r := &providerFixture{shell: newShell(t), world: avstest.New(t, avstest.Options{Operators: 1})}
	w := r.world
	r.must("keys new --kind ecdsa --keystore @eth.json --password-file @password")
	key := w.Keys[types.Address(w.L1.Account(1).Address)]
	for _, err := range []error{
		w.Deployment.Save(r.path("deployment.json")),
		keystore.CreateBLS(r.path("bls.json"), key, mustPassword(t), keystore.Light),
		vault.Init(r.path("vault"), key, w.Start.Domain),
		keystore.CreateECDSA(r.path("aggregator.json"), w.L1.Account(w.Payer()).Key, mustPassword(t), keystore.Light),
		keystore.CreateECDSA(r.path("slasher.json"), w.L1.Account(w.Payer()).Key, mustPassword(t), keystore.Light),
		r.createRollup(),
		w.L1.Mine(150), // Mine blocks, so that the light client's start lies well in the past.
		w.L1.Fast(true),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	r.write("deploy.yaml", deployExample(t, w.Strategy))
	r.api = freeAddress(t)
	var err error
	if r.light, err = bindings.NewLightClientCaller(w.Deployment.LightClient, w.L1.Client()); err != nil {
		t.Fatal(err)
	}
	return r
}

// configure points all services at the given Ethereum RPC endpoints.
func (r *providerFixture) configure(urls []string) {
	common := fmt.Sprintf("deployment: deployment.json\nl1_rpc: [%s]\nlog_level: error\n", strings.Join(urls, ", "))
	r.write("operator.yaml", common+fmt.Sprintf(`data_dir: operator
key: {keystore: bls.json, password_file: password, vault: vault, doppelganger: 0s}
p2p: {listen: ["127.0.0.1:0"]}
api: {listen: %q}
consensus: {min_block_interval: 100ms, l1_delay: 0s}
`, r.api))
	r.configureFollowers(common)
	posting := common + "operators: [http://" + r.api + "]\npoll: 100ms\ntimeout: 10s\n"
	r.write("aggregator.yaml", posting+`data_dir: aggregator
account: {keystore: aggregator.json, password_file: password, confirmations: 1, max_cost_gwei: 100000000, poll: 100ms}
every: {blocks: 1, time: 1s}
`)
	r.write("slasher.yaml", posting+`data_dir: slasher
account: {keystore: slasher.json, password_file: password, confirmations: 1, max_cost_gwei: 100000000, poll: 100ms}
`)
}

// height returns the sequencer height that is final on L1.
func (r *providerFixture) height() uint64 {
	f, err := r.light.Finalized(&bind.CallOpts{Context: r.t.Context()})
	if err != nil {
		r.t.Fatal(err)
	}
	return f.Height
}

// programs restarts all programs, and runs them until a new block of the operator has reached the rollup node, the
// full node and L1.
func (r *providerFixture) programs(t *testing.T) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	before, ended := r.height(), make(chan error, 5)
	defer stop()
	go func() { ended <- daemon.Operator(ctx, r.path("operator.yaml"), endProgram) }()
	go func() { ended <- daemon.Slasher(ctx, r.path("slasher.yaml"), false) }()
	go func() { ended <- daemon.Rollup(ctx, r.path("rollup.yaml")) }()
	go func() { ended <- daemon.Node(ctx, r.path("node.yaml"), endProgram) }()
	r.awaitFollowers(t, ended)
	// The aggregator starts last, because its transactions advance L1, and some providers then prune logs.
	go func() { ended <- daemon.Aggregator(ctx, r.path("aggregator.yaml")) }()
	untilOrEnded(t, ended, func() bool { return r.height() > before })
	stop()
	for range cap(ended) {
		if err := <-ended; err != nil && !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	}
}

func TestEveryProgramWorksWithEveryProvider(t *testing.T) {
	t.Parallel()
	r := newProviderFixture(t)
	// Unless the full test suite runs, start the services once on an RPC provider that has all logs. Their first start
	// needs old logs, and the providers that the short suite tests have pruned them.
	if !testsize.Full() {
		r.configure([]string{rpctest.New(t, r.world.L1.HTTP(), rpctest.Behaviour{Finality: finality}).URL})
		r.programs(t)
	}
	for _, h := range providerCases {
		if !testsize.Full() && !h.Forgets && h.name != "everything at once" {
			continue
		}
		t.Run(h.name, func(t *testing.T) {
			h.Finality = finality
			if h.LogsKept > 0 {
				r.updateRollup(t)
			}
			var urls []string
			for range h.beside {
				urls = append(urls, rpctest.New(t, r.world.L1.HTTP(), rpctest.Behaviour{Finality: finality}).URL)
			}
			p := rpctest.New(t, r.world.L1.HTTP(), h.Behaviour)
			if h.Silent {
				urls = append(urls, p.WS())
			} else {
				urls = append(urls, p.URL)
			}
			r.configure(urls)
			r.programs(t)
			rpcs := " --rpc " + strings.Join(urls, " --rpc ")
			// Every command would wait once for the RPC provider that never responds, so run only one command.
			if h.Silent {
				r.must("operator status --deployment @deployment.json --ecdsa-keystore @eth.json" + rpcs)
				return
			}
			r.commands(t, rpcs, h.Taken != "")
		})
	}
}

// join registers another operator. It returns the name of its Ethereum keystore. The BLS keystore adds ".bls".
func (r *providerFixture) join(t *testing.T, rpcs string) string {
	t.Helper()
	w, number := r.world, r.world.Payer()
	name := fmt.Sprint("operator-", number)
	token, err := bindings.NewDevToken(w.Deployment.Token, w.L1.Client())
	if err != nil {
		t.Fatal(err)
	}
	signer, err := w.L1.Signer(number)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := token.Mint(signer, signer.From, big.NewInt(1e18)); err != nil {
		t.Fatal(err)
	}
	err = keystore.CreateECDSA(r.path(name), w.L1.Account(number).Key, mustPassword(t), keystore.Light)
	if err != nil {
		t.Fatal(err)
	}
	bls := name + ".bls"
	r.must("keys new --kind bls --password-file @password --keystore @" + bls)
	join := "operator register --socket 127.0.0.1:9470 --deposit 1 --deployment @deployment.json" + rpcs +
		" --strategy " + w.Strategy.Hex() + " --ecdsa-keystore @" + name + " --ecdsa-password-file @password" +
		" --bls-keystore @" + bls + " --bls-password-file @password"
	r.must(join)
	if out := r.must(join + " --broadcast"); !strings.Contains(out, "done") {
		t.Errorf("register: %s", out)
	}
	return name
}

// commands registers an operator, and runs the other commands that read Ethereum.
func (r *providerFixture) commands(t *testing.T, rpcs string, deploys bool) {
	t.Helper()
	w, name := r.world, r.join(t, rpcs)
	account := " --ecdsa-keystore @" + name + " --ecdsa-password-file @password" + rpcs
	on := " --deployment @deployment.json" + account
	if s := decode[enroll.Status](t, r.must("operator status --json"+on)); !s.Member {
		t.Errorf("status: %+v", s)
	}
	if out := r.must("client table --deployment @deployment.json" + rpcs); !strings.Contains(out, `"started"`) {
		t.Errorf("client table: %s", out)
	}
	bare := deploy.Deployment{ChainID: w.Deployment.ChainID, CoreAddresses: w.Deployment.CoreAddresses,
		Strategies: w.Deployment.Strategies}
	if err := bare.Save(r.path("bare.json")); err != nil {
		t.Fatal(err)
	}
	r.must("deploy --config @deploy.yaml --deployment @bare.json" + account)
	if deploys {
		r.must("deploy --broadcast --config @deploy.yaml --deployment @bare.json" + account)
	}
}
