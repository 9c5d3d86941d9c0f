package poster

import (
	"errors"
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/rs/zerolog"
)

func TestPosterSendsOnceAndWaitsForConfirmations(t *testing.T) {
	w := newTestChain(t)
	id := w.submit(1, "")
	w.want(id, Queued)
	w.step()
	w.want(id, Sent)
	w.mine(2)
	w.want(id, Mined)
	w.mine(1)
	o := w.want(id, Confirmed)
	if o.GasUsed == 0 || o.Cost().Sign() <= 0 {
		t.Fatalf("outcome without cost: %+v", o)
	}
	w.submit(1, "") // Submit the same job again.
	w.mine(4)
	if w.effects() != 1 || w.nonce() != 1 {
		t.Fatalf("effects %d, nonce %d, want 1 and 1", w.effects(), w.nonce())
	}
}

func TestPosterReplacesDroppedTransactionWithHigherFees(t *testing.T) {
	w := newTestChain(t)
	w.wire.drop = true
	id := w.submit(1, "")
	w.step()
	w.mine(5) // The fees are raised after every 2 blocks (Config.BumpAfter).
	s := w.p.j.Nonces[0]
	if len(s.Attempts) != 3 {
		t.Fatalf("%d attempts after 5 blocks, want 3", len(s.Attempts))
	}
	for i := range s.Attempts[1:] {
		was, is := s.Attempts[i], s.Attempts[i+1]
		if atLeast := raise(was.Cap.ToInt()); is.Cap.ToInt().Cmp(atLeast) < 0 {
			t.Fatalf("attempt %d: cap %v, want at least %v", i+1, is.Cap, atLeast)
		}
		if atLeast := raise(was.Tip.ToInt()); is.Tip.ToInt().Cmp(atLeast) < 0 {
			t.Fatalf("attempt %d: tip %v, want at least %v", i+1, is.Tip, atLeast)
		}
	}
	w.wire.drop = false
	w.mine(6)
	w.want(id, Confirmed)
	if w.effects() != 1 {
		t.Fatalf("effects %d, want 1", w.effects())
	}
}

func TestPosterReplacementIsAcceptedByGeth(t *testing.T) {
	w := newTestChain(t)
	id := w.submit(1, "")
	w.step()
	w.p.j.Nonces[0].underpriced = true // pretend that a pool wants a higher fee for this nonce
	w.step()
	if n := len(w.p.j.Nonces[0].Attempts); n != 2 {
		t.Fatalf("%d attempts, want 2", n)
	}
	w.mine(3)
	if o := w.want(id, Confirmed); w.effects() != 1 || o.Tx == (common.Hash{}) {
		t.Fatalf("effects %d, want 1", w.effects())
	}
}

func TestPosterNeverExceedsBudget(t *testing.T) {
	w := newTestChain(t)
	w.wire.drop = true
	budget := big.NewInt(1_000_000_000_000_000)
	w.p.cfg.MaxCost = budget
	job := Job{ID: common.Hash{1}, To: counter}
	if err := w.p.Submit(t.Context(), job); err != nil {
		t.Fatal(err)
	}
	w.step()
	w.mine(60)
	s := w.p.j.Nonces[0]
	for _, a := range s.Attempts {
		if cost := new(big.Int).Mul(a.Cap.ToInt(), new(big.Int).SetUint64(s.Gas)); cost.Cmp(budget) > 0 {
			t.Fatalf("an attempt may cost %v, budget %v", cost, budget)
		}
	}
	if len(s.Attempts) < 5 {
		t.Fatalf("only %d attempts in 60 blocks", len(s.Attempts))
	}
	w.wire.drop = false
	w.mine(4)
	w.want(job.ID, Confirmed)
}

func TestPosterWaitsIfFirstAttemptExceedsBudget(t *testing.T) {
	w := newTestChain(t)
	w.p.cfg.MaxCost = big.NewInt(1)
	job := Job{ID: common.Hash{1}, To: counter}
	if err := w.p.Submit(t.Context(), job); err != nil {
		t.Fatal(err)
	}
	w.mine(3)
	w.want(job.ID, Queued)
	if w.wire.sent != 0 {
		t.Fatal("sent although the budget does not carry the base fee")
	}
}

// The base fee only changes with a new block, so a job that waits for cheaper gas must not use up the endpoint's
// request quota.
func TestPosterSimulatesExpensiveJobOncePerBlock(t *testing.T) {
	w := newTestChain(t)
	w.p.cfg.MaxCost = big.NewInt(1)
	for id := range byte(5) {
		w.submit(id+1, "")
	}
	for range 10 {
		w.step()
	}
	if w.wire.asked != 5 {
		t.Errorf("%d simulations of 5 jobs in one block", w.wire.asked)
	}
	if w.mine(1); w.wire.asked != 10 {
		t.Errorf("%d simulations of 5 jobs in two blocks", w.wire.asked)
	}
}

