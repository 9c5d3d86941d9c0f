package main

import (
	"bytes"
	"context"
	"fmt"
	"math/big"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPodManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/internal/app/deployconfig"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// These delays are in blocks. The window is much longer than any sequence of transactions, so that a second one shows.
const (
	lifeWindow        = 40
	lifeEjectionDelay = 12
)

// These are the accounts of the test chain. Each delegator takes the next unused one.
const (
	lifeAdmin = iota
	lifeOperator
	lifeOtherAVS
	lifeFirstDelegator
)

// lifeWorld is the chain, the operator's directory and the history of one seed.
type lifeWorld struct {
	t      *testing.T
	rand   *rand.Rand
	counts lifeCounts

	l1         *devl1.L1
	d          *deploy.Deployment
	minimum    uint64         // The minimum weight, in gwei.
	strategies []lifeStrategy // Set 0 comes first, and a strategy that counts in no set comes last.
	allocation *AllocationManager.AllocationManager
	delegation *DelegationManager.DelegationManager
	pods       *EigenPodManager.EigenPodManager
	avs        *bindings.EspressoAVS

	mining sync.Mutex // It is held while a transaction is mined.
	chores uint64     // The blocks spent on obtaining tokens, and on confirmations by the beacon chain.

	shell   *shell
	self    common.Address
	socket  string
	key     *bls.SecretKey
	keyFile string

	accounts   int                  // The number of accounts in use.
	delegators []int                // The accounts that delegate to the operator.
	validators []beaconchain.Pubkey // They withdraw to the operator's pod.
	deposits   int64                // The number of validator keys in use, including those of delegators.
	slashes    []lifeSlash
	slashedETH float64 // What both AVSs have taken from the operator's own native ETH.

	now      *lifeState            // The contracts' state after the last step.
	statuses map[string]lifeStatus // The statuses that were checked against that state, by goal.
	history  []string
	printed  string // The output of the last command other than `status`.
}

// newLifeWorld returns a world that must still be started. If the test fails, it prints the world's history.
func newLifeWorld(t *testing.T, seed uint64, counts lifeCounts) *lifeWorld {
	w := &lifeWorld{t: t, rand: rand.New(rand.NewPCG(seed, 0)), counts: counts}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("The steps were:\n%s\n\nThe last command printed:\n%s\nThe contracts held:\n%s",
				strings.Join(w.history, "\n"), w.printed, w.now)
		}
	})
	return w
}

// lifeStrategy is a strategy of EigenLayer. The token of native ETH is zero.
type lifeStrategy struct {
	address, token common.Address
	symbol         string
	set            int // The operator set that counts the strategy, or noSet.
}

const noSet = -1

func (s lifeStrategy) isNative() bool { return s.address == deploy.NativeETH }

