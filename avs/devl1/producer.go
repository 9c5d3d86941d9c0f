package devl1

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core"
	"github.com/ethereum/go-ethereum/core/rawdb"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/eth"
	"github.com/ethereum/go-ethereum/log"
	"github.com/ethereum/go-ethereum/miner"
)

// ErrStopped is returned by Mine and Fast after Close.
var ErrStopped = errors.New("the devnet's Ethereum is stopped")

// blockProducer acts as the consensus client, which decides when blocks are built and finalized. Its goroutine is the
// only one that extends the chain.
type blockProducer struct {
	eth      *eth.Ethereum
	interval time.Duration
	finality uint64
	fast     bool
	durable  bool // Whether the chain has a data directory.
	beacon   *beaconChain
	forks    uint64 // The number of reorgs so far, which makes each branch's hashes different.
	requests chan request
	ended    chan struct{}
}

// request tells the block producer's goroutine to fork to Gloas, to reorg, to mine blocks, and to turn immediate mining
// (fast mode) on or off, in that order.
type request struct {
	gloas      bool
	reorgDepth int
	blocks     int
	gap        uint64 // The number of seconds between the mined blocks, if it is more than one.
	fast       *bool
	reply      chan error
}

func newBlockProducer(backend *eth.Ethereum, cfg Config, inputs *genesisInputs) (*blockProducer, error) {
	beacon, err := openBeaconChain(backend.BlockChain(), cfg, inputs)
	if err != nil {
		return nil, err
	}
	m := &blockProducer{eth: backend, interval: cfg.BlockTime, finality: cfg.Finality, fast: cfg.Fast,
		durable: cfg.DataDir != "", beacon: beacon, requests: make(chan request), ended: make(chan struct{})}
	return m, m.finalize(backend.BlockChain().CurrentBlock().Number.Uint64())
}

func (b *blockProducer) run(ctx context.Context) {
	defer close(b.ended)
	arrived := make(chan struct{}, 1)
	var listening sync.WaitGroup
	// Wait for the transaction pool's listener, because the pool is closed afterward and would then give it a nil
	// subscription.
	defer listening.Wait()
	listening.Go(func() { b.listen(ctx, arrived) })
	var tick <-chan time.Time
	if b.interval > 0 {
		ticker := time.NewTicker(b.interval)
		defer ticker.Stop()
		tick = ticker.C
	}
	for {
		var err error
		select {
		case <-ctx.Done():
			return
		case now := <-tick:
			err = b.tick(uint64(now.Unix()))
		case <-arrived:
			err = b.drain()
		case o := <-b.requests:
			o.reply <- errors.Join(b.handle(o), b.persist())
			continue
		}
		if err == nil {
			err = b.persist()
		}
		if err != nil {
			// The next tick retries. Geth's log is discarded unless the program configures it.
			log.Error("Failed to build devnet block", "err", err)
		}
	}
}

// listen turns the transaction pool's events into at most one pending signal to the block producer. It needs its own
// goroutine, because the pool waits for its subscribers and building a block waits for the pool. The first signal
// covers transactions that arrived before the subscription.
func (b *blockProducer) listen(ctx context.Context, arrived chan<- struct{}) {
	events := make(chan core.NewTxsEvent, 64)
	sub := b.eth.TxPool().SubscribeTransactions(events, false)
	defer sub.Unsubscribe()
	arrived <- struct{}{}
	for {
		select {
		case <-ctx.Done():
			return
		case err := <-sub.Err(): // the pool is closed
			if err != nil {
				log.Error("Devnet transaction subscription failed", "err", err)
			}
			return
		case <-events:
			select {
			case arrived <- struct{}{}:
			default:
			}
		}
	}
}

func (b *blockProducer) handle(o request) error {
	if o.gloas {
		if err := b.beacon.forkToGloas(); err != nil {
			return err
		}
	}
	if o.reorgDepth > 0 {
		if err := b.fork(o.reorgDepth); err != nil {
			return err
		}
	}
	for range o.blocks {
		if err := b.seal(b.eth.BlockChain().CurrentBlock().Time + o.gap); err != nil {
			return err
		}
	}
	if o.fast != nil {
		b.fast = *o.fast
	}
	return b.drain()
}

// tick builds the block that is due after each block time. If transactions are mined immediately (fast mode), it does
// not use the wall clock, because that would push the timestamps of the following blocks into the future.
func (b *blockProducer) tick(now uint64) error {
	if b.fast {
		return b.seal(0)
	}
	return b.seal(now)
}

// drain mines until the transaction pool is empty, if immediate mining (fast mode) is on. It also stops if no pending
// transaction can be included, for example because its fee is too low.
func (b *blockProducer) drain() error {
	for b.fast {
		waiting, err := b.hasPending()
		if err != nil || !waiting {
			return err
		}
		head := b.eth.BlockChain().CurrentBlock()
		if err := b.seal(0); err != nil {
			return err
		}
		if made := b.eth.BlockChain().CurrentBlock(); made.GasUsed == 0 || made.Hash() == head.Hash() {
			return nil
		}
	}
	return nil
}

// hasPending reports whether the pool has executable transactions. The pool counts new transactions in the background,
// so hasPending waits for it before returning false.
func (b *blockProducer) hasPending() (bool, error) {
	if pending, _ := b.eth.TxPool().Stats(); pending > 0 {
		return true, nil
	}
	if err := b.eth.TxPool().Sync(); err != nil {
		return false, fmt.Errorf("wait for the transaction pool: %w", err)
	}
	pending, _ := b.eth.TxPool().Stats()
	return pending > 0, nil
}

