package devl1

import (
	"bytes"
	"context"
	"math/big"
	"runtime"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// unstarted returns a chain that is set to mine transactions immediately, but whose block producer the test must run.
func unstarted(t *testing.T) *L1 {
	t.Helper()
	cfg := Config{BlockTime: -1, Fast: true, Seed: "test", Accounts: 1}.withDefaults()
	genesis, err := loadGenesis(cfg)
	if err != nil {
		t.Fatal(err)
	}
	l1, err := open(cfg, genesis, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l1.node.Close(); err != nil {
			t.Error(err)
		}
	})
	return l1
}

// A transaction can be in the pool before the producer subscribes, because the server starts first and the pool
// survives a restart.
func TestProducerMinesTransactionsFromBeforeItStarted(t *testing.T) {
	l1 := unstarted(t)
	signer, err := l1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	tx, err := signer.Signer(signer.From, types.NewTx(&types.DynamicFeeTx{
		ChainID: new(big.Int).SetUint64(l1.ChainID()), To: &signer.From, Gas: params.TxGas,
		GasFeeCap: big.NewInt(10 * params.GWei), GasTipCap: big.NewInt(params.GWei),
	}))
	if err != nil {
		t.Fatal(err)
	}
	if err := l1.client.SendTransaction(t.Context(), tx); err != nil {
		t.Fatal(err)
	}
	if err := l1.producer.eth.TxPool().Sync(); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		l1.producer.run(ctx)
	}()
	for l1.producer.eth.BlockChain().CurrentBlock().Number.Sign() == 0 {
		if ctx.Err() != nil {
			t.Fatal("the transaction was never mined")
		}
	}
	cancel()
	<-ended
}

// The pool is closed right after the producer stops. A subscription after that would crash the process.
func TestProducerLeavesNoListenerAfterStop(t *testing.T) {
	l1 := unstarted(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // With one thread, other goroutines only run while this one waits.
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	l1.producer.run(ctx)
	stacks := make([]byte, 1<<20)
	if bytes.Contains(stacks[:runtime.Stack(stacks, true)], []byte("(*blockProducer).run")) {
		t.Error("a goroutine of the producer outlives it")
	}
}

// The pool accepts a transaction before it counts it. Mine(0) must wait for that, or it would miss the transaction.
func TestMineIncludesTransactionSentJustBefore(t *testing.T) {
	testsize.Slow(t)
	l1, err := Start(t.Context(), Config{BlockTime: -1, Fast: true, Seed: "test", Accounts: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer l1.Close()
	signer, err := l1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	for nonce := range uint64(300) {
		tx, err := signer.Signer(signer.From, types.NewTx(&types.DynamicFeeTx{
			ChainID: new(big.Int).SetUint64(l1.ChainID()), Nonce: nonce, To: &signer.From, Gas: params.TxGas,
			GasFeeCap: big.NewInt(10 * params.GWei), GasTipCap: big.NewInt(params.GWei),
		}))
		if err != nil {
			t.Fatal(err)
		}
		if err := l1.client.SendTransaction(t.Context(), tx); err != nil {
			t.Fatal(err)
		}
		if err := l1.Mine(0); err != nil {
			t.Fatal(err)
		}
		if _, err := l1.client.TransactionReceipt(t.Context(), tx.Hash()); err != nil {
			t.Fatalf("transaction %d after Mine: %v", nonce, err)
		}
	}
}
