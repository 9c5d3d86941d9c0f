package devl1_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/params"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
)

// manual returns the configuration of a chain that only advances when the test mines.
func manual() devl1.Config { return devl1.Config{BlockTime: -1, Seed: "test", Accounts: 4} }

func start(t *testing.T, cfg devl1.Config) *devl1.L1 {
	t.Helper()
	l1, err := devl1.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l1.Close(); err != nil {
			t.Error(err)
		}
	})
	return l1
}

func transfer(t *testing.T, l1 *devl1.L1, client *ethclient.Client, nonce uint64) *types.Transaction {
	t.Helper()
	signer, err := l1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	to := l1.Account(1).Address
	tx, err := signer.Signer(signer.From, types.NewTx(&types.DynamicFeeTx{
		ChainID: new(big.Int).SetUint64(l1.ChainID()), Nonce: nonce, To: &to, Value: big.NewInt(1), Gas: params.TxGas,
		GasFeeCap: big.NewInt(10 * params.GWei), GasTipCap: big.NewInt(params.GWei),
	}))
	if err != nil {
		t.Fatal(err)
	}
	if err := client.SendTransaction(t.Context(), tx); err != nil {
		t.Fatal(err)
	}
	return tx
}

// await reads new heads over WebSocket until ok returns true.
func await(t *testing.T, l1 *devl1.L1, ok func(*types.Header) bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), devl1test.Limit)
	defer cancel()
	client, err := ethclient.DialContext(ctx, l1.WS())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	heads := make(chan *types.Header, 16)
	sub, err := client.SubscribeNewHead(ctx, heads)
	if err != nil {
		t.Fatal(err)
	}
	defer sub.Unsubscribe()
	for {
		select {
		case h := <-heads:
			if ok(h) {
				return
			}
		case err := <-sub.Err():
			t.Fatalf("subscription ended: %v", err)
		case <-ctx.Done():
			t.Fatal("the head did not arrive")
		}
	}
}

func TestFinalizedTrailsTheHeadAndNeverGoesBack(t *testing.T) {
	cfg := manual()
	cfg.Finality = 3
	l1 := start(t, cfg)
	for head := uint64(1); head <= 70; head++ {
		if err := l1.Mine(1); err != nil {
			t.Fatal(err)
		}
		final, err := l1.Client().HeaderByNumber(t.Context(), big.NewInt(int64(rpc.FinalizedBlockNumber)))
		if err != nil {
			t.Fatal(err)
		}
		if want := head - min(head, 3); final.Number.Uint64() != want {
			t.Fatalf("head %d: finalized %d, want %d", head, final.Number, want)
		}
	}
}

func TestFastModeMinesWhileTransactionsArePending(t *testing.T) {
	cfg := manual()
	cfg.Fast = true
	l1 := start(t, cfg)
	client, err := ethclient.DialContext(t.Context(), l1.HTTP())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	last := transfer(t, l1, client, 0)
	for nonce := uint64(1); nonce < 20; nonce++ {
		last = transfer(t, l1, client, nonce)
	}
	ctx, cancel := context.WithTimeout(t.Context(), devl1test.Limit)
	defer cancel()
	for {
		receipt, err := client.TransactionReceipt(ctx, last.Hash())
		if err == nil && receipt.Status == types.ReceiptStatusSuccessful {
			return
		}
		if ctx.Err() != nil {
			t.Fatal("the last transaction was not mined")
		}
	}
}

// Once a receipt is visible, its effects must be visible in the latest state.
func TestReceiptIsNeverAheadOfTheHead(t *testing.T) {
	cfg := manual()
	cfg.Fast = true
	l1 := start(t, cfg)
	before, err := l1.Client().BalanceAt(t.Context(), l1.Account(1).Address, nil)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), devl1test.Limit)
	defer cancel()
	for nonce := range uint64(100) {
		tx := transfer(t, l1, l1.Client(), nonce)
		for receipt := (*types.Receipt)(nil); receipt == nil; {
			if receipt, err = l1.Client().TransactionReceipt(ctx, tx.Hash()); ctx.Err() != nil {
				t.Fatal(err)
			}
		}
		now, err := l1.Client().BalanceAt(t.Context(), l1.Account(1).Address, nil)
		if err != nil || now.Sub(now, before).Uint64() != nonce+1 {
			t.Fatalf("after %d receipts of 1 wei the balance grew by %v, %v", nonce+1, now, err)
		}
	}
}

