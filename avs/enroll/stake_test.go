package enroll_test

import (
	"context"
	"errors"
	"math/big"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/enroll"
)

func stakeTimes(n int64) *big.Int { return new(big.Int).Mul(stake, big.NewInt(n)) }

func (c *testChain) weight(t *testing.T, op *enroll.Operator) uint64 {
	t.Helper()
	s, err := op.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return s.WeightGwei
}

func TestStakeGrowsAndShrinks(t *testing.T) {
	w := newTestChain(t)
	w.mint(t, 1, stakeTimes(3))
	cfg := w.config(t, 1)
	cfg.Magnitude = enroll.FullMagnitude / 2
	w.run(t, cfg)
	op := w.operator(t, cfg)
	more := enroll.Target{Deposit: stakeTimes(2), Magnitude: enroll.FullMagnitude / 4 * 3}

	planned, err := op.Stake(t.Context(), more, false)
	if err != nil || kinds(planned) != "approve deposit allocate" || !planned[2].Simulated {
		t.Fatalf("planned %s, %v", kinds(planned), err)
	}
	if got := w.weight(t, op); got != 50e9 {
		t.Fatalf("the dry run made a weight of %d", got)
	}
	if done, err := op.Stake(t.Context(), more, true); err != nil || kinds(done) != "approve deposit allocate" {
		t.Fatalf("did %s, %v", kinds(done), err)
	}
	if got := w.weight(t, op); got != 150e9 {
		t.Fatalf("weight %d after growing", got)
	}
	if done, err := op.Stake(t.Context(), more, true); err != nil || len(done) != 0 {
		t.Fatalf("grown twice: %s, %v", kinds(done), err)
	}

	less := enroll.Target{Magnitude: enroll.FullMagnitude / 4}
	done, err := op.Stake(t.Context(), less, true)
	if err != nil || kinds(done) != "deallocate" {
		t.Fatalf("did %s, %v", kinds(done), err)
	}
	if again, err := op.Stake(t.Context(), less, true); err != nil || len(again) != 0 {
		t.Fatalf("shrunk twice: %s, %v", kinds(again), err)
	}
	if got := w.weight(t, op); got != 50e9 {
		t.Fatalf("weight %d while the deallocation is queued", got)
	}
	back, err := op.Stake(t.Context(), enroll.Target{Magnitude: enroll.FullMagnitude / 2}, false)
	if err != nil || kinds(back) != "wait allocate" {
		t.Fatalf("growing before the shrinking counts: %s, %v", kinds(back), err)
	}
	if err := w.l1.Mine(int(delays.Deallocation) + 1); err != nil {
		t.Fatal(err)
	}
	if got := w.weight(t, op); got != 50e9 {
		t.Fatalf("weight %d after shrinking to a quarter of 200", got)
	}
}

func TestStakeRejectsImpossibleTargets(t *testing.T) {
	w := newTestChain(t)
	w.mint(t, 1, stake)
	cfg := w.config(t, 1)
	cfg.Magnitude = enroll.FullMagnitude / 2
	op := w.operator(t, cfg)
	refused := func(target enroll.Target, words string) {
		t.Helper()
		if steps, err := op.Stake(t.Context(), target, true); !errors.Is(err, enroll.ErrRefused) ||
			!strings.Contains(err.Error(), words) {
			t.Errorf("did %s, %v, want %q", kinds(steps), err, words)
		}
	}
	refused(enroll.Target{Magnitude: enroll.FullMagnitude}, "not a member")
	w.run(t, cfg)
	refused(enroll.Target{Magnitude: 1}, "a weight of 0 ETH")
	refused(enroll.Target{Deposit: stakeTimes(5)}, "still be deposited")
	if _, err := op.Stake(t.Context(), enroll.Target{Magnitude: 2 * enroll.FullMagnitude}, true); err == nil {
		t.Error("more than everything was allocated")
	}
}

// lowFeeChain reports an outdated, low base fee, so that transactions stay pending. It mines a block whenever the head
// is requested.
type lowFeeChain struct {
	*ethclient.Client
	w       *testChain
	answers int      // The number of responses with the outdated fee.
	tip     *big.Int // Overrides the node's suggested tip, unless it is nil.
}

func (c *lowFeeChain) HeaderByNumber(ctx context.Context, number *big.Int) (*types.Header, error) {
	if err := c.w.l1.Mine(1); err != nil {
		return nil, err
	}
	h, err := c.Client.HeaderByNumber(ctx, number)
	if err == nil && number == nil && c.answers > 0 {
		c.answers--
		h.BaseFee = big.NewInt(1)
	}
	return h, err
}

func (c *lowFeeChain) SuggestGasTipCap(ctx context.Context) (*big.Int, error) {
	if c.tip != nil {
		return c.tip, nil
	}
	return c.Client.SuggestGasTipCap(ctx)
}

func TestRunReplacesStuckTransaction(t *testing.T) {
	w := newTestChain(t)
	w.mint(t, 1, stake)
	cfg := w.config(t, 1)
	sent := make(map[uint64]int)
	sign := cfg.Wallet.Sign
	cfg.Wallet.Sign = func(ctx context.Context, id *big.Int, tx *types.Transaction) (*types.Transaction, error) {
		sent[tx.Nonce()]++
		return sign(ctx, id, tx)
	}
	op, err := enroll.New(&lowFeeChain{w.client, w, 1, nil}, cfg)
	if err != nil {
		t.Fatal(err)
	}
	done, err := op.Run(t.Context(), true)
	if err != nil || kinds(done) != allSteps {
		t.Fatalf("did %s, %v", kinds(done), err)
	}
	if sent[0] != 2 || len(sent) != len(done) {
		t.Errorf("transactions by nonce: %v", sent)
	}
	receipt, err := w.client.TransactionReceipt(t.Context(), *done[0].Tx)
	if err != nil || receipt.Status != types.ReceiptStatusSuccessful {
		t.Errorf("the step names a transaction that was not mined: %v", err)
	}
}

func TestRunRespectsMaxFee(t *testing.T) {
	w := newTestChain(t)
	w.mint(t, 1, stake)
	cfg := w.config(t, 1)
	cfg.MaxFee = big.NewInt(30) // This is far below the base fee.
	if done, err := w.operator(t, cfg).Run(t.Context(), true); err == nil || len(done) != 0 ||
		!strings.Contains(err.Error(), "the limit is") {
		t.Fatalf("did %s, %v", kinds(done), err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	cfg.Observe = func(e enroll.Event) {
		if strings.Contains(e.Step.Text, "at the limit") {
			cancel()
		}
	}
	highest := new(big.Int)
	sign := cfg.Wallet.Sign
	cfg.Wallet.Sign = func(ctx context.Context, id *big.Int, tx *types.Transaction) (*types.Transaction, error) {
		if tx.GasFeeCap().Cmp(highest) > 0 {
			highest = tx.GasFeeCap()
		}
		return sign(ctx, id, tx)
	}
	op, err := enroll.New(&lowFeeChain{w.client, w, 1000, big.NewInt(1)}, cfg)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := op.Run(ctx, true); !errors.Is(err, context.Canceled) {
		t.Fatalf("got %v", err)
	}
	if highest.Cmp(cfg.MaxFee) > 0 || highest.Cmp(big.NewInt(25)) < 0 {
		t.Errorf("the highest fee was %v, the limit %v", highest, cfg.MaxFee)
	}
}
