package ethrpc_test

import (
	"errors"
	"math/big"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	geth "github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/ethrpc"
	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// ethereum starts a chain with a token, and mints that token once in each of the last blocks.
func ethereum(t *testing.T, mints int) *devl1.L1 {
	t.Helper()
	l1, err := devl1.Start(t.Context(), devl1.Config{BlockTime: -1, Seed: t.Name(), Accounts: 2})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l1.Close(); err != nil {
			t.Error(err)
		}
	})
	signer, err := l1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	_, _, token, err := bindings.DeployDevToken(signer, l1.Client(), "Test", "TEST")
	if err != nil {
		t.Fatal(err)
	}
	for range mints {
		if err := l1.Mine(1); err != nil {
			t.Fatal(err)
		}
		if _, err := token.Mint(signer, signer.From, big.NewInt(1)); err != nil {
			t.Fatal(err)
		}
	}
	if err := l1.Mine(1); err != nil {
		t.Fatal(err)
	}
	return l1
}

func endpoint(t *testing.T, url string) *ethrpc.Endpoint {
	t.Helper()
	e, err := ethrpc.New(url, ethrpc.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(e.Close)
	return e
}

// blocks requests the first n blocks in one batch.
func blocks(t *testing.T, c *rpc.Client, n int) error {
	t.Helper()
	batch, got := make([]rpc.BatchElem, n), make([]struct{ Number hexutil.Uint64 }, n)
	for i := range batch {
		batch[i] = rpc.BatchElem{Method: "eth_getBlockByNumber", Args: []any{hexutil.Uint64(i), false}, Result: &got[i]}
	}
	err := c.BatchCallContext(t.Context(), batch)
	for i := range batch {
		if err == nil && (batch[i].Error != nil || int(got[i].Number) != i) {
			t.Fatalf("block %d: %d, %v", i, got[i].Number, batch[i].Error)
		}
	}
	return err
}

func logsOf(t *testing.T, c *rpc.Client, last int64) int {
	t.Helper()
	query := geth.FilterQuery{FromBlock: new(big.Int), ToBlock: big.NewInt(last)}
	logs, err := ethclient.NewClient(c).FilterLogs(t.Context(), query)
	if err != nil {
		t.Fatal(err)
	}
	return len(logs)
}

func TestEndpointHandlesProviderLimits(t *testing.T) {
	const mints = 20
	l1 := ethereum(t, mints)
	for name, h := range map[string]rpctest.Behaviour{
		"none":                        {},
		"ten items":                   {Batch: 10},
		"one item":                    {Batch: 1},
		"no batches":                  {NoBatch: true},
		"five blocks of logs":         {LogBlocks: 5},
		"one block of logs":           {LogBlocks: 1},
		"one in three is too many":    {Limited: 3},
		"one in four meets a gateway": {Down: 4},
		"all of it":                   {Batch: 3, LogBlocks: 7, Limited: 5, Down: 7},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := endpoint(t, rpctest.New(t, l1.HTTP(), h).URL).RPC()
			if err := blocks(t, c, mints); err != nil {
				t.Fatal(err)
			}
			if n := logsOf(t, c, mints+1); n != mints {
				t.Errorf("%d logs, want %d", n, mints)
			}
		})
	}
}

func TestEndpointRemembersSizeLimits(t *testing.T) {
	l1 := ethereum(t, 12)
	p := rpctest.New(t, l1.HTTP(), rpctest.Behaviour{Batch: 3, LogBlocks: 4})
	c := endpoint(t, p.URL).RPC()
	query := func() int {
		before := p.MethodCounts()[""]
		if err := blocks(t, c, 12); err != nil {
			t.Fatal(err)
		}
		logsOf(t, c, 11)
		return p.MethodCounts()[""] - before
	}
	first, second := query(), query()
	if want := 12/3 + 12/3; second != want || first <= second {
		t.Errorf("%d requests at first, then %d, want %d", first, second, want)
	}
}

