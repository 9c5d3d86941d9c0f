package contracts_test

import (
	"context"
	"encoding/hex"
	"errors"
	"flag"
	"math/big"
	"slices"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyManager"
	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
)

// fixture is an embedded Ethereum node with the real EigenLayer core and our contracts.
type fixture struct {
	t          testing.TB
	l1         *devl1.L1
	client     *ethclient.Client
	owner      *bind.TransactOpts
	core       deploy.CoreAddresses
	strategies []common.Address     // The strategies that follow native ETH in operator set 0.
	lsts       []common.Address     // The strategies of operator set 1 in which operators stake.
	tokens     []*bindings.DevToken // The tokens of strategies, followed by those of lsts.
	tokensAt   []common.Address

	avsAt, lightClientAt, slasherAt, treasuryAt, timelockAt common.Address

	avs      *bindings.EspressoAVS
	light    *bindings.LightClient
	slasher  *bindings.EquivocationSlasher
	treasury *bindings.BountyTreasury
	domain   avs.Domain
	strict   bool // Whether light needs consistency proofs.
	// built holds the blocks of all branches by their hashes, and trees the leaves of their block trees by the roots.
	built map[avs.Hash]avs.Words
	trees map[avs.Hash][]avs.Hash

	allocation *AllocationManager.AllocationManager
	delegation *DelegationManager.DelegationManager
	manager    *StrategyManager.StrategyManager
	keys       *KeyRegistrar.KeyRegistrar
}

const (
	share        = 1e17 // An offense costs 10%.
	delay        = 200  // The deallocation and withdrawal delay in L1 blocks. Stake tables are valid for half of it.
	claimBlocks  = 300
	minimumStake = 10e9 // 10 tokens, in gwei.
)

// params are the parameters of every test chain. The epochs are short.
var params = avs.Params{EpochBlocks: 16, RootLag: 64, BeaconSteps: 1000, MinWeight: 1, MaxPayload: 1 << 20, DADraws: 20,
	DAPercent: 80}

var amsterdamRules = flag.Bool("amsterdam", false, "run the contracts under the Amsterdam rules instead of Osaka")

// newFixture deploys the light client and the operator sets of the sample deployment (see chaintest.Options). Operators
// stake in this many tokens of operator set 0.
func newFixture(t testing.TB, strategies int) *fixture {
	t.Helper()
	return newFixtureWith(t, strategies, 0, delay)
}

// newFixtureWith is like newFixture. Operators also stake in this many liquid tokens of operator set 1, and EigenLayer
// has this deallocation and withdrawal delay.
func newFixtureWith(t testing.TB, strategies, liquid int, delay uint32) *fixture {
	t.Helper()
	return newFixtureOf(t, options(strategies, liquid, delay))
}

// options returns the options of newFixtureWith, for tests that change them.
func options(strategies, liquid int, delay uint32) chaintest.Options {
	return chaintest.Options{
		Chain:         devl1.Config{Seed: "contracts", Amsterdam: *amsterdamRules},
		Window:        delay,
		Slashable:     true,
		Tokens:        strategies,
		LiquidTokens:  liquid,
		Parameters:    deploy.ChainParameters(params),
		MinimumStake:  minimumStake,
		Capacity:      40,
		EjectionDelay: 10,
		NoTimelock:    true,
	}
}

// withoutSlashing returns the options for a long delay. They save the time to mine past it, so slashing fails.
func withoutSlashing(delay uint32) chaintest.Options {
	o := options(1, 0, delay)
	o.Slashable = false
	return o
}

func newFixtureOf(t testing.TB, o chaintest.Options) *fixture {
	t.Helper()
	return fixtureOn(t, chaintest.Deploy(t, o), o)
}

// fixtureOn returns the fixture of a network that was deployed with these options.
func fixtureOn(t testing.TB, n *chaintest.Network, o chaintest.Options) *fixture {
	t.Helper()
	d := n.Deployment
	w := &fixture{t: t, l1: n.L1, client: n.L1.Client(), owner: signer(t, n.L1, 0), core: d.CoreAddresses,
		strict: !o.PlainCheckpoints, built: map[avs.Hash]avs.Words{}, trees: map[avs.Hash][]avs.Hash{}}
	var strategies []common.Address
	for _, s := range slices.Concat(n.Tokens, n.LiquidTokens[:o.LiquidTokens]) {
		token, err := bindings.NewDevToken(s.Token, w.client)
		must(t, err)
		strategies = append(strategies, s.Strategy)
		w.tokens, w.tokensAt = append(w.tokens, token), append(w.tokensAt, s.Token)
	}
	w.strategies, w.lsts = slices.Clip(strategies[:len(n.Tokens)]), strategies[len(n.Tokens):]
	w.bindCore()
	w.bindOwn(d)
	return w
}

