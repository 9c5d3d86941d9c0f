package bridge

import (
	"bytes"
	"math"
	"math/big"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyBase"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyManager"
	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// Every operator starts with one share of its own.

func shares(n int64) *big.Int { return new(big.Int).Mul(big.NewInt(n), big.NewInt(1e18)) }

// mint gives an account the tokens for some shares of a strategy, and returns the token and their amount.
func (w *world) mint(account int, strategy common.Address, n int64) (common.Address, *big.Int) {
	contract, err := StrategyBase.NewStrategyBaseCaller(strategy, w.L1.Client())
	ok(w.t, err)
	address, err := contract.UnderlyingToken(nil)
	ok(w.t, err)
	amount, err := contract.SharesToUnderlyingView(nil, shares(n))
	ok(w.t, err)
	token, err := bindings.NewDevToken(address, w.L1.Client())
	ok(w.t, err)
	opts := w.transactor(account)
	w.mined(token.Mint(opts, opts.From, amount))
	w.mined(token.Approve(opts, w.Deployment.StrategyManager, amount))
	return address, amount
}

func (w *world) delegation() *DelegationManager.DelegationManager {
	manager, err := DelegationManager.NewDelegationManager(w.Deployment.DelegationManager, w.L1.Client())
	ok(w.t, err)
	return manager
}

// delegatorOf returns the account that delegates to an operator's account.
func delegatorOf(operator int) int { return 20 + operator }

// delegate makes each operator's delegator stake some shares of a strategy with it.
func (w *world) delegate(strategy common.Address, n int64, operators ...int) {
	manager, err := StrategyManager.NewStrategyManager(w.Deployment.StrategyManager, w.L1.Client())
	ok(w.t, err)
	for _, operator := range operators {
		token, amount := w.mint(delegatorOf(operator), strategy, n)
		opts := w.transactor(delegatorOf(operator))
		w.mined(manager.DepositIntoStrategy(opts, strategy, token, amount))
		w.mined(w.delegation().DelegateTo(opts, w.L1.Account(operator).Address,
			DelegationManager.ISignatureUtilsMixinTypesSignatureWithExpiry{Expiry: new(big.Int)}, [32]byte{}))
	}
}

func (w *world) undelegate(operators ...int) {
	for _, operator := range operators {
		opts := w.transactor(delegatorOf(operator))
		w.mined(w.delegation().Undelegate(opts, opts.From))
	}
}

// operator returns what the operator commands use for an account.
func (w *world) operator(account int, set uint32, strategy common.Address) *enroll.Operator {
	op, err := enroll.New(w.L1.Client(), enroll.Config{Deployment: w.Deployment, Set: set, Strategy: strategy,
		Wallet: enroll.FromKey(w.L1.Account(account).Key)})
	ok(w.t, err)
	return op
}

func (w *world) status() *Status {
	w.t.Helper()
	status, err := w.contract.Status(w.t.Context())
	ok(w.t, err)
	return status
}

// wantWarnings checks that the warnings with a text are about exactly these accounts.
func (w *world) wantWarnings(text string, accounts ...int) {
	w.t.Helper()
	all := w.status().Warnings
	found := slices.DeleteFunc(slices.Clone(all), func(s string) bool { return !strings.Contains(s, text) })
	missing := slices.ContainsFunc(w.addresses(accounts...), func(a common.Address) bool {
		return !strings.Contains(strings.Join(found, " "), a.Hex())
	})
	if missing || len(found) != len(accounts) {
		w.t.Errorf("got %q, want %q for accounts %v", all, text, accounts)
	}
}

// watcher is an attester service whose log the test reads.
type watcher struct {
	*Attester
	w   *world
	log bytes.Buffer
}

func (w *world) watcher() *watcher {
	a := &watcher{Attester: w.attester(1, time.Hour, ""), w: w}
	a.cfg.Log = zerolog.New(&a.log)
	return a
}

// wantRound runs a round that reads the status. It checks the metric of the alert, and how often a text is logged.
func (a *watcher) wantRound(unsecured float64, text string, count int) {
	t := a.w.t
	t.Helper()
	a.log.Reset()
	a.w.node.change(func() { a.w.node.elapsed += statusInterval })
	a.poll(t.Context())
	families, err := a.Metrics().Gather()
	ok(t, err)
	got := math.Inf(1)
	for _, family := range families {
		if family.GetName() == "espresso_attester_unsecured_weight_ratio" {
			got = family.Metric[0].Gauge.GetValue()
		}
	}
	if got != unsecured || strings.Count(a.log.String(), text) != count {
		t.Errorf("the unsecured weight is %v, want %v and %q %d times in the log:\n%s", got, unsecured, text, count,
			&a.log)
	}
}

// inflatedBridge returns a bridge of release 0.4.0 whose caps are four shares, of which three are delegated.
func inflatedBridge(t *testing.T) *world {
	chain := newChain(t)
	(&world{Fixture: chain, t: t}).delegate(chain.Strategy, 3, 1, 2, 3, 4)
	return newBridgeWorld(t, chain, stakeWeightedBridge(t), shortestDelay)
}

// vetoesStopGuardian reports whether the vetoes of two attesters cancel a recovery by the guardian.
func (w *world) vetoesStopGuardian() bool {
	ctx := w.t.Context()
	if w.status().Proposal == nil {
		w.Mine(w.t, shortestDelay+testExitDelay)
		ok(w.t, w.session(0).Recover(ctx, common.Address{}, Set{Attesters: w.addresses(1, 2, 3, 4)}))
	}
	for _, account := range []int{1, 2} {
		if w.status().Proposal != nil {
			ok(w.t, w.session(account).Veto(ctx, w.L1.Account(account).Address))
		}
	}
	return w.status().Proposal == nil
}

func TestOwnStakeSecuresAStakeWeightedBridge(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	w := inflatedBridge(t)
	fixed, oldest := newWorld(t, w.Fixture, false), newWorld(t, w.Fixture, true)
	service := w.watcher()
	service.wantRound(0.75, "less own stake than its cap of 4 ETH", 4)
	service.wantRound(0.75, "its cap", 0) // Each warning is logged once.
	oldest.watcher().wantRound(0.75, "move the rollup to a new bridge", 4)
	fixed.watcher().wantRound(0, "backed by stake", 0)

	w.undelegate(1, 2, 3, 4)
	service.wantRound(0.75, "less stake than its cap of 4 ETH", 4)
	fixed.watcher().wantRound(0, "backed by stake", 0)
	oldest.watcher().wantRound(0.75, "less stake than the 16 ETH with which the contract was deployed", 1)
	if w.status().Quorum || oldest.status().Quorum || w.vetoesStopGuardian() {
		t.Fatal("the attesters of the released bridge have kept their weight without their delegators")
	}

	for account := 1; account <= 4; account++ {
		w.mint(account, w.Strategy, 3)
		_, err := w.operator(account, 0, w.Strategy).Stake(t.Context(), enroll.Target{Deposit: shares(4)}, true)
		ok(t, err)
	}
	if !w.vetoesStopGuardian() {
		t.Error("the vetoes do not count after the attesters have raised their own stake")
	}
	service.wantRound(0, "backed by stake", 0)
	w.wantWarnings("")
	oldest.watcher().wantRound(0, "backed by stake", 0)
	for _, w := range []*world{w, oldest} {
		if w.attestDirectly(5, w.node.root(5), 1, 2, 3); w.newestAccepted() != 5 {
			t.Error("three attesters cannot settle a root")
		}
	}
}

// In a set of four, every cap is the smallest stake. One attester without delegators therefore lowers all caps.
func TestRefreshedCapsSecureAStakeWeightedBridge(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	w := inflatedBridge(t)
	w.undelegate(4)
	w.wantWarnings("less stake than its cap", 4)
	w.wantWarnings("less own stake than its cap", 1, 2, 3)
	for account := 1; account <= 3; account++ {
		s := w.session(account)
		ok(t, s.Vote(t.Context(), s.Signer.Address, Set{Attesters: w.addresses(1, 2, 3, 4)}))
	}
	w.wantWarnings("proposal")
	w.Mine(t, shortestDelay)
	ok(t, w.session(0).Activate(t.Context()))
	w.watcher().wantRound(0, "backed by stake", 0)

	w.undelegate(1, 2, 3)
	w.wantWarnings("")
	if !w.status().Quorum || !w.vetoesStopGuardian() {
		t.Error("the delegators have taken away weight after the caps were refreshed")
	}
}

func TestAttesterWarnsOfCapsThatADelegatorInflated(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	chain := avstest.New(t, avstest.Options{Operators: 6})
	ok(t, chain.L1.Fast(true))
	w := newWorld(t, chain, false)
	service := w.watcher()
	w.delegate(w.Strategy, 11, 3, 4, 5, 6)
	for account := 1; account <= 3; account++ {
		s := w.session(account)
		ok(t, s.Vote(t.Context(), s.Signer.Address, Set{Attesters: w.addresses(1, 2, 3, 4, 5, 6)}))
	}
	w.wantWarnings("24.0% of the weight, with a cap of 12 ETH that depends on delegated stake", 3, 4, 5, 6)
	service.wantRound(0, w.L1.Account(1).Address.Hex()+" 2.0%", 1)

	w.undelegate(5, 6)
	w.wantWarnings("is more than its stake now", 5, 6)
	service.wantRound(0, "is more than its stake now", 2)
	if !w.vetoesStopGuardian() {
		t.Error("two attesters cannot veto the proposal")
	}
}

func TestStatusSeparatesOwnStakeInBothOperatorSets(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	w := newWorld(t, newChain(t), false)
	liquid := w.Deployment.Redistributing[0]
	w.delegate(liquid, 5, 1, 2)
	_, err := w.operator(1, 1, liquid).Run(t.Context(), true)
	ok(t, err)
	_, err = w.operator(2, 1, liquid).Allocate(t.Context(), enroll.FullMagnitude, true) // without joining set 1
	ok(t, err)
	w.delegate(w.Strategy, 3, 3)
	_, err = w.operator(3, 0, w.Strategy).Deallocate(t.Context(), enroll.FullMagnitude/2, true)
	ok(t, err)
	for i, want := range []Stake{{6e9, 1e9}, {1e9, 1e9}, {2e9, 5e8}, {1e9, 1e9}} {
		// EigenLayer rounds the liquid token's shares down.
		if got := *w.status().Attesters[i].Stake; got.Own != want.Own || want.Total-got.Total > 1 {
			t.Errorf("account %d has the stake %+v, want %+v", i+1, got, want)
		}
	}
}
