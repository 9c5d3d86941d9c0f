package node

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/evidencesource"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/node/archive"
)

// The backoff after a source fails starts at firstBackoff and doubles up to maxBackoff.
const (
	firstBackoff = time.Second
	maxBackoff   = time.Minute
)

const (
	// quietLimit is how long a source may announce no block before its height and network are requested again.
	quietLimit = 15 * time.Second
	// maxSourceLag is the number of blocks by which a source may trail this node before it is tried last.
	maxSourceLag = 2
	// firstLifetime is how long a source's first height is remembered. An operator can download older blocks later.
	firstLifetime = 10 * time.Second
)

// source is a node that this node syncs from. The height that it reports is unverified, and only used to choose a
// source.
type source struct {
	name      string // the URL without its secrets
	probe     *evidencesource.Probe
	confirmed atomic.Bool            // the last handshake succeeded
	nodes     *client.Client         // a client for this URL only
	count     atomic.Uint64          // number of blocks that the source reports
	failing   atomic.Bool            // the last request failed, so count is ignored
	lastErr   atomic.Pointer[string] // the error of the last request, or nil
	log       zerolog.Logger

	// Only the follower's goroutine uses the following fields.
	retry    *backoff.Backoff
	delay    time.Duration // the current backoff, or 0 after a success
	until    time.Time
	failures int
	// unavailableSince is the time of the first "unavailable" response since the last success, or zero.
	unavailableSince time.Time
	first            types.Height // the lowest block that the source may have, or 0 if it has rejected none as pruned
	firstAt          time.Time
}

// noteFirst reports whether err rejects a request for the block at height h as pruned, and then records the source's
// first height. All releases use the same text for that height.
func (s *source) noteFirst(err error, h types.Height, now time.Time) bool {
	response, ok := errors.AsType[*client.Error](err)
	if !ok || response.Answer.Reason != schema.ReasonPruned {
		return false
	}
	var first types.Height
	_, text, _ := strings.Cut(response.Answer.Error, "has the blocks from height ")
	_, _ = fmt.Sscan(text, &first) // Without a number, only height h is known to be missing.
	s.first, s.firstAt = max(first, h+1), now
	return true
}

// startsAfter reports whether the source has recently rejected a request because its blocks start after height h.
func (s *source) startsAfter(h types.Height, now time.Time) bool {
	return h < s.first && now.Before(s.firstAt.Add(firstLifetime))
}

// stored returns the first of the entries, up to the source's height.
func (s *source) stored(entries []archive.Entry) []archive.Entry {
	if i := slices.IndexFunc(entries, func(e archive.Entry) bool { return !s.reaches(e.Block.Height) }); i >= 0 {
		return entries[:i]
	}
	return entries
}

// reaches reports whether this upstream node has the block at height h. It also returns true if the node has not
// reported its height yet.
func (s *source) reaches(h types.Height) bool {
	count := s.count.Load()
	return count == 0 || count > uint64(h)
}

func newSource(url string, domain types.Domain, log zerolog.Logger) (*source, error) {
	name := httpx.Redact(url)
	s := &source{name: name, log: log.With().Str("source", name).Logger(), retry: backoff.New(firstBackoff, maxBackoff),
		probe: evidencesource.NewProbe(url, nil, domain)}
	var err error
	s.nodes, err = client.New([]string{url}, client.WithNotice(func(err error) {
		s.log.Info().Err(err).Msg("the connection that streams headers from an upstream node was lost or restored")
	}))
	return s, err
}

// handshake returns the source's height, or an error if it belongs to a different network.
func (s *source) handshake(ctx context.Context, domain types.Domain) (tip types.Height, err error) {
	defer func() { s.confirmed.Store(err == nil) }()
	if tip, err = s.nodes.Height(ctx); err != nil {
		return 0, err
	}
	who, err := s.nodes.Status(ctx)
	if err == nil && (types.Domain{ChainID: who.ChainID, AVS: who.AVS}) != domain {
		err = fmt.Errorf("%s belongs to another network: chain %d, AVS %s; this node follows chain %d, AVS %s", s.name,
			who.ChainID, who.AVS, domain.ChainID, domain.AVS)
	}
	return tip, err
}

