package poster

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"math/rand/v2"
	"strings"
	"sync"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
)

// modelChain is a model of Ethereum for one account: blocks, a pool with the replacement rule, a base fee, reorgs. It
// is here for its speed; the stories on a real chain (crash_test.go) hold it to the truth.
type modelChain struct {
	mu     sync.Mutex
	blocks []modelBlock
	pool   map[uint64]*types.Transaction
	base   *big.Int
	salt   uint64 // so that the blocks of a new branch have other hashes
}

type modelBlock struct {
	hash  common.Hash
	nonce uint64 // of the account, after it
	base  *big.Int
	txs   []*types.Transaction
}

func newModelChain() *modelChain {
	c := &modelChain{pool: map[uint64]*types.Transaction{}, base: big.NewInt(1e9)}
	c.blocks = []modelBlock{{base: c.base}}
	return c
}

// mine makes a block of what pays its base fee; include is asked for each transaction.
func (c *modelChain) mine(include func() bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	last := &c.blocks[len(c.blocks)-1]
	b := modelBlock{nonce: last.nonce, base: c.base}
	for tx := c.pool[b.nonce]; tx != nil && tx.GasFeeCap().Cmp(c.base) >= 0 && include(); tx = c.pool[b.nonce] {
		delete(c.pool, b.nonce)
		b.txs = append(b.txs, tx)
		b.nonce++
	}
	c.salt++
	b.hash = crypto.Keccak256Hash(last.hash[:], new(big.Int).SetUint64(c.salt).Bytes())
	c.blocks = append(c.blocks, b)
}

// reorg takes the last blocks away; keep is asked whether the pool gets a transaction back.
func (c *modelChain) reorg(depth int, keep func() bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for range min(depth, len(c.blocks)-1) {
		b := c.blocks[len(c.blocks)-1]
		c.blocks = c.blocks[:len(c.blocks)-1]
		for _, tx := range b.txs {
			if keep() {
				c.pool[tx.Nonce()] = tx
			}
		}
	}
}

// executed is what the chain did, by calldata.
func (c *modelChain) executed() map[string]int {
	out := map[string]int{}
	for _, b := range c.blocks {
		for _, tx := range b.txs {
			out[string(tx.Data())]++
		}
	}
	return out
}

func (c *modelChain) submit(tx *types.Transaction) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if tx.Nonce() < c.blocks[len(c.blocks)-1].nonce {
		return errors.New("nonce too low")
	}
	old := c.pool[tx.Nonce()]
	switch {
	case old == nil:
	case old.Hash() == tx.Hash():
		return errors.New("already known")
	case tenthMore(old.GasFeeCap(), tx.GasFeeCap()) || tenthMore(old.GasTipCap(), tx.GasTipCap()):
		return errors.New("replacement transaction underpriced")
	}
	c.pool[tx.Nonce()] = tx
	return nil
}

// tenthMore reports whether b misses a * 1.1.
func tenthMore(a, b *big.Int) bool {
	return new(big.Int).Mul(b, big.NewInt(10)).Cmp(new(big.Int).Mul(a, big.NewInt(11))) < 0
}

// modelEndpoint is one RPC of the model: it fails, loses transactions and lags as its own seed says, so that a run
// replays whatever goroutine came first.
type modelEndpoint struct {
	*modelChain
	mu    sync.Mutex
	r     *rand.Rand
	calm  bool
	fails int  // in a hundred calls
	drops int  // in a hundred transactions
	lag   int  // blocks
	blind bool // shows no receipts: its index is behind its blocks
}

var errGateway = errors.New("502 bad gateway")

func (e *modelEndpoint) chance(percent int) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return !e.calm && e.r.IntN(100) < percent
}

func (e *modelEndpoint) broken() error {
	if e.chance(e.fails) {
		return errGateway
	}
	return nil
}

func (e *modelEndpoint) top() int { return max(0, len(e.blocks)-1-e.lag) }

func (e *modelEndpoint) ChainID(context.Context) (*big.Int, error) {
	return big.NewInt(31337), e.broken()
}

func (e *modelEndpoint) HeaderByNumber(_ context.Context, _ *big.Int) (*types.Header, error) {
	e.modelChain.mu.Lock()
	defer e.modelChain.mu.Unlock()
	head := &types.Header{Number: big.NewInt(int64(e.top())), BaseFee: new(big.Int).Set(e.base), GasLimit: 60_000_000}
	return head, e.broken()
}

func (e *modelEndpoint) NonceAt(_ context.Context, _ common.Address, n *big.Int) (uint64, error) {
	e.modelChain.mu.Lock()
	defer e.modelChain.mu.Unlock()
	if n.Int64() > int64(e.top()) {
		return 0, errors.New("header not found")
	}
	return e.blocks[n.Int64()].nonce, e.broken()
}

func (e *modelEndpoint) SuggestGasTipCap(context.Context) (*big.Int, error) {
	return big.NewInt(1e9), e.broken()
}

func (e *modelEndpoint) EstimateGas(_ context.Context, call ethereum.CallMsg) (uint64, error) {
	if err := e.broken(); err != nil {
		return 0, err
	}
	if strings.HasPrefix(string(call.Data), "bad") {
		return 0, errors.New("execution reverted")
	}
	return 50_000, nil
}

func (e *modelEndpoint) SendTransaction(_ context.Context, tx *types.Transaction) error {
	if err := e.broken(); err != nil || e.chance(e.drops) {
		return err
	}
	return e.submit(tx)
}

func (e *modelEndpoint) TransactionReceipt(_ context.Context, hash common.Hash) (*types.Receipt, error) {
	if err := e.broken(); err != nil {
		return nil, err
	}
	e.modelChain.mu.Lock()
	defer e.modelChain.mu.Unlock()
	if e.blind {
		return nil, ethereum.NotFound
	}
	for i, b := range e.blocks[:e.top()+1] {
		for _, tx := range b.txs {
			if tx.Hash() == hash {
				return &types.Receipt{Status: 1, TxHash: hash, BlockNumber: big.NewInt(int64(i)), BlockHash: b.hash,
					GasUsed: 30_000, EffectiveGasPrice: b.base}, nil
			}
		}
	}
	return nil, ethereum.NotFound
}

// crash ends the process of a run: everything but the disk is gone.
type crash struct{}

// crashingProcess is the process's life: at any write or send it may end, before or after the deed.
type crashingProcess struct {
	Chain
	content []byte
	crashes func() bool
	onSend  func(tx *types.Transaction, disk []byte)
}

func (m *crashingProcess) maybeCrash() {
	if m.crashes() {
		panic(crash{})
	}
}

func (m *crashingProcess) read() ([]byte, error) { return m.content, nil }

func (m *crashingProcess) write(b []byte) error {
	m.maybeCrash()
	m.content = append([]byte(nil), b...)
	m.maybeCrash()
	return nil
}

func (m *crashingProcess) SendTransaction(ctx context.Context, tx *types.Transaction) error {
	m.maybeCrash()
	m.onSend(tx, m.content)
	err := m.Chain.SendTransaction(ctx, tx)
	m.maybeCrash()
	return err
}

// recoverCrash runs a deed and reports whether the process lived through it.
func recoverCrash(deed func() error) (lives bool, err error) {
	defer func() {
		if r := recover(); r != nil {
			if _, ok := r.(crash); !ok {
				panic(fmt.Sprint(r))
			}
			lives = false
		}
	}()
	return true, deed()
}
