package ethrpc_test

import (
	"context"
	"math/big"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/ethrpc"
)

// An endpoint that is lagging reports that a mined transaction does not exist.
func TestPoolFindsReceiptOnAnyEndpoint(t *testing.T) {
	behind, ahead := ethereum(t, 0), ethereum(t, 0)
	id := new(big.Int).SetUint64(ahead.ChainID())
	tx, err := types.SignNewTx(ahead.Account(1).Key, types.LatestSignerForChainID(id), &types.DynamicFeeTx{
		ChainID: id, To: &common.Address{1}, Gas: 21_000, GasFeeCap: big.NewInt(1e10), GasTipCap: big.NewInt(1e9),
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := ahead.Client().SendTransaction(t.Context(), tx); err != nil {
		t.Fatal(err)
	}
	if err := ahead.Mine(1); err != nil {
		t.Fatal(err)
	}
	pool, err := ethrpc.NewPool(endpoint(t, behind.HTTP()), endpoint(t, ahead.HTTP()))
	if err != nil {
		t.Fatal(err)
	}
	client := ethclient.NewClient(pool.RPC())
	if r, err := client.TransactionReceipt(t.Context(), tx.Hash()); err != nil || r.TxHash != tx.Hash() {
		t.Errorf("the receipt: %v", err)
	}
	if _, err := client.TransactionReceipt(t.Context(), common.Hash{1}); err == nil {
		t.Error("a receipt of no transaction")
	}
}

// A broken node commonly accepts connections but never responds.
func TestPoolFailsOverFromHangingEndpoint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pool := modelPool(t, &modelNode{name: "a", state: "hangs"}, &modelNode{name: "b", state: "hangs"},
			&modelNode{name: "good"})
		defer pool.Close()
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second) // This is less than one request's timeout.
		defer cancel()
		if id, err := ethclient.NewClient(pool.RPC()).ChainID(ctx); err != nil || id.Uint64() != 1 {
			t.Errorf("chain %v: %v", id, err)
		}
	})
}
