// Package avstest provides a test fixture for the services that connect operators to Ethereum. It has an in-process
// Ethereum chain, the real EigenLayer core, the AVS contracts and registered operators. After the setup, blocks are
// only mined on request.
//
// Only tests import this package.
package avstest

import (
	"context"
	"fmt"
	"math/big"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
)

// Fixture is a deployed and started AVS. Subtests can share it: each continues from the state that the previous one
// left, and pays from its own account.
type Fixture struct {
	L1         *devl1.L1
	Deployment *deploy.Deployment
	Start      *registry.Start
	Chain      *chain.Chain
	Keys       map[types.Address]*bls.SecretKey

	usedAccounts int
}

// Options configures a Fixture.
type Options struct {
	Operators   int      // The operators use accounts 1 to Operators. Account 0 owns the contracts.
	Small       int      // This many of the last operators have 0.1% of the usual stake.
	Sockets     []string // The p2p addresses of the first operators. The others get unused ports.
	EpochBlocks uint64   // 0 selects the default epoch length.
	// Window is the number of L1 blocks for which stake stays slashable after an operator leaves. New mines that many
	// blocks first, because EigenLayer cannot slash on a shorter chain. 0 selects a long window, with which slashing
	// fails.
	Window uint32
	// Amsterdam runs the chain under the Amsterdam rules instead of Osaka.
	Amsterdam bool
	// StrictCheckpoints deploys the light client that requires each checkpoint to extend the previous one.
	StrictCheckpoints bool
}

// New starts a chain, deploys the contracts, registers the operators and starts the light client. It fails the test on
// any error.
func New(t *testing.T, o Options) *Fixture {
	t.Helper()
	l1 := devl1test.Start(t, devl1.Config{BlockTime: -1, Fast: true, Seed: t.Name(), Accounts: o.Operators + 64,
		Amsterdam: o.Amsterdam})
	w := &Fixture{L1: l1, Keys: map[types.Address]*bls.SecretKey{}, usedAccounts: o.Operators}
	owner, err := l1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	owner.Context = t.Context()
	w.deploy(t, owner, o)
	for i := 1; i <= o.Operators; i++ {
		stake := big.NewInt(1e18)
		if i > o.Operators-o.Small {
			stake = big.NewInt(1e15)
		}
		socket := fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", 9000+i)
		if i <= len(o.Sockets) {
			socket = o.Sockets[i-1]
		}
		w.register(t, i, stake, socket)
	}
	if err := deploy.Genesis(t.Context(), l1.Client(), owner, w.Deployment, 0); err != nil {
		t.Fatal(err)
	}
	if err := l1.Fast(false); err != nil {
		t.Fatal(err)
	}
	w.Mine(t, int(l1.Finality())+1)
	if w.Chain, err = chain.New(chain.Config{URLs: []string{l1.HTTP()}, ChainID: l1.ChainID()}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(w.Chain.Close)
	if w.Start, err = registry.Genesis(t.Context(), w.Chain, w.Deployment); err != nil {
		t.Fatal(err)
	}
	return w
}

func (f *Fixture) deploy(t *testing.T, owner *bind.TransactOpts, o Options) {
	t.Helper()
	delays := deploy.Delays{Deallocation: 20_000, Configuration: 1, Withdrawal: 20_000}
	if o.Window > 0 {
		delays.Deallocation, delays.Withdrawal = o.Window, o.Window
		f.Mine(t, int(o.Window)+1)
	}
	core, err := deploy.CoreWith(t.Context(), f.L1.Client(), owner, delays)
	if err != nil {
		t.Fatal(err)
	}
	token, tx, _, err := bindings.DeployDevToken(owner, f.L1.Client(), "Devnet Stake", "STAKE")
	if err != nil {
		t.Fatal(err)
	}
	devl1test.Mined(t, f.L1, tx) // Wait, because the account's next nonce is read from the latest block.
	strategy, err := deploy.Strategy(t.Context(), f.L1.Client(), owner, core.StrategyFactory, token)
	if err != nil {
		t.Fatal(err)
	}
	chain := deploy.DefaultParameters
	if o.EpochBlocks > 0 {
		chain.EpochBlocks = o.EpochBlocks
	}
	if f.Deployment, err = deploy.AVS(t.Context(), f.L1.Client(), owner, deploy.AVSConfig{Core: core,
		Strategies: []common.Address{strategy}, Parameters: &chain,
		StrictCheckpoints: o.StrictCheckpoints}); err != nil {
		t.Fatal(err)
	}
	f.Deployment.Token = token
}

// Payer returns the index of an account that has not been used yet.
func (f *Fixture) Payer() int {
	f.usedAccounts++
	return f.usedAccounts
}

// Mine mines n blocks.
func (f *Fixture) Mine(t testing.TB, n int) {
	t.Helper()
	if err := f.L1.Mine(n); err != nil {
		t.Fatal(err)
	}
}

// Key returns the secret key of the operator at index i in the genesis table.
func (f *Fixture) Key(i types.OperatorIndex) *bls.SecretKey { return f.Keys[f.Start.Table[i].Operator] }

// Nonce returns the number of transactions from an account that have been mined.
func (f *Fixture) Nonce(t testing.TB, account int) uint64 {
	t.Helper()
	n, err := f.L1.Client().NonceAt(t.Context(), f.L1.Account(account).Address, nil)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func (f *Fixture) register(t *testing.T, i int, stake *big.Int, socket string) {
	t.Helper()
	account := f.L1.Account(i)
	key, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{byte(i), byte(i >> 8)}))
	if err != nil {
		t.Fatal(err)
	}
	f.Keys[types.Address(account.Address)] = key
	f.mint(t, i)
	wallet := enroll.Wallet{Address: account.Address,
		Sign: func(_ context.Context, id *big.Int, tx *gethtypes.Transaction) (*gethtypes.Transaction, error) {
			return gethtypes.SignTx(tx, gethtypes.LatestSignerForChainID(id), account.Key)
		}}
	o, err := enroll.New(f.L1.Client(), enroll.Config{
		Deployment: f.Deployment, Wallet: wallet, BLS: key, Socket: socket, Deposit: stake,
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := o.Run(t.Context(), true); err != nil {
		t.Fatal(err)
	}
}

// mint gives account i one token to stake.
func (f *Fixture) mint(t *testing.T, i int) {
	t.Helper()
	token, err := bindings.NewDevTokenTransactor(f.Deployment.Token, f.L1.Client())
	if err != nil {
		t.Fatal(err)
	}
	signer, err := f.L1.Signer(i)
	if err != nil {
		t.Fatal(err)
	}
	signer.Context = t.Context()
	tx, err := token.Mint(signer, signer.From, big.NewInt(1e18))
	if err != nil {
		t.Fatal(err)
	}
	devl1test.Mined(t, f.L1, tx)
}

// Until polls until the condition holds. It fails the test after one minute.
func Until(t *testing.T, holds func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for !holds() {
		select {
		case <-ctx.Done():
			t.Fatal("the condition did not hold within one minute")
		case <-tick.C:
		}
	}
}
