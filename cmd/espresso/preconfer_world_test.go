package main

import (
	"context"
	"crypto/ecdsa"
	"fmt"
	"math/big"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

const (
	// soldTimeout limits each wait of a soldWorld.
	soldTimeout    = 3 * time.Minute
	soldCoverEther = 0.0001
	soldPassword   = "a password for tests"
)

// soldWorld is a devnet with a marketplace.
type soldWorld struct {
	t         testing.TB
	dir       string
	l1URL     string
	operators []string
	attester  string // the address of an operator
	l1        *ethclient.Client
	chainID   uint64
	market    *marketplace.Contract
	funder    *ecdsa.PrivateKey
	sent      []*gethtypes.Transaction // to L1, since the last call of awaitL1
	rollups   []*soldRollup
}

func (w *soldWorld) ok(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *soldWorld) path(parts ...string) string {
	return filepath.Join(w.dir, filepath.Join(parts...))
}

// until repeats try until it succeeds.
func (w *soldWorld) until(try func(context.Context) error) {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), soldTimeout)
	defer cancel()
	for err := try(ctx); err != nil; err = try(ctx) {
		if clock.Sleep(ctx, 500*time.Millisecond) != nil {
			w.t.Fatal(err)
		}
	}
}

// newSoldWorld starts a devnet, and creates rollups whose rights are sold separately. If partner is set, each has a
// partner rollup. It starts no rollup node and no preconfer.
func newSoldWorld(t testing.TB, roundSeconds uint8, rollups int, partner bool) *soldWorld {
	w := &soldWorld{t: t, dir: t.TempDir()}
	w.startDevnet()
	w.deployMarket(roundSeconds)
	bond := big.NewInt(params.Ether)
	for i := range rollups {
		r := &soldRollup{soldWorld: w, chain: int64(9001 + 2*i), api: w.freeAddress(), health: w.freeAddress(),
			own: w.freePorts(), other: w.freePorts()}
		r.seller, r.buyer = w.newAccount(r.name("seller")), w.newAccount(r.name("buyer"))
		w.send(w.funder)(w.market.Form(marketplace.Group{Bond: bond, Sellers: []common.Address{accountOf(r.seller)}}))
		w.rollups = append(w.rollups, r)
	}
	w.awaitL1()
	for i, r := range w.rollups {
		w.send(r.seller)(w.market.Sell(uint32(1+i), big.NewInt(params.GWei)))
		w.send(r.buyer)(w.market.AddBond(bond))
	}
	w.awaitL1()
	var creating sync.WaitGroup
	for _, r := range w.rollups {
		creating.Go(func() { r.create(partner) })
	}
	if creating.Wait(); t.Failed() {
		t.FailNow()
	}
	return w
}

func (w *soldWorld) startDevnet() {
	started, stopped := make(chan struct{}), make(chan error, 1)
	out := &events{watch: func(e map[string]any) {
		switch e["event"] {
		case "l1":
			w.l1URL = e["http"].(string)
		case "endpoint":
			w.operators = append(w.operators, e["api"].(string))
		case "registered":
			w.attester = e["operator"].(string)
		case "started":
			close(started)
		}
	}}
	cfg := testDevnet(func(c *devnet.Config) { c.DataDir, c.BlockTime, c.Finality = w.path("net"), time.Second, 2 })
	cfg.Epoch, cfg.EveryT = devnet.DefaultConfig().Epoch, 2*time.Second
	ctx, stop := context.WithCancel(context.WithoutCancel(w.t.Context()))
	go func() {
		stopped <- devnet.Run(ctx, cfg, thisProgram(out))
		close(stopped)
	}()
	w.t.Cleanup(func() {
		stop()
		<-stopped
	})
	select {
	case <-started:
	case err := <-stopped:
		w.t.Fatalf("the devnet ended: %v", err)
	}
	var err error
	w.l1, err = ethclient.DialContext(w.t.Context(), w.l1URL)
	w.ok(err)
	w.t.Cleanup(w.l1.Close)
}