func TestWithoutFastModeTransactionsWaitForABlock(t *testing.T) {
	l1 := start(t, manual())
	tx := transfer(t, l1, l1.Client(), 0)
	if _, err := l1.Client().TransactionReceipt(t.Context(), tx.Hash()); err == nil {
		t.Fatal("mined without being asked")
	}
	if err := l1.Mine(1); err != nil {
		t.Fatal(err)
	}
	receipt, err := l1.Client().TransactionReceipt(t.Context(), tx.Hash())
	if err != nil || receipt.Status != types.ReceiptStatusSuccessful {
		t.Fatalf("receipt %v, %v", receipt, err)
	}
	if receipt.GasUsed != params.TxGas {
		t.Fatalf("a transfer cost %d gas: the gas rules are not mainnet's", receipt.GasUsed)
	}
}

func TestTimedBlocksUseWallClock(t *testing.T) {
	cfg := manual()
	cfg.BlockTime = 20 * time.Millisecond
	l1 := start(t, cfg)
	await(t, l1, func(h *types.Header) bool { return h.Number.Uint64() >= 3 })
	first, err := l1.Client().HeaderByNumber(t.Context(), big.NewInt(1))
	if err != nil {
		t.Fatal(err)
	}
	genesis, err := l1.Client().HeaderByNumber(t.Context(), big.NewInt(0))
	if err != nil {
		t.Fatal(err)
	}
	if age := first.Time - genesis.Time; age < uint64(devl1.GenesisAge/time.Second)-1 {
		t.Fatalf("the first block of the clock is %d s after genesis: it does not carry wall time", age)
	}
}

