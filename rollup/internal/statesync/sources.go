package statesync

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/internal/httpx"
)

const (
	requestTimeout = 2 * time.Minute
	// maxResponse is the size limit of a response. It is enough for the largest block and its receipts.
	maxResponse = 32 << 20
	// maxRounds is how often each source is tried for one request.
	maxRounds = 8
	// skipRequests is the number of requests after which sources that failed get their turn again.
	skipRequests = 256
)

// Sources are the nodes that a download uses. They take turns, so that one slow source cannot hold up every request.
// Sources is not safe for concurrent use.
type Sources struct {
	group    *failover.Group[string]
	members  map[string]*failover.Member[string] // by URL
	retry    time.Duration
	log      zerolog.Logger
	requests int
}

// NewSources returns sources for JSON-RPC URLs. If all of them fail, a request is repeated after retry, which doubles
// each time.
func NewSources(urls []string, retry time.Duration, log zerolog.Logger) *Sources {
	group := failover.Of(failover.Options{Timeout: requestTimeout}, urls, httpx.Redact)
	s := &Sources{group: group, members: map[string]*failover.Member[string]{}, retry: retry, log: log}
	for _, m := range group.Ordered() {
		s.members[m.Endpoint] = m
	}
	return s
}

// endTurn moves a source to the end of the queue. If it has failed, it stays behind the working ones for a while.
func (s *Sources) endTurn(url string, failed bool) {
	if s.requests++; s.requests%skipRequests == 0 {
		for _, m := range s.members {
			s.group.SetBehind(m, false)
		}
	}
	s.group.Failed(s.members[url])
	s.group.SetBehind(s.members[url], failed)
}

// fetch calls a method until a source returns a list that is not empty and that verify accepts.
func fetch[T any](ctx context.Context, s *Sources, verify func([]T) error, method string, params ...any) error {
	request := func(attempt context.Context, url string) ([]T, error) {
		items, err := post[T](attempt, url, method, params)
		if err == nil {
			err = verify(items)
		}
		if s.endTurn(url, err != nil); err != nil && ctx.Err() == nil {
			s.log.Warn().Err(err).Str("source", httpx.Redact(url)).Str("method", method).
				Msg("state sync request failed")
		}
		return items, err
	}
	for round := 0; ; round++ {
		_, err := failover.First(ctx, s.group, request)
		if err == nil || ctx.Err() != nil {
			return ctx.Err()
		}
		if round+1 == maxRounds {
			return fmt.Errorf("no source returned a valid response to %s: %w", method, err)
		}
		if err := clock.Sleep(ctx, s.retry<<round); err != nil {
			return err
		}
	}
}

// post makes one call. Unlike go-ethereum's client, it limits the size of the response.
func post[T any](ctx context.Context, address, method string, params []any) ([]T, error) {
	body, err := json.Marshal(map[string]any{"jsonrpc": "2.0", "id": 1, "method": method, "params": params})
	if err != nil {
		return nil, err
	}
	request := httpx.Request{Method: http.MethodPost, URL: address, JSON: body}
	response, err := httpx.Fetch(ctx, nil, request, maxResponse)
	if err != nil {
		return nil, httpx.Cause(err)
	}
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("HTTP status %d", response.StatusCode)
	}
	var out struct {
		Result boundedList[T]
		Error  *struct{ Message string }
	}
	switch err := json.Unmarshal(response.Body, &out); {
	case err != nil:
		return nil, fmt.Errorf("invalid response: %w", err)
	case out.Error != nil:
		return nil, fmt.Errorf("the source returned the error %.200q", httpx.Scrub(out.Error.Message, address))
	case len(out.Result) == 0:
		return nil, errors.New("empty response")
	}
	return out.Result, nil
}

// boundedList is a JSON array of at most maxItems elements.
type boundedList[T any] []T

// UnmarshalJSON checks the length before it allocates each element.
func (l *boundedList[T]) UnmarshalJSON(raw []byte) error {
	decoder := json.NewDecoder(bytes.NewReader(raw))
	if _, err := decoder.Token(); err != nil {
		return err
	}
	for decoder.More() {
		if len(*l) == maxItems {
			return fmt.Errorf("more than %d items", maxItems)
		}
		var item T
		if err := decoder.Decode(&item); err != nil {
			return err
		}
		*l = append(*l, item)
	}
	return nil
}