func accountOf(key *ecdsa.PrivateKey) common.Address { return crypto.PubkeyToAddress(key.PublicKey) }

func (w *soldWorld) transactor(key *ecdsa.PrivateKey) *bind.TransactOpts {
	opts, err := bind.NewKeyedTransactorWithChainID(key, new(big.Int).SetUint64(w.chainID))
	w.ok(err)
	return opts
}

// deployMarket deploys a marketplace with short periods.
func (w *soldWorld) deployMarket(roundSeconds uint8) {
	d, err := deploy.Load(w.path("net", "deployment.json"))
	w.ok(err)
	password, err := keystore.ReadPasswordFile(w.path("net", "keys", "builder.password"))
	w.ok(err)
	w.funder, err = keystore.LoadECDSA(w.path("net", "keys", "builder.json"), password)
	w.ok(err)
	w.chainID = d.ChainID
	w.ok(deploy.DeployerFor(w.l1, w.transactor(w.funder)).Marketplace(w.t.Context(), d, deploy.MarketplaceConfig{
		Padded:       true,
		RoundSeconds: roundSeconds, PeriodRounds: 24 / uint32(roundSeconds), LeadRounds: 3}))
	w.ok(d.Save(w.path("deployment.json")))
	w.market, err = marketplace.Open(w.t.Context(), w.l1, d.ChainID, d.Marketplace)
	w.ok(err)
	w.ok(os.WriteFile(w.path("password"), []byte(soldPassword), 0o600))
}

// newAccount writes the keystore of a new account, and sends ETH to it on L1.
func (w *soldWorld) newAccount(name string) *ecdsa.PrivateKey {
	key, err := crypto.GenerateKey()
	w.ok(err)
	password, err := keystore.NewPassword(soldPassword)
	w.ok(err)
	w.ok(keystore.CreateECDSA(w.path(name+".json"), key, password, keystore.Light))
	amount := new(big.Int).Mul(big.NewInt(100), big.NewInt(params.Ether))
	w.send(w.funder)(poster.Call{To: new(accountOf(key)), Value: amount}, nil)
	return key
}

// send returns a function that sends an L1 transaction without waiting for it.
func (w *soldWorld) send(key *ecdsa.PrivateKey) func(poster.Call, error) {
	return func(call poster.Call, err error) {
		w.ok(err)
		opts := w.transactor(key)
		opts.Value, opts.GasLimit = call.Value, 1_000_000
		if n := len(w.sent); key == w.funder && n > 0 { // the pool updates its pending nonces asynchronously
			opts.Nonce = new(big.Int).SetUint64(w.sent[n-1].Nonce() + 1)
		}
		tx, err := bind.NewBoundContract(*call.To, abi.ABI{}, w.l1, w.l1, w.l1).RawTransact(opts, call.Data)
		w.ok(err)
		w.sent = append(w.sent, tx)
	}
}

// awaitL1 waits until the transactions of send have succeeded.
func (w *soldWorld) awaitL1() {
	for _, tx := range w.sent {
		receipt, err := bind.WaitMined(w.t.Context(), w.l1, tx)
		if w.ok(err); receipt.Status != gethtypes.ReceiptStatusSuccessful {
			w.t.Fatalf("the L1 transaction with the data %x reverted", tx.Data())
		}
	}
	w.sent = nil
}

func (w *soldWorld) freeAddress() string {
	address, err := p2p.Loopback()
	w.ok(err)
	return address
}

// nodePorts holds the host:port of a rollup node's two JSON-RPC servers.
type nodePorts struct{ final, wallet string }

func (w *soldWorld) freePorts() nodePorts { return nodePorts{w.freeAddress(), w.freeAddress()} }

// soldRollup is a rollup whose preconfer and one other node run as separate processes.
type soldRollup struct {
	*soldWorld
	chain         int64 // the partner's chain ID is the next one
	seller, buyer *ecdsa.PrivateKey
	api, health   string    // the preconfer's host:port
	own, other    nodePorts // of the preconfer's node, and of the other one
}