func (w *fixture) bindCore() {
	var err error
	w.allocation, err = AllocationManager.NewAllocationManager(w.core.AllocationManager, w.client)
	must(w.t, err)
	w.delegation, err = DelegationManager.NewDelegationManager(w.core.DelegationManager, w.client)
	must(w.t, err)
	w.manager, err = StrategyManager.NewStrategyManager(w.core.StrategyManager, w.client)
	must(w.t, err)
	w.keys, err = KeyRegistrar.NewKeyRegistrar(w.core.KeyRegistrar, w.client)
	must(w.t, err)
}

func (w *fixture) bindOwn(d *deploy.Deployment) {
	var err error
	w.avsAt, w.lightClientAt, w.slasherAt, w.treasuryAt, w.timelockAt, w.domain = d.EspressoAVS, d.LightClient,
		d.Slasher, d.Treasury, d.Timelock, d.Domain()
	w.avs, err = bindings.NewEspressoAVS(w.avsAt, w.client)
	must(w.t, err)
	w.light, err = bindings.NewLightClient(w.lightClientAt, w.client)
	must(w.t, err)
	w.slasher, err = bindings.NewEquivocationSlasher(w.slasherAt, w.client)
	must(w.t, err)
	w.treasury, err = bindings.NewBountyTreasury(w.treasuryAt, w.client)
	must(w.t, err)
}

// operator is a restaked operator with its Ethereum key and its BLS key.
type operator struct {
	*bind.TransactOpts
	key *bls.SecretKey
}

// enroll makes account i a member of operator set 0. It stakes this many tokens in each strategy, and allocates half.
func (w *fixture) enroll(i int, tokens int64) operator {
	w.t.Helper()
	op := w.prepare(i, tokens)
	w.registerKey(op)
	tx, err := w.join(op, "/ip4/127.0.0.1/tcp/4001")
	w.sent("register for the operator set", tx, err)
	return op
}

// prepare is like enroll, but neither registers a key nor joins the operator set.
func (w *fixture) prepare(i int, tokens int64) operator {
	t := w.t
	op := operator{signer(t, w.l1, i), secret(t, i)}
	tx, err := w.delegation.RegisterAsOperator(op.TransactOpts, common.Address{}, 0,
		"https://example.invalid/operator.json")
	w.sent("register as operator", tx, err)
	w.deposit(op.TransactOpts, tokens)
	allocations := []AllocationManager.IAllocationManagerTypesAllocateParams{half(w.setZero(), w.strategies)}
	if len(w.lsts) != 0 {
		allocations = append(allocations, half(w.setOne(), w.lsts))
	}
	tx, err = w.allocation.ModifyAllocations(op.TransactOpts, op.From, allocations)
	w.sent("allocate", tx, err)
	return op
}

// deposit gives an account this many whole shares in each strategy. A share of operator set 0 costs one token.
func (w *fixture) deposit(by *bind.TransactOpts, tokens int64) {
	w.t.Helper()
	if tokens == 0 {
		return
	}
	amount := new(big.Int).Mul(big.NewInt(tokens), big.NewInt(1e18))
	all := append(append([]common.Address{}, w.strategies...), w.lsts...)
	for k, token := range w.tokens {
		if k == len(w.strategies) {
			amount = chaintest.LiquidTokensFor(amount)
		}
		tx, err := token.Mint(by, by.From, amount)
		w.sent("mint", tx, err)
		tx, err = token.Approve(by, w.core.StrategyManager, amount)
		w.sent("approve", tx, err)
		tx, err = w.manager.DepositIntoStrategy(by, all[k], w.tokensAt[k], amount)
		w.sent("deposit", tx, err)
	}
}

func half(set AllocationManager.OperatorSet,
	strategies []common.Address) AllocationManager.IAllocationManagerTypesAllocateParams {
	p := AllocationManager.IAllocationManagerTypesAllocateParams{OperatorSet: set, Strategies: strategies}
	for range strategies {
		p.NewMagnitudes = append(p.NewMagnitudes, 5e17)
	}
	return p
}

func (w *fixture) registerKey(op operator) *types.Receipt {
	w.t.Helper()
	g1, g2 := op.key.Public().G1(), op.key.Public().G2()
	keyData := append(append([]byte{}, g1[:]...), g2[:]...)
	set := KeyRegistrar.OperatorSet(w.setZero())
	digest, err := w.keys.GetBN254KeyRegistrationMessageHash(w.call(), op.From, set, keyData)
	must(w.t, err)
	proof := op.key.Sign(digest)
	tx, err := w.keys.RegisterKey(op.TransactOpts, op.From, set, keyData, proof[:])
	return w.sent("register key", tx, err)
}

