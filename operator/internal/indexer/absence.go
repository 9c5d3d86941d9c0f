package indexer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/store"
)

// This file tracks when the node was absent, and which blocks may contain the transactions that it held at that time.
// It uses the node's own clock, because the stored tip can be far behind the network, and because the timestamp of a
// batch comes from its author.

const (
	// SettleBlocks is the number of blocks in which the other operators order the transactions that a node had shared
	// with them when its absence began.
	SettleBlocks = 256
	absencePoll  = time.Second
	// presenceKey stores the node's latest presence. It is only written while the stored tip is older than
	// presenceSlack, because the tip otherwise shows when the presence ended.
	presenceKey   = "presence"
	presenceSlack = 2 * time.Second
)

// absence is the latest time in which the node was stopped or had no peer. Only blocks from that time can be skipped
// safely. Any other block may contain a transaction that the node still holds, and would propose again.
type absence struct {
	until time.Time
	held  *presence // The time before the absence, or nil if the node held no transaction at its end.
}

// presence is a period in which the node received transactions. The blocks from that period and the next SettleBlocks
// may contain them. It starts with the duplicate window.
type presence struct{ from, to time.Time }

// checkedAt returns p, unless it lies in the future. The clock was then ahead, so the presence has no known start.
func (p presence) checkedAt(now time.Time) presence {
	if now = now.Round(0); p.from.After(now) || p.to.After(now.Add(DuplicateWindow)) { // Round drops monotonic time.
		return presence{to: now}
	}
	return p
}

// NoteStart records that the node was absent until now. The argument holds says whether it has pending transactions.
func (i *Indexer) NoteStart(now time.Time, holds bool) error {
	if !holds {
		i.absence.Store(&absence{until: now})
		return i.disk.PutMetaUnsynced(presenceKey, presence{now.Add(-DuplicateWindow), now}.encode())
	}
	held, err := i.loadPresence()
	if err != nil {
		return err
	}
	held = held.checkedAt(now)
	held.to, err = i.atLeastTip(held.to)
	i.absence.Store(&absence{until: now, held: &held})
	return err
}

// WatchAbsence records when the node has no peer, until ctx ends or the store fails.
func (i *Indexer) WatchAbsence(ctx context.Context, now func() time.Time, isConnected, holds func() bool) (err error) {
	for wasConnected := false; err == nil && clock.Sleep(ctx, absencePoll) == nil; {
		connected := isConnected()
		switch {
		case connected:
			err = i.notePresent(now())
		case wasConnected:
			err = i.noteDisconnected(now(), holds())
		default: // No peer has the transactions that the node has accepted meanwhile.
			i.absence.Store(&absence{until: now(), held: i.absence.Load().held})
		}
		wasConnected = connected
	}
	return errors.Join(err, ctx.Err())
}

// notePresent stores the current presence if the tip would not show it after a restart.
func (i *Indexer) notePresent(now time.Time) error {
	if tip, err := i.atLeastTip(time.Time{}); err != nil || now.Sub(tip) < presenceSlack {
		return err
	}
	p, err := i.presenceUntil(now)
	if err != nil {
		return err
	}
	return i.disk.PutMeta(presenceKey, p.encode())
}

func (i *Indexer) noteDisconnected(now time.Time, holds bool) error {
	next := &absence{until: now}
	if holds {
		p, err := i.presenceUntil(now)
		if err != nil {
			return err
		}
		next.held = &p
	}
	i.absence.Store(next)
	return nil
}

// presenceUntil returns the presence since the latest absence. It includes the previous one until the blocks of that
// have been indexed, because the node may still hold the same transactions.
func (i *Indexer) presenceUntil(now time.Time) (p presence, err error) {
	a := i.absence.Load()
	p.from = a.until.Add(-DuplicateWindow)
	if a.held != nil && !i.hasSettled(a.held, i.progress.IndexedHeight()+1) {
		p.from = a.held.from
	}
	p = p.checkedAt(now)
	p.to, err = i.atLeastTip(now)
	return p, err
}

// atLeastTip returns t, or the timestamp of the newest decided block if that is later.
func (i *Indexer) atLeastTip(t time.Time) (time.Time, error) {
	tip, err := i.disk.BlockAt(i.disk.Tip().Height)
	if err != nil || ProposedAt(tip).Before(t) {
		return t, err
	}
	return ProposedAt(tip), nil
}

// hasSettled reports whether the transactions of a presence were all ordered below height h. It returns false if the
// block that would show this cannot be read.
func (i *Indexer) hasSettled(p *presence, h types.Height) bool {
	if h <= SettleBlocks {
		return false
	}
	b, err := i.disk.BlockAt(h - SettleBlocks)
	return err == nil && ProposedAt(b).After(p.to)
}

// MayContainHeld reports whether a block may contain a transaction that the node held when its absence began.
func (i *Indexer) MayContainHeld(b *types.Block) bool {
	held := i.absence.Load().held
	return held != nil && !ProposedAt(b).Before(held.from) && !i.hasSettled(held, b.Height)
}

func (p presence) encode() []byte {
	w := types.Writer{}
	w.U64(uint64(p.from.UnixMilli()))
	w.U64(uint64(p.to.UnixMilli()))
	return w.Bytes()
}

// loadPresence returns the stored presence. Version 0.4.0 stored none, so the result then has no start.
func (i *Indexer) loadPresence() (presence, error) {
	raw, err := i.disk.Meta(presenceKey)
	if errors.Is(err, store.ErrNotFound) {
		return presence{}, nil
	}
	r := types.NewReader(raw)
	p := presence{time.UnixMilli(int64(r.U64())), time.UnixMilli(int64(r.U64()))}
	if err := cmp.Or(err, r.Finish()); err != nil {
		return p, fmt.Errorf("read the time of the node's last run: %w", err)
	}
	return p, nil
}
