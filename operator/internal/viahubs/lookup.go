package viahubs

import (
	"context"
	"slices"
	"sync"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/store"
)

// Find returns the location of a transaction that is not in this node's index. It requests the height from a leaf's
// hubs, and reads that block. It returns store.ErrNotFound if none names a block that contains the transaction. That
// proves nothing, because hubs only index some of the blocks.
func (s *Service) Find(ctx context.Context, tx types.Hash) (store.Location, error) {
	_, tip := s.cfg.Chain.Indexed()
	var heights []types.Height
	if h, ok := s.final.Get(tx); ok {
		heights = append(heights, h)
	} else if _, leaf, hubs := s.cfg.Hubs(); leaf && s.lookups.AllowN(s.cfg.Now(), 1) {
		for _, l := range s.locateAll(ctx, hubs, &query{false, tip, []types.Hash{tx}}) {
			heights = append(heights, l.heights[0])
		}
	}
	failure := store.ErrNotFound
	for _, h := range slices.Compact(slices.Sorted(slices.Values(heights))) {
		if h == 0 || h > tip {
			continue
		}
		_, data, err := s.read(ctx, h)
		if err != nil {
			failure = err
		} else if at, ok := locationIn(data, tx); ok {
			at.Height = h
			return at, nil
		}
	}
	return store.Location{}, failure
}

// locationIn returns the namespace and the index of a transaction in a payload.
func locationIn(data *availability.Data, hash types.Hash) (at store.Location, found bool) {
	if !data.Sound {
		return at, false
	}
	position, n := slices.Index(data.Transactions(), hash), 0
	for tx := range payload.All(data.Payload, data.Namespaces) {
		if n > 0 && tx.Namespace == at.Namespace {
			at.Index++
		} else {
			at = store.Location{Namespace: tx.Namespace}
		}
		if n >= position {
			break
		}
		n++
	}
	return at, position >= 0
}

func (s *Service) locate(ctx context.Context, hub types.Address, q *query) (*locations, error) {
	response, err := s.request(ctx, hub, protoLocate, q.encode())
	if err != nil {
		return nil, err
	}
	return decodeLocations(response, len(q.hashes))
}

// locateAll sends a query to several hubs at once, and returns the responses that arrive within objectionTimeout.
func (s *Service) locateAll(ctx context.Context, hubs []types.Address, q *query) []*locations {
	ctx, cancel := context.WithTimeout(ctx, objectionTimeout)
	defer cancel()
	out := make([]*locations, len(hubs))
	var requests sync.WaitGroup
	for i, hub := range hubs {
		requests.Go(func() {
			if l, err := s.locate(ctx, hub, q); err == nil {
				out[i] = l
			}
		})
	}
	requests.Wait()
	return slices.DeleteFunc(out, func(l *locations) bool { return l == nil })
}