// orPanic shortens the many contract calls. runLife reports the panic as a failure of the seed.
func orPanic[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func (w *lifeWorld) check(err error) {
	if w.t.Helper(); err != nil {
		w.t.Fatal(err)
	}
}

// fault ends the seed because the product has done something wrong.
func (w *lifeWorld) fault(format string, args ...any) {
	w.t.Helper()
	w.t.Fatalf("FAULT: "+format, args...)
}

func (w *lifeWorld) record(format string, args ...any) {
	w.history = append(w.history, fmt.Sprintf("%5d  ", w.head())+fmt.Sprintf(format, args...))
}

// start copies the chain, and sets up the operator's directory with `init`. The AVS has the sample's sets. If
// likeDevnet is true, set 0 also has a token, which comes before native ETH.
func (w *lifeWorld) start(likeDevnet bool) {
	sample := orPanic(deployconfig.Load(filepath.Join("..", "..", "config-files", "deploy.yaml")))
	w.minimum = uint64(orPanic(strconv.ParseFloat(sample.MinimumStake, 64)) * 1e9)
	o := chaintest.Options{
		Chain:         devl1.Config{Seed: "life cycle", Accounts: lifeFirstDelegator + lifeActions + 4},
		Window:        lifeWindow,
		Slashable:     true,
		MinimumStake:  w.minimum,
		EjectionDelay: lifeEjectionDelay,
		OnlyNativeETH: !likeDevnet,
		NativeETHLast: likeDevnet,
	}
	w.connect(chaintest.Prepared(w.t, [2]any{"life cycle", o}, func() *chaintest.Network {
		n := chaintest.Deploy(w.t, o)
		w.connect(n)
		w.createOtherAVS()
		for _, s := range w.tokenStrategies() { // A share price only moves gradually if a strategy has deposits.
			w.depositDirectly(lifeAdmin, s, 1000)
		}
		w.mineUntil(lifeFirstBlock)
		return n
	}))
	w.history = nil
	w.mineEachTransaction()
	w.count("network: token in set 0", likeDevnet)
	w.count("network: sample", !likeDevnet)
	w.record("the strategies are %v", w.strategies)

	w.shell, w.accounts, w.socket = newShell(w.t), lifeFirstDelegator, freeAddress(w.t)
	w.t.Chdir(w.shell.dir)
	w.check(w.d.Save("network.json"))
	w.check(os.Mkdir("keys", 0o700))
	w.shell.write("keys/bls.password", w.shell.read("password"))
	w.keyFile = "keys/bls.json"
	w.key = w.newKey(w.keyFile, "vault")
	w.mustRun(fmt.Sprintf("operator init --deployment network.json --l1-rpc %s --beacon %s --socket %s "+
		"--api-listen %s %s", w.l1.HTTP(), w.l1.Beacon(), w.socket, freeAddress(w.t), w.keystoreFlags(lifeOperator)))
}

func (s lifeStrategy) String() string {
	return fmt.Sprintf("%s (%s, set %d)", s.symbol, s.address, s.set)
}

func (w *lifeWorld) connect(n *chaintest.Network) {
	w.l1, w.d, w.self = n.L1, n.Deployment, n.L1.Account(lifeOperator).Address
	eth := w.l1.Client()
	w.allocation = orPanic(AllocationManager.NewAllocationManager(w.d.AllocationManager, eth))
	w.delegation = orPanic(DelegationManager.NewDelegationManager(w.d.DelegationManager, eth))
	w.pods = orPanic(EigenPodManager.NewEigenPodManager(w.d.EigenPodManager, eth))
	w.avs = orPanic(bindings.NewEspressoAVS(w.d.EspressoAVS, eth))
	native := lifeStrategy{address: deploy.NativeETH, symbol: "ETH"}
	token := lifeStrategy{n.Tokens[0].Strategy, n.Tokens[0].Token, "STAKE", 0}
	liquid := lifeStrategy{n.LiquidTokens[0].Strategy, n.LiquidTokens[0].Token, "LST", 1}
	if w.strategies = []lifeStrategy{token, native, liquid}; len(w.d.Strategies) == 1 {
		token.set = noSet
		w.strategies = []lifeStrategy{native, liquid, token}
	}
}

func (w *lifeWorld) tokenStrategies() []lifeStrategy {
	return slices.DeleteFunc(slices.Clone(w.strategies), lifeStrategy.isNative)
}

func (w *lifeWorld) liquidStrategy() lifeStrategy {
	return w.strategies[slices.IndexFunc(w.strategies, func(s lifeStrategy) bool { return s.set == 1 })]
}

// acceptedStrategies returns the strategies that count in a set of the AVS.
func (w *lifeWorld) acceptedStrategies() []lifeStrategy {
	return slices.DeleteFunc(slices.Clone(w.strategies), func(s lifeStrategy) bool { return s.set == noSet })
}

// newKey creates a BLS key and its slashing protection database. `init` keeps an existing key, and this one is cheap to
// unlock.
func (w *lifeWorld) newKey(file, vault string) *bls.SecretKey {
	w.shell.must("keys new --kind bls --password-file password --deployment network.json --keystore " + file +
		" --vault " + vault)
	return orPanic(keystore.LoadBLS(file, mustPassword(w.t)))
}

// keystoreFlags writes the keystore of an account, and returns the flags that select it.
func (w *lifeWorld) keystoreFlags(account int) string {
	file := fmt.Sprintf("account%d.json", account)
	w.check(keystore.CreateECDSA(file, w.l1.Account(account).Key, mustPassword(w.t), keystore.Light))
	return "--ecdsa-keystore " + file + " --ecdsa-password-file password"
}

// signer returns an account with a fixed gas limit. An estimate is too low if EigenLayer has already stored a snapshot
// in the newest block.
func (w *lifeWorld) signer(account int) *bind.TransactOpts {
	signer := signerOf(w.t, w.l1, account)
	signer.GasLimit = 5_000_000
	return signer
}

// execute runs a command line in the complete command tree.
func (w *lifeWorld) execute(line string) (stdout, stderr string, err error) {
	out, progress := new(bytes.Buffer), &lifeProgress{w: w}
	app := newApp()
	app.Writer, app.ErrWriter = out, progress
	err = devl1test.Within(w.t.Context(), devl1test.Limit, func(ctx context.Context) error {
		return app.RunContext(ctx, strings.Fields("espresso "+line))
	})
	return out.String(), progress.text.String(), err
}

// run runs a command as a step of the history, and returns its error. Ethereum never fails in this
// test, so a runtime error is a fault.
func (w *lifeWorld) run(line string) error {
	w.record("espresso %s", line)
	stdout, stderr, err := w.execute(line)
	if w.printed = stderr + stdout; err != nil {
		w.record("  error: %v", err)
		if codeOf(err, exitRuntimeError) != exitRejected {
			w.fault("`%s` failed with a runtime error: %v", line, err)
		}
	}
	return err
}

func (w *lifeWorld) mustRun(line string) {
	if err := w.run(line); err != nil {
		w.fault("`%s` failed: %v", line, err)
	}
}

// wholeTokens converts an amount in wei. All tokens of the test have 18 decimals.
func wholeTokens(wei *big.Int) float64 {
	amount, _ := new(big.Rat).SetFrac(wei, big.NewInt(1e18)).Float64()
	return amount
}

// weiOf converts whole tokens, and rounds down to a whole gwei.
func weiOf(tokens float64) *big.Int {
	return new(big.Int).Mul(big.NewInt(int64(tokens*1e9)), big.NewInt(1e9))
}