// watch tracks the source's height until ctx ends, and calls notify for every new block.
func (s *source) watch(ctx context.Context, domain types.Domain, notify func()) {
	for retry := backoff.New(firstBackoff, maxBackoff); ; {
		err := s.follow(ctx, domain, notify)
		if ctx.Err() != nil {
			return
		}
		if err == nil {
			retry.Reset()
			continue
		}
		s.setError(err)
		delay := retry.Next()
		s.log.Warn().Err(err).Stringer("pause", delay).Msg("failed to connect to an upstream node; retrying")
		_ = clock.Sleep(ctx, delay) // the next attempt notices if ctx has ended
	}
}

// follow reads the source's new headers. It returns nil once the source is quiet, because the stream would wait forever
// if the node behind the URL was replaced by one with fewer blocks.
func (s *source) follow(ctx context.Context, domain types.Domain, notify func()) error {
	tip, err := s.handshake(ctx, domain)
	if err != nil {
		return err
	}
	if !s.failing.Load() {
		s.lastErr.Store(nil)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	quiet := time.AfterFunc(quietLimit, cancel)
	defer quiet.Stop()
	note := func(h types.Height) {
		quiet.Reset(quietLimit)
		s.count.Store(uint64(h) + 1)
		notify()
	}
	note(tip)
	err = s.nodes.Headers(ctx, tip+1, func(h *schema.Header) error {
		note(types.Height(h.Fields.Height))
		return nil
	})
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// submit forwards a transaction. A node of another network would accept it too, so the network is checked first.
func (s *source) submit(ctx context.Context, domain types.Domain, tx payload.Transaction) (types.Hash, error) {
	if !s.confirmed.Load() {
		if _, err := s.handshake(ctx, domain); err != nil {
			return types.Hash{}, err
		}
	}
	hash, err := s.nodes.Submit(ctx, tx.Namespace, tx.Data)
	// The reason is "unknown" if a proxy rejected the request, in which case another node may accept it.
	if response, ok := errors.AsType[*client.Error](err); ok && response.Answer.Reason != "unknown" &&
		(response.Status == http.StatusBadRequest || response.Status == http.StatusRequestEntityTooLarge) {
		err = failover.Stop(err)
	}
	return hash, err
}

// statusOf returns the HTTP status of an error response, or 0 for any other result.
func statusOf(err error) int {
	if response, ok := errors.AsType[*client.Error](err); ok {
		return response.Status
	}
	return 0
}

// isUnavailable reports whether a source has responded that it does not have some data yet.
func isUnavailable(err error) bool {
	response, ok := errors.AsType[*client.Error](err)
	return ok && response.Status == http.StatusServiceUnavailable && response.Answer.Reason == schema.ReasonUnavailable
}

func (s *source) setError(err error) {
	text := err.Error()
	s.lastErr.Store(&text)
}

// checkRollback reports whether err was caused by the source having fewer blocks than before, for example after it was
// restored from a backup. If so, it updates the source's block count.
func (s *source) checkRollback(ctx context.Context, err error) bool {
	if statusOf(err) != http.StatusNotFound {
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
// pending certificate, the source is retried shortly without a penalty. That ends after maxBackoff, because an operator
// gives the same response for a gap that it may never fill.
func (s *source) failed(err error, now time.Time) {
	s.failures++
	if isUnavailable(err) {
		if s.unavailableSince.IsZero() {
			s.unavailableSince = now
		}
		if now.Sub(s.unavailableSince) < maxBackoff {
			s.until = now.Add(firstBackoff / 10)
			return
		}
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
	s.delay, s.until, s.unavailableSince = 0, time.Time{}, time.Time{}
}