func (r *soldRollup) name(what string) string { return fmt.Sprintf("%s-%d", what, r.chain) }

// create runs `espresso rollup new`. It does not call Fatal, so it can run on any goroutine.
func (r *soldRollup) create(partner bool) {
	args := strings.Fields(fmt.Sprintf("rollup new --chain-id %d --seller %s --attester %s --l1-rpc %s --url %s "+
		"--broadcast", r.chain, accountOf(r.seller), r.attester, r.l1URL, r.operators[0]))
	args = append(args, "--dir", r.path(r.name("rollup")), "--deployment", r.path("deployment.json"),
		"--ecdsa-keystore", r.path(r.name("seller")+".json"), "--ecdsa-password-file", r.path("password"))
	if partner {
		args = append(args, "--partner", fmt.Sprint(r.chain+1))
	}
	for _, hex := range []string{scriptKey, loadKey} {
		args = append(args, "--fund", accountOf(crypto.ToECDSAUnsafe(common.FromHex(hex))).Hex()+"=20")
	}
	ctx, cancel := context.WithTimeout(r.t.Context(), soldTimeout)
	defer cancel()
	for {
		output, err := exec.CommandContext(ctx, os.Args[0], args...).CombinedOutput()
		if err == nil {
			return
		}
		if !strings.Contains(string(output), "fewer than two recent") || clock.Sleep(ctx, 2*time.Second) != nil {
			r.t.Errorf("rollup new: %v: %s", err, output)
			return
		}
	}
}

// startNodes starts the other node and the preconfer, which reaches the sequencer at the given URL.
func (r *soldRollup) startNodes(sequencer string) (preconfer *exec.Cmd) {
	writeNode := func(name string, ports nodePorts, operator string) {
		r.ok(os.WriteFile(r.path(name+".yaml"), fmt.Appendf(nil, `{genesis: %s/genesis.json, data_dir: %s, listen: %q,
deployment: deployment.json, l1_rpc: [%q], operators: [%q], log_level: warn,
preconfirmations: {listen: %q, allow_private_urls: true, min_cover_gwei: 1}}`,
			r.name("rollup"), name, ports.final, r.l1URL, operator, ports.wallet), 0o600))
	}
	writeNode(r.name("own"), r.own, sequencer)
	writeNode(r.name("other"), r.other, r.operators[1])
	r.ok(os.WriteFile(r.path(r.name("preconfer")+".yaml"), fmt.Appendf(nil, `{rollups: [%s.yaml], data_dir: %s,
account: {keystore: %s.json, password_file: password, confirmations: 1, poll: 500ms}, listen: %q, poll: 2s,
api: {listen: %q, url: "http://%[5]s"}, cover: "%f", max_loss: "1", bids: [{max_price: "0.01"}]}`,
		r.name("own"), r.name("preconfer"), r.name("buyer"), r.health, r.api, soldCoverEther), 0o600))
	r.start("rollup", r.name("other"))
	return r.startPreconfer()
}

func (r *soldRollup) startPreconfer() *exec.Cmd { return r.start("preconfer", r.name("preconfer")) }

// start runs a service in another process until the test ends, and logs its output if the test has failed.
func (w *soldWorld) start(service, config string) *exec.Cmd {
	cmd := exec.CommandContext(w.t.Context(), os.Args[0], service, "run", "--config", w.path(config+".yaml"))
	log, err := os.CreateTemp(w.dir, config+"-*.log")
	w.ok(err)
	cmd.Stdout, cmd.Stderr = log, log
	w.ok(cmd.Start())
	w.t.Cleanup(func() {
		_ = cmd.Wait() // the end of the test has killed it
		w.ok(log.Close())
		if output, err := os.ReadFile(log.Name()); err == nil && w.t.Failed() {
			w.t.Logf("%s:\n%s", config, output)
		}
	})
	return cmd
}
