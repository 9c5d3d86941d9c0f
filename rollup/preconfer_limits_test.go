package rollup

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"

	"github.com/espresso-avs/espresso/internal/httpx/httpxtest"
)

func TestPreconferServesSecondClientWhileFirstIsAtItsLimit(t *testing.T) {
	server := httptest.NewServer(new(Preconfer).Handler())
	t.Cleanup(server.Close)
	address := server.Listener.Addr().String()
	httpxtest.CheckRequestLimit(t, address, httpxtest.SlowPost("/v0/preconfirm"), preconferConcurrent)
}

func TestPreconferServesSecondClientWhileFirstExceedsItsRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		handler := new(Preconfer).Handler()
		limited := func(client string) bool {
			w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/v0/rounds/1", nil)
			r.RemoteAddr = client
			handler.ServeHTTP(w, r)
			return w.Code == http.StatusTooManyRequests
		}
		for i := range preconferRate + 1 {
			if got := limited("127.0.0.2:1"); got != (i == preconferRate) {
				t.Fatalf("request %d: limited is %v", i+1, got)
			}
		}
		if limited("127.0.0.3:1") {
			t.Error("the second client is locked out")
		}
	})
}
