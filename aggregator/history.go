package aggregator

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/failover"
)

// HistorySource provides the headers of final blocks, and the proofs that link them. It is not trusted. To resume a
// strict light client, at least one Endorser must implement it.
type HistorySource interface {
	// Header returns the header of the final block at a height, which may be 0.
	Header(ctx context.Context, height types.Height) (*types.Words, error)
	// Path is the same as Source.Path.
	Path(ctx context.Context, height, anchor types.Height) ([]types.Hash, error)
	String() string
}

var _ HistorySource = Node{}

// Header requests GET /v0/availability/header/{height}.
func (n Node) Header(ctx context.Context, height types.Height) (*types.Words, error) {
	body, err := n.Get(ctx, fmt.Sprintf("/v0/availability/header/%d", height), operatorapi.MaxCheckpoint)
	if err != nil {
		return nil, err
	}
	var header schema.Header
	if err := json.Unmarshal(body, &header); err != nil {
		return nil, fmt.Errorf("read the response of %s: %w", n, err)
	}
	words := header.Words()
	return &words, nil
}

// finalHeaders turns any Source into a HistorySource.
type finalHeaders struct{ Source }

// Header takes the header from the block's finality proof.
func (s finalHeaders) Header(ctx context.Context, height types.Height) (*types.Words, error) {
	p, err := s.Final(ctx, height)
	if err != nil {
		return nil, err
	}
	return &p.Block, nil
}

// fetchHeader returns the header of the block with this height and hash.
func fetchHeader[S any](ctx context.Context, from *failover.Group[S], height types.Height,
	hash types.Hash) (*types.Words, error) {
	return readHistory(ctx, from, func(ctx context.Context, s HistorySource) (*types.Words, error) {
		header, err := s.Header(ctx, height)
		if err == nil && (header.Hash() != hash || header.Height != height) {
			err = fmt.Errorf("its block %d is not %s", height, hash)
		}
		return header, err
	})
}

// readHistory is failover.First for those of the sources that can provide headers and paths.
func readHistory[S, R any](ctx context.Context, from *failover.Group[S],
	request failover.Request[HistorySource, R]) (R, error) {
	return failover.First(ctx, from, func(ctx context.Context, s S) (none R, err error) {
		switch s := any(s).(type) {
		case HistorySource:
			return request(ctx, s)
		case Source:
			return request(ctx, finalHeaders{s})
		default:
			return none, errors.New("the source provides no block headers")
		}
	})
}
