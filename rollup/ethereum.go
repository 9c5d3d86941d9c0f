package rollup

import (
	"context"
	"errors"
	"fmt"
	"sort"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethdb"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// Ethereum is what L1 holds for a rollup and its partners up to its last final block: their inboxes, and the
// sequencer's checkpoints. One Run reads it, anybody may ask.
type Ethereum struct {
	chain      *chain.Chain
	deployment *deploy.Deployment
	genesis    *Genesis
	log        zerolog.Logger
	db         ethdb.KeyValueStore // where verified events are stored; nil: only in memory
	entry      *uint64             // see registry.CheckpointCursor; only Run uses it

	mu          sync.Mutex
	news        chan struct{} // closed when there is more
	final       derive.L1Block
	inboxes     map[common.Address]inbox // by contract
	checkpoints []derive.Checkpoint
}

// NewEthereum reads nothing yet.
func NewEthereum(l1 *chain.Chain, d *deploy.Deployment, g *Genesis, log zerolog.Logger) (*Ethereum, error) {
	begin, err := derive.CursorOf(g.Ethereum.ToBlock().Header())
	if err != nil {
		return nil, err
	}
	if g.Terms.Contract != (common.Address{}) && g.Terms.L1Chain != d.ChainID {
		return nil, fmt.Errorf("the rollup's genesis names the contract %s on chain %d; the deployment is on chain %d",
			g.Terms.Contract, g.Terms.L1Chain, d.ChainID)
	}
	inboxes := map[common.Address]inbox{}
	for _, one := range append([]*Genesis{g}, g.Partners...) {
		if one.Terms.Contract != (common.Address{}) {
			inboxes[one.Terms.Contract] = inbox{}
		}
	}
	return &Ethereum{chain: l1, deployment: d, genesis: g, log: log, news: make(chan struct{}), inboxes: inboxes,
		final: derive.L1Block{Number: begin.L1}, checkpoints: []derive.Checkpoint{{Height: begin.Height, L1: begin.L1}},
	}, nil
}

// Run reads whatever Ethereum finalizes, until ctx ends. What fails is tried again with the newest block: an older one
// may be from before the contract, and never have it.
func (e *Ethereum) Run(ctx context.Context) error {
	refs, again := e.chain.Watch(ctx), time.NewTimer(0)
	defer again.Stop()
	var newest types.L1Ref
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case ref, open := <-refs:
			if !open {
				return ctx.Err()
			}
			newest = ref
		case <-again.C:
		}
		if newest.Number <= e.Final().Number {
			continue
		}
		if err := e.read(ctx, newest); err != nil && ctx.Err() == nil {
			e.log.Warn().Err(err).Uint64("from_l1_block", e.Final().Number+1).
				Msg("cannot read the rollup's inbox and checkpoints; retrying; if this persists, use Ethereum " +
					"endpoints that have the logs since that block")
			again.Reset(time.Second)
		}
	}
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

// read verifies, stores and publishes all events up to a final block. If any step fails, it publishes nothing.
func (e *Ethereum) read(ctx context.Context, to types.L1Ref) error {
	header, err := e.chain.Header(ctx, to.Hash)
	if err != nil {
		return err
	}
	from := e.final.Number + 1 // only this goroutine changes it
	posted, cursor, err := registry.CheckpointsAfter(ctx, e.chain, e.deployment,
		registry.CheckpointCursor{Next: from, Entry: e.entry}, to)
	if err != nil {
		return err
	}
	record := &l1Record{
		Version:      l1RecordVersion,
		LightClient:  e.deployment.LightClient,
		Final:        storedBlock{Number: to.Number, Hash: common.Hash(to.Hash), Seconds: header.Time},
		HistoryEntry: cursor.Entry,
	}
	for _, c := range posted {
		record.Checkpoints = append(record.Checkpoints, storedCheckpoint{Height: c.Height, L1: c.L1.Number})
	}
	if record.Entries, err = e.readEntries(ctx, from, to); err != nil {
		return err
	}
	inboxes, err := e.extendedInboxes(record)
	if err != nil {
		return err
	}
	if err := e.verifyInboxes(ctx, inboxes, to); err != nil {
		return err
	}
	if err := e.save(record); err != nil {
		return err
	}
	e.publish(record, inboxes)
	return nil
}

// publish makes the events of a verified record visible to other goroutines.
func (e *Ethereum) publish(r *l1Record, inboxes map[common.Address]inbox) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, c := range r.Checkpoints {
		if c.Height > e.checkpoints[len(e.checkpoints)-1].Height {
			e.checkpoints = append(e.checkpoints, derive.Checkpoint(c))
		}
	}
	e.inboxes, e.final, e.entry = inboxes, derive.L1Block(r.Final), r.HistoryEntry
	close(e.news)
	e.news = make(chan struct{})
}

