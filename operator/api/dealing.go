package api

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"

	"github.com/ethereum/go-ethereum/common/lru"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// DealingStore is an optional interface for a Node that serves dealings, the results of the key generation for each
// epoch. Clients need them to encrypt and decrypt transactions.
type DealingStore interface {
	// Dealing returns the encoded dealing of an epoch, given its hash from a final header. It returns ErrNotFound or
	// ErrUnavailable if the node cannot provide it.
	Dealing(ctx context.Context, epoch types.Epoch, hash types.Hash) ([]byte, error)
}

// firstDealtEpoch is the first epoch that can have a dealing.
const firstDealtEpoch = 2

// DealingIndex finds the blocks that commit to dealings. It remembers its progress, so that repeated requests do not
// read an epoch's headers again. It is safe for concurrent use.
type DealingIndex struct {
	node     Node
	searches *lru.Cache[types.Epoch, dealingSearch]
}

// dealingSearch is the state of the search for one epoch's dealing.
type dealingSearch struct {
	next  types.Height // The first height that has not been ruled out.
	found types.Hash   // If it is not zero, the block at next commits to it.
}

// NewDealingIndex returns an index of the node's blocks.
func NewDealingIndex(node Node) *DealingIndex {
	return &DealingIndex{node: node, searches: lru.NewCache[types.Epoch, dealingSearch](4096)}
}

// Find returns the hash of an epoch's dealing, and the height of the block in the previous epoch that commits to it.
// Both are zero if the epoch has no dealing. The error is ErrNotFound if a later block can still commit to one.
func (x *DealingIndex) Find(ctx context.Context, e types.Epoch) (types.Hash, types.Height, error) {
	params, tip := x.node.Status().Params, x.node.Tip()
	if e < firstDealtEpoch || params.EpochBlocks == 0 {
		return types.Hash{}, 0, nil
	}
	if e-1 > params.EpochOf(tip) {
		return types.Hash{}, 0, ErrNotFound
	}
	search, _ := x.searches.Get(e)
	defer func() { x.searches.Add(e, search) }()
	search.next = max(search.next, params.First(e-1))
	var pruned error
	for search.found.IsZero() && search.next <= min(tip, params.Last(e-1)) {
		b, err := x.node.Block(ctx, search.next)
		var before *BeforeFirstError
		switch err = errors.Join(err, ctx.Err()); {
		case errors.As(err, &before) && before.First > search.next: // The retained part of the epoch may contain it.
			pruned, search.next = err, before.First
		case err != nil:
			return types.Hash{}, 0, err
		case b.Header.CoinSeed.IsZero():
			search.next++
		default:
			search.found = b.Header.CoinSeed
		}
	}
	switch {
	case !search.found.IsZero():
		return search.found, search.next, nil
	case pruned != nil:
		search.next = 0
		return types.Hash{}, 0, pruned
	case search.next <= params.Last(e-1):
		return types.Hash{}, 0, ErrNotFound
	default:
		return types.Hash{}, 0, nil
	}
}

func (s *Server) dealing(r *http.Request) (any, error) {
	epoch, err := number(r, "epoch")
	if err != nil {
		return nil, err
	}
	return s.dealingOf(r.Context(), types.Epoch(min(epoch, math.MaxInt64)))
}

func (s *Server) dealingOf(ctx context.Context, e types.Epoch) (*schema.Dealing, error) {
	hash, height, err := s.dealings.Find(ctx, e)
	if errors.Is(err, ErrNotFound) && s.hasHubsAt(ctx, s.node.Tip()) {
		return nil, notFound("Submit transactions without encryption.",
			"the dealing of epoch %d is not final, and %s", e, noKeyWithHubs)
	}
	if errors.Is(err, ErrNotFound) {
		return nil, notFound("The operators generate it during the previous epoch. Retry later.",
			"the dealing of epoch %d is not final yet", e)
	}
	if err != nil {
		return nil, err
	}
	out := &schema.Dealing{Epoch: e, Height: uint64(height), Bytes: []byte{}}
	if hash.IsZero() { // This is not an error, because readers need the response to drop the epoch's ciphertexts.
		params := s.node.Status().Params
		if s.hasHubsAt(ctx, params.First(e)) || e > 0 && s.hasHubsAt(ctx, params.Last(e-1)) {
			out.Reason = noKeyWithHubs
		}
		return out, nil
	}
	store, ok := s.node.(DealingStore)
	if !ok {
		return nil, fmt.Errorf("%w: this node stores no dealings", ErrPruned)
	}
	out.Bytes, err = store.Dealing(ctx, e, hash)
	return out, err
}

const noKeyWithHubs = "a network with hubs generates no encryption keys"

// hasHubsAt reports whether the node has the block at height h, and that block is in an epoch with hubs.
func (s *Server) hasHubsAt(ctx context.Context, h types.Height) bool {
	b, err := s.node.Block(ctx, h)
	return err == nil && b.WithHubs()
}

// Overloaded returns the 503 error for a request that the node rejects because of a backlog.
func Overloaded(hint, format string, args ...any) error {
	return later(http.StatusServiceUnavailable, schema.ReasonUnavailable, hint, 2, format, args...)
}
