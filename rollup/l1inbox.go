package rollup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sort"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
)

var (
	errInboxPending  = errors.New("the L1 blocks of the inbox entries have not been read yet")
	errInboxMismatch = errors.New("the provider returned missing or incorrect inbox entries")
)

// inbox holds the entries of a bridge contract, except those that finalized rollup blocks have consumed.
type inbox struct {
	entries []derive.Entry
	hash    common.Hash // the contract's running hash after all entries
}

// due returns the entries that a block includes.
func (i inbox) due(due derive.Due) []derive.Entry {
	rest := i.entries[sort.Search(len(i.entries), func(n int) bool { return i.entries[n].L1 > due.After }):]
	return slices.Clip(rest[:sort.Search(len(rest), func(n int) bool { return !due.Has(&rest[n]) })])
}

// startingWith returns the inbox without the entries before a number.
func (i inbox) startingWith(entry uint64) inbox {
	if count := sort.Search(len(i.entries), func(n int) bool { return i.entries[n].Number >= entry }); count > 0 {
		i.entries = append([]derive.Entry(nil), i.entries[count:]...) // a copy lets the earlier ones be collected
	}
	return i
}

// Inbox is the rollup's derive.Inbox. It waits until Run has read the L1 blocks in question. If a Node uses e, the
// result can lack entries that its finalized blocks include.
func (e *Ethereum) Inbox(ctx context.Context, due derive.Due) ([]derive.Entry, error) {
	for {
		updated := e.Updated()
		if entries, err := e.inboxOf(e.genesis)(ctx, due); !errors.Is(err, errInboxPending) {
			return slices.Clone(entries), err
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-updated:
		}
	}
}

// inboxOf returns the inbox of the rollup or of a partner. It returns errInboxPending instead of waiting.
func (e *Ethereum) inboxOf(g *Genesis) derive.Inbox {
	if g.Terms.Contract == (common.Address{}) {
		return derive.NoInbox
	}
	return func(_ context.Context, due derive.Due) ([]derive.Entry, error) {
		e.mu.Lock()
		defer e.mu.Unlock()
		if e.final.Number < due.Last || e.final.Seconds < due.Seconds {
			return nil, errInboxPending
		}
		return e.inboxes[g.Terms.Contract].due(due), nil
	}
}

// readEntries returns the new entries of each inbox that has any. They are not verified yet.
func (e *Ethereum) readEntries(ctx context.Context, from uint64,
	to types.L1Ref) (map[common.Address][]storedEntry, error) {
	entries := map[common.Address][]storedEntry{}
	for contract := range e.inboxes {
		posted, err := e.source.entries(ctx, contract, from, to)
		if err != nil {
			return nil, err
		}
		for _, p := range posted {
			seconds, err := e.source.seconds(ctx, p.L1)
			if err != nil {
				return nil, err
			}
			entries[contract] = append(entries[contract], storedEntry{Number: p.Number, L1: p.L1.Number,
				Seconds: seconds, To: p.To, AmountGwei: p.AmountGwei, Transaction: p.Transaction})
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
		want, err := e.source.inboxHash(ctx, contract, at)
		if err != nil {
			return err
		}
		if box.hash != want {
			return fmt.Errorf("%w: the contract's hash at L1 block %d is %s, but the events give %s",
				errInboxMismatch, at.Number, want, box.hash)
		}
	}
	return nil
}
