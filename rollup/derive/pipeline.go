package derive

import (
	"context"
	"fmt"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
)

// Attributes are the inputs of a rollup block.
type Attributes struct {
	Time    uint64
	Random  common.Hash
	L1Hash  common.Hash
	Cursor  Cursor  // progress in the inputs; Build adjusts it to what fits into the block
	Entries []Entry // the L1 deposits and forced transactions that are due and not yet processed
	// Transactions are the sequenced transactions in order, including those that earlier blocks have executed. In
	// version 2 of the rules they are for information only, because Build reads them from a field that groups them by
	// second.
	Transactions []*gethtypes.Transaction

	// Only version 2 of the rules uses the following fields.
	feeRecipient common.Address
	groups       []*group
	dependsOn    types.Height // see Pipeline.DependOn
	replay       bool         // the block catches up on transactions left over from a sequencer outage
	sold         bool         // the rollup sells sequencing rights
	labeled      bool         // the rules have labeled batches
}

// Headers provides the rollup's own blocks. core.BlockChain implements it.
type Headers interface {
	CurrentBlock() *gethtypes.Header
	GetHeaderByNumber(number uint64) *gethtypes.Header
}

// History returns a sequencer block that was passed to Pipeline.Next earlier.
type History func(types.Height) (*client.Namespace, error)

// Pipeline turns sequencer blocks into the attributes of rollup blocks. After it has returned attributes, the caller
// must add their block to the chain before it passes the next sequencer block. After any other change of the chain, the
// caller must create a new Pipeline. A Pipeline is not safe for concurrent use.
type Pipeline struct {
	rules   Rules
	chain   Headers
	inbox   Inbox
	history History      // if nil, the pipeline keeps the sequencer blocks that it needs in memory
	read    types.Height // the last sequencer block that was passed to Next

	dependsOn types.Height // the highest argument of DependOn

	recent []sequenced // the transactions that are still being tried; version 1 only
	queue  *queue      // version 2; nil before the first block
}

// sequenced is a transaction and the height of the sequencer block that contains it.
type sequenced struct {
	height types.Height
	tx     *gethtypes.Transaction
}

// New returns a pipeline that continues after the newest block of the chain. Pass it every sequencer block, starting
// with First.
func New(rules Rules, chain Headers, inbox Inbox) *Pipeline {
	return &Pipeline{rules: rules, chain: chain, inbox: inbox}
}

// WithHistory makes a version 2 pipeline read earlier sequencer blocks from history when it needs them, instead of
// holding them in memory. Call it before Next. It returns p.
func (p *Pipeline) WithHistory(history History) *Pipeline {
	p.history = history
	return p
}

// DependOn records that the next sequencer block was decrypted with keys from the blocks up to a later height. Call it
// before Next. The cursors of all further rollup blocks have at least that height, so that those blocks only become
// finalized once a checkpoint covers the keys.
func (p *Pipeline) DependOn(height types.Height) { p.dependsOn = max(p.dependsOn, height) }

// First returns the height of the first sequencer block that the pipeline needs. That is usually lower than the height
// that completed the newest rollup block, because earlier transactions are still being retried.
func (p *Pipeline) First() (types.Height, error) {
	start, err := p.windowStart()
	if err != nil || p.rules.Version < Version2 {
		return start + 1, err
	}
	genesis, err := CursorOf(p.chain.GetHeaderByNumber(0))
	// Version 2 also needs the block at start itself, because its timestamp determines how the following blocks are
	// grouped by second.
	return max(start, genesis.Height+1), err
}

// windowStart returns the sequencer height after which the next rollup block starts trying transactions. Those up to
// that height have used up their retries.
func (p *Pipeline) windowStart() (types.Height, error) {
	head := p.chain.CurrentBlock().Number.Uint64()
	start := ^types.Height(0)
	// Take the minimum over the last RetryWindow blocks, because a block that was built during a sequencer outage can
	// have a lower Cursor.Done than its parent.
	for n := head - min(head, RetryWindow-1); n <= head; n++ {
		at, err := CursorOf(p.chain.GetHeaderByNumber(n))
		if err != nil {
			return 0, fmt.Errorf("read rollup block %d: %w", n, err)
		}
		start = min(start, at.done())
	}
	return start, nil
}

// Next takes the next verified sequencer block. If that block completes a rollup block by starting a new second (rule 1
// in doc.go), Next returns the rollup block's inputs, and otherwise nil. If the caller has not added that block, or if
// the inbox returned an error, it can call Next again with the same sequencer block.
func (p *Pipeline) Next(ctx context.Context, b *client.Namespace) (*Attributes, error) {
	if p.rules.Version >= Version2 {
		return p.nextV2(ctx, b)
	}
	if b.Height != p.read {
		p.read = b.Height
		for _, submitted := range b.Transactions {
			for _, tx := range Decode(p.rules.authorized(b.ID, submitted.Data)) {
				p.recent = append(p.recent, sequenced{b.Height, tx})
			}
		}
	}
	parent := p.chain.CurrentBlock()
	last, err := CursorOf(parent)
	if err != nil || secondOf(b) <= parent.Time || b.Height <= last.Height {
		return nil, err
	}
	out, err := p.attributes(ctx, boundaryOf(b), Cursor{Height: b.Height, L1: last.L1, Entry: last.Entry})
	if err != nil {
		return nil, err
	}
	start, err := p.windowStart()
	if err != nil {
		return nil, err
	}
	p.recent = slices.DeleteFunc(p.recent, func(s sequenced) bool { return s.height <= start })
	for _, s := range p.recent {
		out.Transactions = append(out.Transactions, s.tx)
	}
	return out, nil
}

// attributes returns the header fields and the L1 inbox entries that a sequencer block determines for a rollup block
// (rules 2 and 3 in doc.go). The cursor that is passed in must have the parent block's position in the inbox.
func (p *Pipeline) attributes(ctx context.Context, source boundary, at Cursor) (*Attributes, error) {
	out := &Attributes{
		Time:         source.second,
		Random:       common.Hash(source.hash),
		L1Hash:       common.Hash(source.l1.Hash),
		Cursor:       at,
		feeRecipient: p.rules.FeeRecipient,
		sold:         p.rules.Sale != nil,
		labeled:      p.rules.Version >= Version3,
	}
	due := Due{After: at.L1, Last: max(at.L1, source.l1.Number)}
	if p.rules.Deadline > 0 {
		due.Seconds = out.Time - min(out.Time, p.rules.Deadline)
	}
	return out, p.addEntries(ctx, out, due)
}

// addEntries adds the L1 deposits and forced transactions that are due and that no earlier block has processed (rule 3
// in doc.go).
func (p *Pipeline) addEntries(ctx context.Context, out *Attributes, due Due) error {
	entries, err := p.inbox(ctx, due)
	if err != nil {
		return fmt.Errorf("read the inbox: %w", err)
	}
	out.Cursor.L1 = due.Last
	for _, e := range entries {
		if e.Number < out.Cursor.Entry {
			continue // an earlier block included part of the entries of this L1 block
		}
		if next := out.Cursor.Entry + uint64(len(out.Entries)); e.Number != next {
			return fmt.Errorf("the inbox returned entry %d after L1 block %d, want %d", e.Number, due.After, next)
		}
		out.Entries, out.Cursor.L1 = append(out.Entries, e), max(out.Cursor.L1, e.L1)
	}
	return nil
}
