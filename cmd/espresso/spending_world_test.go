package main

import (
	"context"
	"crypto/ecdsa"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/IStrategy"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// These are the contract delays on the L1 chain that the tests share, in blocks. They are short because the test mines
// through them.
const (
	spendingWindow  = 400 // delay of deallocations and withdrawals in EigenLayer
	spendingNotice  = 5   // delay of a builder's withdrawal from its escrow
	spendingAuction = 50
)

// sharedChain is the L1 chain that sequences of commands share. The first one that needs it starts it. Account 0 has
// deployed the contracts and is the AVS admin.
type sharedChain struct {
	t        *testing.T
	l1       *devl1.L1
	d        *deploy.Deployment
	accounts int // number of accounts that are in use
}

// startSpendingChain starts a chain that mines a block for each transaction, and otherwise only on request.
func startSpendingChain(t *testing.T) *devl1.L1 {
	return devl1test.Start(t, devl1.Config{BlockTime: -1, Fast: true, Finality: 2, Seed: t.Name(), Accounts: 32})
}

func (s *sharedChain) start(w *spendingWorld) {
	s.l1 = startSpendingChain(s.t)
	w.l1 = s.l1
	w.mine(spendingWindow + 1) // EigenLayer cannot slash on a chain that is shorter than this window
	owner, eth := signerOf(s.t, s.l1, 0), s.l1.Client()
	d := deployDev(s.t, s.l1, deploy.DevConfig{Native: true,
		Delays: deploy.Delays{Deallocation: spendingWindow, Configuration: 1, Withdrawal: spendingWindow}})
	var tx *types.Transaction
	var err error
	d.Escrow, tx, _, err = bindings.DeployBuilderEscrow(owner, eth, d.LightClient, d.EspressoAVS, spendingNotice)
	w.mined(tx, err)
	d.Market, tx, _, err = bindings.DeploySequencingMarket(owner, eth, spendingAuction)
	w.mined(tx, err)
	s.d = d
}

// spendingWorld is the directory, the chain and the account with which one sequence of commands is tested.
type spendingWorld struct {
	*shell
	group *testing.T // the test of the whole command sequence, which outlives the subtest t
	l1    *devl1.L1
	d     *deploy.Deployment // nil on a chain that is not shared, unless the test sets it
	// vars holds the values that replace $NAME in a command line. It has RPC, BEACON, ACCOUNT, KEY (the keystore flags)
	// and ON (the keystore flags with --rpc and --deployment).
	vars map[string]string
	key  *ecdsa.PrivateKey // key of the account that pays
	// binary is the program that runs the commands. If it is empty, they run in this process.
	binary string

	shared             *sharedChain
	l1Link, rollupLink *faultyLink
}

func newSpendingWorld(t *testing.T, shared *sharedChain, group spendingGroup) *spendingWorld {
	w := &spendingWorld{shell: newShell(t), group: t, shared: shared, vars: map[string]string{}}
	if group.ownChain != nil {
		if w.l1 = group.ownChain(w); w.l1 == nil { // nil means that ownChain has already set up w completely
			return w
		}
	} else {
		if shared.d == nil {
			shared.start(w)
		}
		w.l1, w.d = shared.l1, shared.d
		w.check(w.d.Save(w.path("deployment.json")))
	}
	w.l1Link = newFaultyLink(t, w.l1.HTTP(), w.l1)
	w.vars["RPC"], w.vars["BEACON"] = w.l1Link.url, w.l1.Beacon()
	w.use(w.newAccount())
	return w
}

// in runs f with t as the current test.
func (w *spendingWorld) in(t *testing.T, f func()) {
	w.t = t
	defer func() { w.t = w.group }()
	f()
}

// newAccount returns the key of an account that has ETH and has not been used.
func (w *spendingWorld) newAccount() *ecdsa.PrivateKey {
	w.shared.accounts++
	return w.l1.Account(w.shared.accounts).Key
}

// use makes the key's account the one that pays for the following commands.
func (w *spendingWorld) use(key *ecdsa.PrivateKey) {
	w.key = key
	file := w.path(w.address().Hex() + ".json")
	if _, err := os.Stat(file); err != nil {
		w.check(keystore.CreateECDSA(file, key, mustPassword(w.t), keystore.Light))
	}
	w.vars["ACCOUNT"], w.vars["KEYSTORE"] = w.address().Hex(), file
	w.vars["KEY"] = "--ecdsa-keystore " + file + " --ecdsa-password-file @password"
	w.vars["ON"] = "--rpc " + w.vars["RPC"] + " --deployment @deployment.json " + w.vars["KEY"]
}

func (w *spendingWorld) address() common.Address { return crypto.PubkeyToAddress(w.key.PublicKey) }

func (w *spendingWorld) check(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *spendingWorld) mine(blocks int) { w.check(w.l1.Mine(blocks)) }

// mined waits for a transaction that the test has sent through a contract binding.
func (w *spendingWorld) mined(tx *types.Transaction, err error) {
	w.t.Helper()
	w.check(err)
	devl1test.Mined(w.t, w.l1, tx)
}

// transactor signs for the account that pays.
func (w *spendingWorld) transactor() *bind.TransactOpts {
	opts, err := bind.NewKeyedTransactorWithChainID(w.key, new(big.Int).SetUint64(w.l1.ChainID()))
	w.check(err)
	opts.Context = w.t.Context()
	return opts
}

// mint gives the account whole tokens of each operator set's first strategy.
func (w *spendingWorld) mint(tokens int64) {
	amount := new(big.Int).Mul(big.NewInt(tokens), big.NewInt(params.Ether))
	for _, at := range []common.Address{w.d.Strategies[0], w.d.Redistributing[0]} {
		strategy, err := IStrategy.NewIStrategyCaller(at, w.l1.Client())
		w.check(err)
		address, err := strategy.UnderlyingToken(nil)
		w.check(err)
		token, err := bindings.NewDevToken(address, w.l1.Client())
		w.check(err)
		w.mined(token.Mint(w.transactor(), w.address(), amount))
	}
}

// do runs a command without injecting RPC faults, and returns what it printed to stdout and stderr.
func (w *spendingWorld) do(line string) string {
	w.t.Helper()
	for _, link := range w.links() {
		link.behave()
	}
	out, err := w.runContext(w.t.Context(), line)
	if err != nil {
		w.t.Fatalf("%s: %v\n%s", line, err, out)
	}
	return out
}

// shows runs a command that must print the text exactly once.
func (w *spendingWorld) shows(line, text string) {
	w.t.Helper()
	if out := w.do(line); strings.Count(out, text) != 1 {
		w.t.Fatalf("%s does not print %q exactly once:\n%s", line, text, out)
	}
}

func (w *spendingWorld) expand(text string) string {
	return os.Expand(text, func(name string) string { return w.vars[name] })
}

func (w *spendingWorld) runContext(ctx context.Context, line string) (string, error) {
	var out strings.Builder
	err := w.runWriting(ctx, line, &out, &out)
	// The output includes standard error, whose note about the private copy of EigenLayer would break the parsing of
	// JSON.
	return strings.ReplaceAll(out.String(), "note: "+deploy.PrivateCoreNotice+"\n", ""), err
}

func (w *spendingWorld) runWriting(ctx context.Context, line string, stdout, stderr io.Writer) error {
	args := []string{"espresso"}
	for word := range strings.FieldsSeq(w.expand(line)) {
		if name, ok := strings.CutPrefix(word, "@"); ok {
			word = w.path(name)
		}
		args = append(args, word)
	}
	if w.binary != "" {
		process := exec.CommandContext(ctx, w.binary, args[1:]...)
		process.Stdout, process.Stderr = stdout, stderr
		return process.Run()
	}
	app := newApp()
	app.Writer, app.ErrWriter = stdout, stderr
	return devl1test.Within(ctx, devl1test.Limit, func(ctx context.Context) error { return app.RunContext(ctx, args) })
}

// until polls until the condition holds.
func (w *spendingWorld) until(what string, holds func() bool) {
	w.t.Helper()
	for deadline := time.Now().Add(devl1test.Limit); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			w.t.Fatalf("timed out waiting until %s", what)
		}
	}
}

