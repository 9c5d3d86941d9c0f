package rollup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethdb"
	"github.com/ethereum/go-ethereum/ethdb/memorydb"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// Ethereum reads the L1 events that derivation needs, up to the last finalized L1 block: the deposits and forced
// transactions of a rollup and its partner rollups, and the sequencer's checkpoints. One goroutine calls Run. All other
// methods are safe for concurrent use.
type Ethereum struct {
	chain      *chain.Chain
	source     l1Source
	deployment *deploy.Deployment
	genesis    *Genesis
	log        zerolog.Logger
	db         ethdb.KeyValueStore // where events are stored; in memory until a node attaches its database
	entry      *uint64             // the last checkpoint's position in the light client's history; only Run uses it
	demanded   chan struct{}       // signals that needed has increased
	reached    atomic.Bool         // set once Run has read a finalized block that is not behind the stored one

	mu         sync.Mutex    // guards the fields below
	updated    chan struct{} // closed and replaced after each update
	final      derive.L1Block
	needed     uint64                   // the highest L1 block that derivation has waited for
	inboxes    map[common.Address]inbox // by contract
	checkpoint derive.Checkpoint        // the newest sequencer checkpoint on L1
	ended      []derive.Silence         // the sequencer outages before that checkpoint
	consumed   consumed
}

// consumed identifies the L1 events that can be dropped from memory, because the rollup blocks that used them are
// finalized.
type consumed struct {
	height  types.Height              // the outages that began below this sequencer height
	entries map[common.Address]uint64 // the inbox entries with a lower number, by contract
}

// NewEthereum returns a reader that starts after the L1 block of the genesis. It reads nothing until Run is called.
func NewEthereum(l1 *chain.Chain, d *deploy.Deployment, g *Genesis, log zerolog.Logger) (*Ethereum, error) {
	start, err := g.start()
	if err != nil {
		return nil, err
	}
	if g.Terms.Contract != (common.Address{}) && g.Terms.L1Chain != d.ChainID {
		return nil, fmt.Errorf("the rollup's genesis names the contract %s on chain %d; the deployment is on chain %d",
			g.Terms.Contract, g.Terms.L1Chain, d.ChainID)
	}
	inboxes := map[common.Address]inbox{}
	for _, one := range g.withPartners() {
		if one.Terms.Contract != (common.Address{}) {
			inboxes[one.Terms.Contract] = inbox{}
		}
	}
	return &Ethereum{
		chain:      l1,
		source:     rpcSource{l1, d},
		deployment: d,
		genesis:    g,
		log:        log,
		db:         memorydb.New(),
		demanded:   make(chan struct{}, 1),
		updated:    make(chan struct{}),
		final:      derive.L1Block{Number: start.L1},
		inboxes:    inboxes,
		checkpoint: derive.Checkpoint{Height: start.Height, L1: start.L1},
	}, nil
}

// Run reads the blocks that Ethereum finalizes, until ctx ends. After a failure it retries with the newest finalized
// block, because the contract may not exist in an older one.
func (e *Ethereum) Run(ctx context.Context) error {
	var polling sync.WaitGroup
	defer polling.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	refs, early, retry := e.chain.Watch(ctx), make(chan types.L1Ref), time.NewTimer(0)
	defer retry.Stop()
	polling.Go(func() { e.pollOnDemand(ctx, early) })
	var newest types.L1Ref
	for {
		var ref types.L1Ref
		var open bool
		select {
		case <-ctx.Done():
			return ctx.Err()
		case ref, open = <-refs:
			if !open {
				return ctx.Err()
			}
		case ref = <-early:
		case <-retry.C:
		}
		if ref.Number > newest.Number {
			newest = ref
		}
		if err := e.read(ctx, newest); err != nil && ctx.Err() == nil {
			e.log.Warn().Err(err).Uint64("from_l1_block", e.Final().Number+1).
				Msg("cannot read the rollup's inbox and checkpoints; retrying; if this persists, use Ethereum " +
					"endpoints that have the logs since that block")
			retry.Reset(time.Second)
		} else if newest.Number > 0 && newest.Number >= e.Final().Number {
			e.reached.Store(true)
		}
	}
}