func TestSecondStartResumesTheChain(t *testing.T) {
	cfg := manual()
	cfg.DataDir = t.TempDir()
	first, err := devl1.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	transfer(t, first, first.Client(), 0)
	if err := first.Mine(5); err != nil {
		t.Fatal(err)
	}
	head, err := first.Client().HeaderByNumber(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	if err := first.Mine(1); err == nil {
		t.Fatal("a closed chain mined a block")
	}

	second := start(t, cfg)
	again, err := second.Client().HeaderByNumber(t.Context(), nil)
	if err != nil || again.Hash() != head.Hash() {
		t.Fatalf("resumed at %v, %v, want %v", again.Number, err, head.Number)
	}
	final, err := second.Client().HeaderByNumber(t.Context(), big.NewInt(int64(rpc.FinalizedBlockNumber)))
	if err != nil || final.Number.Uint64() != 3 {
		t.Fatalf("finalized %v, %v, want 3", final, err)
	}
	if nonce, err := second.Client().NonceAt(t.Context(), second.Account(0).Address, nil); err != nil || nonce != 1 {
		t.Fatalf("nonce %d, %v: the state was lost", nonce, err)
	}
	if err := second.Mine(1); err != nil {
		t.Fatal(err)
	}
}

// A copy of a running chain's files simulates what a killed process leaves behind.
func TestStartRecoversAfterKill(t *testing.T) {
	cfg := manual()
	cfg.DataDir = t.TempDir()
	running := start(t, cfg)
	transfer(t, running, running.Client(), 0)
	if err := running.Mine(7); err != nil {
		t.Fatal(err)
	}
	head, err := running.Client().HeaderByNumber(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	left := filepath.Join(t.TempDir(), "left")
	if err := os.CopyFS(left, os.DirFS(cfg.DataDir)); err != nil {
		t.Fatal(err)
	}
	cfg.DataDir = left
	again := start(t, cfg)
	if h, err := again.Client().HeaderByNumber(t.Context(), nil); err != nil || h.Hash() != head.Hash() {
		t.Fatalf("resumed at %v, %v, want %v", h.Number, err, head.Number)
	}
	if nonce, err := again.Client().NonceAt(t.Context(), again.Account(0).Address, nil); err != nil || nonce != 1 {
		t.Fatalf("nonce %d, %v: the state was lost", nonce, err)
	}
	if err := again.Mine(1); err != nil {
		t.Fatal(err)
	}
}

func TestServerRejectsForeignHostHeader(t *testing.T) {
	l1 := start(t, manual())
	for host, want := range map[string]int{"attacker.example": http.StatusForbidden, "localhost": http.StatusOK} {
		body := strings.NewReader(`{"jsonrpc":"2.0","id":1,"method":"eth_chainId"}`)
		req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, l1.HTTP(), body)
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Content-Type", "application/json")
		req.Host = host
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if resp.StatusCode != want {
			t.Errorf("host %s: status %d, want %d", host, resp.StatusCode, want)
		}
	}
}

func TestCloseDoesNotWaitForClients(t *testing.T) {
	l1, err := devl1.Start(t.Context(), manual())
	if err != nil {
		t.Fatal(err)
	}
	unused, err := net.Dial("tcp", strings.TrimPrefix(l1.HTTP(), "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer unused.Close()
	client, err := ethclient.DialContext(t.Context(), l1.WS())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	// This request never gets its body. A server that waited for it would only end it with an error response.
	unfinished, err := net.Dial("tcp", strings.TrimPrefix(l1.HTTP(), "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer unfinished.Close()
	unfinished.SetDeadline(time.Now().Add(devl1test.Limit))
	fmt.Fprint(unfinished, "POST / HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\n"+
		"Content-Length: 100\r\nExpect: 100-continue\r\n\r\n")
	responses := bufio.NewReader(unfinished)
	if r, err := http.ReadResponse(responses, nil); err != nil || r.StatusCode != http.StatusContinue {
		t.Fatalf("the server is not reading the request: %v, %v", r, err)
	}
	closed := make(chan error, 1)
	go func() { closed <- l1.Close() }()
	if rest, err := io.ReadAll(responses); len(rest) > 0 || errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("Close waited for a request, which then got %q, %v", rest, err)
	}
	if err := <-closed; err != nil {
		t.Fatal(err)
	}
	if err := l1.Close(); err != nil {
		t.Fatalf("closed again: %v", err)
	}
}

func TestOldStateIsReadableByHash(t *testing.T) {
	l1 := start(t, manual())
	old, err := l1.Client().HeaderByNumber(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	transfer(t, l1, l1.Client(), 0)
	if err := l1.Mine(200); err != nil {
		t.Fatal(err)
	}
	before, err := l1.Client().BalanceAtHash(t.Context(), l1.Account(1).Address, old.Hash())
	if err != nil || before.Cmp(devl1.Balance) != 0 {
		t.Fatalf("balance at genesis %v, %v", before, err)
	}
	if _, err := l1.Client().BalanceAtHash(t.Context(), l1.Account(1).Address, common.Hash{1}); err == nil {
		t.Fatal("a hash of no block was answered")
	}
}

func TestStartExplainsInvalidSettings(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	used := manual()
	used.DataDir = t.TempDir()
	l1, err := devl1.Start(t.Context(), used)
	if err != nil {
		t.Fatal(err)
	}
	if err := l1.Close(); err != nil {
		t.Fatal(err)
	}
	other := used
	other.ChainID = 5
	cases := map[string]struct {
		cfg  devl1.Config
		want string
	}{
		"port taken":     {devl1.Config{Port: uint16(taken.Addr().(*net.TCPAddr).Port)}, "choose another one"},
		"too fast":       {devl1.Config{BlockTime: time.Nanosecond}, "1ms or more"},
		"other chain id": {other, "or another data directory"},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			l1, err := devl1.Start(t.Context(), c.cfg)
			if err == nil {
				l1.Close()
				t.Fatal("started")
			}
			if !strings.Contains(err.Error(), c.want) {
				t.Fatalf("%q does not say %q", err, c.want)
			}
		})
	}
}
