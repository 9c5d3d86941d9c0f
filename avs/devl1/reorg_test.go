package devl1_test

import (
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/rpc"
)

// A reorg must replace the blocks above the finalized one without losing any transaction.
func TestReorgReplacesLatestBlocks(t *testing.T) {
	cfg := manual()
	cfg.Finality = 64
	l1 := start(t, cfg)
	header := func(number int64) *types.Header {
		t.Helper()
		h, err := l1.Client().HeaderByNumber(t.Context(), big.NewInt(number))
		if err != nil {
			t.Fatal(err)
		}
		return h
	}
	if err := l1.Mine(100); err != nil {
		t.Fatal(err)
	}
	for nonce, depth := range []int{1, 3, 17, 64} {
		tx := transfer(t, l1, l1.Client(), uint64(nonce))
		if err := l1.Mine(1); err != nil {
			t.Fatal(err)
		}
		old, final := header(int64(rpc.LatestBlockNumber)), header(int64(rpc.FinalizedBlockNumber))
		fork := header(old.Number.Int64() - int64(depth))
		if err := l1.Reorg(depth); err != nil {
			t.Fatal(err)
		}
		now := header(int64(rpc.LatestBlockNumber))
		if now.Number.Uint64() != old.Number.Uint64()+1 || header(old.Number.Int64()).Hash() == old.Hash() {
			t.Fatalf("depth %d: head %d, was %d", depth, now.Number, old.Number)
		}
		if header(fork.Number.Int64()).Hash() != fork.Hash() || header(final.Number.Int64()).Hash() != final.Hash() {
			t.Fatalf("depth %d: a block below the branch changed", depth)
		}
		receipt, err := l1.Client().TransactionReceipt(t.Context(), tx.Hash())
		if err != nil || receipt.BlockHash != now.Hash() {
			t.Fatalf("depth %d: the transaction is not in the new head: %v, %v", depth, receipt, err)
		}
	}
	if err := l1.Reorg(65); err == nil {
		t.Fatal("a final block was taken back")
	}
}
