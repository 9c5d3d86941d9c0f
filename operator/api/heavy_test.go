package api_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// stalledRecorder is a client that reads nothing until resume is closed.
type stalledRecorder struct {
	*httptest.ResponseRecorder
	resume <-chan struct{}
}

func (r stalledRecorder) Write(b []byte) (int, error) {
	<-r.resume
	return r.ResponseRecorder.Write(b)
}

func TestClientThatDoesNotReadHoldsNoHeavySlots(t *testing.T) {
	for path, stream := range map[string]bool{
		"/v1/availability/block/1": false, "/v1/availability/header/1/5": false,
		"/v0/availability/stream/blocks/11": true,
	} {
		synctest.Test(t, func(t *testing.T) {
			handler := rangeHandler(t, newRangeNode(t), 8192)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			resume, stalled := make(chan struct{}), make([]stalledRecorder, 30)
			var requests sync.WaitGroup
			for i := range stalled {
				stalled[i] = stalledRecorder{httptest.NewRecorder(), resume}
				requests.Go(func() {
					handler.ServeHTTP(stalled[i], httptest.NewRequestWithContext(ctx, http.MethodGet, path, nil))
				})
			}
			synctest.Wait()

			other, began := httptest.NewRecorder(), time.Now() // the clock only advances if the request blocks
			request := httptest.NewRequest(http.MethodGet, "/v1/availability/block/2", nil)
			request.RemoteAddr = "192.0.2.200:1234"
			if handler.ServeHTTP(other, request); other.Code != http.StatusOK || time.Since(began) > 0 {
				t.Errorf("%s: another client got status %d after %v", path, other.Code, time.Since(began))
			}

			close(resume)
			synctest.Wait()
			cancel()
			requests.Wait()
			for _, r := range stalled {
				same := stream || r.Body.String() == stalled[0].Body.String()
				if r.Code != http.StatusOK || r.Body.Len() == 0 || !same {
					t.Fatalf("%s: a waiting request got status %d and %d bytes", path, r.Code, r.Body.Len())
				}
			}
		})
	}
}