// seal builds and inserts one block. Its timestamp is at least the given one, and at least one second after its
// parent's.
func (b *blockProducer) seal(timestamp uint64) error {
	// The pool follows the head in the background. Without this wait, a block could miss or repeat transactions.
	if err := b.eth.TxPool().Sync(); err != nil {
		return fmt.Errorf("wait for the transaction pool: %w", err)
	}
	parent := b.eth.BlockChain().CurrentBlock()
	number := parent.Number.Uint64() + 1
	block, err := b.build(parent, timestamp, false)
	if err != nil {
		return fmt.Errorf("build block %d: %w", number, err)
	}
	if err := b.insert(block); err != nil {
		return fmt.Errorf("insert block %d: %w", number, err)
	}
	return nil
}

// build builds a block on parent, with the pool's transactions unless empty is true.
func (b *blockProducer) build(parent *types.Header, timestamp uint64, empty bool) (*types.Block, error) {
	number := binary.BigEndian.AppendUint64(nil, parent.Number.Uint64()+1)
	slot, _, err := b.beacon.block(parent)
	if err != nil {
		return nil, err
	}
	root := common.Hash(slot.Root())
	args := &miner.BuildPayloadArgs{
		Parent:    parent.Hash(),
		Timestamp: max(timestamp, parent.Time+1),
		Random: crypto.Keccak256Hash([]byte("espresso/devnet/randao"), number, binary.BigEndian.AppendUint64(nil,
			b.forks)),
		Withdrawals: append(types.Withdrawals{}, b.beacon.at(parent).Due...),
		BeaconRoot:  &root,
	}
	if parent.SlotNumber != nil { // Amsterdam is active from the genesis block or not at all
		next := *parent.SlotNumber + 1
		args.SlotNum = &next
	}
	block, envelope, err := b.eth.Miner().BuildTestingPayload(args, nil, empty, nil)
	if err != nil {
		return nil, err
	}
	return block, b.beacon.extend(parent, block, envelope.Requests)
}

// fork replaces the last depth blocks with empty ones. Their transactions return to the pool.
func (b *blockProducer) fork(depth int) error {
	chain := b.eth.BlockChain()
	head, final := chain.CurrentBlock().Number.Uint64(), chain.CurrentFinalBlock().Number.Uint64()
	if uint64(depth) > head-final {
		return fmt.Errorf("cannot reorg %d blocks: only the newest %d are not final", depth, head-final)
	}
	b.forks++
	parent := chain.GetHeaderByNumber(head - uint64(depth))
	for range depth {
		block, err := b.build(parent, 0, true)
		if err != nil {
			return fmt.Errorf("build block %d of another branch: %w", parent.Number.Uint64()+1, err)
		}
		// The new branch becomes canonical with its first block, because the consensus client chooses the head.
		if err := b.insert(block); err != nil {
			return fmt.Errorf("insert block %d of another branch: %w", parent.Number.Uint64()+1, err)
		}
		parent = block.Header()
	}
	return nil
}

func (b *blockProducer) insert(block *types.Block) error {
	chain := b.eth.BlockChain()
	// InsertChain executes and makes the block the head in one step.
	if _, err := chain.InsertChain(types.Blocks{block}); err != nil {
		return err
	}
	return b.finalize(block.NumberU64())
}

// finalize advances the safe and finalized tags with the head. They never move back, even across a restart.
func (b *blockProducer) finalize(head uint64) error {
	chain := b.eth.BlockChain()
	number := head - min(head, b.finality)
	if old := chain.CurrentFinalBlock(); old != nil && old.Number.Uint64() > number {
		number = old.Number.Uint64()
	}
	final := chain.GetHeaderByNumber(number)
	if final == nil {
		return fmt.Errorf("block %d to finalize is missing", number)
	}
	chain.SetFinalized(final)
	chain.SetSafe(final)
	if !b.durable {
		// Geth archives the blocks below the finalized block that its database names. With an in-memory database, that
		// saves nothing and scans all keys once per block. JSON-RPC takes the finalized block from memory instead.
		rawdb.WriteFinalizedBlockHash(b.eth.ChainDb(), common.Hash{})
	}
	return nil
}

// persist syncs all blocks to disk. Geth would keep the latest ones in memory, where a killed process loses them.
func (b *blockProducer) persist() error {
	if !b.durable {
		return nil
	}
	if err := b.eth.ChainDb().SyncKeyValue(); err != nil {
		return fmt.Errorf("write the devnet's chain to disk: %w", err)
	}
	return nil
}

func (b *blockProducer) do(o request) error {
	o.reply = make(chan error, 1)
	select {
	case b.requests <- o:
		return <-o.reply
	case <-b.ended:
		return ErrStopped
	}
}

// Mine immediately mines n blocks, with timestamps one second apart. Pending transactions go into the first ones.
func (l *L1) Mine(n int) error { return l.producer.do(request{blocks: n}) }

// Skip immediately mines one block whose timestamp is d after its parent's.
func (l *L1) Skip(d time.Duration) error {
	return l.producer.do(request{blocks: 1, gap: uint64(max(d, 0) / time.Second)})
}

// Fast turns fast mode on or off. In fast mode, a block is mined as soon as a transaction is pending, in addition to
// the timed blocks.
func (l *L1) Fast(on bool) error { return l.producer.do(request{fast: &on}) }

// Reorg replaces the last depth blocks with depth+1 new ones. The removed transactions return to the pool and go into
// the last new block. It returns an error if a finalized block would be replaced.
func (l *L1) Reorg(depth int) error { return l.producer.do(request{reorgDepth: depth, blocks: 1}) }
