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

// counter counts its successful calls in slot 0. Calldata that begins with 0xff reverts; with 0xee it reverts unless it
// is the first.
var (
	counter     = common.HexToAddress("0xc0")
	counterCode = common.FromHex("5f355f1a8060ff14601e5760ee145f54151516601e575f546001015f55005b5f5ffd")
	// furnace burns 12 million gas: a loop of 26 gas.
	furnace     = common.HexToAddress("0xf0")
	furnaceCode = common.FromHex("62070ae25b60019003806004570000")
)

// testChain is a real Ethereum chain in the process, mined by hand.
type testChain struct {
	t             *testing.T
	chain         *simulated.Backend
	key           *ecdsa.PrivateKey
	dir           string
	wire          *flakyClient
	p             *Poster
	confirmations uint64 // confirmations; 0: 3
}

// flakyClient is the way to the node: it may lose or refuse what is sent.
type flakyClient struct {
	simulated.Client
	drop    bool         // swallow transactions silently
	refuse  error        // answer with this instead of sending
	onSend  func()       // called when the network has the transaction and the caller does not know it yet
	fault   func() error // asked before every call
	spike   int64        // the base fee that is shown is so many times the real one; 0: the real one
	balance *big.Int     // reported instead of the real one, unless it is nil
	sent    int
	asked   int // for the gas of a call
}

func (w *flakyClient) broken() error {
	if w.fault == nil {
		return nil
	}
	return w.fault()
}

func (w *flakyClient) HeaderByNumber(ctx context.Context, n *big.Int) (*types.Header, error) {
	if err := w.broken(); err != nil {
		return nil, err
	}
	h, err := w.Client.HeaderByNumber(ctx, n)
	if err == nil && w.spike > 0 {
		h.BaseFee = new(big.Int).Mul(h.BaseFee, big.NewInt(w.spike))
	}
	return h, err
}

func (w *flakyClient) TransactionReceipt(ctx context.Context, tx common.Hash) (*types.Receipt, error) {
	if err := w.broken(); err != nil {
		return nil, err
	}
	return w.Client.TransactionReceipt(ctx, tx)
}

func (w *flakyClient) NonceAt(ctx context.Context, a common.Address, n *big.Int) (uint64, error) {
	if err := w.broken(); err != nil {
		return 0, err
	}
	return w.Client.NonceAt(ctx, a, n)
}

func (w *flakyClient) EstimateGas(ctx context.Context, call ethereum.CallMsg) (uint64, error) {
	w.asked++
	return w.Client.EstimateGas(ctx, call)
}

func (w *flakyClient) BalanceAt(ctx context.Context, a common.Address, n *big.Int) (*big.Int, error) {
	if w.balance != nil {
		return w.balance, nil
	}
	return w.Client.BalanceAt(ctx, a, n)
}

func (w *flakyClient) SendTransaction(ctx context.Context, tx *types.Transaction) error {
	w.sent++
	if w.refuse != nil {
		return w.refuse
	}
	if w.drop {
		return nil
	}
	err := w.Client.SendTransaction(ctx, tx)
	if w.onSend != nil {
		w.onSend()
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

func (w *testChain) config() Config {
	return Config{Journal: filepath.Join(w.dir, "posts.json"), Confirmations: cmp.Or(w.confirmations, 3), BumpAfter: 2}
}

func (w *testChain) open() {
	w.t.Helper()
	p, err := Open(w.config(), w.wire, FromKey(w.key), zerolog.Nop())
	if err != nil {
		w.t.Fatal(err)
	}
	w.p = p
}

// kill drops everything that was only in memory.
func (w *testChain) kill() {
	w.t.Helper()
	if w.p == nil {
		return
	}
	if err := w.p.Close(); err != nil {
		w.t.Fatal(err)
	}
	w.p = nil
}

func (w *testChain) submit(id byte, lane string, data ...byte) common.Hash {
	w.t.Helper()
	job := Job{ID: common.Hash{id}, Lane: lane, To: counter, Data: data}
	if err := w.p.Submit(w.t.Context(), job); err != nil {
		w.t.Fatal(err)
	}
	return job.ID
}

func (w *testChain) step() {
	w.t.Helper()
	err := w.p.Step(w.t.Context())
	// geth indexes transactions in the background; until it has caught up it does not say that it lacks one.
	deadline, cancel := context.WithTimeout(w.t.Context(), time.Minute)
	defer cancel()
	for err != nil {
		if deadline.Err() != nil || !strings.Contains(err.Error(), "indexing is in progress") {
			w.t.Fatal(err)
		}
		runtime.Gosched()
		err = w.p.Step(w.t.Context())
	}
}

// mine makes n blocks, with a Step after each.
func (w *testChain) mine(n int) {
	w.t.Helper()
	for range n {
		w.chain.Commit()
		w.step()
	}
}

func (w *testChain) want(id common.Hash, s State) Outcome {
	w.t.Helper()
	o, ok := w.p.Outcome(id)
	if !ok || o.State != s {
		w.t.Fatalf("job %x: state %q (known %v), want %q", id[:1], o.State, ok, s)
	}
	return o
}

// effects is how often the contract was really called.
func (w *testChain) effects() uint64 {
	w.t.Helper()
	v, err := w.wire.StorageAt(w.t.Context(), counter, common.Hash{}, nil)
	if err != nil {
		w.t.Fatal(err)
	}
	return new(big.Int).SetBytes(v).Uint64()
}

func (w *testChain) nonce() uint64 {
	w.t.Helper()
	n, err := w.wire.NonceAt(w.t.Context(), w.p.Address(), nil)
	if err != nil {
		w.t.Fatal(err)
	}
	return n
}
