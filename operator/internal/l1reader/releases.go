package l1reader

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
	"github.com/espresso-avs/espresso/operator/store"
)

// ReleaseSource reads the notices in which the AVS admin announces software releases on L1. If a Chain does
// not implement it, the node receives no notices, but still follows the protocol changes that the chain decides.
type ReleaseSource interface {
	Releases(ctx context.Context, from, to uint64) ([]registry.Release, error)
}

const (
	// releaseLookBack is how many L1 blocks before its first start a node searches for release announcements: one week.
	releaseLookBack = 50_400
	// firstReleaseRetry is how many L1 blocks pass before a failed read of release announcements is first retried.
	firstReleaseRetry = 32
	// maxReleaseRetry is the longest backoff before a failed read of release announcements is retried, in L1 blocks:
	// one day.
	maxReleaseRetry = 7_200
	// releasesKey is the key of releaseNotes in the store.
	releasesKey = "releases"
)

// releaseNotes is the stored state of Releases.
type releaseNotes struct {
	Next     uint64            `json:"next"` // the L1 block to continue from
	Newest   *registry.Release `json:"newest,omitempty"`
	Protocol *registry.Release `json:"protocol,omitempty"` // the newest notice that names a protocol
	Unread   *blockRange       `json:"unread,omitempty"`   // covers all blocks before Next that could not be read
	// Checked is false if version 0.2.0 stored this state. That version trusted empty responses from L1 providers, and
	// did not store Protocol.
	Checked bool `json:"checked"`
}

// blockRange is a range of L1 blocks, including both ends.
type blockRange struct {
	From uint64 `json:"from"`
	To   uint64 `json:"to"`
}

// Releases follows the announcements of software releases on finalized L1.
type Releases struct {
	source   ReleaseSource
	disk     *store.Store
	announce func(registry.Release)
	heads    chan types.L1Ref
	log      zerolog.Logger

	// retryAt is the L1 block at which the blocks that could not be read (releaseNotes.Unread) are next retried.
	retryAt uint64
	// retries counts the failed attempts to read the blocks in releaseNotes.Unread.
	retries int
}

// NewReleases returns a watcher that passes each new notice to announce.
func NewReleases(l1 Chain, disk *store.Store,
	announce func(registry.Release), log zerolog.Logger) *Releases {
	source, _ := l1.(ReleaseSource)
	return &Releases{source: source, disk: disk, announce: announce, heads: make(chan types.L1Ref, 1), log: log}
}

// NoteFinalized queues a new finalized block without blocking. It replaces any block that is still queued.
func (w *Releases) NoteFinalized(ref types.L1Ref) {
	select {
	case <-w.heads:
	default:
	}
	select {
	case w.heads <- ref:
	default:
	}
}

// Run reads new notices whenever L1 finalizes a block, until ctx ends.
func (w *Releases) Run(ctx context.Context) error {
	if w.source == nil {
		return nil
	}
	notes, err := w.storedNotes()
	if err != nil {
		return err
	}
	if notes.Protocol != nil && *notes.Protocol != *notes.Newest {
		w.announce(*notes.Protocol)
	}
	if notes.Newest != nil {
		w.announce(*notes.Newest)
	}
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case head := <-w.heads:
			if err := w.readReleases(ctx, notes, head.Number); err != nil {
				return err
			}
		}
	}
}

// readReleases reads the release announcements up to a finalized block. If the providers lack older logs, it still
// reads the newer ones, logs a warning, and retries the rest with backoff. It only returns an error if the store fails.
func (w *Releases) readReleases(ctx context.Context, notes *releaseNotes, to uint64) error {
	if !notes.Checked {
		start := cmp.Or(notes.Next, to)
		notes.Next, notes.Checked = start-min(start, releaseLookBack), true
		if notes.Newest != nil {
			notes.record(*notes.Newest)
		}
	}
	if notes.Next > to {
		return nil
	}
	if unread := notes.Unread; unread != nil && to >= w.retryAt {
		notes.Unread = w.readRange(ctx, notes, *unread)
		// The delay is measured in L1 blocks.
		w.retryAt = to + uint64(backoff.Delay(firstReleaseRetry, maxReleaseRetry, w.retries))
		w.retries++
	}
	if unread := w.readRange(ctx, notes, blockRange{notes.Next, to}); unread != nil {
		if notes.Unread != nil {
			unread.From = notes.Unread.From
		}
		notes.Unread, w.retryAt, w.retries = unread, 0, 0
	}
	if notes.Unread != nil && notes.Protocol != nil && notes.Protocol.L1Block > notes.Unread.To {
		notes.Unread = nil // a newer protocol announcement supersedes any notice in the unread range
	}
	notes.Next = to + 1
	raw, err := json.Marshal(notes)
	if err != nil {
		return fmt.Errorf("encode release notices: %w", err)
	}
	return w.disk.PutMetaUnsynced(releasesKey, raw) // after a crash, the range is read again
}

// readRange records and reports the release announcements in a range of L1 blocks. It returns the part that could not
// be read, or nil.
func (w *Releases) readRange(ctx context.Context, notes *releaseNotes, blocks blockRange) *blockRange {
	found, first, err := ethlogs.Newest(ctx, blocks.From, blocks.To, func(from, to uint64) ([]registry.Release, error) {
		return w.source.Releases(ctx, from, to)
	})
	for _, r := range found {
		if notes.record(r) {
			w.announce(r)
		}
	}
	if err == nil {
		return nil
	}
	if ctx.Err() == nil {
		w.log.Warn().Err(err).Uint64("from", blocks.From).Uint64("to", first-1).
			Msg("cannot read release notices in these L1 blocks, so this node may miss a protocol upgrade; " +
				"use Ethereum endpoints that have their logs")
	}
	return &blockRange{blocks.From, first - 1}
}

// record keeps a release announcement, and returns true, unless it is already known or superseded.
func (n *releaseNotes) record(r registry.Release) (kept bool) {
	replaces := func(known *registry.Release) bool { return known == nil || known.L1Block <= r.L1Block && *known != r }
	if replaces(n.Newest) {
		n.Newest, kept = &r, true
	}
	if r.Protocol != 0 && replaces(n.Protocol) {
		n.Protocol, kept = &r, true
	}
	return kept
}

func (w *Releases) storedNotes() (*releaseNotes, error) {
	notes := new(releaseNotes)
	raw, err := w.disk.Meta(releasesKey)
	if errors.Is(err, store.ErrNotFound) {
		return notes, nil
	}
	if err == nil {
		err = json.Unmarshal(raw, notes)
	}
	if err != nil {
		return nil, fmt.Errorf("load stored release notices: %w", err)
	}
	return notes, nil
}
