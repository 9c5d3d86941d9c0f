package poster

import (
	"cmp"
	"context"
	"crypto/ecdsa"
	"math/big"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/ethclient/simulated"
	"github.com/rs/zerolog"
)

// counter is a contract that counts its successful calls in storage slot 0. It reverts if the calldata starts with
// 0xff. If the calldata starts with 0xee, it reverts unless this is the first call.
var (
	counter     = common.HexToAddress("0xc0")
	counterCode = common.FromHex("5f355f1a8060ff14601e5760ee145f54151516601e575f546001015f55005b5f5ffd")
	// furnace is a contract that burns 12 million gas, in a loop of 26 gas per iteration.
	furnace     = common.HexToAddress("0xf0")
	furnaceCode = common.FromHex("62070ae25b60019003806004570000")
)

// testChain is an in-process Ethereum chain whose blocks the test mines explicitly.
type testChain struct {
	t             *testing.T
	chain         *simulated.Backend
	key           *ecdsa.PrivateKey
	dir           string
	wire          *flakyClient
	p             *Poster
	confirmations uint64 // Defaults to 3.
}

// flakyClient is an Ethereum client that can drop or reject transactions.
type flakyClient struct {
	simulated.Client
	drop    bool         // Drop transactions silently.
	refuse  error        // Return this error instead of sending.
	onSend  func()       // Called after the network has received a transaction, before the send returns.
	failure func() error // Called before every request, which fails if it returns an error.
	spike   int64        // Multiplies the reported base fee, unless it is 0.
	balance *big.Int     // reported instead of the real one, unless it is nil
	sent    int
	asked   int // Number of gas estimates.
}

func (f *flakyClient) broken() error {
	if f.failure == nil {
		return nil
	}
	return f.failure()
}

func (f *flakyClient) HeaderByNumber(ctx context.Context, n *big.Int) (*types.Header, error) {
	if err := f.broken(); err != nil {
		return nil, err
	}
	h, err := f.Client.HeaderByNumber(ctx, n)
	if err == nil && f.spike > 0 {
		h.BaseFee = new(big.Int).Mul(h.BaseFee, big.NewInt(f.spike))
	}
	return h, err
}

func (f *flakyClient) TransactionReceipt(ctx context.Context, tx common.Hash) (*types.Receipt, error) {
	if err := f.broken(); err != nil {
		return nil, err
	}
	return f.Client.TransactionReceipt(ctx, tx)
}

func (f *flakyClient) NonceAt(ctx context.Context, a common.Address, n *big.Int) (uint64, error) {
	if err := f.broken(); err != nil {
		return 0, err
	}
	return f.Client.NonceAt(ctx, a, n)
}

func (f *flakyClient) EstimateGas(ctx context.Context, call ethereum.CallMsg) (uint64, error) {
	f.asked++
	return f.Client.EstimateGas(ctx, call)
}

func (f *flakyClient) BalanceAt(ctx context.Context, a common.Address, n *big.Int) (*big.Int, error) {
	if f.balance != nil {
		return f.balance, nil
	}
	return f.Client.BalanceAt(ctx, a, n)
}

func (f *flakyClient) SendTransaction(ctx context.Context, tx *types.Transaction) error {
	f.sent++
	if f.refuse != nil {
		return f.refuse
	}
	if f.drop {
		return nil
	}
	err := f.Client.SendTransaction(ctx, tx)
	if f.onSend != nil {
		f.onSend()
	}
	return err
}

func newTestChain(t *testing.T) *testChain {
	t.Helper()
	key, err := crypto.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	rich := new(big.Int).Mul(big.NewInt(1000), big.NewInt(1e18))
	backend := simulated.NewBackend(types.GenesisAlloc{
		crypto.PubkeyToAddress(key.PublicKey): {Balance: rich},
		counter:                               {Balance: new(big.Int), Code: counterCode},
		furnace:                               {Balance: new(big.Int), Code: furnaceCode},
	})
	t.Cleanup(func() {
		if err := backend.Close(); err != nil {
			t.Error(err)
		}
	})
	w := &testChain{t: t, chain: backend, key: key, dir: t.TempDir(), wire: &flakyClient{Client: backend.Client()}}
	w.open()
	t.Cleanup(w.kill)
	return w
}

func (t *testChain) config() Config {
	return Config{Journal: filepath.Join(t.dir, "posts.json"), Confirmations: cmp.Or(t.confirmations, 3), BumpAfter: 2}
}

func (t *testChain) open() {
	t.t.Helper()
	p, err := Open(t.config(), t.wire, FromKey(t.key), zerolog.Nop())
	if err != nil {
		t.t.Fatal(err)
	}
	t.p = p
}

// kill discards all state that was only in memory.
func (t *testChain) kill() {
	t.t.Helper()
	if t.p == nil {
		return
	}
	if err := t.p.Close(); err != nil {
		t.t.Fatal(err)
	}
	t.p = nil
}

func (t *testChain) submit(id byte, lane string, data ...byte) common.Hash {
	t.t.Helper()
	job := Job{ID: common.Hash{id}, Lane: lane, To: counter, Data: data}
	if err := t.p.Submit(t.t.Context(), job); err != nil {
		t.t.Fatal(err)
	}
	return job.ID
}

func (t *testChain) step() {
	t.t.Helper()
	err := t.p.Step(t.t.Context())
	// Geth indexes transactions in the background, and fails lookups of unknown ones until it has caught up.
	deadline, cancel := context.WithTimeout(t.t.Context(), time.Minute)
	defer cancel()
	for err != nil {
		if deadline.Err() != nil || !strings.Contains(err.Error(), "indexing is in progress") {
			t.t.Fatal(err)
		}
		runtime.Gosched()
		err = t.p.Step(t.t.Context())
	}
}

// mine mines n blocks, and runs a Step after each.
func (t *testChain) mine(n int) {
	t.t.Helper()
	for range n {
		t.chain.Commit()
		t.step()
	}
}

func (t *testChain) want(id common.Hash, s State) Outcome {
	t.t.Helper()
	o, ok := t.p.Outcome(id)
	if !ok || o.State != s {
		t.t.Fatalf("job %x: state %q (known %v), want %q", id[:1], o.State, ok, s)
	}
	return o
}

// effects returns the number of successful calls to the counter contract.
func (t *testChain) effects() uint64 {
	t.t.Helper()
	v, err := t.wire.StorageAt(t.t.Context(), counter, common.Hash{}, nil)
	if err != nil {
		t.t.Fatal(err)
	}
	return new(big.Int).SetBytes(v).Uint64()
}

func (t *testChain) nonce() uint64 {
	t.t.Helper()
	n, err := t.wire.NonceAt(t.t.Context(), t.p.Address(), nil)
	if err != nil {
		t.t.Fatal(err)
	}
	return n
}
