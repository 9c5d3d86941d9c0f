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

// Bounds of a rollup block. All nodes of a rollup must have the same.
const (
	Patience    = 8     // blocks in which a transaction is tried
	MaxDeposits = 8_192 // in one block
)

// Attributes are what a rollup block is made of.
type Attributes struct {
	Time         uint64
	Random       common.Hash
	L1Hash       common.Hash
	Cursor       Cursor // Build sets it back when entries are left over
	Entries      []Entry
	Transactions []*gethtypes.Transaction // in order, with those that were executed already
}

// Headers are the rollup's own blocks; core.BlockChain has them.
type Headers interface {
	CurrentBlock() *gethtypes.Header
	GetHeaderByNumber(number uint64) *gethtypes.Header
}

// Pipeline takes the sequencer's blocks one by one. Each block that it gave attributes for must be the newest one of
// Headers when it takes the next.
type Pipeline struct {
	rules  Rules
	chain  Headers
	inbox  Inbox
	recent []ordered
}

// ordered is a transaction and the sequencer block that it stands in.
type ordered struct {
	height types.Height
	tx     *gethtypes.Transaction
}

// New goes on behind the newest block of the chain. The sequencer must be followed from First on.
func New(rules Rules, chain Headers, inbox Inbox) *Pipeline {
	return &Pipeline{rules: rules, chain: chain, inbox: inbox}
}

// First is the height to follow the sequencer from: transactions may wait that were ordered before the newest block.
func (p *Pipeline) First() (types.Height, error) {
	end, err := p.end(p.chain.CurrentBlock().Number.Uint64() + 1)
	return end + 1, err
}

// end is the last height whose transactions block n no longer tries.
func (p *Pipeline) end(n uint64) (types.Height, error) {
	header := p.chain.GetHeaderByNumber(n - min(n, Patience))
	if header == nil {
		return 0, fmt.Errorf("rollup block %d is missing", n-min(n, Patience))
	}
	at, err := CursorOf(header)
	return at.Height, err
}

// Next takes the next sequencer block, verified. It gives the attributes of the rollup block that this one closes, or
// nil when it closes none (rule 1).
func (p *Pipeline) Next(ctx context.Context, b *client.Namespace) (*Attributes, error) {
	for _, submitted := range b.Transactions {
		for _, tx := range p.rules.open(b.ID, submitted.Data) {
			p.recent = append(p.recent, ordered{b.Height, tx})
		}
	}
	parent := p.chain.CurrentBlock()
	last, err := CursorOf(parent)
	if err != nil || b.TimestampMs/1000 <= parent.Time || b.Height <= last.Height {
		return nil, err
	}
	out := &Attributes{Time: b.TimestampMs / 1000, Random: common.Hash(b.Block), L1Hash: common.Hash(b.L1.Hash),
		Cursor: Cursor{Height: b.Height, L1: max(last.L1, b.L1.Number), Entry: last.Entry}}
	due := Due{After: last.L1, Last: out.Cursor.L1}
	if p.rules.Deadline > 0 {
		due.Seconds = out.Time - min(out.Time, p.rules.Deadline)
	}
	if err := p.takeDue(ctx, out, due); err != nil {
		return nil, err
	}
	end, err := p.end(parent.Number.Uint64() + 1)
	if err != nil {
		return nil, err
	}
	p.recent = slices.DeleteFunc(p.recent, func(o ordered) bool { return o.height <= end })
	for _, o := range p.recent {
		out.Transactions = append(out.Transactions, o.tx)
	}
	return out, nil
}

// takeDue adds the entries that are due and not done (rule 3).
func (p *Pipeline) takeDue(ctx context.Context, out *Attributes, due Due) error {
	entries, err := p.inbox(ctx, due)
	if err != nil {
		return fmt.Errorf("read the inbox: %w", err)
	}
	for _, e := range entries {
		if e.Number < out.Cursor.Entry {
			continue // an earlier block had room for a part of its L1 block
		}
		if next := out.Cursor.Entry + uint64(len(out.Entries)); e.Number != next {
			return fmt.Errorf("the inbox gives entry %d after L1 block %d, want %d", e.Number, due.After, next)
		}
		out.Entries, out.Cursor.L1 = append(out.Entries, e), max(out.Cursor.L1, e.L1)
	}
	return nil
}