// News is closed when there is more than at this moment.
func (e *Ethereum) News() <-chan struct{} {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.news
}

// Final is the last block that was read.
func (e *Ethereum) Final() derive.L1Block {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.final
}

// Checkpoint is the last sequencer height that is final on Ethereum.
func (e *Ethereum) Checkpoint() types.Height {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.checkpoints[len(e.checkpoints)-1].Height
}

// Silences are the times in which Ethereum heard nothing of the sequencer.
func (e *Ethereum) Silences() []derive.Silence {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.genesis.Terms.Silences(e.checkpoints, e.final.Number)
}

// Block is a final block.
func (e *Ethereum) Block(ctx context.Context, number uint64) (derive.L1Block, error) {
	ref, err := e.chain.Number(ctx, number)
	if err != nil {
		return derive.L1Block{}, err
	}
	header, err := e.chain.Header(ctx, ref.Hash)
	if err != nil {
		return derive.L1Block{}, err
	}
	return derive.L1Block{Number: number, Hash: common.Hash(ref.Hash), Seconds: header.Time}, nil
}

// Inbox is the derive.Inbox of the rollup.
func (e *Ethereum) Inbox(ctx context.Context, due derive.Due) ([]derive.Entry, error) {
	return e.inboxOf(e.genesis)(ctx, due)
}

// inboxOf is the inbox of the rollup or of a partner.
func (e *Ethereum) inboxOf(g *Genesis) derive.Inbox {
	if g.Terms.Contract == (common.Address{}) {
		return derive.NoInbox
	}
	return func(ctx context.Context, due derive.Due) ([]derive.Entry, error) {
		for {
			news, final := e.News(), e.Final()
			if final.Number >= due.Last && final.Seconds >= due.Seconds {
				break
			}
			select {
			case <-ctx.Done():
				return nil, ctx.Err()
			case <-news:
			}
		}
		e.mu.Lock()
		defer e.mu.Unlock()
		entries := e.inboxes[g.Terms.Contract]
		return entries.due(due), nil
	}
}

// inbox are the entries of a Rollup contract, all of them from the first.
type inbox struct {
	entries []derive.Entry
	hash    common.Hash // the contract's running hash behind them
}

var errMissing = errors.New("entries of the inbox are missing or made up")

// due are the entries that a block takes.
func (i *inbox) due(due derive.Due) (out []derive.Entry) {
	first := sort.Search(len(i.entries), func(n int) bool { return i.entries[n].L1 > due.After })
	for _, entry := range i.entries[first:] {
		if !due.Has(&entry) {
			break
		}
		out = append(out, entry)
	}
	return out
}

// readEntries returns the new entries of each inbox that has any. They are not verified yet.
func (e *Ethereum) readEntries(ctx context.Context, from uint64,
	to types.L1Ref) (map[common.Address][]storedEntry, error) {
	entries := map[common.Address][]storedEntry{}
	for contract := range e.inboxes {
		posted, err := registry.Entries(ctx, e.chain, contract, from, to)
		if err != nil {
			return nil, err
		}
		for _, p := range posted {
			header, err := e.chain.Header(ctx, p.L1.Hash)
			if err != nil {
				return nil, err
			}
			entries[contract] = append(entries[contract], storedEntry{Number: p.Number, L1: p.L1.Number,
				Seconds: header.Time, To: p.To, AmountGwei: p.AmountGwei, Transaction: p.Transaction})
		}
	}
	return entries, nil
}

// extendedInboxes returns the inboxes with the entries of a record appended. It only writes beyond the end of the
// published slices, which readers do not access.
func (e *Ethereum) extendedInboxes(r *l1Record) (map[common.Address]inbox, error) {
	inboxes := make(map[common.Address]inbox, len(e.inboxes))
	for contract, box := range e.inboxes {
		for _, stored := range r.Entries[contract] {
			hash, err := stored.hashAfter(box.hash)
			if err != nil {
				return nil, err
			}
			box = inbox{entries: append(box.entries, stored.entry()), hash: hash}
		}
		inboxes[contract] = box
	}
	return inboxes, nil
}

// verifyInboxes compares the running hash of each inbox with its contract. This also covers the entries that were
// loaded from disk.
func (e *Ethereum) verifyInboxes(ctx context.Context, inboxes map[common.Address]inbox, at types.L1Ref) error {
	for contract, box := range inboxes {
		want, err := registry.EntriesHash(ctx, e.chain, contract, at)
		if err != nil {
			return err
		}
		if box.hash != want {
			return fmt.Errorf("%w: the contract's hash at L1 block %d is %s, the events lead to %s", errMissing,
				at.Number, want, box.hash)
		}
	}
	return nil
}
