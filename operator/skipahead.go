package operator

import (
	"context"
	"errors"
	"sort"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// This file decides which blocks the indexer leaves for later (docs/operators/syncing.md, "Catching up").

const (
	// A node indexes the duplicate window before it proposes transactions. The window starts duplicateWindow before
	// the end of the node's absence, and at least windowBlocks before the tip, because the chain may have been halted.
	duplicateWindow = time.Minute
	windowBlocks    = 256
	// settleBlocks is the number of blocks in which the other operators order the transactions that a node had shared
	// with them when its absence began.
	settleBlocks = 256
	// minSkip is the least number of blocks for which the indexer abandons the retrievals that it has started.
	minSkip = 64
	// maxAttempts is the number of consecutive failed retrievals after which the indexer skips old payloads. An attempt
	// only counts if the chain has grown since the previous one, which shows that peers are reachable.
	maxAttempts = 4

	absencePoll = time.Second
)

// absence is the latest time in which the node was stopped or had no peer. Only blocks from that time can be skipped
// safely. Any other block may contain a transaction that the node still holds, and would propose again.
type absence struct {
	until time.Time
	// settled is the last height that may contain a transaction that the node held. It is 0 if the node held none.
	settled types.Height
}

// noteAbsent records that an absence has begun, and lasts until now.
func (n *Node) noteAbsent() {
	a := &absence{until: n.deps.Now()}
	pending, _ := n.pool.Size()
	if held, _, _ := n.batches.Size(); pending+held > 0 || n.fairOrder != nil && n.fairOrder.Holds() {
		a.settled = n.disk.Tip().Height + settleBlocks
	}
	n.indexer.absence.Store(a)
}

// watchAbsence records when the node has no peer, until ctx ends.
func (n *Node) watchAbsence(ctx context.Context) error {
	for wasAbsent := true; clock.Sleep(ctx, absencePoll) == nil; {
		isAbsent := n.network.Connected() == 0
		if isAbsent && wasAbsent { // No peer has the transactions that the node has accepted meanwhile.
			n.indexer.absence.Store(&absence{until: n.deps.Now(), settled: n.indexer.absence.Load().settled})
		} else if isAbsent {
			n.noteAbsent()
		}
		wasAbsent = isAbsent
	}
	return ctx.Err()
}

func proposedAt(b *types.Block) time.Time { return time.UnixMilli(int64(b.Header.TimestampMs)) }

// precedesWindow reports whether a block is older than the duplicate window.
func (i *indexer) precedesWindow(b *types.Block) bool {
	return b.Height+windowBlocks <= i.disk.Tip().Height &&
		proposedAt(b).Before(i.absence.Load().until.Add(-duplicateWindow))
}

// skipToWindow skips the decided blocks that are older than the duplicate window.
func (i *indexer) skipToWindow() (err error) {
	at, tip := i.progress.IndexedHeight(), i.disk.Tip().Height
	if at+minSkip+windowBlocks > tip || at < i.absence.Load().settled {
		return nil
	}
	inWindow := func(offset int) bool {
		b, failed := i.disk.BlockAt(at + types.Height(offset))
		err = errors.Join(err, failed)
		return err != nil || !i.precedesWindow(b)
	}
	if inWindow(minSkip) {
		return err
	}
	count := sort.Search(int(tip-at), func(k int) bool { return inWindow(k + 1) })
	if err != nil || count == 0 {
		return err
	}
	i.ahead.reset()
	return i.skip(at + types.Height(count))
}

// isFromAbsence reports whether a block was proposed during the node's absence, and has no transaction that it held.
func (i *indexer) isFromAbsence(b *types.Block) bool {
	a := i.absence.Load()
	return b.Height > a.settled && proposedAt(b).Before(a.until)
}

// maySkip reports whether a block is from the node's absence, or is too old for the indexer to wait for its payload.
func (i *indexer) maySkip(b *types.Block) (bool, error) {
	tip, err := i.disk.BlockAt(i.disk.Tip().Height)
	if err != nil {
		return false, err
	}
	return i.stride > 0 || i.isFromAbsence(b) || proposedAt(tip).Sub(proposedAt(b)) > duplicateWindow, nil
}

// isObsolete reports whether a block is past the retention period, and may be skipped without asking for its payload.
// Even a new block can be past a short period, because the chain's L1 block jumps ahead after an Ethereum outage. If
// the node may hold the block's transactions, it therefore asks until an earlier payload has proved unavailable.
func (i *indexer) isObsolete(b *types.Block) (bool, error) {
	if i.stride == 0 && !i.isFromAbsence(b) {
		return false, nil
	}
	return i.disk.Expired(b, i.retain)
}

// checkAttempts returns errSkipped if the indexer should stop waiting for the payload of b.
func (i *indexer) checkAttempts(b *types.Block) error {
	if skip, err := i.maySkip(b); err != nil || !skip || i.failures < maxAttempts {
		return err
	}
	return errSkipped
}

// skipUnavailable skips the block at height h. If the previous payload was unavailable too, peers have probably pruned
// both, so it skips twice as many blocks as the last time.
func (i *indexer) skipUnavailable(h types.Height) error {
	i.ahead.reset()
	i.stride = min(max(2*i.stride, 1), i.disk.Tip().Height-h+1)
	return i.skip(h + i.stride - 1)
}

// skip leaves the blocks up to a height to the gap filler.
func (i *indexer) skip(to types.Height) error {
	if err := i.savePosition(func(at *indexPosition) {
		i.gaps.add(gap{i.progress.IndexedHeight() + 1, to})
		at.height = to
	}); err != nil {
		return err
	}
	i.onSkipped(to)
	i.progress.NoteIndexed(to, 0, 0)
	i.wakeFiller()
	return nil
}

func (i *indexer) wakeFiller() {
	select {
	case i.skipped <- struct{}{}:
	default:
	}
}

// isMissing reports whether a block has a payload that was skipped, and has not been indexed since. For an archive,
// a payload that an earlier setting has deleted is missing too.
func (i *indexer) isMissing(b *types.Block) (bool, error) {
	if b.Header.PayloadSize == 0 || i.gaps.last(b.Height) != b.Height {
		return false, nil
	}
	indexed, err := i.disk.HasIndexed(b.Height)
	if err != nil || !indexed || !i.retain.Archive {
		return !indexed, err
	}
	stored, err := i.disk.HasPayload(b.Slot.Epoch, b.Header.Payload)
	return !stored, err
}