// read verifies, stores and publishes all new events up to a finalized block. If any step fails, it publishes nothing.
func (e *Ethereum) read(ctx context.Context, to types.L1Ref) error {
	from := e.Final().Number + 1
	if to.Number < from {
		return nil
	}
	seconds, err := e.source.seconds(ctx, to)
	if err != nil {
		return err
	}
	// Read all state before any logs. Providers only keep a finalized block's state for a few minutes, and the logs of
	// a first sync can take longer.
	hashes, err := e.inboxHashes(ctx, to)
	if err != nil {
		return err
	}
	posted, cursor, err := e.source.checkpoints(ctx, registry.CheckpointCursor{Next: from, Entry: e.entry}, to)
	if err != nil {
		return err
	}
	record := &l1Record{
		Version:      l1RecordVersion,
		LightClient:  e.deployment.LightClient,
		Final:        storedBlock{Number: to.Number, Hash: common.Hash(to.Hash), Seconds: seconds},
		HistoryEntry: cursor.Entry,
	}
	for _, c := range posted {
		record.Checkpoints = append(record.Checkpoints, storedCheckpoint{Height: c.Height, L1: c.L1.Number})
	}
	if record.Entries, err = e.readEntries(ctx, from, to.Number); err != nil {
		return err
	}
	inboxes, err := e.extendedInboxes(record)
	if err != nil {
		return err
	}
	if err := verifyInboxes(inboxes, hashes, to.Number); err != nil {
		return err
	}
	if err := e.save(record); err != nil {
		return err
	}
	e.publish(record, inboxes)
	return nil
}

// publish makes newly read and verified L1 events visible to other goroutines, and drops the events that only finalized
// rollup blocks needed.
func (e *Ethereum) publish(r *l1Record, inboxes map[common.Address]inbox) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, stored := range r.Checkpoints {
		if c := derive.Checkpoint(stored); c.Height > e.checkpoint.Height {
			e.ended = append(e.ended, e.genesis.Terms.Silences([]derive.Checkpoint{e.checkpoint, c}, c.L1)...)
			e.checkpoint = c
		}
	}
	e.ended = slices.DeleteFunc(e.ended, func(s derive.Silence) bool { return s.Cut < e.consumed.height })
	for contract, box := range inboxes {
		inboxes[contract] = box.startingWith(e.consumed.entries[contract])
	}
	e.inboxes, e.final, e.entry = inboxes, derive.L1Block(r.Final), r.HistoryEntry
	close(e.updated)
	e.updated = make(chan struct{})
}

// release allows the next update to drop the L1 events that c identifies from memory. They remain on disk.
func (e *Ethereum) release(c consumed) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.consumed = c
}

// Updated returns a channel that is closed when a newer L1 block has been read.
func (e *Ethereum) Updated() <-chan struct{} {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.updated
}

// News returns a channel that is closed when a newer L1 block has been read.
//
// Deprecated: Use Updated.
func (e *Ethereum) News() <-chan struct{} { return e.Updated() }

// Final returns the last L1 block that was read.
func (e *Ethereum) Final() derive.L1Block {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.final
}

// Checkpoint returns the last sequencer height that is final on Ethereum.
func (e *Ethereum) Checkpoint() types.Height {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.checkpoint.Height
}

// Silences returns the sequencer outages (overly long periods without a checkpoint), oldest first. If a Node uses e,
// the result can lack outages that ended before its finalized block.
func (e *Ethereum) Silences() []derive.Silence {
	_, outages := e.finality()
	return outages
}

// finality returns the height of the last sequencer checkpoint and the sequencer outages, both as of the same L1 block.
func (e *Ethereum) finality() (types.Height, []derive.Silence) {
	e.mu.Lock()
	defer e.mu.Unlock()
	open := e.genesis.Terms.Silences([]derive.Checkpoint{e.checkpoint}, e.final.Number)
	return e.checkpoint.Height, slices.Concat(e.ended, open)
}

// Block requests a finalized block from Ethereum.
func (e *Ethereum) Block(ctx context.Context, number uint64) (derive.L1Block, error) {
	return e.source.block(ctx, number)
}

var errL1Behind = errors.New("the Ethereum endpoints are behind")

// checkCurrent returns an error unless the endpoints have a recent block. Call it before concluding that something
// does not exist on Ethereum.
func (e *Ethereum) checkCurrent(ctx context.Context) error {
	head, err := e.chain.Head(ctx)
	if err != nil {
		return err
	}
	seconds, err := e.source.seconds(ctx, head)
	if at := time.Unix(int64(seconds), 0); err == nil && time.Since(at) >= health.L1Timeout {
		return fmt.Errorf("%w: their latest block is from %s", errL1Behind, at.UTC().Format(time.RFC3339))
	}
	return err
}
