package registry_test

import (
	"fmt"
	"math/big"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyManager"
	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
)

// testChain is a real L1 with EigenLayer, the AVS's contracts and registered operators.
type testChain struct {
	*devl1.L1
	t     *testing.T
	d     *deploy.Deployment
	owner *bind.TransactOpts
	chain *chain.Chain
	keys  map[types.Address]*bls.SecretKey
}

// shortDelays are short enough for a test to mine past them quickly.
var shortDelays = deploy.Delays{Deallocation: 300, Configuration: 1, Withdrawal: 300}

// newTestChain registers one operator for each stake, which is in tokens. Half of each stake is allocated to the AVS.
func newTestChain(t *testing.T, stakes ...int64) *testChain {
	t.Helper()
	return newTestChainWith(t, devl1.DefaultFinality, shortDelays, stakes...)
}

func newTestChainWith(t *testing.T, finality uint64, delays deploy.Delays, stakes ...int64) *testChain {
	t.Helper()
	o := chaintest.Options{Chain: devl1.Config{Seed: "registry", Finality: finality}, Window: delays.Withdrawal,
		ConfigurationDelay: delays.Configuration, Parameters: deploy.ChainParameters(types.DefaultParams())}
	w := testChainOn(t, chaintest.Prepared(t, fmt.Sprintf("%#v %v", o, stakes), func() *chaintest.Network {
		n := chaintest.Deploy(t, o)
		for i, stake := range stakes {
			testChainOn(t, n).register(i+1, stake)
		}
		return n
	}))
	for i := range stakes {
		w.keys[types.Address(w.Account(i+1).Address)] = operatorKey(t, i+1)
	}
	w.chain = w.reader(w.HTTP())
	return w
}

func testChainOn(t *testing.T, n *chaintest.Network) *testChain {
	t.Helper()
	owner, err := n.L1.Signer(0)
	must(t, err)
	return &testChain{L1: n.L1, t: t, d: n.Deployment, owner: owner, keys: make(map[types.Address]*bls.SecretKey)}
}

// tokenStake is the index of the operators' token among their stakes. Native ETH comes first.
const tokenStake = 1

// staked returns a list with the one strategy in which the operators have their stake.
func (t *testChain) staked() []common.Address { return []common.Address{chaintest.TokenStrategy(t.d)} }

func (t *testChain) reader(urls ...string) *chain.Chain {
	t.t.Helper()
	c, err := chain.New(chain.Config{URLs: urls, ChainID: t.ChainID()})
	must(t.t, err)
	t.t.Cleanup(c.Close)
	return c
}

// start starts the light client and mines until that is finalized.
func (t *testChain) start() {
	t.t.Helper()
	must(t.t, deploy.Genesis(t.t.Context(), t.Client(), t.owner, t.d, 1))
	must(t.t, t.Mine(int(t.Finality())))
}

func (t *testChain) head() types.L1Ref {
	t.t.Helper()
	at, err := t.chain.Head(t.t.Context())
	must(t.t, err)
	return at
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// sent waits for a transaction and fails the test unless it succeeded.
func (t *testChain) sent(tx *gethtypes.Transaction, err error) {
	t.t.Helper()
	must(t.t, err)
	must(t.t, t.Mine(1)) // If the transaction is already mined, this block is empty.
	receipt, err := t.Client().TransactionReceipt(t.t.Context(), tx.Hash())
	must(t.t, err)
	if receipt.Status != gethtypes.ReceiptStatusSuccessful {
		t.t.Fatalf("transaction %s reverted", tx.Hash())
	}
}

func socket(i int) string { return "/ip4/127.0.0.1/tcp/" + big.NewInt(int64(4000+i)).String() }

// register performs all steps that make account i a member of operator set 0.
func (t *testChain) register(i int, tokens int64) {
	t.t.Helper()
	client, d := t.Client(), t.d
	s, err := t.Signer(i)
	must(t.t, err)
	delegation, err := DelegationManager.NewDelegationManager(d.DelegationManager, client)
	must(t.t, err)
	t.sent(delegation.RegisterAsOperator(s, common.Address{}, 0, "data:,"))
	amount := new(big.Int).Mul(big.NewInt(tokens), big.NewInt(1e18))
	token, err := bindings.NewDevToken(d.Token, client)
	must(t.t, err)
	t.sent(token.Mint(s, s.From, amount))
	t.sent(token.Approve(s, d.StrategyManager, amount))
	manager, err := StrategyManager.NewStrategyManager(d.StrategyManager, client)
	must(t.t, err)
	t.sent(manager.DepositIntoStrategy(s, t.staked()[0], d.Token, amount))
	allocation, err := AllocationManager.NewAllocationManager(d.AllocationManager, client)
	must(t.t, err)
	t.sent(allocation.ModifyAllocations(s, s.From, []AllocationManager.IAllocationManagerTypesAllocateParams{{
		OperatorSet: AllocationManager.OperatorSet{Avs: d.EspressoAVS}, Strategies: t.staked(),
		NewMagnitudes: []uint64{5e17},
	}}))
	t.registerKey(i, s)
	text, err := abi.NewType("string", "", nil)
	must(t.t, err)
	data, err := abi.Arguments{{Type: text}}.Pack(socket(i))
	must(t.t, err)
	t.sent(allocation.RegisterForOperatorSets(s, s.From, AllocationManager.IAllocationManagerTypesRegisterParams{
		Avs: d.EspressoAVS, OperatorSetIds: []uint32{0}, Data: data,
	}))
}

func operatorKey(t *testing.T, i int) *bls.SecretKey {
	t.Helper()
	key, err := bls.SecretKeyFromBytes(common.Hash{31: byte(i)}.Bytes())
	must(t, err)
	return key
}

func (t *testChain) registerKey(i int, s *bind.TransactOpts) {
	t.t.Helper()
	registrar, err := KeyRegistrar.NewKeyRegistrar(t.d.KeyRegistrar, t.Client())
	must(t.t, err)
	key := operatorKey(t.t, i)
	g1, g2 := key.Public().G1(), key.Public().G2()
	n := func(b []byte) *big.Int { return new(big.Int).SetBytes(b) }
	opts := &bind.CallOpts{Context: t.t.Context()}
	encoded, err := registrar.EncodeBN254KeyData(opts, KeyRegistrar.BN254G1Point{X: n(g1[:32]), Y: n(g1[32:])},
		KeyRegistrar.BN254G2Point{X: [2]*big.Int{n(g2[:32]), n(g2[32:64])}, Y: [2]*big.Int{n(g2[64:96]), n(g2[96:])}})
	must(t.t, err)
	set := KeyRegistrar.OperatorSet{Avs: t.d.EspressoAVS}
	message, err := registrar.GetBN254KeyRegistrationMessageHash(opts, s.From, set, encoded)
	must(t.t, err)
	proof := key.Sign(message)
	t.sent(registrar.RegisterKey(s, s.From, set, encoded, proof[:]))
	t.keys[types.Address(s.From)] = key
}
