package derive

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
)

// boundary is the first sequencer block whose timestamp is in a new second (rule 1 in doc.go).
type boundary struct {
	height types.Height
	second uint64
	hash   types.Hash
	l1     types.L1Ref
}

func boundaryOf(b *client.Namespace) boundary {
	return boundary{height: b.Height, second: secondOf(b), hash: b.Block, l1: b.L1}
}

func secondOf(b *client.Namespace) uint64 { return b.TimestampMs / 1000 }

// queue divides the sequencer's blocks into groups of about one second. Each group ends with a boundary, which is the
// first block of a new second. The division only depends on the timestamps, so it is the same for any pipeline that
// starts at a boundary.
type queue struct {
	opening, closing boundary            // the last two blocks that started a new second
	groups           []*group            // the finished groups, oldest first; the last ends with closing
	open             []*client.Namespace // the blocks of the unfinished group, unless a History provides them
}

func (p *Pipeline) nextV2(ctx context.Context, b *client.Namespace) (*Attributes, error) {
	if err := p.enqueue(b); err != nil {
		return nil, err
	}
	parent := p.chain.CurrentBlock()
	if p.queue == nil || p.queue.closing.height != b.Height || p.queue.opening.second <= parent.Time {
		return nil, nil //nolint:nilnil // the sequencer block closes no rollup block
	}
	last, err := CursorOf(parent)
	if err != nil {
		return nil, err
	}
	out, err := p.attributes(ctx, p.queue.opening, Cursor{
		Version:  Version2,
		Height:   b.Height,
		L1:       last.L1,
		Entry:    last.Entry,
		Done:     last.done(),
		Credited: last.Credited,
	})
	if err == nil && p.rules.Encrypted {
		out.dependsOn = max(p.dependsOn, last.Height)
	}
	if err == nil {
		err = p.addGroups(out, last)
	}
	if err != nil {
		return nil, err
	}
	return out, nil
}

// enqueue adds a sequencer block to the current group of blocks, and ends that group if the block is the first of a new
// second. It ignores blocks that the pipeline does not need or already has.
func (p *Pipeline) enqueue(b *client.Namespace) error {
	if p.queue == nil {
		if err := p.startQueue(b); err != nil || p.queue == nil {
			return err
		}
	}
	if b.Height <= p.read {
		return nil
	}
	if b.Height != p.read+1 {
		return fmt.Errorf("got sequencer block %d, want %d", b.Height, p.read+1)
	}
	p.read = b.Height
	q := p.queue
	if p.history == nil {
		q.open = append(q.open, b)
	}
	if secondOf(b) > q.closing.second {
		q.groups = append(q.groups, &group{first: q.closing.height + 1, last: b.Height, blocks: q.open})
		q.opening, q.closing, q.open = q.closing, boundaryOf(b), nil
	}
	return nil
}

// startQueue creates the queue, which starts after the last sequencer block that is no longer retried. It
// does nothing if b is too old to be needed.
func (p *Pipeline) startQueue(b *client.Namespace) error {
	start, err := p.windowStart()
	if err != nil {
		return err
	}
	genesis, err := CursorOf(p.chain.GetHeaderByNumber(0))
	switch {
	case err != nil:
		return err
	case start == genesis.Height:
		p.queue, p.read = &queue{closing: boundary{height: start}}, start
	case b.Height == start:
		p.queue, p.read = &queue{closing: boundaryOf(b)}, start
	case b.Height > start:
		return fmt.Errorf("got sequencer block %d, want %d", b.Height, start)
	}
	return nil
}

// addGroups adds to out the sequenced transactions that the next rollup block tries to execute, in groups of about one
// second of sequencer blocks (rule 4 in doc.go). It also decides whether that block is catching up after a sequencer
// outage (rule 7). last is the progress recorded in the block's parent.
func (p *Pipeline) addGroups(out *Attributes, last Cursor) error {
	start, err := p.windowStart()
	if err != nil {
		return err
	}
	q := p.queue
	for len(q.groups) > 0 && q.groups[0].last <= start {
		q.groups[0], q.groups = nil, q.groups[1:]
	}
	retried := slices.IndexFunc(q.groups, func(g *group) bool { return g.last > last.done() })
	replay := last.Replay
	if last.Silent != 0 {
		replay = min(2*uint64(len(q.groups)-retried), math.MaxUint32)
	}
	out.replay, out.Cursor.Replay = replay > 0, replay-min(replay, 1)

	signatures, bytes, groupBytes := 0, 0, MaxGroupBytes
	if p.rules.Version >= Version3 {
		groupBytes += maxUnlabeledBytes
	}
	for i, g := range q.groups[:min(len(q.groups), retried+maxGroups)] {
		if err := g.load(&p.rules, p.history); err != nil {
			return err
		}
		if i >= retried {
			signatures, bytes = signatures+g.signatures, bytes+g.bytes
		}
		if signatures > backlogFactor*MaxSignatures || bytes > backlogFactor*groupBytes {
			break
		}
		out.groups = append(out.groups, g)
		for _, c := range g.candidates {
			out.Transactions = append(out.Transactions, c.tx)
		}
	}
	return nil
}
