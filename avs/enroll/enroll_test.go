package enroll_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"
	"testing"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

var stake = new(big.Int).Mul(big.NewInt(100), big.NewInt(1e18)) // 100 tokens have a weight of 100e9 gwei.

// delays are EigenLayer delays that are short enough for a test to mine past them quickly.
var delays = deploy.Delays{Deallocation: 100, Configuration: 1, Withdrawal: 100}

// testChain is a chain that mines instantly, with the real EigenLayer core and the AVS's contracts.
type testChain struct {
	l1         *devl1.L1
	client     *ethclient.Client
	owner      *bind.TransactOpts
	deployment *deploy.Deployment
	strategy   common.Address // The strategy of deployment.Token, which follows native ETH in operator set 0.
}

func newTestChain(t testing.TB) *testChain {
	t.Helper()
	return newTestChainWith(t, delays)
}

func newTestChainWith(t testing.TB, d deploy.Delays) *testChain {
	t.Helper()
	n := chaintest.Deploy(t, chaintest.Options{Chain: devl1.Config{Seed: "enroll", Accounts: 256},
		Window: d.Withdrawal, ConfigurationDelay: d.Configuration, NoTimelock: true})
	l1 := n.L1
	client, err := ethclient.DialContext(t.Context(), l1.HTTP())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	owner, err := l1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	owner.Context = t.Context()
	return &testChain{l1, client, owner, n.Deployment, n.Tokens[0].Strategy}
}

// send executes a transaction from the owner's account.
func (c *testChain) send(t testing.TB, call func(*bind.TransactOpts) (*types.Transaction, error)) {
	t.Helper()
	tx, err := call(c.owner)
	if err != nil {
		t.Fatal(err)
	}
	if err := c.l1.Mine(0); err != nil { // This returns once the pool is empty.
		t.Fatal(err)
	}
	receipt, err := c.client.TransactionReceipt(t.Context(), tx.Hash())
	if err != nil || receipt.Status != types.ReceiptStatusSuccessful {
		t.Fatalf("owner's transaction: %v, %v", receipt, err)
	}
}

func (c *testChain) avs(t testing.TB) *bindings.EspressoAVS {
	t.Helper()
	avs, err := bindings.NewEspressoAVS(c.deployment.EspressoAVS, c.client)
	if err != nil {
		t.Fatal(err)
	}
	return avs
}

// mint gives account i tokens to stake.
func (c *testChain) mint(t testing.TB, i int, amount *big.Int) {
	t.Helper()
	c.mintTo(t, c.l1.Account(i).Address, amount)
}

func (c *testChain) mintTo(t testing.TB, to common.Address, amount *big.Int) {
	t.Helper()
	token, err := bindings.NewDevToken(c.deployment.Token, c.client)
	if err != nil {
		t.Fatal(err)
	}
	c.send(t, func(o *bind.TransactOpts) (*types.Transaction, error) {
		return token.Mint(o, to, amount)
	})
}

