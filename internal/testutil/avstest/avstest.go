// Package avstest provides a test fixture for the services that connect operators to Ethereum. It has an in-process
// Ethereum chain, the real EigenLayer core, the AVS contracts and registered operators. After the setup, blocks are
// only mined on request.
//
// Only tests import this package.
package avstest

import (
	"cmp"
	"context"
	"fmt"
	"math/big"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
)

// Fixture is a deployed and started AVS. Subtests can share it: each continues from the state that the previous one
// left, and pays from its own account.
type Fixture struct {
	L1         *devl1.L1
	Deployment *deploy.Deployment
	// Strategy is the strategy of Deployment.Token, in which the operators have their stake. It follows native ETH in
	// operator set 0.
	Strategy common.Address
	Start    *registry.Start
	Chain    *chain.Chain
	Keys     map[types.Address]*bls.SecretKey

	usedAccounts int
}

// Options configures a Fixture. By default, the light client and the operator sets are those of the sample deployment,
// as chaintest.Options describes.
type Options struct {
	Operators   int      // The operators use accounts 1 to Operators. Account 0 owns the contracts.
	Small       int      // This many of the last operators have 0.1% of the usual stake.
	Sockets     []string // The p2p addresses of the first operators. The others get unused ports.
	EpochBlocks uint64   // 0 selects the default epoch length.
	BeaconSteps uint64   // 0 selects the default length of the VDF.
	// Window is the number of L1 blocks for which stake stays slashable after an operator leaves. New mines that many
	// blocks first, because EigenLayer cannot slash on a shorter chain. 0 selects a long window, with which slashing
	// fails.
	Window uint32
	// Amsterdam runs the chain under the Amsterdam rules instead of Osaka.
	Amsterdam bool
	// PlainCheckpoints selects the light client that needs no consistency proofs, for tests of compatibility.
	PlainCheckpoints bool
}

// Seed derives the accounts of every Fixture. A second chain with this seed has the same accounts.
const Seed = "avstest"

// spareAccounts is the least number of funded accounts that remain for Fixture.Payer.
const spareAccounts = 64

// network returns the options of the deployment. Fixtures with different numbers of operators mostly share it.
func (o Options) network() chaintest.Options {
	parameters := deploy.DefaultParameters
	parameters.EpochBlocks = cmp.Or(o.EpochBlocks, parameters.EpochBlocks)
	parameters.BeaconSteps = cmp.Or(o.BeaconSteps, parameters.BeaconSteps)
	return chaintest.Options{
		Chain: devl1.Config{Seed: Seed, Accounts: max(o.Operators, 10) + spareAccounts + 2,
			Amsterdam: o.Amsterdam},
		Window:           o.Window,
		Slashable:        o.Window > 0,
		Parameters:       parameters,
		PlainCheckpoints: o.PlainCheckpoints,
	}
}

// New starts a chain on which the contracts are deployed, the operators are registered and the light client is started.
// Fixtures with the same options are independent copies of one chain. New fails the test on any error.
func New(t *testing.T, o Options) *Fixture {
	t.Helper()
	n := chaintest.Prepared(t, fmt.Sprintf("%#v", o), func() *chaintest.Network { return prepare(t, o) })
	f := &Fixture{L1: n.L1, Deployment: n.Deployment, Strategy: n.Tokens[0].Strategy,
		Keys: map[types.Address]*bls.SecretKey{}, usedAccounts: o.Operators}
	for i := 1; i <= o.Operators; i++ {
		f.Keys[types.Address(f.L1.Account(i).Address)] = operatorKey(t, i)
	}
	err := f.L1.Fast(false)
	if err != nil {
		t.Fatal(err)
	}
	if f.Chain, err = chain.New(chain.Config{URLs: []string{f.L1.HTTP()}, ChainID: f.L1.ChainID()}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(f.Chain.Close)
	if f.Start, err = registry.Genesis(t.Context(), f.Chain, f.Deployment); err != nil {
		t.Fatal(err)
	}
	return f
}

// prepare registers the operators, starts the light client, and mines until that is finalized.
func prepare(t *testing.T, o Options) *chaintest.Network {
	t.Helper()
	n := chaintest.Deploy(t, o.network())
	f := &Fixture{L1: n.L1, Deployment: n.Deployment, Strategy: n.Tokens[0].Strategy}
	for i := 1; i <= o.Operators; i++ {
		stake := big.NewInt(1e18)
		if i > o.Operators-o.Small {
			stake = big.NewInt(1e15)
		}
		socket := fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", 9000+i)
		if i <= len(o.Sockets) {
			socket = o.Sockets[i-1]
		}
		f.register(t, i, stake, socket)
	}
	owner, err := f.L1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	if err := deploy.Genesis(t.Context(), f.L1.Client(), owner, f.Deployment, 0); err != nil {
		t.Fatal(err)
	}
	f.Mine(t, int(f.L1.Finality())+1)
	return n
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

func operatorKey(t *testing.T, i int) *bls.SecretKey {
	t.Helper()
	key, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{byte(i), byte(i >> 8)}))
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func (f *Fixture) register(t *testing.T, i int, stake *big.Int, socket string) {
	t.Helper()
	f.mint(t, i)
	o, err := enroll.New(f.L1.Client(), enroll.Config{
		Deployment: f.Deployment, Wallet: enroll.FromKey(f.L1.Account(i).Key), BLS: operatorKey(t, i), Socket: socket,
		Strategy: f.Strategy, Deposit: stake,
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

// Until polls until the condition holds. It fails the test after devl1test.Limit.
func Until(t *testing.T, holds func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), devl1test.Limit)
	defer cancel()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for !holds() {
		select {
		case <-ctx.Done():
			t.Fatalf("the condition did not hold within %v", devl1test.Limit)
		case <-tick.C:
		}
	}
}
