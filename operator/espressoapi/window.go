package espressoapi

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

func (s *server) windowLimit(*http.Request) (any, error) {
	return struct {
		Limit int `json:"window_limit"`
	}{s.limits.Headers}, nil
}

// window streams the headers with a timestamp in [start, end), followed by the one before them (prev) and the one after
// them (next). next is null if the window was cut at the limit or reaches the latest block.
func (s *server) window(r *http.Request) (any, error) {
	end, err := api.Number(r, "end")
	if err != nil {
		return nil, err
	}
	first, err := s.windowStart(r)
	if err != nil {
		return nil, err
	}
	until, complete := first, false
	for limit := min(s.node.Tip()+1, first+types.Height(s.limits.Headers)); until < limit; until++ {
		b, err := s.node.Block(r.Context(), until)
		if err != nil {
			return nil, err
		}
		if complete = b.Header.TimestampMs/1000 >= end; complete {
			break
		}
	}
	if _, err := s.encodeHeader(r.Context(), first-1, first > 0); err != nil {
		// Fail now if the header before the window cannot be read. It is the first to be pruned, and when the end of
		// the response is written, it may be too late for an error status.
		return nil, err
	}
	suffix := func(ctx context.Context) ([]byte, error) {
		prev, err := s.encodeHeader(ctx, first-1, first > 0)
		if err != nil {
			return nil, err
		}
		next, err := s.encodeHeader(ctx, until, complete)
		return fmt.Appendf(nil, `,"prev":%s,"next":%s}`, prev, next), err
	}
	return &api.Range{From: first, Until: until, Element: withTable(s, s.headerResponse), Prefix: `{"window":`,
		Suffix: suffix}, nil
}

// encodeHeader returns the header at a height as JSON, or null if it does not exist.
func (s *server) encodeHeader(ctx context.Context, h types.Height, exists bool) ([]byte, error) {
	if !exists {
		return []byte("null"), nil
	}
	b, err := s.block(ctx, h)
	if err != nil {
		return nil, err
	}
	return json.Marshal(s.headerOf(b))
}

// windowStart is the block that the path names, or the first one at or after the time {start}.
func (s *server) windowStart(r *http.Request) (types.Height, error) {
	if r.PathValue("start") == "" {
		b, err := s.blockAt(r)
		if err != nil {
			return 0, err
		}
		return b.Height, nil
	}
	start, err := api.Number(r, "start")
	if err != nil {
		return 0, err
	}
	first, err := api.FirstSince(r.Context(), s.node, 1000*min(start, math.MaxUint64/1000))
	if err == nil && first > s.node.Tip() {
		err = api.ErrNotFound
	}
	return first, err
}
