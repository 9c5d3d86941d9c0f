package cocoa_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"

	"github.com/espresso-avs/espresso/internal/httpx/httpxtest"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

func TestRelayServesSecondClientWhileFirstIsAtItsLimit(t *testing.T) {
	cfg := config(t.TempDir())
	cfg.Readers.Requests, cfg.Readers.Connections = 2, 8
	s, _ := newFixture(t, 1, 1, 1, 1).relay(cfg)
	httpxtest.CheckConnectionLimit(t, s.Addr(), wire.PathChallenge, cfg.Readers.Connections)
	httpxtest.CheckRequestLimit(t, s.Addr(), httpxtest.SlowPost(wire.PathSessions), 2*cfg.Readers.Requests)
}

func TestRelayWithoutMemoryCacheServesSecondClientWhileFirstDoesNotRead(t *testing.T) {
	f, cfg := newFixture(t, 1, 1, 1, 1), config(t.TempDir())
	cfg.Storage.HotBytes = 0
	s, _ := f.relay(cfg)
	p := f.payload(0, 30_000)
	must(t, f.client(0, s.URL()).Upload(t.Context(), 0, p.claim.Commitment, p.doc))
	get := func(from string, out http.ResponseWriter) {
		r := httptest.NewRequest(http.MethodGet, fmt.Sprintf("%s/namespaces/%d", p.path(), p.doc.Namespaces[0].ID), nil)
		r.RemoteAddr = from
		s.Handler().ServeHTTP(out, r)
	}
	writing, release := make(chan struct{}, 8), make(chan struct{})
	var group sync.WaitGroup
	group.Go(func() { get("192.0.2.1:1000", stalledClient{httptest.NewRecorder(), writing, release}) })
	wait(t, writing)
	out := httptest.NewRecorder()
	if get("192.0.2.2:1000", out); out.Code != http.StatusOK {
		t.Errorf("the second client got status %d", out.Code)
	}
	close(release)
	group.Wait()
}
