package node

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/clock"
)

// The backoff after a source fails starts at firstBackoff and doubles up to maxBackoff.
const (
	firstBackoff = time.Second
	maxBackoff   = time.Minute
)

// source is a node that this node syncs from. The height that it reports is unverified, and only used to choose a
// source.
type source struct {
	url     string
	nodes   *client.Client         // a client for this URL only
	count   atomic.Uint64          // number of blocks that the source reports
	failing atomic.Bool            // the last request failed, so count is ignored
	lastErr atomic.Pointer[string] // the error of the last request, or nil
	log     zerolog.Logger

	// Only the follower's goroutine uses the following fields.
	retry    *backoff.Backoff
	delay    time.Duration // the current backoff, or 0 after a success
	until    time.Time
	failures int
}

// reaches reports whether this upstream node has the block at height h. It also returns true if the node has not
// reported its height yet.
func (s *source) reaches(h types.Height) bool {
	count := s.count.Load()
	return count == 0 || count > uint64(h)
}

func newSource(url string, log zerolog.Logger) (*source, error) {
	s := &source{url: url, log: log.With().Str("source", url).Logger(), retry: backoff.New(firstBackoff, maxBackoff)}
	var err error
	s.nodes, err = client.New([]string{url}, client.WithNotice(func(err error) {
		s.log.Info().Err(err).Msg("the connection that streams headers from an upstream node was lost or restored")
	}))
	return s, err
}

// handshake returns the source's height, or an error if it belongs to a different network.
func (s *source) handshake(ctx context.Context, domain types.Domain) (types.Height, error) {
	tip, err := s.nodes.Height(ctx)
	if err != nil {
		return 0, err
	}
	who, err := s.nodes.Status(ctx)
	if err == nil && (types.Domain{ChainID: who.ChainID, AVS: who.AVS}) != domain {
		err = fmt.Errorf("%s belongs to another network: chain %d, AVS %s; this node follows chain %d, AVS %s", s.url,
			who.ChainID, who.AVS, domain.ChainID, domain.AVS)
	}
	return tip, err
}

// watch tracks the source's height until ctx ends, and calls notify for every new block.
func (s *source) watch(ctx context.Context, domain types.Domain, notify func()) {
	note := func(h types.Height) {
		s.count.Store(uint64(h) + 1)
		notify()
	}
	tip, err := s.handshake(ctx, domain)
	for retry := backoff.New(firstBackoff, maxBackoff); err != nil; tip, err = s.handshake(ctx, domain) {
		s.setError(err)
		delay := retry.Next()
		s.log.Warn().Err(err).Stringer("pause", delay).Msg("failed to connect to an upstream node; retrying")
		if clock.Sleep(ctx, delay) != nil {
			return
		}
	}
	s.lastErr.Store(nil)
	note(tip)
	err = s.nodes.Headers(ctx, tip+1, func(h *schema.Header) error {
		note(types.Height(h.Fields.Height))
		return nil
	})
	if ctx.Err() == nil {
		s.log.Error().Err(err).Msg("stopped following an upstream node")
	}
}

func (s *source) setError(err error) {
	text := err.Error()
	s.lastErr.Store(&text)
}

// checkRollback reports whether err was caused by the source having fewer blocks than before, for example after it was
// restored from a backup. If so, it updates the source's block count.
func (s *source) checkRollback(ctx context.Context, err error) bool {
	var apiErr *client.Error
	if !errors.As(err, &apiErr) || apiErr.Status != http.StatusNotFound {
		return false
	}
	had := s.count.Load()
	tip, err := s.nodes.Height(ctx)
	if err != nil || uint64(tip)+1 >= had {
		return false
	}
	s.count.Store(uint64(tip) + 1)
	s.log.Warn().Uint64("height", uint64(tip)).Uint64("before", had-1).Msg(
		"an upstream node reports fewer blocks than before")
	return true
}

// failed records an error and starts the source's backoff. If the data is only temporarily unavailable, such as a
// pending certificate, the source is retried shortly without a penalty.
func (s *source) failed(err error, now time.Time) {
	s.failures++
	var apiErr *client.Error
	if errors.As(err, &apiErr) && apiErr.Status == http.StatusServiceUnavailable &&
		apiErr.Answer.Reason == schema.ReasonUnavailable {
		s.until = now.Add(firstBackoff / 10)
		return
	}
	s.setError(err)
	s.failing.Store(true)
	s.delay = s.retry.Next()
	s.until = now.Add(s.delay)
	s.log.Warn().Err(err).Stringer("rest", s.delay).Msg("request to an upstream node failed; backing off")
}

// served clears the source's error and backoff after a successful request.
func (s *source) served() {
	s.failing.Store(false)
	s.lastErr.Store(nil)
	s.retry.Reset()
	s.delay, s.until = 0, time.Time{}
}
