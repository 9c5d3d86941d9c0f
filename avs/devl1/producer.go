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
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/eth"
	"github.com/ethereum/go-ethereum/log"
	"github.com/ethereum/go-ethereum/miner"
)

// ErrStopped is returned by Mine and Fast after Close.
var ErrStopped = errors.New("the devnet's Ethereum is stopped")

// blockProducer is the consensus client: it decides when a block is made and what is final. Its goroutine is the only
// one that extends the chain.
type blockProducer struct {
	eth      *eth.Ethereum
	interval time.Duration
	finality uint64
	fast     bool
	durable  bool // there is a data directory
	beacon   *beaconChain
	forks    uint64 // how often blocks were taken back; tells the branches apart
	requests chan request
	ended    chan struct{}
}

// request is a request to the maker's goroutine: take blocks back, make blocks, then switch modes.
type request struct {
	takeBack int
	blocks   int
	fast     *bool
	reply    chan error
}

func newBlockProducer(backend *eth.Ethereum, cfg Config) (*blockProducer, error) {
	beacon, err := openBeaconChain(backend.BlockChain(), cfg.DataDir)
	if err != nil {
		return nil, err
	}
	m := &blockProducer{eth: backend, interval: cfg.BlockTime, finality: cfg.Finality, fast: cfg.Fast,
		durable: cfg.DataDir != "", beacon: beacon, requests: make(chan request), ended: make(chan struct{})}
	return m, m.finalize(backend.BlockChain().CurrentBlock().Number.Uint64())
}

func (m *blockProducer) run(ctx context.Context) {
	defer close(m.ended)
	arrived := make(chan struct{}, 1)
	var listening sync.WaitGroup
	defer listening.Wait() // the pool is closed after this, and a closed one gives a nil subscription
	listening.Go(func() { m.listen(ctx, arrived) })
	var tick <-chan time.Time
	if m.interval > 0 {
		ticker := time.NewTicker(m.interval)
		defer ticker.Stop()
		tick = ticker.C
	}
	for {
		var err error
		select {
		case <-ctx.Done():
			return
		case now := <-tick:
			err = m.tick(uint64(now.Unix()))
		case <-arrived:
			err = m.drain()
		case o := <-m.requests:
			o.reply <- errors.Join(m.handle(o), m.persist())
			continue
		}
		if err == nil {
			err = m.persist()
		}
		if err != nil {
			// The next tick tries again; geth's log is silent unless the program routes it.
			log.Error("Devnet block not made", "err", err)
		}
	}
}