func blsKey(t testing.TB, i int) *bls.SecretKey {
	t.Helper()
	key, err := bls.SecretKeyFromBytes(big.NewInt(int64(i)).FillBytes(make([]byte, 32)))
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func (c *testChain) config(t testing.TB, i int) enroll.Config {
	t.Helper()
	return enroll.Config{
		Deployment: c.deployment, Wallet: enroll.FromKey(c.l1.Account(i).Key), BLS: blsKey(t, i),
		Socket: fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", 9000+i), Strategy: c.strategy, Deposit: stake,
	}
}

func (c *testChain) operator(t testing.TB, cfg enroll.Config) *enroll.Operator {
	t.Helper()
	op, err := enroll.New(c.client, cfg)
	if err != nil {
		t.Fatal(err)
	}
	return op
}

func (c *testChain) run(t testing.TB, cfg enroll.Config) []enroll.Step {
	t.Helper()
	op := c.operator(t, cfg)
	var done []enroll.Step
	if err := devl1test.Within(t.Context(), devl1test.Limit, func(ctx context.Context) (err error) {
		done, err = op.Run(ctx, true)
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return done
}

func kinds(steps []enroll.Step) string {
	var names []string
	for _, s := range steps {
		names = append(names, string(s.Kind))
	}
	return strings.Join(names, " ")
}

const allSteps = "become_operator approve deposit allocate register_key join"

func TestRunRegistersOperatorsInParallel(t *testing.T) {
	testsize.Slow(t)
	w := newTestChain(t)
	for i := 1; i <= 4; i++ {
		w.mint(t, i, stake)
	}
	begin := time.Now()
	group, ctx := errgroup.WithContext(t.Context())
	for i := 1; i <= 4; i++ {
		op := w.operator(t, w.config(t, i))
		group.Go(func() error {
			done, err := op.Run(ctx, true)
			if err == nil && kinds(done) != allSteps {
				err = fmt.Errorf("operator %d did %s", i, kinds(done))
			}
			if i == 1 {
				for _, s := range done {
					t.Logf("%-16s gas %7d: %s", s.Kind, s.GasUsed, s.Text)
				}
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		t.Fatal(err)
	}
	t.Logf("four operators registered in %v", time.Since(begin))

	am, err := AllocationManager.NewAllocationManagerCaller(w.deployment.AllocationManager, w.client)
	if err != nil {
		t.Fatal(err)
	}
	members, err := am.GetMembers(&bind.CallOpts{Context: t.Context()},
		AllocationManager.OperatorSet{Avs: w.deployment.EspressoAVS})
	if err != nil || len(members) != 4 {
		t.Fatalf("members %v, %v", members, err)
	}
	weights, err := w.avs(t).Weights(&bind.CallOpts{Context: t.Context()}, members)
	if err != nil || len(weights) != 4 || weights[0] != 100e9 {
		t.Fatalf("weights %v, %v", weights, err)
	}
	for i := 1; i <= 4; i++ {
		key, err := w.avs(t).CurrentKey(&bind.CallOpts{Context: t.Context()}, w.l1.Account(i).Address)
		if err != nil || key != blsKey(t, i).Public().Hash() {
			t.Errorf("operator %d: key on chain %x, %v", i, key, err)
		}
		nonce, err := w.client.NonceAt(t.Context(), w.l1.Account(i).Address, nil)
		if err != nil {
			t.Fatal(err)
		}
		if done := w.run(t, w.config(t, i)); len(done) != 0 {
			t.Errorf("second run of operator %d did %s", i, kinds(done))
		}
		if again, err := w.client.NonceAt(t.Context(), w.l1.Account(i).Address, nil); err != nil || again != nonce {
			t.Errorf("second run of operator %d sent %d transactions, %v", i, again-nonce, err)
		}
	}
}

func TestDryRunSimulatesEveryStepAndSendsNothing(t *testing.T) {
	w := newTestChain(t)
	w.mint(t, 1, stake)
	before, err := w.client.BlockNumber(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	steps, err := w.operator(t, w.config(t, 1)).Run(t.Context(), false)
	if err != nil || kinds(steps) != allSteps {
		t.Fatalf("planned %s, %v", kinds(steps), err)
	}
	if after, err := w.client.BlockNumber(t.Context()); err != nil || after != before {
		t.Fatalf("the dry run made a block: %v", err)
	}
	done := w.run(t, w.config(t, 1))
	for i, s := range steps {
		if !s.Simulated || !bytes.Equal(s.Data, done[i].Data) || s.Gas < done[i].GasUsed || s.Gas > 2*done[i].GasUsed {
			t.Errorf("%s: planned %d gas (simulated %v), took %d", s.Kind, s.Gas, s.Simulated, done[i].GasUsed)
		}
	}
}

// A run that is interrupted after any step must continue without repeating anything.
func TestRunResumesAfterInterruption(t *testing.T) {
	w := newTestChain(t)
	all := strings.Fields(allSteps)
	for cut := 1; cut < len(all); cut++ {
		w.mint(t, cut, stake)
		cfg, calls := w.config(t, cut), 0
		sign := cfg.Wallet.Sign
		crash := errors.New("power failure")
		cfg.Wallet.Sign = func(ctx context.Context, id *big.Int, tx *types.Transaction) (*types.Transaction, error) {
			if calls == cut {
				return nil, crash
			}
			calls++
			return sign(ctx, id, tx)
		}
		first, err := w.operator(t, cfg).Run(t.Context(), true)
		if !errors.Is(err, crash) || kinds(first) != strings.Join(all[:cut], " ") {
			t.Fatalf("cut after %d: did %s, %v", cut, kinds(first), err)
		}
		if rest := w.run(t, w.config(t, cut)); kinds(rest) != strings.Join(all[cut:], " ") {
			t.Fatalf("resumed after %d: did %s", cut, kinds(rest))
		}
	}
}

func TestRunWaitsForAllocationDelay(t *testing.T) {
	w := newTestChain(t)
	w.mint(t, 1, stake)
	cfg := w.config(t, 1)
	cfg.AllocationDelay = 7
	var remaining []uint64
	cfg.Observe = func(e enroll.Event) {
		if e.State == enroll.Waiting && e.Remaining > 0 {
			remaining = append(remaining, e.Remaining)
			if err := w.l1.Mine(1); err != nil {
				t.Error(err)
			}
		}
	}
	if steps, err := w.operator(t, cfg).Plan(t.Context()); err != nil ||
		kinds(steps) != "become_operator approve deposit allocate wait register_key join" {
		t.Fatalf("planned %s, %v", kinds(steps), err)
	}
	done := w.run(t, cfg)
	if kinds(done) != "become_operator approve deposit allocate wait register_key join" {
		t.Fatalf("did %s", kinds(done))
	}
	if done[4].Until != done[3].Block+7 || done[4].Block < done[4].Until {
		t.Fatalf("allocated in block %d, waited for %d until %d", done[3].Block, done[4].Until, done[4].Block)
	}
	for i, n := range remaining {
		if n != uint64(len(remaining)-i) {
			t.Fatalf("counted %v", remaining)
		}
	}
}

func TestRunRejoinsAfterDeregister(t *testing.T) {
	testsize.Slow(t)
	w := newTestChain(t)
	w.mint(t, 1, stake)
	cfg := w.config(t, 1)
	w.run(t, cfg)
	op := w.operator(t, cfg)

	steps, err := op.Deregister(t.Context(), false)
	if err != nil || kinds(steps) != "leave" || !steps[0].Simulated {
		t.Fatalf("planned %s, %v", kinds(steps), err)
	}
	if s, err := op.Status(t.Context()); err != nil || !s.Member || !s.KeyRegistered || !*s.KeyIsOurs ||
		s.WeightGwei != 100e9 || s.Socket != cfg.Socket {
		t.Fatalf("the dry run changed something: %+v, %v", s, err)
	}
	left, err := op.Deregister(t.Context(), true)
	if err != nil || kinds(left) != "leave" {
		t.Fatalf("did %s, %v", kinds(left), err)
	}
	if again, err := op.Deregister(t.Context(), true); err != nil || len(again) != 0 {
		t.Fatalf("left twice: %s, %v", kinds(again), err)
	}
	until := left[0].Block + uint64(delays.Deallocation)
	if s, err := op.Status(t.Context()); err != nil || s.Member || !s.Slashable || s.SlashableUntil != until {
		t.Fatalf("after leaving: %+v, %v", s, err)
	}

	steps, err = op.Plan(t.Context())
	if err != nil || kinds(steps) != "wait join" || steps[0].Until != until+1 {
		t.Fatalf("way back: %+v, %v", steps, err)
	}
	if err := w.l1.Mine(int(steps[0].Blocks)); err != nil {
		t.Fatal(err)
	}
	if done := w.run(t, cfg); kinds(done) != "join" {
		t.Fatalf("came back by %s", kinds(done))
	}

	// A compromised key is replaced when the operator joins again.
	if _, err := op.Deregister(t.Context(), true); err != nil {
		t.Fatal(err)
	}
	if err := w.l1.Mine(int(delays.Deallocation) + 1); err != nil {
		t.Fatal(err)
	}
	cfg.BLS, cfg.ReplaceKey = blsKey(t, 99), true
	if done := w.run(t, cfg); kinds(done) != "remove_key register_key join" {
		t.Fatalf("came back with another key by %s", kinds(done))
	}
	if again := w.run(t, cfg); len(again) != 0 {
		t.Fatalf("and then did %s", kinds(again))
	}
}

func TestRunUpdatesSocketAndStake(t *testing.T) {
	w := newTestChain(t)
	w.mint(t, 1, new(big.Int).Mul(stake, big.NewInt(2)))
	cfg := w.config(t, 1)
	cfg.Magnitude = enroll.FullMagnitude / 4
	w.run(t, cfg)
	cfg.Socket, cfg.Deposit, cfg.Magnitude = "/dns4/operator.example/tcp/9000", new(big.Int).Mul(stake, big.NewInt(2)),
		enroll.FullMagnitude/2
	if done := w.run(t, cfg); kinds(done) != "approve deposit allocate update_socket" {
		t.Fatalf("did %s", kinds(done))
	}
	s, err := w.operator(t, cfg).Status(t.Context())
	if err != nil || s.WeightGwei != 100e9 || s.Socket != cfg.Socket {
		t.Fatalf("status %+v, %v", s, err)
	}
}

func TestRunWaitsForPendingTransaction(t *testing.T) {
	w := newTestChain(t)
	w.mint(t, 1, stake)
	if err := w.l1.Fast(false); err != nil {
		t.Fatal(err)
	}
	cfg := w.config(t, 1)
	ctx, cancel := context.WithCancel(t.Context())
	cfg.Observe = func(e enroll.Event) {
		if e.State == enroll.Sending {
			cancel()
		}
	}
	if _, err := w.operator(t, cfg).Run(ctx, true); !errors.Is(err, context.Canceled) {
		t.Fatalf("got %v", err)
	}
	tx, err := cfg.Wallet.Sign(t.Context(), new(big.Int).SetUint64(w.deployment.ChainID),
		types.NewTx(&types.DynamicFeeTx{
			ChainID: new(big.Int).SetUint64(w.deployment.ChainID), Nonce: nonce(t, w, cfg.Wallet.Address),
			To: &w.deployment.Token, Gas: 50_000,
			GasTipCap: big.NewInt(1e9), GasFeeCap: big.NewInt(20e9), Data: common.FromHex("0x18160ddd"),
		}))
	if err != nil {
		t.Fatal(err)
	}
	if err := w.client.SendTransaction(t.Context(), tx); err != nil {
		t.Fatal(err)
	}
	waited := false
	cfg.Observe = func(e enroll.Event) {
		if !waited && e.State == enroll.Waiting {
			waited = true
			if err := w.l1.Fast(true); err != nil {
				t.Error(err)
			}
		}
	}
	if done := w.run(t, cfg); kinds(done) != allSteps || !waited {
		t.Fatalf("did %s, waited %v", kinds(done), waited)
	}
}

func nonce(t *testing.T, w *testChain, account common.Address) uint64 {
	t.Helper()
	n, err := w.client.NonceAt(t.Context(), account, nil)
	if err != nil {
		t.Fatal(err)
	}
	return n
}
