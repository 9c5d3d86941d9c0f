package altda

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
)

func TestNetworkTriesAFrozenNodeLastAlthoughTheOthersAlsoFail(t *testing.T) {
	t.Parallel()
	frozen := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		<-r.Context().Done()
	}))
	t.Cleanup(frozen.Close)
	responsive := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Write([]byte("{}"))
	}))
	t.Cleanup(responsive.Close)
	s, err := New(Config{Operators: []string{frozen.URL, responsive.URL}}, nil, zerolog.Nop(), time.Now)
	if err != nil {
		t.Fatal(err)
	}
	n := s.network
	good := n.nodes.Ordered()[1]
	go n.watchNodes(t.Context())
	for deadline := time.Now().Add(time.Minute); len(n.nodes.Current()) != 1; time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the frozen node was not noticed")
		}
	}
	n.nodes.Failed(good) // as after a request for a pruned block
	n.tryEach(t.Context(), time.Minute, func(_ context.Context, node *client.Client) error {
		if node != good.Endpoint {
			t.Error("the frozen node was tried first")
			return errors.New("frozen")
		}
		return nil
	})
}
