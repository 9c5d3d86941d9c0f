package rollup

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/txpool"
)

func TestSubmitterPausesOnlyAfterABatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithTimeout(t.Context(), 700*time.Millisecond)
		defer stop()
		arrivals, start := make(chan struct{}), time.Now()
		close(arrivals) // Transactions arrive all the time.
		var calls []int64
		_ = submitOnArrival(ctx, arrivals, 250*time.Millisecond, func(context.Context) bool {
			calls = append(calls, time.Since(start).Milliseconds())
			return len(calls) > 1
		})
		if want := []int64{0, 20, 290, 560}; !slices.Equal(calls, want) {
			t.Errorf("submitted at %v ms, want %v", calls, want)
		}
	})
}

// Each account has an old transaction that was submitted, and a new one. The new ones arrived in the opposite order.
func TestSubmitterOrdersAccountsByTheirNewTransactions(t *testing.T) {
	s, accounts := submitter{due: map[common.Hash]submittedTx{}}, map[common.Address][]*txpool.LazyTransaction{}
	for i := range byte(20) {
		old := &txpool.LazyTransaction{Hash: common.Hash{i}, Time: time.Unix(int64(20-i), 0)}
		s.due[old.Hash] = submittedTx{due: old.Time}
		accounts[common.Address{i}] = []*txpool.LazyTransaction{old,
			{Hash: common.Hash{i, 1}, Time: time.Unix(100+int64(i), 0)}}
	}
	sorted := s.byArrival(accounts)
	if len(sorted) != len(accounts) || !slices.IsSortedFunc(sorted, func(a, b []*txpool.LazyTransaction) int {
		return a[1].Time.Compare(b[1].Time)
	}) {
		t.Error("the accounts are not in the order of their new transactions")
	}
}
