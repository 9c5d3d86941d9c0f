package client

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/operator/cocoa/wire"
	"github.com/espresso-avs/espresso/operator/httplimit/pipetest"
)

// mockRelay accepts proposals and keeps push streams open. While hangs is set, it does not respond.
type mockRelay struct {
	hangs    atomic.Bool
	accepted atomic.Int32
}

func (m *mockRelay) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	r.Body.Close()
	switch {
	case m.hangs.Load():
	case r.URL.Path == wire.PathStream:
		w.Write([]byte{wire.Version})
		http.NewResponseController(w).Flush()
	default:
		m.accepted.Add(1)
		w.WriteHeader(http.StatusNoContent)
		return
	}
	<-r.Context().Done()
}

// The end of a view cancels a leader's requests before they time out, so they never start a backoff.
func TestClientPrefersRelayWithWorkingStream(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var first, second mockRelay
		cfg := Config{Silence: 200 * time.Millisecond, Patience: time.Hour, Rest: 1, RestTo: 1}
		cfg.Relays = []string{"http://first", "http://second"}
		c, err := New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		for i, m := range []*mockRelay{&first, &second} {
			listener, server, r := pipetest.New(), &http.Server{Handler: m}, c.relays[i]
			go server.Serve(listener)
			defer server.Close()
			r.http = listener.Client()
			r.token, r.ends = "token", time.Now().Add(time.Hour)
		}
		proposeUntilUsed := func(name string, m *mockRelay) {
			for deadline := time.Now().Add(30 * time.Second); m.accepted.Load() < 3; {
				if time.Now().After(deadline) {
					t.Fatalf("the %s relay is not used", name)
				}
				view, end := context.WithCancel(t.Context())
				time.AfterFunc(100*time.Millisecond, end)
				c.Propose(view, 1, []byte{1})
				<-view.Done()
			}
		}
		first.hangs.Store(true)
		go c.Run(t.Context(), nil)
		proposeUntilUsed("second", &second)
		first.hangs.Store(false)
		proposeUntilUsed("recovered", &first)
	})
}