// spendingService describes a command that runs until it is stopped, and serves /healthz on $LISTEN.
type spendingService struct {
	// done reports whether the service has completed its work.
	done func(w *spendingWorld) bool
}

// run starts the service, and stops it once it has shown the expected behavior.
func (s *spendingService) run(ctx context.Context, w *spendingWorld, line string, dry, wantUnhealthy bool) (
	out string, err error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		out, err = w.runContext(ctx, line)
	}()
	var unhealthy error
	var lastBody string
	w.until("the service has shown the expected behavior", func() bool {
		select {
		case <-ended:
			return true
		default:
		}
		status, body := getText("http://" + w.vars["LISTEN"] + "/healthz")
		if body != lastBody {
			w.t.Logf("/healthz: %s", body)
			lastBody = body
		}
		// This chain's clock runs in the past, so the age of its blocks alone does not count as a problem.
		if strings.HasPrefix(body, "no Ethereum endpoint has a recent block") && strings.Count(body, "\n") <= 1 {
			status = http.StatusOK
		}
		if wantUnhealthy && status == http.StatusServiceUnavailable && !strings.HasPrefix(body, "starting") {
			unhealthy = errors.New(body)
			_, metrics := getText("http://" + w.vars["LISTEN"] + "/metrics")
			want := fmt.Sprintf("espresso_l1_account_balance_ether{account=%q} 0\n", w.address())
			if !strings.Contains(metrics, want) || !strings.Contains(metrics, "espresso_healthy 0") {
				w.t.Errorf("the metrics do not show the empty account:\n%s", metrics)
			}
		}
		return unhealthy != nil || !wantUnhealthy && (dry || s.done(w)) && status == http.StatusOK
	})
	stop()
	<-ended
	return out, errors.Join(err, unhealthy)
}

// getText returns the status and the body of a response, or 0 if there is none.
func getText(url string) (int, string) {
	response, err := http.Get(url)
	if err != nil {
		return 0, ""
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	return response.StatusCode, string(body)
}
