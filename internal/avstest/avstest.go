// Package avstest is a world for tests of the programs between operators and Ethereum: a real Ethereum in the
// process, the real EigenLayer core, our contracts and registered operators. Blocks come by hand once it stands.
//
// It is for tests only; no program imports it.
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

// Fixture is shared by the laws of a test: each goes on where the one before ended, and pays from an account of its
// own.
type Fixture struct {
	L1         *devl1.L1
	Deployment *deploy.Deployment
	Start      *registry.Start
	Chain      *chain.Chain
	Keys       map[types.Address]*bls.SecretKey

	usedAccounts int
}

// Options say what a test needs.
type Options struct {
	Operators   int      // accounts 1 to Operators; account 0 owns the contracts
	Small       int      // so many of them, the last ones, have a thousandth of the others' stake
	Sockets     []string // where the first ones listen; the others nowhere
	EpochBlocks uint64   // 0: as deployed by default
	// L1 blocks in which stake is slashable, mined past first, because EigenLayer slashes on no younger chain; 0: long,
	// and no slash works
	Window uint32
	// Amsterdam runs the chain under the Amsterdam rules instead of Osaka.
	Amsterdam bool
}

// New makes a world.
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

func (w *Fixture) deploy(t *testing.T, owner *bind.TransactOpts, o Options) {
	t.Helper()
	delays := deploy.Delays{Deallocation: 20_000, Configuration: 1, Withdrawal: 20_000}
	if o.Window > 0 {
		delays.Deallocation, delays.Withdrawal = o.Window, o.Window
		w.Mine(t, int(o.Window)+1)
	}
	core, err := deploy.CoreWith(t.Context(), w.L1.Client(), owner, delays)
	if err != nil {
		t.Fatal(err)
	}
	token, tx, _, err := bindings.DeployDevToken(owner, w.L1.Client(), "Devnet Stake", "STAKE")
	if err != nil {
		t.Fatal(err)
	}
	devl1test.Mined(t, w.L1, tx) // what the account sends next takes its nonce from the head
	strategy, err := deploy.Strategy(t.Context(), w.L1.Client(), owner, core.StrategyFactory, token)
	if err != nil {
		t.Fatal(err)
	}
	chain := deploy.DefaultParameters
	if o.EpochBlocks > 0 {
		chain.EpochBlocks = o.EpochBlocks
	}
	if w.Deployment, err = deploy.AVS(t.Context(), w.L1.Client(), owner, deploy.AVSConfig{Core: core,
		Strategies: []common.Address{strategy}, Parameters: &chain}); err != nil {
		t.Fatal(err)
	}
	w.Deployment.Token = token
}

// Payer is the number of an account that nobody has used.
func (w *Fixture) Payer() int {
	w.usedAccounts++
	return w.usedAccounts
}

// Mine makes n blocks.
func (w *Fixture) Mine(t testing.TB, n int) {
	t.Helper()
	if err := w.L1.Mine(n); err != nil {
		t.Fatal(err)
	}
}

// Key is the key of an operator of the genesis table.
func (w *Fixture) Key(i types.OperatorIndex) *bls.SecretKey { return w.Keys[w.Start.Table[i].Operator] }

// Nonce is how many transactions an account has paid for.
func (w *Fixture) Nonce(t testing.TB, account int) uint64 {
	t.Helper()
	n, err := w.L1.Client().NonceAt(t.Context(), w.L1.Account(account).Address, nil)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func (w *Fixture) register(t *testing.T, i int, stake *big.Int, socket string) {
	t.Helper()
	account := w.L1.Account(i)
	key, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{byte(i), byte(i >> 8)}))
	if err != nil {
		t.Fatal(err)
	}
	w.Keys[types.Address(account.Address)] = key
	w.mint(t, i)
	wallet := enroll.Wallet{Address: account.Address,
		Sign: func(_ context.Context, id *big.Int, tx *gethtypes.Transaction) (*gethtypes.Transaction, error) {
			return gethtypes.SignTx(tx, gethtypes.LatestSignerForChainID(id), account.Key)
		}}
	o, err := enroll.New(w.L1.Client(), enroll.Config{
		Deployment: w.Deployment, Wallet: wallet, BLS: key, Socket: socket, Deposit: stake,
	})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := o.Run(t.Context(), true); err != nil {
		t.Fatal(err)
	}
}

// mint gives account i something to stake.
func (w *Fixture) mint(t *testing.T, i int) {
	t.Helper()
	token, err := bindings.NewDevTokenTransactor(w.Deployment.Token, w.L1.Client())
	if err != nil {
		t.Fatal(err)
	}
	signer, err := w.L1.Signer(i)
	if err != nil {
		t.Fatal(err)
	}
	signer.Context = t.Context()
	tx, err := token.Mint(signer, signer.From, big.NewInt(1e18))
	if err != nil {
		t.Fatal(err)
	}
	devl1test.Mined(t, w.L1, tx)
}

// Until asks again until the condition holds.
func Until(t *testing.T, holds func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for !holds() {
		select {
		case <-ctx.Done():
			t.Fatal("what the test waits for did not happen within a minute")
		case <-tick.C:
		}
	}
}
