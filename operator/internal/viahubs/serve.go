package viahubs

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/store"
)

// indexWait is how long a hub waits until it has indexed the newest block of a leaf.
const indexWait = 250 * time.Millisecond

// Handle registers the requests that a hub serves.
func (s *Service) Handle(r p2p.Registrar) {
	r.Handle(protoSubmit, s.serveSubmit)
	r.Handle(protoLocate, s.serveLocate)
}

func (s *Service) serveSubmit(ctx context.Context, from p2p.Caller, body []byte) ([]byte, error) {
	request, err := decodeSubmission(body)
	if err != nil {
		return nil, err
	}
	response := make([]byte, len(request.Txs)) // A node that is not a hub rejects all of them.
	for i, err := range s.cfg.Accept(ctx, from.Operator, request) {
		r, refused := errors.AsType[*mempool.Refusal](err)
		if err == nil || refused && (r.Reason == mempool.Duplicate || r.Reason == mempool.Decided) {
			response[i] = 1
		}
	}
	return response, nil
}

func (s *Service) serveLocate(ctx context.Context, _ p2p.Caller, body []byte) ([]byte, error) {
	q, err := decodeQuery(body)
	if err != nil {
		return nil, err
	}
	short, cancel := context.WithTimeout(ctx, indexWait)
	_ = s.cfg.Chain.Await(short, q.tip) // The response states how far the index reaches.
	cancel()
	l := &locations{heights: make([]types.Height, len(q.hashes))}
	if l.from, l.through = s.cfg.Chain.Indexed(); s.cfg.Pool.IsBlind() {
		l.from = math.MaxUint64 // Otherwise all leaves of a new hub would read the blocks that it is still fetching.
	}
	provable := map[types.Height][]int{}
	for k, hash := range q.hashes {
		at, err := s.cfg.Chain.Transaction(hash)
		if errors.Is(err, store.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		if l.heights[k] = at.Height; q.prove && at.Height <= q.tip {
			provable[at.Height] = append(provable[at.Height], k)
		}
	}
	l.proofs = s.prove(ctx, q.hashes, provable)
	return l.encode(), nil
}
