package rollup

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/txpool"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
)

// walletBarrier keeps the wallet port from responding with a state that is older than a receipt it has shown. Most
// methods are go-ethereum's, and only know final blocks. They wait until the blocks of those receipts are final.
type walletBarrier struct {
	s       *soldDeriver
	pool    *txpool.TxPool
	timeout time.Duration // for all waits of one request together
	waiting atomic.Int64  // the number of requests in awaitBlock

	polled, prompted uint64 // the sequencer heights at which shouldPrompt was last called, and last returned true

	mu    sync.Mutex        // guards shown and base
	shown uint64            // the newest block of which the port has shown a preconfirmed transaction
	base  *gethtypes.Header // the chain's head at that time

	syncing sync.Mutex  // guards synced, and is held during TxPool.Sync, which only supports one caller
	synced  common.Hash // the last head that the pool is known to have processed
}

// walletRequest is the state of one request or batch. Receipts that other requests get in the meantime do not extend
// its wait, so a batch on a busy port waits once and not for each call. Its calls run one after the other.
type walletRequest struct {
	shown  uint64 // the newest block that was shown before the request, or by one of its calls
	waited time.Duration
	fees   bool // see estimatesFees
}

func (r *walletRequest) saw(block uint64) { r.shown = max(r.shown, block) }

type walletRequestKey struct{}

// requestOf returns a new value for a call that go-ethereum executes on a subscription's connection.
func requestOf(ctx context.Context) *walletRequest {
	if r, found := ctx.Value(walletRequestKey{}).(*walletRequest); found {
		return r
	}
	return new(walletRequest)
}

// Begin implements evmnode.Barrier.
func (b *walletBarrier) Begin(ctx context.Context, calls map[string]int) context.Context {
	return context.WithValue(ctx, walletRequestKey{}, &walletRequest{shown: b.newest(), fees: estimatesFees(calls)})
}

// Await implements evmnode.Barrier.
func (b *walletBarrier) Await(ctx context.Context, method string, params json.RawMessage) error {
	if requestOf(ctx).fees && readsLatestHeader(method, params) {
		return nil
	}
	if shown := requestOf(ctx).shown; shown > b.head() {
		if err := b.awaitBlock(ctx, min(shown, neededBlock(b.s.d.own(), method, params))); err != nil {
			return err
		}
	}
	if strings.HasPrefix(method, "txpool_") {
		return b.syncPool()
	}
	return nil
}

// show is like soldDeriver.show, and makes later calls wait for the transaction's block. Partner rollups have the same
// block numbers.
func (b *walletBarrier) show(ctx context.Context, side int, hash common.Hash) *preconfirmedTx {
	p := b.s.show(side, hash)
	if p == nil {
		return nil
	}
	requestOf(ctx).saw(number(p.header))
	b.mu.Lock()
	defer b.mu.Unlock()
	if number(p.header) > b.newestLocked() {
		b.shown, b.base = number(p.header), b.s.d.own().CurrentBlock()
	}
	return p
}

// newest returns the number of the newest block that is final or has been shown.
func (b *walletBarrier) newest() uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.newestLocked()
}

// newestLocked forgets the shown block if a sequencer outage has rolled the chain back. After a broken promise, a block
// with the same number still follows at once.
func (b *walletBarrier) newestLocked() uint64 {
	head := b.head()
	if b.shown > head && b.s.d.own().GetCanonicalHash(number(b.base)) != b.base.Hash() {
		b.shown = 0
	}
	return max(b.shown, head)
}

func (b *walletBarrier) head() uint64 { return number(b.s.d.own().CurrentBlock()) }

// awaitBlock waits until a block is final. It returns an error if the request has used up its time for waiting.
func (b *walletBarrier) awaitBlock(ctx context.Context, block uint64) error {
	isFinal := func() bool { return b.head() >= block }
	if isFinal() {
		return nil
	}
	b.waiting.Add(1)
	defer b.waiting.Add(-1)
	r, start := requestOf(ctx), time.Now()
	ctx, cancel := context.WithTimeout(ctx, b.timeout-r.waited)
	defer cancel()
	err := b.s.await(ctx, isFinal)
	if r.waited += time.Since(start); err != nil {
		return fmt.Errorf("preconfirmed block %d is not final after %s; retry later, or read the last final block "+
			`with the tag "safe"`, block, b.timeout.Round(time.Millisecond))
	}
	return nil
}

// shouldPrompt reports whether a request is waiting, and no sequencer block has arrived since the last call. An idle
// sequencer needs seconds to complete the open block, unless it gets a submission. The result is true at most once per
// sequencer block. Only one goroutine may call it.
func (b *walletBarrier) shouldPrompt() bool {
	previous := b.polled
	if b.polled = b.s.d.passed.Load(); b.polled != previous || b.polled == b.prompted || b.waiting.Load() == 0 {
		return false
	}
	b.prompted = b.polled
	return true
}

// syncPool waits until the pool has processed the chain's head, which it does in the background. The pool repeats that
// work at most once per block.
func (b *walletBarrier) syncPool() error {
	b.syncing.Lock()
	defer b.syncing.Unlock()
	b.s.mu.Lock() // the deriver holds the lock until the pool has received a new head
	head := b.s.d.own().CurrentBlock().Hash()
	b.s.mu.Unlock()
	if head == b.synced {
		return nil
	}
	if err := b.pool.Sync(); err != nil {
		return fmt.Errorf("update the transaction pool: %w", err)
	}
	b.synced = head
	return nil
}
