package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"

	"github.com/ethereum/go-ethereum/common/lru"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/api"
)

// cachedDealings is the number of dealings that stay in memory.
const cachedDealings = 8

// maxStoredDealing keeps an epoch's record within the archive's size limit. Only a network of many thousands of
// operators has larger dealings, which are then fetched from upstream nodes on request.
const maxStoredDealing = 5 << 20

// storedEpoch is the archive's record for an epoch. A release that does not know about dealings reads it as a stake
// table.
type storedEpoch struct {
	schema.StakeTable
	Dealing []byte `json:"dealing,omitempty"`
}

func readEpoch(ctx context.Context, from archive.Archive, e types.Epoch) (*storedEpoch, error) {
	raw, err := from.Table(ctx, e)
	if err != nil {
		return nil, err
	}
	stored := &storedEpoch{}
	return stored, json.Unmarshal(raw, stored)
}

func writeEpoch(ctx context.Context, to archive.Archive, e types.Epoch, stored *storedEpoch) error {
	raw, err := json.Marshal(stored)
	if err != nil {
		return err
	}
	return to.PutTable(ctx, e, raw)
}

// dealings provides the result of each epoch's key generation, which readers need to decrypt transactions. A dealing is
// stored and pruned together with its epoch's stake table.
type dealings struct {
	archive archive.Archive
	sources *failover.Group[*source]
	problem atomic.Pointer[string] // describes a dealing that the archive lacks, or is nil
	index   *api.DealingIndex
	cache   *lru.Cache[types.Hash, []byte]
}

func newDealings(v *view) *dealings {
	return &dealings{archive: v.archive, sources: v.sources, index: api.NewDealingIndex(v),
		cache: lru.NewCache[types.Hash, []byte](cachedDealings)}
}

var _ api.DealingStore = (*view)(nil)

// Dealing implements api.DealingStore. It asks the upstream nodes for a dealing that is not stored, which is the case
// until its epoch begins.
func (v *view) Dealing(ctx context.Context, e types.Epoch, hash types.Hash) ([]byte, error) {
	d := v.dealings
	if raw, ok := d.cache.Get(hash); ok {
		return raw, nil
	}
	if stored, err := readEpoch(ctx, d.archive, e); err == nil && types.Keccak(stored.Dealing) == hash {
		d.cache.Add(hash, stored.Dealing)
		return stored.Dealing, nil
	}
	raw, err := d.download(ctx, e, hash)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", api.ErrUnavailable, err)
	}
	return raw, nil
}

// errNoDealing means that every upstream node responds with 404, as releases without encrypted transactions do.
var errNoDealing = errors.New("no upstream node provides the dealing")

// download fetches the dealing with the given hash from any upstream node.
func (d *dealings) download(ctx context.Context, e types.Epoch, hash types.Hash) ([]byte, error) {
	if raw, ok := d.cache.Get(hash); ok {
		return raw, nil
	}
	unknown := true
	raw, err := failover.First(ctx, d.sources, func(ctx context.Context, s *source) ([]byte, error) {
		var got schema.Dealing
		err := s.nodes.Get(ctx, fmt.Sprintf("/v0/node/dealing/%d", e), &got)
		if err == nil && types.Keccak(got.Bytes) != hash {
			err = fmt.Errorf("%s returned a different dealing", s.name)
		}
		unknown = unknown && statusOf(err) == http.StatusNotFound
		return got.Bytes, err
	})
	if unknown {
		return nil, fmt.Errorf("%w of epoch %d", errNoDealing, e)
	}
	if err != nil {
		return nil, fmt.Errorf("download the dealing of epoch %d: %w", e, err)
	}
	d.cache.Add(hash, raw)
	return raw, nil
}

// fetchDealings returns the dealings of the new epochs up to last. After a failure, it leaves the rest to
// backfillDealings, so that new blocks do not wait.
func (f *follower) fetchDealings(ctx context.Context, last types.Epoch,
	entries []archive.Entry) map[types.Epoch][]byte {
	out := map[types.Epoch][]byte{}
	for e := f.tables; e <= last; e++ {
		hash := f.dealingHash(ctx, e, entries)
		if hash.IsZero() {
			continue
		}
		raw, err := f.view.dealings.download(ctx, e, hash)
		if err != nil {
			break
		}
		if len(raw) <= maxStoredDealing {
			out[e] = raw
		}
	}
	return out
}

// dealingHash returns the hash of an epoch's dealing, or zero if no stored block and no entry commits to one.
func (f *follower) dealingHash(ctx context.Context, e types.Epoch, entries []archive.Entry) types.Hash {
	for i := range entries {
		if b := entries[i].Block; b.Slot.Epoch == e-1 && !b.Header.CoinSeed.IsZero() {
			return b.Header.CoinSeed
		}
	}
	if f.view.next() == 0 {
		return types.Hash{}
	}
	hash, _, _ := f.view.dealings.index.Find(ctx, e) // The hash is zero after an error.
	return hash
}