func (w *fixture) join(op operator, socket string) (*types.Transaction, error) {
	stringType, err := abi.NewType("string", "", nil)
	must(w.t, err)
	data, err := abi.Arguments{{Type: stringType}}.Pack(socket)
	must(w.t, err)
	return w.allocation.RegisterForOperatorSets(op.TransactOpts, op.From,
		AllocationManager.IAllocationManagerTypesRegisterParams{
			Avs: w.avsAt, OperatorSetIds: []uint32{0}, Data: data,
		})
}

// joinSetOne adds a member of operator set 0 to operator set 1.
func (w *fixture) joinSetOne(op operator) (*types.Transaction, error) {
	return w.allocation.RegisterForOperatorSets(op.TransactOpts, op.From,
		AllocationManager.IAllocationManagerTypesRegisterParams{
			Avs: w.avsAt, OperatorSetIds: []uint32{1},
		})
}

func (w *fixture) leave(op operator) *types.Receipt {
	w.t.Helper()
	tx, err := w.allocation.DeregisterFromOperatorSets(op.TransactOpts,
		AllocationManager.IAllocationManagerTypesDeregisterParams{
			Operator: op.From, Avs: w.avsAt, OperatorSetIds: []uint32{0},
		})
	return w.sent("deregister", tx, err)
}

// start takes a snapshot of the operators in batches and starts the light client. It returns the stake table as
// reconstructed from the events.
func (w *fixture) start(operators []operator) (*committee.Committee, *bindings.LightClientStarted) {
	w.t.Helper()
	const chunk = 3
	for rest := operators; len(rest) > 0; rest = rest[min(chunk, len(rest)):] {
		tx, err := w.light.Snapshot(w.owner, addresses(rest[:min(chunk, len(rest))]))
		r := w.sent("snapshot", tx, err)
		w.t.Logf("gas: snapshot of %d operators %d", min(chunk, len(rest)), r.GasUsed)
	}
	tx, err := w.light.Start(w.owner, 1)
	w.t.Logf("gas: start %d", w.sent("start", tx, err).GasUsed)
	started := w.startedEvent()
	return w.tableFromEvents(started.SnapshotId, started.Seed), started
}

func (w *fixture) startedEvent() *bindings.LightClientStarted {
	w.t.Helper()
	events, err := w.light.FilterStarted(&bind.FilterOpts{Context: w.t.Context()}, nil, nil)
	must(w.t, err)
	defer func() { must(w.t, events.Close()) }()
	if !events.Next() {
		w.t.Fatal("no Started event")
	}
	return events.Event
}

func (w *fixture) tableFromEvents(snapshot *big.Int, seed avs.Hash) *committee.Committee {
	w.t.Helper()
	rows, err := w.light.FilterMemberRead(&bind.FilterOpts{Context: w.t.Context()}, []*big.Int{snapshot}, nil, nil)
	must(w.t, err)
	defer func() { must(w.t, rows.Close()) }()
	var members []committee.Member
	for rows.Next() {
		e := rows.Event
		key, err := bls.ParsePublicKey(g1Bytes(e.G1), g2Bytes(e.G2))
		must(w.t, err)
		members = append(members, committee.Member{Operator: avs.Address(e.Operator), Key: key,
			Weight: avs.Weight(e.Weight)})
	}
	table, err := committee.New(0, seed, members)
	must(w.t, err)
	return table
}

func (w *fixture) setZero() AllocationManager.OperatorSet {
	return AllocationManager.OperatorSet{Avs: w.avsAt, Id: 0}
}

func (w *fixture) call() *bind.CallOpts { return &bind.CallOpts{Context: w.t.Context()} }

func (w *fixture) setOne() AllocationManager.OperatorSet {
	return AllocationManager.OperatorSet{Avs: w.avsAt, Id: 1}
}

// l1Ref returns the L1 block that is this many blocks before the head.
func (w *fixture) l1Ref(behind uint64) avs.L1Ref {
	w.t.Helper()
	head, err := w.client.BlockNumber(w.t.Context())
	must(w.t, err)
	h, err := w.client.HeaderByNumber(w.t.Context(), new(big.Int).SetUint64(head-behind))
	must(w.t, err)
	return avs.L1Ref{Number: head - behind, Hash: avs.Hash(h.Hash())}
}

// sent waits for a transaction's receipt, and fails the test unless the transaction succeeded.
func (w *fixture) sent(what string, tx *types.Transaction, err error) *types.Receipt {
	w.t.Helper()
	if err != nil {
		w.t.Fatalf("%s: %v (%s)", what, err, revertName(err))
	}
	receipt := devl1test.Mined(w.t, w.l1, tx)
	if receipt.Status != types.ReceiptStatusSuccessful {
		w.t.Fatalf("%s: reverted after %d of %d gas", what, receipt.GasUsed, tx.Gas())
	}
	return receipt
}

