package traces

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/internal/httpx"
)

const (
	exportInterval         = 5 * time.Second
	checkpointPollInterval = 12 * time.Second // One Ethereum slot.
	sendTimeout            = 10 * time.Second
	maxSpansPerRequest     = 1024
)

// send queues spans for export. It drops them if the queue is full, so that a slow collector cannot block the node.
func (t *Tracer) send(spans ...span) {
	for _, s := range spans {
		select {
		case t.queue <- s:
		default:
		}
	}
}

// Run exports the queued spans until ctx ends.
func (t *Tracer) Run(ctx context.Context) error {
	if t == nil {
		return nil
	}
	client := newHTTPClient()
	defer client.CloseIdleConnections()
	sending, polling := time.NewTicker(exportInterval), time.NewTicker(checkpointPollInterval)
	defer sending.Stop()
	defer polling.Stop()
	for failing := false; ; {
		select {
		case <-ctx.Done():
			last, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
			defer cancel()
			_ = t.flush(last, client) // This is best effort, because the node is stopping.
			return ctx.Err()
		case <-polling.C:
			if t.awaitsCheckpoint() {
				t.checkpointed(t.cfg.Checkpoints())
			}
		case <-sending.C:
			err := t.flush(ctx, client)
			if err != nil && !failing && ctx.Err() == nil {
				t.cfg.Log.Warn().Err(err).Msg("failed to export traces; dropping spans until traces.collector is " +
					"reachable")
			}
			failing = err != nil
		}
	}
}

// newHTTPClient returns a client that ignores proxy settings from the environment, and does not follow redirects.
func newHTTPClient() *http.Client {
	return httpx.NewClient(httpx.ClientOptions{Timeout: sendTimeout, Direct: true, CheckRedirect: httpx.NoRedirects})
}

func (t *Tracer) awaitsCheckpoint() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.ordered) > 0
}

// flush exports all queued spans.
func (t *Tracer) flush(ctx context.Context, client *http.Client) error {
	for len(t.queue) > 0 {
		var spans []span
		for len(spans) < maxSpansPerRequest && len(t.queue) > 0 { // This is the queue's only reader.
			spans = append(spans, <-t.queue)
		}
		body, err := t.request(spans)
		if err != nil {
			return err
		}
		if err := post(ctx, client, t.cfg.Collector, body); err != nil {
			return err
		}
	}
	return nil
}

func post(ctx context.Context, client *http.Client, url string, body []byte) error {
	response, err := httpx.Open(ctx, client, httpx.Request{Method: http.MethodPost, URL: url, JSON: body})
	if err != nil {
		return err
	}
	defer response.Body.Close() //nolint:errcheck // it was only read
	if response.StatusCode != http.StatusOK {
		detail := httpx.ErrorBody(response.Body, 512, url)
		return fmt.Errorf("the collector responded with %s: %s", response.Status, bytes.TrimSpace(detail))
	}
	return nil
}
