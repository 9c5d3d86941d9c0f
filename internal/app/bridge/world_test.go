package bridge

import (
	"context"
	"errors"
	"math/big"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/params"
	"github.com/ethereum/go-ethereum/rpc"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/app/txplan"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/rollup"
)

const (
	testChainID   = 4242
	testExitDelay = 40
	shortestDelay = 2 * testExitDelay // for a stall or a replacement
	blockSeconds  = 10
)

func ok(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newChain starts Ethereum with the real contracts. Accounts 1 to 4 are operators, and every transaction is mined at
// once.
func newChain(t *testing.T) *avstest.Fixture {
	chain := avstest.New(t, avstest.Options{Operators: 4})
	ok(t, chain.L1.Fast(true))
	return chain
}

// world is one rollup's contract, and a rollup node whose finalized chain the test controls.
type world struct {
	*avstest.Fixture
	t        *testing.T
	contract *Contract
	node     *testNode
	client   *ethclient.Client // connected to the rollup node
}

// newWorld deploys the RollupBridge contract, or its predecessor Rollup if released is set, and funds it with 2 ETH.
func newWorld(t *testing.T, chain *avstest.Fixture, released bool) *world {
	if !released {
		return newBridgeWorld(t, chain, bindings.RollupBridgeMetaData.Bin, 10_000)
	}
	w := &world{Fixture: chain, t: t}
	owner, d := w.transactor(0), w.Deployment
	owner.Value = big.NewInt(2 * params.Ether)
	address, tx, _, err := bindings.DeployRollup(owner, w.L1.Client(), d.EspressoAVS, d.PermissionController,
		w.addresses(1, 2, 3, 4), big.NewInt(testExitDelay), common.Address{})
	w.mined(tx, err)
	return w.open(address)
}

// stakeWeightedBridge returns the creation code of the RollupBridge of release 0.4.0, whose weights follow the stake.
func stakeWeightedBridge(t *testing.T) string {
	code, err := os.ReadFile("../../../contracts/testdata/0.4.0/RollupBridge.hex")
	ok(t, err)
	return strings.TrimSpace(string(code))
}

// newBridgeWorld deploys a version of RollupBridge with 2 ETH. Accounts 1 to 4 attest, and account 0 is the guardian.
func newBridgeWorld(t *testing.T, chain *avstest.Fixture, code string, stallDelay uint32) *world {
	w := &world{Fixture: chain, t: t}
	owner, d := w.transactor(0), w.Deployment
	owner.Value = big.NewInt(2 * params.Ether)
	parsed, err := bindings.RollupBridgeMetaData.GetAbi()
	ok(t, err)
	address, tx, _, err := bind.DeployContract(owner, *parsed, common.FromHex(code), w.L1.Client(), d.EspressoAVS,
		d.PermissionController, bindings.RollupBridgeSettings{ChainId: testChainID, Attesters: w.addresses(1, 2, 3, 4),
			Guardian: owner.From, ExitDelay: testExitDelay, StallDelay: stallDelay, ReplacementDelay: shortestDelay})
	w.mined(tx, err)
	return w.open(address)
}

// open connects the world to a contract, and starts the rollup node.
func (w *world) open(address common.Address) *world {
	t := w.t
	var err error
	w.contract, err = OpenContract(t.Context(), w.L1.Client(), address)
	ok(t, err)
	w.node = &testNode{status: rollup.Status{ChainID: testChainID, Contract: address, L1Chain: w.L1.ChainID()}}
	server := rpc.NewServer()
	ok(t, errors.Join(server.RegisterName("eth", w.node), server.RegisterName("espresso", w.node)))
	t.Cleanup(server.Stop)
	w.client = ethclient.NewClient(rpc.DialInProc(server))
	return w
}

func (w *world) transactor(account int) *bind.TransactOpts {
	opts, err := w.L1.Signer(account)
	ok(w.t, err)
	opts.Context = w.t.Context()
	return opts
}

func (w *world) mined(tx *gethtypes.Transaction, err error) {
	w.t.Helper()
	ok(w.t, err)
	devl1test.Mined(w.t, w.L1, tx)
}

func (w *world) signer(account int) poster.Signer {
	a := w.L1.Account(account)
	return poster.Signer{Address: a.Address,
		Sign: func(_ context.Context, id *big.Int, tx *gethtypes.Transaction) (*gethtypes.Transaction, error) {
			return gethtypes.SignTx(tx, gethtypes.LatestSignerForChainID(id), a.Key)
		}}
}

func (w *world) attester(account int, every time.Duration, dir string) *Attester {
	return NewAttester(AttesterConfig{Node: w.client, L1: w.L1.Client(), Signer: w.signer(account), Every: every,
		Dir: dir, Log: zerolog.Nop(), Now: w.node.now})
}

// session returns the session of a command that runs with --broadcast.
func (w *world) session(account int) *Session {
	b, err := rollup.OpenBridge(w.t.Context(), w.client, w.L1.Client())
	ok(w.t, err)
	signer := w.signer(account)
	return &Session{Bridge: b, Contract: w.contract, Signer: signer, Note: func(string) {},
		OnL1: txplan.Account{Chain: w.L1.Client(), Address: signer.Address,
			Sender: poster.NewSender(w.L1.Client(), signer, poster.SenderConfig{})}}
}

// attestDirectly sends attestations without the service.
func (w *world) attestDirectly(number uint64, root common.Hash, accounts ...int) {
	for _, account := range accounts {
		opts := w.transactor(account)
		w.mined(w.contract.shared.Attest(opts, opts.From, number, root))
	}
}

// healthyRound runs one polling round of each attester.
func (w *world) healthyRound(attesters ...*Attester) {
	w.t.Helper()
	for _, a := range attesters {
		a.poll(w.t.Context())
		ok(w.t, a.Health())
	}
}

// newestAccepted returns the highest finalized block that has an accepted root, which must be the node's.
func (w *world) newestAccepted() uint64 {
	events, err := w.contract.shared.FilterRootAccepted(&bind.FilterOpts{Context: w.t.Context()}, nil)
	ok(w.t, err)
	newest := uint64(0)
	for events.Next() {
		if newest = max(newest, events.Event.Number); events.Event.StateRoot != w.node.root(events.Event.Number) {
			w.t.Errorf("block %d has a wrong root", events.Event.Number)
		}
	}
	return newest
}

// testNode serves a chain with one block every blockSeconds.
type testNode struct {
	status rollup.Status

	mu      sync.Mutex // guards the following fields
	final   uint64
	elapsed time.Duration
	fork    byte // changes the roots of all blocks but the genesis
	down    bool
}

func (n *testNode) change(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f()
}

func (n *testNode) finalize(blocks uint64) {
	n.change(func() { n.final, n.elapsed = n.final+blocks, n.elapsed+time.Duration(blocks)*blockSeconds*time.Second })
}

func (n *testNode) now() (now time.Time) {
	n.change(func() { now = time.Unix(1e9, 0).Add(n.elapsed) })
	return now
}

func (n *testNode) root(number uint64) (root common.Hash) {
	n.change(func() {
		if number > 0 {
			root = crypto.Keccak256Hash(new(big.Int).SetUint64(number).Bytes(), []byte{n.fork})
		}
	})
	return root
}

func (n *testNode) Status() rollup.Status { return n.status }

func (n *testNode) GetBlockByNumber(block rpc.BlockNumber, _ bool) (*gethtypes.Header, error) {
	number, down := uint64(block), false
	n.change(func() {
		if down = n.down; block < 0 {
			number = n.final
		}
	})
	if down {
		return nil, errors.New("the node is down")
	}
	return &gethtypes.Header{Number: new(big.Int).SetUint64(number), Difficulty: new(big.Int),
		Time: number * blockSeconds, Root: n.root(number)}, nil
}
