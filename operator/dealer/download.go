package dealer

import (
	"context"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/types"
)

// download fetches one dealing in the background, from one peer at a time.
type download struct {
	d          *Dealer
	id         types.Hash
	matches    func(hash types.Hash) bool
	began      time.Time
	minTimeout time.Duration
	skipped    map[types.Address]time.Time // The time until which each peer that has failed is not asked.
}

// newDownload prepares the download of a dealing for n operators.
func (d *Dealer) newDownload(id types.Hash, n int, matches func(hash types.Hash) bool) *download {
	return &download{d: d, id: id, matches: matches, began: time.Now(),
		minTimeout: max(2*d.cfg.Every, d.spreadTime(n)/16), skipped: map[types.Address]time.Time{}}
}

// try requests the dealing from a random one of the peers, and returns nil if that fails. The timeout is the age of the
// download, and a peer that fails is skipped for that long. A slow link therefore gets enough time eventually.
func (f *download) try(ctx context.Context, peers []types.Address) []byte {
	for _, from := range shuffled(peers) {
		if time.Now().Before(f.skipped[from]) {
			continue
		}
		timeout := max(f.minTimeout, time.Since(f.began))
		inner, cancel := context.WithTimeout(ctx, timeout)
		raw, err := f.d.cfg.Hubs.Download(inner, from, f.id)
		cancel()
		if err == nil && len(raw) == 0 {
			return nil
		}
		if err == nil && f.matches(types.Keccak(raw)) {
			return raw
		}
		if f.skipped[from] = time.Now().Add(timeout); err == nil {
			f.d.cfg.Network.Cut(from, fmt.Errorf("%w: it is not the requested one", coin.ErrDealing))
		}
		return nil
	}
	return nil
}

// servedDealing is a result of ServeDownload.
type servedDealing struct {
	id  types.Hash
	raw []byte
}

// ServeDownload returns the stored dealing with the given hash or ID of an offer, or nil if there is none. The caller
// must not modify it, because all of a hub's leaves get the same copy.
func (d *Dealer) ServeDownload(id types.Hash) ([]byte, error) {
	if last := d.served.Load(); last != nil && last.id == id {
		return last.raw, nil
	}
	raw, err := d.cfg.Store.Get(id)
	if len(raw) == len(id) {
		raw, err = d.cfg.Store.Get(types.Hash(raw))
	}
	if raw != nil {
		d.served.Store(&servedDealing{id, raw})
	}
	return raw, err
}