// wantRevert fails the test unless the call reverted with this custom error.
func (w *fixture) wantRevert(want string, _ *types.Transaction, err error) {
	w.t.Helper()
	if err == nil {
		w.t.Fatalf("accepted, want %s", want)
	}
	if got := revertName(err); got != want {
		w.t.Fatalf("reverted with %s (%v), want %s", got, err, want)
	}
}

// revertName returns the name of the custom error with which a call reverted.
func revertName(err error) string {
	var data rpc.DataError
	if !errors.As(err, &data) {
		return "no revert data"
	}
	text, ok := data.ErrorData().(string)
	raw, bad := hex.DecodeString(text[min(2, len(text)):])
	if !ok || bad != nil {
		return "no selector in " + text
	}
	return errorName(raw)
}

func errorName(raw []byte) string {
	if len(raw) < 4 {
		return "no selector"
	}
	for _, meta := range []*bind.MetaData{
		bindings.LightClientMetaData, bindings.EquivocationSlasherMetaData, bindings.EspressoAVSMetaData,
		bindings.BountyTreasuryMetaData, bindings.CertificateVerifierMetaData, bindings.SuccessorEscrowMetaData,
		AllocationManager.AllocationManagerMetaData, bindings.TimelockControllerMetaData,
		bindings.BuilderEscrowMetaData, bindings.SequencingMarketMetaData, bindings.RollupMetaData,
		bindings.NamespaceReaderMetaData, bindings.LightClientViewMetaData, bindings.RollupBridgeMetaData,
		bindings.TableAuditorMetaData, bindings.LinkedSlasherMetaData,
	} {
		parsed, err := meta.GetAbi()
		if err != nil {
			return err.Error()
		}
		if e, err := parsed.ErrorByID([4]byte(raw[:4])); err == nil {
			return e.Name
		}
	}
	return "unknown error " + hex.EncodeToString(raw)
}

func signer(t testing.TB, l1 *devl1.L1, i int) *bind.TransactOpts {
	t.Helper()
	s, err := l1.Signer(i)
	must(t, err)
	s.Context = t.Context()
	return s
}

func secret(t testing.TB, i int) *bls.SecretKey {
	t.Helper()
	scalar := avs.Keccak([]byte("contracts test"), []byte{byte(i)})
	scalar[0] = 0
	key, err := bls.SecretKeyFromBytes(scalar[:])
	must(t, err)
	return key
}

func addresses(list []operator) (out []common.Address) {
	for _, op := range list {
		out = append(out, op.From)
	}
	return out
}

func g1Bytes(p bindings.G1Point) (out [64]byte) {
	p.X.FillBytes(out[:32])
	p.Y.FillBytes(out[32:])
	return out
}

func g2Bytes(p bindings.G2Point) (out [128]byte) {
	for i, v := range []*big.Int{p.X[0], p.X[1], p.Y[0], p.Y[1]} {
		v.FillBytes(out[32*i : 32*i+32])
	}
	return out
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil && !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
}

// executionGas runs a call that must revert with this error, and returns the gas used without the intrinsic cost.
func (w *fixture) executionGas(to common.Address, input []byte, want string) uint64 {
	w.t.Helper()
	var out struct {
		GasUsed hexutil.Uint64 `json:"gasUsed"`
		Output  hexutil.Bytes  `json:"output"`
	}
	msg := map[string]any{"from": w.owner.From, "to": to, "data": hexutil.Bytes(input),
		"gas": hexutil.Uint64(5_000_000)}
	err := w.client.Client().CallContext(w.t.Context(), &out, "debug_traceCall", msg, "latest",
		map[string]any{"tracer": "callTracer"})
	must(w.t, err)
	if got := errorName(out.Output); got != want {
		w.t.Fatalf("reverted with %s, want %s", got, want)
	}
	base := uint64(21_000)
	for _, b := range input {
		if base += 4; b != 0 {
			base += 12
		}
	}
	return uint64(out.GasUsed) - base
}

// deployRaw deploys a contract with exactly this runtime code.
func (w *fixture) deployRaw(t testing.TB, runtime []byte) common.Address {
	t.Helper()
	// The 11 bytes of creation code copy and return the code that follows them.
	creation := append([]byte{0x60, byte(len(runtime)), 0x80, 0x60, 0x0b, 0x5f, 0x39, 0x5f, 0xf3, 0, 0}, runtime...)
	at, tx, _, err := bind.DeployContract(w.owner, abi.ABI{}, creation, w.client)
	w.sent("deploy raw code", tx, err)
	return at
}
