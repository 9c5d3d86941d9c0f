package rollup

import (
	"math/big"
	"slices"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/rollup/derive"
)

func TestResubmissionLimitsPaddingAndSeparatesAccounts(t *testing.T) {
	var accounts [][]pendingTx
	for i := range byte(250) {
		accounts = append(accounts, []pendingTx{{from: common.Address{i}, raw: make([]byte, 110)}})
	}
	if got := len(resubmission(accounts, 0)); got != len(accounts) {
		t.Errorf("without padding, %d accounts have %d batches", len(accounts), got)
	}
	limit := len(accounts)*accounts[0][0].size()/derive.MinBatchBytes + isolatedAccounts + 1
	alone := map[common.Address]bool{}
	for attempt := 0; len(alone) < len(accounts); attempt++ {
		batches := resubmission(accounts, derive.MinBatchBytes)
		if count := len(slices.Concat(batches...)); len(batches) > limit || count != len(accounts) {
			t.Fatalf("%d transactions are in %d batches, and the limit is %d", count, len(batches), limit)
		}
		for _, batch := range batches {
			if len(batch) == 1 {
				alone[batch[0].from] = true
			}
		}
		if attempt == 10_000 {
			t.Fatalf("only %d accounts ever had their own batch", len(alone))
		}
	}
}

func TestSubmitterSpacesPaddedResubmissions(t *testing.T) {
	w := newWalletWorld(t)
	s, start, reports := w.node.newSubmitter(), time.Now(), 0
	s.paddedSize, s.overdue = derive.MinBatchBytes, func(time.Time) { reports++ }
	for i, step := range []struct {
		at     time.Duration
		sender *simAccount // sends a new transaction
		want   int
	}{
		{0, w.wallet, 1},
		{time.Second, w.user, 1},
		{resubmitAfter, nil, 1},
		{resubmitAfter + time.Second, nil, 0},
		{resubmitAfter + resubmitInterval, nil, 1},
	} {
		if step.sender != nil {
			ok(t, w.first.Call(nil, "eth_sendRawTransaction", w.payment(step.sender, 0, 1)))
			ok(t, s.pool.Sync())
		}
		got := slices.Concat(s.batches(start.Add(step.at))...)
		if s.markSubmitted(got, start.Add(step.at)); len(got) != step.want {
			t.Errorf("step %d: submitted %d transactions, want %d", i, len(got), step.want)
		}
	}
	if reports != 2 {
		t.Errorf("reported %d overdue submissions, want 2", reports)
	}
}

func TestSubmitterReportsATransactionThatKeepsBeingReplaced(t *testing.T) {
	w := newWalletWorld(t)
	s, start := w.node.newSubmitter(), time.Now()
	var reports []time.Duration
	s.overdue = func(submitted time.Time) { reports = append(reports, submitted.Sub(start)) }
	for second := range int64(resubmitAfter/time.Second) + 2 {
		if second%4 == 0 {
			fee := big.NewInt(10e9 << (second / 4))
			tx := gethtypes.MustSignNewTx(w.wallet.key, gethtypes.LatestSigner(s.chain.Config()),
				&gethtypes.DynamicFeeTx{GasTipCap: fee, GasFeeCap: fee, Gas: 50_000, To: &common.Address{0xee}})
			ok(t, s.pool.Add([]*gethtypes.Transaction{tx}, true)[0])
		}
		now := start.Add(time.Duration(second) * time.Second)
		s.markSubmitted(slices.Concat(s.batches(now)...), now)
	}
	if !slices.Equal(reports, []time.Duration{0}) {
		t.Errorf("reported the submissions at %v as overdue, want only the first", reports)
	}
}

// If the second nonce waited for its own timer, later ones would expire.
func TestSubmitterResubmitsLaterNoncesWithAnOverdueOne(t *testing.T) {
	w := newWalletWorld(t)
	s, start := w.node.newSubmitter(), time.Now()
	s.overdue = func(time.Time) {}
	for nonce, at := range []time.Time{start, start.Add(resubmitAfter - time.Second)} {
		ok(t, w.first.Call(nil, "eth_sendRawTransaction", w.payment(w.wallet, uint64(nonce), 0)))
		ok(t, s.pool.Sync())
		s.markSubmitted(slices.Concat(s.batches(at)...), at)
	}
	if got := slices.Concat(s.batches(start.Add(resubmitAfter))...); len(got) != 2 {
		t.Errorf("resubmitted %d transactions, want 2", len(got))
	}
}