// listen folds the pool's events into one pending wake-up. It has a goroutine of its own because the pool waits for its
// listeners, and seal waits for the pool. The first wake-up is for what came before the subscription and so has no
// event.
func (m *blockProducer) listen(ctx context.Context, arrived chan<- struct{}) {
	events := make(chan core.NewTxsEvent, 64)
	sub := m.eth.TxPool().SubscribeTransactions(events, false)
	defer sub.Unsubscribe()
	arrived <- struct{}{}
	for {
		select {
		case <-ctx.Done():
			return
		case err := <-sub.Err(): // the pool is closed
			if err != nil {
				log.Error("Devnet no longer sees transactions arrive", "err", err)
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

func (m *blockProducer) handle(o request) error {
	if o.takeBack > 0 {
		if err := m.fork(o.takeBack); err != nil {
			return err
		}
	}
	for range o.blocks {
		if err := m.seal(0); err != nil {
			return err
		}
	}
	if o.fast != nil {
		m.fast = *o.fast
	}
	return m.drain()
}

// tick makes the interval's block. In fast mode it stays on chain time: a block at wall time would push the fast ones
// after it into the future.
func (m *blockProducer) tick(now uint64) error {
	if m.fast {
		return m.seal(0)
	}
	return m.seal(now)
}

// drain empties the pool in fast mode. A transaction that no block takes (its fee is too low) ends the loop.
func (m *blockProducer) drain() error {
	for m.fast {
		waiting, err := m.hasPending()
		if err != nil || !waiting {
			return err
		}
		head := m.eth.BlockChain().CurrentBlock()
		if err := m.seal(0); err != nil {
			return err
		}
		if made := m.eth.BlockChain().CurrentBlock(); made.GasUsed == 0 || made.Hash() == head.Hash() {
			return nil
		}
	}
	return nil
}

// hasPending reports whether the pool has transactions for a block. It takes a transaction in at once but counts it in
// the background, so an empty pool is believed only after it has caught up.
func (m *blockProducer) hasPending() (bool, error) {
	if pending, _ := m.eth.TxPool().Stats(); pending > 0 {
		return true, nil
	}
	if err := m.eth.TxPool().Sync(); err != nil {
		return false, fmt.Errorf("wait for the transaction pool: %w", err)
	}
	pending, _ := m.eth.TxPool().Stats()
	return pending > 0, nil
}

// seal makes one block from the pool, no earlier than at timestamp and at least a second after its parent.
func (m *blockProducer) seal(timestamp uint64) error {
	// The pool follows the head in the background; without this wait a block may miss or repeat transactions.
	if err := m.eth.TxPool().Sync(); err != nil {
		return fmt.Errorf("wait for the transaction pool: %w", err)
	}
	parent := m.eth.BlockChain().CurrentBlock()
	number := parent.Number.Uint64() + 1
	block, err := m.build(parent, timestamp, false)
	if err != nil {
		return fmt.Errorf("build block %d: %w", number, err)
	}
	if err := m.insert(block); err != nil {
		return fmt.Errorf("insert block %d: %w", number, err)
	}
	return nil
}

// build makes a block on a parent, from the pool or empty.
func (m *blockProducer) build(parent *types.Header, timestamp uint64, empty bool) (*types.Block, error) {
	number := binary.BigEndian.AppendUint64(nil, parent.Number.Uint64()+1)
	slot, _, err := m.beacon.block(parent)
	if err != nil {
		return nil, err
	}
	root := common.Hash(slot.Root())
	args := &miner.BuildPayloadArgs{
		Parent:    parent.Hash(),
		Timestamp: max(timestamp, parent.Time+1),
		Random: crypto.Keccak256Hash([]byte("espresso/devnet/randao"), number, binary.BigEndian.AppendUint64(nil,
			m.forks)),
		Withdrawals: append(types.Withdrawals{}, m.beacon.at(parent).Due...),
		BeaconRoot:  &root,
	}
	if parent.SlotNumber != nil { // Amsterdam is active from the genesis block or not at all
		next := *parent.SlotNumber + 1
		args.SlotNum = &next
	}
	block, envelope, err := m.eth.Miner().BuildTestingPayload(args, nil, empty, nil)
	if err != nil {
		return nil, err
	}
	return block, m.beacon.extend(parent, block, envelope.Requests)
}

// fork takes the newest blocks back and puts as many empty ones in their place. The transactions return to the pool.
func (m *blockProducer) fork(depth int) error {
	chain := m.eth.BlockChain()
	head, final := chain.CurrentBlock().Number.Uint64(), chain.CurrentFinalBlock().Number.Uint64()
	if uint64(depth) > head-final {
		return fmt.Errorf("reorganise %d blocks: only the newest %d are not final", depth, head-final)
	}
	m.forks++
	parent := chain.GetHeaderByNumber(head - uint64(depth))
	for range depth {
		block, err := m.build(parent, 0, true)
		if err != nil {
			return fmt.Errorf("build block %d of another branch: %w", parent.Number.Uint64()+1, err)
		}
		// A branch becomes the chain with its first block already; so it is here with proof of stake, where the
		// consensus client decides.
		if err := m.insert(block); err != nil {
			return fmt.Errorf("insert block %d of another branch: %w", parent.Number.Uint64()+1, err)
		}
		parent = block.Header()
	}
	return nil
}

func (m *blockProducer) insert(block *types.Block) error {
	chain := m.eth.BlockChain()
	// InsertChain executes and makes the block the head in one step.
	if _, err := chain.InsertChain(types.Blocks{block}); err != nil {
		return err
	}
	return m.finalize(block.NumberU64())
}

// finalize moves the safe and finalized tags with the head. They never go back, also over a restart.
func (m *blockProducer) finalize(head uint64) error {
	chain := m.eth.BlockChain()
	number := head - min(head, m.finality)
	if old := chain.CurrentFinalBlock(); old != nil && old.Number.Uint64() > number {
		number = old.Number.Uint64()
	}
	final := chain.GetHeaderByNumber(number)
	if final == nil {
		return fmt.Errorf("block %d to finalize is missing", number)
	}
	chain.SetFinalized(final)
	chain.SetSafe(final)
	return nil
}

// persist brings all blocks so far to the disk; geth itself leaves the last ones in memory, where a killed process
// loses them.
func (m *blockProducer) persist() error {
	if !m.durable {
		return nil
	}
	if err := m.eth.ChainDb().SyncKeyValue(); err != nil {
		return fmt.Errorf("write the devnet's chain to disk: %w", err)
	}
	return nil
}

func (m *blockProducer) do(o request) error {
	o.reply = make(chan error, 1)
	select {
	case m.requests <- o:
		return <-o.reply
	case <-m.ended:
		return ErrStopped
	}
}

// Mine makes n blocks now, each a second of chain time after its parent; pending transactions go into the first ones.
func (l *L1) Mine(n int) error { return l.producer.do(request{blocks: n}) }

// Fast switches fast mode: on, a block is made as soon as a transaction is pending (the interval's blocks come as
// well); off, blocks come from the interval alone.
func (l *L1) Fast(on bool) error { return l.producer.do(request{fast: &on}) }

// Reorg takes the newest depth blocks back and makes as many others in their place and one more. Their transactions
// return to the pool and go into the last one. Blocks that are final stay: it is an error to ask for more than
// Finality.
func (l *L1) Reorg(depth int) error { return l.producer.do(request{takeBack: depth, blocks: 1}) }