// Slashing a batch of operators for a fork uses most of the gas that EIP-7825 allows. The margin on the estimate must
// not push the gas limit above that cap, because pools would reject the transaction.
func TestPosterCapsGasLimit(t *testing.T) {
	w := newTestChain(t)
	job := Job{ID: common.Hash{1}, To: furnace}
	if err := w.p.Submit(t.Context(), job); err != nil {
		t.Fatal(err)
	}
	w.mine(4)
	if o := w.want(job.ID, Confirmed); o.GasUsed < MaxGas*2/3 {
		t.Fatalf("the call took %d gas only", o.GasUsed)
	}
}

func TestPosterMultipliesBudget(t *testing.T) {
	w := newTestChain(t)
	w.p.cfg.MaxCost = big.NewInt(30_000 * 1e9) // A call uses more than 30,000 gas, and the base fee starts at 1 gwei.
	one, many := Job{ID: common.Hash{1}, To: counter}, Job{ID: common.Hash{2}, To: counter, Deeds: 25}
	for _, job := range []Job{one, many} {
		if err := w.p.Submit(t.Context(), job); err != nil {
			t.Fatal(err)
		}
	}
	w.step()
	w.want(one.ID, Queued)
	w.want(many.ID, Sent)
}

func TestPosterReusesNonceOfSupersededJob(t *testing.T) {
	w := newTestChain(t)
	w.wire.drop = true
	first := w.submit(1, "checkpoint", 1)
	w.step()
	w.wire.drop = false
	second := w.submit(2, "checkpoint", 2)
	w.step()
	w.want(first, Superseded)
	w.mine(3)
	w.want(second, Confirmed)
	if w.effects() != 1 || w.nonce() != 1 {
		t.Fatalf("effects %d, nonce %d: the superseded checkpoint was paid too", w.effects(), w.nonce())
	}
}

func TestPosterRecordsSupersededJobThatIsMined(t *testing.T) {
	w := newTestChain(t)
	first := w.submit(1, "checkpoint", 1)
	w.step() // The network receives the first transaction.
	w.wire.drop = true
	second := w.submit(2, "checkpoint", 2)
	w.step() // The replacement transaction never reaches the network.
	w.wire.drop = false
	w.mine(3)
	w.want(first, Confirmed)
	w.mine(4)
	w.want(second, Confirmed)
	if w.effects() != 2 || w.nonce() != 2 {
		t.Fatalf("effects %d, nonce %d, want 2 and 2", w.effects(), w.nonce())
	}
}

func TestPosterNeverSupersedesJobWithoutLane(t *testing.T) {
	w := newTestChain(t)
	w.wire.drop = true
	a, b := w.submit(1, "", 1), w.submit(2, "", 2)
	w.step()
	w.want(a, Sent)
	w.want(b, Sent)
	w.wire.drop = false
	w.mine(8)
	w.want(a, Confirmed)
	w.want(b, Confirmed)
	if w.effects() != 2 {
		t.Fatalf("effects %d, want 2", w.effects())
	}
}

func TestPosterDoesNotSendJobThatRevertsInSimulation(t *testing.T) {
	w := newTestChain(t)
	id := w.submit(1, "", 0xff)
	w.step()
	w.want(id, Refused)
	if w.nonce() != 0 || w.wire.sent != 0 {
		t.Fatal("a transaction that reverts was sent")
	}
}

func TestPosterReportsRevertOnChain(t *testing.T) {
	w := newTestChain(t)
	a, b := w.submit(1, "", 0xee), w.submit(2, "", 0xee)
	w.step() // Both calls pass the simulation, but only the first one can succeed on chain.
	w.mine(4)
	w.want(a, Confirmed)
	w.want(b, Reverted)
}

func TestOpenLocksTheJournal(t *testing.T) {
	w := newTestChain(t)
	if _, err := Open(w.config(), w.wire, FromKey(w.key), zerolog.Nop()); err == nil {
		t.Fatal("two posters own one journal")
	}
	w.kill()
	other, err := crypto.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	w.open()
	w.submit(1, "")
	w.kill()
	if _, err := Open(w.config(), w.wire, FromKey(other), zerolog.Nop()); !errors.Is(err, ErrJournal) {
		t.Fatalf("a journal of another account was opened: %v", err)
	}
}

func TestWaitReturnsWhenSettled(t *testing.T) {
	w := newTestChain(t)
	id := w.submit(1, "")
	done := make(chan Outcome, 1)
	go func() {
		o, err := w.p.Wait(t.Context(), id)
		if err != nil {
			o.Reason = err.Error()
		}
		done <- o
	}()
	w.step()
	w.mine(3)
	if o := <-done; o.State != Confirmed {
		t.Fatalf("waited for %+v", o)
	}
	if _, err := w.p.Wait(t.Context(), common.Hash{77}); err == nil {
		t.Fatal("waited for a job that nobody submitted")
	}
}
