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

// modelChain is a fast model of Ethereum for one account. It has blocks, a pool with the replacement rule, a base fee
// and reorgs. The tests in crash_test.go cover the same scenarios on a real chain.
type modelChain struct {
	mu     sync.Mutex
	blocks []modelBlock
	pool   map[uint64]*types.Transaction
	base   *big.Int
	salt   uint64 // Makes the block hashes of a new branch different.
}

type modelBlock struct {
	hash  common.Hash
	nonce uint64 // The account's nonce after this block.
	base  *big.Int
	txs   []*types.Transaction
}

func newModelChain() *modelChain {
	c := &modelChain{pool: map[uint64]*types.Transaction{}, base: big.NewInt(1e9)}
	c.blocks = []modelBlock{{base: c.base}}
	return c
}

// mine builds a block from the transactions that pay the base fee and for which include returns true.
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

// reorg removes the last depth blocks. Each of their transactions returns to the pool if keep returns true.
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

// executed returns how often each calldata was executed.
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

// tenthMore reports whether b is less than a * 1.1.
func tenthMore(a, b *big.Int) bool {
	return new(big.Int).Mul(b, big.NewInt(10)).Cmp(new(big.Int).Mul(a, big.NewInt(11))) < 0
}

// modelEndpoint is an RPC endpoint of the model that fails, drops transactions and lags. It has its own random source,
// so that a run is reproducible regardless of goroutine scheduling.
type modelEndpoint struct {
	*modelChain
	mu    sync.Mutex
	r     *rand.Rand
	calm  bool
	fails int  // Percentage of calls that fail.
	drops int  // Percentage of transactions that are dropped.
	lag   int  // Number of blocks by which it lags.
	blind bool // Returns no receipts, like a node that is still indexing.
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

// crash is the panic value that simulates a killed process. Only the disk survives it.
type crash struct{}

// crashingProcess wraps the disk and the chain, and may crash before or after any write or send.
type crashingProcess struct {
	Chain
	content []byte
	crashes func() bool
	onSend  func(tx *types.Transaction, disk []byte)
}

func (c *crashingProcess) maybeCrash() {
	if c.crashes() {
		panic(crash{})
	}
}

func (c *crashingProcess) read() ([]byte, error) { return c.content, nil }

func (c *crashingProcess) write(b []byte) error {
	c.maybeCrash()
	c.content = append([]byte(nil), b...)
	c.maybeCrash()
	return nil
}

func (c *crashingProcess) SendTransaction(ctx context.Context, tx *types.Transaction) error {
	c.maybeCrash()
	c.onSend(tx, c.content)
	err := c.Chain.SendTransaction(ctx, tx)
	c.maybeCrash()
	return err
}

// recoverCrash runs an operation and reports whether it finished without a crash.
func recoverCrash(operation func() error) (survived bool, err error) {
	defer func() {
		if r := recover(); r != nil {
			if _, ok := r.(crash); !ok {
				panic(fmt.Sprint(r))
			}
			survived = false
		}
	}()
	return true, operation()
}
