package availability

import (
	"context"
	"fmt"
	"math/rand/v2"

	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// This file fetches the payloads of lanes and overdue batches (docs/internals/gossip.md). A node only forwards their
// announcement once it has the whole payload, so the sender can serve it.

// maxNeighbors is the number of operators that one call asks for the payload of a lane.
const maxNeighbors = 8

// FetchFromNeighbor stores a payload and this node's share of it, and returns the namespace table that the commitment
// binds. Unless it already has the payload, it asks the operator that announced it. It asks no other, because the size
// is not signed and may be wrong. Concurrent calls for one payload share the download. The error wraps ErrUnavailable
// if the operator does not provide the payload, and invalid input results in a *Refusal.
func (l *Layer) FetchFromNeighbor(ctx context.Context, number types.Epoch, commitment types.Hash, size uint64,
	from types.Address) ([]types.Namespace, error) {
	return l.fetchFrom(ctx, number, commitment, size, l.neighbors(number, from, 0))
}

func (l *Layer) fetchFrom(ctx context.Context, number types.Epoch, commitment types.Hash, size uint64,
	sources []source) ([]types.Namespace, error) {
	e, err := l.epoch(number)
	if err != nil {
		return nil, err
	}
	if size > l.cfg.MaxPayload {
		return nil, reject(fmt.Errorf("%w: %d bytes, this chain allows %d", savoiardi.ErrOversize, size,
			l.cfg.MaxPayload))
	}
	r := hubRetrieval{retrieval: &retrieval{l: l, e: e, key: key{number, commitment}, tier: fromWhole,
		claim: savoiardi.Claim{Commitment: commitment, Size: size}}}
	at := retrievalKey{number, r.claim, gossiped}
	call, mine := l.joinRetrieval(at)
	for ; !mine; call, mine = l.joinRetrieval(at) { // If that download fails, this caller's neighbor gets its turn.
		select {
		case <-call.done:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	defer l.endRetrieval(at, call)
	d, err := l.stored(r.key)
	if err == nil && d == nil {
		d, err = r.storeFromNeighbors(ctx, sources)
	}
	if err != nil {
		return nil, fmt.Errorf("fetch payload %s from a neighbor: %w", commitment.Short(), err)
	}
	if !d.Sound || uint64(len(d.Payload)) != size {
		return nil, reject(fmt.Errorf("%w: payload of %d bytes, want %d", savoiardi.ErrLength, len(d.Payload), size))
	}
	return d.Namespaces, nil
}

// ObtainLane is like Obtain for the block of a lane in an epoch with hubs. It asks the operator first before the other
// neighbors. It ignores the block's namespace table, which a neighbor may have changed, and returns the correct one.
func (l *Layer) ObtainLane(ctx context.Context, b *types.Block, first types.Address) ([]types.Namespace, error) {
	if b.Header.PayloadSize == 0 {
		_, err := l.admit(b)
		return nil, err
	}
	sources := l.neighbors(b.Slot.Epoch, first, maxNeighbors)
	return l.fetchFrom(ctx, b.Slot.Epoch, b.Header.Payload, b.Header.PayloadSize, sources)
}

func (r hubRetrieval) storeFromNeighbors(ctx context.Context, sources []source) (*Data, error) {
	fetch := func(ctx context.Context, from source) (*retrievalResult, error) {
		return r.fetchPayload(ctx, from.index)
	}
	got, err := r.firstOf(ctx, r.ask(sources, fetch))
	if err != nil {
		return nil, err
	}
	return got.data, r.l.storeResult(r.e, r.key, got, gossiped)
}

// neighbors returns the operator first, and adds random connected operators until the list has the given length. It
// only returns members of the epoch.
func (l *Layer) neighbors(number types.Epoch, first types.Address, length int) (list []source) {
	if l.cfg.Topology == nil {
		return nil
	}
	com, open := l.cfg.Topology.Table(number)
	if !open {
		return nil
	}
	if i, member := com.Index(first); member {
		list = append(list, source{number, i})
	}
	peers := l.cfg.Topology.Peers()
	for _, k := range rand.Perm(len(peers)) {
		if i, member := com.Index(peers[k]); member && peers[k] != first && len(list) < length {
			list = append(list, source{number, i})
		}
	}
	return list
}
