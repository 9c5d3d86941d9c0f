package availability

import (
	"context"
	"fmt"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// These limit the shares per source that wait in memory for their proposal. A source can only evict its own shares, so
// payloads that are never proposed can neither fill the disk nor displace those of other sources.
const (
	unproposedPerOperator = 2
	unproposedFromRelay   = 16
)

// unproposedShare is a verified share that arrived before its block.
type unproposedShare struct {
	claim savoiardi.Claim
	bytes []byte
}

// unproposedShares holds the shares that arrived before their blocks. The layer's mutex guards it.
type unproposedShares struct {
	shares map[key]unproposedShare
	by     map[source][]key // oldest first
}

// AcceptUnproposed verifies and caches this node's share of a payload that an upcoming leader or the relay sent before
// the proposal. A later call to Accept uses the cached share. Invalid input results in a *Refusal.
func (l *Layer) AcceptUnproposed(ctx context.Context, ep types.Epoch, from types.OperatorIndex, claim savoiardi.Claim,
	share []byte) error {
	e, err := l.epoch(ep)
	if err != nil {
		return err
	}
	if !e.self.Member {
		return ErrNotMember
	}
	if claim.Size > l.cfg.MaxPayload {
		return reject(fmt.Errorf("%w: %d bytes, this chain allows %d", savoiardi.ErrOversize, claim.Size,
			l.cfg.MaxPayload))
	}
	if _, err := l.verifyShare(ctx, e, claim, e.self.Index, share); err != nil {
		return reject(err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	k, by, limit := key{ep, claim.Commitment}, source{ep, from}, unproposedPerOperator
	if from == RelayIndex {
		limit = unproposedFromRelay
	}
	if _, twice := l.unproposed.shares[k]; twice {
		return nil
	}
	list := append(l.unproposed.by[by], k)
	for ; len(list) > limit; list = list[1:] {
		delete(l.unproposed.shares, list[0])
	}
	l.unproposed.by[by] = append([]key(nil), list...)
	l.unproposed.shares[k] = unproposedShare{claim, share}
	return nil
}

// HasMatchingShare reports whether this node has a share or payload that matches the block's commitment, size and
// namespace table. If so, the table was not modified in transit.
func (l *Layer) HasMatchingShare(ctx context.Context, b *types.Block) bool {
	k, claim := key{b.Slot.Epoch, b.Header.Payload}, payload.ClaimOf(&b.Header, b.Namespaces)
	if claim.Empty() || l.unproposedShare(k, claim) != nil {
		return true
	}
	e, err := l.epoch(k.Epoch)
	if err != nil || !e.self.Member {
		return false
	}
	share, err := l.storedShare(k)
	if err != nil {
		return false
	}
	if share == nil {
		d, err := l.stored(k)
		return err == nil && d != nil && d.Sound && uint64(len(d.Payload)) == claim.Size &&
			payload.HashTable(d.Namespaces) == claim.Table
	}
	_, err = l.verifyShare(ctx, e, claim, e.self.Index, share)
	return err == nil
}

// unproposedShare returns the share of a payload that arrived before its proposal. It returns nil unless the share was
// verified for the commitment, size and namespace table in claim.
func (l *Layer) unproposedShare(k key, claim savoiardi.Claim) []byte {
	l.mu.Lock()
	defer l.mu.Unlock()
	if s, ok := l.unproposed.shares[k]; ok && s.claim == claim {
		return s.bytes
	}
	return nil
}

// arrive records that data which a leader sent ahead of its proposal is being processed. Call done when that is
// finished.
func (l *Layer) arrive(k key) (done func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	ch := make(chan struct{})
	l.arriving[k] = ch
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.arriving[k] == ch {
			delete(l.arriving, k)
		}
		close(ch)
	}
}

// awaitArrival waits until the data that a leader sent ahead of its proposal has been processed. It returns false if
// none is being processed, or if ctx ends.
func (l *Layer) awaitArrival(ctx context.Context, k key) bool {
	l.mu.Lock()
	ch := l.arriving[k]
	l.mu.Unlock()
	if ch == nil {
		return false
	}
	select {
	case <-ch:
		return true
	case <-ctx.Done():
		return false
	}
}

// dropUnproposed removes a share from the cache after it has been stored.
func (l *Layer) dropUnproposed(k key) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.unproposed.shares, k)
}

// forgetUnproposed drops an epoch's shares that were never proposed. The caller holds mu.
func (l *Layer) forgetUnproposed(e types.Epoch) {
	for by, list := range l.unproposed.by {
		if by.epoch != e {
			continue
		}
		for _, k := range list {
			delete(l.unproposed.shares, k)
		}
		delete(l.unproposed.by, by)
	}
}
