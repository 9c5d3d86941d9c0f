package api_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx/httpxtest"
	"github.com/espresso-avs/espresso/operator/api"
)

func TestServerServesSecondClientWhileFirstIsAtItsLimit(t *testing.T) {
	l := limits()
	l.AllStreams, l.ClientConns, l.Conns = 1, 1, 1
	l = l.WithStreams(4)
	serve := func() string { return strings.TrimPrefix(start(t, l).base, "http://") }
	httpxtest.CheckConnectionLimit(t, serve(), "/v0/status", l.ClientConns)
	httpxtest.CheckRequestLimit(t, serve(), httpxtest.Get("/v0/availability/stream/headers/1"), l.Streams)
	l.Rate, l.Burst = 1e-6, 3
	httpxtest.CheckRequestLimit(t, serve(), httpxtest.SlowPost("/v0/submit/submit"), l.Burst)
}

// slowBlockNode never finishes reading the block at height 1.
type slowBlockNode struct{ api.Node }

func (n slowBlockNode) Block(ctx context.Context, h types.Height) (*types.Block, error) {
	if h == 1 {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return n.Node.Block(ctx, h)
}

func TestServerKeepsHeavySlotsForSecondClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		handler := rangeHandler(t, slowBlockNode{newRangeNode(t)}, 1<<20)
		for range 100 {
			go handler.ServeHTTP(httptest.NewRecorder(),
				httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/v0/availability/block/1", nil))
		}
		synctest.Wait()
		other, began := httptest.NewRecorder(), time.Now() // the clock only advances if the request blocks
		request := httptest.NewRequest(http.MethodGet, "/v0/availability/block/2", nil)
		request.RemoteAddr = "192.0.2.200:1234"
		if handler.ServeHTTP(other, request); other.Code != http.StatusOK || time.Since(began) > 0 {
			t.Errorf("the second client got status %d after %v", other.Code, time.Since(began))
		}
	})
}
