package main

import (
	"math/big"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// lifeCase returns an operator of the life cycle test that has no stake yet. The sets are those of the sample, or those
// of the devnet, which lists a token before native ETH.
func lifeCase(t *testing.T, likeDevnet bool) *lifeWorld {
	testsize.Slow(t)
	w := newLifeWorld(t, 0, lifeCounts{})
	w.start(likeDevnet)
	return w
}

// prints runs an operator command, which must succeed and print every text in want.
func (w *lifeWorld) prints(line string, want ...string) {
	w.t.Helper()
	w.mustRun("operator " + line)
	for _, text := range want {
		if !strings.Contains(w.printed, text) {
			w.t.Fatalf("`%s` does not print %q:\n%s", line, text, w.printed)
		}
	}
}

func (w *lifeWorld) rejects(line, want string) {
	w.t.Helper()
	if _, _, err := w.execute("operator " + line); err == nil || !strings.Contains(err.Error(), want) {
		w.t.Fatalf("`%s`: got %v, want %q", line, err, want)
	}
}

func (w *lifeWorld) liquid() lifeStrategy {
	return w.acceptedStrategies()[len(w.acceptedStrategies())-1]
}

func TestNewcomerIsLedToTheStakeThatTheNetworkAccepts(t *testing.T) {
	w := lifeCase(t, false)
	w.rejects("register", "espresso operator pod create")
	w.rejects("register --deposit 32", "espresso operator pod create")
	w.prints("status", "`espresso operator pod create --broadcast`", "pod verify", "LST (register with --strategy")

	w.mint(w.liquid(), w.self, weiOf(100))
	w.rejects("register --deposit 32", "all 32 LST weigh 25.6 ETH")
	w.prints("register --deposit 50 --broadcast", "50 LST slashable (a weight of 40 ETH)")
	w.prints("status", "slashable    50 LST")
}

func TestDepositAfterASlashRestoresTheStake(t *testing.T) {
	w := lifeCase(t, false)
	w.mint(w.liquid(), w.self, weiOf(100))
	w.prints("register --deposit 40 --broadcast")
	w.refresh()
	w.slash()
	w.prints("status", "this AVS slashed the operator", "36 LST of your own", "--deposit 40.01 --broadcast")
	w.prints("stake --deposit 40 --broadcast", "deposit 4 LST")
	if weight := w.refresh().weight; weight != w.minimum {
		t.Errorf("the weight is %d, want the minimum", weight)
	}
}

func TestCommandsUseTheStrategyThatHoldsTheStake(t *testing.T) {
	w := lifeCase(t, true)
	w.restakeValidators(lifeOperator, "", 64)
	w.prints("register --broadcast", "64 ETH slashable")
	w.mint(w.liquid(), w.self, weiOf(10))
	w.prints("register --set 1 --deposit 10 --broadcast")
	w.prints("deallocate --magnitude 0.5 --broadcast", "50.00 % of the stake in EigenPods", "10 LST in strategy")
	w.prints("withdrawal queue --all --broadcast", "withdrawal of 10 LST", "64 ETH in EigenPods stays")
}

func TestLeavingStartsAllDelaysTogether(t *testing.T) {
	w := lifeCase(t, false)
	w.mint(w.liquid(), w.self, weiOf(50))
	w.prints("register --deposit 50 --broadcast")
	w.prints("socket --socket 127.0.0.1:9480 --broadcast")
	w.prints("deregister --broadcast", "reduce the allocation", "keep the node running", "withdrawal queue --all")
	w.prints("register", "it last registered 127.0.0.1:9480")
	w.prints("withdrawal queue --all --broadcast")
	w.prints("status", "50 LST from strategy", "withdrawal complete", " UTC)")
	w.mineUntil(w.head() + lifeWindow + 1)
	w.prints("allocations", "nothing is allocated")
	w.prints("withdrawal complete --broadcast", "50 LST")
}

func TestRejoiningNeverRaisesTheRiskUnnoticed(t *testing.T) {
	w := lifeCase(t, false)
	w.restakeValidators(lifeOperator, "", 32)
	w.mint(w.liquid(), w.self, weiOf(200))
	w.prints("register --deposit 200 --magnitude 0.8 --broadcast")
	w.prints("stake --magnitude 0.3 --broadcast", "reduce the allocation to operator set 1")
	w.mineUntil(w.head() + lifeWindow + 1)
	w.prints("status --goal withdraw --operator "+w.l1.Account(lifeAdmin).Address.Hex(), "--account 0x")

	w.prints("deregister --broadcast")
	w.prints("status --goal vote", "register --magnitude 0.3 --broadcast", "rotate-key")
	w.prints("register", "allocate 30.00 %")
	w.mineUntil(w.head() + lifeWindow + 1)
	w.prints("register", "warning: no --magnitude")

	w.prints("register --set 1 --magnitude 0.3 --broadcast")
	w.prints("deregister --keep-allocation --broadcast")
	w.prints("status", "rotate-key")
	w.prints("register", "this makes 60 LST slashable")
}

// The deallocation cannot be undone, so it must not be sent if leaving would revert.
func TestDeregisterSendsNothingIfItMayNotLeave(t *testing.T) {
	w := lifeCase(t, false)
	w.mint(w.liquid(), w.self, weiOf(50))
	w.prints("register --deposit 50 --broadcast")
	w.prints("appointee add --right allocate --broadcast --appointee " + w.l1.Account(lifeFirstDelegator).Address.Hex())
	w.rejects("deregister --broadcast --operator "+w.self.Hex()+" "+w.keystoreFlags(lifeFirstDelegator), "would revert")
	if weight := w.refresh().weight; weight != 40e9 {
		t.Errorf("the weight has changed to %d", weight)
	}
}

// An appointee that may only deregister could do so before the command also deallocated.
func TestDeregisterLeavesIfItMayNotDeallocate(t *testing.T) {
	w := lifeCase(t, false)
	w.mint(w.liquid(), w.self, weiOf(50))
	w.prints("register --deposit 50 --broadcast")
	appointee := w.l1.Account(lifeFirstDelegator).Address.Hex()
	w.prints("appointee add --right leave --broadcast --appointee " + appointee)
	w.prints("deregister --broadcast --operator "+w.self.Hex()+" "+w.keystoreFlags(lifeFirstDelegator),
		"the stake stays allocated", "leave operator sets [0 1]")
}

func TestRegisterSendsNothingIfTheGasRunsOutHalfway(t *testing.T) {
	w := lifeCase(t, false)
	w.mint(w.liquid(), w.self, weiOf(50))
	eth, owner := w.l1.Client(), w.signer(lifeOperator)
	price, sink := orPanic(eth.SuggestGasPrice(t.Context())), w.l1.Account(lifeAdmin).Address
	rest := orPanic(eth.BalanceAt(t.Context(), w.self, nil))
	rest.Sub(rest, new(big.Int).Mul(price, big.NewInt(850_000)))
	transfer := &types.LegacyTx{To: &sink, Value: rest, Gas: 21_000, GasPrice: price}
	tx := orPanic(owner.Signer(w.self, types.NewTx(transfer)))
	w.mined(tx, eth.SendTransaction(t.Context(), tx))

	w.prints("register --deposit 50", "which is not enough")
	w.rejects("register --deposit 50 --broadcast", "for all steps")
	if nonce := orPanic(eth.NonceAt(t.Context(), w.self, nil)); nonce != 1 {
		t.Errorf("the command sent %d transactions", nonce-1)
	}
}
