package aggregator

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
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

// Header requests GET /v0/availability/header/{height}.
func (n Node) Header(ctx context.Context, height types.Height) (*types.Words, error) {
	body, err := n.Get(ctx, fmt.Sprintf("/v0/availability/header/%d", height), operatorapi.MaxCheckpoint)
	if err != nil {
		return nil, err
	}
	var header schema.Header
	if err := json.Unmarshal(body, &header); err != nil {
		return nil, fmt.Errorf("read the response of %s: %w", n.URL, err)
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

// historyOf returns those of the sources that can provide headers and paths.
func historyOf[S any](sources []S) (out []HistorySource) {
	for _, s := range sources {
		switch s := any(s).(type) {
		case HistorySource:
			out = append(out, s)
		case Source:
			out = append(out, finalHeaders{s})
		}
	}
	return out
}

func (a *Aggregator) history() []HistorySource { return historyOf(a.d.Sources) }

// fetchHeader returns the header of the block with this height and hash.
func fetchHeader(ctx context.Context, from []HistorySource, height types.Height, hash types.Hash) (*types.Words,
	error) {
	return firstValid(ctx, from, func(ctx context.Context, s HistorySource) (*types.Words, error) {
		header, err := s.Header(ctx, height)
		if err == nil && (header.Hash() != hash || header.Height != height) {
			err = fmt.Errorf("its block %d is not %s", height, hash)
		}
		return header, err
	})
}

// firstValid sends a request to all sources at once, so that a slow one causes no delay. It returns the first result,
// or all errors if there is none.
func firstValid[T any](ctx context.Context, from []HistorySource,
	request func(context.Context, HistorySource) (T, error)) (none T, err error) {
	if len(from) == 0 {
		return none, errors.New("no source provides block headers")
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	results, errs := make(chan T, len(from)), make([]error, len(from))
	var requests sync.WaitGroup
	for i, s := range from {
		requests.Go(func() {
			result, err := request(ctx, s)
			if err != nil {
				errs[i] = fmt.Errorf("%s: %w", s, err)
				return
			}
			results <- result
			cancel()
		})
	}
	requests.Wait()
	if len(results) == 0 {
		return none, errors.Join(errs...)
	}
	return <-results, nil
}