func TestEndpointReturnsPermanentErrors(t *testing.T) {
	for text, status := range map[string]int{
		"401 Unauthorized": http.StatusUnauthorized,
		"502 Bad Gateway":  http.StatusBadGateway,
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, "no", status)
		}))
		defer server.Close()
		c := endpoint(t, server.URL+"/SECRETKEY").RPC()
		err := blocks(t, c, 4)
		if err == nil || !strings.Contains(err.Error(), text) || strings.Contains(err.Error(), "SECRETKEY") {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestPoolFailsOverInsteadOfWaitingForALongRateLimit(t *testing.T) {
	l1 := ethereum(t, 1)
	p := rpctest.New(t, l1.HTTP(), rpctest.Behaviour{Limited: 1, RetryAfter: 3600})
	limited := endpoint(t, p.URL)
	var busy *ethrpc.RateLimited
	if err := blocks(t, limited.RPC(), 2); !errors.As(err, &busy) {
		t.Fatalf("got %v", err)
	}
	asked := p.MethodCounts()[""]
	pool, err := ethrpc.NewPool(limited, endpoint(t, l1.HTTP()))
	if err != nil {
		t.Fatal(err)
	}
	if err := blocks(t, pool.RPC(), 2); err != nil {
		t.Fatal(err)
	}
	if p.MethodCounts()[""] != asked {
		t.Error("the endpoint was asked although it wants to be left alone")
	}
}

func TestPoolSkipsUnresponsiveWebSocket(t *testing.T) {
	l1 := ethereum(t, 1)
	provider := rpctest.New(t, l1.HTTP(), rpctest.Behaviour{Silent: true})
	silent, err := ethrpc.New(provider.WS(), ethrpc.Options{Timeout: 50 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	pool, err := ethrpc.NewPool(silent, endpoint(t, l1.WS()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	if err := blocks(t, pool.RPC(), 3); err != nil {
		t.Fatal(err)
	}
}

// A transaction that a node already has must count as sent. The test covers the error messages of Geth, Reth,
// Nethermind, Besu and Erigon, as well as a lost response.
func TestPoolTreatsKnownTransactionAsSent(t *testing.T) {
	l1 := ethereum(t, 0)
	id := new(big.Int).SetUint64(l1.ChainID())
	signer := types.LatestSignerForChainID(id)
	for nonce, message := range []string{
		"already known", "AlreadyKnown", "Known transaction", "nonce too low: next nonce 2, tx nonce 1", "OldNonce",
		"502",
	} {
		pool, err := ethrpc.NewPool(endpoint(t, rpctest.New(t, l1.HTTP(), rpctest.Behaviour{Taken: message}).URL))
		if err != nil {
			t.Fatal(err)
		}
		tx, err := types.SignNewTx(l1.Account(1).Key, signer, &types.DynamicFeeTx{
			ChainID: id, Nonce: uint64(nonce), To: &common.Address{1}, Gas: 21_000,
			GasFeeCap: big.NewInt(1e10), GasTipCap: big.NewInt(1e9),
		})
		if err != nil {
			t.Fatal(err)
		}
		if err := ethclient.NewClient(pool.RPC()).SendTransaction(t.Context(), tx); err != nil {
			t.Errorf("%s: %v", message, err)
		}
	}
	pool, err := ethrpc.NewPool(endpoint(t, l1.HTTP()))
	if err != nil {
		t.Fatal(err)
	}
	old, err := types.SignNewTx(l1.Account(0).Key, signer, &types.LegacyTx{
		To: &common.Address{1}, Gas: 21_000, GasPrice: big.NewInt(1e10),
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := ethclient.NewClient(pool.RPC()).SendTransaction(t.Context(), old); !ethrpc.Outdated(err) {
		t.Errorf("a nonce that another transaction has: %v", err)
	}
}
