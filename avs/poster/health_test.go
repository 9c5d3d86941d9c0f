package poster

import (
	"errors"
	"math/big"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/espresso-avs/espresso/avs/internal/heads"
)

// failingBlocks mines n blocks. Before each one, it submits a job that replaces the previous one, and calls Step, which
// must fail.
func (t *testChain) failingBlocks(n int) (last common.Hash) {
	t.t.Helper()
	for i := range n {
		last = t.submit(byte(i+1), "checkpoint", byte(i))
		if err := t.p.Step(t.t.Context()); err == nil {
			t.t.Fatal("the step did not report the failure")
		}
		t.chain.Commit()
	}
	return last
}

func (t *testChain) wantUnhealthy(reason string) {
	t.t.Helper()
	err := t.p.Health()
	if err == nil || !strings.Contains(err.Error(), reason) || !strings.Contains(err.Error(), t.p.Address().Hex()) {
		t.t.Fatalf("health is %v, want the account and %q", err, reason)
	}
}

// wantMarketPrice confirms the job, and checks that it paid no more than the suggested tip.
func (t *testChain) wantMarketPrice(id common.Hash) {
	t.t.Helper()
	tip, err := t.wire.SuggestGasTipCap(t.t.Context())
	if err != nil {
		t.t.Fatal(err)
	}
	t.step()
	t.mine(3)
	tx, _, err := t.wire.TransactionByHash(t.t.Context(), t.want(id, Confirmed).Tx)
	if err != nil || tx.GasTipCap().Cmp(tip) > 0 || t.effects() != 1 {
		t.t.Fatalf("paid a tip of %v instead of %v for %d calls (%v)", tx.GasTipCap(), tip, t.effects(), err)
	}
	if err := t.p.Health(); err != nil {
		t.t.Fatalf("still unhealthy: %v", err)
	}
}

func TestPosterWithoutEtherIsUnhealthyAndSignsNothing(t *testing.T) {
	w := newTestChain(t)
	w.wire.balance = new(big.Int)
	id := w.failingBlocks(20)
	w.wantUnhealthy("insufficient funds")
	if w.wire.sent != 0 || w.p.Balance().Sign() != 0 {
		t.Fatalf("sent %d transactions with a balance of %v", w.wire.sent, w.p.Balance())
	}
	w.wire.balance = nil
	w.wantMarketPrice(id)
}

func TestPosterDoesNotRaiseTheFeeOfARejectedTransaction(t *testing.T) {
	for _, reason := range []string{"sender is blocked", "transaction underpriced"} {
		w := newTestChain(t)
		w.wire.refuse = errors.New(reason)
		id := w.failingBlocks(maxRejectedAttempts + 5)
		w.wantUnhealthy(reason)
		if n := len(w.p.j.Nonces[0].Attempts); n > maxRejectedAttempts {
			t.Errorf("the journal holds %d rejected attempts", n)
		}
		w.wire.refuse = nil
		w.wantMarketPrice(id)
	}
}

// Earlier releases raised the fee of rejected transactions, so their journals can hold a very expensive one.
func TestPosterLowersAnInflatedFeeThatIsRejected(t *testing.T) {
	w := newTestChain(t)
	w.wire.refuse = errors.New("insufficient funds for gas * price + value")
	id := w.failingBlocks(1)
	high := big.NewInt(400e9)
	if err := w.p.sign(t.Context(), w.p.j.Nonces[0], fees{tip: high, cap: high}, 0); err != nil {
		t.Fatal(err)
	}
	w.kill()
	w.open()
	for range 3 {
		_ = w.p.Step(t.Context())
		w.chain.Commit()
	}
	w.wire.refuse = nil
	w.wantMarketPrice(id)
}

func TestIdlePosterWatchesItsBalanceAndItsEndpoint(t *testing.T) {
	w := newTestChain(t)
	check := func() {
		w.p.health.checked = time.Time{}
		w.p.watchBalance(t.Context())
	}
	w.wire.balance = big.NewInt(1)
	check()
	w.wantUnhealthy("insufficient funds")
	w.wire.balance = nil
	if check(); w.p.Health() != nil || w.p.Balance().Cmp(big.NewInt(1e18)) < 0 {
		t.Fatalf("after a refill: health %v, balance %v", w.p.Health(), w.p.Balance())
	}
	w.wire.failure = func() error { return errGateway }
	for range failuresBeforeUnhealthy {
		check()
	}
	w.wantUnhealthy("cannot reach Ethereum")
}

func TestPosterSendsValueAndCreatesContracts(t *testing.T) {
	w := newTestChain(t)
	job := Job{ID: common.Hash{1}, Create: true, Data: common.FromHex("60015ff3"), Value: (*hexutil.Big)(big.NewInt(7))}
	if err := w.p.Submit(t.Context(), job); err != nil {
		t.Fatal(err)
	}
	w.kill()
	w.open()
	w.mine(4)
	receipt, err := w.wire.TransactionReceipt(t.Context(), w.want(job.ID, Confirmed).Tx)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := w.wire.BalanceAt(t.Context(), receipt.ContractAddress, nil); err != nil || got.Int64() != 7 {
		t.Fatalf("the contract has %v wei (%v)", got, err)
	}
}

func TestPosterReportsTheJournalOfARecreatedChain(t *testing.T) {
	w := newTestChain(t)
	// The account has sent nothing on this chain.
	w.p.j.Nonces = []*nonceEntry{{Nonce: 20, Gas: 100_000, Job: Job{ID: common.Hash{99}, Lane: "a", To: counter}}}
	for i := range byte(8) {
		w.submit(i+1, "a", i)
		w.mine(1)
	}
	w.wantUnhealthy("chain was recreated")
	if n := len(w.p.j.Nonces[0].Attempts); n != 1 {
		t.Errorf("the fee was raised %d times", n-1)
	}
}

func TestPosterReportsATransactionThatIsNotMined(t *testing.T) {
	w := newTestChain(t)
	w.wire.drop = true
	w.submit(1, "")
	w.mine(1 + maxPendingBlocks + failuresBeforeUnhealthy)
	w.wantUnhealthy("is not mined")
	w.wire.drop = false
	if w.mine(3); w.p.Health() != nil {
		t.Fatal(w.p.Health())
	}
}

func TestIdlePosterReportsAStaleEndpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		chain := newModelChain()
		p := Watch(&modelEndpoint{modelChain: chain, calm: true}, counter)
		go p.Run(t.Context())
		time.Sleep(heads.MaxAge + 2*balanceIntervalOnProblem)
		if err := p.Health(); err == nil || !strings.Contains(err.Error(), "recent block") {
			t.Fatal(err)
		}
		chain.mine(nil)
		if time.Sleep(2 * balanceIntervalOnProblem); p.Health() != nil {
			t.Fatal(p.Health())
		}
	})
}
