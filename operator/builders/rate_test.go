package builders

import (
	"net/http/httptest"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/httpx/httpxtest"
)

func TestBuilderServesSecondClientWhileFirstExceedsItsRate(t *testing.T) {
	listener := httptest.NewUnstartedServer(nil).Listener
	server := NewServer(NewBuilder(BuilderConfig{Now: time.Now}), listener, zerolog.Nop())
	server.rate /= 1e9 // This leaves a burst of one request.
	go server.Run(t.Context())
	httpxtest.CheckRequestLimit(t, listener.Addr().String(), httpxtest.Get("/metrics"), 1)
}
