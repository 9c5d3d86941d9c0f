package statesync

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/ethrpc"
	"github.com/espresso-avs/espresso/internal/clock"
)

const (
	requestTimeout = 2 * time.Minute
	// maxResponse is the size limit of a response. It is enough for the largest block and its receipts.
	maxResponse = 32 << 20
	// maxRounds is how often each source is tried for one request.
	maxRounds = 8
	// skipRequests is the number of requests for which a source is tried last after it has failed.
	skipRequests = 256
)

// Sources are the nodes that a download uses. They take turns, so that one slow source cannot hold up every request.
// Sources is not safe for concurrent use.
type Sources struct {
	urls     []string
	retry    time.Duration
	log      zerolog.Logger
	requests int
	skipTo   []int // for each source, the request number until which it is tried last
}

// NewSources returns sources for JSON-RPC URLs. If all of them fail, a request is repeated after retry, which doubles
// each time.
func NewSources(urls []string, retry time.Duration, log zerolog.Logger) *Sources {
	return &Sources{urls: urls, retry: retry, log: log, skipTo: make([]int, len(urls))}
}

// order returns the indexes of the sources in the order in which the next request tries them.
func (s *Sources) order() []int {
	s.requests++
	var working, failed []int
	for i := range s.urls {
		if at := (s.requests + i) % len(s.urls); s.requests < s.skipTo[at] {
			failed = append(failed, at)
		} else {
			working = append(working, at)
		}
	}
	return append(working, failed...)
}

// fetch calls a method until a source returns a list that is not empty and that verify accepts.
func fetch[T any](ctx context.Context, s *Sources, verify func([]T) error, method string, params ...any) error {
	for round := 0; ; round++ {
		var failures []error
		for _, i := range s.order() {
			items, err := post[T](ctx, s.urls[i], method, params)
			if err == nil {
				err = verify(items)
			}
			if err == nil || ctx.Err() != nil {
				return ctx.Err()
			}
			s.skipTo[i] = s.requests + skipRequests
			err = fmt.Errorf("%s: %w", ethrpc.Redact(s.urls[i]), err)
			s.log.Warn().Err(err).Str("method", method).Msg("state sync request failed")
			failures = append(failures, err)
		}
		if round+1 == maxRounds {
			return fmt.Errorf("no source returned a valid response to %s: %w", method, errors.Join(failures...))
		}
		if err := clock.Sleep(ctx, s.retry<<round); err != nil {
			return err
		}
	}
}

// post makes one call. Unlike go-ethereum's client, it limits the size of the response.
func post[T any](ctx context.Context, address, method string, params []any) ([]T, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	body, err := json.Marshal(map[string]any{"jsonrpc": "2.0", "id": 1, "method": method, "params": params})
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(body))
	if err != nil {
		return nil, withoutURL(err)
	}
	request.Header.Set("Content-Type", "application/json")
	// A source is not trusted, so it must not redirect requests to other servers.
	client := http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	response, err := client.Do(request)
	if err != nil {
		return nil, withoutURL(err)
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("HTTP status %d", response.StatusCode)
	}
	var out struct {
		Result boundedList[T]
		Error  *struct{ Message string }
	}
	switch err := json.NewDecoder(io.LimitReader(response.Body, maxResponse)).Decode(&out); {
	case err != nil:
		return nil, fmt.Errorf("invalid or oversized response: %w", err)
	case out.Error != nil:
		return nil, fmt.Errorf("the source returned the error %.200q", out.Error.Message)
	case len(out.Result) == 0:
		return nil, errors.New("empty response")
	}
	return out.Result, nil
}

// withoutURL removes the URL from an error, because it may contain a key.
func withoutURL(err error) error {
	if failed := new(url.Error); errors.As(err, &failed) {
		return failed.Err
	}
	return err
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
