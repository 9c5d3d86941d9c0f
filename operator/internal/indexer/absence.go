package indexer

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// This file tracks when the node was absent, and which blocks may contain the transactions that it held at that time.
// Heights cannot show this, because the stored tip can be far behind the network. The timestamp of a batch cannot
// either, because it comes from its author. The node therefore reads its own clock and those of its peers, and uses
// whichever makes it index more blocks.

const (
	// SettleBlocks is the number of blocks in which the other operators order the transactions that a node had shared
	// with them when its absence began.
	SettleBlocks = 256
	absencePoll  = time.Second
	// maxClockOffset limits the extra blocks that peers with false clocks can make the node index. It is above the 90
	// seconds by which the handshake lets two clocks differ.
	maxClockOffset = 2 * time.Minute
)

// absence is the latest time in which the node was stopped or had no peer. Only blocks from that time can be skipped
// safely. Any other block may contain a transaction that the node still holds, and would propose again.
type absence struct {
	noted time.Time // The end of the absence on the node's own clock, with its monotonic reading.
	until time.Time // The same moment on the peers' clocks, if that is earlier.
	held  presences // The periods before the absence. It is empty if the node held no transaction at their end.
}

// NoteStart records that the node was absent until now. The argument holds says whether it has pending transactions.
func (i *Indexer) NoteStart(now time.Time, holds bool) (err error) {
	var held presences
	if holds {
		if held, err = loadPresences(i.disk, now); err != nil {
			return err
		}
		last := &held[len(held)-1]
		if last.to, err = i.atLeastTip(last.to); err != nil {
			return err
		}
	}
	i.absence.Store(&absence{noted: now, until: now, held: held})
	return i.savePresences(now, now)
}

// WatchAbsence records when the node has no peer, until ctx ends or the store fails. The function offset returns how
// far the node's clock is ahead of its peers' clocks.
func (i *Indexer) WatchAbsence(ctx context.Context, now func() time.Time, offset func() time.Duration,
	isConnected, holds func() bool) (err error) {
	for wasConnected := false; err == nil && clock.Sleep(ctx, absencePoll) == nil; {
		own, connected, a := now(), isConnected(), *i.absence.Load()
		peers := own.Add(-min(max(offset(), -maxClockOffset), maxClockOffset))
		if wasConnected && !connected {
			if a.held, err = i.presencesUntil(own, peers); err != nil {
				return err
			}
			if !holds() {
				a.held = nil
			}
		}
		if !connected { // No peer has the transactions that the node accepts meanwhile.
			a.noted = own
		}
		a.until = earlier(a.noted, peers.Add(-own.Sub(a.noted)))
		i.absence.Store(&a)
		wasConnected, err = connected, i.savePresences(own, peers)
	}
	return errors.Join(err, ctx.Err())
}

// savePresences stores the periods that a restart must index. It also runs while the node has no peer, because the node
// can get one and crash before the next poll. The write is synced, because a power failure can also lose the tip.
// It is skipped if the stored periods are unchanged, so it happens about once per presenceStep.
func (i *Indexer) savePresences(own, peers time.Time) error {
	list, err := i.presencesUntil(own, peers)
	if err != nil {
		return err
	}
	record := list.encode()
	if stored, err := i.disk.Meta(presencesKey); err == nil && bytes.Equal(stored, record) {
		return nil
	}
	return i.disk.PutMeta(presencesKey, record)
}

// presencesUntil returns the period from the latest absence to the given readings of the node's and the peers' clocks.
// It includes earlier periods until their blocks have been indexed, because the node may hold the same transactions.
func (i *Indexer) presencesUntil(own, peers time.Time) (_ presences, err error) {
	a, next := i.absence.Load(), i.progress.IndexedHeight()+1
	held := slices.DeleteFunc(slices.Clone(a.held), func(p presence) bool { return i.hasSettled(p, next) })
	p := presence{a.until.Add(-DuplicateWindow), later(own, peers)}.checkedAt(own)
	p.to, err = i.atLeastTip(p.to)
	return held.with(p), err
}

// atLeastTip returns t, or the timestamp of the newest decided block if that is later.
func (i *Indexer) atLeastTip(t time.Time) (time.Time, error) {
	tip, err := i.disk.BlockAt(i.disk.Tip().Height)
	if err != nil {
		return t, err
	}
	return later(t, ProposedAt(tip)), nil
}

// hasSettled reports whether the transactions of a presence were all ordered below height h. It returns false if the
// block that would show this cannot be read.
func (i *Indexer) hasSettled(p presence, h types.Height) bool {
	if h <= SettleBlocks {
		return false
	}
	b, err := i.disk.BlockAt(h - SettleBlocks)
	return err == nil && ProposedAt(b).After(p.to)
}

// MayContainHeld reports whether a block may contain a transaction that the node held when its absence began.
func (i *Indexer) MayContainHeld(b *types.Block) bool {
	return slices.ContainsFunc(i.absence.Load().held, func(p presence) bool {
		return !ProposedAt(b).Before(p.from) && !i.hasSettled(p, b.Height)
	})
}
