package indexer

import (
	"errors"
	"math"
	"sort"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// This file decides which blocks the indexer leaves for later (docs/operators/syncing.md, "Catching up").

const (
	// DuplicateWindow is how long before the end of its absence a node starts to index, before it proposes
	// transactions.
	DuplicateWindow = time.Minute
	// WindowBlocks is the least number of blocks in that window, because the chain may have been halted.
	WindowBlocks = 256
	// MinSkip is the least number of blocks for which the indexer abandons the retrievals that it has started.
	MinSkip = 64
	// maxAttempts is the number of consecutive failed retrievals after which the indexer skips old payloads. An attempt
	// only counts if the chain has grown since the previous one, which shows that peers are reachable.
	maxAttempts = 4
)

// ProposedAt returns the timestamp of a block.
func ProposedAt(b *types.Block) time.Time { return time.UnixMilli(int64(b.Header.TimestampMs)) }

// precedesWindow reports whether a block is older than the duplicate window. The window includes the last minute of the
// stored chain, because the node may not have compared its clock with those of its peers yet. It returns false if the
// tip cannot be read.
func (i *Indexer) precedesWindow(b *types.Block) bool {
	tip, err := i.disk.BlockAt(i.disk.Tip().Height)
	return err == nil && b.Height+WindowBlocks <= tip.Height &&
		ProposedAt(b).Before(earlier(i.absence.Load().until, ProposedAt(tip)).Add(-DuplicateWindow))
}

// skipToWindow skips the decided blocks that are older than the duplicate window. It stops at the first block that may
// contain a transaction that the node holds.
func (i *Indexer) skipToWindow() error {
	at, tip := i.progress.IndexedHeight(), i.disk.Tip().Height
	if at+MinSkip+WindowBlocks > tip {
		return nil
	}
	next, err := i.disk.BlockAt(at + 1)
	if err != nil || i.MayContainHeld(next) {
		return err
	}
	held := i.absence.Load().held
	inWindow := func(offset int) bool {
		b, failed := i.disk.BlockAt(at + types.Height(offset))
		err = errors.Join(err, failed)
		return err != nil || !i.precedesWindow(b) || held.startsBetween(next, b)
	}
	if inWindow(MinSkip) {
		return err
	}
	count := sort.Search(int(tip-at), func(k int) bool { return inWindow(k + 1) })
	if err != nil || count == 0 {
		return err
	}
	i.ahead.reset()
	return i.skip(at + types.Height(count))
}

// StaysCompleteFrom is like CompleteFrom, but returns the highest height while the indexer may still skip blocks from
// the node's absence.
func (i *Indexer) StaysCompleteFrom() types.Height {
	b, err := i.disk.BlockAt(i.progress.IndexedHeight())
	if err != nil || ProposedAt(b).Before(i.absence.Load().until.Add(-DuplicateWindow)) {
		return math.MaxUint64
	}
	return i.CompleteFrom()
}

// isFromAbsence reports whether a block was proposed during the node's absence, and has no transaction that it held.
func (i *Indexer) isFromAbsence(b *types.Block) bool {
	return ProposedAt(b).Before(i.absence.Load().until) && !i.MayContainHeld(b)
}

// maySkip reports whether a block is from the node's absence, or is too old for the indexer to wait for its payload.
func (i *Indexer) maySkip(b *types.Block) (bool, error) {
	tip, err := i.disk.BlockAt(i.disk.Tip().Height)
	if err != nil {
		return false, err
	}
	return i.stride > 0 || i.isFromAbsence(b) || ProposedAt(tip).Sub(ProposedAt(b)) > DuplicateWindow, nil
}

// isObsolete reports whether a block is past the retention period, and may be skipped without asking for its payload.
// Even a new block can be past a short period, because the chain's L1 block jumps ahead after an Ethereum outage. If
// the node may hold the block's transactions, it therefore asks until an earlier payload has proved unavailable.
func (i *Indexer) isObsolete(b *types.Block) (bool, error) {
	if i.stride == 0 && !i.isFromAbsence(b) {
		return false, nil
	}
	return i.disk.Expired(b, i.retain)
}

// checkAttempts returns errSkipped if the indexer should stop waiting for the payload of b.
func (i *Indexer) checkAttempts(b *types.Block) error {
	if skip, err := i.maySkip(b); err != nil || !skip || i.failures < maxAttempts {
		return err
	}
	return errSkipped
}

// skipUnavailable skips the block at height h. If the previous payload was unavailable too, peers have probably pruned
// both, so it skips twice as many blocks as the last time.
func (i *Indexer) skipUnavailable(h types.Height) error {
	i.ahead.reset()
	i.stride = min(max(2*i.stride, 1), i.disk.Tip().Height-h+1)
	return i.skip(h + i.stride - 1)
}

// skip leaves the blocks up to a height to the gap filler.
func (i *Indexer) skip(to types.Height) error {
	if err := i.savePosition(func(at *indexPosition) {
		i.gaps.Add(Gap{i.progress.IndexedHeight() + 1, to})
		at.height = to
	}); err != nil {
		return err
	}
	i.OnSkipped(to)
	i.progress.NoteIndexed(to, 0, 0)
	i.wakeFiller()
	return nil
}

// Gaps returns the heights that were skipped. The caller must not change them.
func (i *Indexer) Gaps() *GapSet { return i.gaps }

// Reindex passes the heights of g to the gap filler, except for those that the indexer has not reached.
func (i *Indexer) Reindex(g Gap) error {
	err := i.savePosition(func(at *indexPosition) {
		if g.To = min(g.To, at.height); g.From <= g.To {
			i.gaps.cover(g)
		}
	})
	i.wakeFiller()
	return err
}

func (i *Indexer) wakeFiller() {
	select {
	case i.skipped <- struct{}{}:
	default:
	}
}

// IsMissing reports whether a block has a payload that was skipped, and has not been indexed since. For an archive,
// a payload that an earlier setting has deleted is missing too. One that a leaf omits is not.
func (i *Indexer) IsMissing(b *types.Block) (bool, error) {
	missing, err := i.isUnindexed(b)
	return missing && !i.omits(b), err
}

func (i *Indexer) isUnindexed(b *types.Block) (bool, error) {
	if b.Header.PayloadSize == 0 || i.gaps.Last(b.Height) != b.Height {
		return false, nil
	}
	indexed, err := i.disk.HasIndexed(b.Height)
	if err != nil || !indexed || !i.retain.Archive {
		return !indexed, err
	}
	stored, err := i.disk.HasPayload(b.Slot.Epoch, b.Header.Payload)
	return !stored, err
}
